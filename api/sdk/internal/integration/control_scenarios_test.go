package integration

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// beyondHold is longer than a worker may rely on a response of the server.
const beyondHold = 600 * time.Millisecond

// controlScenarios count the handler calls under a pause or a limit. Those with slow calls set Batch, because the rest
// of a lease would otherwise be released whatever the controls are.
var controlScenarios = []scenario{
	{name: "a failure returns the tokens of the rest of its batch", task: orderedTask, run: func(f *fixture) {
		f.push("a", "fail once")
		f.push("a", slices.Repeat([]string{"ok"}, 29)...)
		f.limitCalls(20)
		f.start(workerConfig{BackoffMs: 1})
		f.requireCalls(20)
		f.awaitDone(19)
	}},
	{name: "leases that were taken ahead and released return their tokens", task: orderedTask, run: func(f *fixture) {
		resume := f.startAhead(workerConfig{})
		before := f.pushed
		f.limitCalls(5)
		f.spread(8, "wait")
		resume()
		f.awaitLine("acks", `.*=unstarted`)
		f.openGate()
		f.requireCalls(before + 5)
	}},
	{name: "a postponed message keeps its token", task: orderedTask, run: func(f *fixture) {
		f.push("a", "postpone", "ok", "ok")
		f.limitCalls(7)
		f.start(workerConfig{})
		f.requireCalls(7)
	}},
	{name: "the calls after a failed batch take tokens again", run: func(f *fixture) {
		f.push("a", "ok", "ok", "ok", "bug")
		f.limitCalls(6)
		f.start(workerConfig{Loop: "batch"})
		f.requireCalls(6)
		require.Equal(f, []string{"1 2 3 4", "1", "2"}, f.lines("batch"))
		require.Equal(f, 6, f.count("run", `\d 1`))
	}},
	{name: "tokens that waited behind a slow handler allow no burst", task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait", "ok", "ok", "ok", "ok")
		f.limitCalls(5)
		f.start(workerConfig{Batch: 100, Concurrency: 2})
		f.await(1, "run 1")
		f.update(`UPDATE queen.group_buckets SET counted_at = counted_at - interval '1 year'`)
		f.push("b", "ok", "ok", "ok", "ok", "ok")
		f.awaitDone(5)
		time.Sleep(beyondHold)
		f.openGate()
		f.requireCalls(6)
	}},
	{name: "under partitionRate, the messages behind a slow call are released with their tokens", task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait", "ok", "ok")
		f.setControls(`{"partitionRate":{"messages":3,"perSeconds":31536000}}`)
		// The late response makes the worker read the controls. Its first read would release the second lease anyway.
		delay := sync.OnceFunc(func() { time.Sleep(beyondHold) })
		f.onRequest(func(http.ResponseWriter, *request) bool { delay(); return false })
		f.start(workerConfig{Batch: 100})
		f.await(1, "run 1")
		time.Sleep(beyondHold)
		f.openGate()
		f.awaitDone(3)
		require.Contains(f, f.acked(), "2=unstarted")
	}},
	{name: "the messages behind a handler that does not end return their tokens to other partitions", task: orderedTask, run: func(f *fixture) {
		f.push("a", "ok", "wait", "ok", "ok", "ok", "ok")
		f.limitCalls(6)
		f.start(workerConfig{Batch: 100, Concurrency: 2, LeaseMs: hourMs})
		f.await(1, "run 2")
		f.push("b", "ok", "ok", "ok", "ok", "ok")
		f.await(6, "run ")
		f.openGate()
		f.requireCalls(6)
		require.Equal(f, "1 2 7 8 9 10", f.handled())
	}},
	{name: "a slow batch call keeps its tokens", run: func(f *fixture) {
		f.push("a", "ok", "ok", "wait")
		f.limitCalls(3)
		f.start(workerConfig{Loop: "batch", Concurrency: 2, LeaseMs: keptLease})
		f.await(1, "run 3")
		f.push("b", "ok")
		require.Never(f, func() bool { return len(f.lines("run")) > 3 }, dbtest.Scaled(2*beyondHold), 20*time.Millisecond)
		f.openGate()
		f.requireCalls(3)
	}},
	{name: "a pause lets the running call finish and releases the rest", task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait", "ok", "ok")
		f.start(workerConfig{Batch: 100})
		f.await(1, "run 1")
		f.query(`SELECT queen.pause_queue_v1('q')::text`)
		time.Sleep(beyondHold)
		f.openGate()
		f.awaitLeases(0)
		f.awaitDone(1)
		f.query(`SELECT queen.resume_queue_v1('q')::text`)
		f.await(1, "run 3")
		require.Equal(f, []string{"1 1", "2 1", "3 1"}, f.lines("run"))
	}},
	{name: "a lowered maxConcurrency applies to the batches that are running", task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait", "stay")
		f.push("b", "wait", "stay")
		f.push("c", "wait", "stay")
		f.setControls(`{"maxConcurrency":3}`)
		f.start(workerConfig{Batch: 100, Concurrency: 3})
		f.await(3, "run ")
		f.setControls(`{"maxConcurrency":1}`)
		time.Sleep(beyondHold)
		f.openGate()
		f.awaitDone(3)
		f.await(4, "run ")
		require.Never(f, func() bool { return len(f.lines("run")) > 4 }, dbtest.Scaled(beyondHold), 20*time.Millisecond)
	}},
	{name: "a response that was delayed across a pause starts nothing", task: orderedTask, run: func(f *fixture) {
		f.push("a", "ok")
		var pops atomic.Int32
		f.onRequest(func(w http.ResponseWriter, r *request) bool {
			if !r.isPop() || pops.Add(1) > 1 {
				return false
			}
			response := httptest.NewRecorder()
			r.server.ServeHTTP(response, r.Request)
			f.setControls(`{"paused":true}`)
			time.Sleep(beyondHold)
			w.Header().Set("Content-Type", "application/json")
			_, _ = response.Body.WriteTo(w)
			return true
		})
		f.start(workerConfig{})
		f.awaitLine("acks", "1=unstarted")
		require.Empty(f, f.lines("run"))
	}},
	{name: "a pause while a stream reads its state starts no cycle", run: func(f *fixture) {
		f.push("a", "ok")
		f.onRequest(func(_ http.ResponseWriter, r *request) bool {
			if strings.HasPrefix(r.URL.Path, "/streams/v1/state") {
				f.query(`SELECT queen.pause_queue_v1('q')::text`)
				time.Sleep(beyondHold)
			}
			return false
		})
		f.start(workerConfig{Loop: "stream"})
		f.awaitLine("acks", "1=unstarted")
		require.Empty(f, f.lines("run"))
	}},
	{name: "a slow connection makes progress under a rate limit", task: orderedTask, run: func(f *fixture) {
		f.push("a", "ok", "ok")
		f.limitCalls(2)
		f.onRequest(func(_ http.ResponseWriter, r *request) bool {
			if r.Method == http.MethodGet {
				time.Sleep(beyondHold)
			}
			return false
		})
		f.start(workerConfig{})
		f.awaitDone(2)
	}},
	{name: "a slow connection makes progress if the controls cannot be read", task: orderedTask, run: func(f *fixture) {
		f.push("a", "ok", "ok")
		f.onRequest(func(w http.ResponseWriter, r *request) bool {
			if r.isPop() {
				time.Sleep(beyondHold)
			} else if r.Method == http.MethodGet {
				http.Error(w, "a proxy's page", http.StatusBadGateway)
				return true
			}
			return false
		})
		f.start(workerConfig{})
		f.awaitDone(2)
		require.Contains(f, f.acked(), "2=unstarted")
	}},
	{name: "a group without controls keeps a batch of a given size while the handler is slow", task: orderedTask, run: func(f *fixture) {
		f.push("a", "slow", "slow", "slow", "slow")
		f.start(workerConfig{Batch: 100})
		f.awaitDone(4)
		require.Zero(f, f.count("acks", ".*unstarted.*"))
		require.Positive(f, f.count("request", ".*/controls"))
	}},
	{name: "under a rate limit, slow handlers lease only what they can start", task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait", "slow", "slow")
		f.limitCalls(100)
		f.start(workerConfig{Batch: 100})
		f.await(1, "run 1")
		var reduced atomic.Bool // not always in the next pop, which can be sent ahead while the first handler runs
		f.onRequest(func(_ http.ResponseWriter, r *request) bool {
			if r.isPop() && r.URL.Query().Get("batch") == "1" {
				reduced.Store(true)
			}
			return false
		})
		time.Sleep(beyondHold)
		f.openGate()
		f.awaitDone(3)
		require.Eventually(f, reduced.Load, waitLimit, 5*time.Millisecond, "a pop for one message")
	}},
}

// limitCalls sets a rate limit that refills too slowly to matter.
func (f *fixture) limitCalls(n int) {
	f.setControls(fmt.Sprintf(`{"rateLimit":{"messages":%d,"perSeconds":31536000}}`, n))
}

// requireCalls checks that the handler starts n messages, and that the rate limit then allows no more.
func (f *fixture) requireCalls(n int) {
	f.Helper()
	require.Eventually(f, func() bool { return len(f.lines("run")) >= n }, waitLimit, 5*time.Millisecond, "%d calls", n)
	f.awaitLeases(0)
	f.terminate()
	f.requireExit(0)
	require.Empty(f, f.available())
	require.Len(f, f.lines("run"), n, strings.Join(f.lines("run"), ", "))
}

package integration

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// leaseScenarios are about workers that hold many leases.
var leaseScenarios = []scenario{
	{name: "one pop fills all slots and their leases are renewed together", task: orderedTask, run: func(f *fixture) {
		f.spread(20, "wait")
		f.onRequest(func(_ http.ResponseWriter, r *request) bool {
			if r.LeaseIds != nil && r.Seconds*1000 != keptLease {
				f.Errorf("a renewal asks for %d seconds", r.Seconds)
			}
			return false
		})
		f.start(workerConfig{Concurrency: 20, LeaseMs: keptLease})
		// The leases can become due while the worker is checking them, which divides them between two requests.
		f.awaitLine("extend", `1\d|20`)
		require.Equal(f, []string{"20"}, f.lines("pop"))
		f.openGate()
		f.awaitDone(20)
		require.Len(f, f.lines("run"), 20)
	}},
	{name: "a default worker drains many partitions with few requests", task: orderedTask, run: func(f *fixture) {
		f.spread(400, "ok")
		// How many results an ack can share depends on how long the previous one took. Here each takes as long as 20
		// calls of the handler, however busy the machine is.
		f.onRequest(func(_ http.ResponseWriter, r *request) bool {
			r.waitSince(time.Now().Add(-time.Hour)) // so that no lease is released for its age
			until := min(len(f.lines("run"))+20, 400)
			for r.Acknowledgments != nil && len(f.lines("run")) < until && r.Context().Err() == nil {
				time.Sleep(time.Millisecond)
			}
			return false
		})
		f.start(workerConfig{})
		began := time.Now()
		f.awaitDone(400)
		f.await(400, "run ")
		require.Equal(f, 400, f.count("run", `\d+ 1`))
		// A worker that is slowed down still acknowledges, and pops, once for each 50 ms of work.
		allowed := 50 + int(time.Since(began)/(50*time.Millisecond))
		require.Less(f, len(f.lines("acks")), allowed)
		require.Less(f, len(f.lines("request")), 2*allowed)
		require.Regexp(f, `^1,(1,)*[12] ahead,`, strings.Join(f.lines("pop"), ","), "it leases ahead gradually, once it has measured")
		require.Regexp(f, `,([5-9]|\d\d+) ahead`, strings.Join(f.lines("pop"), ","), "and then several partitions at once")
		require.Empty(f, f.lines("extend"))
	}},
	{name: "workers with slow handlers share the partitions", task: orderedTask, run: func(f *fixture) {
		f.start(workerConfig{})
		f.start(workerConfig{})
		f.spread(2, "wait")
		f.await(2, "run ")
		f.spread(8, "slow")
		time.Sleep(300 * time.Millisecond) // the first calls are as slow as the others
		f.openGate()
		f.awaitDone(10)
		require.Empty(f, f.linesExcept("pop", "1"), "no worker takes more than it can start")
	}},
	{name: "a batch is acknowledged by its last offset unless ids repeat or a message fails", run: func(f *fixture) {
		f.configure(`{"dedupWindowSeconds":0}`)
		f.push("a", "ok", "ok", "ok")
		for range 2 {
			f.query(`SELECT status FROM queen.push_v1('q', '{"n":0,"do":"ok"}', 'b', 'x')`)
		}
		f.push("c", "ok", "ok", "dead")
		f.start(workerConfig{Batch: 100})
		f.awaitDone(8)
		require.Subset(f, f.acked(), []string{"3=upto", "6=dlq"})
		require.NotContains(f, f.acked(), "2=completed")
		require.Equal(f, 1, f.count("acks", ".*x=completed x=completed.*"))
		require.Equal(f, 1, f.count("acks", ".*5=(completed 6=dlq|upto).*"))
	}},
	{name: "a slow handler delays no other partition", task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait")
		f.start(workerConfig{Concurrency: 2})
		f.await(1, "run 1")
		f.spread(50, "ok")
		f.awaitDone(50)
	}},
	{name: "leases that wait behind a slow handler are released without being renewed", task: orderedTask, run: func(f *fixture) {
		resume := f.startAhead(workerConfig{LeaseMs: keptLease})
		f.spread(3, "wait")
		resume()
		f.awaitLine("acks", `.*=unstarted`)
		f.await(3, "extend ")
		f.awaitLeases(1)
		require.Empty(f, f.linesExcept("extend", "1"))
		require.Equal(f, []string{"1", "1"}, f.attemptsAvailable())
	}},
	{name: "a stop releases the leases that have not started", task: orderedTask, run: func(f *fixture) {
		resume := f.startAhead(workerConfig{GraceMs: 20, LeaseMs: hourMs})
		f.spread(3, "wait")
		resume()
		f.await(f.pushed-2, "run ")
		f.terminate()
		f.requireExit(0)
		var attempts []string
		require.Eventually(f, func() bool { // the server may still be releasing what an interrupted pop has claimed
			attempts = append(attempts, f.attemptsAvailable()...)
			return len(attempts) >= 3
		}, waitLimit, 20*time.Millisecond)
		require.ElementsMatch(f, []string{"1", "1", "2"}, attempts)
	}},
	{name: "a stop lets the server end the waiting pop", task: orderedTask, run: func(f *fixture) {
		var lost atomic.Bool
		f.onRequest(func(_ http.ResponseWriter, r *request) bool {
			lost.CompareAndSwap(false, strings.Contains(r.body, `"lost"`))
			return false
		})
		f.start(workerConfig{})
		f.await(1, "\npop ")
		f.terminate()
		f.requireExit(0)
		require.Positive(f, f.count("request", "/api/v1/consumers/.*/stop"))
		require.False(f, lost.Load(), "the worker has read the response")
	}},
	{name: "a stop releases a delivery that is still on its way", tier: quick, task: unorderedTask, run: func(f *fixture) {
		f.stopDuringDelivery(true)
	}},
	{name: "a stop releases a delivery that never arrives", task: orderedTask, run: func(f *fixture) {
		f.stopDuringDelivery(false)
	}},
	{name: "a stop in the middle of a backlog leaves no lease behind", task: orderedTask, run: func(f *fixture) {
		f.spread(1000, "ok")
		f.start(workerConfig{Concurrency: 4})
		f.await(100, "run ")
		f.terminate()
		f.requireExit(0)
		f.awaitLeases(0)
		f.awaitDone(len(f.lines("run")))
	}},
	{name: "finished leases are bounded while acks stall", task: orderedTask, run: func(f *fixture) {
		resumePop := f.startAhead(workerConfig{})
		resumeAcks, before := f.hold(func(r *request) bool { return r.Acknowledgments != nil }), f.pushed
		const finished, ahead = 1000, 2000 // the most leases that a worker may hold of each kind
		f.spread(finished+ahead+1000, "ok")
		resumePop()
		f.await(before+2, "run ")
		for runs := 0; runs != len(f.lines("run")); time.Sleep(dbtest.Scaled(time.Second)) {
			runs = len(f.lines("run"))
		}
		require.LessOrEqual(f, f.leases(), finished+ahead)
		resumeAcks()
		f.awaitDone(f.pushed)
	}},
	{name: "a locked cursor delays neither the acks nor the renewals of other leases", task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait")
		f.start(workerConfig{Concurrency: 2, LeaseMs: keptLease})
		f.await(1, "run 1")
		tx := f.lockCursor("a")
		f.await(2, "extend 1")
		f.openGate()
		f.awaitLine("acks", "1=upto")
		f.push("b", "ok")
		f.awaitDone(1)
		require.NotContains(f, f.output.String(), "lease lost")
		require.NoError(f, tx.Rollback(f.Context()))
		f.awaitDone(2)
		require.Equal(f, "1 2", f.handled())
	}},
	{name: "acks that fail because they share a request are sent separately", task: orderedTask, run: func(f *fixture) {
		var shared atomic.Int32
		f.onRequest(func(w http.ResponseWriter, r *request) bool {
			if len(r.Acknowledgments) < 2 {
				return false
			} else if shared.Add(1)%2 == 1 {
				http.Error(w, "too large", http.StatusRequestEntityTooLarge)
				return true
			}
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, "[", strings.Join(slices.Repeat([]string{`{"success":false,"error":"pool"}`}, len(r.Acknowledgments)), ","), "]")
			return true
		})
		f.start(workerConfig{Concurrency: 10})
		for shared.Load() < 2 {
			require.Less(f, f.pushed, 200, "acks share requests")
			f.spread(10, "ok")
			f.awaitDone(f.pushed)
		}
		require.Empty(f, f.lines("hook"))
	}},
	{name: "a partition does not run twice at once after a lost lease", task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait")
		f.start(workerConfig{Concurrency: 2})
		f.await(1, "run 1")
		f.expireLeases()
		f.push("a", "ok")
		f.awaitLine("acks", "1=unstarted")
		f.push("b", "ok")
		f.await(1, "run 3")
		require.Equal(f, "1 3", f.handled())
		f.openGate()
		f.awaitDone(3)
		f.await(1, "run 2")
		require.Equal(f, "1 3 1 2", f.handled())
	}},
	{name: "a handler that commits its own acks loses no lease to its own worker", task: orderedTask, run: func(f *fixture) {
		resumePop := f.startAhead(workerConfig{})
		f.push("a", "commit")
		first := fmt.Sprint(f.pushed, "=")
		resumeAck := f.hold(func(r *request) bool { return strings.Contains(r.acks(), first) })
		resumePop()
		f.awaitDone(f.pushed)
		f.push("a", "commit")
		f.awaitDone(f.pushed)
		resumeAck()
		f.terminate()
		f.requireExit(0)
		require.Empty(f, f.lines("hook"))
	}},
	{name: "each partition reports its skipped messages", run: func(f *fixture) {
		f.spread(2, "ok")
		f.query(`SELECT transaction_id FROM queen.pop_v1('q', 2, 'g', p_auto_ack => true, p_max_partitions => 2)`)
		f.push("p1", "ok", "ok")
		f.push("p2", "ok", "ok", "ok")
		f.update(`UPDATE queen.log_partitions SET log_start = CASE name WHEN 'p1' THEN 2 ELSE 3 END`)
		f.start(workerConfig{Concurrency: 2})
		f.await(2, "run ")
		require.Regexp(f, `deleted 1 unread messages of partition \W+p1`, f.output.String())
		require.Regexp(f, `deleted 2 unread messages of partition \W+p2`, f.output.String())
	}},
}

// startAhead starts a worker with one slot, and gives it fast jobs until it asks for at least three
// leases. That pop is held until resume is called.
func (f *fixture) startAhead(cfg workerConfig) (resume func()) {
	f.Helper()
	resume = f.hold(func(r *request) bool {
		leases, _ := strconv.Atoi(r.URL.Query().Get("leases"))
		r.waitSince(time.Now())
		return leases >= 3
	})
	f.start(cfg)
	f.await(1, "\npop ")
	for pops, began := 0, time.Now(); ; {
		f.await(pops+1, "\npop ")
		if pops = len(f.lines("pop")); f.count("pop", `([3-9]|\d\d+) ahead`) > 0 {
			return resume
		}
		require.Less(f, time.Since(began), waitLimit, "the worker does not lease ahead")
		f.spread(1, "ok")
		f.awaitDone(f.pushed)
	}
}

// attemptsAvailable pops what another consumer can get now, and returns the sorted delivery attempts.
func (f *fixture) attemptsAvailable() []string {
	return f.query(`SELECT m.delivery_attempt::text FROM queen.log_partitions p, queen.pop_v1('q', 1, 'g', p.name) m ORDER BY 1`)
}

// lockCursor locks a partition's cursor as an application's open transaction would.
func (f *fixture) lockCursor(partition string) pgx.Tx {
	tx, err := f.db.Pool.Begin(f.Context())
	require.NoError(f, err)
	f.Cleanup(func() { _ = tx.Rollback(f.Context()) })
	_, err = tx.Exec(f.Context(), `SELECT FROM queen.log_consumers c JOIN queen.log_partitions p ON p.id = c.partition_id
		WHERE p.name = $1 FOR UPDATE OF c`, partition)
	require.NoError(f, err)
	return tx
}

// stopDuringDelivery stops a worker while the proxy holds a response with a lease, which would last an hour.
func (f *fixture) stopDuringDelivery(arrives bool) {
	f.push("a", "ok")
	stopped := make(chan struct{})
	announce := sync.OnceFunc(func() { close(stopped) })
	f.onRequest(func(w http.ResponseWriter, r *request) bool {
		if strings.HasSuffix(r.URL.Path, "/stop") && (arrives || strings.Contains(r.body, `"lost"`)) {
			announce()
		}
		if !r.isPop() {
			return false
		}
		response := record(r)
		if response.Code == http.StatusOK {
			select {
			case <-stopped:
			case <-f.Context().Done():
			}
		}
		respond(w, response)
		return true
	})
	f.start(workerConfig{LeaseMs: hourMs})
	f.awaitLeases(1)
	f.terminate()
	f.requireExit(0)
	require.Empty(f, f.lines("run"))
	require.Equal(f, []string{"1"}, f.attemptsAvailable())
}

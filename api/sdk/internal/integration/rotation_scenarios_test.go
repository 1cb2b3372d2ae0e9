package integration

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"
)

// slowCallsPerTurn is the number of calls of the action "slow" that fill a second, plus one.
const slowCallsPerTurn = 4

// rotationScenarios are about partitions of an ordered queue that share a slot.
var rotationScenarios = []scenario{
	{name: "turns: a backlog that becomes slow gives way, and gets whole batches again when it is quick", task: orderedTask, run: func(f *fixture) {
		f.push("a", slices.Concat([]string{"ok"}, slices.Repeat([]string{"slow"}, 7), slices.Repeat([]string{"ok"}, 5))...)
		f.recordBatchSizes()
		f.start(workerConfig{})
		f.await(1, "run 2")
		f.requireTurn("b")
		f.awaitDone(14)
		f.await(14, "run ")
		require.Equal(f, "1 2 3 4 5 6 7 8 9 10 11 12 13", strings.Replace(f.handled(), " 14", "", 1))
		require.Equal(f, 14, f.count("run", `\d+ 1`), "giving way counts no attempt")
		require.Contains(f, f.lines("size"), "1")
		for sizes := f.lines("size"); sizes[len(sizes)-1] != "100"; sizes = f.lines("size") {
			require.Less(f, f.pushed, 1000, "the batches grow again")
			f.push("a", slices.Repeat([]string{"ok"}, 10)...)
			f.awaitDone(f.pushed)
		}
	}},
	{name: "turns: a failed batch gives way while it is handled singly, and batches keep their size", run: func(f *fixture) {
		f.push("a", "fail once")
		f.push("a", slices.Repeat([]string{"slow"}, 20)...)
		f.recordBatchSizes()
		f.start(workerConfig{Loop: "batch"})
		f.await(1, "run 2")
		f.requireTurn("b")
		require.Equal(f, []string{"100"}, slices.Compact(f.lines("size")))
	}},
	{name: "turns: after a call of more than a second, another partition comes next", task: orderedTask, run: func(f *fixture) {
		// The worker delays its ack by 20 ms, so that its pop arrives first. A busy machine can undo that head start, so
		// the delay and its effect are checked separately.
		var acked atomic.Pointer[time.Time]
		resume := f.hold(func(r *request) bool {
			return r.Acknowledgments != nil && acked.CompareAndSwap(nil, new(time.Now()))
		})
		f.push("a", "wait", "ok")
		f.start(workerConfig{})
		f.await(1, "run 1")
		f.push("b", "ok")
		time.Sleep(2 * beyondHold)
		opened := time.Now()
		f.openGate()
		f.await(1, "run 3")
		resume()
		f.awaitDone(3)
		f.await(3, "run ")
		require.Equal(f, "1 3 2", f.handled())
		require.Greater(f, acked.Load().Sub(opened), 15*time.Millisecond)
	}},
	{name: "turns: the wait for a slow server does not shorten a lease", task: orderedTask, run: func(f *fixture) {
		f.push("a", "ok", "ok")
		f.onRequest(func(_ http.ResponseWriter, r *request) bool {
			if r.Method == http.MethodGet {
				time.Sleep(beyondHold)
			}
			return false
		})
		f.start(workerConfig{})
		f.awaitDone(2)
		require.Zero(f, f.count("acks", ".*unstarted.*"))
	}},
}

// recordBatchSizes adds the line "size N" to the output for each pop.
func (f *fixture) recordBatchSizes() {
	f.onRequest(func(_ http.ResponseWriter, r *request) bool {
		if r.isPop() {
			f.output.addLine("size", r.URL.Query().Get("batch"))
		}
		return false
	})
}

// requireTurn pushes a job, and checks how many slow calls start before it.
func (f *fixture) requireTurn(partition string) {
	f.Helper()
	f.push(partition, "ok")
	before, run := len(f.lines("run")), fmt.Sprint(f.pushed, " 1")
	f.awaitLine("run", run)
	require.LessOrEqual(f, slices.Index(f.lines("run"), run)-before, slowCallsPerTurn, f.handled())
}

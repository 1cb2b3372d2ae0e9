package integration

import (
	"strconv"
	"strings"

	"github.com/stretchr/testify/require"
)

// unorderedScenarios are about queues with ordered: false. Unless they say otherwise, all their jobs share a partition.
var unorderedScenarios = []scenario{
	{name: "unordered: a slow, failed or postponed job delays no other", task: unorderedTask, run: func(f *fixture) {
		f.configure(`{"ordered":false}`)
		f.push("a", "wait", "fail", "retry after", "postpone", "dead", "ok", "ok")
		f.start(workerConfig{Concurrency: 2, BackoffMs: hourMs, LeaseMs: keptLease})
		f.awaitDone(3)
		f.await(3, "run 4 1")
		f.await(1, "handler is still running")
		require.NotContains(f, f.output.String(), "blocks its partition")
		f.openGate()
		f.awaitDone(5)
		require.Equal(f, 6, f.count("run", "[^4] .*"))
		require.Regexp(f, `^5 .*never$`, strings.Join(f.deadLetters(), "\n"))
		require.NotContains(f, f.output.String(), "lease lost")
	}},
	{name: "unordered: one partition fills all slots, and a stop releases each job", task: unorderedTask, run: func(f *fixture) {
		f.configure(`{"ordered":false}`)
		f.push("a", "wait", "wait", "wait", "ok")
		f.start(workerConfig{Concurrency: 3, LeaseMs: keptLease, GraceMs: 20})
		f.await(3, "handler is still running") // for longer than the lease time
		f.await(2, "extend ")
		require.ElementsMatch(f, []string{"1 1", "2 1", "3 1"}, f.lines("run"))
		f.terminate()
		f.requireExit(0)
		require.Equal(f, []string{"1", "2", "3", "4"}, f.available())
	}},
	{name: "unordered: new jobs start oldest first, and each has its own attempts", task: unorderedTask, run: func(f *fixture) {
		f.configure(`{"ordered":false,"retryLimit":2}`)
		f.push("a", "fail", "fail once", "ok", "fail once")
		f.postdateResponses() // a newer job could overtake one that is being released
		f.start(workerConfig{BackoffMs: 1})
		f.awaitDone(4)
		require.Regexp(f, `^1 (1 )*2 ([12] )*3 ([12] )*4`, f.handled())
		require.ElementsMatch(f, []string{"1 1", "1 2", "1 3", "2 1", "2 2", "3 1", "4 1", "4 2"}, f.lines("run"))
		require.Len(f, f.deadLetters(), 1)
	}},
	{name: "unordered: a busy worker does not hold a job a second time", task: unorderedTask, run: func(f *fixture) {
		f.configure(`{"ordered":false}`)
		resume := f.startAhead(workerConfig{})
		f.push("a", "wait", "ok")
		last := strconv.Itoa(f.pushed)
		f.postdateResponses() // the next pop brings back the job that the worker has released
		resume()
		f.await(2, last+"=unstarted")
		f.awaitLeases(1)
		require.Equal(f, []string{last}, f.available())
	}},
	{name: "unordered: only the job that fails a batch counts a failure", run: func(f *fixture) {
		f.configure(`{"ordered":false,"retryLimit":0}`)
		f.push("a", "ok", "bug", "ok")
		f.start(workerConfig{Loop: "batch"})
		f.awaitDone(3)
		require.ElementsMatch(f, []string{"1 2 3", "1", "2", "3"}, f.lines("batch"))
		require.Empty(f, f.linesExcept("run", `\d 1`))
		require.Equal(f, []string{"2 " + f.bug}, f.deadLetters())
	}},
	{name: "unordered: a batch handler's delay applies to its whole call and to no other job", run: func(f *fixture) {
		f.configure(`{"ordered":false}`)
		f.push("a", "ok", "retry after", "ok")
		f.start(workerConfig{Loop: "batch"})
		f.awaitQuery(`SELECT '' FROM queen.log_open_messages WHERE due_at > now() + interval '59 minutes' HAVING count(*) = 3`)
		f.push("a", "ok", "ok")
		f.awaitDone(2)
		require.Equal(f, 1, f.count("batch", "[123].*"))
		require.Equal(f, []string{"1", "0", "0"}, f.query(`SELECT failures::text FROM queen.log_open_messages ORDER BY "offset"`))
	}},
	{name: "unordered: a batch that has not started is released as a whole", run: func(f *fixture) {
		f.configure(`{"ordered":false}`)
		resume := f.startAhead(workerConfig{Loop: "batch"})
		f.push("a", "wait")
		f.push("b", "wait", "ok", "ok")
		f.push("c", "wait", "ok", "ok")
		resume()
		f.awaitLine("acks", `(.*=unstarted ){2,}\d+=unstarted`)
		f.awaitLeases(1)
	}},
	{name: "unordered: a batch handler's own ack completes the jobs before it", run: func(f *fixture) {
		f.configure(`{"ordered":false,"retryLimit":0}`)
		f.push("a", "ok", "own:ok:ok:ok", "ok", "fail once")
		f.start(workerConfig{Loop: "batch", Database: f.databaseURL(), LeaseMs: hourMs})
		f.awaitDone(4)
		require.ElementsMatch(f, []string{"1 2 3 4", "3", "4"}, f.lines("batch"))
		f.requireEffects("2")
		require.Empty(f, f.deadLetters())
		require.NotContains(f, f.output.String(), "lease lost")
	}},
	{name: "unordered: an ack in an open transaction delays no other job", task: unorderedTask, run: func(f *fixture) {
		f.configure(`{"ordered":false}`)
		f.push("a", "own:ok:wait:bug")
		f.start(workerConfig{Concurrency: 2, Database: f.databaseURL(), BackoffMs: 1})
		f.await(3, "run 1") // the job and two of its actions
		f.push("a", "fail once", "commit", "ok")
		f.awaitDone(3)
		f.openGate()
		f.await(1, "hook 1")
		f.terminate()
		f.requireExit(0)
		f.awaitDone(4)
		f.requireEffects("1")
		require.NotContains(f, f.output.String(), "lease lost")
	}},
	{name: "unordered: a job that has lost its lease cannot commit, and does not run twice at once", task: unorderedTask, run: func(f *fixture) {
		f.configure(`{"ordered":false}`)
		f.push("a", "own:wait:ok:ok")
		f.start(workerConfig{Concurrency: 3, Database: f.databaseURL()})
		f.await(2, "run 1") // the job and its first action
		f.expireLeases()
		f.push("a", "ok")
		f.awaitDone(1)
		f.await(1, "1=unstarted")
		require.Equal(f, 2, f.count("run", "1 .*"))
		f.openGate()
		f.await(1, "hook 1")
		f.awaitDone(2)
		f.requireEffects("1")
	}},
	{name: "unordered: an abandoned job keeps its lease and gives up its slot", task: unorderedTask, run: func(f *fixture) {
		f.configure(`{"ordered":false,"retryLimit":0}`)
		f.push("a", "ignore", "ok", "ok")
		f.start(workerConfig{TimeoutMs: 500, GraceMs: 20})
		f.awaitDone(2)
		require.Equal(f, 1, f.leases())
		f.openGate()
		f.awaitDone(3)
		require.Regexp(f, `^1 .*timed out[^\n]*$`, strings.Join(f.deadLetters(), "\n"))
	}},
	{name: "unordered: only the job that crashes the worker is dead-lettered", task: unorderedTask, run: func(f *fixture) {
		f.configure(`{"ordered":false,"maxDeliveries":1}`)
		f.push("a", "slow", "slow crash", "slow")
		f.start(workerConfig{Concurrency: 3})
		f.requireExit(9)
		f.expireLeases()
		f.restartUntilDeadLetter(workerConfig{Concurrency: 3}, 2, 2) // beside the others, and alone in the process
		f.awaitDone(3)
		require.Regexp(f, `^2 .*$`, strings.Join(f.deadLetters(), "\n"))
	}},
	{name: "unordered: a push in a transaction gets no id, which would make it wait for other transactions", run: func(f *fixture) {
		f.configure(`{"ordered":false}`)
		f.start(workerConfig{DSN: f.databaseURL()})
		f.requireExit(0)
		f.query(`SELECT transaction_id FROM queen.pop_v1('q', 100, 'g', p_auto_ack => true, p_max_partitions => 0)`)
		f.push("a", "own:ok:ok:ok")
		f.start(workerConfig{Database: f.databaseURL()})
		f.await(4, "run 1") // the job and its three actions
		require.ElementsMatch(f, []string{"a", "1"}, f.query(`SELECT id FROM queen.log_segments, unnest(transaction_ids) id WHERE id <> ''`))
	}},
	{name: "unordered: the option can change while a worker runs", run: func(f *fixture) {
		f.push("a", "retry after", "wait")
		f.start(workerConfig{Concurrency: 3})
		f.awaitQuery(`SELECT '' FROM queen.log_consumers WHERE retry_at > now()`)
		f.configure(`{"ordered":false}`)
		f.await(1, "run 2")
		f.push("a", "ok")
		f.awaitDone(1)
		f.push("b", "wait")
		f.await(1, "run 4")
		f.configure(`{"ordered":true}`)
		f.push("b", "ok")
		f.push("c", "ok")
		f.awaitDone(2)
		require.Equal(f, "1 2 3 4 6", f.handled())
		f.openGate()
		f.awaitDone(5)
	}},
}

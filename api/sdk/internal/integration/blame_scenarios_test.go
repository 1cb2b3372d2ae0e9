package integration

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// blameScenarios are about handlers that crash their process or never return, and what an operator sees of them.
var blameScenarios = []scenario{
	{name: "a crash dead-letters none of the messages that ran beside it", task: orderedTask, run: func(f *fixture) {
		f.configure(`{"maxDeliveries":2}`)
		f.spread(4, "wait")
		f.spread(1, "slow crash")
		f.spread(5, "wait")
		f.start(workerConfig{Concurrency: 10})
		f.requireExit(9)
		f.expireLeases()
		f.openGate()
		f.restartUntilDeadLetter(workerConfig{Concurrency: 10}, 5, 3)
		f.awaitDone(10)
		require.Regexp(f, `^5 maxDeliveries.*$`, strings.Join(f.deadLetters(), "\n"))
	}},
	{name: "a crash dead-letters none of the messages that were leased ahead", task: orderedTask, run: func(f *fixture) {
		f.configure(`{"maxDeliveries":1}`)
		resume := f.startAhead(workerConfig{})
		f.spread(1, "ok")
		f.spread(1, "crash")
		crash := f.pushed
		f.spread(1, "ok")
		resume()
		f.requireExit(9)
		f.expireLeases()
		f.restartUntilDeadLetter(workerConfig{}, crash, 3)
		f.awaitDone(f.pushed)
		require.Regexp(f, fmt.Sprint("^", crash, " .*$"), strings.Join(f.deadLetters(), "\n"))
	}},
	{name: "a crash dead-letters none of the expiring jobs that were leased ahead", task: orderedTask, run: func(f *fixture) {
		resume := f.startAhead(workerConfig{})
		f.query(`SELECT queen.enqueue_v1('q', json_build_object('n', i, 'do', 'crash'), 'p' || i, i::text, p_expires_at => now() + '1 hour')
			FROM generate_series($1::int + 1, $1 + 3) i`, f.pushed)
		resume()
		f.requireExit(9)
		require.GreaterOrEqual(f, f.leases(), 2, "a job was leased ahead") // a pop may return fewer than it asks for
		f.update(`UPDATE queen.log_cancellations SET expires_at = now()`)
		f.expireLeases()
		require.Empty(f, f.attemptsAvailable())
		for n := f.pushed + 1; n <= f.pushed+3; n++ {
			if hasStarted := f.count("run", fmt.Sprint(n, " .*")) > 0; !hasStarted {
				require.Equal(f, "canceled", f.jobs("get", fmt.Sprint("p", n), n))
			}
		}
		require.LessOrEqual(f, len(f.deadLetters()), 1)
	}},
	{name: "lost responses and acks that come too late are no crashes", tier: quick, task: orderedTask, run: func(f *fixture) {
		f.configure(`{"maxDeliveries":3}`)
		f.push("a", "ok")
		var pops, acks atomic.Int32
		f.onRequest(func(_ http.ResponseWriter, r *request) bool {
			if r.isPop() && pops.Add(1) <= 2 {
				for record(r).Code != http.StatusOK && r.Context().Err() == nil {
				}
				f.expireLeases()
				panic(http.ErrAbortHandler)
			} else if r.Acknowledgments != nil && acks.Add(1) <= 2 {
				f.expireLeases()
				if acks.Load() == 2 {
					f.available() // another consumer's pop comes first
				}
			}
			return false
		})
		f.start(workerConfig{LeaseMs: hourMs})
		require.Eventually(f, func() bool {
			return strings.Count(f.output.String(), "regent: lease lost") == 2 || len(f.deadLetters()) > 0
		}, waitLimit, 20*time.Millisecond)
		f.requireNoCrash()
	}},
	{name: "a last attempt whose renewals did not get through is no crash", task: unorderedTask, run: func(f *fixture) {
		f.configure(`{"ordered":false}`)
		f.pushSuspect("a", "wait")
		f.start(workerConfig{LeaseMs: 12_000}) // long enough that no slow machine makes it look blocked
		f.await(1, "run 1")
		f.outage.Store(http.StatusBadGateway)
		f.expireLeases()
		require.Empty(f, f.available())
		f.outage.Store(0)
		f.await(1, "regent: lease lost")
		f.requireNoCrash()
	}},
	{name: "a last attempt that keeps its lease from being renewed counts as a crash", task: orderedTask, run: func(f *fixture) {
		if f.name == "Go" {
			f.Skip("no handler can stop the other goroutines")
		}
		f.pushSuspect("a", "block")
		f.start(workerConfig{LeaseMs: shortLease})
		require.Eventually(f, func() bool {
			f.endWaitsForWorkers()
			return len(f.deadLetters()) > 0
		}, waitLimit, 20*time.Millisecond)
		require.Regexp(f, `^1 maxDeliveries.*$`, strings.Join(f.deadLetters(), "\n"))
	}},
	{name: "a message that may have crashed a consumer waits for the running handlers, and nothing starts beside it", task: orderedTask, run: func(f *fixture) {
		f.push("a", "wait", "ok")
		f.start(workerConfig{Concurrency: 3, LeaseMs: hourMs})
		f.await(1, "run 1")
		f.pushSuspect("b", "stay")
		f.awaitLeases(2)
		require.Never(f, func() bool { return f.handled() != "1" }, dbtest.Scaled(beyondHold), 20*time.Millisecond)
		f.push("c", "ok")
		f.openGate()
		f.await(1, "run 3")
		require.Never(f, func() bool { return f.handled() != "1 3" }, dbtest.Scaled(beyondHold), 20*time.Millisecond)
		f.awaitLeases(1) // the others are left to other workers
	}},
	{name: "a suspect runs beside a handler that does not end, but not beside another suspect", task: orderedTask, run: func(f *fixture) {
		f.push("a", "stay")
		f.start(workerConfig{Concurrency: 4, LeaseMs: keptLease})
		f.await(1, "run 1")
		f.pushSuspect("b", "wait")
		f.await(1, "run 2")
		f.pushSuspect("c", "ok")
		f.await(1, "waits for another such message")
		f.push("d", "ok")
		f.await(1, "run 4")
		require.Zero(f, f.count("run", "3 .*"))
		f.openGate()
		f.await(1, "run 3")
	}},
	{name: "a slow message is not blamed for a crash beside it", task: orderedTask, run: func(f *fixture) {
		f.longLeases.Store(true)
		f.pushSuspect("a", "stay")
		f.start(workerConfig{Concurrency: 2, LeaseMs: 2000})
		f.await(1, "run 1")
		f.push("b", "crash")
		f.requireExit(9)
		f.expireLeases()
		require.Equal(f, []string{"1"}, f.query(`SELECT transaction_id FROM queen.pop_v1('q', 1, 'g', 'a')`))
	}},
	{name: "a message whose shared run has crashed runs alone however long that takes", task: orderedTask, run: func(f *fixture) {
		const leaseMs = 2000
		f.longLeases.Store(true)
		f.push("a", "wait")
		f.start(workerConfig{Concurrency: 3, LeaseMs: leaseMs})
		f.await(1, "run 1")
		f.pushCrashed("b", "stay", 3)
		f.awaitLeases(2)
		require.Never(f, func() bool { return f.handled() != "1" }, millis(leaseMs), 20*time.Millisecond)
		f.push("c", "ok")
		f.openGate()
		f.await(1, "run 2")
		require.Never(f, func() bool { return f.handled() != "1 2" }, millis(leaseMs), 20*time.Millisecond)
		f.awaitQuery(`SELECT '' FROM queen.log_consumers WHERE worker_id IS NOT NULL AND NOT lease_shared`)
		f.query(`SELECT queen.dead_letter_message_v1('q', 'g', 'b', 0)::text`)
		f.await(1, "run 3")
	}},
	{name: "a message that hangs while it runs alone is not blamed for a later crash", task: orderedTask, run: func(f *fixture) {
		f.pushSuspect("a", "ignore")
		f.start(workerConfig{TimeoutMs: 500, GraceMs: 20})
		f.await(1, "run 1")
		f.push("b", "crash")
		f.requireExit(9)
		f.expireLeases()
		require.Equal(f, []string{"1"}, f.query(`SELECT transaction_id FROM queen.pop_v1('q', 1, 'g', 'a')`))
	}},
	{name: "the next suspect runs when an operator dead-letters a message that hangs while it runs alone", task: orderedTask, run: func(f *fixture) {
		f.pushSuspect("a", "ignore")
		f.start(workerConfig{Concurrency: 2, LeaseMs: keptLease})
		f.await(1, "run 1")
		f.pushSuspect("b", "ok")
		f.query(`SELECT queen.dead_letter_message_v1('q', 'g', 'a', 0)::text`)
		f.await(1, "run 2")
	}},
	{name: "hung handlers free their slots, show as stuck, and are named when the worker stops", task: orderedTask, run: func(f *fixture) {
		f.configure(`{"retryLimit":0}`)
		f.push("a", "ignore", "ok")
		f.push("b", "ignore")
		f.start(workerConfig{Concurrency: 2, TimeoutMs: 500, GraceMs: 20})
		f.await(2, "run ")
		f.push("c", "ok")
		f.await(1, "run 4")
		host, _ := os.Hostname()
		f.awaitQuery(fmt.Sprintf(`SELECT '' FROM json_array_elements(queen.get_consumer_group_v1('g')->'q'->'partitions') p
			WHERE p->>'stuckReason' = 'timeout' AND p->>'worker' = '%s:%d' AND p->>'partition' < 'c' HAVING count(*) = 2`, host, f.worker.Process.Pid))
		require.Zero(f, f.count("run", "2 .*"))
		f.terminate()
		f.requireExit(1)
		require.Regexp(f, `end the process: .*message \W+1\W+ of partition \W+a\W`, f.output.String())
		require.Regexp(f, `end the process: .*message \W+3\W+ of partition \W+b\W`, f.output.String())
		require.Len(f, f.query(`SELECT '' FROM queen.log_dlq WHERE error LIKE '%timed out%' AND transaction_id IN ('1', '3')`), 2)
		if f.name != "TypeScript" { // JavaScript cannot tell where a promise is waiting
			require.Len(f, f.query(`SELECT '' FROM queen.log_dlq WHERE stack ~ 'worker(_test\.go|\.py)' AND transaction_id IN ('1', '3')`), 2)
		}
	}},
	{name: "a stop leaves the process time to end before an abandoned message is delivered again", task: orderedTask, run: func(f *fixture) {
		f.push("a", "ignore")
		f.start(workerConfig{TimeoutMs: 20, GraceMs: 20, LeaseMs: hourMs, Name: "mailer é"})
		f.await(1, "handler abandoned")
		require.Equal(f, []string{"mailer é"}, f.query(`SELECT queen.list_partitions_v1('q', 'g')->'partitions'->0->>'worker'`))
		f.terminate()
		f.requireExit(1)
		f.awaitQuery(`SELECT '' FROM queen.log_consumers WHERE retry_at > now() + interval '50 minutes' AND batch_retry_count = 1`)
	}},
	{name: "an abandoned handler that returns fails its attempt, and its partition continues in order", task: orderedTask, run: func(f *fixture) {
		f.push("a", "ignore", "ok")
		f.start(workerConfig{TimeoutMs: 1000, GraceMs: 20, BackoffMs: 1})
		f.await(1, "handler abandoned")
		f.openGate()
		f.awaitDone(2)
		f.terminate()
		f.requireExit(0)
		require.Equal(f, []string{"1 1", "1 2"}, f.lines("run")[:2])
	}},
	{name: "a partition continues when an operator dead-letters the message of an abandoned handler", task: orderedTask, run: func(f *fixture) {
		f.push("a", "ignore", "ok")
		f.start(workerConfig{TimeoutMs: 500, GraceMs: 20, LeaseMs: hourMs})
		f.awaitQuery(`SELECT '' FROM queen.log_consumers WHERE lease_timed_out`)
		f.query(`SELECT queen.dead_letter_message_v1('q', 'g', 'a', 0)::text`)
		f.awaitDone(2)
		require.Regexp(f, `operator.*timed out`, f.deadLetters()[0])
	}},
	{name: "releaseAbandoned lets the partition go on, up to maxAbandoned", task: orderedTask, run: func(f *fixture) {
		f.configure(`{"retryLimit":1}`)
		f.push("a", "ignore", "ignore", "ok")
		f.start(workerConfig{TimeoutMs: 200, GraceMs: 20, BackoffMs: 1, ReleaseAbandoned: true, MaxAbandoned: 3})
		f.requireExit(1)
		require.Equal(f, []string{"1 1", "1 2", "2 1"}, f.lines("run"))
		require.Regexp(f, `^1 .*timed out.*$`, strings.Join(f.deadLetters(), "\n"))
		require.Contains(f, f.output.String(), "end the process")
	}},
	{name: "a dead letter has the stack trace of its last failure", task: orderedTask, run: func(f *fixture) {
		f.configure(`{"retryLimit":0}`)
		f.push("a", "bug")
		f.start(workerConfig{})
		f.awaitDone(1)
		require.Regexp(f, `worker(_test\.go|\.js|\.ts|\.py)`, f.query(`SELECT queen.get_dead_letter_stack_v1(id) FROM queen.log_dlq`)[0])
	}},
	{name: "a batch handler that fails after committing its last ack is not called again", run: func(f *fixture) {
		f.push("a", "own:ok:ok:ok", "own:ok:ok:bug")
		f.start(workerConfig{Loop: "batch", Database: f.databaseURL()})
		f.await(1, "hook ")
		f.push("a", "ok")
		f.awaitDone(3)
		require.Equal(f, []string{"1 2", "3"}, f.lines("batch"))
		require.NotContains(f, f.output.String(), "lease lost")
	}},
	{name: "a batch handler that fails after committing some acks gets only the rest again", run: func(f *fixture) {
		f.push("a", "own:ok:ok:ok", "fail once", "ok")
		f.start(workerConfig{Loop: "batch", Database: f.databaseURL(), LeaseMs: hourMs})
		f.awaitDone(3)
		require.Equal(f, 1, f.count("batch", "1.*"))
	}},
}

// pushSuspect pushes a job whose lease has expired as often as the queue allows before the last attempt.
func (f *fixture) pushSuspect(partition, action string) { f.pushCrashed(partition, action, 1) }

// pushCrashed does the same with a given number of crashes, which counts only on an ordered queue.
func (f *fixture) pushCrashed(partition, action string, crashes int) {
	f.configure(`{"maxDeliveries":2}`)
	f.pushed++
	require.NoError(f, pgx.BeginFunc(f.Context(), f.db.Pool, func(tx pgx.Tx) error {
		batch := &pgx.Batch{}
		batch.Queue(`SELECT queen.push_v1('q', $1, $2, $3)`, job{f.pushed, action}, partition, fmt.Sprint(f.pushed))
		batch.Queue(f.inGroup(`SELECT queen.pop_v1('q', 1, 'g', $1)`), partition)
		batch.Queue(`UPDATE queen.log_consumers c SET lease_expires_at = now() - interval '1 second',
				expired_offset = c.batch_end, expired_count = $2::integer - 1, lease_shared = nullif($2 > 1, false)
			FROM queen.log_partitions p WHERE p.id = c.partition_id AND p.name = $1`, partition, crashes)
		batch.Queue(`UPDATE queen.log_open_messages SET due_at = now() - interval '1 second' WHERE lease_id IS NOT NULL`)
		batch.Queue(`UPDATE queen.log_consumers SET next_due = '2000-01-01' WHERE next_due IS NOT NULL`)
		return tx.SendBatch(f.Context(), batch).Close()
	}))
}

// requireNoCrash ends the wait for the worker of job 1, and checks that the job runs again and is completed.
func (f *fixture) requireNoCrash() {
	f.Helper()
	f.expireLeases()
	f.openGate()
	f.awaitDone(1)
	require.Empty(f, f.deadLetters())
	require.Equal(f, "completed", f.jobs("get", "a", 1))
}

// restartUntilDeadLetter follows the first crash of job n. It starts workers until there is a dead letter, and checks
// that the job crashes at most limit of them in all.
func (f *fixture) restartUntilDeadLetter(cfg workerConfig, n, limit int) {
	f.Helper()
	for crashes := 1; ; crashes++ {
		require.LessOrEqual(f, crashes, limit)
		f.start(cfg)
		require.Eventually(f, func() bool {
			f.endWaitsForWorkers()
			return len(f.deadLetters()) > 0 || f.count("run", fmt.Sprint(n, ` \d+`)) > crashes
		}, waitLimit, 20*time.Millisecond)
		if len(f.deadLetters()) > 0 {
			return
		}
		f.requireExit(9)
		f.expireLeases()
	}
}

// endWaitsForWorkers skips the time in which the worker of an expired last attempt can show that it is alive.
func (f *fixture) endWaitsForWorkers() {
	f.expireLeasesWhere("lease <> awaited_lease_id AND NOT lease_shared")
}

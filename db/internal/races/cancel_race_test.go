package races

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	generated "regent.local/regent/db"
	"regent.local/regent/db/internal/enginetest"
)

const (
	leaseOne     = `SELECT "offset" FROM queen.pop_v1('q', 1, 'g')`
	cancelOffset = `SELECT state FROM queen.cancel_job_v1(queen.reference_v1('q', 'p', '%[1]d', %[1]d))`
)

func offsets(all ...int64) (values []any) {
	for _, offset := range all {
		values = append(values, offset)
	}
	return values
}

func TestOpenCancellationDelaysOnlyWhatMustWait(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		ordered, started bool
		end              string
		during, after    []any
	}{
		"unordered, committed":       {false, true, enginetest.Commit, offsets(1, 3, 4), nil},
		"unordered, rolled back":     {false, true, enginetest.RollBack, offsets(1, 3, 4), offsets(2)},
		"unordered, new group":       {false, false, enginetest.Commit, offsets(0, 1, 3, 4), nil},
		"ordered, committed":         {true, true, enginetest.Commit, offsets(1), offsets(3, 4)},
		"ordered, rolled back":       {true, true, enginetest.RollBack, offsets(1), offsets(2, 3, 4)},
		"ordered, new group commits": {true, false, enginetest.Commit, offsets(0, 1), offsets(3, 4)},
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, fmt.Sprintf(enginetest.ConfigureQ, c.ordered), enginetest.PushFive)
			if c.started {
				r.Exec(enginetest.TakeFirst)
			}
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, fmt.Sprintf(cancelOffset, 2), "canceled")
			r.B.Exec(t, enginetest.FailOnWait)
			r.B.Exec(t, `SELECT queen.push_v1('q', '1', 'other'), queen.pop_v1('q', 1, 'g', 'other', p_auto_ack => true)`)
			r.Wants(r.B, enginetest.TakeRest, c.during...)
			r.A.Exec(t, c.end)
			r.Wants(r.B, enginetest.TakeRest, c.after...)
			r.Check()
		})
	}
}

// The pop has not committed, and in the first case neither has the cursor that it created.
func TestCancellationWaitsForAPopThatHasTheMessage(t *testing.T) {
	t.Parallel()
	for _, ordered := range []bool{true, false} {
		t.Run(fmt.Sprint("ordered=", ordered), func(t *testing.T) {
			r := enginetest.NewRace(t, fmt.Sprintf(enginetest.ConfigureQ, ordered), enginetest.PushFive)
			for offset := range 2 {
				r.A.Exec(t, enginetest.Begin)
				r.A.Exec(t, `SELECT queen.pop_v1('q', 1, 'g', p_auto_ack => $1)`, offset == 0)
				r.Blocked(r.B, fmt.Sprintf(cancelOffset, offset))
				r.A.Exec(t, enginetest.Commit)
				r.Done(r.B)
				r.Got(r.B, []string{"completed", "canceling"}[offset])
			}
			r.Check()
		})
	}
}

func TestCancellationWaitsForAFirstPopByLabels(t *testing.T) {
	r := enginetest.NewRace(t, `SELECT queen.configure_queue_v1('q', '{"namespace": "n"}')`, enginetest.PushFive)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT queen.pop_discovery_v1('n', NULL, 1, 'g')`)
	r.Blocked(r.B, fmt.Sprintf(cancelOffset, 0))
	r.A.Exec(t, enginetest.Commit)
	r.Done(r.B)
	r.Got(r.B, "canceling")
}

func TestCancellationThatCommitsBeforeANewCursorHolds(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushFive)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, fmt.Sprintf(cancelOffset, 1), "canceled")
	r.B.Exec(t, enginetest.Begin)
	r.B.Exec(t, enginetest.TakeFirst)
	r.A.Exec(t, enginetest.Commit)
	r.B.Exec(t, enginetest.Commit)
	r.Wants(r.B, enginetest.TakeRest, offsets(2, 3, 4)...)
}

//test:slow
func TestOneTransactionCancelsThousandsOfJobs(t *testing.T) {
	r := enginetest.NewRace(t, fmt.Sprintf(enginetest.ConfigureQ, false))
	r.Exec(`CREATE TABLE jobs AS SELECT queen.reference_v1('q', partition, transaction_id, "offset") AS reference
		FROM queen.push_many_v1('q', array_fill('1'::json, '{2000}'), '{p}')`)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, `SELECT DISTINCT state FROM jobs, queen.cancel_job_v1(reference)`, "canceled")
	r.Wants(r.A, `SELECT count(*) < 110 FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'advisory'`, true)
	r.Wants(r.B, leaseOne)
	r.A.Exec(t, enginetest.Commit)
	r.Wants(r.B, enginetest.TakeRest)
	r.Check()
}

// From the 101st on, a transaction's cancellations stand for the whole queue until it ends.
func TestManyOpenCancellationsOnlyMakeOtherJobsWait(t *testing.T) {
	t.Parallel()
	for _, ordered := range []bool{true, false} {
		t.Run(fmt.Sprint("ordered=", ordered), func(t *testing.T) {
			r := enginetest.NewRace(t, fmt.Sprintf(enginetest.ConfigureQ, ordered), `SELECT queen.push_v1('q', '1', 'p', i::text) FROM generate_series(0, 1) i`,
				`CREATE TABLE leased AS SELECT * FROM queen.pop_v1('q', 1, 'g')`,
				`CREATE TABLE jobs AS SELECT queen.enqueue_v1('q', '1', 'other') AS reference FROM generate_series(1, 101)`)
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, `SELECT DISTINCT state FROM jobs, queen.cancel_job_v1(reference)`, "canceled")
			r.B.Exec(t, `SELECT queen.ack_v1(partition_id, '{0}', lease_id, 'g', 'dlq') FROM leased`)
			r.B.Exec(t, enginetest.Begin)
			r.Wants(r.B, `SELECT "offset" FROM generate_series(1, 3) i, queen.pop_v1('q', i, 'g', 'p')`)
			r.Wants(r.B, `SELECT relname FROM pg_stat_xact_user_tables WHERE relname = 'log_open_messages' AND n_tup_ins > 1`)
			r.B.Exec(t, enginetest.Commit)
			r.A.Exec(t, enginetest.Commit)
			r.Wants(r.B, `SELECT state FROM queen.get_job_v1(queen.reference_v1('q', 'p', '0', 0))`, "dead_letter")
			r.Exec(`SELECT queen.configure_queue_v1('q', '{"delayedProcessing": 3600}')`)
			r.Wants(r.B, enginetest.TakeRest)
			r.Exec(`SELECT queen.configure_queue_v1('q', '{"delayedProcessing": 0}'); DELETE FROM queen.consumer_watermarks`)
			r.Wants(r.B, enginetest.TakeRest, int64(1))
			r.Check()
		})
	}
}

func TestCancellationCommitsWhileAPopHoldsItsPartition(t *testing.T) {
	t.Parallel()
	for _, ordered := range []bool{true, false} {
		t.Run(fmt.Sprint("ordered=", ordered), func(t *testing.T) {
			r := enginetest.NewRace(t, fmt.Sprintf(enginetest.ConfigureQ, ordered), enginetest.PushFive, enginetest.TakeFirst)
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, fmt.Sprintf(cancelOffset, 2), "canceled")
			r.B.Exec(t, enginetest.Begin)
			r.B.Exec(t, enginetest.TakeFirst)
			r.A.Exec(t, enginetest.Commit)
			r.B.Exec(t, enginetest.Commit)
			r.Wants(r.B, enginetest.TakeRest, offsets(3, 4)...)
			r.Check()
		})
	}
}

// The pop finds no cancellation on the queue when it locks its first cursor. One commits before it locks the second.
func TestPopSeesACancellationThatCommitsWhileItRuns(t *testing.T) {
	r := enginetest.NewRace(t, `SELECT queen.push_v1('q', '1', p, i::text) FROM unnest('{p,r}'::text[]) p, generate_series(0, 1) i`,
		`SELECT queen.pop_v1('q', 1, 'g', p, p_auto_ack => true) FROM unnest('{p,r}'::text[]) p`, `DO $$ BEGIN
			EXECUTE replace(pg_get_functiondef('queen._cancellation_mark'::regproc), 'RETURN CASE WHEN FOUND',
				'v_count := v_count + length(pg_advisory_xact_lock(1)::text); RETURN CASE WHEN FOUND');
		END $$`)
	r.A.Exec(t, `SELECT pg_advisory_lock(1)`)
	r.Blocked(r.B, `SELECT count(*) FROM queen.pop_v1('q', 10, 'g', p_max_partitions => 0)`)
	r.Wants(r.A, `SELECT j.state FROM (SELECT partition_id FROM queen.log_consumers FOR KEY SHARE SKIP LOCKED) c
		JOIN queen.log_partitions p ON p.id = c.partition_id, queen.cancel_job_v1(queen.reference_v1('q', p.name, '1', 1)) j`, "canceled")
	r.A.Exec(t, `SELECT pg_advisory_unlock(1)`)
	r.Done(r.B)
	r.Got(r.B, int64(1))
}

func TestPreparedCancellationHolds(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushFive, enginetest.TakeFirst)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, fmt.Sprintf(cancelOffset, 1), "canceled")
	r.A.Exec(t, `PREPARE TRANSACTION 'cancel'`)
	r.Wants(r.B, enginetest.TakeRest)
	r.A.Exec(t, `COMMIT PREPARED 'cancel'`)
	r.Wants(r.B, enginetest.TakeRest, offsets(2, 3, 4)...)
}

// Two consumers race with a caller that cancels the messages just ahead of them.
func TestCanceledMessagesAreNeverDelivered(t *testing.T) {
	t.Parallel()
	for _, ordered := range []bool{true, false} {
		t.Run(fmt.Sprint("ordered=", ordered), func(t *testing.T) {
			r := enginetest.NewRace(t, fmt.Sprintf(enginetest.ConfigureQ, ordered))
			random := rand.New(rand.NewPCG(1, 2))
			for round := range 60 {
				partition := fmt.Sprint("p", round/4)
				rows, _ := r.DB.Pool.Query(t.Context(), `SELECT queen.enqueue_v1('q', '1', $1) FROM generate_series(1, 4)`, partition)
				references, err := pgx.CollectRows(rows, pgx.RowTo[string])
				require.NoError(t, err)
				var delivered sync.Map
				consume := func() error {
					rows, _ := r.DB.Pool.Query(t.Context(), `SELECT queen.reference_v1('q', partition, transaction_id, "offset")
						FROM queen.pop_v1('q', 2, 'g', p_auto_ack => true)`)
					got, err := pgx.CollectRows(rows, pgx.RowTo[string])
					for _, reference := range got {
						delivered.Store(reference, true)
					}
					return err
				}
				var answer generated.JobRow
				target := references[random.IntN(3)]
				var group errgroup.Group
				group.Go(consume)
				group.Go(func() (err error) {
					answer, err = generated.New(r.DB.Pool).CancelJob(t.Context(), generated.CancelJobParams{Reference: target})
					return err
				})
				group.Go(consume)
				require.NoError(t, group.Wait())
				for range 3 {
					require.NoError(t, consume())
				}
				for _, reference := range references {
					_, got := delivered.Load(reference)
					require.Equal(t, reference != target || answer.State != "canceled", got, "round %d, answer %s", round, answer.State)
				}
			}
			r.Check()
		})
	}
}

func TestLowerPriorityWaitsWhileAnotherPopTakesAHigherOne(t *testing.T) {
	r := enginetest.NewRace(t, fmt.Sprintf(enginetest.ConfigureQ, false), `SELECT queen.log_subscribe_v1('q', 'g', 'all')`,
		`SELECT queen.enqueue_v1('q', to_json(p), p_priority => p) FROM unnest('{low,normal,normal,high,high}'::text[]) p`)
	const pop = `SELECT payload FROM queen.pop_v1('q', 1, 'g')`
	for _, priority := range []string{"high", "normal"} {
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, pop, priority)
		r.Wants(r.B, pop)
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, pop, priority)
	}
	r.Wants(r.B, pop, "low")
}

func TestCancellationsInOppositeOrderBothCommit(t *testing.T) {
	r := enginetest.NewRace(t, `SELECT queen.push_v1('q', '1', p, i::text) FROM unnest('{p,r,s}'::text[]) p, generate_series(0, 4) i`,
		`SELECT queen.log_subscribe_v1('q', 'g', 'all')`)
	const cancelIn = `SELECT queen.cancel_job_v1(queen.reference_v1('q', p, $2)) FROM unnest($1::text[]) p`
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, cancelIn, []string{"p", "r", "s"}, "3")
	r.B.Exec(t, enginetest.Begin)
	r.B.Exec(t, cancelIn, []string{"s", "p"}, "4")
	consumer := r.DB.Session(t, "consumer")
	consumer.Exec(t, enginetest.Begin)
	consumer.Exec(t, `SELECT queen.pop_v1('q', 1, 'g', 'r')`)
	r.A.Go(enginetest.Commit)
	r.B.Go(enginetest.Commit)
	r.Done(r.A)
	r.Done(r.B)
	consumer.Exec(t, enginetest.Commit)
	r.Check()
}

func TestLastAttemptThatEndsBeforeACancellationCommitsLeavesNoDeadLetter(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]string{
		"failure": `SELECT queen.ack_v1(partition_id, '{0}', lease_id, 'g', 'failed') FROM leased`,
		"crash":   enginetest.EndLeases + `; UPDATE queen.log_open_messages SET due_at = now(); UPDATE queen.log_consumers SET next_due = next_due - interval '1 day'`,
	} {
		for _, ordered := range []bool{true, false} {
			t.Run(fmt.Sprint(name, ", ordered=", ordered), func(t *testing.T) {
				r := enginetest.NewRace(t, fmt.Sprintf(enginetest.ConfigureQ, ordered), `SELECT queen.configure_queue_v1('q', '{"retryLimit": 0, "maxDeliveries": 1}')`,
					`SELECT queen.push_v1('q', '1', 'p', '0')`, `CREATE TABLE leased AS SELECT * FROM queen.pop_v1('q', 1, 'g')`)
				r.A.Exec(t, enginetest.Begin)
				r.Wants(r.A, fmt.Sprintf(cancelOffset, 0), "canceling")
				r.Exec(end)
				r.Wants(r.B, leaseOne)
				r.A.Exec(t, enginetest.Commit)
				r.Wants(r.B, `SELECT state FROM queen.get_job_v1(queen.reference_v1('q', 'p', '0'))`, "canceled")
				r.Wants(r.B, `SELECT id FROM queen.log_dlq`)
			})
		}
	}
}

// The commit of a cancellation waits only briefly for a cursor. The back-off must end all the same.
func TestCancellationEndsABackoffWhoseCursorIsLockedAtItsCommit(t *testing.T) {
	t.Parallel()
	const fail = `SELECT queen.nack_v1(partition_id, '{0}', lease_id, 'g', p_retry_after_ms => 3600000) FROM leased`
	for name, c := range map[string]struct{ before, answer, holder, end string }{
		"failure":         {`SELECT`, "canceling", fail, enginetest.Commit},
		"earlier failure": {fail, "canceled", `SELECT FROM queen.log_consumers FOR UPDATE`, `ROLLBACK`},
	} {
		for _, ordered := range []bool{true, false} {
			t.Run(fmt.Sprint(name, ", ordered=", ordered), func(t *testing.T) {
				r := enginetest.NewRace(t, fmt.Sprintf(enginetest.ConfigureQ, ordered), enginetest.PushFive,
					`CREATE TABLE leased AS SELECT * FROM queen.pop_v1('q', 1, 'g')`, c.before)
				r.A.Exec(t, enginetest.Begin)
				r.Wants(r.A, fmt.Sprintf(cancelOffset, 0), c.answer)
				r.B.Exec(t, enginetest.Begin)
				r.B.Exec(t, c.holder)
				r.A.Exec(t, enginetest.Commit)
				r.A.Exec(t, checkJobs) // cannot lock the cursor either
				r.B.Exec(t, c.end)
				r.Exec(`UPDATE queen.job_checks SET due_at = now()`)
				r.A.Exec(t, checkJobs)
				r.Wants(r.B, enginetest.TakeRest, offsets(1, 2, 3, 4)...)
				r.Wants(r.B, `SELECT "offset" FROM queen.log_open_messages UNION ALL SELECT "offset" FROM queen.job_checks`)
				r.Check()
			})
		}
	}
}

// The operating system can suspend a pop while it tests for open cancellations. Other pops must not mistake it for one,
// and look up each of their messages.
func TestPopsDoNotSlowEachOtherByTestingForCancellations(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushFive, enginetest.TakeFirst)
	r.A.Exec(t, `SELECT pg_advisory_lock(queen._cancellation_lock(id)) FROM queen.queues`)
	r.B.Exec(t, enginetest.Begin)
	r.Wants(r.B, leaseOne, int64(1))
	r.Wants(r.B, `SELECT seq_scan + idx_scan FROM pg_stat_xact_user_tables WHERE relname = 'log_cancellations'`, int64(1))
}

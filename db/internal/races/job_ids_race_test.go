package races

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	defineTask = `SELECT queen.define_job_queue_v1('q', '{}')`
	fireDue    = `SELECT result FROM queen.log_fire_timers_step_v1() ORDER BY 1`
	// jobsWithID counts the messages that have the id $1.
	jobsWithID = `SELECT count(*) FROM queen.log_segments s, unnest(s.transaction_ids) i WHERE i = $1`
	// enqueueID returns whether the job with the id $1 is a duplicate.
	enqueueID = `SELECT duplicate FROM queen.enqueue_v2('q', '1', jsonb_build_object('transactionId', $1::text), '{}')`
)

// waysWithID has every way to store a job with the id $1 in task q at once. Those for several jobs add others.
var waysWithID = map[string]string{
	"enqueue_v2":       enqueueID,
	"with rules":       `SELECT queen.enqueue_v2('q', '1', jsonb_build_object('transactionId', $1::text))`,
	"unique":           `SELECT queen.enqueue_v2('q', '1', jsonb_build_object('transactionId', $1::text, 'uniqueKey', random()::text))`,
	"expiring":         `SELECT queen.enqueue_v2('q', '1', jsonb_build_object('transactionId', $1::text, 'expiresMs', 60000), '{}')`,
	"enqueue_many_v2":  `SELECT queen.enqueue_many_v2('q', '{1,2,3}', jsonb_build_array(NULL, jsonb_build_object('transactionId', $1::text), jsonb_build_object('transactionId', random()::text)))`,
	"enqueue_many_v1":  `SELECT queen.enqueue_many_v1('q', '{1,2}', jsonb_build_object('transactionId', $1::text))`,
	"enqueue_v1":       `SELECT queen.enqueue_v1('q', '1', p_transaction_id => $1)`,
	"push_v1":          `SELECT queen.push_v1('q', '1', 'Default', $1)`,
	"push_many_v2":     `SELECT queen.push_many_v2('q', '{1,2}', NULL, ARRAY[random()::text, $1])`,
	"a server's push":  `SELECT queen.log_push_v1('{q}', '{Default}', '{1}', '{1}', ARRAY[$1])`,
	"a server's batch": `SELECT queen.log_push_v1('{q,q}', '{Default,Default}', '{1,1}', '{1,2}', ARRAY[random()::text, $1])`,
	"a server's jobs":  `SELECT queen.log_enqueue_v2('q', '{1}', jsonb_build_object('transactionId', $1::text), false, NULL, -1, NULL)`,
	"a spool's replay": `SELECT queen.log_replay_spool_v1(gen_random_uuid(), 1, 0, 1, '{q}', '{Default}', '{1}', '{1}', ARRAY[$1], p_reference_times => ARRAY[now()])`,
	"a transaction":    `SELECT queen.log_transaction_v2('{q}', '{Default}', '{1}', '{1}', ARRAY[$1], '{}', '{}', '{}', '{}', '{}', '{}')`,
	"a timer that is due": `SELECT queen.log_fire_timers_step_v1()
		FROM queen.enqueue_v2('q', '1', jsonb_build_object('transactionId', $1::text, 'delayMs', 0), '{}')`,
}

func wayNames() []string {
	return slices.Sorted(maps.Keys(waysWithID))
}

func requireOneJob(r enginetest.Race, id string) {
	r.T.Helper()
	require.EqualValues(r.T, 1, enginetest.Scalar[int64](r.T, r.DB, jobsWithID, id), "jobs with the id %q", id)
}

func TestDifferentIDsNeverWait(t *testing.T) {
	r := enginetest.NewRace(t, defineTask)
	sessions := []*dbtest.Session{r.Impatient(enginetest.Begin), r.Impatient(enginetest.Begin)}
	var ids []string
	for round := range 2 { // the first creates the partitions
		for _, name := range wayNames() {
			for i, s := range sessions {
				if strings.Contains(name, "timer") && i > 0 {
					continue // one session at a time fires timers
				}
				ids = append(ids, fmt.Sprint(name, round, i))
				s.Exec(t, waysWithID[name], ids[len(ids)-1])
			}
		}
		for _, s := range sessions {
			s.Exec(t, "COMMIT AND CHAIN")
		}
	}
	for _, id := range ids {
		requireOneJob(r, id)
	}
	r.Check()
}

// Each way meets an open transaction that has stored the id in another, which then commits or rolls back. That also holds
// while the ids still select their partitions, as they do for one window after an upgrade.
func TestAnIDGivesOneJobInEveryWay(t *testing.T) {
	t.Parallel()
	names := wayNames()
	for mode, setUp := range map[string]string{"pooled": "SELECT", "hashed": `UPDATE queen.queues SET ids_recorded_from = now()`} {
		t.Run(mode, func(t *testing.T) {
			r := enginetest.NewRace(t, defineTask, setUp)
			for i, first := range names {
				for k := range enginetest.Sized(2, len(names)) {
					second, end := names[(i+k)%len(names)], []string{enginetest.Commit, enginetest.RollBack}[(i+k/2)%2]
					id := fmt.Sprint(first, ", ", second, ", ", end)
					r.A.Exec(t, enginetest.Begin)
					r.A.Exec(t, waysWithID[first], id)
					r.Blocked(r.B, waysWithID[second], id)
					r.A.Exec(t, end)
					if err := r.B.Wait(t); second != "a transaction" || end != enginetest.Commit {
						require.NoError(t, err, id)
					} else {
						require.Equal(t, "23505", enginetest.SQLState(err), id)
					}
					r.Exec(fireDue)
					requireOneJob(r, id)
				}
			}
			r.Check()
		})
	}
}

// Only two different keys separate equal ids. Above READ COMMITTED, the second transaction is repeated.
func TestAnIDGivesOneJobWhateverItsOptions(t *testing.T) {
	t.Parallel()
	const (
		enqueue = `SELECT queen.enqueue_v2('q', '1', jsonb_build_object('transactionId', $1::text) || $2::text::jsonb, '{}')`
		jobs    = `SELECT (` + jobsWithID + `) + (SELECT count(*) FROM queen.log_timers WHERE transaction_id = $1)`
	)
	options := []string{`{}`, `{"priority": "high"}`, `{"partition": "a"}`, `{"delayMs": 1800000}`, `{"delayMs": 1800000, "partition": "a"}`}
	for _, level := range isolationLevels {
		t.Run(level, func(t *testing.T) {
			r := enginetest.NewRace(t, defineTask)
			for _, first := range options {
				for _, second := range options {
					id := first + second
					r.A.Exec(t, enginetest.Begin)
					r.A.Exec(t, enqueue, id, first)
					begin(t, r.B, level)
					r.Blocked(r.B, enqueue, id, second)
					r.A.Exec(t, enginetest.Commit)
					if level == "READ COMMITTED" {
						r.Done(r.B)
					} else {
						r.Fails(r.B, "40001")
						r.B.Exec(t, "ROLLBACK AND CHAIN")
						r.B.Exec(t, enqueue, id, second)
					}
					r.B.Exec(t, enginetest.Commit)
					require.EqualValues(t, 1, enginetest.Scalar[int64](t, r.DB, jobs, id), id)
				}
			}
			r.Check()
		})
	}
}

// Many customers have the same id. Only its first use makes the others wait.
func TestKeysThatShareAnIDDoNotWait(t *testing.T) {
	const enqueue = `SELECT duplicate FROM queen.enqueue_v2('q', '1', jsonb_build_object('transactionId', 'x', 'partition', $1::text, 'delayMs', $2::integer), '{}')`
	r := enginetest.NewRace(t, defineTask)
	r.Exec(enqueue, "first", nil)
	for i, delay := range []any{nil, nil, 1000, 1000} {
		s := r.Impatient("BEGIN ISOLATION LEVEL " + isolationLevels[i%2])
		s.Exec(t, enqueue, fmt.Sprint(i), delay)
		r.Got(s, false)
		defer s.Exec(t, enginetest.Commit)
	}
}

func TestADuplicateWaitsForNothing(t *testing.T) {
	r := enginetest.NewRace(t, defineTask)
	r.Exec(enqueueID, "x")
	// The first session holds the partition of the original.
	for _, s := range []*dbtest.Session{r.Impatient(enginetest.Begin), r.Impatient(enginetest.Begin)} {
		s.Exec(t, enqueueID, fmt.Sprintf("%p", s))
		for _, name := range wayNames() {
			if name != "a transaction" {
				s.Exec(t, waysWithID[name], "x")
			}
		}
		defer s.Exec(t, enginetest.Commit)
	}
	requireOneJob(r, "x")
}

func TestAnExpiredIDGivesOneNewJob(t *testing.T) {
	r := enginetest.NewRace(t, defineTask)
	// The first job is in a hashed partition, whose own index the second does not ask.
	r.Exec(waysWithID["a timer that is due"], "x")
	r.Exec(startJobs + ";" + finishJobs)
	r.Exec(`UPDATE queen.job_ids SET stored_at = stored_at - interval '61 minutes'`)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, enqueueID, "x")
	r.Got(r.A, false)
	r.Blocked(r.B, enqueueID, "x")
	r.A.Exec(t, enginetest.Commit)
	r.Done(r.B)
	r.Got(r.B, true)
	r.Check()
}

func TestAnIDFromAfterTheSnapshotCausesARetry(t *testing.T) {
	t.Parallel()
	for _, level := range []string{"REPEATABLE READ", "SERIALIZABLE"} {
		t.Run(level, func(t *testing.T) {
			r := enginetest.NewRace(t, defineTask)
			r.A.Exec(t, "BEGIN ISOLATION LEVEL "+level)
			r.A.Exec(t, "SELECT 1")
			r.Exec(enqueueID, "x")
			r.A.Exec(t, enqueueID, "y")
			r.A.Go(enqueueID, "x")
			r.Fails(r.A, "40001")
			r.A.Exec(t, "ROLLBACK AND CHAIN")
			r.A.Exec(t, enqueueID, "x")
			r.Got(r.A, true)
			r.A.Exec(t, enginetest.Commit)
			requireOneJob(r, "x")
		})
	}
}

func TestAServersBatchDoesNotWaitForAnID(t *testing.T) {
	r := enginetest.NewRace(t, defineTask)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, enqueueID, "x")
	const push = `SELECT concat_ws(' ', grp, status, code) FROM queen.log_push_v1(%s, p_skip_locked => true) ORDER BY 1`
	r.Wants(r.B, fmt.Sprintf(push, `'{q}', '{Default}', '{1}', '{1}', '{x}'`), "0 busy 55P03")
	r.Wants(r.B, fmt.Sprintf(push, `'{q,q}', '{Default,Default}', '{1,2}', '{1,2,3}', '{y,z,x}'`), "0 busy 55P03", "1 busy 55P03")
	r.Wants(r.B, fmt.Sprintf(push, `'{q}', '{Default}', '{2}', '{1,2}', '{y,z}'`), "0 queued")
	r.A.Exec(t, enginetest.Commit)
	for _, id := range []string{"x", "y", "z"} {
		requireOneJob(r, id)
	}
	r.Check()
}

// Jobs without an id all go to the reserved partitions, so a call must not hold one of them while it waits.
func TestACallThatWaitsForAnIDHoldsNoReservedPartition(t *testing.T) {
	t.Parallel()
	for name, call := range map[string]string{
		"push":        `SELECT queen.log_push_v1('{q}', '{Default}', '{2}', '{1,2}', ARRAY[queen._new_job_id('q'), 'x'])`,
		"transaction": `SELECT queen.log_transaction_v2('{q}', '{Default}', '{2}', '{1,2}', ARRAY[queen._new_job_id('q'), 'x'], '{}', '{}', '{}', '{}', '{}', '{}')`,
	} {
		t.Run(name, func(t *testing.T) {
			const withoutID = `SELECT queen.push_v1('q', '1', 'Default', queen._new_job_id('q'))`
			r := enginetest.NewRace(t, defineTask, withoutID)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, enqueueID, "x")
			r.Blocked(r.B, call)
			r.Impatient("SELECT").Exec(t, withoutID)
			r.A.Exec(t, enginetest.RollBack)
			r.Done(r.B)
			requireOneJob(r, "x")
			r.Check()
		})
	}
}

func TestALockedIDDelaysOnlyItsOwnTimer(t *testing.T) {
	r := enginetest.NewRace(t, defineTask, `SELECT queen.enqueue_many_v2('q', '{1,2,3,4,5,6}',
		(SELECT jsonb_agg(jsonb_build_object('transactionId', 'id-' || i, 'delayMs', 0)) FROM generate_series(1, 6) i))`,
		`SELECT queen.enqueue_v1('q', '7', p_transaction_id => 'id-7', p_deliver_at => now())`)
	r.A.Exec(t, enginetest.Begin)
	// An enqueue would also take the timers. This leaves them, as one does that meets them while they are being fired.
	r.A.Exec(t, `SELECT FROM queen.job_ids k, queen.queues q
		WHERE k.hash IN (queen._id_hash(q.id, 'id-2'), queen._id_hash(q.id, 'id-5')) FOR UPDATE OF k`)
	const left = `SELECT string_agg(transaction_id, ' ' ORDER BY transaction_id) FROM queen.log_timers`
	// A step stops searching after a while, which a busy machine can reach.
	for range 50 {
		r.B.Exec(t, fireDue)
		if enginetest.Scalar[string](t, r.DB, left) == "id-2 id-5" {
			break
		}
	}
	r.Wants(r.B, left, "id-2 id-5")
	r.A.Exec(t, enginetest.Commit)
	r.Exec(fireDue)
	for i := range 7 {
		requireOneJob(r, fmt.Sprint("id-", i+1))
	}
	r.Check()
}

func TestARedriveAndAnIDDoNotWaitForEachOther(t *testing.T) {
	r := enginetest.NewRace(t, defineTask)
	r.Exec(enqueueID, "x")
	r.Exec(`SELECT queen.nack_v1(partition_id, ARRAY[transaction_id], lease_id, NULL, 'dlq') FROM queen.pop_v1('q')`)
	a, b := r.Impatient(enginetest.Begin), r.Impatient(enginetest.Begin)
	a.Exec(t, enqueueID, "y")
	r.Wants(b, `SELECT result FROM queen.redrive_dead_letters_step_v1('q')`, "moved")
	c := r.Impatient("SELECT")
	c.Exec(t, enqueueID, "z")
	c.Exec(t, enqueueID, "x")
	r.Got(c, true)
	a.Exec(t, enginetest.Commit)
	b.Exec(t, enginetest.Commit)
	r.Check()
}

// Each transaction enqueues two jobs, with ids of its own or with two of four keys.
func TestConcurrentTransactionsDoNotDeadlock(t *testing.T) {
	t.Parallel()
	const clients = 8
	rounds := enginetest.Sized(3, 125)
	for option, value := range map[string]func(client, round, job int) string{
		"transactionId": func(client, round, job int) string { return fmt.Sprint("order-", client, "-", round, "-", job) },
		"partition":     func(client, round, job int) string { return fmt.Sprint("customer-", (client/2+round+(job+client)%2)%4) },
	} {
		t.Run(option, func(t *testing.T) {
			r := enginetest.NewRace(t, defineTask)
			enginetest.Together(t, r.DB, clients, rounds, func(conn *pgx.Conn, client, round int) error {
				return pgx.BeginFunc(t.Context(), conn, func(tx pgx.Tx) error {
					for job := range 2 {
						const enqueue = `SELECT pg_sleep(0.01) FROM queen.enqueue_v2('q', '1', jsonb_build_object($1::text, $2::text), '{}')`
						if _, err := tx.Exec(t.Context(), enqueue, option, value(client, round, job)); err != nil {
							return err
						}
					}
					return nil
				})
			}, func(int) { r.Exec(fireDue + "; " + moveArrivals) })
			require.EqualValues(t, 2*clients*rounds, enginetest.Scalar[int64](t, r.DB, `SELECT sum(frames) FROM queen.log_segments`))
			r.Check()
		})
	}
}

// Each call has the same ids in another order. Half of them have a row from the round before, which has expired.
func TestCallsWithTheSameIDsDoNotDeadlock(t *testing.T) {
	r := enginetest.NewRace(t, defineTask, `SELECT queen.configure_queue_v1('q', '{"dedupWindowSeconds": 0}')`)
	enginetest.Together(t, r.DB, 4, enginetest.Sized(4, 200), func(conn *pgx.Conn, _, round int) error {
		_, err := conn.Exec(t.Context(), `SELECT count(*) FROM queen.enqueue_many_v2('q', array_fill('1'::json, '{100}'),
			(SELECT jsonb_agg(jsonb_build_object('transactionId', (50 * $1 + i)::text) ORDER BY random()) FROM generate_series(1, 100) i), '{}')`, round)
		return err
	}, func(int) { r.Exec(startJobs + ";" + finishJobs) })
	r.Check()
}

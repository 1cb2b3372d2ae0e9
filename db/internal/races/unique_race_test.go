package races

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	defineQ       = `SELECT queen.define_job_queue_v1('q')`
	enqueueUnique = `SELECT duplicate FROM queen.enqueue_many_v1('q', '{1}', '{"uniqueKey": "k"}')`
	enqueueLater  = `SELECT duplicate FROM queen.enqueue_many_v1('q', '{1}', '{"uniqueKey": "k", "delayMs": 3600000}')`
	completeJobs  = `WITH m AS MATERIALIZED (SELECT * FROM queen.pop_v1('q', 1000, p_max_partitions => 0))
		SELECT count(*) FROM m, (SELECT count(*) FROM (SELECT DISTINCT lease_id FROM m) l, queen.ack_lease_v1(l.lease_id)) a`
	holderState = `SELECT j.state FROM queen.unique_keys k, queen.get_job_v2(k.reference) j`
)

func TestAnOpenTransactionDecidesWhoGetsAKey(t *testing.T) {
	for name, first := range map[string]string{"immediate": enqueueUnique, "delayed": enqueueLater} {
		for _, end := range []string{enginetest.Commit, enginetest.RollBack} {
			t.Run(name+", "+end, func(t *testing.T) {
				r := enginetest.NewRace(t, defineQ)
				for range 2 { // the second time, the key has the row of a job that has ended
					r.A.Exec(t, enginetest.Begin)
					r.Wants(r.A, first, false)
					r.Blocked(r.B, enqueueUnique)
					r.A.Exec(t, end)
					r.Done(r.B)
					r.Got(r.B, end == enginetest.Commit)
					r.Wants(r.B, `SELECT j.state FROM queen.unique_keys k, queen.cancel_job_v1(k.reference) j`, "canceled")
					r.Wants(r.B, completeJobs, int64(0))
				}
			})
		}
	}
}

func TestDuplicatesWaitForNobody(t *testing.T) {
	r := enginetest.NewRace(t, defineQ, enqueueUnique)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, enqueueUnique, true)
	r.B.Exec(t, enginetest.FailOnWait)
	r.Wants(r.B, enqueueUnique, true)
	r.Wants(r.B, completeJobs, int64(1))
	r.Wants(r.B, enqueueUnique, false)
	r.A.Exec(t, enginetest.Commit)
}

func TestAnOldSnapshotCannotTakeAKeyTwice(t *testing.T) {
	r := enginetest.NewRace(t, defineQ)
	for range 2 {
		r.A.Exec(t, `BEGIN ISOLATION LEVEL REPEATABLE READ`)
		r.A.Exec(t, `SELECT 1`)
		r.Wants(r.B, enqueueUnique, false)
		r.A.Go(enqueueLater)
		r.Fails(r.A, "40001")
		r.A.Exec(t, enginetest.RollBack)
		r.Wants(r.B, completeJobs, int64(1))
	}
	r.A.Exec(t, `BEGIN ISOLATION LEVEL REPEATABLE READ`)
	r.Wants(r.A, enqueueUnique, false)
	r.Wants(r.A, enqueueLater, true)
	r.A.Exec(t, enginetest.Commit)
}

func TestRedrivesAndSchedulesDoNotWaitForAKey(t *testing.T) {
	const (
		redrive = `SELECT result FROM queen.redrive_dead_letters_step_v1('q')`
		makeDue = `UPDATE queen.schedules SET next_at = date_trunc('second', now()), fire_at = now()`
		fire    = `SELECT timers FROM queen.log_fire_timers_step_v1()`
	)
	r := enginetest.NewRace(t, defineQ, enqueueUnique, `SELECT queen.set_schedule_v1('q', 's', '@yearly', '1', p_unique_key => 'k')`, makeDue,
		`SELECT queen.ack_v1(partition_id, ARRAY[transaction_id], lease_id, NULL, 'dlq') FROM queen.pop_v1('q')`)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, enqueueLater, false)
	r.Wants(r.B, redrive, "busy")
	r.Wants(r.B, fire)
	r.A.Exec(t, enginetest.RollBack)
	r.Exec(`UPDATE queen.schedules SET fire_at = now() WHERE next_at <= now()`) // its time has not been skipped
	r.Wants(r.B, fire, int32(1))
	r.Wants(r.B, redrive, "duplicate")
}

// A pop that began in time may still start the job, so until it ends, the job has not expired and holds its key.
func TestAPopThatOutlastsAnExpiryDecides(t *testing.T) {
	for end, state := range map[string]string{enginetest.Commit: "running", enginetest.RollBack: "canceled"} {
		t.Run(end, func(t *testing.T) {
			r := enginetest.NewRaceOn(t, dbtest.New)
			clock := r.DB.Clock(t)
			r.B.Exec(t, `SELECT queen.enqueue_many_v1('q', '{1}', '{"uniqueKey": "k", "expiresMs": 3600000}')`)
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, `SELECT count(*) FROM queen.pop_v1('q', p_lease_seconds => 86400)`, int64(1))
			clock.Step(t, 2*time.Hour)
			r.Wants(r.B, holderState, "pending")
			r.Wants(r.B, enqueueUnique, true)
			r.A.Exec(t, end)
			r.Wants(r.B, holderState, state)
			r.Wants(r.B, enqueueUnique, end == enginetest.Commit)
		})
	}
}

// Each call has the same keys in another order, with other ids, partitions and delays.
func concurrentBulkEnqueuesStoreEachKeyOnce(t *testing.T) {
	const clients, keys = 3, 30
	r := enginetest.NewRace(t, defineQ)
	enginetest.Together(t, r.DB, clients, enginetest.Sized(4, 100), func(conn *pgx.Conn, client, round int) error {
		rng := rand.New(rand.NewPCG(uint64(client), uint64(round)))
		var payloads []string
		var options []map[string]any
		for _, key := range rng.Perm(keys) {
			o := map[string]any{"unique": true, "transactionId": fmt.Sprint(round, "/", client, "/", key)}
			switch rng.IntN(3) {
			case 0:
				o["delayMs"] = 0
			case 1:
				o["partition"] = fmt.Sprint(rng.IntN(4))
			}
			options, payloads = append(options, o), append(payloads, fmt.Sprint(key))
		}
		_, err := conn.Exec(t.Context(), `SELECT queen.enqueue_many_v1('q', $1::text[]::json[], $2)`, payloads, options)
		return err
	}, func(int) {
		r.A.Exec(t, `SELECT queen.log_fire_timers_step_v1()`)
		r.Wants(r.A, completeJobs, int64(keys))
	})
	r.Check()
}

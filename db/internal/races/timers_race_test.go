package races

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	fireTimers = `SELECT coalesce(string_agg(format('%s %s %s', partition, result, timers), ', ' ORDER BY partition), '')
		FROM queen.log_fire_timers_step_v1(10)`
	scheduleDue = `SELECT status FROM queen.schedule_v1('q', '1', now(), 'k', 'p')`
	cancelDue   = `SELECT status FROM queen.cancel_timer_v1('q', 'k')`
)

// A change waits for a timer that is being fired, and its result tells whether the message was pushed.
func TestTimerChangeWaitsForFiring(t *testing.T) {
	r := enginetest.NewRace(t)
	for _, c := range []struct{ change, end, want string }{
		{cancelDue, enginetest.Commit, "absent"}, {cancelDue, enginetest.RollBack, "cancelled"},
		{scheduleDue, enginetest.Commit, "scheduled"}, {scheduleDue, enginetest.RollBack, "rescheduled"},
	} {
		r.Exec(scheduleDue)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, fireTimers, "p fired 1")
		r.Wants(r.B, fireTimers, "")
		r.Blocked(r.B, c.change)
		r.A.Exec(t, c.end)
		r.Done(r.B)
		r.Got(r.B, c.want)
	}
	require.EqualValues(t, 2, enginetest.Scalar[int64](t, r.DB, `SELECT count(*) FROM queen.read_v1('q', 'p', 0)`))
}

func TestFiringSkipsATimerBeingChanged(t *testing.T) {
	r := enginetest.NewRace(t)
	r.Exec(scheduleDue)
	r.Exec(`SELECT queen.schedule_v1('q', '2', now(), 'other', 'o')`)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, cancelDue, "cancelled")
	r.Wants(r.B, fireTimers, "o fired 1")
	r.A.Exec(t, enginetest.RollBack)
	r.Exec(`CALL queen.run_maintenance_v1()`)
	require.EqualValues(t, 1, enginetest.Scalar[int64](t, r.DB, `SELECT count(*) FROM queen.read_v1('q', 'p', 0)`))
}

// An open transaction that pushed to a partition, or created one, delays only the timers of that partition.
func TestLockedPartitionDelaysOnlyItsTimers(t *testing.T) {
	r := enginetest.NewRace(t)
	r.Exec(`SELECT queen.push_v1('q', '0', 'locked')`)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT count(*) FROM queen.push_many_v1('q', '{0,0}', '{locked,uncommitted}')`)
	r.Exec(`SELECT queen.schedule_v1('q', '1', now(), p, p) FROM unnest('{locked,uncommitted,new}'::text[]) p`)
	fireUntilGone := func(key string) {
		t.Helper()
		for try := 0; enginetest.Scalar[int64](t, r.DB, `SELECT queen.count_timers_v1('q', $1)`, key) > 0; try++ {
			require.Less(t, try, 100, key)
			r.Exec(fireTimers)
		}
	}
	fireUntilGone("new")
	r.Wants(r.B, fireTimers, "locked busy 1, uncommitted busy 1")

	// The same holds when the waiting timers fill whole batches.
	r.Exec(`SELECT queen.schedule_v1('q', '1', now(), NULL, 'locked') FROM generate_series(1, 25)`)
	r.Exec(`SELECT queen.schedule_v1('q', '1', now(), 'last', 'new')`)
	fireUntilGone("last")
	require.EqualValues(t, 27, enginetest.Scalar[int64](t, r.DB, `SELECT count(*) FROM queen.log_timers WHERE attempts = 0`))
	r.A.Exec(t, enginetest.Commit)
	r.Exec(`SELECT pg_sleep_until(max(fire_at)) FROM queen.log_timers`)
	fireUntilGone("")
	r.Check()
}

// Plans made for an empty table must not read the timers that are not due.
func TestTimerCostIgnoresPendingTimers(t *testing.T) {
	r := enginetest.NewRaceOn(t, dbtest.New)
	r.Exec(`ALTER TABLE queen.log_timers SET (autovacuum_enabled = off)`)
	r.Exec(`VACUUM ANALYZE queen.log_timers`)
	const blocks = `SELECT sum(pg_stat_get_xact_blocks_fetched(oid))::bigint FROM pg_class WHERE relname LIKE 'log\_timers%'`
	calls := []string{
		scheduleDue, `SELECT 1 FROM queen.get_timer_v1('q', 'k')`, cancelDue, `SELECT queen.count_timers_v1('q', 'k')`,
		`SELECT 1 FROM queen.list_timers_v1('q', '9', p_limit => 3)`, fireTimers,
	}
	r.Exec(`SELECT queen.schedule_v1('due', '1', now()) FROM generate_series(1, 250)`)
	for _, call := range calls {
		r.A.Exec(t, call)
	}
	r.Exec(`INSERT INTO queen.log_timers (tenant_id, queue, timer_key, partition, message_id, transaction_id, payload,
			deliver_at, fire_at, created_at, updated_at)
		SELECT tenant_id, 'q', i, partition, message_id, i, payload, '2100-01-01', timestamptz '2100-01-01' + i * interval '1 s', now(), now()
		FROM (SELECT * FROM queen.log_timers LIMIT 1) t, generate_series(1, 30000) i`)
	r.A.Exec(t, enginetest.Begin)
	for _, call := range calls {
		r.A.Exec(t, blocks)
		before := r.A.Rows()[0][0].(int64)
		r.A.Exec(t, call)
		r.A.Exec(t, blocks)
		require.Less(t, r.A.Rows()[0][0].(int64)-before, int64(200), call) // firing takes about 125 blocks, and a scan over 1,000
	}
	r.A.Exec(t, enginetest.Commit)
}

package integration

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
)

// A transaction that has notified holds a lock of the whole cluster while it waits for a synchronous standby.
//
//test:slow
func TestAPushThatWaitsForTheStandbyBlocksNoOtherCommit(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	rs.Exec(`SELECT queen.push_v1('q', '1', 'a'), queen.push_v1('q', '1', 'b')`)
	rs.Exec(`SELECT setval('queen.announce_until', 4000000000)`) // a request from before the standby was configured
	require.NoError(t, rs.standby.Stop(t.Context()))
	waiting, other := rs.DB.Session(t, "waiting"), rs.DB.Session(t, "other")
	waiting.Go(`SELECT queen.push_v1('q', '1', 'a')`)
	rs.Await("the push waits", func() bool {
		return rs.QueryInt(`SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND pid = $1`, waiting.PID()) == 1
	})
	other.Exec(t, `SELECT set_config('lock_timeout', '2s', false), set_config('synchronous_commit', 'local', false)`)
	other.Exec(t, `SELECT queen.push_v1('q', '1', 'b')`)
	other.Exec(t, `NOTIFY application`)
	row, err := db.New(rs.DB.Pool).RequestAnnouncements(t.Context(), db.RequestAnnouncementsParams{Renewal: true})
	require.NoError(t, err)
	require.Equal(t, "unavailable", row.Outcome)
	rs.Exec(`SELECT pg_cancel_backend($1)`, waiting.PID())
	require.NoError(t, waiting.Wait(t))
}

// With hot_standby_feedback, a snapshot on a standby keeps row versions on the primary. A slot keeps them even after the
// standby has gone.
//
//test:slow
func TestAnOldSnapshotOnAStandbyIsNoticed(t *testing.T) {
	t.Parallel()
	rs := newReplicaSet(t)
	rs.Exec(`ALTER SYSTEM RESET synchronous_standby_names`)
	rs.Exec(`SELECT pg_reload_conf(), pg_create_physical_replication_slot('standby')`)
	noticed := func() bool {
		rs.Exec(`DELETE FROM queen.clock_marks`)
		for range 4 {
			rs.Exec(`SELECT queen._mark_clock()`)
		}
		rs.Exec(`UPDATE queen.clock_marks SET marked_at = marked_at - interval '10 minutes'`)
		rs.Exec(`SELECT queen.log_mark_clock_v1()`)
		return rs.QueryInt(`SELECT count(*) WHERE queen._rare_updates_until() > now()`) == 1
	}
	// A transaction of the server or of autovacuum that outlasts the marks also counts as old.
	unnoticed := func() bool { return !noticed() }
	rs.Await("nothing is noticed at first", unnoticed)

	standby := rs.standbyDatabase()
	configure := func(setting, holder string) {
		for _, statement := range []string{`ALTER SYSTEM SET ` + setting, `SELECT pg_reload_conf()`} {
			_, err := standby.Pool.Exec(t.Context(), statement)
			require.NoError(t, err)
		}
		rs.Await(holder, func() bool { return rs.QueryInt(`SELECT count(*) FROM `+holder) == 1 })
	}
	reader := standby.Session(t, "reader")
	reader.Exec(t, `BEGIN ISOLATION LEVEL REPEATABLE READ`)
	reader.Exec(t, `SELECT FROM queen.queues`)
	configure(`hot_standby_feedback = on`, `pg_stat_replication WHERE backend_xmin IS NOT NULL`)
	require.True(t, noticed(), "without a slot")

	configure(`primary_slot_name = 'standby'`, `pg_replication_slots WHERE xmin IS NOT NULL`)
	require.NoError(t, rs.standby.Stop(t.Context()))
	rs.Await("the standby is gone", func() bool { return rs.QueryInt(`SELECT count(*) FROM pg_stat_replication`) == 0 })
	rs.Exec(`SELECT setval('queen.rare_updates_until', 0)`)
	require.True(t, noticed(), "with only the slot")

	rs.Exec(`SELECT pg_drop_replication_slot('standby')`)
	rs.Await("nothing is noticed after the slot", unnoticed)
}

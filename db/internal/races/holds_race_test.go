package races

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

func holdFor(hold, ms string) string {
	return `SELECT queen.hold_jobs_v1(partition_id, worker_id, '` + hold + `', ` + ms + `, 'g') > now() + '59 minutes'
		FROM queen.log_consumers WHERE worker_id IS NOT NULL`
}

const (
	endHolds    = `UPDATE queen.held_groups SET held_until = held_until - interval '1 day'; UPDATE queen.held_partitions SET held_until = 'epoch'`
	forgetHolds = `SELECT queen.log_forget_groups_step_v1()`
)

func TestConcurrentHoldsKeepTheLonger(t *testing.T) {
	for _, hold := range []string{"task", "key"} {
		t.Run(hold, func(t *testing.T) {
			r := enginetest.NewRace(t, fillFour, register, popOne)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, holdFor(hold, "3600000"))
			r.Blocked(r.B, holdFor(hold, "1"))
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			r.Got(r.B, true)
		})
	}
}

func TestMaintenanceKeepsAHoldThatIsBeingRenewed(t *testing.T) {
	r := enginetest.NewRace(t, fillFour, register, popOne, holdFor("key", "1"), holdFor("task", "1"), endHolds)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, holdFor("task", "3600000"))
	r.B.Exec(t, forgetHolds)
	r.A.Exec(t, enginetest.Commit)
	r.B.Exec(t, forgetHolds)
	r.B.Exec(t, enginetest.PopWide)
	require.Empty(t, r.B.Rows())
}

func TestLockedCursorDelaysNeitherLiftingNorMaintenance(t *testing.T) {
	r := enginetest.NewRace(t, fillFour, register, popOne, holdFor("key", "3600000"))
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT FROM queen.log_consumers FOR UPDATE`)
	r.B.Exec(t, `SELECT queen.resume_queue_v1('q')`)
	r.Exec(endHolds)
	r.B.Exec(t, forgetHolds)
	r.A.Exec(t, enginetest.Commit)
	r.B.Exec(t, forgetHolds)
	r.Wants(r.B, `SELECT count(*) + (SELECT count(*) FROM queen.held_groups) FROM queen.log_consumers WHERE may_be_held`, int64(0))
}

func TestDeletingAGroupDoesNotDeadlockWithAHold(t *testing.T) {
	r := enginetest.NewRace(t, fillFour, register, popOne, holdFor("task", "1"))
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT FROM queen.log_consumers FOR UPDATE`) // as the hold of a key does before it writes
	r.Blocked(r.B, `SELECT queen.delete_consumer_group_v1('g')`)
	r.Wants(r.A, holdFor("key", "3600000"), true)
	r.A.Exec(t, enginetest.Commit)
	r.Done(r.B)
	r.Wants(r.B, `SELECT count(*) FROM queen.held_partitions WHERE held_until > clock_timestamp()`, int64(0))
}

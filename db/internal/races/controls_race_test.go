package races

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

const (
	fillFour = `SELECT queen.push_v1('q', '1', 'p' || i) FROM generate_series(1, 4) i`
	register = `SELECT queen.log_subscribe_v1('q', 'g', 'all')`
	popOne   = `SELECT partition FROM queen.pop_v1('q', 1, 'g')`
)

func setControls(controls string) string {
	return `SELECT queen.set_group_controls_v1('q', 'g', '` + controls + `')`
}

func TestOpenTransactionWithholdsOnlyItsOwnSlots(t *testing.T) {
	r := enginetest.NewRace(t, fillFour, register, setControls(`{"maxConcurrency": 2}`))
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, popOne)
	r.B.Exec(t, enginetest.PopWide)
	require.Len(t, r.B.Rows(), 1)
	r.B.Exec(t, enginetest.PopWide)
	require.Empty(t, r.B.Rows())

	r.A.Exec(t, enginetest.RollBack)
	r.B.Exec(t, enginetest.PopWide)
	require.Len(t, r.B.Rows(), 1)
}

func TestOpenTransactionCannotExceedTheRateOrDelayAPause(t *testing.T) {
	r := enginetest.NewRace(t, fillFour, register, setControls(`{"rateLimit": {"messages": 2, "perSeconds": 3600}, "maxConcurrency": 9}`))
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, popOne)
	r.B.Exec(t, enginetest.PopWide)
	require.Empty(t, r.B.Rows(), "the pop neither waits for the transaction nor spends its tokens again")
	r.B.Exec(t, setControls(`{"paused": true, "maxConcurrency": 5}`))
	r.B.Exec(t, `SELECT queen.pause_queue_v1('q'), queen.resume_queue_v1('q')`)
	r.B.Exec(t, setControls(`{"paused": false}`))

	r.A.Exec(t, enginetest.Commit)
	r.B.Exec(t, enginetest.PopWide)
	require.Len(t, r.B.Rows(), 1)
}

// The other session sees the old expiry of a lease whose extension has not committed yet.
func TestLeaseThatIsBeingExtendedKeepsItsSlot(t *testing.T) {
	r := enginetest.NewRace(t, fillFour, register, setControls(`{"maxConcurrency": 1}`), popOne, enginetest.EndLeases)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `UPDATE queen.log_consumers SET lease_expires_at = now() + interval '1 hour' WHERE worker_id IS NOT NULL`)
	r.B.Exec(t, enginetest.PopWide)
	require.Empty(t, r.B.Rows())

	r.A.Exec(t, enginetest.RollBack)
	r.B.Exec(t, enginetest.PopWide)
	require.Len(t, r.B.Rows(), 1)
}

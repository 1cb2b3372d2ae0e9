package db

import (
	"testing"

	"github.com/stretchr/testify/require"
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
	r := newRace(t, fillFour, register, setControls(`{"maxConcurrency": 2}`))
	r.a.Exec(t, begin)
	r.a.Exec(t, popOne)
	r.b.Exec(t, popWide)
	require.Len(t, r.b.Rows(), 1)
	r.b.Exec(t, popWide)
	require.Empty(t, r.b.Rows())

	r.a.Exec(t, rollBack)
	r.b.Exec(t, popWide)
	require.Len(t, r.b.Rows(), 1)
}

func TestOpenTransactionCannotExceedTheRateOrDelayAPause(t *testing.T) {
	r := newRace(t, fillFour, register, setControls(`{"rateLimit": {"messages": 2, "perSeconds": 3600}, "maxConcurrency": 9}`))
	r.a.Exec(t, begin)
	r.a.Exec(t, popOne)
	r.b.Exec(t, popWide)
	require.Empty(t, r.b.Rows(), "the pop neither waits for the transaction nor spends its tokens again")
	r.b.Exec(t, setControls(`{"paused": true, "maxConcurrency": 5}`))
	r.b.Exec(t, `SELECT queen.pause_queue_v1('q'), queen.resume_queue_v1('q')`)
	r.b.Exec(t, setControls(`{"paused": false}`))

	r.a.Exec(t, commit)
	r.b.Exec(t, popWide)
	require.Len(t, r.b.Rows(), 1)
}

// The other session sees the old expiry of a lease whose extension has not committed yet.
func TestLeaseThatIsBeingExtendedKeepsItsSlot(t *testing.T) {
	r := newRace(t, fillFour, register, setControls(`{"maxConcurrency": 1}`), popOne, endLeases)
	r.a.Exec(t, begin)
	r.a.Exec(t, `UPDATE queen.log_consumers SET lease_expires_at = now() + interval '1 hour' WHERE worker_id IS NOT NULL`)
	r.b.Exec(t, popWide)
	require.Empty(t, r.b.Rows())

	r.a.Exec(t, rollBack)
	r.b.Exec(t, popWide)
	require.Len(t, r.b.Rows(), 1)
}

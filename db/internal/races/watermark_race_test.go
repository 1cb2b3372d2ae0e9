package races

import (
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

// These tests advance the scan watermark directly, because a pop does so only on a queue with many partitions.
const (
	advanceWatermark = `SELECT queen._advance_watermark((SELECT id FROM queen.queues WHERE name = 'q'), 'g')`
	// A mark that no running transaction is older than, whatever other tests do.
	quietMark = `INSERT INTO queen.clock_marks SELECT clock_timestamp(), '3'::xid8`
	// aheadMark makes a watermark that all that was written so far lies below.
	aheadMark = `INSERT INTO queen.clock_marks SELECT clock_timestamp() + interval '1 minute', '3'::xid8`
)

// watermark returns the watermark of group g, or the epoch if it has none.
func watermark(r enginetest.Race) time.Time {
	r.T.Helper()
	return enginetest.Scalar[time.Time](r.T, r.DB, "SELECT coalesce((SELECT last_empty_scan_at FROM queen.consumer_watermarks WHERE consumer_group = 'g'), 'epoch')")
}

func held(r enginetest.Race) []uuid.UUID {
	r.T.Helper()
	return enginetest.Column[uuid.UUID](r.T, r.DB, "SELECT unnest(held) FROM queen.consumer_watermarks WHERE consumer_group = 'g'")
}

// A pop does not wait for a transaction that is deleting the watermark, as a repair of the clock does.
func TestWatermarkDoesNotWaitForItsDeletion(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PopWide, advanceWatermark, `UPDATE queen.consumer_watermarks SET updated_at = 'epoch'`)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `DELETE FROM queen.consumer_watermarks`)
	r.B.Exec(t, `SET lock_timeout = '1ms'`)
	r.B.Exec(t, advanceWatermark)
	r.A.Exec(t, enginetest.Commit)
	require.Zero(t, watermark(r).Unix(), "the deletion stands")
}

// The watermark does not pass the push of an open or prepared transaction.
func TestWatermarkWaitsForOpenPushes(t *testing.T) {
	t.Parallel()
	for name, end := range map[string][2]string{
		"open":     {"SELECT 1", enginetest.Commit},
		"prepared": {"PREPARE TRANSACTION 'late'", "COMMIT PREPARED 'late'"},
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext)
			r.Wants(r.B, enginetest.PopWide, int64(0))
			r.Exec(`SELECT queen.ack_v1((SELECT id FROM queen.log_partitions), ARRAY[(SELECT id_base::text FROM queen.log_segments)], NULL, 'g')`)
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, enginetest.PushNext, int64(1))
			r.A.Exec(t, end[0])
			stamp := enginetest.Scalar[time.Time](t, r.DB, "SELECT clock_timestamp()")
			// Marks whose ids are younger than the open push, far ahead of it.
			r.Exec(`INSERT INTO queen.clock_marks SELECT clock_timestamp() + interval '1 minute', pg_current_xact_id()`)
			r.Exec(advanceWatermark)
			require.True(t, watermark(r).Before(stamp), "the watermark %v passed the open push", watermark(r))
			r.Wants(r.B, enginetest.PopWide)
			r.A.Exec(t, end[1])
			r.Exec(`UPDATE queen.consumer_watermarks SET updated_at = 'epoch'`)
			r.Wants(r.B, enginetest.PopWide, int64(1))
			require.Eventually(t, func() bool { // the transactions of other tests hold it, too
				r.Exec(advanceWatermark)
				return watermark(r).After(stamp)
			}, 3*time.Minute, 50*time.Millisecond, "nothing holds the watermark any more")
			r.Check()
		})
	}
}

// A partition with leased or unread messages is still found after the watermark has passed it.
func TestWatermarkKeepsWhatIsLeased(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext, "SELECT queen.push_v1('q', '1', 'r')")
	r.Wants(r.A, enginetest.PopAll, int64(0))
	r.Exec(aheadMark)
	r.Exec(advanceWatermark)
	require.Len(t, held(r), 2)
	r.Wants(r.B, enginetest.PopWide, int64(0)) // of r
	r.Wants(r.B, enginetest.PopWide)
	r.Exec(enginetest.EndLeases)
	r.B.Exec(t, enginetest.PopWide)
	r.Got(r.B, int64(0), int64(0))
	r.Check()
}

// steppedBack is a mark recorded before the clock stepped back by an hour.
const steppedBack = `INSERT INTO queen.clock_marks SELECT clock_timestamp() + interval '1 hour', '3'::xid8`

// After the clock steps back, a push still gets a timestamp above the watermark, even if it does not update the
// partition row. Unsettled partitions therefore need not be held.
func TestPushTimestampIsAboveTheWatermark(t *testing.T) {
	const ackAll = `UPDATE queen.log_consumers SET committed = batch_end, batch_end = NULL, worker_id = NULL, lease_expires_at = NULL`
	r := enginetest.NewRace(t, enginetest.PushNext)
	r.Wants(r.B, enginetest.PopWide, int64(0))
	for next, settle := range []string{enginetest.KeepFresh, enginetest.SettleNow} {
		r.Exec(ackAll)
		r.Exec(settle)
		r.Exec(steppedBack)
		r.Exec(`UPDATE queen.consumer_watermarks SET updated_at = 'epoch'`)
		r.Exec(advanceWatermark)
		require.Empty(t, held(r), "nothing is pending")
		require.True(t, watermark(r).After(time.Now().Add(30*time.Minute)), "the watermark is the mark")
		r.Wants(r.A, enginetest.PushNext, int64(next+1))
		require.False(t, r.Stamps()[next+1].Before(watermark(r)), "after %s", settle)
		r.Wants(r.B, enginetest.PopWide, int64(next+1))
	}
	r.Check()
}

// The same holds for the first watermark after subscribing to new messages or seeking to the end.
func TestPushTimestampIsAboveTheFirstWatermark(t *testing.T) {
	const popNew = `SELECT "offset" FROM queen.pop_v1('q', 100, 'g', p_max_partitions => 0, p_subscription_mode => 'new')`
	r := enginetest.NewRace(t, enginetest.PushNext, enginetest.KeepFresh, steppedBack)
	r.Wants(r.B, popNew)
	r.Wants(r.A, enginetest.PushNext, int64(1))
	require.False(t, r.Stamps()[1].Before(watermark(r)), "registered")
	r.Wants(r.B, popNew, int64(1))

	r.Exec(`SELECT queen.seek_consumer_group_v1('q', 'g', true)`)
	r.Wants(r.A, enginetest.PushNext, int64(2))
	require.False(t, r.Stamps()[2].Before(watermark(r)), "at the end")
	r.Wants(r.B, popNew, int64(2))
	require.Empty(t, held(r))
	r.Check()
}

// A pop finds a push that did not update the partition row, which may lie up to a second below the watermark.
func TestWatermarkAllowsForStalePartitionRows(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext)
	r.Wants(r.B, enginetest.PopWide, int64(0))
	for next := int64(1); next <= 3; next++ {
		r.Exec(`UPDATE queen.log_consumers SET committed = batch_end, batch_end = NULL, worker_id = NULL, lease_expires_at = NULL`)
		r.Exec(`UPDATE queen.consumer_watermarks SET updated_at = 'epoch'`)
		// As if the row had been written so long before the mark that the push has just time for this.
		r.Exec(`UPDATE queen.log_partitions SET last_write_at = clock_timestamp() - interval '600 ms', settled = false`)
		r.Exec(`INSERT INTO queen.clock_marks SELECT clock_timestamp(), '3'::xid8`)
		r.Exec(advanceWatermark)
		require.Empty(t, held(r), "nothing is pending")
		r.Wants(r.A, enginetest.PushNext, next)
		r.Wants(r.B, enginetest.PopWide, next)
	}
}

// If nothing else records clock marks, advancing the watermark does.
func TestWatermarkRecordsClockMarks(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext)
	r.Wants(r.B, enginetest.PopAll, int64(0))
	r.Exec("DELETE FROM queen.clock_marks")
	r.Exec(advanceWatermark)
	first := enginetest.Scalar[time.Time](t, r.DB, "SELECT marked_at FROM queen.clock_marks WHERE by_search")
	require.True(t, watermark(r).Before(first), "not yet")
	require.Eventually(t, func() bool { // the transactions of other tests hold it, too
		r.Exec("UPDATE queen.clock_marks SET marked_at = marked_at - interval '1 second'")
		r.Exec("UPDATE queen.consumer_watermarks SET updated_at = 'epoch'")
		r.Exec(advanceWatermark)
		return watermark(r).Unix() > first.Add(-time.Hour).Unix()
	}, 3*time.Minute, 50*time.Millisecond, "the watermark stays where it was")
	require.Zero(t, enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.clock_marks WHERE NOT by_search"))
	r.Check()
}

// Only one session advances the watermark. Other sessions and pops do not wait for it.
func TestOnlyOneSessionAdvancesTheWatermark(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext)
	r.Wants(r.B, enginetest.PopWide, int64(0)) // registers
	r.Exec(enginetest.EndLeases)
	r.Exec(aheadMark)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, advanceWatermark)
	r.B.Exec(t, advanceWatermark)
	r.Wants(r.B, enginetest.PopWide, int64(0))
	r.A.Exec(t, enginetest.RollBack)
	require.Zero(t, watermark(r).Unix(), "rolled back")
	r.Check()
}

// Advancing the watermark does not wait for a queue deletion.
func TestWatermarkIsNotAdvancedDuringDeletion(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]string{"a first watermark": "SELECT 1", "a next watermark": advanceWatermark} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext)
			r.Wants(r.A, enginetest.PopWide, int64(0)) // registers
			r.Exec(aheadMark)
			r.Exec(before)
			r.Exec("UPDATE queen.consumer_watermarks SET held = '{}', last_empty_scan_at = 'epoch'")
			r.Exec("UPDATE queen.consumer_watermarks SET updated_at = 'epoch'")
			r.Exec(`SELECT queen.delete_queue_v1('q')`)
			r.B.Exec(t, enginetest.Begin)
			r.B.Exec(t, enginetest.ReclaimAll)
			r.A.Exec(t, "SET lock_timeout = '1ms'")
			r.A.Exec(t, advanceWatermark)
			r.B.Exec(t, enginetest.RollBack)
			r.A.Exec(t, advanceWatermark)
			require.Len(t, held(r), 1, "raised by the next one")
			r.Check()
		})
	}
}

// A partition created by a transaction that is open during registration is delivered from its start.
func TestNewPartitionDuringRegistration(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext, quietMark)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, "SELECT queen.push_v1('q', '1', 'r')")
	r.A.Exec(t, enginetest.PushNext)
	const popNew = `SELECT "offset" FROM queen.pop_v1('q', 100, 'g', p_max_partitions => 0, p_subscription_mode => 'new')`
	r.Wants(r.B, popNew)
	require.NotZero(t, watermark(r).Unix(), "registered with a watermark")
	r.A.Exec(t, enginetest.Commit)
	r.B.Exec(t, popNew)
	require.ElementsMatch(t, [][]any{{int64(0)}, {int64(1)}}, r.B.Rows())
	r.Check()
}

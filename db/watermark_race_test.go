package db

import (
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"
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
func (r race) watermark() time.Time {
	r.t.Helper()
	return scalar[time.Time](r.t, r.db, "SELECT coalesce((SELECT last_empty_scan_at FROM queen.consumer_watermarks WHERE consumer_group = 'g'), 'epoch')")
}

func (r race) held() []uuid.UUID {
	r.t.Helper()
	return column[uuid.UUID](r.t, r.db, "SELECT unnest(held) FROM queen.consumer_watermarks WHERE consumer_group = 'g'")
}

// A pop does not wait for a transaction that is deleting the watermark, as a repair of the clock does.
func TestWatermarkDoesNotWaitForItsDeletion(t *testing.T) {
	r := newRace(t, pushNext, popWide, advanceWatermark, `UPDATE queen.consumer_watermarks SET updated_at = 'epoch'`)
	r.a.Exec(t, begin)
	r.a.Exec(t, `DELETE FROM queen.consumer_watermarks`)
	r.b.Exec(t, `SET lock_timeout = '1ms'`)
	r.b.Exec(t, advanceWatermark)
	r.a.Exec(t, commit)
	require.Zero(t, r.watermark().Unix(), "the deletion stands")
}

// The watermark does not pass the push of an open or prepared transaction.
func TestWatermarkWaitsForOpenPushes(t *testing.T) {
	t.Parallel()
	for name, end := range map[string][2]string{
		"open":     {"SELECT 1", commit},
		"prepared": {"PREPARE TRANSACTION 'late'", "COMMIT PREPARED 'late'"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRace(t, pushNext)
			r.wants(r.b, popWide, int64(0))
			r.exec(`SELECT queen.ack_v1((SELECT id FROM queen.log_partitions), ARRAY[(SELECT id_base::text FROM queen.log_segments)], NULL, 'g')`)
			r.a.Exec(t, begin)
			r.wants(r.a, pushNext, int64(1))
			r.a.Exec(t, end[0])
			stamp := scalar[time.Time](t, r.db, "SELECT clock_timestamp()")
			// Marks whose ids are younger than the open push, far ahead of it.
			r.exec(`INSERT INTO queen.clock_marks SELECT clock_timestamp() + interval '1 minute', pg_current_xact_id()`)
			r.exec(advanceWatermark)
			require.True(t, r.watermark().Before(stamp), "the watermark %v passed the open push", r.watermark())
			r.wants(r.b, popWide)
			r.a.Exec(t, end[1])
			r.exec(`UPDATE queen.consumer_watermarks SET updated_at = 'epoch'`)
			r.wants(r.b, popWide, int64(1))
			require.Eventually(t, func() bool { // the transactions of other tests hold it, too
				r.exec(advanceWatermark)
				return r.watermark().After(stamp)
			}, 30*time.Second, 50*time.Millisecond, "nothing holds the watermark any more")
			r.check()
		})
	}
}

// A partition with leased or unread messages is still found after the watermark has passed it.
func TestWatermarkKeepsWhatIsLeased(t *testing.T) {
	r := newRace(t, pushNext, "SELECT queen.push_v1('q', '1', 'r')")
	r.wants(r.a, popAll, int64(0))
	r.exec(aheadMark)
	r.exec(advanceWatermark)
	require.Len(t, r.held(), 2)
	r.wants(r.b, popWide, int64(0)) // of r
	r.wants(r.b, popWide)
	r.exec(endLeases)
	r.b.Exec(t, popWide)
	r.got(r.b, int64(0), int64(0))
	r.check()
}

// steppedBack is a mark recorded before the clock stepped back by an hour.
const steppedBack = `INSERT INTO queen.clock_marks SELECT clock_timestamp() + interval '1 hour', '3'::xid8`

// After the clock steps back, a push still gets a timestamp above the watermark, even if it does not update the
// partition row. Unsettled partitions therefore need not be held.
func TestPushTimestampIsAboveTheWatermark(t *testing.T) {
	const ackAll = `UPDATE queen.log_consumers SET committed = batch_end, batch_end = NULL, worker_id = NULL, lease_expires_at = NULL`
	r := newRace(t, pushNext)
	r.wants(r.b, popWide, int64(0))
	for next, settle := range []string{keepFresh, settleNow} {
		r.exec(ackAll)
		r.exec(settle)
		r.exec(steppedBack)
		r.exec(`UPDATE queen.consumer_watermarks SET updated_at = 'epoch'`)
		r.exec(advanceWatermark)
		require.Empty(t, r.held(), "nothing is pending")
		require.True(t, r.watermark().After(time.Now().Add(30*time.Minute)), "the watermark is the mark")
		r.wants(r.a, pushNext, int64(next+1))
		require.False(t, r.stamps()[next+1].Before(r.watermark()), "after %s", settle)
		r.wants(r.b, popWide, int64(next+1))
	}
	r.check()
}

// The same holds for the first watermark after subscribing to new messages or seeking to the end.
func TestPushTimestampIsAboveTheFirstWatermark(t *testing.T) {
	const popNew = `SELECT "offset" FROM queen.pop_v1('q', 100, 'g', p_max_partitions => 0, p_subscription_mode => 'new')`
	r := newRace(t, pushNext, keepFresh, steppedBack)
	r.wants(r.b, popNew)
	r.wants(r.a, pushNext, int64(1))
	require.False(t, r.stamps()[1].Before(r.watermark()), "registered")
	r.wants(r.b, popNew, int64(1))

	r.exec(`SELECT queen.seek_consumer_group_v1('q', 'g', true)`)
	r.wants(r.a, pushNext, int64(2))
	require.False(t, r.stamps()[2].Before(r.watermark()), "at the end")
	r.wants(r.b, popNew, int64(2))
	require.Empty(t, r.held())
	r.check()
}

// A pop finds a push that did not update the partition row, which may lie up to a second below the watermark.
func TestWatermarkAllowsForStalePartitionRows(t *testing.T) {
	r := newRace(t, pushNext)
	r.wants(r.b, popWide, int64(0))
	for next := int64(1); next <= 3; next++ {
		r.exec(`UPDATE queen.log_consumers SET committed = batch_end, batch_end = NULL, worker_id = NULL, lease_expires_at = NULL`)
		r.exec(`UPDATE queen.consumer_watermarks SET updated_at = 'epoch'`)
		// As if the row had been written so long before the mark that the push has just time for this.
		r.exec(`UPDATE queen.log_partitions SET last_write_at = clock_timestamp() - interval '600 ms', settled = false`)
		r.exec(`INSERT INTO queen.clock_marks SELECT clock_timestamp(), '3'::xid8`)
		r.exec(advanceWatermark)
		require.Empty(t, r.held(), "nothing is pending")
		r.wants(r.a, pushNext, next)
		r.wants(r.b, popWide, next)
	}
}

// If nothing else records clock marks, advancing the watermark does.
func TestWatermarkRecordsClockMarks(t *testing.T) {
	r := newRace(t, pushNext)
	r.wants(r.b, popAll, int64(0))
	r.exec("DELETE FROM queen.clock_marks")
	r.exec(advanceWatermark)
	first := scalar[time.Time](t, r.db, "SELECT marked_at FROM queen.clock_marks WHERE by_search")
	require.True(t, r.watermark().Before(first), "not yet")
	require.Eventually(t, func() bool { // the transactions of other tests hold it, too
		r.exec("UPDATE queen.clock_marks SET marked_at = marked_at - interval '1 second'")
		r.exec("UPDATE queen.consumer_watermarks SET updated_at = 'epoch'")
		r.exec(advanceWatermark)
		return r.watermark().Unix() > first.Add(-time.Hour).Unix()
	}, 30*time.Second, 50*time.Millisecond, "the watermark stays where it was")
	require.Zero(t, scalar[int64](t, r.db, "SELECT count(*) FROM queen.clock_marks WHERE NOT by_search"))
	r.check()
}

// Only one session advances the watermark. Other sessions and pops do not wait for it.
func TestOnlyOneSessionAdvancesTheWatermark(t *testing.T) {
	r := newRace(t, pushNext)
	r.wants(r.b, popWide, int64(0)) // registers
	r.exec(endLeases)
	r.exec(aheadMark)
	r.a.Exec(t, begin)
	r.a.Exec(t, advanceWatermark)
	r.b.Exec(t, advanceWatermark)
	r.wants(r.b, popWide, int64(0))
	r.a.Exec(t, rollBack)
	require.Zero(t, r.watermark().Unix(), "rolled back")
	r.check()
}

// Advancing the watermark does not wait for a queue deletion.
func TestWatermarkIsNotAdvancedDuringDeletion(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]string{"a first watermark": "SELECT 1", "a next watermark": advanceWatermark} {
		t.Run(name, func(t *testing.T) {
			r := newRace(t, pushNext)
			r.wants(r.a, popWide, int64(0)) // registers
			r.exec(aheadMark)
			r.exec(before)
			r.exec("UPDATE queen.consumer_watermarks SET held = '{}', last_empty_scan_at = 'epoch'")
			r.exec("UPDATE queen.consumer_watermarks SET updated_at = 'epoch'")
			r.exec(`SELECT queen.delete_queue_v1('q')`)
			r.b.Exec(t, begin)
			r.b.Exec(t, reclaimAll)
			r.a.Exec(t, "SET lock_timeout = '1ms'")
			r.a.Exec(t, advanceWatermark)
			r.b.Exec(t, rollBack)
			r.a.Exec(t, advanceWatermark)
			require.Len(t, r.held(), 1, "raised by the next one")
			r.check()
		})
	}
}

// A partition created by a transaction that is open during registration is delivered from its start.
func TestNewPartitionDuringRegistration(t *testing.T) {
	r := newRace(t, pushNext, quietMark)
	r.a.Exec(t, begin)
	r.a.Exec(t, "SELECT queen.push_v1('q', '1', 'r')")
	r.a.Exec(t, pushNext)
	const popNew = `SELECT "offset" FROM queen.pop_v1('q', 100, 'g', p_max_partitions => 0, p_subscription_mode => 'new')`
	r.wants(r.b, popNew)
	require.NotZero(t, r.watermark().Unix(), "registered with a watermark")
	r.a.Exec(t, commit)
	r.b.Exec(t, popNew)
	require.ElementsMatch(t, [][]any{{int64(0)}, {int64(1)}}, r.b.Rows())
	r.check()
}

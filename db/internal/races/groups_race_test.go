package races

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

const (
	seekBack    = `SELECT (queen.seek_consumer_group_v1('q', 'g', p_timestamp => '2020-01-01')->>'partitionsUpdated')::bigint`
	seekPart    = `SELECT (queen.seek_consumer_group_v1('q', 'g', p_timestamp => '2020-01-01', p_partition => 'p')->>'updated')::boolean`
	seekEnd     = `SELECT (queen.seek_consumer_group_v1('q', 'g', true)->>'partitionsUpdated')::bigint`
	deleteGroup = `SELECT (queen.delete_consumer_group_v1('g')->>'deletedPartitions')::bigint`
	// ackFirst finishes offset 0 of p under the lease in $1.
	ackFirst = `SELECT coalesce(error, 'ok') FROM queen.ack_v1((SELECT id FROM queen.log_partitions WHERE name = 'p'),
		ARRAY[(SELECT id_base::text FROM queen.log_segments s JOIN queen.log_partitions p ON p.id = s.partition_id WHERE p.name = 'p' AND base_offset = 0)], $1, 'g')`
)

// A seek waits for an open pop or ack and then overrides it. A later ack finds its lease gone. A pop never waits for a
// seek.
//
//test:slow
func TestSeekAgainstPopAndAck(t *testing.T) {
	t.Parallel()
	for name, seek := range map[string]struct {
		sql  string
		want any
	}{"queue": {seekBack, int64(1)}, "partition": {seekPart, true}} {
		t.Run(name+" after an open claim", func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, enginetest.PopLease)
			lease := r.A.Rows()[0][0]
			r.Blocked(r.B, seek.sql)
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			r.Got(r.B, seek.want)
			r.A.Exec(t, ackFirst, lease)
			r.Got(r.A, "invalid or expired lease")
			r.Wants(r.A, enginetest.PopWide, int64(0))
			r.Check()
		})
		t.Run(name+" before a claim", func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext)
			r.Wants(r.A, enginetest.PopWide, int64(0))
			r.B.Exec(t, enginetest.Begin)
			r.Wants(r.B, seek.sql, seek.want)
			r.Wants(r.A, enginetest.PopWide)
			r.Wants(r.A, enginetest.PopAll)
			r.B.Exec(t, enginetest.Commit)
			r.Wants(r.A, enginetest.PopAll, int64(0))
			r.Check()
		})
		t.Run(name+" after an open ack", func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext)
			r.A.Exec(t, enginetest.PopLease)
			lease := r.A.Rows()[0][0]
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, ackFirst, lease)
			r.Got(r.A, "ok")
			r.Blocked(r.B, seek.sql)
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			require.Equal(t, int64(-1), r.Cursor(), "the cursor moves back although the ack committed")
			r.Wants(r.A, enginetest.PopWide, int64(0))
			r.Check()
		})
		t.Run(name+" before an ack", func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext)
			r.A.Exec(t, enginetest.PopLease)
			lease := r.A.Rows()[0][0]
			r.B.Exec(t, enginetest.Begin)
			r.B.Exec(t, seek.sql)
			r.Blocked(r.A, ackFirst, lease)
			r.B.Exec(t, enginetest.Commit)
			r.Done(r.A)
			r.Got(r.A, "invalid or expired lease")
			require.Equal(t, int64(-1), r.Cursor(), "the ack does not override the seek")
			r.Check()
		})
	}
}

// A seek invalidates any scan watermark computed from the earlier cursors.
//
//test:slow
func TestSeekAgainstScanWatermark(t *testing.T) {
	t.Parallel()
	for name, seek := range map[string]string{"queue": seekBack, "partition": seekPart} {
		setup := func(t *testing.T, floored bool) enginetest.Race {
			r := enginetest.NewRace(t, enginetest.PushNext, aheadMark)
			r.Wants(r.A, enginetest.PopWide, int64(0))
			r.Exec(seekEnd)
			if !floored {
				r.Exec("DELETE FROM queen.consumer_watermarks")
			}
			r.Exec("UPDATE queen.consumer_watermarks SET updated_at = 'epoch'")
			return r
		}
		for _, floored := range []bool{false, true} {
			t.Run(name+" waits for a watermark update", func(t *testing.T) {
				r := setup(t, floored)
				r.A.Exec(t, enginetest.Begin)
				r.A.Exec(t, advanceWatermark)
				r.Blocked(r.B, seek)
				r.A.Exec(t, enginetest.Commit)
				r.Done(r.B)
				r.Wants(r.A, enginetest.PopWide, int64(0))
				r.Check()
			})
			t.Run(name+" prevents a watermark update", func(t *testing.T) {
				r := setup(t, floored)
				r.B.Exec(t, enginetest.Begin)
				r.B.Exec(t, seek)
				r.A.Exec(t, advanceWatermark)
				r.B.Exec(t, enginetest.Commit)
				r.Wants(r.A, enginetest.PopWide, int64(0))
				r.Check()
			})
		}
	}
}

// A seek and a pop that both create a cursor do not conflict.
func TestSeekAgainstRegistration(t *testing.T) {
	t.Parallel()
	t.Run("the seek is first", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext)
		r.B.Exec(t, enginetest.Begin)
		r.Wants(r.B, seekEnd, int64(1))
		r.Wants(r.A, enginetest.PopAll)  // does not wait
		r.Wants(r.A, enginetest.PopWide) // tries to register for a moment
		r.B.Exec(t, enginetest.Commit)
		r.Wants(r.A, enginetest.PopAll)
		r.Wants(r.A, enginetest.PopWide)
		require.Equal(t, int64(0), r.Cursor(), "at the end, where the seek put it")
		r.Check()
	})
	for name, pop := range map[string]string{"pinned": enginetest.PopAll, "wide": enginetest.PopWide} {
		t.Run("the pop is first, "+name, func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext)
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, pop, int64(0))
			r.Blocked(r.B, seekEnd)
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			r.Wants(r.A, pop)
			require.Equal(t, int64(0), r.Cursor())
			r.Check()
		})
	}
}

// Messages that are uncommitted while a group seeks to the end are delivered afterwards, in both existing and new
// partitions.
func TestSeekAgainstOpenPush(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext, quietMark)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, enginetest.PushNext, int64(1))
	r.A.Exec(t, "SELECT queen.push_v1('q', '1', 'r')")
	r.Wants(r.B, seekEnd, int64(1))
	require.NotZero(t, watermark(r).Unix(), "a group at the end has a scan watermark")
	r.Wants(r.B, enginetest.PopWide)
	r.A.Exec(t, enginetest.Commit)
	r.B.Exec(t, enginetest.PopWide)
	require.ElementsMatch(t, [][]any{{int64(0)}, {int64(1)}}, r.B.Rows())
	r.Check()
}

// A seek against the deletion of its queue leaves no orphan cursor.
func TestSeekAgainstDeleteQueue(t *testing.T) {
	t.Parallel()
	t.Run("the seek is first", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext)
		r.B.Exec(t, enginetest.Begin)
		r.B.Exec(t, seekEnd)
		r.A.Exec(t, enginetest.DeleteQ)
		r.B.Exec(t, enginetest.Commit)
		r.Exec(enginetest.ReclaimAll)
		require.Zero(t, enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.log_consumers"))
		r.Check()
	})
	t.Run("the deletion is first", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enginetest.DeleteQ)
		r.Blocked(r.B, seekEnd)
		r.A.Exec(t, enginetest.Commit)
		r.Fails(r.B, "QN404")
		require.Zero(t, enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.log_consumers"))
		r.Check()
	})
}

// A group that is deleted during a pop starts over afterwards.
func TestDeleteGroupAgainstPop(t *testing.T) {
	t.Parallel()
	t.Run("an open claim is waited for", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext)
		r.Wants(r.A, enginetest.PopWide, int64(0))
		r.Exec(enginetest.EndLeases)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, enginetest.PopAll, int64(0))
		r.Blocked(r.B, deleteGroup)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, int64(1))
		r.Wants(r.A, enginetest.PopWide, int64(0))
		r.Check()
	})
	t.Run("a pop does not wait", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext)
		r.Wants(r.A, enginetest.PopWide, int64(0))
		r.Exec(enginetest.EndLeases)
		r.B.Exec(t, enginetest.Begin)
		r.Wants(r.B, deleteGroup, int64(1))
		r.Wants(r.A, enginetest.PopAll)
		r.Wants(r.A, enginetest.PopWide)
		r.B.Exec(t, enginetest.Commit)
		r.Wants(r.A, enginetest.PopWide, int64(0))
		r.Check()
	})
	t.Run("a change of the subscription waits its turn", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext)
		r.Exec("SELECT queen.pop_discovery_v1('q', '', 1, 'g')")
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, "SELECT FROM queen.label_subscriptions FOR UPDATE") // the first lock of a deletion
		r.Blocked(r.B, "SELECT (queen.update_subscription_v1('g', '2020-01-01')->>'rowsUpdated')::bigint")
		r.Wants(r.A, deleteGroup, int64(1))
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, int64(0))
		r.Check()
	})
	t.Run("a registration that is open", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext)
		r.Exec("SELECT queen.pop_v1('q', 1, 'g', 'p')") // a cursor to delete
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, enginetest.PopWide) // registers; the message is leased
		r.Blocked(r.B, deleteGroup)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		require.Zero(t, enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.consumer_groups_metadata"))
		r.Wants(r.A, enginetest.PopWide, int64(0))
		r.Check()
	})
}

// Concurrent seeks, deletes, pops, acks and pushes cause no deadlock or error. A final seek to the start redelivers
// every message in order.
//
//test:slow
func TestGroupsUnderLoad(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.LongLockWaits("5s"),
		`SELECT queen.push_many_v1('q', ARRAY(SELECT '1'::json FROM generate_series(1, 40)), ARRAY(SELECT 'p' || i % 8 FROM generate_series(1, 40) i))`)
	statements := []string{
		seekBack, seekEnd, deleteGroup, advanceWatermark, enginetest.PopWide, enginetest.PopWide,
		`SELECT queen.seek_consumer_group_v1('q', 'g', p_timestamp => '2020-01-01', p_partition => 'p3')`,
		`SELECT queen.pop_v1('q', 3, 'g', p_subscription_mode => 'new', p_max_partitions => 4)`,
		`SELECT a.* FROM queen.pop_v1('q', 5, 'g') p CROSS JOIN LATERAL queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, 'g') a`,
		`SELECT queen.push_many_v1('q', ARRAY['1', '1']::json[], ARRAY['p2', 'fresh' || random()])`,
		`SELECT queen.pop_discovery_v1('q', '', 4, 'g', p_max_partitions => 3)`,
		`SELECT queen.update_subscription_v1('g', '2020-01-01')`,
		`SELECT queen.list_consumer_groups_v1()`,
	}
	enginetest.Together(t, r.DB, 8, 12, func(conn *pgx.Conn, client, round int) error {
		for i := range 6 {
			if _, err := conn.Exec(context.Background(), statements[(client*7+round*5+i*3)%len(statements)]); err != nil {
				return err
			}
		}
		return nil
	}, func(int) { r.Check() })
	r.Exec(seekBack)
	want := enginetest.Column[string](t, r.DB, `SELECT p.name || ':' || s.base_offset || '-' || s.end_offset FROM queen.log_segments s JOIN queen.log_partitions p ON p.id = s.partition_id ORDER BY 1`)
	got := enginetest.Column[string](t, r.DB, `SELECT partition || ':' || first_offset || '-' || last_offset FROM queen.log_pop_v2('q', NULL, 'g', 10000, 0) ORDER BY 1`)
	require.Equal(t, want, got)
	r.Check()
}

package db

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// head returns the head of p as readers see it, and whether the partition row is settled.
func (r race) head() (offset int64, settled bool) {
	r.t.Helper()
	require.NoError(r.t, r.db.Pool.QueryRow(context.Background(),
		"SELECT head_offset, settled FROM queen.partition_head WHERE name = 'p'").Scan(&offset, &settled))
	return offset, settled
}

func (r race) wantsHead(offset int64, settled bool) {
	r.t.Helper()
	gotOffset, gotSettled := r.head()
	require.Equal(r.t, offset, gotOffset, "the head")
	require.Equal(r.t, settled, gotSettled, "settled")
}

// Settling races with a push that would not update the partition row. Settling never waits. A push that waited for it
// must notice that the row is now settled and update it.
func TestSettleAgainstASkippingPush(t *testing.T) {
	dbtest.Slow(t)
	t.Parallel()
	t.Run("push first", func(t *testing.T) {
		r := newRace(t, pushNext, keepFresh)
		r.a.Exec(t, begin)
		r.wants(r.a, pushNext, int64(1))
		r.wants(r.b, settleNow, int32(0))
		r.a.Exec(t, commit)
		r.wantsHead(1, false)
		r.wants(r.b, settleNow, int32(1))
		r.wantsHead(1, true)
		r.check()
	})
	for end, settled := range map[string]bool{commit: true, rollBack: false} {
		t.Run("settle first/"+end, func(t *testing.T) {
			r := newRace(t, pushNext, keepFresh, pushNext, pushNext)
			r.a.Exec(t, begin)
			r.wants(r.a, settleNow, int32(1))
			r.blocked(r.b, pushNext)
			r.a.Exec(t, end)
			r.done(r.b)
			r.got(r.b, int64(3))
			r.wantsHead(3, false)
			last := scalar[int64](t, r.db, "SELECT last_offset FROM queen.log_partitions")
			require.Equal(t, settled, last == 3, "written only when the row was settled under the lock, last_offset %d", last)
			r.wants(r.a, pushNext, int64(4))
			r.check()
		})
	}
	t.Run("push in the same second after a settle", func(t *testing.T) {
		r := newRace(t, pushNext, keepFresh, pushNext)
		r.wants(r.a, settleNow, int32(1))
		r.wantsHead(1, true)
		r.wants(r.b, pushNext, int64(2))
		r.wantsHead(2, false)
		r.wants(r.a, pushNext, int64(3))
		r.wantsHead(3, false)
		r.check()
	})
	t.Run("a snapshot from before the settle", func(t *testing.T) {
		r := newRace(t, pushNext, keepFresh, pushNext)
		const heads = "SELECT head_offset FROM queen.partition_head"
		r.a.Exec(t, "BEGIN ISOLATION LEVEL REPEATABLE READ")
		r.wants(r.a, heads, int64(1))
		r.wants(r.b, settleNow, int32(1))
		r.wants(r.b, pushNext, int64(2))
		r.wants(r.a, heads, int64(1)) // row and tail are read in one statement
		r.a.Exec(t, commit)
		r.wants(r.a, heads, int64(2))
	})
	t.Run("two settlers", func(t *testing.T) {
		r := newRace(t, pushNext, "SELECT queen.push_v1('q', '1', 'r')", keepFresh)
		r.a.Exec(t, begin)
		r.wants(r.a, "SELECT worked FROM queen.log_settle_heads_step_v1(1, 3, clock_timestamp() + interval '1 hour')", int32(1))
		r.wants(r.b, settleNow, int32(1))
		r.wants(r.b, settleNow, int32(0))
		r.a.Exec(t, rollBack)
		r.wants(r.b, settleNow, int32(1))
		r.check()
	})
	t.Run("a delete", func(t *testing.T) {
		r := newRace(t, pushNext, keepFresh)
		r.a.Exec(t, begin)
		r.a.Exec(t, deleteQ)
		r.wants(r.b, settleNow, int32(0))
		r.a.Exec(t, commit)
		r.wants(r.b, settleNow, int32(0))
		r.check()
	})
}

// Deleting a whole log races with a push, in both orders and from every state of the partition row.
func TestTotalDeletionAgainstAPush(t *testing.T) {
	dbtest.Slow(t)
	t.Parallel()
	for name, before := range map[string][]string{
		"settled":        {pushNext, pushNext, pushNext, settleNow},
		"row is written": {pushNext, pushNext, pushNext},
		"row is skipped": {pushNext, keepFresh, pushNext, pushNext},
	} {
		t.Run(name+"/deletion first", func(t *testing.T) {
			for _, end := range []string{commit, rollBack} {
				t.Run(end, func(t *testing.T) {
					r := newRace(t, before...)
					r.a.Exec(t, begin)
					r.a.Exec(t, lockPartitionP)
					r.a.Exec(t, dropUpTo, int64(100))
					r.got(r.a, int64(3))
					r.blocked(r.b, pushNext)
					r.a.Exec(t, end)
					r.done(r.b)
					r.got(r.b, int64(3))
					r.exec("SELECT queen._reclaim_prefix($1, 100)", r.partitionID())
					r.check()
					want := map[string]int64{commit: 1, rollBack: 4}[end]
					require.Equal(t, want, scalar[int64](t, r.db, "SELECT count(*) FROM queen.log_segments"))
					r.wants(r.a, pushNext, int64(4))
					r.check()
				})
			}
		})
		t.Run(name+"/push first, up to the head that was", func(t *testing.T) {
			r := newRace(t, before...)
			r.a.Exec(t, begin)
			r.wants(r.a, pushNext, int64(3))
			r.b.Exec(t, begin)
			r.blocked(r.b, lockPartitionP)
			r.a.Exec(t, commit)
			r.done(r.b)
			r.b.Exec(t, dropUpTo, int64(3))
			r.got(r.b, int64(3))
			r.b.Exec(t, commit)
			r.exec("SELECT queen._reclaim_prefix($1, 100)", r.partitionID())
			head, _ := r.head() // whether it is settled depends on the time between the pushes
			require.EqualValues(t, 3, head)
			require.Equal(t, []int64{3}, column[int64](t, r.db, "SELECT base_offset FROM queen.log_segments"), "the push that came between stays")
			r.check()
		})
		t.Run(name+"/push first, all", func(t *testing.T) {
			r := newRace(t, before...)
			r.a.Exec(t, begin)
			r.wants(r.a, pushNext, int64(3))
			r.b.Exec(t, begin)
			r.blocked(r.b, lockPartitionP)
			r.a.Exec(t, commit)
			r.done(r.b)
			r.b.Exec(t, dropUpTo, int64(100))
			r.got(r.b, int64(4))
			r.b.Exec(t, commit)
			r.wantsHead(3, true)
			r.exec("SELECT queen._reclaim_prefix($1, 100)", r.partitionID())
			r.wantsHead(3, true)
			r.check()
			r.wants(r.a, pushNext, int64(4))
			r.check()
		})
	}
}

// Rows reclaimed outside the lock are never delivered or mistaken for the tail by concurrent calls.
func TestReclaimDuringPushAndPop(t *testing.T) {
	r := newRace(t, pushNext, pushNext, pushNext)
	partitionID := r.partitionID()
	r.exec(dropUpTo, int64(100))
	r.a.Exec(t, begin)
	r.a.Exec(t, "DELETE FROM queen.log_segments WHERE partition_id = $1", partitionID)
	r.wants(r.b, popAll)
	r.wants(r.b, pushNext, int64(3))
	r.wants(r.b, popAll, int64(3))
	r.a.Exec(t, rollBack)
	r.wants(r.b, pushNext, int64(4))
	r.check()
}

// Pushes, rollbacks, settling and full deletions run concurrently. No call fails and the invariants hold.
func TestSettleMix(t *testing.T) {
	r := newRace(t, pushNext)
	together(t, r.db, 6, 1, func(conn *pgx.Conn, client, _ int) error {
		ctx := context.Background()
		for i := range 60 {
			var err error
			switch {
			case client == 0:
				_, err = conn.Exec(ctx, "SELECT queen.log_settle_heads_step_v1(500, 3, clock_timestamp() + interval '1 minute')")
			case client == 1:
				err = pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
					if _, err := tx.Exec(ctx, lockPartitionP); err != nil {
						return err
					}
					_, err := tx.Exec(ctx, dropUpTo, int64(1000)*int64(i%2)+3*int64(i))
					return err
				})
			case i%5 == 4:
				_, err = conn.Exec(ctx, "BEGIN; "+pushNext+"; ROLLBACK")
			default:
				_, err = conn.Exec(ctx, pushNext)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}, nil)
	offset, _ := r.head()
	require.Equal(t, int64(4*48), offset, "every push that committed has an offset, none that did not")
	r.check()
}

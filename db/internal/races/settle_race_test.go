package races

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

// head returns the head of p as readers see it, and whether the partition row is settled.
func head(r enginetest.Race) (offset int64, settled bool) {
	r.T.Helper()
	require.NoError(r.T, r.DB.Pool.QueryRow(context.Background(),
		"SELECT head_offset, settled FROM queen.partition_head WHERE name = 'p'").Scan(&offset, &settled))
	return offset, settled
}

func wantsHead(r enginetest.Race, offset int64, settled bool) {
	r.T.Helper()
	gotOffset, gotSettled := head(r)
	require.Equal(r.T, offset, gotOffset, "the head")
	require.Equal(r.T, settled, gotSettled, "settled")
}

// Settling races with a push that would not update the partition row. Settling never waits. A push that waited for it
// must notice that the row is now settled and update it.
//
//test:slow
func TestSettleAgainstASkippingPush(t *testing.T) {
	t.Parallel()
	t.Run("push first", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext, enginetest.KeepFresh)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, enginetest.PushNext, int64(1))
		r.Wants(r.B, enginetest.SettleNow, int32(0))
		r.A.Exec(t, enginetest.Commit)
		wantsHead(r, 1, false)
		r.Wants(r.B, enginetest.SettleNow, int32(1))
		wantsHead(r, 1, true)
		r.Check()
	})
	for end, settled := range map[string]bool{enginetest.Commit: true, enginetest.RollBack: false} {
		t.Run("settle first/"+end, func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext, enginetest.KeepFresh, enginetest.PushNext, enginetest.PushNext)
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, enginetest.SettleNow, int32(1))
			r.Blocked(r.B, enginetest.PushNext)
			r.A.Exec(t, end)
			r.Done(r.B)
			r.Got(r.B, int64(3))
			wantsHead(r, 3, false)
			last := enginetest.Scalar[int64](t, r.DB, "SELECT last_offset FROM queen.log_partitions")
			require.Equal(t, settled, last == 3, "written only when the row was settled under the lock, last_offset %d", last)
			r.Wants(r.A, enginetest.PushNext, int64(4))
			r.Check()
		})
	}
	t.Run("push in the same second after a settle", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext, enginetest.KeepFresh, enginetest.PushNext)
		r.Wants(r.A, enginetest.SettleNow, int32(1))
		wantsHead(r, 1, true)
		r.Wants(r.B, enginetest.PushNext, int64(2))
		wantsHead(r, 2, false)
		r.Wants(r.A, enginetest.PushNext, int64(3))
		wantsHead(r, 3, false)
		r.Check()
	})
	t.Run("a snapshot from before the settle", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext, enginetest.KeepFresh, enginetest.PushNext)
		const heads = "SELECT head_offset FROM queen.partition_head"
		r.A.Exec(t, "BEGIN ISOLATION LEVEL REPEATABLE READ")
		r.Wants(r.A, heads, int64(1))
		r.Wants(r.B, enginetest.SettleNow, int32(1))
		r.Wants(r.B, enginetest.PushNext, int64(2))
		r.Wants(r.A, heads, int64(1)) // row and tail are read in one statement
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.A, heads, int64(2))
	})
	t.Run("two settlers", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext, "SELECT queen.push_v1('q', '1', 'r')", enginetest.KeepFresh)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, "SELECT worked FROM queen.log_settle_heads_step_v1(1, 3, clock_timestamp() + interval '1 hour')", int32(1))
		r.Wants(r.B, enginetest.SettleNow, int32(1))
		r.Wants(r.B, enginetest.SettleNow, int32(0))
		r.A.Exec(t, enginetest.RollBack)
		r.Wants(r.B, enginetest.SettleNow, int32(1))
		r.Check()
	})
	t.Run("a delete", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext, enginetest.KeepFresh)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enginetest.DeleteQ)
		r.Wants(r.B, enginetest.SettleNow, int32(0))
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, enginetest.SettleNow, int32(0))
		r.Check()
	})
}

// Deleting a whole log races with a push, in both orders and from every state of the partition row.
//
//test:slow
func TestTotalDeletionAgainstAPush(t *testing.T) {
	t.Parallel()
	for name, before := range map[string][]string{
		"settled":        {enginetest.PushNext, enginetest.PushNext, enginetest.PushNext, enginetest.SettleNow},
		"row is written": {enginetest.PushNext, enginetest.PushNext, enginetest.PushNext},
		"row is skipped": {enginetest.PushNext, enginetest.KeepFresh, enginetest.PushNext, enginetest.PushNext},
	} {
		t.Run(name+"/deletion first", func(t *testing.T) {
			for _, end := range []string{enginetest.Commit, enginetest.RollBack} {
				t.Run(end, func(t *testing.T) {
					r := enginetest.NewRace(t, before...)
					r.A.Exec(t, enginetest.Begin)
					r.A.Exec(t, enginetest.LockPartitionP)
					r.A.Exec(t, enginetest.DropUpTo, int64(100))
					r.Got(r.A, int64(3))
					r.Blocked(r.B, enginetest.PushNext)
					r.A.Exec(t, end)
					r.Done(r.B)
					r.Got(r.B, int64(3))
					r.Exec("SELECT queen._reclaim_prefix($1, 100)", r.PartitionID())
					r.Check()
					want := map[string]int64{enginetest.Commit: 1, enginetest.RollBack: 4}[end]
					require.Equal(t, want, enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.log_segments"))
					r.Wants(r.A, enginetest.PushNext, int64(4))
					r.Check()
				})
			}
		})
		t.Run(name+"/push first, up to the head that was", func(t *testing.T) {
			r := enginetest.NewRace(t, before...)
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, enginetest.PushNext, int64(3))
			r.B.Exec(t, enginetest.Begin)
			r.Blocked(r.B, enginetest.LockPartitionP)
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			r.B.Exec(t, enginetest.DropUpTo, int64(3))
			r.Got(r.B, int64(3))
			r.B.Exec(t, enginetest.Commit)
			r.Exec("SELECT queen._reclaim_prefix($1, 100)", r.PartitionID())
			head, _ := head(r) // whether it is settled depends on the time between the pushes
			require.EqualValues(t, 3, head)
			require.Equal(t, []int64{3}, enginetest.Column[int64](t, r.DB, "SELECT base_offset FROM queen.log_segments"), "the push that came between stays")
			r.Check()
		})
		t.Run(name+"/push first, all", func(t *testing.T) {
			r := enginetest.NewRace(t, before...)
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, enginetest.PushNext, int64(3))
			r.B.Exec(t, enginetest.Begin)
			r.Blocked(r.B, enginetest.LockPartitionP)
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			r.B.Exec(t, enginetest.DropUpTo, int64(100))
			r.Got(r.B, int64(4))
			r.B.Exec(t, enginetest.Commit)
			wantsHead(r, 3, true)
			r.Exec("SELECT queen._reclaim_prefix($1, 100)", r.PartitionID())
			wantsHead(r, 3, true)
			r.Check()
			r.Wants(r.A, enginetest.PushNext, int64(4))
			r.Check()
		})
	}
}

// Rows reclaimed outside the lock are never delivered or mistaken for the tail by concurrent calls.
func TestReclaimDuringPushAndPop(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PushNext, enginetest.PushNext)
	partitionID := r.PartitionID()
	r.Exec(enginetest.DropUpTo, int64(100))
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, "DELETE FROM queen.log_segments WHERE partition_id = $1", partitionID)
	r.Wants(r.B, enginetest.PopAll)
	r.Wants(r.B, enginetest.PushNext, int64(3))
	r.Wants(r.B, enginetest.PopAll, int64(3))
	r.A.Exec(t, enginetest.RollBack)
	r.Wants(r.B, enginetest.PushNext, int64(4))
	r.Check()
}

// Pushes, rollbacks, settling and full deletions run concurrently. No call fails and the invariants hold.
func TestSettleMix(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext)
	enginetest.Together(t, r.DB, 6, 1, func(conn *pgx.Conn, client, _ int) error {
		ctx := context.Background()
		for i := range 60 {
			var err error
			switch {
			case client == 0:
				_, err = conn.Exec(ctx, "SELECT queen.log_settle_heads_step_v1(500, 3, clock_timestamp() + interval '1 minute')")
			case client == 1:
				err = pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
					if _, err := tx.Exec(ctx, enginetest.LockPartitionP); err != nil {
						return err
					}
					_, err := tx.Exec(ctx, enginetest.DropUpTo, int64(1000)*int64(i%2)+3*int64(i))
					return err
				})
			case i%5 == 4:
				_, err = conn.Exec(ctx, "BEGIN; "+enginetest.PushNext+"; ROLLBACK")
			default:
				_, err = conn.Exec(ctx, enginetest.PushNext)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}, nil)
	offset, _ := head(r)
	require.Equal(t, int64(4*48), offset, "every push that committed has an offset, none that did not")
	r.Check()
}

package races

import (
	"context"
	"fmt"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// ackRace is a race over three messages with the ids m0, m1 and m2, all leased
// by session a.
type ackRace struct {
	enginetest.Race
	lease string
}

func newAckRace(t *testing.T) ackRace {
	t.Helper()
	r := ackRace{Race: enginetest.NewRace(t, `SELECT queen.push_many_v1('q', ARRAY['0','1','2']::json[], '{p}', '{m0,m1,m2}')`)}
	r.lease = r.take(r.A)
	return r
}

// take leases all messages for group g and returns the lease id.
func (r ackRace) take(s *dbtest.Session) string {
	r.T.Helper()
	s.Exec(r.T, enginetest.PopLease)
	lease, _ := s.Rows()[0][0].(string)
	return lease
}

// ack builds a statement that acks messages of p under a lease. It returns each message's error, or ok.
func (r ackRace) ack(lease, status, ids string) string {
	return fmt.Sprintf(`SELECT coalesce(split_part(a.error, ':', 1), 'ok') FROM queen.ack_v1('%s', '{%s}', nullif('%s', ''), 'g', '%s', 'why') a`, r.PartitionID(), ids, lease, status)
}

const invalidLease = "invalid or expired lease"

// An ack that waited while another consumer took over the batch is rejected.
//
//test:slow
func TestLateAckAfterTakeover(t *testing.T) {
	t.Parallel()
	for _, status := range []string{"completed", "failed", "retry", "dlq"} {
		t.Run(status, func(t *testing.T) {
			r := newAckRace(t)
			r.Exec(enginetest.EndLeases)
			r.B.Exec(t, enginetest.Begin)
			second := r.take(r.B)
			require.NotEmpty(t, second)
			r.Blocked(r.A, r.ack(r.lease, status, "m0,m1"))
			r.B.Exec(t, enginetest.Commit)
			r.Done(r.A)
			r.Got(r.A, invalidLease, invalidLease)
			require.Equal(t, []string{fmt.Sprintf("-1 2 %s 0 2", second)}, enginetest.Column[string](t, r.DB,
				"SELECT concat_ws(' ', committed, batch_end, worker_id, batch_retry_count, attempt_count) FROM queen.log_consumers"), "the new owner is untouched")
			r.Wants(r.B, r.ack(second, "completed", "m0,m1,m2"), "ok", "ok", "ok")
			r.Check()
		})
	}
	t.Run("the takeover rolls back", func(t *testing.T) {
		r := newAckRace(t)
		r.Exec(enginetest.EndLeases)
		r.B.Exec(t, enginetest.Begin)
		r.take(r.B)
		r.Blocked(r.A, r.ack(r.lease, "completed", "m0"))
		r.B.Exec(t, enginetest.RollBack)
		r.Done(r.A)
		r.Got(r.A, invalidLease)
		r.Check()
	})
}

// Acks of one cursor are serialized, see each other's result and never move the cursor back.
//
//test:slow
func TestAcksOfOneCursor(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		first, second string // ids, both completed under the lease
		results       []any
		cursor        int64
	}{
		"upward":       {"m0", "m1", []any{"ok"}, 1},
		"downward":     {"m1", "m0", []any{"ok"}, 1}, // a noop
		"same ack":     {"m0,m1", "m0,m1", []any{"ok", "ok"}, 1},
		"past the end": {"m0,m1,m2", "m1", []any{"ok"}, 2}, // a noop
	} {
		t.Run(name, func(t *testing.T) {
			r := newAckRace(t)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, r.ack(r.lease, "completed", c.first))
			r.Blocked(r.B, r.ack(r.lease, "completed", c.second))
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			r.Got(r.B, c.results...)
			require.Equal(t, c.cursor, r.Cursor())
			r.Check()
		})
	}
	t.Run("two failures count as one retry", func(t *testing.T) {
		r := newAckRace(t)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, r.ack(r.lease, "failed", "m0"))
		r.Blocked(r.B, r.ack(r.lease, "failed", "m0"))
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, invalidLease)
		require.Equal(t, int32(1), enginetest.Scalar[int32](t, r.DB, "SELECT batch_retry_count FROM queen.log_consumers"))
		r.Check()
	})
	t.Run("lease-less, downward", func(t *testing.T) {
		r := newAckRace(t)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, r.ack("", "completed", "m1"))
		r.Blocked(r.B, r.ack("", "completed", "m0"))
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		require.Equal(t, int64(1), r.Cursor())
		r.Check()
	})
	t.Run("positional, downward", func(t *testing.T) {
		r := newAckRace(t)
		upto := func(n int) string {
			return fmt.Sprintf("SELECT success FROM queen.log_ack_upto_v1('{%s}', '{g}', '{%s}', '{%d}')", r.PartitionID(), r.lease, n)
		}
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, upto(1), true)
		r.Blocked(r.B, upto(0))
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, true)
		require.Equal(t, int64(1), r.Cursor())
		r.Check()
	})
}

// The dead letter and the cursor move in one transaction.
func TestDeadLetterMovesWithItsCursor(t *testing.T) {
	t.Parallel()
	for end, want := range map[string][]string{enginetest.Commit: {"0", "0 0 why"}, enginetest.RollBack: {"-1"}} {
		t.Run(end, func(t *testing.T) {
			r := newAckRace(t)
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, r.ack(r.lease, "dlq", "m0"), "ok")
			require.Equal(t, []string{"-1"}, enginetest.Column[string](t, r.DB, "SELECT committed::text FROM queen.log_consumers UNION ALL SELECT 'filed' FROM queen.log_dlq"))
			r.A.Exec(t, end)
			require.Equal(t, want, enginetest.Column[string](t, r.DB, `SELECT committed::text FROM queen.log_consumers UNION ALL SELECT concat_ws(' ', "offset", payload, error) FROM queen.log_dlq`))
			r.Check()
		})
	}
	t.Run("during prefix deletion", func(t *testing.T) {
		r := newAckRace(t)
		r.B.Exec(t, enginetest.Begin)
		r.B.Exec(t, enginetest.LockPartitionP)
		r.B.Exec(t, enginetest.DropUpTo, int64(100))
		r.B.Exec(t, "SELECT queen._reclaim_prefix($1, 100)", r.PartitionID())
		r.Wants(r.A, r.ack(r.lease, "dlq", "m1"), "ok") // an ack does not wait for a partition lock
		r.B.Exec(t, enginetest.Commit)
		require.Equal(t, []string{"1 1 why"}, enginetest.Column[string](t, r.DB, `SELECT concat_ws(' ', "offset", payload, error) FROM queen.log_dlq`))
		r.Check()
	})
}

// A lease extension races with the completion or takeover of the lease.
func TestExtendAgainstAckAndPop(t *testing.T) {
	t.Parallel()
	extend := func(lease string) string {
		return fmt.Sprintf("SELECT renewed FROM queen.log_extend_lease_v1('%s', 500)", lease)
	}
	t.Run("the batch is finished", func(t *testing.T) {
		r := newAckRace(t)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, r.ack(r.lease, "completed", "m0,m1,m2"))
		r.Blocked(r.B, extend(r.lease))
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, int32(0))
		r.Check()
	})
	t.Run("the batch is taken over", func(t *testing.T) {
		r := newAckRace(t)
		r.Exec(enginetest.EndLeases)
		r.B.Exec(t, enginetest.Begin)
		second := r.take(r.B)
		r.Blocked(r.A, extend(r.lease))
		r.B.Exec(t, enginetest.Commit)
		r.Done(r.A)
		r.Got(r.A, int32(0))
		require.Equal(t, second, enginetest.Scalar[string](t, r.DB, "SELECT worker_id FROM queen.log_consumers WHERE lease_expires_at < clock_timestamp() + interval '100 s'"))
		r.Check()
	})
	t.Run("an open extension", func(t *testing.T) {
		r := newAckRace(t)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, extend(r.lease), int32(1))
		r.Wants(r.B, enginetest.PopAll)
		r.Blocked(r.B, r.ack(r.lease, "completed", "m0"))
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, "ok")
		r.Check()
	})
}

// A pop that advances the cursor of an emptied partition races with an ack. In both orders the cursor ends at the head
// and never moves back.
func TestEmptyPartitionAdvanceAgainstAck(t *testing.T) {
	t.Parallel()
	emptied := func(t *testing.T) ackRace {
		r := newAckRace(t)
		r.Exec(enginetest.DropUpTo, int64(100))
		return r
	}
	t.Run("ack first", func(t *testing.T) {
		r := emptied(t)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, r.ack(r.lease, "completed", "m1"), "ok")
		r.Exec("SELECT 1")
		r.Wants(r.B, enginetest.PopAll)
		r.A.Exec(t, enginetest.Commit)
		require.Equal(t, int64(1), r.Cursor(), "the cursor does not advance past a live lease")
		r.Exec(enginetest.EndLeases)
		r.Wants(r.B, enginetest.PopAll)
		require.Equal(t, int64(2), r.Cursor())
		r.Check()
	})
	t.Run("cursor advance first", func(t *testing.T) {
		r := emptied(t)
		r.Exec(enginetest.EndLeases)
		r.B.Exec(t, enginetest.Begin)
		r.Wants(r.B, enginetest.PopAll)
		r.Blocked(r.A, r.ack("", "completed", "m0,m1"))
		r.B.Exec(t, enginetest.Commit)
		r.Done(r.A)
		require.Equal(t, int64(2), r.Cursor())
		r.Wants(r.B, enginetest.PushNext, int64(3))
		r.Wants(r.B, enginetest.PopAll, int64(3))
		r.Check()
	})
	t.Run("cursor advance against a push", func(t *testing.T) {
		r := emptied(t)
		r.Exec(enginetest.EndLeases)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, enginetest.PushNext, int64(3))
		r.Wants(r.B, enginetest.PopAll)
		require.Equal(t, int64(2), r.Cursor(), "the cursor advances to the committed head")
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, enginetest.PopAll, int64(3))
		r.Check()
	})
}

// Ack batches that name the same cursors in opposite orders do not deadlock.
func TestAckBatchesInOppositeOrders(t *testing.T) {
	r := enginetest.NewRace(t, `SELECT queen.push_many_v1('q', ARRAY['1','2','3','4']::json[], '{a,b,c,d}', '{m,m,m,m}')`, `SELECT queen.pop_v1('q', 1, 'g', p_max_partitions => 0)`)
	partitions := enginetest.Column[uuid.UUID](t, r.DB, "SELECT partition_id FROM queen.log_consumers ORDER BY 1")
	enginetest.Together(t, r.DB, 4, 1, func(conn *pgx.Conn, client, _ int) error {
		ids := partitions
		if client%2 == 1 {
			ids = []uuid.UUID{partitions[3], partitions[2], partitions[1], partitions[0]}
		}
		for range 50 {
			sql := `SELECT queen.log_ack_v2($1, '{g,g,g,g}', '{NULL,NULL,NULL,NULL}', '{1,1,1,1}', '{m,m,m,m}', '{completed,completed,completed,completed}')`
			if client > 1 {
				sql = `SELECT queen.log_ack_upto_v1($1, '{g,g,g,g}', '{x,x,x,x}', '{0,0,0,0}')`
			}
			if _, err := conn.Exec(context.Background(), sql, ids); err != nil {
				return err
			}
			if _, err := conn.Exec(context.Background(), `UPDATE queen.log_consumers SET committed = -1 WHERE partition_id = $1`, ids[client]); err != nil {
				return err
			}
		}
		return nil
	}, nil)
}

// An ack races with the deletion of its queue.
//
//test:slow
func TestAckAgainstQueueDelete(t *testing.T) {
	t.Parallel()
	t.Run("delete first", func(t *testing.T) {
		r := newAckRace(t)
		statement := r.ack(r.lease, "dlq", "m0")
		r.B.Exec(t, enginetest.Begin)
		r.B.Exec(t, enginetest.DeleteQ)
		r.Blocked(r.A, statement)
		r.B.Exec(t, enginetest.Commit)
		r.Done(r.A)
		r.Got(r.A, "consumer not found")
		require.Equal(t, int64(0), enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.log_dlq"))
		r.Check()
	})
	t.Run("delete first, then rolled back", func(t *testing.T) {
		r := newAckRace(t)
		r.B.Exec(t, enginetest.Begin)
		r.B.Exec(t, enginetest.DeleteQ)
		r.Blocked(r.A, r.ack(r.lease, "dlq", "m0"))
		r.B.Exec(t, enginetest.RollBack)
		r.Done(r.A)
		r.Got(r.A, "ok")
		r.Check()
	})
	for _, status := range []string{"dlq", "completed", "failed"} {
		t.Run("ack first/"+status, func(t *testing.T) {
			r := newAckRace(t)
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, r.ack(r.lease, status, "m0"), "ok")
			r.B.Exec(t, enginetest.DeleteQ)
			r.A.Exec(t, enginetest.Commit)
			r.Exec(enginetest.ReclaimAll)
			for _, table := range []string{"queues", "log_partitions", "log_segments", "log_txns", "log_consumers", "log_dlq"} {
				require.Equal(t, int64(0), enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen."+table), "rows in "+table)
			}
		})
	}
}

// With p_skip_locked, all groups of a locked cursor are skipped and return no row. A missing cursor still returns its
// usual error.
func TestAckSkipsLockedCursors(t *testing.T) {
	r := newAckRace(t)
	const ack = `SELECT a.item || ' ' || coalesce(a.error, 'ok')
		FROM queen.log_consumers c
		CROSS JOIN LATERAL queen.log_ack_v2(
			ARRAY[c.partition_id, c.partition_id, c.partition_id], ARRAY['g', 'nobody', 'g'], ARRAY[c.worker_id, '', c.worker_id],
			ARRAY[1, 1, 1], ARRAY['m0', 'm0', 'm1'], ARRAY['completed', 'completed', 'completed'], p_skip_locked => true) a
		WHERE c.consumer_group = 'g' ORDER BY 1`
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT FROM queen.log_consumers WHERE consumer_group = 'g' FOR UPDATE`)
	r.Wants(r.B, ack, "1 consumer not found")
	r.A.Exec(t, enginetest.RollBack)
	r.Wants(r.B, ack, "0 ok", "1 consumer not found", "2 ok")
	r.Check()
}

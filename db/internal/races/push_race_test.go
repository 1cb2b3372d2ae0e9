package races

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

// A push that waited for another one reads the tail after the wait, whatever the row looked like before it.
func TestPushSeesTheTailAfterTheWait(t *testing.T) {
	t.Parallel()
	for name, before := range map[string][]string{
		"first use":        nil,
		"settled":          {enginetest.PushNext, enginetest.SettleNow},
		"row is written":   {enginetest.PushNext},
		"row is skipped":   {enginetest.PushNext, enginetest.KeepFresh},
		"emptied":          {enginetest.PushNext, "SELECT queen._move_log_start(id, 9) FROM queen.log_partitions"},
		"future timestamp": {enginetest.PushNext, "UPDATE queen.log_segments SET created_at = now() + interval '1 day'", enginetest.KeepFresh},
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, before...)
			first := int64(0)
			if before != nil {
				first = 1
			}
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, enginetest.PushNext, first)
			r.Blocked(r.B, enginetest.PushNext)
			r.Wants(r.A, enginetest.PushNext, first+1)
			require.Empty(t, enginetest.Column[int64](t, r.DB, "SELECT base_offset FROM queen.log_segments WHERE base_offset >= $1", first), "nothing is visible before the commit")
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			r.Got(r.B, first+2)
			r.Wants(r.A, enginetest.PushNext, first+3)
			stamps := r.Stamps()
			for i := 1; i < len(stamps); i++ {
				require.True(t, stamps[i].After(stamps[i-1]), "timestamps rise in commit order: %v", stamps)
			}
			if name != "future timestamp" {
				r.Check()
			}
		})
	}
}

// Offsets of a push that rolled back are used again, so no hole appears.
func TestRolledBackPushLeavesNoHole(t *testing.T) {
	t.Parallel()
	for name, before := range map[string][]string{
		"first use": nil, "settled": {enginetest.PushNext, enginetest.SettleNow}, "row is skipped": {enginetest.PushNext, enginetest.KeepFresh},
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, before...)
			first := int64(len(before)+1) / 2
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, enginetest.PushNext, first)
			r.Blocked(r.B, enginetest.PushNext)
			r.A.Exec(t, enginetest.RollBack)
			r.Done(r.B)
			r.Got(r.B, first)
			require.Equal(t, int64(1), enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.log_partitions"))
			r.Check()
		})
	}
}

// A second push in a transaction, or a push after a rolled-back savepoint, continues at the next free offset.
func TestPushesOfOneTransaction(t *testing.T) {
	t.Parallel()
	for name, before := range map[string][]string{
		"settled": {enginetest.PushNext, enginetest.SettleNow}, "row is written": {enginetest.PushNext}, "row is skipped": {enginetest.PushNext, enginetest.KeepFresh},
		"emptied": {enginetest.PushNext, "SELECT queen._move_log_start(id, 9) FROM queen.log_partitions"},
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, before...)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, "SAVEPOINT early")
			r.Wants(r.A, enginetest.PushNext, int64(1))
			r.A.Exec(t, "ROLLBACK TO early")
			r.Wants(r.A, enginetest.PushNext, int64(1))
			r.Wants(r.A, enginetest.PushNext, int64(2))
			r.A.Exec(t, "SAVEPOINT late")
			r.Wants(r.A, `SELECT "offset" FROM queen.push_many_v1('q', ARRAY['1','2','3']::json[], '{p}')`, int64(3), int64(4), int64(5))
			r.A.Exec(t, "ROLLBACK TO late")
			r.Wants(r.A, enginetest.PushNext, int64(3))
			r.Blocked(r.B, enginetest.PushNext)
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			r.Got(r.B, int64(4))
			r.Check()
		})
	}
}

// A push reads its timestamp under the lock, not at the start of its transaction.
func TestTimestampIsTakenUnderTheLock(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, "SELECT now()")
	started := r.A.Rows()[0][0].(time.Time)
	r.Wants(r.B, enginetest.PushNext, int64(1))
	r.Wants(r.A, enginetest.PushNext, int64(2))
	r.A.Exec(t, enginetest.Commit)
	stamps := r.Stamps()
	require.True(t, stamps[2].After(stamps[1]), "timestamps increase: %v", stamps)
	require.False(t, stamps[2].Before(started))
	r.Check()
}

// Above READ COMMITTED a push is accepted; one that another push overtook is a serialization failure, never a unique
// violation.
//
//test:slow
func TestPushAboveReadCommitted(t *testing.T) {
	t.Parallel()
	const snapshot = "SELECT count(*) FROM queen.queues"
	others := map[string][]string{
		"row is skipped":    {enginetest.PushNext, enginetest.KeepFresh},
		"row is written":    {enginetest.PushNext},
		"settled":           {enginetest.PushNext, enginetest.SettleNow},
		"first use":         nil,
		"first partition":   {"SELECT queen.push_v1('q', '1', 'other')"},
		"emptied meanwhile": {enginetest.PushNext, enginetest.KeepFresh},
	}
	for _, level := range []string{"REPEATABLE READ", "SERIALIZABLE"} {
		for name, before := range others {
			t.Run(level+"/"+name, func(t *testing.T) {
				r := enginetest.NewRace(t, before...)
				r.A.Exec(t, "BEGIN ISOLATION LEVEL "+level)
				r.A.Exec(t, snapshot)
				r.B.Exec(t, enginetest.PushWithID)
				if name == "emptied meanwhile" {
					r.B.Exec(t, enginetest.DropUpTo, int64(100))
					r.B.Exec(t, "DELETE FROM queen.log_segments")
				}
				r.A.Go(enginetest.PushWithID)
				r.Fails(r.A, "40001")
				r.A.Exec(t, enginetest.RollBack)
				r.Check()
			})
		}
		t.Run(level+"/an open push", func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext, enginetest.KeepFresh)
			r.B.Exec(t, enginetest.Begin)
			r.B.Exec(t, enginetest.PushNext)
			r.A.Exec(t, "BEGIN ISOLATION LEVEL "+level)
			r.Blocked(r.A, enginetest.PushNext)
			r.B.Exec(t, enginetest.Commit)
			r.Fails(r.A, "40001")
			r.A.Exec(t, enginetest.RollBack)
			r.Check()
		})
		t.Run(level+"/maintenance has updated the partition", func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext, enginetest.KeepFresh)
			r.A.Exec(t, "BEGIN ISOLATION LEVEL "+level)
			r.A.Exec(t, snapshot)
			r.B.Exec(t, enginetest.SettleNow)
			r.A.Go(enginetest.PushNext)
			r.Fails(r.A, "40001")
			r.A.Exec(t, enginetest.RollBack)
			r.A.Exec(t, "BEGIN ISOLATION LEVEL "+level)
			r.Wants(r.A, enginetest.PushNext, int64(1))
			r.A.Exec(t, enginetest.Commit)
			r.Check()
		})
		t.Run(level+"/no concurrent push", func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext, "SELECT queen.push_v1('r', '1', 'p')")
			r.A.Exec(t, "BEGIN ISOLATION LEVEL "+level)
			r.A.Exec(t, snapshot)
			r.B.Exec(t, "SELECT queen.push_v1('r', '1', 'other')")
			r.Wants(r.A, enginetest.PushNext, int64(1))
			r.Wants(r.A, enginetest.PushNext, int64(2))
			r.A.Exec(t, "SELECT queen.push_v1('brand new', '1')")
			r.Wants(r.A, `SELECT status FROM queen.push_many_v1('q', ARRAY['1','2']::json[], '{p}', '{x,x}')`, "queued", "duplicate")
			r.A.Exec(t, enginetest.Commit)
			r.Wants(r.B, enginetest.PushNext, int64(4))
			r.Check()
		})
	}
}

// A push of an id that another transaction has pushed but not committed waits for that transaction's outcome.
func TestDedupAgainstAnOpenPush(t *testing.T) {
	t.Parallel()
	for end, want := range map[string][]any{enginetest.Commit: {"duplicate", int64(0)}, enginetest.RollBack: {"queued", int64(0)}} {
		for _, before := range [][]string{nil, {"SELECT queen.configure_queue_v1('q'), queen._provision('{q}', '{p}', queen._current_tenant())"}} {
			t.Run(fmt.Sprintf("%s/%d", end, len(before)), func(t *testing.T) {
				r := enginetest.NewRace(t, before...)
				r.A.Exec(t, enginetest.Begin)
				r.A.Exec(t, enginetest.PushWithID)
				r.Blocked(r.B, enginetest.PushWithID)
				r.A.Exec(t, end)
				r.Done(r.B)
				require.Equal(t, want, r.B.Rows()[0])
				require.Equal(t, int64(1), enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.log_segments"))
				r.Check()
			})
		}
	}
}

// A batch skips a locked partition and stores the rest immediately. Sent alone, the skipped group waits.
func TestSkipLockedBatchReturnsBusy(t *testing.T) {
	const transact = `SELECT string_agg(grp || status, ' ' ORDER BY grp) FROM queen.log_push_v1('{q,q,q}', '{p,other,p}', '{1,1,1}', '{1,2,3}', p_skip_locked => true)`
	r := enginetest.NewRace(t, enginetest.PushNext, "SELECT queen.push_v1('q', '1', 'other')")
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, enginetest.PushNext)
	r.Wants(r.B, transact, "0busy 1queued 2busy")
	const one = `SELECT grp || status FROM queen.log_push_v1('{q}', '{p}', '{1}', '{1}', p_skip_locked => true)`
	r.Wants(r.B, one, "0busy")
	r.Blocked(r.B, `SELECT base_offset FROM queen.log_push_v1('{q}', '{p}', '{1}', '{1}')`)
	r.A.Exec(t, enginetest.Commit)
	r.Done(r.B)
	r.Got(r.B, int64(2))
	r.Wants(r.B, transact, "0queued 1queued 2queued")
	r.Wants(r.B, one, "0queued")
	r.Check()
}

// A batch does not wait for the creation of a queue or partition that it needs.
func TestSkipLockedBatchDoesNotWaitForCreation(t *testing.T) {
	t.Parallel()
	for name, held := range map[string]string{
		"new queue":     "SELECT queen.push_v1('new', '1', 'p')",
		"new partition": "SELECT queen.push_v1('q2', '1', 'p2')",
	} {
		t.Run(name, func(t *testing.T) {
			const transact = `SELECT string_agg(grp || status, ' ' ORDER BY grp) FROM queen.log_push_v1('{new,q,q2}', '{p,p,p2}', '{1,1,1}', '{1,2,3}', p_skip_locked => true)`
			r := enginetest.NewRace(t, enginetest.PushNext, "SELECT queen.push_v1('q2', '1', 'p')")
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, held)
			r.B.Exec(t, "SET lock_timeout = '7s'")
			r.Wants(r.B, transact, "0busy 1queued 2busy")
			r.Wants(r.B, "SHOW lock_timeout", "7s")
			r.A.Exec(t, enginetest.Commit)
			r.Wants(r.B, transact, "0queued 1queued 2queued")
			r.Wants(r.B, "SHOW lock_timeout", "7s")
			r.Check()
		})
	}
}

// Finding a partition reads that one, not all of its queue, whatever the statistics say.
func TestPushResolvesByKeyDespiteStaleStatistics(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext, "ANALYZE queen.log_partitions",
		"INSERT INTO queen.log_partitions (queue_id, name) SELECT q.id, 'x' || g FROM queen.queues q, generate_series(1, 2000) g")
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT queen.log_push_v1(array_fill('q'::text, '{100}'), (SELECT array_agg('x' || g) FROM generate_series(1, 100) g),
		array_fill(1, '{100}'), array_fill('1'::text, '{100}'), p_skip_locked => true)`)
	r.Wants(r.A, "SELECT (idx_tup_fetch < 2000)::text FROM pg_stat_xact_user_tables WHERE relid = 'queen.log_partitions'::regclass", "true")
	r.A.Exec(t, enginetest.Commit)
	r.Check()
}

// Multi-partition pushes in opposite orders, through both functions, never deadlock and leave no gaps in offsets.
func TestPushesInOppositeOrders(t *testing.T) {
	r := enginetest.NewRace(t, "SELECT queen.push_many_v1('q', ARRAY['1','2','3','4']::json[], '{a,b,c,d}')")
	const clients, rounds = 4, 50
	enginetest.Together(t, r.DB, clients, 1, func(conn *pgx.Conn, client, _ int) error {
		parts := []string{"a", "b", "c", "d"}
		if client%2 == 1 {
			parts = []string{"d", "c", "b", "a"}
		}
		for range rounds {
			sql := `SELECT queen.push_many_v1('q', ARRAY['1','2','3','4']::json[], $1)`
			if client > 1 {
				sql = `SELECT queen.log_push_v1('{q,q,q,q}', $1, '{1,1,1,1}', '{1,2,3,4}')`
			}
			if _, err := conn.Exec(context.Background(), sql, parts); err != nil {
				return err
			}
		}
		return nil
	}, nil)
	require.Equal(t, int64(4*(clients*rounds+1)), enginetest.Scalar[int64](t, r.DB, "SELECT sum(frames) FROM queen.log_segments"))
	r.Check()
}

// Concurrent first uses all succeed and create one queue, one partition and one cursor. Offsets have no gaps and
// configured options are kept.
//
//test:slow
func TestConcurrentFirstUse(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.LongLockWaits("5s"))
	const clients, rounds = 40, 3
	enginetest.Together(t, r.DB, clients, rounds, func(conn *pgx.Conn, client, round int) error {
		queue := fmt.Sprintf("ns.task.%d", round)
		sql := `SELECT queen.push_v1($1, '1', 'p')`
		switch client % 4 {
		case 1:
			sql = `SELECT queen.pop_v1($1, 1, 'g')`
		case 2:
			sql = `SELECT queen.push_many_v1($1, ARRAY['1','2']::json[], ARRAY['p', 'r'])`
		case 3:
			sql = `SELECT queen.configure_queue_v1($1, '{"retryLimit": 7, "leaseTime": 33}')`
		}
		_, err := conn.Exec(context.Background(), sql, queue)
		return err
	}, func(round int) {
		queue := fmt.Sprintf("ns.task.%d", round)
		require.Equal(t, []string{"7 33"}, enginetest.Column[string](t, r.DB,
			"SELECT concat_ws(' ', retry_limit, lease_time) FROM queen.queues WHERE name = $1", queue))
		require.Equal(t, []string{"p 19", "r 9"}, enginetest.Column[string](t, r.DB, `SELECT h.name || ' ' || h.head_offset FROM queen.partition_head h
			JOIN queen.queues q ON q.id = h.queue_id WHERE q.name = $1 ORDER BY h.name`, queue))
		enginetest.Column[string](t, r.DB, `SELECT lease_id FROM queen.pop_v1($1, 1, 'g')`, queue) // on a busy machine none of them waited long enough to register
		require.Equal(t, int64(1), enginetest.Scalar[int64](t, r.DB, `SELECT count(*) FROM queen.consumer_groups_metadata m
			JOIN queen.queues q ON q.id = m.queue_id WHERE q.name = $1`, queue))
		r.Exec(enginetest.EndLeases)
		require.Len(t, enginetest.Column[string](t, r.DB, `SELECT partition || "offset" FROM queen.pop_v1($1, 100, 'g', p_max_partitions => 0, p_auto_ack => true)`, queue),
			30, "whatever came before or after the subscription")
		r.Check()
	})
}

// Configure and a first push wait for each other and neither undoes the other.
func TestConfigureAgainstFirstPush(t *testing.T) {
	t.Parallel()
	const (
		configure = `SELECT queen.configure_queue_v1('q', '{"dedupWindowSeconds": 0, "retryLimit": 9}')`
		options   = "SELECT dedup_window_seconds || ' ' || retry_limit FROM queen.queues"
	)
	for end, want := range map[string]string{enginetest.Commit: "0 9", enginetest.RollBack: "3600 3"} {
		t.Run("configure first/"+end, func(t *testing.T) {
			r := enginetest.NewRace(t)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, configure)
			r.Blocked(r.B, enginetest.PushNext)
			r.A.Exec(t, end)
			r.Done(r.B)
			require.Equal(t, []string{want}, enginetest.Column[string](t, r.DB, options))
			r.Check()
		})
	}
	for _, end := range []string{enginetest.Commit, enginetest.RollBack} {
		t.Run("push first/"+end, func(t *testing.T) {
			r := enginetest.NewRace(t)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, enginetest.PushNext)
			r.Blocked(r.B, configure)
			r.A.Exec(t, end)
			r.Done(r.B)
			require.Equal(t, []string{"0 9"}, enginetest.Column[string](t, r.DB, options))
			r.Check()
		})
	}
}

// A push after a delete goes to a new queue or returns a retryable error. A delete after a push removes the pushed
// rows. Neither leaves orphan rows.
//
//test:slow
func TestPushAgainstQueueDelete(t *testing.T) {
	t.Parallel()
	t.Run("delete first", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext)
		old := r.PartitionID()
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enginetest.DeleteQ)
		r.Blocked(r.B, enginetest.PushNext)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, int64(0))
		require.NotEqual(t, old, r.PartitionID(), "a new partition")
		r.Check()
	})
	t.Run("delete first, then rolled back", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enginetest.DeleteQ)
		r.Blocked(r.B, enginetest.PushNext)
		r.A.Exec(t, enginetest.RollBack)
		r.Done(r.B)
		r.Got(r.B, int64(1))
		r.Check()
	})
	t.Run("delete first, several partitions", func(t *testing.T) {
		r := enginetest.NewRace(t, "SELECT queen.push_many_v1('q', ARRAY['1','2']::json[], '{p,r}')")
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enginetest.DeleteQ)
		r.Blocked(r.B, "SELECT queen.log_push_v1('{q,q}', '{p,r}', '{1,1}', '{1,2}')")
		r.A.Exec(t, enginetest.Commit)
		r.Fails(r.B, "40001")
		require.Equal(t, int64(0), enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.log_segments"))
		r.Check()
	})
	t.Run("delete first, new partition", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enginetest.DeleteQ)
		r.Blocked(r.B, "SELECT queen.push_v1('q', '1', 'new')")
		r.A.Exec(t, enginetest.Commit)
		r.Fails(r.B, "40001")
		require.Equal(t, int64(0), enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.log_partitions"))
		r.Wants(r.B, "SELECT \"offset\" FROM queen.push_v1('q', '1', 'new')", int64(0))
		r.Check()
	})
	for end, rows := range map[string]int64{enginetest.Commit: 0, enginetest.RollBack: 0} {
		t.Run("push first/"+end, func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, enginetest.PushNext)
			r.A.Exec(t, "SELECT queen.push_v1('q', '1', 'p', 'with an id')")
			r.B.Exec(t, enginetest.DeleteQ)
			r.A.Exec(t, end)
			r.Exec(enginetest.ReclaimAll)
			for _, table := range []string{"queues", "log_partitions", "log_segments", "log_txns"} {
				require.Equal(t, rows, enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen."+table), "rows in "+table)
			}
		})
	}
	t.Run("push of a new partition first", func(t *testing.T) {
		r := enginetest.NewRace(t, "SELECT queen.push_v1('q', '1', 'old')")
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enginetest.PushNext)
		r.B.Exec(t, enginetest.DeleteQ)
		r.A.Exec(t, enginetest.Commit)
		r.Exec(enginetest.ReclaimAll)
		for _, table := range []string{"queues", "log_partitions", "log_segments", "log_txns"} {
			require.Equal(t, int64(0), enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen."+table), "rows in "+table)
		}
	})
	t.Run("only the partition row is deleted", func(t *testing.T) {
		r := enginetest.NewRace(t, "SELECT queen.push_many_v1('q', ARRAY['1','2']::json[], '{p,r}')")
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, "DELETE FROM queen.log_partitions")
		r.Blocked(r.B, "SELECT queen.log_push_v1('{q,q}', '{p,r}', '{1,1}', '{1,2}')")
		r.A.Exec(t, enginetest.Commit)
		r.Fails(r.B, "40001")
		r.Wants(r.B, enginetest.PushNext, int64(0))
		r.Check()
	})
}

// A push uses no subtransactions: all its rows carry the top-level transaction id, whatever its size.
func TestLargePushUsesOneTransactionID(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT queen.log_push_v1('{q,q}', '{p,r}', '{5000,5000}', ARRAY(SELECT '1' FROM generate_series(1, 10000)),
		ARRAY(SELECT md5((i % 4000)::text) FROM generate_series(1, 10000) i))`)
	r.A.Exec(t, "SELECT pg_current_xact_id()::text")
	own := r.A.Rows()[0][0]
	r.A.Exec(t, enginetest.Commit)
	// Partition r is new. Only its creation runs under a savepoint.
	require.Equal(t, []string{own.(string)}, enginetest.Column[string](t, r.DB, "SELECT DISTINCT xmin::text FROM queen.log_segments WHERE base_offset > 0 UNION SELECT DISTINCT xmin::text FROM queen.log_txns WHERE base_offset > 0"))
	r.Check()
}

// A reader that pops and acks as fast as it can receives every message once, in offset order, while transactions of
// pushers overlap.
func TestReaderNeverPassesAnOpenPush(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext)
	const pushers, rounds = 8, 25
	var got []int64
	enginetest.Together(t, r.DB, pushers+1, 1, func(conn *pgx.Conn, client, _ int) error {
		ctx := context.Background()
		if client < pushers {
			for i := range rounds {
				err := pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
					for range 1 + i%2 {
						if _, err := tx.Exec(ctx, enginetest.PushNext); err != nil {
							return err
						}
					}
					return nil
				})
				if err != nil {
					return err
				}
			}
			return nil
		}
		want := 1 + pushers*(rounds+rounds/2)
		for deadline := time.Now().Add(2 * time.Minute); len(got) < want && time.Now().Before(deadline); {
			rows, err := conn.Query(ctx, `SELECT "offset" FROM queen.pop_v1('q', 100, 'g', 'p', p_auto_ack => true)`)
			if err != nil {
				return err
			}
			more, err := pgx.CollectRows(rows, pgx.RowTo[int64])
			if err != nil {
				return err
			}
			got = append(got, more...)
		}
		return nil
	}, nil)
	require.Len(t, got, 1+pushers*(rounds+rounds/2))
	for i, offset := range got {
		require.Equal(t, int64(i), offset, "nothing is skipped, nothing comes twice")
	}
	r.Check()
}

// Once a push has been abandoned, it has either committed or never will.
func TestPushAgainstItsAbandonment(t *testing.T) {
	t.Parallel()
	const push = `SELECT queen.log_push_v1('{q}', '{p}', '{1}', '{1}', p_call_id => 7)`
	const abandon = `SELECT queen.log_abandon_push_v1(7)`
	const stored = `SELECT count(*) FROM queen.log_segments`
	t.Run("the push is first", func(t *testing.T) {
		r := enginetest.NewRace(t)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, push)
		r.Blocked(r.B, abandon)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Wants(r.B, stored, int64(1))
	})
	t.Run("the abandonment is first", func(t *testing.T) {
		r := enginetest.NewRace(t)
		r.B.Exec(t, enginetest.Begin)
		for _, step := range []string{abandon, enginetest.Commit} {
			r.B.Exec(t, step)
			r.A.Go(push)
			r.Fails(r.A, "QN503")
		}
		r.Wants(r.B, stored, int64(0))
	})
}

package races

import (
	"fmt"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	redriveAll   = `SELECT result FROM queen.redrive_dead_letters_step_v1()`
	deleteDead   = `SELECT queen.delete_dead_letters_v1('q')`
	purgeDead    = `SELECT worked FROM queen.log_purge_dead_letters_step_v1(1000, clock_timestamp() + interval '1 day')`
	allowPurge   = `UPDATE queen.queues SET dead_letter_retention_seconds = 1`
	stillDead    = `SELECT transaction_id FROM queen.log_dlq ORDER BY failed_at`
	replayedFrom = `SELECT count(*) FROM queen.log_segments s, unnest(s.transaction_ids) i WHERE i LIKE 'dlq:%'`
)

// newDeadRace is a race over three dead letters m0, m1 and m2 of group g.
func newDeadRace(t *testing.T) enginetest.Race {
	t.Helper()
	return enginetest.NewRace(t, `SELECT queen.push_many_v1('q', ARRAY['0','1','2']::json[], '{p}', '{m0,m1,m2}')`,
		killNext, killNext, killNext)
}

const killNext = `
	DO $$ DECLARE r record; BEGIN
		SELECT * INTO r FROM queen.pop_v1('q', 1, 'g', 'p', p_subscription_mode => 'all');
		PERFORM queen.ack_v1(r.partition_id, ARRAY[r.transaction_id], r.lease_id, 'g', 'dlq', 'why');
	END $$`

// replay is the statement that moves the dead letter of a message.
func replay(r enginetest.Race, txn string) string {
	r.T.Helper()
	return fmt.Sprintf(`SELECT result FROM queen.replay_dead_letter_v1('%s')`, enginetest.Scalar[uuid.UUID](r.T, r.DB, `SELECT id FROM queen.log_dlq WHERE transaction_id = $1`, txn))
}

// wantsDeadLetters asserts the remaining dead letters, the number replayed and the invariants.
func wantsDeadLetters(r enginetest.Race, moved int64, dead ...string) {
	r.T.Helper()
	require.Equal(r.T, moved, enginetest.Scalar[int64](r.T, r.DB, replayedFrom))
	if dead == nil {
		dead = []string{}
	}
	require.Equal(r.T, dead, enginetest.Column[string](r.T, r.DB, stillDead))
	r.Check()
}

// A dead letter is moved at most once, whatever calls run concurrently.
func TestReplayAgainstReplay(t *testing.T) {
	t.Parallel()
	for end, want := range map[string]string{enginetest.Commit: "gone", enginetest.RollBack: "moved"} {
		t.Run(end, func(t *testing.T) {
			r := newDeadRace(t)
			again := replay(r, "m1")
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, again, "moved")
			r.Blocked(r.B, again)
			r.A.Exec(t, end)
			r.Done(r.B)
			r.Got(r.B, want)
			wantsDeadLetters(r, 1, "m0", "m2")
		})
	}
	t.Run("to two places", func(t *testing.T) {
		r := newDeadRace(t)
		id := enginetest.Scalar[uuid.UUID](t, r.DB, `SELECT id FROM queen.log_dlq WHERE transaction_id = 'm1'`)
		to := func(queue string) string {
			return fmt.Sprintf(`SELECT result FROM queen.replay_dead_letter_v1('%s', '%s')`, id, queue)
		}
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, to("x"), "moved")
		r.Blocked(r.B, to("y"))
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, "gone")
		wantsDeadLetters(r, 1, "m0", "m2")
	})
}

func TestRedriveAgainstRedrive(t *testing.T) {
	t.Parallel()
	for end, want := range map[string][]any{enginetest.Commit: {}, enginetest.RollBack: {"moved", "moved", "moved"}} {
		t.Run(end, func(t *testing.T) {
			r := newDeadRace(t)
			one := replay(r, "m1")
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, redriveAll, "moved", "moved", "moved")
			r.Wants(r.B, redriveAll, "busy", "busy", "busy")
			r.Blocked(r.B, one)
			r.A.Exec(t, end)
			r.Done(r.B)
			if end == enginetest.Commit {
				r.Got(r.B, "gone")
			} else {
				r.Got(r.B, "moved")
				want = want[1:]
			}
			r.Wants(r.B, redriveAll, want...)
			wantsDeadLetters(r, 3)
		})
	}
	t.Run("against a replay to another place", func(t *testing.T) {
		r := newDeadRace(t)
		id := enginetest.Scalar[uuid.UUID](t, r.DB, `SELECT id FROM queen.log_dlq WHERE transaction_id = 'm1'`)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, fmt.Sprintf(`SELECT result FROM queen.replay_dead_letter_v1('%s', 'x')`, id), "moved")
		r.Wants(r.B, redriveAll, "moved", "busy", "busy")
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, redriveAll, "moved")
		wantsDeadLetters(r, 3)
	})
	t.Run("against a push that idles", func(t *testing.T) {
		r := newDeadRace(t)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enginetest.PushNext)
		r.Wants(r.B, redriveAll, "busy", "busy", "busy")
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, redriveAll, "moved", "moved", "moved")
		require.Equal(t, []int64{4, 5, 6}, enginetest.Column[int64](t, r.DB, `SELECT r."offset" FROM queen.read_v1('q', 'p', 4) r`), "appended after the earlier push")
		wantsDeadLetters(r, 3)
	})
}

func TestReplayAgainstDelete(t *testing.T) {
	t.Parallel()
	for end, want := range map[string]struct {
		deleted int32
		moved   int64
	}{enginetest.Commit: {2, 1}, enginetest.RollBack: {3, 0}} {
		t.Run("replay first, "+end, func(t *testing.T) {
			r := newDeadRace(t)
			one := replay(r, "m1")
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, one)
			r.Blocked(r.B, deleteDead)
			r.A.Exec(t, end)
			r.Done(r.B)
			r.Got(r.B, want.deleted)
			wantsDeadLetters(r, want.moved)
		})
		t.Run("delete first, "+end, func(t *testing.T) {
			r := newDeadRace(t)
			one := replay(r, "m1")
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, deleteDead, int32(3))
			r.Wants(r.B, redriveAll, "busy", "busy", "busy")
			r.Blocked(r.B, one)
			r.A.Exec(t, end)
			r.Done(r.B)
			if end == enginetest.Commit {
				r.Got(r.B, "gone")
				wantsDeadLetters(r, 0)
			} else {
				r.Got(r.B, "moved")
				wantsDeadLetters(r, 1, "m0", "m2")
			}
		})
	}
}

// Deleting a queue deletes its dead letters, and a replay never recreates the queue.
func TestReplayAgainstQueueDelete(t *testing.T) {
	t.Parallel()
	t.Run("delete first", func(t *testing.T) {
		r := newDeadRace(t)
		one := replay(r, "m1")
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enginetest.DeleteQ)
		r.Wants(r.B, redriveAll, "busy", "busy", "busy")
		r.Blocked(r.B, one)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, "gone")
		require.Zero(t, enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.queues"))
		wantsDeadLetters(r, 0)
	})
	t.Run("delete first, to another partition", func(t *testing.T) {
		r := newDeadRace(t)
		id := enginetest.Scalar[uuid.UUID](t, r.DB, `SELECT id FROM queen.log_dlq WHERE transaction_id = 'm1'`)
		to := fmt.Sprintf(`SELECT result FROM queen.replay_dead_letter_v1('%s', NULL, 'side')`, id)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enginetest.DeleteQ)
		r.Blocked(r.B, to)
		r.A.Exec(t, enginetest.Commit)
		r.Fails(r.B, "40001")
		r.Wants(r.B, to, "gone")
		require.Zero(t, enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.queues"))
		wantsDeadLetters(r, 0)
	})
	t.Run("replay first", func(t *testing.T) {
		r := newDeadRace(t)
		one := replay(r, "m1")
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, one, "moved")
		r.B.Exec(t, enginetest.DeleteQ)
		r.A.Exec(t, enginetest.Commit)
		r.Exec(enginetest.ReclaimAll)
		require.Zero(t, enginetest.Scalar[int64](t, r.DB, `SELECT (SELECT count(*) FROM queen.log_dlq) + (SELECT count(*) FROM queen.log_segments) + (SELECT count(*) FROM queen.queues)`))
	})
	t.Run("the destination is deleted", func(t *testing.T) {
		r := newDeadRace(t)
		r.Exec(`SELECT queen.push_v1('x', '1', 'p')`)
		id := enginetest.Scalar[uuid.UUID](t, r.DB, `SELECT id FROM queen.log_dlq WHERE transaction_id = 'm1'`)
		to := fmt.Sprintf(`SELECT result FROM queen.replay_dead_letter_v1('%s', 'x')`, id)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, `SELECT queen.delete_queue_v1('x'), (SELECT worked FROM queen.log_reclaim_step_v1(10000))`)
		r.Blocked(r.B, to)
		r.A.Exec(t, enginetest.Commit)
		r.Fails(r.B, "40001")
		require.Len(t, enginetest.Column[string](t, r.DB, stillDead), 3, "the dead letter is kept")
		r.Wants(r.B, to, "moved")
		wantsDeadLetters(r, 1, "m0", "m2")
	})
}

// Deleting the dead letters of a message blocks no consumer and removes only committed rows.
func TestMessageDeleteAgainstConsumers(t *testing.T) {
	r := enginetest.NewRace(t, `SELECT queen.push_many_v1('q', ARRAY['0','1','2']::json[], '{p}', '{m0,m1,m2}')`, killNext)
	del := func(txn string) string {
		return fmt.Sprintf(`SELECT queen.delete_message_v1('%s', '%s')`, r.PartitionID(), txn)
	}
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, del("m0"), int32(1))
	r.Wants(r.B, `SELECT transaction_id FROM queen.pop_v1('q', 1, 'g', 'p')`, "m1")
	r.A.Exec(t, enginetest.Commit)

	// The ack that dead-letters m1 has not committed, so there is nothing to delete yet.
	lease := enginetest.Scalar[string](t, r.DB, "SELECT worker_id FROM queen.log_consumers")
	r.B.Exec(t, enginetest.Begin)
	r.Wants(r.B, fmt.Sprintf(`SELECT a.dlq FROM queen.ack_v1('%s', '{m1}', '%s', 'g', 'dlq') a`, r.PartitionID(), lease), true)
	r.Wants(r.A, del("m1"), int32(0))
	r.B.Exec(t, enginetest.Commit)
	r.Wants(r.A, stillDead, "m1")
	r.Wants(r.A, del("m1"), int32(1))
	r.Wants(r.A, `SELECT transaction_id FROM queen.pop_v1('q', 9, 'new', 'p', p_subscription_mode => 'all')`, "m0", "m1", "m2")
	r.Check()
}

func TestPurgeAgainstReplay(t *testing.T) {
	t.Parallel()
	for end, want := range map[string]int32{enginetest.Commit: 0, enginetest.RollBack: 1} {
		t.Run(end, func(t *testing.T) {
			r := newDeadRace(t)
			r.Exec(allowPurge)
			one := replay(r, "m1")
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, one, "moved")
			r.Wants(r.B, purgeDead, int32(2))
			r.A.Exec(t, end)
			r.Wants(r.B, purgeDead, want)
			require.Equal(t, int64(2+want), enginetest.Scalar[int64](t, r.DB, "SELECT removed FROM queen.dead_letter_removals"))
			wantsDeadLetters(r, int64(1-want))
		})
	}
	t.Run("two purges", func(t *testing.T) {
		r := newDeadRace(t)
		r.Exec(allowPurge)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, purgeDead, int32(3))
		r.Wants(r.B, purgeDead, int32(0))
		r.A.Exec(t, enginetest.Commit)
		require.Equal(t, int64(3), enginetest.Scalar[int64](t, r.DB, "SELECT removed FROM queen.dead_letter_removals"))
	})
	t.Run("advisory lock 737001 pauses the purge", func(t *testing.T) {
		r := newDeadRace(t)
		r.Exec(allowPurge)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, "SELECT pg_advisory_xact_lock(737001)")
		r.Wants(r.B, purgeDead, int32(0))
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, purgeDead, int32(3))
	})
}

// A backend that dies between the push and the delete has done neither.
//
//test:slow
func TestKilledReplayChangesNothing(t *testing.T) {
	t.Parallel()
	for _, table := range []string{"log_segments", "log_txns", "log_dlq"} {
		for name, sql := range map[string]string{"replay": "", "redrive": redriveAll} {
			t.Run(table+" "+name, func(t *testing.T) {
				r := newDeadRace(t)
				if sql == "" {
					sql = replay(r, "m1")
				}
				r.A.Exec(t, enginetest.Begin)
				r.A.Exec(t, "LOCK TABLE queen."+table+" IN EXCLUSIVE MODE") // reads pass, writes wait
				r.Blocked(r.B, sql)
				enginetest.Terminate(t, r.DB.Pool, r.B.PID())
				require.Error(t, r.B.Wait(t))
				r.A.Exec(t, enginetest.RollBack)
				wantsDeadLetters(r, 0, "m0", "m1", "m2")
				r.Wants(r.A, redriveAll, "moved", "moved", "moved")
				wantsDeadLetters(r, 3)
			})
		}
	}
}

// Redrives, replays, deletes, purges and failing consumers run concurrently.
//
//test:slow
func TestDeadLettersUnderStress(t *testing.T) {
	t.Parallel()
	seed := enginetest.TestSeed(t)
	db := dbtest.Reused(t)
	ctx := t.Context()
	for p := range 4 {
		for q := range 2 {
			_, err := db.Pool.Exec(ctx, `SELECT queen.push_many_v1($1, (SELECT array_agg(to_json(n)) FROM generate_series(1, 50) n), ARRAY[$2])`, fmt.Sprintf("q%d", q), fmt.Sprintf("p%d", p))
			require.NoError(t, err)
		}
	}
	giveUp := `DO $$ DECLARE r record; BEGIN
		FOR r IN SELECT * FROM queen.pop_v1('q' || (random() * 1)::int, 1, 'g', p_max_partitions => 4, p_subscription_mode => 'all') LOOP
			PERFORM queen.ack_v1(r.partition_id, ARRAY[r.transaction_id], r.lease_id, 'g', 'dlq');
		END LOOP;
	END $$`
	oneOf := `SELECT r.result FROM (SELECT id FROM queen.log_dlq ORDER BY random() LIMIT 1) d, queen.replay_dead_letter_v1(d.id, CASE WHEN random() < 0.3 THEN 'q0' END) r`
	purge := `SELECT queen.delete_message_v1(d.partition_id, d.transaction_id) FROM queen.log_dlq d ORDER BY random() LIMIT 1`
	statements := []string{giveUp, giveUp, redriveAll, redriveAll, oneOf, oneOf, purge, `SELECT queen.delete_dead_letters_v1('q1', NULL, 5)`}
	seeded := make([]bool, len(statements))
	enginetest.RunStress(t, db, len(statements), enginetest.Sized(50, 500), func(conn *pgx.Conn, client int) error {
		if !seeded[client] {
			seeded[client] = true
			if _, err := conn.Exec(ctx, "SELECT setseed($1)", float64((seed+uint64(client))%1000)/1000); err != nil {
				return err
			}
		}
		if _, err := conn.Exec(ctx, statements[client]); enginetest.SQLState(err) != "40001" {
			return err
		}
		return nil
	})
	r := enginetest.Race{T: t, DB: db}
	require.NotZero(t, enginetest.Scalar[int64](t, db, replayedFrom))
	require.Empty(t, enginetest.Column[string](t, db, `SELECT i FROM queen.log_segments s, unnest(s.transaction_ids) i WHERE i LIKE 'dlq:%' GROUP BY i HAVING count(*) > 1`), "none was moved twice")
	require.Empty(t, enginetest.Column[string](t, db, `SELECT i FROM queen.log_segments s, unnest(s.transaction_ids) i JOIN queen.log_dlq d ON i = 'dlq:' || d.id`), "none is both moved and dead")
	r.Check()
}

// run_maintenance_v1 purges expired dead letters without a server.
func TestMaintenancePurgesDeadLetters(t *testing.T) {
	r := newDeadRace(t)
	r.Exec(`UPDATE queen.log_dlq SET failed_at = failed_at - interval '1 hour' WHERE transaction_id <> 'm2'`)
	r.Exec(`CALL queen.run_maintenance_v1()`)
	wantsDeadLetters(r, 0, "m0", "m1", "m2")
	r.Exec(`SELECT queen.configure_queue_v1('q', '{"deadLetterRetentionSeconds": 600}')`)
	r.Exec(`CALL queen.run_maintenance_v1()`)
	wantsDeadLetters(r, 0, "m2")
}

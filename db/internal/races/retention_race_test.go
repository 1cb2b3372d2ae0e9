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

// The steps of the races, all on partition p. What is stored now is older than the cutoff of sweepAll.
const (
	sweepAll  = `SELECT segments FROM queen._retention_step(` + enginetest.PartitionP + `, queen._retention_rules(clock_timestamp() + interval '1 hour'))`
	sweepRead = `SELECT segments FROM queen._retention_step(` + enginetest.PartitionP + `, queen._retention_rules(NULL, clock_timestamp() + interval '1 hour'))`
	sweepOne  = `SELECT segments FROM queen._retention_step(` + enginetest.PartitionP + `, queen._retention_rules(clock_timestamp() + interval '1 hour'), p_max_rows => 1)`
	evictAll  = `SELECT segments FROM queen._retention_step(` + enginetest.PartitionP + `, queen._retention_rules(clock_timestamp() + interval '1 hour'), p_age_rule => 'max_wait_time_eviction')`
	purgeAll  = `SELECT segments FROM queen.log_purge_hashes_step_v1(` + enginetest.PartitionP + `, clock_timestamp() + interval '1 hour')`
	audited   = `SELECT coalesce(sum(messages_deleted), 0)::bigint FROM queen.retention_history`
	logStart  = `SELECT log_start FROM queen.log_partitions WHERE name = 'p'`
	reclaimQ  = `SELECT worked FROM queen.log_reclaim_step_v1()`
	popNone   = `SELECT "offset" FROM queen.pop_v1('q', 100, 'g', 'none')`
)

// A sweep and a push wait for each other's lock and then see what the other did.
func TestSweepAgainstPush(t *testing.T) {
	t.Parallel()
	for end, next := range map[string]int64{enginetest.Commit: 3, enginetest.RollBack: 3} {
		t.Run("sweep first/"+end, func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PushNext, enginetest.PushNext)
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, sweepAll, int32(3))
			r.Blocked(r.B, enginetest.PushNext)
			r.A.Exec(t, end)
			r.Done(r.B)
			r.Got(r.B, next)
			r.Check()
			want := map[string]int64{enginetest.Commit: 3, enginetest.RollBack: 0}[end]
			require.Equal(t, want, enginetest.Scalar[int64](t, r.DB, audited), "audited if and only if deleted")
			require.Equal(t, want, enginetest.Scalar[int64](t, r.DB, logStart))
		})
	}
	for end, taken := range map[string]int32{enginetest.Commit: 4, enginetest.RollBack: 3} {
		t.Run("push first/"+end, func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PushNext, enginetest.PushNext, enginetest.KeepFresh)
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, enginetest.PushNext, int64(3))
			r.Blocked(r.B, sweepAll)
			r.A.Exec(t, end)
			r.Done(r.B)
			r.Got(r.B, taken) // the boundary is computed under the lock
			r.Wants(r.A, enginetest.PushNext, int64(taken))
			r.Wants(r.B, sweepOne, int32(1))
			r.Check()
		})
	}
	t.Run("hashes", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushWithID, enginetest.PushNext)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, purgeAll, int32(2))
		r.Blocked(r.B, enginetest.PushWithID)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, "queued") // the probe reads txns_start under the lock
		r.Wants(r.A, purgeAll, int32(1))
		r.Check()
	})
	t.Run("a push while rows are deleted", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PushNext, sweepAll)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, `SELECT queen._reclaim_prefix(`+enginetest.PartitionP+`, 1)`)
		r.A.Exec(t, enginetest.RollBack)
		r.Exec(enginetest.PushNext)
		require.EqualValues(t, 3, enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.log_segments"), "nothing is lost by a delete that did not commit")
		r.Wants(r.B, sweepOne, int32(1)) // one hidden row deleted, the new segment hidden
		r.Check()
	})
}

// Neither a pop nor a lease prevents eviction, and neither side waits.
func TestSweepAgainstPopUnderLease(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PushNext, enginetest.PushNext)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, enginetest.PopAll, int64(0), int64(1), int64(2))
	r.Wants(r.B, sweepRead, int32(0)) // nothing is consumed yet
	r.Wants(r.B, evictAll, int32(3))
	r.A.Exec(t, enginetest.Commit)
	r.Wants(r.B, evictAll, int32(0))
	r.Exec(enginetest.PushNext)
	lease := enginetest.Scalar[string](t, r.DB, "SELECT worker_id FROM queen.log_consumers WHERE consumer_group = 'g'")
	r.A.Exec(t, `SELECT success FROM queen.log_ack_upto_v1(ARRAY[`+enginetest.PartitionP+`], '{g}', ARRAY[$1::text], '{2}')`, lease)
	r.Got(r.A, true)
	r.Wants(r.A, enginetest.PopAll, int64(3))
	require.EqualValues(t, 2, r.Cursor(), "it never moves backwards")
	r.Check()
}

// Retention of completed messages reads the cursors under the lock: an ack that commits while the sweep waits counts,
// an uncommitted one does not.
func TestSweepAgainstAck(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PushNext, enginetest.PopAll)
	lease := enginetest.Scalar[string](t, r.DB, "SELECT worker_id FROM queen.log_consumers WHERE consumer_group = 'g'")
	ack := `SELECT success FROM queen.log_ack_upto_v1(ARRAY[` + enginetest.PartitionP + `], '{g}', ARRAY[$1::text], '{0}')`
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, ack, lease)
	r.Wants(r.B, sweepRead, int32(0))
	r.A.Exec(t, enginetest.Commit)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, enginetest.LockPartitionP)
	r.Blocked(r.B, sweepRead)
	r.A.Exec(t, enginetest.Commit)
	r.Done(r.B)
	r.Got(r.B, int32(1))
	r.Check()
}

// Queue deletion and a sweep do not deadlock in either order, even after the step has deleted rows, and all rows are
// removed.
func TestSweepAgainstQueueDelete(t *testing.T) {
	t.Parallel()
	before := []string{enginetest.PushNext, enginetest.PushNext, sweepAll, enginetest.PushNext}
	gone := func(t *testing.T, r enginetest.Race) {
		t.Helper()
		for _, table := range []string{"log_partitions", "log_segments", "log_txns", "log_consumers"} {
			require.Zero(t, enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen."+table), table)
		}
	}
	t.Run("step first", func(t *testing.T) {
		r := enginetest.NewRace(t, before...)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, sweepAll, int32(1)) // deletes two rows, hides one
		r.B.Exec(t, enginetest.DeleteQ)
		r.Wants(r.B, reclaimQ, int32(0)) // locked
		r.A.Exec(t, enginetest.Commit)
		r.B.Exec(t, reclaimQ)
		gone(t, r)
		require.LessOrEqual(t, int64(3), enginetest.Scalar[int64](t, r.DB, audited), "the audit outlives the queue")
	})
	t.Run("delete first", func(t *testing.T) {
		r := enginetest.NewRace(t, before...)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enginetest.DeleteQ)
		r.A.Exec(t, reclaimQ)
		r.Blocked(r.B, sweepAll)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, int32(0)) // a deleted partition is not an error
		gone(t, r)
	})
	t.Run("rows deleted, the partition held", func(t *testing.T) {
		r := enginetest.NewRace(t, before...)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enginetest.LockPartitionP)
		r.B.Exec(t, enginetest.Begin)
		r.Wants(r.B, sweepAll, int32(0)) // it deleted rows, and does not wait for the partition
		r.Blocked(r.A, `DELETE FROM queen.log_partitions WHERE name = 'p'`)
		r.B.Exec(t, enginetest.Commit)
		r.Done(r.A)
		r.A.Exec(t, enginetest.Commit)
		gone(t, r)
	})
}

// With concurrent sweepers the audit total equals what was deleted. Advisory lock 737001 pauses all of them.
func TestTwoSweepersOnOnePartition(t *testing.T) {
	t.Parallel()
	t.Run("stepped", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PushNext, enginetest.PushNext)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, sweepAll, int32(3))
		r.Blocked(r.B, sweepAll)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, int32(0))
		r.Wants(r.B, sweepAll, int32(0))
		require.EqualValues(t, 3, enginetest.Scalar[int64](t, r.DB, audited))
		r.Check()
	})
	t.Run("stopped", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PushNext)
		r.A.Exec(t, "SELECT pg_advisory_lock(737001)")
		r.Wants(r.B, sweepAll, int32(0))
		r.Wants(r.B, evictAll, int32(0))
		r.Wants(r.B, purgeAll, int32(0))
		r.A.Exec(t, "SELECT pg_advisory_unlock(737001)")
		r.Wants(r.B, sweepAll, int32(2))
		r.Check()
	})
	t.Run("together", func(t *testing.T) {
		r := enginetest.NewRace(t)
		pushed := int64(0)
		enginetest.Together(t, r.DB, 4, 12, func(conn *pgx.Conn, client, round int) error {
			if client == 0 || round == 0 {
				_, err := conn.Exec(context.Background(), "SELECT queen.push_v1('q', '1', 'p') FROM generate_series(1, 5)")
				return err
			}
			for range 3 {
				if _, err := conn.Exec(context.Background(), `SELECT queen._retention_step(`+enginetest.PartitionP+`, queen._retention_rules(clock_timestamp() + interval '1 hour'), p_max_rows => 2)`); err != nil {
					return err
				}
			}
			_, err := conn.Exec(context.Background(), purgeAll)
			return err
		}, func(round int) {
			pushed += map[bool]int64{true: 20, false: 5}[round == 0]
			require.Equal(t, enginetest.Scalar[int64](t, r.DB, logStart), enginetest.Scalar[int64](t, r.DB, audited), "the audit total equals the log start")
			require.Equal(t, pushed-1, enginetest.Scalar[int64](t, r.DB, "SELECT head_offset FROM queen.partition_head WHERE name = 'p'"))
			r.Check()
		})
	})
}

// A step killed at any write changes nothing. The next step continues and deletes nothing twice.
//
//test:slow
func TestStepsKilledAtEveryWrite(t *testing.T) {
	t.Parallel()
	for name, step := range map[string]string{
		"retention": `SELECT * FROM queen._retention_step(` + enginetest.PartitionP + `, queen._retention_rules(clock_timestamp() + interval '1 hour', NULL, NULL, 2), p_max_rows => 2)`,
		"eviction":  `SELECT * FROM queen._retention_step(` + enginetest.PartitionP + `, queen._retention_rules(clock_timestamp() + interval '1 hour'), p_max_rows => 3, p_age_rule => 'max_wait_time_eviction')`,
		"hashes":    `SELECT * FROM queen.log_purge_hashes_step_v1(` + enginetest.PartitionP + `, clock_timestamp() + interval '1 hour', 2)`,
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PushNext, enginetest.PushNext, enginetest.KeepFresh, enginetest.PushNext, enginetest.PushNext)
			r.Exec(gates)
			cuts := 0
			for done := false; !done; {
				cut, last := killAtEveryWrite(r, t, step)
				cuts += cut
				done = last
				r.Check()
			}
			require.Greater(t, cuts, 10, "the step was interrupted")
			require.Zero(t, enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen."+map[bool]string{true: "log_txns", false: "log_segments"}[name == "hashes"]))
			require.Equal(t, map[bool]int64{true: 0, false: 5}[name == "hashes"], enginetest.Scalar[int64](t, r.DB, audited))
			r.Wants(r.A, enginetest.PushNext, int64(5))
			r.Check()
		})
	}
}

// gates blocks the nth write, before or after its statement, on an advisory lock that the test holds.
const gates = `
CREATE SCHEMA cut;
CREATE SEQUENCE cut.hits;
CREATE TABLE cut.stop (at bigint);
INSERT INTO cut.stop VALUES (0);
CREATE FUNCTION cut.gate() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
    IF nextval('cut.hits') = (SELECT s.at FROM cut.stop s) THEN
        PERFORM pg_advisory_xact_lock(4711);
    END IF;
    RETURN NULL;
END $$;
DO $$
DECLARE
    v text;
BEGIN
    FOREACH v IN ARRAY ARRAY['log_segments', 'log_txns', 'log_partitions', 'retention_history'] LOOP
        EXECUTE format('CREATE TRIGGER cut_before BEFORE INSERT OR UPDATE OR DELETE ON queen.%I EXECUTE FUNCTION cut.gate()', v);
        EXECUTE format('CREATE TRIGGER cut_after AFTER INSERT OR UPDATE OR DELETE ON queen.%I EXECUTE FUNCTION cut.gate()', v);
    END LOOP;
END $$`

// logState is everything a step may change.
const logState = `SELECT md5(concat_ws('|',
    (SELECT string_agg(x::text, ',' ORDER BY x.base_offset) FROM queen.log_segments x),
    (SELECT string_agg(x::text, ',' ORDER BY x.base_offset) FROM queen.log_txns x),
    (SELECT string_agg(x::text, ',') FROM queen.log_partitions x),
    (SELECT string_agg(x::text, ',' ORDER BY x.id) FROM queen.retention_history x)))`

// killAtEveryWrite repeats a step, killing its backend at the first write, then the second, and so on until it
// completes. It returns the number of kills and whether the step reported done.
func killAtEveryWrite(r enginetest.Race, t *testing.T, step string) (cuts int, done bool) {
	t.Helper()
	r.A.Exec(t, "SELECT pg_advisory_lock(4711)")
	defer r.A.Exec(t, "SELECT pg_advisory_unlock(4711)")
	for {
		r.Exec("UPDATE cut.stop SET at = $1", cuts+1)
		r.Exec("ALTER SEQUENCE cut.hits RESTART")
		before := enginetest.Scalar[string](t, r.DB, logState)
		victim, err := pgx.Connect(context.Background(), r.DB.DSN)
		require.NoError(t, err)
		pid := int32(victim.PgConn().PID())
		ended := make(chan error, 1)
		go func() {
			err := victim.QueryRow(context.Background(), "SELECT done FROM ("+step+") x").Scan(&done)
			_ = victim.Close(context.Background())
			ended <- err
		}()
		through := stopped(r, t, pid, ended)
		if through {
			return cuts, done
		}
		enginetest.Terminate(t, r.DB.Pool, uint32(pid))
		require.Error(t, <-ended)
		cuts++
		require.Equal(t, before, enginetest.Scalar[string](t, r.DB, logState), "kill %d: the state is unchanged", cuts)
	}
}

// stopped waits until a backend is blocked or its step has succeeded.
func stopped(r enginetest.Race, t *testing.T, pid int32, ended <-chan error) (through bool) {
	t.Helper()
	deadline := time.After(60 * time.Second)
	for {
		select {
		case err := <-ended:
			require.NoError(t, err)
			return true
		case <-deadline:
			require.FailNow(t, "the step neither finished nor blocked", fmt.Sprint(pid))
		case <-time.After(2 * time.Millisecond):
		}
		if enginetest.Scalar[bool](t, r.DB, "SELECT count(*) > 0 FROM pg_locks WHERE pid = $1 AND NOT granted", pid) {
			return false
		}
	}
}

// Recording activity never waits. A group that is active in an open transaction does not count as idle.
func TestActivityOfAGroupInAnOpenTransaction(t *testing.T) {
	t.Parallel()
	const aged = `UPDATE queen.group_activity SET last_active_at = last_active_at - interval '1 hour', leased_until = 'epoch'`
	const sweepIdle = `SELECT segments FROM queen._retention_step(` + enginetest.PartitionP + `, queen._retention_rules(NULL, clock_timestamp() + interval '1 hour',
		p_idle_groups => '{g}', p_idle_before => clock_timestamp() - interval '5 minutes'))`
	before := []string{enginetest.PushNext, enginetest.PushNext, popNone, enginetest.PopAll, enginetest.EndLeases,
		`SELECT queen.pop_v1('q', 100, 'other', 'p', p_auto_ack => true)`, aged}
	t.Run("noted", func(t *testing.T) {
		r := enginetest.NewRace(t, before...)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, popNone)
		r.Wants(r.B, sweepIdle, int32(0)) // locked, so active
		r.B.Exec(t, popNone)              // does not wait
		r.A.Exec(t, enginetest.RollBack)
		require.EqualValues(t, 3, enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.group_activity"), "two groups, plus the row added while one was locked")
		r.Wants(r.B, sweepIdle, int32(0)) // the concurrently recorded activity counts
		r.Exec(aged)
		r.Wants(r.B, sweepIdle, int32(2))
		r.Check()
	})
	t.Run("popped", func(t *testing.T) {
		r := enginetest.NewRace(t, before...)
		r.Exec(`UPDATE queen.group_activity SET last_active_at = clock_timestamp() + interval '1 minute', leased_until = 'infinity'`)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, enginetest.PopAll, int64(0), int64(1))
		r.Exec(`UPDATE queen.group_activity SET last_active_at = clock_timestamp() - interval '1 hour', leased_until = 'epoch'`)
		r.Wants(r.B, sweepIdle, int32(0)) // its cursor is held
		r.A.Exec(t, enginetest.RollBack)
		r.Wants(r.B, sweepIdle, int32(2))
		r.Check()
	})
	t.Run("queue delete", func(t *testing.T) {
		r := enginetest.NewRace(t, before...)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, popNone)
		r.B.Exec(t, enginetest.DeleteQ) // does not wait
		r.B.Exec(t, reclaimQ)
		r.A.Exec(t, popNone)
		r.A.Exec(t, enginetest.Commit)
		r.Exec(`SELECT queen.log_forget_groups_step_v1()`)
		require.Zero(t, enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.group_activity"))
	})
}

// A seek or a deletion removes the rows by which retention knows that the jobs below another group's cursor are unfinished.
func TestRetentionKeepsWaitingJobsWhoseGroupStartsAgain(t *testing.T) {
	for name, restart := range map[string]string{
		"seek":     `SELECT queen.seek_consumer_group_v1('q', 'g', p_timestamp => '2000-01-01Z')`,
		"deletion": `SELECT queen.delete_consumer_group_v1('g', 'q', false)`,
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, defineQ, `SELECT queen.enqueue_v1('q', '1', 'p') FROM generate_series(1, 4)`, completeJobs,
				`SELECT queen.pop_v1('q', 4, 'g', p_subscription_mode => 'all')`)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, restart)
			r.A.Exec(t, `LOCK queen.log_kept_segments`) // stops the step just before it examines the segments
			r.Blocked(r.B, `SELECT (queen._empty_finished(p, now() + '1 day', 100, ROW(0, 0, 0, 0, 0, NULL, true))).frames
				FROM queen.log_partitions p WHERE p.name = 'p'`)
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			r.Wants(r.A, `SELECT count(*) FROM queen.pop_v1('q', 4, 'g')`, int64(4))
		})
	}
}

package workers_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/workers"
)

// keyedJobs returns a script that gives an ordered task one completed job for each of so many keys.
func keyedJobs(task string, keys int) string {
	return fmt.Sprintf(`
		SELECT queen.define_job_queue_v1('%[1]s', '{"ordered": true}');
		SELECT FROM queen.push_many_v1('%[1]s', array_fill('1'::json, '{%[2]d}'), ARRAY(SELECT 'key-' || generate_series(1, %[2]d)));
		SELECT queen.ack_lease_v1(l) FROM (SELECT DISTINCT lease_id FROM queen.pop_v1('%[1]s', %[2]d, p_max_partitions => %[2]d)) m (l);`, task, keys)
}

// twoDaysPass makes everything that is stored older than the default retention of a task.
const twoDaysPass = `
	UPDATE queen.log_segments SET created_at = created_at - interval '48 hours';
	UPDATE queen.log_txns SET created_at = created_at - interval '48 hours';
	UPDATE queen.log_outcomes SET finished_at = finished_at - interval '48 hours';
	UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - interval '48 hours', oldest_txn_at = oldest_txn_at - interval '48 hours',
		last_stamp = last_stamp - interval '48 hours';`

func segmentsOf(task string) string {
	return fmt.Sprintf(`(SELECT count(*) FROM queen.log_segments s JOIN queen.log_partitions p ON p.id = s.partition_id
		JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = '%s')`, task)
}

func number(t *testing.T, d *dbtest.Database, sql string) (n int) {
	t.Helper()
	require.NoError(t, d.Pool.QueryRow(t.Context(), `SELECT (`+sql+`)::integer`).Scan(&n), sql)
	return n
}

// sweepers run one complete round of retention, as a server does and as the procedure does.
var sweepers = map[string]func(*testing.T, *dbtest.Database, workers.RetentionConfig){
	"server": func(t *testing.T, d *dbtest.Database, cfg workers.RetentionConfig) {
		runStep(t, workers.Retention(db.New(d.Pool), cfg, quiet))
	},
	"procedure": func(t *testing.T, d *dbtest.Database, _ workers.RetentionConfig) {
		execScript(t, d.Conn(t), `CALL queen.run_maintenance_v1()`)
	},
}

// Jobs that have a key each are deleted with few transactions and rows of history, whose totals are exact.
func TestJobsOfManyKeysAreDeletedTogether(t *testing.T) {
	t.Parallel()
	for name, sweep := range sweepers {
		t.Run(name, func(t *testing.T) {
			d := dbtest.Reused(t)
			execScript(t, d.Conn(t), keyedJobs("sync", 200)+twoDaysPass)
			sweep(t, d, workers.RetentionConfig{})
			require.Zero(t, number(t, d, `(SELECT count(*) FROM queen.log_segments) + (SELECT count(*) FROM queen.log_txns)
				+ (SELECT count(*) FROM queen.log_outcomes) + (SELECT count(*) FROM queen.verify_v1())`))
			require.Less(t, number(t, d, `SELECT count(DISTINCT xmin::text) FROM queen.log_partitions`), 10)
			require.Less(t, number(t, d, `SELECT count(*) FROM queen.retention_history`), 10)
			for _, total := range []string{"completedRetentionMsgs", "eventCount"} {
				require.Equal(t, 200, number(t, d, `queen.get_retention_series_v1() -> 'totals' ->> '`+total+`'`), total)
			}
		})
	}
}

// A transaction that has enqueued for 50 keys stays open. One round deletes all other jobs, also those of the same task,
// although the held partitions are the oldest and more than a sweep lists. It waits for at most one of them.
//
//test:slow
func TestOpenTransactionDoesNotStopRetention(t *testing.T) {
	t.Parallel()
	for name, sweep := range sweepers {
		for rule, options := range map[string]string{"completed": `{}`, "age": `{"retentionSeconds": 60}`} {
			t.Run(name+"/"+rule, func(t *testing.T) {
				t.Parallel()
				d := dbtest.Reused(t)
				execScript(t, d.Conn(t), keyedJobs("held", 60)+keyedJobs("other", 30)+withOptions("held", options)+withOptions("other", options)+twoDaysPass)
				application := d.Conn(t)
				execScript(t, application, `BEGIN; SELECT FROM queen.push_many_v1('held', array_fill('2'::json, '{50}'),
					ARRAY(SELECT name FROM queen.log_partitions ORDER BY oldest_live_at LIMIT 50))`)
				stopCounting := countWaits(t, d)
				sweep(t, d, workers.RetentionConfig{DueCap: 20, Every: time.Hour})
				require.LessOrEqual(t, stopCounting(), 1)
				require.Zero(t, number(t, d, segmentsOf("other")))
				require.Equal(t, 50, number(t, d, segmentsOf("held")))

				execScript(t, application, `ROLLBACK`)
				sweep(t, d, workers.RetentionConfig{})
				require.Zero(t, number(t, d, segmentsOf("held")))
			})
		}
	}
}

// Compaction likewise waits for at most one of the partitions that an open transaction holds.
//
//test:slow
func TestOpenTransactionDoesNotStopCompaction(t *testing.T) {
	t.Parallel()
	const pushToEach = `SELECT FROM queen.push_many_v1('latest', array_fill('1'::json, '{%[1]d}'), ARRAY(SELECT 'p' || generate_series(1, %[1]d)),
		NULL, array_fill('k'::text, '{%[1]d}'));`
	for name, compact := range map[string]func(*testing.T, *dbtest.Database){
		"server": func(t *testing.T, d *dbtest.Database) {
			runStep(t, workers.Compaction(db.New(d.Pool), time.Hour, quiet))
		},
		"procedure": func(t *testing.T, d *dbtest.Database) { sweepers["procedure"](t, d, workers.RetentionConfig{}) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := dbtest.Reused(t)
			execScript(t, d.Conn(t), withOptions("latest", `{"cleanupPolicy": "compact"}`)+strings.Repeat(fmt.Sprintf(pushToEach, 12), 2))
			application := d.Conn(t)
			execScript(t, application, `BEGIN;`+fmt.Sprintf(pushToEach, 10))
			stopCounting := countWaits(t, d)
			compact(t, d)
			require.LessOrEqual(t, stopCounting(), 1)
			require.Equal(t, 2, number(t, d, `SELECT sum(messages_deleted) FROM queen.retention_history`))
			execScript(t, application, `ROLLBACK`)
		})
	}
}

// countWaits watches for long waits for a lock, until the function that it returns reports how many it has seen.
func countWaits(t *testing.T, d *dbtest.Database) (stop func() int) {
	ctx, cancel := context.WithCancel(t.Context())
	counted := make(chan int)
	go func() {
		waits := map[string]bool{}
		for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
			var began string
			if d.Pool.QueryRow(t.Context(), `SELECT l.waitstart::text FROM pg_locks l JOIN pg_stat_activity a USING (pid)
				WHERE a.datname = current_database() AND l.waitstart < now() - interval '0.6 s'`).Scan(&began) == nil {
				waits[began] = true
			}
		}
		counted <- len(waits)
	}()
	return func() int {
		cancel()
		return <-counted
	}
}

// An application's transaction holds a partition whenever retention looks at it, and commits only when somebody waits
// for it. That partition gets its turn, although another transaction holds 50 others for ever.
//
//test:slow
func TestPartitionThatIsAlwaysLockedIsNotStarved(t *testing.T) {
	t.Parallel()
	for name, sweep := range sweepers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := dbtest.Reused(t)
			execScript(t, d.Conn(t), keyedJobs("held", 50)+keyedJobs("busy", 1)+twoDaysPass+`SELECT queen.push_v1('busy', '2', 'key-1')`)
			open, busy := d.Conn(t), d.Conn(t)
			execScript(t, open, `BEGIN; SELECT FROM queen.push_many_v1('held', array_fill('2'::json, '{50}'), ARRAY(SELECT 'key-' || generate_series(1, 50)))`)
			execScript(t, busy, `BEGIN; SELECT queen.push_v1('busy', '3', 'key-1')`)
			committed := make(chan error, 1)
			go func() {
				_, err := busy.Exec(t.Context(), `DO $$ BEGIN
					WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted AND transactionid = pg_current_xact_id()::xid) LOOP
						PERFORM pg_sleep(0.02);
					END LOOP; END $$; COMMIT`)
				committed <- err
			}()
			sweep(t, d, workers.RetentionConfig{})
			require.Equal(t, 1, number(t, d, `SELECT coalesce(sum(messages_deleted), 0) FROM queen.retention_history`))
			require.NoError(t, <-committed)
			execScript(t, open, `ROLLBACK`)
		})
	}
}

// A key in five has a job that is unfinished, beside many other tasks. One round still deletes the jobs of all other keys.
func TestUnfinishedJobsDoNotSlowTheDeletionOfOthers(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	script := keyedJobs("sync", 1000)
	for i := range 10 {
		script += keyedJobs(fmt.Sprint("task", i), 1)
	}
	execScript(t, d.Conn(t), script+twoDaysPass+`
		UPDATE queen.log_partitions p SET oldest_live_at = oldest_live_at - substr(name, 5)::integer * interval '1 ms';
		UPDATE queen.log_consumers SET committed = -1 WHERE partition_id IN (SELECT id FROM queen.log_partitions WHERE name ~ '[05]$')`)
	sweepers["server"](t, d, workers.RetentionConfig{})
	require.Equal(t, 200, number(t, d, segmentsOf("sync")))
}

// A step that deletes hidden rows while a push holds the partition cannot record that. A later sweep does, so that the
// partition does not count as unreclaimed for ever.
func TestProgressIsRecordedAfterALock(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	const step = `SELECT FROM queen.log_partitions p, queen._retention_step(p.id, queen._retention_rules(clock_timestamp()))`
	conn, application := d.Conn(t), d.Conn(t)
	execScript(t, conn, `SELECT queen.push_v1('q', '1');`+step)
	execScript(t, application, `BEGIN; SELECT queen.push_v1('q', '2')`)
	execScript(t, conn, step)
	execScript(t, application, `COMMIT`)
	sweepers["server"](t, d, workers.RetentionConfig{})
	require.Zero(t, number(t, d, `SELECT count(*) FROM queen.log_partitions WHERE reclaimed_to < log_start`))
}

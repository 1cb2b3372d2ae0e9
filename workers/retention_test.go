package workers_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/workers"
)

// logBuffer collects log output and is safe for concurrent use.
type logBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *logBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// aged fills queues with single-message segments and backdates them by an hour.
func aged(t *testing.T, d *dbtest.Database, segments int, queues ...string) {
	t.Helper()
	for _, queue := range queues {
		for _, sql := range []string{
			`SELECT queen.configure_queue_v1($1, '{"retentionEnabled": true, "retentionSeconds": 60}')`,
			fmt.Sprintf(`DO $$ BEGIN FOR i IN 1..%d LOOP PERFORM queen.push_v1('%s', '1', 'p' || i %% 3); END LOOP; END $$`, segments, queue),
		} {
			args := []any{}
			if sql[0] == 'S' {
				args = append(args, queue)
			}
			_, err := d.Pool.Exec(t.Context(), sql, args...)
			require.NoError(t, err, sql)
		}
	}
	for _, sql := range []string{
		`UPDATE queen.log_segments SET created_at = created_at - interval '1 hour'`,
		`UPDATE queen.log_txns SET created_at = created_at - interval '2 hours'`,
		`UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - interval '1 hour', oldest_txn_at = oldest_txn_at - interval '2 hours'`,
	} {
		_, err := d.Pool.Exec(t.Context(), sql)
		require.NoError(t, err, sql)
	}
}

// The loop deletes expired segments and hash rows and logs a summary. A locked partition does not block the others and
// is swept later.
//
//test:slow
func TestRetentionLoop(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	aged(t, d, 9, "a", "b")
	held := d.Conn(t)
	_, err := held.Exec(t.Context(), `BEGIN`)
	require.NoError(t, err)
	_, err = held.Exec(t.Context(), `SELECT FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'a' AND p.name = 'p1' FOR NO KEY UPDATE OF p`)
	require.NoError(t, err)
	var out logBuffer
	pool := d.Pool
	loop := workers.Retention(db.New(pool), workers.RetentionConfig{BatchSize: 2, Parallelism: 4}, slog.New(slog.NewTextHandler(&out, nil)))
	loop.Every, loop.Jitter = 50*time.Millisecond, 0
	stop := workers.Start(t.Context(), loop)
	defer stop()
	poll(t, d, `SELECT count(*) = 3 FROM queen.log_segments`)
	require.Eventually(t, func() bool {
		return bytes.Contains([]byte(out.String()), []byte("locked=2 failed=0"))
	}, 30*time.Second, 10*time.Millisecond, "its segments and its hash rows")
	_, err = held.Exec(context.Background(), `ROLLBACK`)
	require.NoError(t, err)
	_, err = d.Pool.Exec(t.Context(), `UPDATE queen.maintenance_leases SET next_due_at = clock_timestamp() WHERE task = 'retention'`)
	require.NoError(t, err)
	poll(t, d, `SELECT (SELECT count(*) FROM queen.log_segments) + (SELECT count(*) FROM queen.log_txns) = 0`)
	poll(t, d, `SELECT sum(messages_deleted) = 18 AND sum(rows_deleted) = 18 AND bool_and(retention_type = 'retention') FROM queen.retention_history`)
	require.Contains(t, out.String(), `msg="retention swept" queues=2 segments_deleted=15 `)
	poll(t, d, `SELECT runs > 0 FROM queen.maintenance_leases WHERE task = 'partition_cleanup'`)
}

// A restarted server sweeps immediately. It deletes expired messages but never recent ones, whatever the partition's
// oldest_live_at.
func TestRetentionAfterARestart(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	exec := func(sql string) error {
		_, err := d.Pool.Exec(t.Context(), sql)
		return err
	}
	for _, sql := range []string{
		`SELECT queen.configure_queue_v1('q', '{"retentionEnabled": true, "retentionSeconds": 3600, "maxWaitTimeSeconds": 3600}')`,
		`DO $$ BEGIN FOR i IN 1..3 LOOP PERFORM queen.push_v1('q', '1', 'p'); END LOOP; END $$`,
	} {
		require.NoError(t, exec(sql), sql)
	}
	require.ErrorContains(t, exec(`UPDATE queen.log_segments SET created_at = NULL`), "23502", "no timestamp is missing")
	restart := func() {
		require.NoError(t, exec(`UPDATE queen.maintenance_leases SET next_due_at = clock_timestamp(), runs = 0`))
		stop := workers.Start(t.Context(), workers.Retention(db.New(d.Pool), workers.RetentionConfig{}, quiet))
		defer stop()
		poll(t, d, `SELECT runs > 0 FROM queen.maintenance_leases WHERE task = 'retention'`)
	}
	for _, oldest := range []string{"oldest_live_at", "NULL", "'epoch'", "'-infinity'"} {
		require.NoError(t, exec(`UPDATE queen.log_partitions SET oldest_live_at = `+oldest))
		restart()
		poll(t, d, `SELECT count(*) = 3 FROM queen.log_segments s JOIN queen.log_partitions p ON p.id = s.partition_id AND s.base_offset >= p.log_start`)
	}
	require.NoError(t, exec(`UPDATE queen.log_segments SET created_at = created_at - interval '2 hours' WHERE base_offset < 2`))
	require.NoError(t, exec(`UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - interval '2 hours'`))
	restart()
	poll(t, d, `SELECT sum(messages_deleted) = 2 FROM queen.retention_history`)
}

// pushingQuerier is a Querier that pushes to the queue hot before each step of a single partition.
type pushingQuerier struct {
	db.Querier
	d *dbtest.Database
}

func (p pushingQuerier) SweepStep(ctx context.Context, arg db.SweepStepParams) (db.SweepRow, error) {
	if _, err := p.d.Pool.Exec(ctx, `SELECT queen.push_many_v1('hot', array_fill(i::text::json, '{60}')) FROM generate_series(1, 2) i`); err != nil {
		return db.SweepRow{}, err
	}
	return p.Querier.SweepStep(ctx, arg)
}

// A size-limited partition under constant pushes does not starve other queues, whether steps keep up with the pushes
// (batch size 10) or not (1).
func TestRetentionOfABusyPartition(t *testing.T) {
	t.Parallel()
	for _, batch := range []int{10, 1} {
		d := dbtest.Reused(t)
		_, err := d.Pool.Exec(t.Context(), `SELECT queen.configure_queue_v1('hot', '{"retentionEnabled": true, "retentionMessages": 1}')`)
		require.NoError(t, err)
		for range 3 {
			_, err = d.Pool.Exec(t.Context(), `SELECT queen.push_many_v1('hot', array_fill('1'::json, '{60}'))`)
			require.NoError(t, err)
		}
		aged(t, d, 1, "other")
		_, err = d.Pool.Exec(t.Context(), `SELECT queen.configure_queue_v1('other', '{"maxWaitTimeSeconds": 60}', 'replace')`) // the last phase
		require.NoError(t, err)
		_, err = d.Pool.Exec(t.Context(), `UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - interval '1 day' WHERE name = 'Default'`)
		require.NoError(t, err)
		var out logBuffer
		loop := workers.Retention(pushingQuerier{Querier: db.New(d.Pool), d: d}, workers.RetentionConfig{BatchSize: batch}, slog.New(slog.NewTextHandler(&out, nil)))
		stop := workers.Start(t.Context(), loop)
		poll(t, d, `SELECT count(*) = 1 FROM queen.retention_history WHERE retention_type = 'max_wait_time_eviction'`)
		stop()
	}
}

// An unread message outlasts many sweeps of two servers, and is deleted by the first sweep after it is consumed.
func TestRetentionWaitsForConsumers(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	aged(t, d, 1, "q")
	var lease string
	require.NoError(t, d.Pool.QueryRow(t.Context(), `SELECT m.lease_id
		FROM queen.configure_queue_v1('q', '{"retentionSeconds": 0, "completedRetentionSeconds": 1}'),
			queen.pop_v1('q', 1, 'g', p_subscription_mode => 'all', p_lease_seconds => 600) m`).Scan(&lease))
	first := workers.Retention(db.New(d.Pool), workers.RetentionConfig{}, quiet)
	second := workers.Retention(db.New(d.Pool), workers.RetentionConfig{}, quiet)
	for range 5 {
		runStep(t, first)
		runStep(t, second)
	}
	poll(t, d, `SELECT count(*) = 1 FROM queen.log_segments`)
	_, err := d.Pool.Exec(t.Context(), `SELECT queen.ack_lease_v1($1, 'g')`, lease)
	require.NoError(t, err)
	runStep(t, first)
	poll(t, d, `SELECT count(*) = 0 FROM queen.log_segments`)
}

// The daily check repairs the timestamps that determine when partitions are due.
func TestRetentionWalk(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	aged(t, d, 3, "q")
	_, err := d.Pool.Exec(t.Context(), `UPDATE queen.log_partitions SET oldest_live_at = NULL`)
	require.NoError(t, err)
	var out logBuffer
	stop := workers.Start(t.Context(), workers.RetentionWalk(db.New(d.Pool), 0, slog.New(slog.NewTextHandler(&out, nil))))
	defer stop()
	poll(t, d, `SELECT bool_and(oldest_live_at IS NOT NULL) FROM queen.log_partitions`)
	require.Eventually(t, func() bool { return bytes.Contains([]byte(out.String()), []byte("partitions=3")) }, 30*time.Second, 10*time.Millisecond)
}

// The loop removes the rows of a deleted queue.
func TestReclaimLoop(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	aged(t, d, 3, "q")
	_, err := d.Pool.Exec(t.Context(), `SELECT queen.delete_queue_v1('q')`)
	require.NoError(t, err)
	stop := workers.Start(t.Context(), workers.Reclaim(db.New(d.Pool), quiet))
	defer stop()
	poll(t, d, `SELECT (SELECT count(*) FROM queen.queues) + (SELECT count(*) FROM queen.log_segments) = 0`)
}

// run_maintenance_v1 does the work of the loops, committing after each step. It skips retention while a server holds
// that task.
func TestRunMaintenance(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	aged(t, d, 3, "q", "gone")
	conn := d.Conn(t)
	for _, sql := range []string{
		// A compaction failure does not block the other tasks.
		`SELECT queen.configure_queue_v1('q', '{"cleanupPolicy": "compact,delete"}', 'merge')`,
		`CREATE FUNCTION pg_temp.damaged() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE data_corrupted; END $$`,
		`CREATE TRIGGER damaged BEFORE INSERT ON queen.log_compaction FOR EACH ROW EXECUTE FUNCTION pg_temp.damaged()`,
		`SELECT queen.delete_queue_v1('gone')`, `SELECT queen.log_register_task_v1('retention', 7000)`, `SELECT queen.log_claim_task_v1('retention', 'a server')`,
		`CALL queen.run_maintenance_v1()`,
	} {
		_, err := conn.Exec(t.Context(), sql)
		require.NoError(t, err, sql)
	}
	poll(t, d, `SELECT (SELECT count(*) FROM queen.queues) = 1 AND (SELECT count(*) FROM queen.log_segments) = 3`)
	for _, sql := range []string{`SELECT queen.log_release_task_v1('retention', 1, true)`, `CALL queen.run_maintenance_v1()`} {
		_, err := conn.Exec(t.Context(), sql)
		require.NoError(t, err, sql)
	}
	poll(t, d, `SELECT (SELECT count(*) FROM queen.log_segments) + (SELECT count(*) FROM queen.log_txns) = 0`)
	poll(t, d, `SELECT runs = 2 AND period_ms = 7000 AND lease_until IS NULL FROM queen.maintenance_leases WHERE task = 'retention'`)
}

package workers_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/workers"
)

// idleQueue creates the queue big with 2,000 partitions. Each has one message from yesterday, which group g has
// consumed. The long refresh interval keeps the safety recount of unchanged queues out of the test.
const idleQueue = `
	SELECT queen.configure_queue_v1('big'), queen.log_register_task_v1('stats_refresh', 3600000);
	INSERT INTO queen.log_partitions (queue_id, name, last_offset, last_cum, txns_start, txns_reclaimed_to,
		last_write_at, last_stamp, oldest_live_at)
	SELECT q.id, 'p' || i, 0, 1, 1, 1, t, t, t
	FROM queen.queues q, generate_series(1, 2000) i, LATERAL (SELECT now() - interval '1 day' + i * interval '1 s') x (t);
	INSERT INTO queen.log_segments (partition_id, base_offset, end_offset, created_at, id_base, frames, bytes, orig_bytes,
		cum_bytes, payloads)
	SELECT id, 0, 0, last_stamp, queen._draw_id_base(last_stamp), 1, 1, 1, 1, '{1}' FROM queen.log_partitions;
	INSERT INTO queen.log_consumers (partition_id, consumer_group, committed) SELECT id, 'g', 0 FROM queen.log_partitions;
	INSERT INTO queen.consumer_groups_metadata (consumer_group, queue_id, subscription_mode, subscription_timestamp)
	SELECT 'g', id, 'all', 'epoch' FROM queen.queues;
	INSERT INTO queen.group_activity (queue_id, consumer_group, slot, last_active_at, leased_until)
	SELECT id, 'g', 1, now() - interval '1 hour', now() - interval '1 hour' FROM queen.queues;`

const (
	unreadBacklog  = `UPDATE queen.log_consumers SET committed = -1;`
	oldDeadLetters = `INSERT INTO queen.log_dlq (partition_id, consumer_group, "offset", message_id, transaction_id, failed_at, queue_id)
		SELECT id, 'g', 0, id, id, last_write_at, queue_id FROM queen.log_partitions;`
	busyNeighbor = `SELECT queen.push_v1('small', '1', 'p', NULL, 'k'), queen.pop_v1('small', 1, 'g', p_auto_ack => true);`
)

const frequentTasksDue = `UPDATE queen.maintenance_leases SET next_due_at = clock_timestamp() WHERE task <> 'retention_watermark'`

func withOptions(queue, options string) string {
	return fmt.Sprintf(`SELECT queen.configure_queue_v1('%s', '%s');`, queue, options)
}

// idleShapes change the idle queue, or add others beside it.
var idleShapes = map[string]string{
	"consumed":                     ``,
	"consumed, with a waiting pop": `UPDATE queen.group_activity SET last_active_at = now() + interval '1 hour';`,
	"unread":                       unreadBacklog,
	"age limits":                   withOptions("big", `{"retentionEnabled": true, "retentionSeconds": 604800, "maxWaitTimeSeconds": 604800}`),
	"size limits":                  withOptions("big", `{"retentionEnabled": true, "retentionMessages": 5, "retentionBytes": 5000}`),
	"unread, completed rule":       unreadBacklog + withOptions("big", `{"retentionEnabled": true, "completedRetentionSeconds": 60}`),
	"dead letter lifetime":         withOptions("big", `{"deadLetterRetentionSeconds": 60}`),
	"old dead letters":             oldDeadLetters + withOptions("small", `{"deadLetterRetentionSeconds": 60}`),
	"beside a busy queue":          busyNeighbor,
	"beside a compacted queue":     withOptions("small", `{"cleanupPolicy": "compact"}`) + busyNeighbor,
	"compacted, with new keys":     withOptions("big", `{"cleanupPolicy": "compact"}`) + `INSERT INTO queen.log_compaction (partition_id, keyed_to) SELECT id, 1 FROM queen.log_partitions WHERE name <> 'p1';`,
	"compacted, with empty log": withOptions("big", `{"cleanupPolicy": "compact"}`) + `INSERT INTO queen.log_compaction (partition_id, keyed_to) SELECT id, 1 FROM queen.log_partitions WHERE name <> 'p1';
		UPDATE queen.log_partitions SET log_start = 1, oldest_live_at = NULL WHERE name = 'p1';`,
}

// Once maintenance has seen an idle queue, it does not read its partitions, cursors, segments or dead letters again,
// whether a server runs it or run_maintenance_v1, and whatever the planner's statistics are.
//
//test:slow
func TestIdleMaintenanceReadsNoPartitions(t *testing.T) {
	t.Parallel()
	for name, shape := range idleShapes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			conn := dbtest.New(t).Conn(t)
			execScript(t, conn, idleQueue+shape+`UPDATE queen.queue_changes SET changed_at = changed_at - interval '1 minute'`)
			for range 3 {
				runLoops(t, conn)
			}
			execScript(t, conn, `CALL queen.run_maintenance_v1()`) // includes the daily check of all watermarks
			for _, statistics := range []string{`SELECT`, `VACUUM ANALYZE`} {
				execScript(t, conn, statistics)
				require.Less(t, partitionRowsRead(t, conn, func() { runLoops(t, conn) }), 200, "the loops after %s", statistics)
				require.Less(t, partitionRowsRead(t, conn, func() {
					execScript(t, conn, frequentTasksDue)
					execScript(t, conn, `CALL queen.run_maintenance_v1()`)
				}), 200, "run_maintenance_v1 after %s", statistics)
			}
		})
	}
}

// The scan watermark of a feed's group advances once no older transaction is open, including those of other tests.
//
//test:slow
func TestIdleFeedReadsNoPartitions(t *testing.T) {
	t.Parallel()
	conn := dbtest.New(t).Conn(t)
	execScript(t, conn, idleQueue+withOptions("topic", `{"numberedPartitions": 2}`)+withOptions("big", `{"feedQueue": "topic"}`)+
		`UPDATE queen.log_consumers SET committed = 0`)
	step := func() {
		execScript(t, conn, `SELECT queen.log_mark_clock_v1()`) // steps that are a second apart record no marks themselves
		execScript(t, conn, `SELECT FROM queen.log_list_feeds_v1() f, queen.log_feed_step_v1(f.queue_id)`)
	}
	for deadline := time.Now().Add(2 * time.Minute); partitionRowsRead(t, conn, step) >= 200; time.Sleep(100 * time.Millisecond) {
		require.True(t, time.Now().Before(deadline), "the step keeps reading the partitions")
	}
}

// Empty partitions that must be kept, here for their dead letters, are examined a batch at a time. The search still
// reaches the one behind them.
func TestCleanupReadsABatchOfKeptPartitions(t *testing.T) {
	t.Parallel()
	d := dbtest.New(t)
	conn := d.Conn(t)
	execScript(t, conn, idleQueue+oldDeadLetters+`
		DELETE FROM queen.log_segments;
		DELETE FROM queen.log_consumers;
		DELETE FROM queen.log_dlq WHERE partition_id = (SELECT id FROM queen.log_partitions WHERE name = 'p150');
		UPDATE queen.log_partitions SET log_start = 1, reclaimed_to = 1, oldest_live_at = NULL,
			last_write_at = last_write_at - interval '40 days', created_at = created_at - interval '40 days'`)
	execScript(t, conn, `VACUUM`)
	loop := workers.Retention(db.New(conn), workers.RetentionConfig{BatchSize: 50}, quiet)
	for range 3 {
		execScript(t, conn, frequentTasksDue)
		require.Less(t, partitionRowsRead(t, conn, func() { runStep(t, loop) }), 1000)
	}
	poll(t, d, `SELECT count(*) = 1999 AND bool_and(name <> 'p150') FROM queen.log_partitions`)
}

// Retention runs between the parts of a long cleanup, which goes on without waiting for its next period.
func TestLongCleanupIsDividedAmongSweeps(t *testing.T) {
	t.Parallel()
	d := dbtest.New(t)
	conn := d.Conn(t)
	execScript(t, conn, withOptions("q", `{}`)+`
		INSERT INTO queen.log_partitions (queue_id, name, last_write_at, created_at)
		SELECT q.id, 'p' || i, '2020-01-01', '2020-01-01' FROM queen.queues q, generate_series(1, 70) i`)
	loop := workers.Retention(db.New(d.Pool), workers.RetentionConfig{BatchSize: 2}, quiet)
	first, err := loop.Step(t.Context())
	require.NoError(t, err)
	require.False(t, first.Done)
	require.Less(t, first.Worked, 70)
	runStep(t, loop)
	poll(t, d, `SELECT count(*) = 0 FROM queen.log_partitions`)
}

// The check of the scan watermarks reads finished partitions, so it does not run in every sweep.
func TestSweepsDoNotRereadThePartitionsBelowAWatermark(t *testing.T) {
	t.Parallel()
	conn := dbtest.New(t).Conn(t)
	execScript(t, conn, idleQueue+`INSERT INTO queen.consumer_watermarks (queue_id, consumer_group, last_empty_scan_at)
		SELECT id, 'g', now() FROM queen.queues`)
	loop := workers.Retention(db.New(conn), workers.RetentionConfig{}, quiet)
	require.Greater(t, partitionRowsRead(t, conn, func() { runStep(t, loop) }), 1000)
	execScript(t, conn, `UPDATE queen.maintenance_leases SET next_due_at = now() + interval '1 hour'`)
	require.Less(t, partitionRowsRead(t, conn, func() { runStep(t, loop) }), 200)
}

// Expired deduplication rows of many partitions are purged in a few transactions, and unexpired ones stay.
func TestHashesOfManyPartitionsArePurgedTogether(t *testing.T) {
	t.Parallel()
	d := dbtest.New(t)
	conn := d.Conn(t)
	execScript(t, conn, `
		SELECT queen.push_v1('q', '1', 'p' || i, 'old') FROM generate_series(1, 200) i;
		SELECT queen.push_v1('q', '1', 'busy', i::text) FROM generate_series(1, 50) i;
		UPDATE queen.log_txns SET created_at = created_at - interval '2 hours';
		UPDATE queen.log_segments SET created_at = created_at - interval '2 hours';
		UPDATE queen.log_partitions SET oldest_txn_at = oldest_txn_at - interval '2 hours', oldest_live_at = oldest_live_at - interval '2 hours';
		SELECT queen.push_v1('q', '1', 'p1', 'new')`)
	runStep(t, workers.Retention(db.New(conn), workers.RetentionConfig{}, quiet))
	poll(t, d, `SELECT count(*) = 1 FROM queen.log_txns`)
	var transactions int
	require.NoError(t, conn.QueryRow(t.Context(), `SELECT count(DISTINCT xmin::text) FROM queen.log_partitions`).Scan(&transactions))
	require.Less(t, transactions, 10)
	poll(t, d, `SELECT mended = 0 FROM queen.log_walk_watermarks_step_v1()`)
	poll(t, d, `SELECT status = 'duplicate' FROM queen.push_v1('q', '1', 'p1', 'new')`)
}

// runLoops runs every frequent loop once, and the queries of a Prometheus scrape.
func runLoops(t *testing.T, conn *pgx.Conn) {
	t.Helper()
	q := db.New(conn)
	execScript(t, conn, frequentTasksDue)
	for _, loop := range []*workers.Loop{
		workers.Settle(q, quiet), workers.Arrivals(q, quiet), workers.DeadLetters(q, quiet), workers.Reclaim(q, quiet), workers.StreamExpiry(q, quiet),
		workers.Compaction(q, time.Second, quiet), workers.Retention(q, workers.RetentionConfig{}, quiet),
		workers.Stats(conn, time.Hour, quiet), workers.RetainedBytes(conn, time.Hour, quiet),
		workers.Timers(q, workers.TimerConfig{}, nil, quiet), workers.KVExpiry(q, time.Second, 1000, quiet),
		workers.KVUsage(q, time.Second, time.Second, 80, quiet), workers.TimeIndex(q, quiet),
	} {
		runStep(t, loop)
	}
	_, err := q.ListLag(t.Context(), 1000)
	require.NoError(t, err)
	_, err = q.ListRetainedBytes(t.Context(), 1000)
	require.NoError(t, err)
}

// runStep runs a loop's step until it is done.
func runStep(t *testing.T, loop *workers.Loop) {
	t.Helper()
	for {
		result, err := loop.Step(t.Context())
		require.NoError(t, err, loop.Name)
		if result.Done {
			return
		}
	}
}

func execScript(t *testing.T, conn *pgx.Conn, sql string) {
	t.Helper()
	_, err := conn.Exec(t.Context(), sql, pgx.QueryExecModeSimpleProtocol)
	require.NoError(t, err, sql)
}

// partitionRowsRead counts the rows and index entries that work reads, through conn, in the tables that grow with the
// number of partitions. Unlike a transaction's own statistics, this spans commits.
func partitionRowsRead(t *testing.T, conn *pgx.Conn, work func()) int {
	t.Helper()
	read := func() (n int) {
		execScript(t, conn, `SELECT pg_stat_force_next_flush()`)
		require.NoError(t, conn.QueryRow(t.Context(), `SELECT sum(pg_stat_get_tuples_returned(oid))::integer FROM pg_class
			WHERE relnamespace = 'queen'::regnamespace AND relname LIKE 'log\_%'`).Scan(&n))
		return n
	}
	before := read()
	work()
	return read() - before
}

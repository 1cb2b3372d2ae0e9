package cost

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// administrativeReads are the functions and views whose cost depends on the number of queues or partitions. The
// refreshes come first, because the others read their results.
var administrativeReads = []string{
	"log_refresh_all_stats_v1()",
	"log_refresh_retained_bytes_v1()",
	"get_queue_v1('q1')",
	"get_queue_deletion_preview_v1('q1')",
	"get_queue_status_v1('q1')",
	"log_queue_depth_v1('q1')",
	"list_queues_v1()",
	"list_stored_queues_v1()",
	"list_namespaces_v1()",
	"list_tasks_v1()",
	"get_overview_v1()",
	"get_status_v1()",
	"get_message_series_v1()",
	"list_consumer_groups_v1()",
	"get_consumer_group_v1('g')",
	"list_lagging_partitions_v1(0)",
	"list_messages_v1()",
	"message_mode_v1()",
	"list_dead_letters_v1()",
	"get_dead_letter_signatures_v1('q1')",
	"partitions_changed_v1('q1')",
	"get_retention_preview_v1('q1')",
	"configure_queue_v1('q1', jsonb_build_object('retentionSeconds', 1), p_dry_run => true)",
	"get_retention_series_v1(p_group_by => 'queue')",
	"get_workload_v1(p_group_by => 'queue')",
	"get_partition_liveness_v1()",
	"get_queue_lag_v1()",
	"get_queue_ops_v1()",
	"get_queue_parked_replicas_v1()",
	"get_worker_metrics_v1()",
	"get_cluster_metrics_v1()",
	"list_lag_v1()",
	"list_restrictions_v1()",
	"list_queue_metrics_v1(3600)", // a run at full size outlasts the default of five minutes
	"list_task_metrics_v1('{1}')",
	"list_task_stats_v1()",
	"list_retained_bytes_v1()",
	"list_queue_stats_v1(p_sort => 'age')",
	"list_group_stats_v1(p_sort => 'lag')",
	"list_group_stats_v1('q1')",
	"list_group_pins_v1('q1')",
	"get_stats_history_v1()",
	"get_stats_history_v1('q1', p_consumer_group => 'g')",
	"list_partitions_v1('q1', 'g', p_sort => 'leased')",
	"list_partitions_v1('q1')",
	"list_partitions_v1('q1', p_sort => 'lag')",
	"list_partitions_v1('q1', 'g', p_sort => 'age')",
	"list_retention_status_v1('q1')",
	"seek_consumer_group_v1('q1', 'g', p_timestamp => 'epoch', p_dry_run => true)",
	"search_messages_v1(p_transaction_id => 'missing')",
	"search_messages_v1(p_text => 'missing')",
	"search_dead_letters_v1('q1')",
	"search_dead_letters_v1(p_signature => 'missing')",
	"summarize_dead_letters_v1()",
	"redrive_dead_letters_step_v1(p_dry_run => true)",
	"queue_status",
	"group_status",
	"partition_status",
	"retention_status",
	"partition_pins",
	"doctor_v1()",
}

// fillQueues creates queues with messages, cursors of group g, dead letters and metrics.
func fillQueues(t *testing.T, conn *pgx.Conn, queues, partitionsPerQueue int) {
	t.Helper()
	script, err := os.ReadFile("../../../testdata/scale/fill.sql")
	require.NoError(t, err)
	_, err = conn.Exec(t.Context(), fmt.Sprintf("%s SELECT pg_temp.fill(%d, %d)", script, queues, partitionsPerQueue))
	require.NoError(t, err)
}

// executedPlan is a node of EXPLAIN (ANALYZE, FORMAT JSON).
type executedPlan struct {
	Rows         float64 `json:"Actual Rows"`
	Loops        float64 `json:"Actual Loops"`
	Filtered     float64 `json:"Rows Removed by Filter"`
	JoinFiltered float64 `json:"Rows Removed by Join Filter"`
	Plans        []executedPlan
}

func (p executedPlan) rowsProcessed() float64 {
	rows := (p.Rows + p.Filtered + p.JoinFiltered) * p.Loops
	for _, child := range p.Plans {
		rows += child.rowsProcessed()
	}
	return rows
}

// rowMeter returns a function that runs a query and counts the rows processed by all plan nodes, including those of
// nested statements. Unlike table statistics, this includes repeated scans of intermediate results.
func rowMeter(t *testing.T, dsn string) func(query string) int {
	t.Helper()
	config, err := pgx.ParseConfig(dsn)
	require.NoError(t, err)
	var rows float64
	config.OnNotice = func(_ *pgconn.PgConn, notice *pgconn.Notice) {
		if _, text, ok := strings.Cut(notice.Message, "plan:\n"); ok {
			var explained struct{ Plan executedPlan }
			assert.NoError(t, json.Unmarshal([]byte(text), &explained))
			rows += explained.Plan.rowsProcessed()
		}
	}
	conn, err := pgx.ConnectConfig(t.Context(), config)
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close(t.Context()) })
	_, err = conn.Exec(t.Context(), `LOAD 'auto_explain';
		SET auto_explain.log_analyze = on; SET auto_explain.log_timing = off; SET auto_explain.log_format = json;
		SET auto_explain.log_nested_statements = on; SET auto_explain.log_level = notice;
		SET auto_explain.log_min_duration = 0`)
	require.NoError(t, err)
	return func(query string) int {
		rows = 0
		_, err := conn.Exec(t.Context(), query)
		require.NoError(t, err, query)
		require.Positive(t, rows, query)
		return int(rows)
	}
}

// Each read processes a bounded number of rows per partition, whether the planner's statistics are missing, stale or
// current.
func TestAdministrativeReadsAreLinear(t *testing.T) {
	many := enginetest.Sized(600, 10_000)
	for queues, partitions := range map[int]int{1: enginetest.Sized(600, 100_000), many: many} {
		t.Run(fmt.Sprintf("%d queues", queues), func(t *testing.T) {
			d := dbtest.New(t)
			fillQueues(t, d.Conn(t), queues, partitions/queues)
			checkReads(t, d.DSN, partitions, "missing")
			_, err := d.Pool.Exec(t.Context(), "ANALYZE")
			require.NoError(t, err)
			checkReads(t, d.DSN, partitions, "current")
			if queues == 1 && !dbtest.IsExploring() {
				return
			}

			d = dbtest.New(t)
			fillQueues(t, d.Conn(t), 1, 20)
			_, err = d.Pool.Exec(t.Context(), "SELECT queen.log_refresh_all_stats_v1(); ANALYZE; DELETE FROM queen.queues")
			require.NoError(t, err)
			fillQueues(t, d.Conn(t), queues, partitions/queues)
			checkReads(t, d.DSN, partitions, "stale")
		})
	}
}

func checkReads(t *testing.T, dsn string, partitions int, statistics string) {
	t.Helper()
	const rowsPerPartition = 200
	measure := rowMeter(t, dsn)
	// The doctor also reads the system catalog, whose size does not depend on the partitions.
	fixed := map[string]int{"doctor_v1()": rowMeter(t, dbtest.New(t).DSN)("SELECT * FROM queen.doctor_v1()")}
	// The refresh also writes three steps of history for each group, and there may be one for every partition. Each further
	// step of 10 seconds that begins during the set-up adds 8 rows. A quadratic plan would add at least 300.
	fixed["log_refresh_all_stats_v1()"] = 100 * partitions
	for _, read := range administrativeReads {
		if rows := measure("SELECT * FROM queen."+read) - fixed[read]; rows > rowsPerPartition*partitions {
			t.Errorf("%s processed %d rows per partition with %s statistics", read, rows/partitions, statistics)
		}
	}
}

// When a hash table no longer fits into work_mem, the planner prefers a merge join of two indexes. With the random ids
// of older partitions that reads a page for every row. A small work_mem lets few partitions stand for many.
func TestListsOfGroupsCostNoMorePerPartitionWhenThereAreMany(t *testing.T) {
	conn := dbtest.New(t).Conn(t)
	enginetest.ExecAll(t, conn, `ALTER TABLE queen.log_partitions ALTER id SET DEFAULT gen_random_uuid()`)
	fillQueues(t, conn, 40, 50)
	enginetest.ExecAll(t, conn, `UPDATE queen.log_consumers SET committed = 1`, `VACUUM ANALYZE queen.log_partitions, queen.log_consumers,
		queen.queues, queen.consumer_groups_metadata, queen.log_segments`, `SET random_page_cost = 1.1`)
	for _, read := range []string{"list_consumer_groups_v1()", "group_status", "retention_status"} {
		enginetest.ExecAll(t, conn, `SET work_mem = '4MB'`)
		few := enginetest.Buffers(t, conn, "SELECT * FROM queen."+read)
		enginetest.ExecAll(t, conn, `SET work_mem = '64kB'`, `DISCARD PLANS`)
		assert.LessOrEqual(t, enginetest.Buffers(t, conn, "SELECT * FROM queen."+read), few+few/4, read)
	}
}

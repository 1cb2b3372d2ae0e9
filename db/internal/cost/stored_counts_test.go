package cost

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// After an outage every partition has a pending message. What an operator looks at then reads about as many buffers
// however many there are. A low limit lets few partitions stand for many. The flag -v shows the counts.
func TestReadsDoNotGrowWithPendingPartitions(t *testing.T) {
	sizes, limit := []int{2500, 8000}, 20
	if dbtest.IsExploring() {
		sizes, limit = []int{120_000, 1_000_000}, 1000
	}
	var conns []*pgx.Conn
	for _, partitions := range sizes {
		conn := dbtest.New(t).Conn(t)
		// Autovacuum would change the plans and remove dead rows at a different moment in every run.
		enginetest.ExecAll(t, conn, `DO $$ BEGIN EXECUTE (
			SELECT string_agg(format('ALTER TABLE queen.%I SET (autovacuum_enabled = off)', tablename), ';')
			FROM pg_tables WHERE schemaname = 'queen'); END $$`)
		fillQueues(t, conn, 1, partitions)
		enginetest.ExecAll(t, conn, `SELECT queen.log_refresh_all_stats_v1()`, `SELECT queen.log_refresh_all_stats_v1()`,
			// The refresh and the reads look again at the partitions that were written in the last seconds.
			`UPDATE queen.maintenance_scans SET scanned_to = now() + interval '1 s' WHERE task = 'stats_refresh'`,
			fmt.Sprintf(`SET regent.max_counted_partitions = %d`, limit))
		if dbtest.IsExploring() {
			// Tables this large have statistics. The dead rows stay, as they do between a refresh and the next vacuum.
			enginetest.ExecAll(t, conn, `ANALYZE`)
		}
		conns = append(conns, conn)
	}
	// A range of 1,000 partitions has a row. An index scan alternates between these rows and their dead versions, and reads
	// nearly a buffer for each range. Every read is allowed two scans, and under make explore these are allowed all that they make.
	buffersPerRange := map[string]int{
		"list_partitions_v1('q1', 'g', p_sort => 'leased')": 6,
		"list_limited_partitions_v1('q1', 'g')":             6,
		"get_status_v1()":                                   6 + 3, // also 50 dead letters in two versions, 45 to a page
		"_doctor_leases(NULL)":                              5,
		"_doctor_deliveries(NULL)":                          5,
		"doctor_v1()":                                       12,
	}
	for _, read := range []string{
		"count_jobs_v1('q1', 'g')",
		"list_messages_v1('q1', p_state => 'pending', p_limit => 10)",
		"message_mode_v1('q1')",
		fmt.Sprintf("get_queue_v1('q1', p_max_partitions => %d)", limit),
		"list_queues_v1()",
		"list_consumer_groups_v1()",
		"log_queue_depth_v1('q1')",
		"log_queue_depth_v1('q1', 'unknown')",
		"get_queue_deletion_preview_v1('q1')",
		"seek_consumer_group_v1('q1', 'g', p_to_end => true, p_dry_run => true)",
		"seek_consumer_group_v1('q1', 'g', p_timestamp => 'epoch', p_dry_run => true)",
		fmt.Sprintf("list_partitions_v1('q1', 'g', p_sort => 'age', p_limit => 10, p_max_partitions => %d)", limit),
		"list_partitions_v1('q1', 'g', p_sort => 'pending', p_limit => 10)",
		"list_partitions_v1('q1', 'unknown', p_sort => 'age', p_limit => 10)",
		"list_partitions_v1('q1', 'g', p_sort => 'leased')",
		"list_limited_partitions_v1('q1', 'g')",
		"get_queue_v1('q1')",
		"get_queue_status_v1('q1')",
		"get_consumer_group_v1('g')",
		"get_consumer_group_v1('g', p_max_partitions => 100000)",
		"list_lagging_partitions_v1(0)",
		"list_retention_status_v1('q1')",
		"list_namespaces_v1()",
		"list_tasks_v1()",
		"get_partition_liveness_v1()",
		"get_message_series_v1()",
		"get_status_v1()",
		"get_overview_v1()",
		"list_queue_stats_v1()",
		"list_group_stats_v1()",
		"list_group_pins_v1('q1')",
		"list_lag_v1(p_stored => true)",
		"list_restrictions_v1()",
		"list_task_stats_v1()",
		// The catalog accounts for most of the doctor's buffers, and would hide the growth of these.
		"_doctor_leases(NULL)",
		"_doctor_deliveries(NULL)",
		"_doctor_retention(NULL, '1 minute')",
		"doctor_v1()",
	} {
		few := enginetest.Buffers(t, conns[0], "SELECT * FROM queen."+read)
		// An index that is one level deeper makes a lookup read three buffers instead of two.
		allowed := few + few/2 + 30 + enginetest.Sized(2, max(2, buffersPerRange[read]))*sizes[1]/1000
		many := enginetest.BuffersUntil(t, conns[1], "SELECT * FROM queen."+read, enginetest.Sized(allowed, 0))
		t.Logf("%-90s %7d %7d", read, few, many)
		assert.LessOrEqual(t, many, allowed, read)
	}
}

package cost

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// crowded creates and analyzes 100 queues with one partition and one queue with 4,000 mostly idle partitions.
var crowded = []string{
	`SELECT queen.configure_queue_v1('small' || i) FROM generate_series(1, 100) i`,
	`SELECT queen.configure_queue_v1('big')`,
	`INSERT INTO queen.log_partitions (queue_id, name, last_offset, log_start, settled, last_write_at)
		SELECT q.id, 'p' || i, 9, 10, true, now() - interval '1 hour' FROM queen.queues q, generate_series(1, CASE q.name WHEN 'big' THEN 4000 ELSE 1 END) i`,
	`INSERT INTO queen.log_consumers (partition_id, consumer_group, committed) SELECT id, 'g', 9 FROM queen.log_partitions`,
	`SELECT queen.push_many_v1(q, '{1,2,3}', ARRAY['p1', 'p1', 'p1'], ARRAY['a', 'b', 'c']) FROM unnest('{small7,big}'::text[]) q`,
	`SELECT queen.log_settle_heads_step_v1(500, 0, clock_timestamp() + interval '1 hour')`,
	`SELECT queen.log_refresh_all_stats_v1()`,
	`ANALYZE queen.queues, queen.log_partitions, queen.log_consumers, queen.log_segments, queen.log_txns, queen.stats`,
}

// Frequent statements touch about as many buffers with generic plans as with custom plans, on small and large queues.
func TestGenericPlansCostAsMuchAsCustomPlans(t *testing.T) {
	db := dbtest.New(t)
	loader := db.Conn(t)
	for _, sql := range crowded {
		_, err := loader.Exec(context.Background(), sql)
		require.NoError(t, err, sql)
	}
	for name, sql := range map[string]string{
		"push":      `SELECT * FROM queen.log_push_v1('{$queue}', '{p1}', '{1}', '{1}', '{new}')`,
		"pop":       `SELECT * FROM queen.log_pop_v2('$queue', 'p1', 'g', 3)`,
		"pop any":   `SELECT * FROM queen.log_pop_v2('$queue', NULL, 'g', 3)`,
		"ack":       `SELECT a.* FROM queen.log_pop_v2('$queue', 'p1', 'g', 3) p, LATERAL queen.log_ack_v2(ARRAY[p.partition_id], '{g}', ARRAY[p.lease_id], ARRAY[cardinality(p.transaction_ids)], p.transaction_ids, array_fill('completed'::text, ARRAY[cardinality(p.transaction_ids)])) a`,
		"probe":     `SELECT * FROM queen.log_seconds_until_ready_v1('{$queue}', '{NULL}', '{NULL}', '{NULL}', '{g}', '{NULL}')`,
		"changed":   `SELECT * FROM queen.log_partitions_changed_v1('{$queue}', ARRAY[now() - interval '1 minute'])`,
		"fetch":     `SELECT * FROM queen.log_fetch_v2('{$queue}', '{p1}', '{10}')`,
		"retention": `SELECT * FROM queen.log_retention_due_v1(10)`,
	} {
		for _, queue := range []string{"small7", "big"} {
			statement := strings.ReplaceAll(sql, "$queue", queue)
			most := func(mode string) (early, late int) {
				conn := db.Conn(t)
				defer conn.Close(context.Background())
				_, err := conn.Exec(context.Background(), "SET plan_cache_mode = "+mode)
				require.NoError(t, err)
				for run := range 5 { // of two each
					if touched := enginetest.Buffers(t, conn, statement); run < 2 {
						early = max(early, touched)
					} else {
						late = max(late, touched)
					}
				}
				return early, late
			}
			early, late := most("auto")
			require.LessOrEqual(t, late, 3*early+20, "%s of %s: %d buffers in the first runs, %d after", name, queue, early, late)
			_, generic := most("force_generic_plan")
			require.LessOrEqual(t, generic, 3*early+20, "%s of %s: %d buffers, %d with the generic plan", name, queue, early, generic)
		}
	}
}

// A connection keeps the plans that it made while the tables were nearly empty. They must still use keys when queues,
// partitions and groups have multiplied.
func TestPlansMadeOnEmptyTablesUseIndexes(t *testing.T) {
	const apart = `queen.log_claim_v1('q', 'g', '$partitions', NULL, 1, 3, 'separate') p`
	const one = `queen.log_pop_v2('q', 'x', 'g', 1) p`
	const ack = `SELECT queen.log_ack_v2(array_agg(p.partition_id), array_agg('g'::text), array_agg(p.lease_id), array_agg(1),
		array_agg(p.id_base::text), array_agg('completed'::text), p_skip_locked => true) FROM `
	const upto = `SELECT queen.log_ack_upto_v1(array_agg(p.partition_id), array_agg('g'::text), array_agg(p.lease_id), array_agg(p.last_offset)) FROM `
	calls := map[string]string{
		"push of one":         `SELECT queen.push_v1('q', '1', 'x')`,
		"push of many":        `SELECT queen.push_many_v1('q', '{1,2}', '{x}')`,
		"push of a group":     `SELECT queen.log_push_v1('{q}', '{x}', '{1}', '{1}', p_skip_locked => true)`,
		"push of a batch":     `SELECT queen.log_push_v1('{q,q}', '{x,y}', '{1,1}', '{1,2}', p_skip_locked => true)`,
		"push to a new one":   `SELECT queen.push_v1('q', '1', 'new')`,
		"pop of a partition":  `SELECT FROM ` + one,
		"pop of any":          `SELECT queen.log_pop_v2('few', NULL, 'g', 1)`,
		"pop of several":      `SELECT queen.log_pop_v2('few', NULL, 'g', 3, 3)`,
		"pop that was woken":  `SELECT queen.log_claim_v1('q', 'g', ('$partitions'::uuid[])[:1], NULL, 1, 1, 'separate')`,
		"pops that share one": `SELECT FROM ` + apart,
		"ack":                 ack + one,
		"ack that failed":     strings.Replace(ack, "completed", "failed", 1) + one,
		"probe":               `SELECT queen.log_seconds_until_ready_v1('{few}', '{NULL}', '{NULL}', '{NULL}', '{g}', '{NULL}')`,
		"ack of a batch":      ack + apart,
		"ack by position":     upto + one,
		"acks by position":    upto + apart,
		"read":                `SELECT queen.read_v1('q', 'x')`,
		"fetch":               `SELECT queen.log_fetch_v2('{q}', '{x}', '{0}')`,
		"latest value":        `SELECT queen.get_latest_v1('topic', 'k', 'Default-0')`,
		"Kafka produce":       `SELECT queen.log_produce_v1('{topic}', '{0}', '{1}', '{1}', '{1}', '{0}', '{0}', '{f}', '{1}', NULL, NULL, NULL)`,
		"Kafka fetch":         `SELECT queen.log_fetch_v3('{topic}', '{0}', '{0}', '{1}', 1)`,
		"Kafka offsets":       `SELECT queen.log_list_topic_offsets_v1('{topic}', '{0}', '{-1}')`,
		"Kafka cursors":       `SELECT queen.log_kafka_fetch_offsets_v1('k', '{topic}', '{0}')`,
	}
	for name, statistics := range map[string]string{"no statistics": `SELECT`, "those of few rows": `ANALYZE`} {
		t.Run(name, func(t *testing.T) {
			db := dbtest.New(t)
			conn := db.Conn(t)
			_, err := conn.Exec(t.Context(), `
				SELECT queen.push_many_v1(q, '{1,2,3,4,5,6}', '{x,y,z,x,y,z}') FROM unnest('{q,few}'::text[]) q;
				SELECT queen.configure_queue_v1('topic', '{"numberedPartitions": 1, "cleanupPolicy": "compact"}');
				SELECT queen.push_v1('topic', '1', p_key => 'k');
				SELECT queen.log_kafka_commit_offsets_v1('k', '', NULL, -1, '{topic}', '{0}', '{0}');
				SELECT queen._register_unless_busy(queen._new_pop(NULL, 'g', p_subscription_mode => 'all'), q, false) FROM unnest('{q,few}'::text[]) q;`+statistics)
			require.NoError(t, err)
			partitions := enginetest.Scalar[string](t, db, `SELECT array_agg(p.id)::text FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'q'`)
			early := map[string]int{}
			for name, sql := range calls {
				early[name] = enginetest.RowsRead(t, conn, strings.ReplaceAll(sql, "$partitions", partitions))
			}
			_, err = conn.Exec(t.Context(), `
				INSERT INTO queen.queues (name, namespace) SELECT 'a' || i, 'a' FROM generate_series(1, 1000) i;
				INSERT INTO queen.consumer_groups_metadata (consumer_group, queue_id, subscription_mode, subscription_timestamp)
					SELECT 'g', id, 'all', now() FROM queen.queues WHERE namespace = 'a';
				INSERT INTO queen.log_partitions (queue_id, name, last_write_at)
					SELECT id, 'a' || i, 'epoch' FROM queen.queues, generate_series(1, 1000) i WHERE name IN ('q', 'topic');
				INSERT INTO queen.log_consumers (partition_id, consumer_group) SELECT id, 'g' FROM queen.log_partitions WHERE name LIKE 'a%'`)
			require.NoError(t, err)
			for name, sql := range calls {
				assert.LessOrEqual(t, enginetest.RowsRead(t, conn, strings.ReplaceAll(sql, "$partitions", partitions)), early[name]+200, name)
			}
		})
	}
}

// The rows read per message stay constant while one connection fills and drains a queue, whatever the statistics were
// when it planned its statements.
func TestCostIsLinear(t *testing.T) {
	const (
		messages = 500
		each     = ` FROM generate_series(1, 500) i`
		first    = `SELECT queen.push_v1('q', '1'), queen.pop_v1('q', p_auto_ack => true);`
		spread   = `SELECT queen.push_v1('q', '1', i::text)` + each
	)
	steps := []string{
		`SELECT queen.push_v1('q', '1', 'p', md5(i::text))` + each,
		`SELECT queen.push_v1('repeats', '1', 'p', 'same')` + each + `, queen.configure_queue_v1('repeats', '{"dedupWindowSeconds": 0}')`,
		spread,
		`SELECT queen.push_many_v1('q', '{1,2}', ARRAY['p', 'w' || i], ARRAY[md5('w' || i), 'a'])` + each,
		`SELECT queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id)` + each + `, queen.pop_v1('q', i / i) m`,
		`SELECT queen.ack_lease_v1(m.lease_id)` + each + `, queen.pop_v1('q', i / i, 'g') m`,
	}
	for name, setup := range map[string]string{
		"none":    first,
		"empty":   `VACUUM ANALYZE`,
		"tiny":    first + `ANALYZE`,
		"current": first + spread + `; ANALYZE`,
	} {
		t.Run(name, func(t *testing.T) {
			conn := dbtest.New(t).Conn(t)
			_, err := conn.Exec(t.Context(), setup)
			require.NoError(t, err)
			for _, sql := range steps {
				assert.Less(t, enginetest.RowsRead(t, conn, sql), 70*messages, sql)
				_, err = conn.Exec(t.Context(), sql)
				require.NoError(t, err)
			}
		})
	}
}

// The refresh of a few small queues keeps its plans. They must not read the history that accumulates afterwards.
func TestRefreshPlannedOnSmallTablesReadsNoHistory(t *testing.T) {
	const refresh = `SELECT queen.log_refresh_all_stats_v1(p_due_only => true)`
	const push = `SELECT queen.push_v1(q, '1', 'p') FROM unnest('{task,plain}'::text[]) q`
	const pop = `SELECT queen.ack_lease_v1(m.lease_id) FROM unnest('{task,plain}'::text[]) q, queen.pop_v1(q, 1) m`
	conn := dbtest.New(t).Conn(t)
	enginetest.ExecAll(t, conn, `SELECT queen.define_job_queue_v1('task', '{}')`, push, push, pop, refresh, `VACUUM ANALYZE`, push, refresh, push)
	early := enginetest.RowsRead(t, conn, refresh)
	enginetest.ExecAll(t, conn, push+`, generate_series(1, 1000)`,
		`INSERT INTO queen.retention_history (tenant_id, queue_id, partition_id, retention_type, messages_deleted, executed_at)
			SELECT tenant_id, id, id, 'retention', 1, now() - interval '1 day' FROM queen.queues, generate_series(1, 1000)`,
		`INSERT INTO queen.stats_history
			SELECT 'group', i, 10, now(), now(), now() + '1 day', 10, 0, 0, 0, 0, NULL FROM generate_series(1, 2000) i`)
	assert.Less(t, enginetest.RowsRead(t, conn, refresh), early+1000)
}

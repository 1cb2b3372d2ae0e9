package engine

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// repeatable makes the same statements store the same rows in two databases. Its functions hide the built-in ones from
// the stored functions, whose search path begins with schema queen. Time and random() change only between statements.
const repeatable = `
CREATE TEMP TABLE defaults AS
SELECT d.adrelid::regclass::text AS tab, a.attname, pg_get_expr(d.adbin, d.adrelid) AS expr
FROM pg_attrdef d JOIN pg_attribute a ON a.attrelid = d.adrelid AND a.attnum = d.adnum AND a.attgenerated = ''
WHERE pg_get_expr(d.adbin, d.adrelid) ~ 'now|timestamp\(|random';
CREATE SEQUENCE queen.test_uuids;
ALTER TABLE queen.ended_attempts DROP CONSTRAINT ended_attempts_pkey; -- its columns are a time and a random number
-- One statement gives its partitions the same time. A pop must not order them by the positions of their rows.
DROP INDEX queen.log_partitions_scan_idx;
CREATE INDEX log_partitions_scan_idx ON queen.log_partitions (queue_id, last_write_at, last_stamp, id);
-- The same holds for the leases that expire together.
DROP INDEX queen.log_open_messages_due_idx;
CREATE INDEX log_open_messages_due_idx ON queen.log_open_messages (partition_id, consumer_group, due_at, "offset") WHERE attempts >= 0;
CREATE FUNCTION queen.clock_timestamp() RETURNS timestamptz STABLE RETURN current_setting('test.now')::timestamptz;
CREATE FUNCTION queen.statement_timestamp() RETURNS timestamptz STABLE RETURN queen.clock_timestamp();
CREATE FUNCTION queen.now() RETURNS timestamptz STABLE RETURN queen.clock_timestamp();
CREATE FUNCTION queen.random() RETURNS float8 STABLE RETURN (hashtext(current_setting('test.now')) & 65535) / 65536.0;
CREATE FUNCTION queen.gen_random_uuid() RETURNS uuid RETURN md5(nextval('queen.test_uuids')::text)::uuid;
CREATE FUNCTION queen.pg_backend_pid() RETURNS integer RETURN 1;
-- The transactions of other tests would hold back the scan watermark.
CREATE FUNCTION queen.pg_snapshot_xmin(pg_snapshot) RETURNS xid8 RETURN '4000000000'::xid8;
SET search_path = queen, pg_catalog;
SET plan_cache_mode = force_generic_plan;
SET track_functions = 'pl';
SET plpgsql.extra_errors = 'all';
SET application_name = 'test';
-- The position of an arrival must not depend on its transaction. Only the operations that reset the counter store arrivals.
CREATE OR REPLACE FUNCTION queen._first_position(p_xid xid8) RETURNS bigint STABLE RETURN extract(epoch FROM queen.now()) * 1000 * 65536;
SET regent.arrivals = 65536;
DO $$
DECLARE
    r record;
BEGIN
    FOR r IN SELECT * FROM defaults LOOP
        EXECUTE format('ALTER TABLE %s ALTER %I SET DEFAULT %s', r.tab, r.attname, r.expr);
    END LOOP;
END $$`

// withoutShortPaths makes every short path decline.
const withoutShortPaths = `
DO $$
DECLARE
    v_function regproc;
BEGIN
    FOREACH v_function IN ARRAY '{_store_one_job,_delay_one_job,_append_one,_common_number,_is_plain,_complete_one,_store_usual_results}'::regproc[] LOOP
        EXECUTE format('CREATE OR REPLACE FUNCTION queen.%s(%s) RETURNS %s RETURN %s', v_function,
            pg_get_function_arguments(v_function), pg_get_function_result(v_function),
            CASE v_function WHEN '_is_plain'::regproc THEN 'false' ELSE 'NULL::' || pg_get_function_result(v_function) END);
    END LOOP;
END $$`

// listTables returns a query for the rows that the current transaction has written to any table, or for all rows if its
// argument is true. It leaves out the ids of database transactions.
const listTables = `
SELECT string_agg(format('SELECT %L || ROW(%s)::text FROM queen.%1$I WHERE $1 OR age(xmin) <= 0', c.relname, a.columns),
    ' UNION ALL ')
FROM pg_class c, LATERAL (
    SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) AS columns FROM pg_attribute
    WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND atttypid <> 'xid8'::regtype) a
WHERE c.relnamespace = 'queen'::regnamespace AND c.relkind = 'r'`

// shortPathChoices has the values of the variables in shortPathOperations. $n is a number that rises with each statement.
var shortPathChoices = map[string][]string{
	"queue":     {"'plain'", "'varied'", "'unordered'"},
	"spread":    {"'spread'", "'numbered'", "'unordered'"},
	"partition": {"'a'", "'b'", "'Default'"},
	"group":     {"'g'", "'g'", "'__QUEUE_MODE__'"},
	"id":        {"NULL", "'t$n'", "'t$n'", "md5('$n')", "'again$small'", "repeat('é', 64) || '$small'"},
	"key":       {"NULL", "'k$small'"},
	"headers":   {"NULL", `'{"n": "$n"}'`},
	"priority":  {"NULL", "NULL", `'{"n": "$n"}'`, `'{"regent-priority": "high"}'`},
	"tenant":    {"NULL", "NULL", "NULL", "NULL", "NULL", "'00000000-0000-0000-0000-000000000002'"},
	"batch":     {"1", "1", "1", "2", "100"},
	"small":     {"0", "1", "2"},
	"bool":      {"true", "false"},
	"rarely":    {"true", "false", "false", "false", "false", "false", "false", "false"},
	"mode":      {"'shared'", "'separate'", "'separate'", "'ahead'", "'ahead'", "'none'"},
	"status":    {"'failed'", "'retry'", "'unstarted'", "'split'", "'dlq'"},
	"options": {
		`'{}'`, `'{}'`, `'{"maxDeliveries": 2}'`, `'{"delayedProcessing": 1}'`, `'{"windowBuffer": 1}'`,
		`'{"dedupWindowSeconds": $small}'`, `'{"retryBackoffMs": 500, "retryLimit": 1}'`, `'{"spreadPartitions": 2}'`,
		`'{"cleanupPolicy": "compact"}'`, `'{"encryptionEnabled": true}'`, `'{"leaseTime": 1}'`,
		`'{"ordered": false}'`, `'{"ordered": false}'`, `'{"ordered": false, "leaseTime": 1, "maxDeliveries": 2}'`,
	},
	"job": {
		`'{}'`, `'{}'`, `'{"partition": "a/b"}'`, `'{"priority": "high"}'`, `'{"headers": {"n": "$n"}}'`, `'{"expiresMs": $small}'`,
		`'{"unique": true}'`, `'{"uniqueKey": "k$n"}'`, `'{"transactionId": "again$small"}'`, `'{"delayMs": null}'`,
	},
	"controls": {
		`'{}'`, `'{}'`, `'{}'`, `'{}'`, `'{"paused": true}'`, `'{"maxConcurrency": 1}'`,
		`'{"rateLimit": {"messages": 2, "perSeconds": 1}}'`,
	},
	"seconds": {"NULL", "NULL", "1"},
	"row": {`(SELECT p.id FROM log_partitions p JOIN queues q ON q.id = p.queue_id
		WHERE q.tenant_id = _current_tenant() AND q.name = $queue AND p.name = $partition)`},
	// Usually the newest lease, with the transaction ids of its unfinished messages.
	"lease": {`(
		SELECT c.partition_id AS id, c.consumer_group AS grp, c.batch_end,
		       CASE WHEN $rarely THEN c.completed_lease_id ELSE c.worker_id END AS lease, ARRAY(
			SELECT m.transaction_id FROM log_segments s, _messages(s.id_base, s.message_ids, s.base_offset,
				s.base_offset, s.payloads, s.transaction_ids, s.keys, s.offsets, s.headers) m
			WHERE s.partition_id = c.partition_id AND m.at > c.committed AND m.at <= c.batch_end ORDER BY m.at) AS ids
		FROM (SELECT * FROM log_consumers UNION ALL SELECT x.* FROM log_open_messages o, _as_cursor(o) x) c
		WHERE c.worker_id IS NOT NULL
		ORDER BY c.lease_acquired_at DESC, c.partition_id, c.consumer_group, c.committed LIMIT 1) l`},
}

// shortPathOperation is a statement with its relative frequency. Its short paths replace the calls of the functions
// in general.
type shortPathOperation struct {
	weight  int
	general []string
	sql     string
}

// startOfRun begins a run of operations on one queue, partition and group. Without it, the groups would fall behind and
// rarely meet the messages that the run pushes.
var startOfRun = shortPathOperation{sql: `
	SELECT configure_queue_v1('plain', '{"namespace": "jobs", "leaseTime": 3}');
	SELECT configure_queue_v1('varied', $options::jsonb || '{"namespace": "jobs"}', 'replace');
	SELECT configure_queue_v1('spread', '{"spreadPartitions": 3}'), configure_queue_v1('numbered', '{"numberedPartitions": 2}'),
		configure_queue_v1('unordered', '{"namespace": "jobs", "leaseTime": 3, "ordered": false}');
	UPDATE queues SET records_completions = is_task, kind = CASE WHEN is_task THEN 'task' ELSE kind END
		FROM (SELECT $bool) drawn (is_task) WHERE name = $queue;
	SELECT set_group_controls_v1('varied', $group, '{"paused": false, "maxConcurrency": null, "rateLimit": null}'::jsonb || $controls);
	SELECT seek_consumer_group_v1($queue, $group, true) WHERE NOT $rarely AND $row IS NOT NULL;
	SELECT log_push_v1(ARRAY[$queue], ARRAY[$partition], '{3}', '{1,2,$n}', ARRAY[NULL, $id, 'u$n'], ARRAY[$key, 'k1', NULL],
		p_trace_ids => ARRAY[NULL, md5($key), NULL], p_producer_subs => ARRAY[$key, $key, NULL],
		p_headers => ARRAY[NULL, $headers, NULL]) WHERE $bool`}

var shortPathOperations = []shortPathOperation{
	{9, []string{"_append_groups"}, `SELECT push_v1($queue, '$n', $partition, $id, $key)`},
	{9, []string{"_append_groups"}, `SELECT push_v2($queue, '$n', $partition, $id, $key, $headers)`},
	{8, []string{"_append_groups"}, `SELECT log_push_v1(ARRAY[$queue], ARRAY[$partition], '{1}', '{$n}', ARRAY[$id], ARRAY[$key],
		CASE WHEN $bool THEN '{$n}'::bigint[] END, $bool, $tenant, ARRAY[CASE WHEN $bool THEN md5('$n') END],
		ARRAY[$key], p_headers => ARRAY[$headers])`},
	{5, []string{"_push_spread"}, `SELECT push_v2($spread, '$n', 'Default', $id, $key, $headers), push_v1($spread, '$n')`},
	{5, []string{"_push_spread"}, `SELECT log_push_v1(ARRAY[$spread], '{Default}', '{1}', '{$n}', ARRAY[$id], ARRAY[$key],
		CASE WHEN $bool THEN '{$n}'::bigint[] END, $bool, $tenant, ARRAY[CASE WHEN $bool THEN md5('$n') END],
		ARRAY[$key], p_headers => ARRAY[coalesce($headers, CASE WHEN $bool THEN '{"regent-kafka-key": "$small$small$small="}' END)])`},
	{3, []string{"_push_spread"}, `SELECT push_many_v2('unordered', '{1,$n}', NULL, CASE WHEN $bool THEN ARRAY[$id, $id] END,
		CASE WHEN $bool THEN array_fill($key::text, '{2}') END, ARRAY[NULL, $priority]::jsonb[])`},
	{3, []string{"_push_spread"}, `SELECT log_push_v1('{unordered}', '{Default}', '{3}', '{1,2,$n}', ARRAY['u$n', $id, $id],
		array_fill($key::text, '{3}'), CASE WHEN $bool THEN '{$n}'::bigint[] END, $bool, $tenant)`},
	{3, []string{"_append_groups"}, `SELECT push_v2('unordered', '$n', p_headers => $priority), push_v2('unordered', '$n', 'Default', $id, NULL, $priority),
		push_v1($queue, '$n'), current_setting('regent.pooled_partitions', true)`},
	{2, nil, `SELECT push_many_v2($queue, '{1,2,$n}', ARRAY[$partition], ARRAY[NULL, $id, 'u$n'], ARRAY[$key, 'k1', NULL],
		ARRAY[NULL, $headers, NULL]::jsonb[])`},
	{3, nil, `SELECT enqueue_many_v1($queue, '{1,$n}', jsonb_build_array(jsonb_build_object('partition', $partition, 'uniqueKey', $key),
		jsonb_build_object('partition', $partition, 'transactionId', $id, 'expiresMs', 1 + 50 * $small)))`},
	{6, []string{"_store_jobs"}, `SELECT enqueue_v2('task', '$n', NULL, '{"jobs": {}}'),
		enqueue_v2('task', '$n', jsonb_strip_nulls(jsonb_build_object('headers', $priority::jsonb))), current_setting('regent.pooled_partitions', true)`},
	{4, []string{"_store_jobs"}, `SELECT enqueue_v2('task', '$n', jsonb_strip_nulls(jsonb_build_object('transactionId', $id, 'headers', $headers::jsonb,
		CASE WHEN $bool THEN 'partition' ELSE 'priority' END, CASE WHEN $bool THEN 'high' END)), '{"jobs": {}}')`},
	{3, []string{"_store_jobs"}, `SELECT enqueue_v2('task', '$n', '{"delayMs": $small}'::jsonb || $job::jsonb || $job::jsonb, '{"jobs": {}}')`},
	{4, []string{"_append_groups"}, `SELECT enqueue_v2('task', '$small', $job::jsonb || $job::jsonb, '{"jobs": {}}'),
		log_enqueue_v2('task', '{$n}', '{"expiresMs": 50}'::jsonb || $job::jsonb, false, $key, NULL, NULL)`},
	{2, []string{"_store_jobs"}, `SET TRANSACTION ISOLATION LEVEL REPEATABLE READ;
		SELECT enqueue_v2('task', '$n', nullif($job::jsonb, '{}'), '{"jobs": {}}'),
			enqueue_v2('task', '$n', '{"partition": "$n", "transactionId": "t$n"}', '{"jobs": {}}')`},
	// A worker's claim of arrivals. Their ids can lie below those of the previous ones. A subscription would move them, so it comes first.
	{12, []string{"_append_arrivals"}, `SET LOCAL regent.arrivals = 0;
		SELECT define_job_queue_v1('arrivals', '{"retryLimit": $small}'), pop_v1('arrivals', 100, $group, p_max_partitions => 0) WHERE $rarely;
		SELECT log_subscribe_v1('arrivals', $group);
		SELECT enqueue_v2('arrivals', to_json(i), NULL, '{}') FROM generate_series(1, (1 + $small) * least($batch, 6)) i;
		UPDATE arrivals SET headers = $headers, key = CASE WHEN $rarely THEN $key END, signal_hash = CASE WHEN $rarely AND $bool THEN 1 END,
			(id, enqueued_at) = (SELECT _arrival_id(at, position), at FROM (SELECT now() - $small * $batch * interval '9 ms') t (at))
		WHERE position % 2 = 0;
		SELECT log_claim_v1('arrivals', $group, ARRAY[q.id], '{0}', 1, CASE WHEN $rarely THEN 1 ELSE 100 END, replace($mode, 'none', 'ahead'), $seconds,
			p_workers => CASE WHEN $bool THEN ARRAY(SELECT repeat('w', i % 3) FROM generate_series(1, 100) i) END, p_isolate_crashes => $bool,
			p_unordered_batch => 1)
		FROM queues q WHERE q.name = 'arrivals'`},
	{3, nil, `SELECT enqueue_v2(name, '$n', NULL, '{}') FROM queues WHERE name = $queue AND records_completions AND tenant_id = _current_tenant()`},
	{1, nil, `INSERT INTO clock_marks VALUES (now() + '300 us', '1'); SELECT enqueue_v2('task', '$n', NULL, '{"jobs": {}}')`},
	// A push while the clock is behind an earlier reading.
	{1, nil, `SELECT _raise_clock_floor(now() + '300 us'); SELECT push_v1($queue, '$n', $partition)`},
	{1, nil, `INSERT INTO clock_marks VALUES (now() + '300 us', '1'); SELECT push_v1($queue, '$n', $partition)`},
	{1, nil, `SELECT schedule_v1($queue, '$n', now(), NULL, $partition, 't$n'); SELECT log_fire_timers_step_v1()`},

	{8, []string{"_scan_queue", "_deliver"}, `SELECT pop_v1($queue, $batch, $group, NULL, $seconds, $rarely)`},
	// These queues have no other operations, so the search always finds a clean cursor after its first delivery.
	{2, []string{"_deliver"}, `SELECT configure_queue_v1('calm-unordered', '{"ordered": false}');
		SELECT push_v2(q, '$n', 'a', NULL, $key, $headers) FROM unnest('{calm,calm-unordered}'::text[]) q;
		SELECT m, ack_lease_v1(m.lease_id) FROM unnest('{calm,calm-unordered}'::text[]) q, pop_v2(q) m`},
	{6, []string{"_scan_queue"}, `
		SELECT seek_consumer_group_v1($queue, $group, true), push_v1($queue, '$n', $partition) WHERE $bool AND $row IS NOT NULL;
		SELECT pop_v2($queue, $batch, $group, p_max_partitions => $batch)`},
	{8, []string{"_scan_list", "_deliver"}, `SELECT pop_v2($queue, $batch, $group, $partition, $seconds)`},
	{12, []string{"_scan_list", "_deliver"}, `SELECT log_claim_v1($queue, $group, ARRAY[$row], ARRAY[$small / 2.0], $batch,
		1, $mode, $seconds, false, $tenant, ARRAY[coalesce($key, '')], $bool)`},
	{6, []string{"_open_messages"}, `SELECT pop_v1($queue, 100, $group, p_auto_ack => true, p_max_partitions => 0) WHERE NOT $rarely;
		SELECT push_v1($queue, '$n', $partition);
		SELECT log_claim_v1($queue, $group, ARRAY[$row], NULL, $batch, $batch, $mode, $seconds, p_unordered_batch => $small)`},
	// A few jobs in several segments, for one worker or several. The second claim can begin inside a segment.
	{8, []string{"_open_messages"}, `SELECT configure_queue_v1('unordered', '{"retryLimit": $small}');
		SELECT pop_v1('unordered', 100, $group, p_auto_ack => true, p_max_partitions => 0) WHERE NOT $rarely;
		SELECT push_v2('unordered', '$n', $partition, $id, $key, $headers) WHERE $bool;
		SELECT log_push_v1('{unordered}', ARRAY[$partition], '{3}', '{1,2,$n}', ARRAY[NULL, $id, 'u$n'], ARRAY[$key, 'k1', NULL],
			p_trace_ids => ARRAY[NULL, md5($key), NULL], p_producer_subs => ARRAY[$key, $key, NULL], p_headers => ARRAY[NULL, $headers, NULL]);
		SELECT push_v1('unordered', '$n', $partition) WHERE $bool;
		SELECT log_claim_v1('unordered', $group, _partition_list(q.id, $partition), NULL, $batch, leases,
			replace($mode, 'shared', 'separate'), $seconds, -- two shared leases would draw the same id
			p_workers => CASE WHEN $bool THEN '{a,"",c}'::text[] END, p_isolate_crashes => $bool, p_unordered_batch => 1)
		FROM queues q, unnest(ARRAY[1 + $small, $batch]) leases WHERE q.name = 'unordered' AND q.tenant_id = _current_tenant()`},
	{2, nil, `SELECT log_pop_v2($queue, NULL, $group, $batch, p_worker => $key)`},
	{1, nil, `SELECT pop_discovery_v2('jobs', NULL, $batch, $group, p_max_partitions => 1 + $small)`},
	// A pop advances the watermark only in a queue with many partitions.
	{3, nil, `SELECT log_mark_clock_v1(), _advance_watermark(id, $group) FROM queues WHERE name = $queue`},
	{1, nil, `SELECT pop_v1($queue, $batch, 'conflating', p_conflation => true)`},
	{1, nil, `SAVEPOINT s; SELECT pop_v1($queue, 1, $group); ROLLBACK TO s; SELECT pop_v1($queue, 1, $group)`},

	{8, []string{"_advance_cursors"}, `SELECT ack_v1(id, ids, lease, grp) FROM $lease`},
	{10, []string{"_advance_cursors"}, `SELECT ack_lease_v1(lease, grp) FROM $lease`},
	{8, []string{"_advance_cursors"}, `SELECT log_complete_v1(ARRAY[id], ARRAY[grp], ARRAY[lease], ARRAY[batch_end], $bool,
		$tenant) FROM $lease`},
	{6, []string{"_advance_cursors"}, `SELECT log_ack_v2(ARRAY[id], ARRAY[grp], ARRAY[lease], '{1}', ids[:1], '{completed}',
		p_tenant_id => $tenant) FROM $lease`},
	{3, nil, `SELECT ack_offset_v1(id, batch_end + $small - 1, lease, grp) FROM $lease`},
	{2, nil, `SELECT ack_v1(id, ARRAY[coalesce($id, ids[cardinality(ids)])], lease, grp) FROM $lease`},
	{4, nil, `SELECT nack_v1(id, ids[:1], lease, grp, $status, 'error $n', nullif($small, 0) * 100, 'stack') FROM $lease`},
	{1, nil, `SELECT log_extend_leases_v1(ARRAY[lease], 1, NULL, $bool, $bool) FROM $lease`},

	{1, nil, `SELECT configure_queue_v1('varied', $options)`},
	{1, nil, `SELECT delete_consumer_group_v1('g', 'varied')`},
	{1, nil, `SELECT seek_consumer_group_v1($queue, $group, p_partition => $partition, p_offset => greatest(head_offset - $small, 0))
		FROM partition_head WHERE id = $row`},
	{3, nil, `SELECT nack_v1(partition_id, ARRAY[transaction_id], lease_id, $group, 'dlq') FROM pop_v1($queue, 1, $group);
		SELECT seek_consumer_group_v1($queue, 'other', true);
		SELECT replay_dead_letter_v1(id, p_only_group => NOT $rarely) FROM (SELECT id FROM log_dlq ORDER BY id) d;
		SELECT pop_v2($queue, 1, 'other')`},
	{2, nil, `SELECT _retention_step($row, _retention_rules(now() - $small * interval '1 s'))`},
	{1, nil, `SELECT log_purge_hashes_step_v1($row, now() - $small * interval '1 s'); SELECT log_reclaim_step_v1()`},
	{1, nil, `SELECT log_compact_step_v1($row)`},
	{2, nil, `SELECT log_settle_heads_step_v1(500, $small); SELECT log_mark_clock_v1()`},
}

// The same operations have the same results, notices and effects with the short paths as with the general code alone.
//
//test:slow
func TestShortPathsAgreeWithTheGeneralCode(t *testing.T) {
	t.Parallel()
	enginetest.ForSeeds(t, enginetest.Sized(1, 12), func(t *testing.T, seed uint64) {
		rng := rand.New(rand.NewPCG(seed, 0))
		short, general := newTwin(t), newTwin(t, withoutShortPaths)
		type path struct {
			operation int
			replaces  string
		}
		var weighted []int
		var untaken []path
		for i, op := range shortPathOperations {
			for range op.weight {
				weighted = append(weighted, i)
			}
			for _, function := range op.general {
				untaken = append(untaken, path{i, function})
			}
		}
		var subject *strings.Replacer
		now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
		// A sequence that has missed a short path goes on, and then favors the operations that can take it.
		const minStatements, maxStatements = 1200, 6000
		for n := 0; n < minStatements || len(untaken) > 0 && n < maxStatements; n++ {
			i := weighted[rng.IntN(len(weighted))]
			if n >= minStatements && rng.IntN(3) == 0 {
				i = untaken[rng.IntN(len(untaken))].operation
			}
			op := shortPathOperations[i]
			if n%20 == 0 {
				op = startOfRun
				subject = strings.NewReplacer("$queue", fillVariables(rng, "$queue", n, nil),
					"$partition", fillVariables(rng, "$partition", n, nil), "$group", fillVariables(rng, "$group", n, nil))
			}
			sql := fillVariables(rng, op.sql, n, subject)
			now = now.Add(time.Millisecond * []time.Duration{1, 2, 3, 5, 10, 20, 40, 80, 250, 1100}[rng.IntN(10)])
			want, got := general.run(now, sql), short.run(now, sql)
			require.Equal(t, want.results, got.results, "statement %d: %s", n, sql)
			require.Equal(t, rowsOnlyIn(want.rows, got.rows), rowsOnlyIn(got.rows, want.rows), "statement %d: %s", n, sql)
			for _, function := range op.general {
				if want.called[function] && !got.called[function] {
					untaken = slices.DeleteFunc(untaken, func(p path) bool { return p == path{i, function} })
				}
			}
		}
		want, got := general.set(general.tables, true), short.set(short.tables, true)
		require.Equal(t, rowsOnlyIn(want, got), rowsOnlyIn(got, want))
		for _, p := range untaken {
			t.Errorf("no short path has replaced %s in %s", p.replaces, shortPathOperations[p.operation].sql)
		}
	})
}

// journalJobs leases jobs with steps, and gives each one reason why the short path must decline it, except for those named usual.
const journalJobs = `
SELECT define_job_queue_v1('steps', '{"retryBackoffMs": 0}'), define_job_queue_v1('last', '{"retryLimit": 0}'),
	define_job_queue_v1('ordered', '{"ordered": true}'), define_job_queue_v1(q) FROM unnest('{secret,deleted,new}'::text[]) q;
CREATE TEMP TABLE held AS
SELECT name, queue, NULL::uuid AS id, NULL::bigint AS at, NULL::text AS lease, NULL::text AS reference FROM (
	SELECT n, 'steps' FROM unnest('{usual,usual too,lost,retried,expired,failed,canceled,redriven,hundred,long,large}'::text[]) n
	UNION ALL VALUES ('usual last', 'last'), ('ordered', 'ordered'), ('secret', 'secret'), ('deleted', 'deleted'), ('new', 'new')) j (name, queue);
CREATE PROCEDURE pg_temp.lease(p_name text) LANGUAGE sql AS $$
	UPDATE held h SET (id, at, lease, reference) = (
		SELECT p.partition_id, p."offset", p.lease_id, reference_v1(h.queue, p.partition, p.transaction_id, p."offset") FROM pop_v2(h.queue) p)
	WHERE h.name = p_name
$$;
DO $$
DECLARE
    h held;
BEGIN
    FOR h IN SELECT * FROM held ORDER BY name LOOP
        PERFORM enqueue_v1(h.queue, '1', h.name, h.name);
        CALL pg_temp.lease(h.name);
    END LOOP;
END $$;
SELECT record_result_v1(id, at, lease, 'earlier', '1'), log_record_result_v1(id, at, lease, 'retrying', 'null', 'busy', p_may_retry => true, p_retry_limit => 9)
FROM held WHERE name NOT IN ('new', 'usual too') ORDER BY name;
SELECT ack_v1(id, '{redriven}', lease, NULL, 'dlq') FROM held WHERE name = 'redriven';
SELECT redrive_job_v1(reference) FROM held WHERE name = 'redriven';
CALL pg_temp.lease('redriven');
SELECT cancel_job_v2(reference) FROM held WHERE name = 'canceled';
UPDATE held SET lease = (SELECT lease FROM held WHERE name = 'usual') WHERE name = 'lost';
UPDATE log_open_messages m SET attempts = 1 + (h.name = 'retried')::int, expiries = (h.name = 'expired')::int,
	last_error = CASE WHEN h.name = 'failed' THEN 'busy' END FROM held h WHERE m.partition_id = h.id;
UPDATE job_journal e SET position = CASE h.name WHEN 'hundred' THEN 100 WHEN 'long' THEN 10001 ELSE 2 END,
	total_bytes = CASE h.name WHEN 'large' THEN 16777216 ELSE 0 END FROM held h WHERE e.partition_id = h.id AND e.name = 'retrying';
UPDATE job_journal e SET value = repeat('1', 50) FROM held h WHERE e.partition_id = h.id AND e.name = 'earlier';
UPDATE queues SET encryption_enabled = name = 'secret', deleted_at = CASE WHEN name = 'deleted' THEN now() END`

// The drawn operations would rarely meet a job with steps in each of its states, so this test makes each kind of call for all of them.
func TestShortPathOfJournalsAgreesWithTheGeneralCode(t *testing.T) {
	t.Parallel()
	short, general := newTwin(t), newTwin(t, withoutShortPaths)
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	compare := func(sql string) (want, got twinOutcome) {
		want, got = general.run(now, sql), short.run(now, sql)
		require.NotNil(t, want.rows, "the statement has failed: %s", want.results[len(want.results)-1])
		require.Equal(t, want.results, got.results, sql)
		// Unlike those of an outcome, these rows include what subtransactions have written.
		wantRows, gotRows := general.set(general.tables, true), short.set(short.tables, true)
		require.Equal(t, rowsOnlyIn(wantRows, gotRows), rowsOnlyIn(gotRows, wantRows), sql)
		return want, got
	}
	// call makes one call for each row of from, with further members.
	call := func(members, from, tenant string) (want, got twinOutcome) {
		return compare(fmt.Sprintf(`SELECT log_call_journals_v1(json_agg(jsonb_build_object('action', 'record', 'partition_id', id, 'offset', at,
			'lease_id', lease, 'name', 'unused', 'value', '{"b": 1.0, "a": "é"}', 'call_number', 7) || jsonb_build_object(%s) ORDER BY name), %s) FROM %s`,
			members, tenant, from))
	}
	compare(journalJobs)
	want, got := call(`'name', 'first'`, `held WHERE name LIKE 'usual%'`, "NULL")
	require.True(t, want.called["_store_step"] && !got.called["_store_step"], "the short path stores the usual results")
	call(`'name', 'of another tenant'`, "held", "'00000000-0000-0000-0000-000000000002'")
	call(`'name', 'in each state'`, "held", "NULL")
	call(`'name', 'twice' || i`, "held, generate_series(1, 2) i", "NULL")
	for _, members := range []string{
		`'name', 'earlier'`, `'name', 'retrying'`, `'name', ''`, `'name', E'\t'`, `'name', NULL`, `'consumer_group', 'other'`, `'action', 'open'`,
		`'value', NULL`, `'value', '{'`, `'value', '"\ud800"'`, `'call_number', 1000001`, `'call_number', 0, 'name', 'unnumbered'`,
		`'error', 'no', 'name', 'failed'`, `'value', repeat('1', 16385), 'name', 'large'`,
	} {
		call(members, "held", "NULL")
	}
}

var variablePattern = regexp.MustCompile(`\$[a-z]+`)

// fillVariables usually takes the queue, partition and group from subject, and draws the other values.
func fillVariables(rng *rand.Rand, sql string, n int, subject *strings.Replacer) string {
	if subject != nil && rng.IntN(6) > 0 {
		sql = subject.Replace(sql)
	}
	return variablePattern.ReplaceAllStringFunc(sql, func(variable string) string {
		if variable == "$n" {
			return fmt.Sprint(10000 + n)
		}
		values := shortPathChoices[variable[1:]]
		return fillVariables(rng, values[rng.IntN(len(values))], n, subject)
	})
}

func rowsOnlyIn(a, b map[string]bool) (rows []string) {
	for row := range a {
		if !b[row] {
			rows = append(rows, row)
		}
	}
	return rows
}

// twin is one of two databases that run the same statements.
type twin struct {
	t       *testing.T
	conn    *pgx.Conn
	tables  string
	notices []string
}

// twinOutcome is what a statement has done.
type twinOutcome struct {
	results      []string // rows, the error and notices
	rows, called map[string]bool
}

func newTwin(t *testing.T, setup ...string) *twin {
	w := &twin{t: t}
	config := dbtest.New(t).Pool.Config().ConnConfig
	config.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) { w.notices = append(w.notices, n.Message) }
	var err error
	w.conn, err = pgx.ConnectConfig(t.Context(), config)
	require.NoError(t, err)
	t.Cleanup(func() { w.conn.Close(t.Context()) })
	w.exec(repeatable + ";" + strings.Join(setup, ";"))
	require.NoError(t, w.conn.QueryRow(t.Context(), listTables).Scan(&w.tables))
	return w
}

func (w *twin) exec(sql string) {
	_, err := w.conn.Exec(w.t.Context(), sql)
	require.NoError(w.t, err)
}

// repeatKeyPattern matches the id of a database transaction in the key of a timer.
var repeatKeyPattern = regexp.MustCompile(`%repeat/\d+/`)

func (w *twin) set(sql string, args ...any) map[string]bool {
	rows, _ := w.conn.Query(w.t.Context(), sql, args...)
	set, value := map[string]bool{}, ""
	_, err := pgx.ForEachRow(rows, []any{&value}, func() error {
		set[repeatKeyPattern.ReplaceAllString(value, "%repeat/")] = true
		return nil
	})
	require.NoError(w.t, err)
	return set
}

// run runs statements in one transaction. They may fail only with one of Regent's own errors.
func (w *twin) run(now time.Time, sql string) (o twinOutcome) {
	w.notices = nil
	// The flush resets the counts of function calls.
	w.exec(fmt.Sprintf(`SET test.now = '%s'; SELECT pg_stat_force_next_flush()`, now.Format(time.RFC3339Nano)))
	results, err := w.conn.PgConn().Exec(w.t.Context(), "BEGIN;"+sql).ReadAll()
	for _, result := range results {
		for _, row := range result.Rows {
			o.results = append(o.results, fmt.Sprintf("%s", row))
		}
	}
	if failure := new(pgconn.PgError); errors.As(err, &failure) && strings.HasPrefix(failure.Code, "QN") {
		o.results = append(o.results, repeatKeyPattern.ReplaceAllString(failure.Error(), "%repeat/"))
	} else {
		require.NoError(w.t, err, sql)
		o.rows = w.set(w.tables, false)
		o.called = w.set(`SELECT f FROM unnest('{_append_groups,_lock_pooled,_store_jobs,_push_spread,_scan_queue,_scan_list,_deliver,_advance_cursors,
			_open_messages,_store_step,_append_arrivals}'::text[]) f
			WHERE pg_stat_get_xact_function_calls(f::regproc) > 0`)
	}
	w.exec("COMMIT")
	o.results = append(o.results, w.notices...)
	return o
}

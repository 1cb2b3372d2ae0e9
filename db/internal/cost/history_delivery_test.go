package cost

import (
	"fmt"
	"strings"
)

// deliveryHistory runs every call on a queue with many partitions, and on one with many groups.
var deliveryHistory = []historyTopic{deliveryTopic("delivery", "orders"), deliveryTopic("delivery beside groups", "events"), {
	name: "delivery by labels and to streams",
	setup: func(historySize) []string {
		return []string{
			`SELECT queen.configure_queue_v1('orders', '{"namespace": "shop", "task": "sale"}')`,
			`SELECT queen.pop_discovery_v2('shop', p_group => 'g', p_auto_ack => true)`,
		}
	},
	calls: []historyCall{
		{name: "pop_discovery_v2", sql: `SELECT queen.pop_discovery_v2('shop', p_group => 'g')`},
		{name: "pop_discovery_v2, by task", sql: `SELECT queen.pop_discovery_v2(NULL, 'sale', p_group => 'g')`},
		{name: "log_pop_discovery_v2", sql: `SELECT queen.log_pop_discovery_v2('shop', NULL, 'g')`},
		{name: "log_stream_cycle_v1", sql: `SELECT queen.log_stream_cycle_v1(s.query_id, p.partition_id, '{k}', ARRAY['1'::json],
			p_consumer_group => 'g', p_lease_id => p.lease_id, p_ack_count => 1)
			FROM queen.pop_v2('orders', 1, 'g', 'live1') p, queen.register_stream_query_v1('s', 'orders', 'h') s`},
		{name: "log_seconds_until_ready_v1", sql: `SELECT queen.log_seconds_until_ready_v1('{NULL}', '{NULL}', '{shop}', '{NULL}', '{g}', '{NULL}')`},
	},
}}

// limitedHistory changes the options of a queue, so it must follow the topics that expect it to be ordered.
var limitedHistory = []historyTopic{deliveryTopic("unordered delivery with limits", "orders",
	`SELECT queen.configure_queue_v1('orders', '{"ordered": false}')`,
	`SELECT queen.enqueue_v1('orders', '1', p_priority => 'low')`,
	`SELECT queen.set_group_controls_v1('orders', 'g', '{"maxConcurrency": 50, "rateLimit": {"messages": 9999, "perSeconds": 1},
		"partitionConcurrency": 20, "partitionRate": {"messages": 999, "perSeconds": 1}}')`,
)}

// jobIDHistory has a task with as many recorded ids as there are partitions.
var jobIDHistory = []historyTopic{{
	name: "ids of jobs",
	setup: func(size historySize) []string {
		return []string{
			`SELECT queen.define_job_queue_v1('ids', '{}')`,
			fmt.Sprintf(`SELECT count(*) FROM (SELECT array_agg('1'::json) AS payloads, array_agg(md5(i::text)) AS ids
				FROM generate_series(1, %d) i GROUP BY i / 500) b, queen.push_many_v2('ids', b.payloads, NULL, b.ids)`, size.partitions),
			`VACUUM ANALYZE queen.job_ids`,
		}
	},
	calls: []historyCall{
		{name: "a new id", sql: `SELECT queen.enqueue_v2('ids', '1', '{"transactionId": "new"}')`},
		{name: "new and repeated ids", sql: `SELECT queen.enqueue_many_v2('ids', '{1,2,3}', jsonb_build_array('{"transactionId": "new"}'::jsonb,
			jsonb_build_object('transactionId', md5('1')), jsonb_build_object('transactionId', md5('2'), 'delayMs', 1)))`},
		{name: "a job by its id", sql: `SELECT queen.get_job_v2(queen.reference_v1('ids', 'Default', md5('1')))`},
		{name: "forget ids", sql: `SELECT queen.log_forget_groups_step_v1()`, perItem: 1},
	},
}}

// taskHistory makes tasks of the two logs, so it must follow the topics that use them.
var taskHistory = []historyTopic{taskTopic("a task", "orders"), taskTopic("a task beside groups", "events")}

func taskTopic(name, queue string) historyTopic {
	on := func(sql string) string { return strings.ReplaceAll(sql, "$q", queue) }
	return historyTopic{
		name: name,
		setup: func(historySize) []string {
			return []string{
				on(`SELECT queen.adopt_task_v1('$q')`),
				on(`SELECT queen.enqueue_v2('$q', '1', '{"partition": "done"}', '{}')`),
				on(`SELECT queen.ack_lease_v1(p.lease_id) FROM queen.pop_v2('$q', 1, p_partition => 'done') p`),
			}
		},
		calls: []historyCall{
			{name: "enqueue_v2", sql: on(`SELECT queen.enqueue_v2('$q', to_json(i), NULL, '{}') FROM generate_series(1, 2) i`)},
			{name: "enqueue_many_v2", sql: on(`SELECT queen.enqueue_many_v2('$q', ARRAY[to_json(i)],
				'{"unique": true, "debounceKey": "k", "delayMs": 1}', '{}') FROM generate_series(1, 2) i`)},
			// The division fails if no job is repeated.
			{name: "rerun_jobs_step_v1", sql: on(`SELECT 1 / (queen.rerun_jobs_step_v1('{"queue": "$q", "partition": "done"}',
				p_limit => 1) ->> 'changed')::integer`)},
		},
	}
}

// journalHistory has a running job with as many unfinished children as there are partitions, and a step for every ten.
var journalHistory = []historyTopic{{
	name: "journals",
	setup: func(size historySize) []string {
		return []string{
			`SELECT queen.define_job_queue_v1('parent', '{"jobs": {"mailbox": true}}'), queen.ensure_job_queue_v1('child'), queen.enqueue_v1('parent', '1', 'p', 'job')`,
			`CREATE TABLE parent AS SELECT queen.reference_v1('parent', 'p', 'job', p."offset") AS reference, p.partition_id AS id, p."offset" AS at,
				p.lease_id AS lease FROM queen.pop_v2('parent', p_lease_seconds => 86400) p`,
			fmt.Sprintf(`SELECT count(queen.record_result_v1(p.id, p.at, p.lease, i::text, '1')),
					count(queen.log_spawn_jobs_v1(p.id, p.at, p.lease, 'parts', 10 * i, false, 'child', array_fill('1'::text, '{10}'),
						to_jsonb(array_fill('{}'::jsonb, '{10}')), ARRAY(SELECT generate_series(10 * i, 10 * i + 9)::text)))
				FROM parent p, generate_series(0, %d / 100 * 10 + 1) i`, size.partitions),
			fmt.Sprintf(`SELECT count(queen.emit_v1(p.id, p.at, p.lease, '{1}', CASE WHEN i > 0 THEN 'long' ELSE 'short' END))
				FROM parent p, generate_series(0, %d) i`, size.partitions),
			`VACUUM ANALYZE queen.job_emitted, queen.job_journal, queen.job_children, queen.job_child_keys, queen.job_checks`,
		}
	},
	calls: []historyCall{
		{name: "record_result_v1", sql: `SELECT queen.record_result_v1(p.id, p.at, p.lease, 'new', '1') FROM parent p`},
		{name: "begin_step_v1", sql: `SELECT queen.begin_step_v1(p.id, p.at, p.lease, 'begun') FROM parent p`},
		{name: "finish_step_v1", sql: `SELECT queen.begin_step_v1(p.id, p.at, p.lease, 'whole'), queen.finish_step_v1(p.id, p.at, p.lease, 'whole', '1') FROM parent p`},
		{name: "finish_step_v2", sql: `SELECT queen.begin_step_v1(p.id, p.at, p.lease, 'third'), queen.finish_step_v2(p.id, p.at, p.lease, 'third', '1', 3) FROM parent p`},
		{name: "log_record_result_v1", sql: `SELECT queen.log_record_result_v1(p.id, p.at, p.lease, '1', '1') FROM parent p`},
		{name: "log_open_journal_v1, one step", sql: `SELECT queen.log_open_journal_v1(p.id, p.at, p.lease, p_step => '1') FROM parent p`},
		{name: "log_call_journals_v1", sql: `SELECT queen.log_call_journals_v1(json_build_array(c || '{"action": "record", "name": "shared"}')),
				queen.log_call_journals_v1(json_build_array(c || '{"action": "open", "name": "1"}', c || '{"action": "record", "name": "1"}'))
			FROM parent p, jsonb_build_object('partition_id', p.id, 'offset', p.at, 'lease_id', p.lease, 'value', '1', 'call_number', 1) c`},
		{name: "log_await_entry_v1", sql: `SELECT queen.log_await_entry_v1(p.id, p.at, p.lease, 'signal_wait', 'go', 0, 0),
			queen.log_reopen_entry_v1(p.id, p.at, p.lease, 'signal_wait', 'go') FROM parent p`},
		{name: "log_spawn_jobs_v1", sql: `SELECT queen.log_spawn_jobs_v1(p.id, p.at, p.lease, 'parts', s.items, true, 'child', '{1}', '[{}]', '{new}')
			FROM parent p, queen.job_spawns s`},
		{name: "emit_v1", sql: `SELECT queen.emit_v1(p.id, p.at, p.lease, '{1}', step) FROM parent p, unnest('{short,long,new}'::text[]) step`},
		{name: "log_emit_v1", sql: `SELECT queen.log_emit_v1(json_build_array(json_build_object('partition_id', p.id, 'offset', p.at, 'lease_id', p.lease,
			'step', 'short', 'run', 1, 'batch', 0, 'items', '[1]', 'sizes', '{1}'))) FROM parent p`},
		{name: "read_emitted_v1", sql: `SELECT queen.read_emitted_v1(p.reference, head.position::text) FROM parent p, queen._emitted_head(p.id, p.at) head`},
		{name: "log_follow_jobs_v1", sql: `SELECT n.* FROM parent p, queen._emitted_head(p.id, p.at) head,
				jsonb_build_object('reference', p.reference, 'wants_values', true, 'after', head.position::text,
				'journal_id', p.id, 'journal_offset', p.at) f, queen.log_follow_jobs_v1(json_build_array(f, f || '{"is_due": true}')) n`},
		{name: "signal_job_v1", sql: `SELECT queen.signal_job_v1(p.reference, 'go'), queen.log_check_jobs_step_v1() FROM parent p`},
		{name: "send_to_job_v1", sql: `SELECT queen.send_to_job_v1(p.reference, '1'), queen.log_await_entry_v1(p.id, p.at, p.lease, 'mailbox_wait', 'a'),
			queen.log_end_mailbox_v1(p.id, p.at, p.lease) FROM parent p`},
		{name: "get_journal_v1", sql: `SELECT queen.get_journal_v1(p.reference, p_limit => 3), queen.describe_job_v1(p.reference) FROM parent p`},
		{name: "list_children_v1", sql: `SELECT queen.list_children_v1(p.reference, 'parts', p_limit => 3),
			queen.list_children_v1(p.reference, 'parts', p_failed => true) FROM parent p`},
		{name: "the end of a child", sql: `SELECT (SELECT count(*) FROM queen.log_check_jobs_step_v1() WHERE a.success)
			FROM queen.pop_v2('child', 1) p, queen.ack_lease_v1(p.lease_id) a`},
	},
}}

func deliveryTopic(name, queue string, setup ...string) historyTopic {
	const (
		// Each of these gives p the columns of a delivered message or slice.
		popped  = ` FROM queen.pop_v2('$q', 1, 'g', 'live1') p`
		claimed = ` FROM queen.log_claim_v1('$q', 'g', ARRAY[$id], '{0}') p`
		job     = `queen.reference_v1('$q', 'live1', 'job')`
	)
	replacer := strings.NewReplacer("$q", queue, "$id", fmt.Sprintf(`(SELECT x.id FROM queen.log_partitions x
		WHERE x.queue_id = (SELECT q.id FROM queen._named_queue(queen._tenant(NULL), '%s') q) AND x.name = 'live1')`, queue))
	topic := historyTopic{name: name, setup: func(historySize) []string {
		return append(setup, replacer.Replace(`SELECT queen.push_v1('$q', '1', 'live1', 'job')`))
	}}
	for _, call := range [][2]string{
		{"push_v2", `SELECT queen.push_v2('$q', '1', 'live1')`},
		{"push_v2, a new partition", `SELECT queen.push_v2('$q', '1', 'new')`},
		{"push_v2, no partition", `SELECT queen.push_v2('$q', '1')`},
		{"push_v2, a duplicate", `SELECT queen.push_v2('$q', '1', 'live1', 'job')`},
		{"push_v2, a new queue", `SELECT queen.push_v2('$q-new', '1')`},
		{"push_many_v2", `SELECT queen.push_many_v2('$q', ARRAY['1', '2', '3']::json[], '{live1,live2,new}', '{a,b,c}')`},
		{"log_push_v1", `SELECT queen.log_push_v1('{$q,$q}', '{live1,new}', '{1,1}', '{1,2}', p_skip_locked => true)`},
		{"log_find_pushes_v2", `SELECT queen.log_find_pushes_v2('{$q,$q}', '{live1,Default}', '{1,2}', 60)`},
		{"enqueue_v1", `SELECT queen.enqueue_v1('$q', '1', p_transaction_id => 'other')`},
		{"enqueue_v1, later", `SELECT queen.enqueue_v1('$q', '1', p_transaction_id => 'other', p_deliver_at => now() + interval '1 day')`},
		{"enqueue_many_v1", `SELECT queen.enqueue_many_v1('$q', '{1,2,3}', ('[{"uniqueKey": "' || i || '", "expiresMs": 9999},
			{"transactionId": "job", "partition": "live1", "delayMs": 1}, {"unique": true, "delayMs": 1}]')::jsonb) FROM generate_series(1, 2) i`},
		{"enqueue_v2", `SELECT queen.enqueue_v2('$q', to_json(i)) FROM generate_series(1, 2) i`},
		{"enqueue_many_v2", `SELECT queen.enqueue_many_v2('$q', ARRAY[to_json(i)], '{"unique": true, "debounceKey": "k", "delayMs": 1}')
			FROM generate_series(1, 2) i`},
		{"log_list_job_rules_v1", `SELECT queen.log_list_job_rules_v1(NULL, '$q')`},
		{"log_enqueue_v2", `SELECT queen.log_enqueue_v2('$q', '{1}', '[{"transactionId": "other", "uniqueKey": "k"}]', false, NULL, NULL, NULL)`},

		{"pop_v2", `SELECT queen.pop_v2('$q', 1, 'g')`},
		{"pop_v2, expired jobs", `SELECT queen.pop_v2('$q', 1000 + j.item, 'g', 'live1') FROM queen.enqueue_many_v1('$q', '{1,2}',
			'[{"partition": "live1", "expiresAt": "2020-01-01T00:00:00Z"}, {"partition": "live1", "expiresMs": 999999}]') j`},
		{"pop_v2, 16 partitions", `SELECT queen.pop_v2('$q', 1000, 'g', p_max_partitions => 100)`},
		{"pop_v2, a named partition", `SELECT p.lease_id` + popped},
		{"pop_v2, a finished partition", `SELECT queen.pop_v2('$q', 1, 'g', 'p1')`},
		{"pop_v2, nothing left", `SELECT queen.pop_v2('$q', 1000, 'g', p_auto_ack => true, p_max_partitions => 100) FROM generate_series(1, 2)`},
		{"log_pop_v2", `SELECT queen.log_pop_v2('$q', NULL, 'g', 10)`},
		{"log_pop_fill_v1", `SELECT queen.log_pop_fill_v1('$q', NULL, 'g', 100)`},
		{"log_subscribe_v1", `SELECT queen.log_subscribe_v1('$q', 'g')`},
		{"log_claim_v1", `SELECT p.lease_id` + claimed},
		{"log_claim_v1, no list", `SELECT queen.log_claim_v1('$q', 'g', p_batch => 10, p_max_partitions => 10)`},
		{"log_list_pending_v2", `SELECT queen.log_list_pending_v2('{$q}', '{g}', '{true}', 1000, '{NULL}')`},
		{"log_seconds_until_ready_v1", `SELECT queen.log_seconds_until_ready_v1('{$q}', '{NULL}', '{NULL}', '{NULL}', '{g}', '{NULL}')`},
		{"log_check_partitions_v1", `SELECT queen.log_check_partitions_v1(ARRAY[$id], '{g}')`},
		{"log_check_controls_v2", `SELECT queen.log_check_controls_v2('$q', 'g')`},
		{"log_list_changes_v2", `SELECT queen.log_list_changes_v2(c.position, 1000) FROM queen.log_list_changes_v2(NULL, 1000) c`},

		{"ack_v1", `SELECT queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, 'g')` + popped},
		{"ack_v1, a dead letter", `SELECT queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, 'g', 'dlq')` + popped},
		{"ack_lease_v1", `SELECT queen.ack_lease_v1(p.lease_id, 'g')` + popped},
		{"log_extend_lease_v1, an unknown lease", `SELECT queen.log_extend_lease_v1('unknown')`},
		{"ack_offset_v1", `SELECT queen.ack_offset_v1(p.partition_id, p."offset", p.lease_id, 'g')` + popped},
		{"nack_v1", `SELECT queen.nack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, 'g', p_retry_after_ms => 1000)` + popped},
		{"log_complete_v1", `SELECT queen.log_complete_v1(ARRAY[p.partition_id], '{g}', ARRAY[p.lease_id], ARRAY[p.last_offset])` + claimed},
		{"log_complete_with_outputs_v1", `SELECT queen.log_complete_with_outputs_v1(
			jsonb_build_array(to_jsonb(p) || '{"item": 0, "consumer_group": "g", "output": "1"}'),
			ARRAY[p.partition_id], '{g}', ARRAY[p.lease_id], ARRAY[p."offset"])` + popped},
		{"log_reserve_output_v1", `SELECT queen.log_reserve_output_v1(p.partition_id, p."offset", p.lease_id, 'g')` + popped},
		{"log_extend_leases_v1", `SELECT queen.log_extend_leases_v1(ARRAY[p.lease_id], p_consumer_group => 'g', p_alive => true)` + claimed},
		{"log_list_canceled_v1", `SELECT queen.log_list_canceled_v1('g', ARRAY[p.partition_id], ARRAY[p.first_offset], ARRAY[p.last_offset])` + claimed},
		{"log_withhold_jobs_v1", `SELECT queen.log_withhold_jobs_v1(ARRAY[p.partition_id], ARRAY[p.lease_id], ARRAY[p."offset"], '{-1}', 'g', NULL)` + popped},
		{"hold_jobs_v1", `SELECT queen.hold_jobs_v1(p.partition_id, p.lease_id, 'key', 1000, 'g')` + popped},
		{"refuse_job_v1", `SELECT queen.refuse_job_v1(p.partition_id, p."offset", p.lease_id, 'why', 600, 'g')` + popped},
		{"set_progress_v1", `SELECT queen.set_progress_v1(p.partition_id, p."offset", p.lease_id, '1', 'g')` + popped},
		{"set_output_v1", `SELECT queen.set_output_v1(p.partition_id, p."offset", p.lease_id, '1', 'g')` + popped},
		{"log_transaction_v2", `SELECT queen.log_transaction_v2('{$q}', '{live2}', '{1}', '{1}', '{next}', ARRAY[p.partition_id], '{g}',
			ARRAY[p.lease_id], '{1}', ARRAY[p.transaction_id], '{completed}')` + popped},

		{"get_job_v1", `SELECT queen.get_job_v1(` + job + `, 'g')`},
		{"get_job_v2", `SELECT queen.get_job_v2(` + job + `, 'g')`},
		{"explain_job_v1", `SELECT queen.explain_job_v1(` + job + `, 'g')`},
		{"describe_job_v1", `SELECT queen.describe_job_v1(` + job + `, 'g')`},
		{"list_newest_jobs_v1", `SELECT queen.list_newest_jobs_v1('{"queue": "$q", "partition": "live1", "consumerGroup": "g"}', 1)`},
		{"log_query_jobs_v1", `SELECT queen.log_query_jobs_v1('{"queue": "$q", "partition": "live1", "consumerGroup": "g"}', 1)`},
		{"search_jobs_v1", `SELECT queen.search_jobs_v1('{"queue": "$q", "partition": "live1", "consumerGroup": "g"}', 1)`},
		{"cancel_jobs_step_v1", `SELECT queen.cancel_jobs_step_v1('{"queue": "$q", "partition": "live1", "consumerGroup": "g"}', p_limit => 1)`},
		{"cancel_job_v1", `SELECT queen.cancel_job_v1(` + job + `, 'g')`},
		{"cancel_job_v2", `SELECT queen.cancel_job_v2(` + job + `, p_force => true, p_group => 'g')`},
		// The pop gives the group a cursor. Otherwise that would depend on which partition an earlier topic has happened to pop.
		{"cancel_job_v1, at the commit", `SELECT queen._apply_cancellation(ROW(p.partition_id, 5, q.id, now(), 'g', NULL, 'final')::queen.log_cancellations)
			FROM queen._named_queue(queen._tenant(NULL), '$q') q, queen.pop_v2('$q', 1, 'g', 'live1', p_auto_ack => true) p`},
		{"retry_job_v1", `SELECT queen.retry_job_v1(queen.reference_v1('$q', 'live1', p.transaction_id, p."offset"), 'g')` + popped +
			`, queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, 'g', 'dlq')`},
		{"read_v2", `SELECT queen.read_v2('$q', 'live1')`},
		{"log_fetch_v2", `SELECT queen.log_fetch_v2('{$q}', '{live1}', '{1}')`},
		{"partitions_changed_v1", `SELECT queen.partitions_changed_v1('$q', now() - interval '1 hour')`},
	} {
		topic.calls = append(topic.calls, historyCall{name: call[0], sql: replacer.Replace(call[1])})
	}
	return topic
}

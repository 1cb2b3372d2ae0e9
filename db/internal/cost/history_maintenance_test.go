package cost

import (
	"fmt"
)

var maintenanceHistory = []historyTopic{{
	name:  "stored beside the log",
	setup: storedHistory,
	calls: []historyCall{
		{name: "dead letters: newest", sql: `SELECT queen.list_dead_letters_v1(p_limit => 10)`},
		{name: "dead letters: of a large queue", sql: `SELECT queen.list_dead_letters_v1('failing', p_limit => 10)`},
		{name: "dead letters: of a small queue", sql: `SELECT queen.list_dead_letters_v1('expiring')`},
		{name: "dead letters: search in a large queue", sql: `SELECT queen.search_dead_letters_v1('failing', p_max_rows => 10)`},
		{name: "dead letters: search in a small queue", sql: `SELECT queen.search_dead_letters_v1('expiring')`},
		{name: "dead letters: search in a queue without any", sql: `SELECT queen.search_dead_letters_v1('orders')`},
		{name: "dead letters: export of a small queue", sql: `SELECT queen.log_export_v1('dlq', '{"queue": "expiring"}')`},
		{name: "dead letters: summary of a small queue", sql: `SELECT queen.summarize_dead_letters_v1('expiring')`},
		{name: "dead letters: redrive", sql: `SELECT queen.redrive_dead_letters_step_v1('failing', p_max_rows => 10)`},
		{name: "dead letters: redrive in a small queue", sql: `SELECT queen.redrive_dead_letters_step_v1('expiring')`},
		{name: "dead letters: delete", sql: `SELECT queen.delete_dead_letters_step_v1('failing', p_max_rows => 10)`},
		{name: "dead letters: expire", sql: `SELECT queen.log_purge_dead_letters_step_v1(10)`},
		{name: "timers: schedule", sql: `SELECT queen.schedule_v1('later', '1', now() + '1 h', 'new')`},
		{name: "timers: cancel", sql: `SELECT queen.cancel_timer_v1('later', 'k1')`},
		{name: "timers: get", sql: `SELECT queen.get_timer_v1('later', 'k1')`},
		{name: "timers: list", sql: `SELECT queen.list_timers_v1('later', p_limit => 10)`},
		{name: "timers: fire", sql: `SELECT queen.log_fire_timers_step_v1()`},
		{name: "timers: next", sql: `SELECT queen.log_seconds_until_timer_v1()`},
		{name: "timers: backlog", sql: `SELECT queen.get_timer_backlog_v1()`},
		{name: "schedules: set", sql: `SELECT queen.set_schedule_v1('later', 'new', '0 0 1 1 *', '1')`},
		{name: "schedules: get", sql: `SELECT queen.get_schedule_v1('later', 's1')`},
		{name: "schedules: list", sql: `SELECT queen.list_schedules_v1(p_limit => 10)`},
		{name: "schedules: backlog", sql: `SELECT queen.get_schedule_backlog_v1()`, perItem: 1},
		{name: "workers: report", sql: `SELECT queen.log_report_worker_v1(gen_random_uuid(), 'w',
			'[{"queue": "later", "definition": {}, "running": 0}]', '[{"queue": "later", "name": "s1"}]', true, NULL)`},
		{name: "workers: list", sql: `SELECT queen.list_workers_v1()`},
		{name: "keys: put", sql: `SELECT queen.kv_put_v1('many', 'new', '1', 60)`},
		{name: "keys: get", sql: `SELECT queen.kv_get_v1('many', 'k1')`},
		{name: "keys: list", sql: `SELECT queen.kv_list_v1('many', 'k', p_limit => 10)`},
		{name: "keys: expire", sql: `SELECT queen.log_expire_kv_step_v1()`},
		{name: "keys: backlog", sql: `SELECT queen.get_kv_backlog_v1()`},
	},
}, {
	name:  "maintenance",
	setup: crowdedQueue,
	calls: []historyCall{
		{name: "mark the clock", sql: `SELECT queen.log_mark_clock_v1()`},
		{name: "settle heads", sql: `SELECT queen.log_settle_heads_step_v1(10)`},
		{name: "move arrivals", sql: `SELECT queen.log_move_arrivals_step_v1()`},
		{name: "list feeds", sql: `SELECT queen.log_list_feeds_v1()`},
		{name: "find encrypted queues", sql: `SELECT queen.log_find_encrypted_v1('{jobs}', ARRAY[gen_random_uuid()], NULL)`},
		{name: "key hashing", sql: `SELECT queen.log_get_key_hashing_v1('jobs', '{k}', NULL)`},
		{name: "add a key secret", sql: `SELECT queen.log_add_key_secret_v1('{"encrypted":"AA==","iv":"AAAAAAAAAAAAAAAAAAAAAA==","authTag":"AAAAAAAAAAAAAAAAAAAAAA==","kid":"k"}', 0, NULL)`},
		{name: "check that a queue is unencrypted", sql: `SELECT queen.check_unencrypted_v1('message', 'jobs')`},
		{name: "list the outputs to encrypt", sql: `SELECT queen.log_list_child_outputs_v1()`},
		{name: "store an encrypted output", sql: `SELECT queen.log_store_child_output_v1(gen_random_uuid(), 0, 'a', 1, '{"encrypted":"","iv":"","authTag":"","kid":"k"}')`},
		{name: "list encrypted queues", sql: `SELECT queen.log_encrypted_queues_v1()`, perItem: 1},
		{name: "fold partition events", sql: `SELECT queen.log_fold_partition_events_step_v1(1)`},
		{name: "index times", sql: `SELECT queen.log_index_times_step_v1()`},
		{name: "reclaim", sql: `SELECT queen.log_reclaim_step_v1()`},
		{name: "expire stream state", sql: `SELECT queen.log_expire_stream_state_step_v1()`},
		{name: "advance compaction", sql: `SELECT queen.log_advance_compaction_step_v1()`},
		{name: "list due compactions", sql: `SELECT queen.log_compact_due_v1()`},
		{name: "list due retention", sql: `SELECT queen.log_retention_due_v1(p_resume => true)`, perItem: 2},
		{name: "list consumed partitions beside a group that is behind", sql: `SELECT queen._scan_consumed(ARRAY(
			SELECT jsonb_populate_record(c, '{"completed_before": "infinity"}')
			FROM queen.queues q, queen.log_retention_cutoffs_v1(ARRAY[q.id]) c WHERE q.name = 'crowded'), 100, now())`, perItem: 0.03},
		{name: "sweep partitions together", sql: `SELECT queen.log_sweep_many_step_v1(phase, q.id,
			ARRAY(SELECT id FROM queen.log_partitions WHERE queue_id = q.id ORDER BY name LIMIT 5), p_now => now() + '400 days')
			FROM queen._find_queue('crowded', queen._current_tenant()) q, generate_series(1, 3) phase`},
		{name: "sweep one partition", sql: `SELECT queen.log_sweep_step_v1(phase,
			(SELECT id FROM queen.log_partitions WHERE queue_id = q.id ORDER BY name LIMIT 1), p_now => now() + '400 days')
			FROM queen._find_queue('crowded', queen._current_tenant()) q, generate_series(1, 3) phase`},
		{name: "walk watermarks", sql: `SELECT queen.log_walk_watermarks_step_v1(NULL, 100)`},
		{name: "repair searches", sql: `SELECT queen.log_repair_searches_step_v1(100)`},
		{name: "clean up partitions", sql: `SELECT queen.log_cleanup_partitions_step_v1(p_max_rows => 10, p_resume => true)`},
		{name: "forget groups", sql: `SELECT queen.log_forget_groups_step_v1()`, perItem: 1},
		{name: "purge traces", sql: `SELECT queen.log_purge_traces_step_v1(30)`},
		{name: "purge metrics", sql: `SELECT queen.log_purge_metrics_step_v1()`},
	},
}}

// storedHistory creates a dead letter, a timer and a key for every other partition, and a schedule for each queue. The queue
// expiring has one dead letter, which is newer than those of failing. One timer is due, and one key has expired.
func storedHistory(size historySize) []string {
	return []string{fmt.Sprintf(`
		SELECT queen.configure_queue_v1('expiring', '{"deadLetterRetentionSeconds": 60}'), queen.push_v1('expiring', '1'),
			queen.push_v1('failing', '1'), queen.push_v1('later', '1'), queen.schedule_v1('later', '1', now(), 'due'),
			queen.set_schedule_v1('later', 's0', '0 0 1 1 *', '1');
		SELECT queen.log_subscribe_v1('expiring', 'g', 'all'), queen.log_subscribe_v1('failing', 'g', 'all');
		INSERT INTO queen.log_dlq (queue_id, partition_id, consumer_group, "offset", message_id, transaction_id, payload, error, failed_at)
		SELECT p.queue_id, p.id, 'g', i, gen_random_uuid(), i, '1', 'failed', now() - interval '1 hour' - i * interval '1 s'
		FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id,
			generate_series(CASE q.name WHEN 'failing' THEN %[1]d ELSE 0 END, CASE q.name WHEN 'failing' THEN 1 ELSE 0 END, -1) i
		WHERE q.name IN ('failing', 'expiring');
		INSERT INTO queen.log_timers (tenant_id, message_id, deliver_at, fire_at, created_at, updated_at, queue, timer_key,
			partition, transaction_id, payload)
		SELECT queen._current_tenant(), gen_random_uuid(), t, t, now(), now(), 'later', 'k' || i, 'Default', i, '1'
		FROM generate_series(1, %[1]d) i, LATERAL (SELECT now() + interval '1 day' + i * interval '1 s') x (t);
		INSERT INTO queen.schedules
		SELECT (jsonb_populate_record(s, jsonb_build_object('name', 's' || i))).*
		FROM queen.schedules s, generate_series(1, %[2]d) i WHERE s.queue = 'later';
		INSERT INTO queen.kv (namespace, key, value, expires_at)
		SELECT 'many', 'k' || i, '1', now() + i * interval '1 hour' FROM generate_series(0, %[1]d) i`,
		size.partitions/2, size.queues),
		`VACUUM ANALYZE queen.log_dlq, queen.log_timers, queen.schedules, queen.kv`,
	}
}

// crowdedQueue creates a queue with one message, which all groups but one have consumed. The cursors are stored in the
// order of their index, because a scan counts a buffer whenever it changes pages.
func crowdedQueue(size historySize) []string {
	return []string{fmt.Sprintf(`
		SELECT queen.push_v1('crowded', '1');
		-- The first event belongs to the last queue, which a merge join would reach only after all others.
		INSERT INTO queen.partition_events (id, queue_id, created)
		SELECT repeat('0', 32)::uuid, id, 1 FROM queen.queues ORDER BY id DESC LIMIT 1;
		INSERT INTO queen.consumer_groups_metadata (consumer_group, queue_id, subscription_mode, subscription_timestamp)
		SELECT 'c' || i, q.id, 'all', 'epoch' FROM queen.queues q, generate_series(1, %d) i WHERE q.name = 'crowded';
		INSERT INTO queen.log_consumers (partition_id, consumer_group, committed)
		SELECT p.id, m.consumer_group, -(m.consumer_group = 'c9')::integer
		FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id
		JOIN queen.consumer_groups_metadata m ON m.queue_id = q.id WHERE q.name = 'crowded' ORDER BY 2`, size.groups)}
}

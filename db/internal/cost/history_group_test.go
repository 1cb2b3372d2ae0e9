package cost

import (
	"fmt"

	"regent.local/regent/db/internal/enginetest"
)

// popAsFresh is the first pop of a group that no other call uses.
func popAsFresh(queue, arguments string) string {
	return fmt.Sprintf(`SELECT * FROM queen.pop_v1('%s', 1, 'fresh'%s)`, queue, arguments)
}

// inSteps begins a seek or deletion, given without its closing parenthesis, and runs the first step.
func inSteps(call string) string {
	return `SELECT queen.continue_group_reset_v1(queen.` + call + `, p_in_steps => true))`
}

// anHourAgo is later than all history.
const anHourAgo = `(now() - interval '1 hour')::text`

// countingFew ends a call that counts partitions up to a limit, and puts that limit below the smallest history.
const countingFew = ` FROM set_config('regent.max_counted_partitions', '1000', true)`

var groupHistory = []historyTopic{{
	name: "groups",
	setup: func(size historySize) []string {
		return []string{
			// Retention has emptied all partitions of this queue but three.
			`SELECT queen.configure_queue_v1('emptied')`,
			fmt.Sprintf(`INSERT INTO queen.log_partitions (queue_id, name, last_offset, log_start, reclaimed_to, last_stamp,
				last_write_at, created_at, txns_start, txns_reclaimed_to)
			SELECT q.id, 'p' || i, 0, 1, 1, t.at, date_trunc('second', t.at), t.at, 1, 1
			FROM queen.queues q, generate_series(1, %d) i, LATERAL (SELECT now() - interval '2 hours' - i * interval '1 s') t (at)
			WHERE q.name = 'emptied'`, size.partitions),
			`SELECT queen.push_v1('emptied', '1', 'p' || i) FROM generate_series(1, 3) i`,
			`SELECT queen.log_subscribe_v1('emptied', 'replay'), queen.pop_v1('q1', 1, 'small')`,
			`ANALYZE queen.log_partitions`,
			enginetest.ResetStepSize(500), // fewer partitions than the smallest history has
		}
	},
	calls: []historyCall{
		{name: "log_get_group_deletion_v1", sql: `SELECT queen.log_get_group_deletion_v1('q1', 'small', NULL)`},
		{name: "receipts of the console", sql: `SELECT queen.log_claim_receipt_v1(id, 0, NULL), queen.log_record_receipt_v1(id, 0, 'done', '{}', NULL)
			FROM gen_random_uuid() id`},
		{name: "first pop, all", sql: popAsFresh("orders", "")},
		{name: "first pop, queue mode", sql: `SELECT * FROM queen.pop_v1('orders')`},
		{name: "first pop, new", sql: popAsFresh("orders", `, p_subscription_mode => 'new'`)},
		{name: "first pop, old time", sql: popAsFresh("orders", `, p_subscription_from => (now() - interval '19 days')::text`)},
		{name: "first pop, recent time", sql: popAsFresh("orders", `, p_subscription_from => `+anHourAgo)},
		{name: "first pop, emptied", sql: popAsFresh("emptied", "")},
		{name: "first pop, many groups", sql: popAsFresh("events", "")},
		{name: "first pop, many queues", sql: popAsFresh("q2", "")},
		{name: "later pop, emptied", sql: `SELECT * FROM queen.pop_v1('emptied', 100, 'replay', p_max_partitions => 100)`},
		{name: "first listing, emptied", sql: `SELECT * FROM queen.log_list_pending_v2('{emptied}', '{replay}', '{true}', 50000, '{NULL}')`},
		{name: "subscribe", sql: `SELECT * FROM queen.log_subscribe_v1('orders', 'fresh')`},
		{name: "seek to the end", sql: `SELECT queen.seek_consumer_group_v1('orders', 'g', true)`},
		{name: "seek to the end, dry run", sql: `SELECT queen.seek_consumer_group_v1('orders', 'g', true, p_dry_run => true)` + countingFew},
		{name: "seek to a recent time", sql: `SELECT queen.seek_consumer_group_v1('orders', 'g', false, ` + anHourAgo + `)`},
		{name: "seek to a recent time, dry run", sql: `SELECT queen.seek_consumer_group_v1('orders', 'g', false, ` + anHourAgo + `, p_dry_run => true)` + countingFew},
		{name: "seek to the start, emptied", sql: `SELECT queen.seek_consumer_group_v1('emptied', 'replay', false, '2000-01-01')`},
		{name: "seek to the start, in steps", sql: inSteps(`seek_consumer_group_v1('orders', 'g', false, '2000-01-01'`)},
		{name: "seek a new group, in steps", sql: inSteps(`seek_consumer_group_v1('orders', 'fresh', true`)},
		{name: "seek to a recent time, in steps", sql: inSteps(`seek_consumer_group_v1('orders', 'g', false, ` + anHourAgo)},
		{name: "delete a large group, in steps", sql: inSteps(`delete_consumer_group_v1('g', 'orders'`)},
		{name: "delete an unknown group, in steps", sql: inSteps(`delete_consumer_group_v1('fresh', 'orders'`)},
		{name: "seek one partition", sql: `SELECT queen.seek_consumer_group_v1('orders', 'g', p_partition => 'p7', p_offset => 0)`},
		{name: "seek one partition, dry run", sql: `SELECT queen.seek_consumer_group_v1('orders', 'g', true, NULL, 'p7', p_dry_run => true)`},
		{name: "seek, many groups", sql: `SELECT queen.seek_consumer_group_v1('events', 'g7', true)`},
		{name: "seek a new group, many groups", sql: `SELECT queen.seek_consumer_group_v1('events', 'fresh', true)`},
		{name: "seek, many groups, dry run", sql: `SELECT queen.seek_consumer_group_v1('events', 'fresh', true, p_dry_run => true)`},
		{name: "delete an unknown group", sql: `SELECT queen.delete_consumer_group_v1('fresh')`},
		{name: "delete a small group", sql: `SELECT queen.delete_consumer_group_v1('small')`},
		{name: "delete one of many groups", sql: `SELECT queen.delete_consumer_group_v1('g7')`},
		{name: "delete its cursors", sql: `SELECT queen.delete_consumer_group_v1('g7', 'events', false)`},
		{name: "delete a group from one of many queues", sql: `SELECT queen.delete_consumer_group_v1('g', 'q7')`},
		{name: "update a subscription", sql: `SELECT queen.update_subscription_v1('g7', '2020-01-01')`},
		{name: "update a subscription on many queues", sql: `SELECT queen.update_subscription_v1('g', '2020-01-01')`, perItem: 20},
		{name: "pause and resume", sql: `SELECT queen.pause_queue_v1('orders'), queen.resume_queue_v1('orders')`},
		{name: "pause, many groups", sql: `SELECT queen.pause_queue_v1('events')`, perItem: 12},
		{name: "pause a group", sql: `SELECT queen.set_group_controls_v1('events', 'g7', '{"paused": true}')`},
		{name: "limit a group", sql: `SELECT queen.set_group_controls_v1('orders', 'g', '{"maxConcurrency": 5, "partitionConcurrency": 2,
			"rateLimit": {"messages": 1, "perSeconds": 1}, "partitionRate": {"messages": 1, "perSeconds": 1}}')`},
		{name: "remove limits", sql: `SELECT queen.set_group_controls_v1('orders', 'g', c) FROM unnest(ARRAY[
			'{"partitionConcurrency": 2}', '{"partitionConcurrency": null}']::jsonb[]) c`},
		{name: "get controls", sql: `SELECT queen.get_group_controls_v1('orders', 'g'), queen.get_group_controls_v1('events', 'g7')`},
		{name: "turn order off", sql: `SELECT queen.configure_queue_v1('orders', '{"ordered": false}')`},
		{name: "turn order on", sql: `SELECT queen.configure_queue_v1('jobs', '{"ordered": true}')`},
		{name: "compact", sql: `SELECT queen.configure_queue_v1('orders', '{"cleanupPolicy": "compact"}')`},
		{name: "set retention", sql: `SELECT queen.configure_queue_v1('orders', '{"retentionEnabled": true, "retentionSeconds": 60}')`},
		{name: "spread", sql: `SELECT queen.configure_queue_v1('orders', '{"spreadPartitions": 8}')`},
		{name: "set labels", sql: `SELECT queen.configure_queue_v1('orders', '{"namespace": "n1"}')`},
		{name: "add a feed", sql: `SELECT queen.configure_queue_v1('copy', '{"numberedPartitions": 1}'),
			queen.configure_queue_v1('orders', '{"feedQueue": "copy"}')`},
		{name: "configure, many groups", sql: `SELECT queen.configure_queue_v1('events', '{"leaseTime": 5}')`},
		{name: "delete a queue", sql: `SELECT queen.delete_queue_v1('orders')`},
		{name: "delete a queue, many groups", sql: `SELECT queen.delete_queue_v1('events')`, perItem: 1},
	},
}}

package cost

import (
	"fmt"
)

// kafkaHistory adds as many topics as there are queues, and to the topic t as many abandoned groups, producers and
// transactional ids as there are groups. The groups live and live2 have one member, and the transaction open has records
// and offsets. It must be the last topic, because other calls report on all queues and groups.
var kafkaHistory = []historyTopic{{name: "kafka", setup: addKafkaHistory, calls: kafkaCalls}}

const (
	liveMember    = `'live', (SELECT leader FROM queen.kafka_groups WHERE tenant_id = queen._tenant(NULL) AND name = 'live'), NULL, 1`
	openTxn       = `'open', 7, 0`
	twoPartitions = `'{t,t}', '{0,1}'`
	liveHeartbeat = `SELECT queen.log_kafka_heartbeat_v1(` + liveMember + `, NULL, md5('')::uuid, 5000)`
	joinTopic     = `SELECT queen.log_kafka_join_group_v1('%s', '', NULL, 'consumer', '{range}', '{m}', '{t}', 1800000, 1800000)`
	joinConsumer  = `SELECT queen.log_kafka_consumer_heartbeat_v1('live2', '%s', 0, '{}', '{}', '{t}', p_rebalance_timeout_ms => 1800000, p_session_timeout_ms => 1800000)`
	liveConsumer  = `SELECT queen.log_kafka_consumer_heartbeat_v1('live2', 'a', 1, p_session_timeout_ms => 1800000, p_server_id => md5('')::uuid, p_report_ms => 5000)`
	produceOne    = `SELECT queen.log_produce_v1('{t}', '{0}', '{1}', '{0}', '{%d}', '{0}', '{0}', '{false}', '{1}', NULL, NULL, NULL, true%s)`
)

var kafkaCalls = []historyCall{
	{name: "Metadata", sql: `SELECT queen.log_list_topics_v1('{t}', NULL)`},
	{name: "Metadata of all", sql: `SELECT queen.log_list_topics_v1(NULL, NULL)`, perItem: 1},
	{name: "CreateTopics", sql: `SELECT queen.log_list_topics_v1('{new}', NULL, true)`},
	{name: "DescribeConfigs", sql: `SELECT queen.log_describe_topic_v1('t')`},
	{name: "DescribeLogDirs", sql: `SELECT queen.log_list_topic_sizes_v1('{t}')`},
	// The next two ask each group of the topic: what it loses, and whether it is still running.
	{name: "DeleteRecords", sql: `SELECT queen.log_delete_records_v1('t', 0, 1)`, perItem: 3},
	{name: "DeleteTopics", sql: `SELECT queen.log_delete_topic_v1('t', NULL)`, perItem: 1},
	{name: "Produce", sql: fmt.Sprintf(produceOne, 8, "")},
	{name: "Fetch", sql: `SELECT queen.log_fetch_v3(` + twoPartitions + `, '{0,0}', '{9999,9999}', 9999)`},
	{name: "ListOffsets", sql: `SELECT queen.log_list_topic_offsets_v1('{t,t,t}', '{0,0,0}', '{-1,-3,1}')`},
	{name: "JoinGroup", sql: fmt.Sprintf(joinTopic, "live")},
	{name: "JoinGroup, new", sql: fmt.Sprintf(joinTopic, "new"), perItem: 0.03}, // counts the groups for the tenant's limit
	{name: "JoinGroup, repeated", sql: `SELECT queen.log_kafka_await_join_v1(` + liveMember[:len(liveMember)-len(", 1")] + `)`},
	{name: "SyncGroup", sql: `SELECT queen.log_kafka_sync_group_v1(` + liveMember + `)`},
	{name: "Heartbeat, recorded", sql: `SELECT queen.log_kafka_heartbeat_v1(` + liveMember + `)`},
	{name: "Heartbeat", sql: liveHeartbeat},
	{name: "end of heartbeats", sql: `SELECT queen.log_kafka_record_silence_v1(name, leader, md5('')::uuid, 0) FROM queen.kafka_groups WHERE tenant_id = queen._tenant(NULL) AND name = 'live'`},
	{name: "LeaveGroup", sql: `SELECT queen.log_kafka_leave_group_v1(name, ARRAY[leader], '{NULL}') FROM queen.kafka_groups WHERE tenant_id = queen._tenant(NULL) AND name = 'live'`},
	{name: "ConsumerGroupHeartbeat", sql: liveConsumer},
	{name: "ConsumerGroupHeartbeat, join", sql: fmt.Sprintf(joinConsumer, "b")},
	{name: "ConsumerGroupHeartbeat, leave", sql: `SELECT queen.log_kafka_consumer_heartbeat_v1('live2', 'a', -1)`},
	{name: "ConsumerGroupDescribe", sql: `SELECT queen.log_kafka_describe_consumers_v1('live2')`},
	{name: "OffsetCommit, with an epoch", sql: `SELECT queen.log_kafka_commit_offsets_v1('live2', 'a', NULL, 1, ` + twoPartitions + `, '{2,2}')`},
	{name: "OffsetCommit", sql: `SELECT queen.log_kafka_commit_offsets_v1(` + liveMember + `, ` + twoPartitions + `, '{2,2}')`},
	{name: "OffsetCommit, backward", sql: `SELECT queen.log_kafka_commit_offsets_v1(` + liveMember + `, ` + twoPartitions + `, '{0,0}')`},
	{name: "OffsetCommit, new group", sql: `SELECT queen.log_kafka_commit_offsets_v1('new', '', NULL, -1, ` + twoPartitions + `, '{2,2}')`},
	{name: "OffsetCommit, unchanged", sql: `SELECT queen.log_kafka_is_committed_v1('k1', '', NULL, -1, ` + twoPartitions + `, '{1,1}')`},
	{name: "OffsetFetch", sql: `SELECT queen.log_kafka_fetch_offsets_v1('live', ` + twoPartitions + `, true)`},
	{name: "OffsetFetch, new group", sql: `SELECT queen.log_kafka_fetch_offsets_v1('new', ` + twoPartitions + `)`},
	{name: "OffsetFetch of all", sql: `SELECT queen.log_kafka_fetch_offsets_v1('k1')`},
	{name: "OffsetDelete", sql: `SELECT queen.log_kafka_delete_offsets_v1('k1', ` + twoPartitions + `)`},
	{name: "DescribeGroups", sql: `SELECT queen.log_kafka_describe_group_v1('live')`},
	{name: "DescribeGroups, abandoned", sql: `SELECT queen.log_kafka_describe_group_v1('k1')`},
	{name: "DescribeGroups, unknown", sql: `SELECT queen.log_kafka_describe_group_v1('new')`},
	{name: "ListGroups", sql: `SELECT queen.log_kafka_list_groups_v1()`, perItem: 6},
	{name: "DeleteGroups", sql: `SELECT queen.log_kafka_delete_group_v1('k1')`},
	{name: "InitProducerId", sql: `SELECT queen.log_kafka_init_producer_v1()`},
	{name: "InitProducerId, transactional", sql: `SELECT queen.log_kafka_init_producer_v1('new')`},
	{name: "AddPartitionsToTxn", sql: `SELECT queen.log_kafka_add_to_transaction_v1(` + openTxn + `, ` + twoPartitions + `)`},
	{name: "TxnOffsetCommit", sql: `SELECT queen.log_kafka_commit_offsets_v1(` + liveMember + `, ` + twoPartitions + `, '{2,2}', NULL, ` + openTxn + `)`},
	{name: "EndTxn", sql: `SELECT queen.log_kafka_lock_transaction_v1('open'), queen.log_kafka_end_transaction_v1(` + openTxn + `, true)`},
	{name: "DescribeTransactions", sql: `SELECT queen.log_kafka_describe_transactions_v1('{open}')`},
	{name: "DescribeProducers", sql: `SELECT queen.log_kafka_describe_producers_v1('{t}', '{0}', 10)`},
	{name: "ListTransactions", sql: `SELECT queen.log_kafka_list_transactions_v1(p_max_rows => 10)`},
	{name: "push to a topic", sql: `SELECT queen.push_v1('t', '1', 'Default-0')`},
	{name: "pop from a topic", sql: `SELECT queen.pop_v1('t', 1, 'k2')`},
}

func addKafkaHistory(size historySize) []string {
	return []string{
		`SELECT queen.configure_queue_v1('t', '{"numberedPartitions": 2}')`,
		`SELECT queen.push_v1('t', '1', 'Default-' || i % 2) FROM generate_series(1, 6) i`,
		fmt.Sprintf(`
			WITH q AS (INSERT INTO queen.queues (name, numbered_partitions) SELECT 't' || i, 1 FROM generate_series(1, %[1]d) i RETURNING id)
			INSERT INTO queen.log_partitions (queue_id, name) SELECT id, 'Default-0' FROM q ON CONFLICT DO NOTHING;

			CREATE TEMP VIEW t_partitions AS SELECT p.* FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id AND q.name = 't';
			INSERT INTO queen.log_consumers (partition_id, consumer_group, committed, kafka_metadata)
			SELECT p.id, 'k' || i, 0, '' FROM t_partitions p, generate_series(1, %[2]d) i;
			INSERT INTO queen.consumer_groups_metadata (consumer_group, queue_id, subscription_mode, subscription_timestamp, kafka_only)
			SELECT 'k' || i, q.id, 'all', 'epoch', true FROM queen.queues q, generate_series(1, %[2]d) i WHERE q.name = 't';
			INSERT INTO queen.group_activity (queue_id, consumer_group, slot, last_active_at, leased_until, kafka_commit_at)
			SELECT q.id, 'k' || i, 1, now() - interval '1 day', now() - interval '1 day', CASE i WHEN 1 THEN now() END
			FROM queen.queues q, generate_series(1, %[2]d) i WHERE q.name = 't';
			INSERT INTO queen.kafka_groups (tenant_id, name, protocol_type)
			SELECT queen._tenant(NULL), 'k' || i, 'consumer' FROM generate_series(3, %[2]d) i;

			INSERT INTO queen.kafka_producers
			SELECT p.id, 100 + i, 0, 1, '{0}', '{1}', '{0}', now(), now() + '1 day'
			FROM t_partitions p, generate_series(1, 10 * %[2]d) i WHERE p.name = 'Default-0';
			INSERT INTO queen.kafka_transactions (tenant_id, name, producer_id, timeout, state, timeline)
			SELECT queen._tenant(NULL), 'x' || i, 100 + i, '1 minute', 'committed', 1 FROM generate_series(1, 10 * %[2]d) i`,
			size.queues, size.groups),
		fmt.Sprintf(joinTopic, "live"),
		`SELECT queen.log_kafka_sync_group_v1(` + liveMember + `)`,
		`SELECT queen.log_kafka_commit_offsets_v1(` + liveMember + `, ` + twoPartitions + `, '{1,1}')`,
		liveHeartbeat, fmt.Sprintf(joinConsumer, "a"), liveConsumer,
		`SELECT queen.log_kafka_init_producer_v1('open', 900000); UPDATE queen.kafka_transactions SET producer_id = 7 WHERE name = 'open'`,
		`SELECT queen.log_kafka_add_to_transaction_v1(` + openTxn + `, ` + twoPartitions + `), queen.log_kafka_add_to_transaction_v1(` + openTxn + `)`,
		fmt.Sprintf(produceOne, 7, ", 'open'"),
		`SELECT queen.log_kafka_commit_offsets_v1(` + liveMember + `, ` + twoPartitions + `, '{2,2}', NULL, ` + openTxn + `)`,
		`VACUUM ANALYZE queen.queues, queen.log_partitions, queen.log_consumers, queen.consumer_groups_metadata,
			queen.group_activity, queen.kafka_groups, queen.kafka_producers, queen.kafka_transactions`,
	}
}

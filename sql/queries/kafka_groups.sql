-- name: KafkaJoinGroup :one
-- KafkaJoinGroup answers JoinGroup. If the result is Waiting, continue with KafkaAwaitJoin. Do the same
-- if there is no row, because it has more than MaxBytes. Zero is no limit.
SELECT * FROM queen.log_kafka_join_group_v1(
    p_group => @consumer_group::text,
    p_member_id => @member_id::text,
    p_instance_id => sqlc.narg('instance_id')::text,
    p_protocol_type => @protocol_type::text,
    p_protocols => @protocols::text[],
    p_metadata => @metadata::bytea[],
    p_topics => @topics::text[],
    p_session_timeout_ms => @session_timeout_ms::integer,
    p_rebalance_timeout_ms => @rebalance_timeout_ms::integer,
    p_require_member_id => @require_member_id::boolean,
    p_client_id => @client_id::text,
    p_client_host => @client_host::text,
    p_tenant_id => @tenant_id::uuid,
    p_initial_delay_ms => @initial_delay_ms::integer) j
WHERE @max_bytes::integer = 0 OR pg_column_size(j) <= @max_bytes::integer;

-- name: KafkaAwaitJoin :one
-- KafkaAwaitJoin continues a join that is waiting, and keeps its member alive. MaxBytes is as in KafkaJoinGroup.
SELECT * FROM queen.log_kafka_await_join_v1(
    p_group => @consumer_group::text,
    p_member_id => @member_id::text,
    p_instance_id => sqlc.narg('instance_id')::text,
    p_tenant_id => @tenant_id::uuid) j
WHERE @max_bytes::integer = 0 OR pg_column_size(j) <= @max_bytes::integer;

-- name: KafkaSyncGroup :one
-- KafkaSyncGroup answers SyncGroup. If the result is Waiting, call it again with Repeated.
SELECT * FROM queen.log_kafka_sync_group_v1(
    p_group => @consumer_group::text,
    p_member_id => @member_id::text,
    p_instance_id => sqlc.narg('instance_id')::text,
    p_generation => @generation::integer,
    p_protocol_type => sqlc.narg('protocol_type')::text,
    p_protocol => sqlc.narg('protocol')::text,
    p_member_ids => @member_ids::text[],
    p_assignments => @assignments::bytea[],
    p_repeated => @repeated::boolean,
    p_tenant_id => @tenant_id::uuid);

-- name: KafkaHeartbeat :one
-- KafkaHeartbeat answers Heartbeat. With a ServerID, call KafkaRecordSilence within ReportMs unless another follows.
SELECT * FROM queen.log_kafka_heartbeat_v1(
    p_group => @consumer_group::text,
    p_member_id => @member_id::text,
    p_instance_id => sqlc.narg('instance_id')::text,
    p_generation => @generation::integer,
    p_tenant_id => @tenant_id::uuid,
    p_server_id => sqlc.narg('server_id')::uuid,
    p_report_ms => @report_ms::integer);

-- name: KafkaRecordSilence :one
-- KafkaRecordSilence records when the heartbeats of a member have stopped. If the result is false, call it again.
SELECT queen.log_kafka_record_silence_v1(
    p_group => @consumer_group::text,
    p_member_id => @member_id::text,
    p_server_id => @server_id::uuid,
    p_silent_ms => @silent_ms::bigint,
    p_tenant_id => @tenant_id::uuid);

-- name: KafkaLeaveGroup :many
-- KafkaLeaveGroup answers LeaveGroup, with a row for each member in order.
SELECT * FROM queen.log_kafka_leave_group_v1(
    p_group => @consumer_group::text,
    p_member_ids => @member_ids::text[],
    p_instance_ids => (@instance_ids::varchar[])::text[],
    p_tenant_id => @tenant_id::uuid);

-- name: KafkaCommitOffsets :many
-- KafkaCommitOffsets answers OffsetCommit and TxnOffsetCommit, with a row for each partition in order.
SELECT * FROM queen.log_kafka_commit_offsets_v1(
    p_group => @consumer_group::text,
    p_member_id => @member_id::text,
    p_instance_id => sqlc.narg('instance_id')::text,
    p_generation => @generation::integer,
    p_topics => @topics::text[],
    p_partitions => @partitions::integer[],
    p_offsets => @offsets::bigint[],
    p_metadata => @metadata::bytea[],
    p_transactional_id => sqlc.narg('transactional_id')::text,
    p_producer_id => @producer_id::bigint,
    p_epoch => @epoch::integer,
    p_tenant_id => @tenant_id::uuid,
    p_leader_epochs => @leader_epochs::integer[]);

-- name: KafkaIsCommitted :one
-- KafkaIsCommitted reports whether KafkaCommitOffsets would succeed and change nothing.
SELECT queen.log_kafka_is_committed_v1(
    p_group => @consumer_group::text,
    p_member_id => @member_id::text,
    p_instance_id => sqlc.narg('instance_id')::text,
    p_generation => @generation::integer,
    p_topics => @topics::text[],
    p_partitions => @partitions::integer[],
    p_offsets => @offsets::bigint[],
    p_metadata => @metadata::bytea[],
    p_tenant_id => @tenant_id::uuid,
    p_leader_epochs => @leader_epochs::integer[]);

-- name: KafkaFetchOffsets :many
-- KafkaFetchOffsets answers OffsetFetch, with a row for each partition in order. Nil Topics select all offsets.
SELECT * FROM queen.log_kafka_fetch_offsets_v1(
    p_group => @consumer_group::text,
    p_topics => @topics::text[],
    p_partitions => @partitions::integer[],
    p_require_stable => @require_stable::boolean,
    p_tenant_id => @tenant_id::uuid,
    p_max_bytes => nullif(@max_bytes::integer, 0));

-- name: KafkaDeleteOffsets :many
-- KafkaDeleteOffsets answers OffsetDelete, with a row for each partition in order, or one with Item -1 for the request.
SELECT * FROM queen.log_kafka_delete_offsets_v1(
    p_group => @consumer_group::text,
    p_topics => @topics::text[],
    p_partitions => @partitions::integer[],
    p_tenant_id => @tenant_id::uuid);

-- name: KafkaDescribeGroupUpTo :one
-- KafkaDescribeGroupUpTo answers DescribeGroups for one group. It returns no row instead of one with more than
-- MaxBytes.
SELECT * FROM queen.log_kafka_describe_group_v1(p_group => @consumer_group::text, p_tenant_id => @tenant_id::uuid) d
WHERE pg_column_size(d) <= @max_bytes::integer;

-- name: KafkaListGroups :many
-- KafkaListGroups answers ListGroups. Empty States select all groups.
SELECT * FROM queen.log_kafka_list_groups_v1(p_states => @states::text[], p_tenant_id => @tenant_id::uuid);

-- name: KafkaDeleteGroup :one
-- KafkaDeleteGroup answers DeleteGroups for one group.
SELECT * FROM queen.log_kafka_delete_group_v1(p_group => @consumer_group::text, p_tenant_id => @tenant_id::uuid);

-- name: ListConsumerGroups :one
-- ListConsumerGroups returns the consumer groups as JSON, one entry per group and queue.
SELECT queen.list_consumer_groups_v1(p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: ListLaggingPartitions :one
-- ListLaggingPartitions returns the partitions where a group lags by at least the given time, longest lag
-- first.
SELECT queen.list_lagging_partitions_v1(
    p_min_lag_seconds => @min_lag_seconds::integer,
    p_tenant_id => @tenant_id::uuid
)::json AS result;

-- name: ListLaggingPartitionsUpTo :one
-- ListLaggingPartitionsUpTo is ListLaggingPartitions for one group, unless that is empty. In a queue with more than
-- max_partitions, unless that is 0, it examines only that many.
SELECT queen.list_lagging_partitions_v1(
    p_min_lag_seconds => @min_lag_seconds::integer,
    p_tenant_id => @tenant_id::uuid,
    p_group => nullif(@consumer_group::text, ''),
    p_max_partitions => nullif(@max_partitions::integer, 0)
)::json AS result;

-- name: GetConsumerGroup :one
-- GetConsumerGroup returns a consumer group's lag, consumed count and lease state for each partition where it
-- has a cursor.
SELECT queen.get_consumer_group_v1(p_group => @consumer_group::text, p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: GetConsumerGroupUpTo :one
-- GetConsumerGroupUpTo is GetConsumerGroup with only pending partitions, and at most max_partitions, of the queues
-- that have more, unless that is 0.
SELECT queen.get_consumer_group_v1(
    p_group => @consumer_group::text,
    p_tenant_id => @tenant_id::uuid,
    p_max_partitions => nullif(@max_partitions::integer, 0)
)::json AS result;

-- name: UpdateSubscription :one
-- UpdateSubscription sets the time from which a consumer group starts in partitions that it has not read yet.
SELECT queen.update_subscription_v1(
    p_group => @consumer_group::text,
    p_timestamp => @since::text,
    p_tenant_id => @tenant_id::uuid
)::json AS result;

-- name: SeekConsumerGroup :one
-- SeekConsumerGroup moves a consumer group to the end of a queue or partition, or to the first message stored
-- at or after a timestamp.
SELECT queen.seek_consumer_group_v1(
    p_queue => @queue::text,
    p_group => @consumer_group::text,
    p_to_end => @to_end::boolean,
    p_timestamp => sqlc.narg('since')::text,
    p_partition => sqlc.narg('partition')::text,
    p_tenant_id => @tenant_id::uuid
)::json AS result;

-- name: DeleteConsumerGroup :one
-- DeleteConsumerGroup deletes a consumer group from one queue or from all queues.
SELECT queen.delete_consumer_group_v1(
    p_group => @consumer_group::text,
    p_queue => sqlc.narg('queue')::text,
    p_delete_metadata => @delete_metadata::boolean,
    p_tenant_id => @tenant_id::uuid
)::json AS result;

-- name: SeekGroup :one
-- SeekGroup is SeekConsumerGroup with a target offset, an expected offset and a dry run.
SELECT queen.seek_consumer_group_v1(
    p_queue => @queue::text,
    p_group => @consumer_group::text,
    p_to_end => @to_end::boolean,
    p_timestamp => sqlc.narg('since')::text,
    p_partition => sqlc.narg('partition')::text,
    p_offset => sqlc.narg('at_offset')::bigint,
    p_expected_offset => sqlc.narg('expected_offset')::bigint,
    p_dry_run => @dry_run::boolean,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: SeekGroupInSteps :one
-- SeekGroupInSteps is SeekGroup, but leaves a large seek to ContinueGroupReset.
SELECT queen.seek_consumer_group_v1(
    p_queue => @queue::text,
    p_group => @consumer_group::text,
    p_to_end => @to_end::boolean,
    p_timestamp => sqlc.narg('since')::text,
    p_partition => sqlc.narg('partition')::text,
    p_offset => sqlc.narg('at_offset')::bigint,
    p_expected_offset => sqlc.narg('expected_offset')::bigint,
    p_dry_run => @dry_run::boolean,
    p_tenant_id => @tenant_id::uuid,
    p_in_steps => true)::json AS result;

-- name: DeleteGroupInSteps :one
-- DeleteGroupInSteps is DeleteConsumerGroup, but leaves the cursors in a large queue to ContinueGroupReset.
SELECT queen.delete_consumer_group_v1(
    p_group => @consumer_group::text,
    p_queue => sqlc.narg('queue')::text,
    p_delete_metadata => @delete_metadata::boolean,
    p_tenant_id => @tenant_id::uuid,
    p_in_steps => true)::json AS result;

-- name: ContinueGroupReset :one
-- ContinueGroupReset runs the next step of a seek or deletion whose result has inProgress, and returns the new result.
SELECT queen.continue_group_reset_v1(p_result => @previous::json, p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: ExtendStatementTimeout :exec
-- ExtendStatementTimeout multiplies statement_timeout for the rest of the transaction.
SELECT set_config(s.name, least(s.setting::bigint * sqlc.arg(factor)::integer, s.max_val::bigint)::text, true)
FROM pg_catalog.pg_settings s WHERE s.name = 'statement_timeout';

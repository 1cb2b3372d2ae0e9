-- name: ListConsumerGroups :one
-- ListConsumerGroups returns the consumer groups as JSON, one entry per group and queue.
SELECT queen.list_consumer_groups_v1(p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: ListLaggingPartitionsUpTo :one
-- ListLaggingPartitionsUpTo returns the partitions where a group lags by at least the given time, longest lag first. An
-- empty group means any. In a queue with more than max_partitions, unless that is 0, it examines only that many.
SELECT queen.list_lagging_partitions_v1(
    p_min_lag_seconds => @min_lag_seconds::integer,
    p_tenant_id => @tenant_id::uuid,
    p_group => nullif(@consumer_group::text, ''),
    p_max_partitions => nullif(@max_partitions::integer, 0)
)::json AS result;

-- name: GetConsumerGroupUpTo :one
-- GetConsumerGroupUpTo returns a consumer group's lag, consumed count and lease state for each partition where it has a
-- cursor. Of a queue with more than max_partitions, unless that is 0, it returns only pending ones, and at most that
-- many.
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

-- name: SeekGroupInSteps :one
-- SeekGroupInSteps moves a consumer group to an offset, to a timestamp, or to the end of a queue or partition. It
-- leaves a large seek to ContinueGroupReset.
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
-- DeleteGroupInSteps deletes a consumer group from one queue or from all. It leaves the cursors in a large queue to
-- ContinueGroupReset.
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

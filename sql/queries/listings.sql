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

-- name: ListQueues :one
-- ListQueues returns all queues with their counts as JSON, newest first.
SELECT queen.list_queues_v1(p_tenant_id => @tenant_id::uuid, p_cached => @cached::boolean)::json AS result;

-- name: GetQueueUpTo :one
-- GetQueueUpTo returns a queue's options, totals and partitions as JSON. It leaves out the partitions if there are more
-- than max_partitions, unless that is 0.
SELECT queen.get_queue_v1(
    p_queue => @queue::text,
    p_tenant_id => @tenant_id::uuid,
    p_max_partitions => nullif(@max_partitions::integer, 0)
)::json AS result;

-- name: QueueDepth :one
-- QueueDepth returns the backlog of a queue, in total and per partition.
SELECT queen.log_queue_depth_v1(
    p_queue => @queue::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => @tenant_id::uuid,
    p_max_partitions => nullif(@max_partitions::integer, 0),
    p_list_partitions => NOT @omit_partitions::boolean
)::json AS result;

-- name: ListPartitions :one
-- ListPartitions returns a page of a queue's partitions with the position of one group.
SELECT queen.list_partitions_v1(
    p_queue => @queue::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_partition => sqlc.narg('partition')::text,
    p_prefix => sqlc.narg('prefix')::text,
    p_sort => @sort::text,
    p_limit => @max_rows::integer,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => @tenant_id::uuid,
    p_max_partitions => nullif(@max_partitions::integer, 0))::json AS result;

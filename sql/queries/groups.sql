-- name: PopDiscovery :many
-- PopDiscovery leases the next messages of all queues with the given labels. MaxPartitions -1 selects the
-- default.
SELECT * FROM queen.log_pop_discovery_v1(
    p_namespace => @namespace::text,
    p_task => @task::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_batch => @batch::integer,
    p_max_partitions => nullif(@max_partitions::integer, -1),
    p_lease_seconds => sqlc.narg('lease_seconds')::integer,
    p_auto_ack => @auto_ack::boolean,
    p_subscription_mode => sqlc.narg('subscription_mode')::text,
    p_subscription_from => sqlc.narg('subscription_from')::text,
    p_tenant_id => @tenant_id::uuid,
    p_conflation => @conflation::boolean,
    p_waited_ms => sqlc.narg('waited_ms')::integer);

-- name: PopDiscoveryV2 :many
-- PopDiscoveryV2 is PopDiscovery with the headers of each message.
SELECT * FROM queen.log_pop_discovery_v2(
    p_namespace => @namespace::text,
    p_task => @task::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_batch => @batch::integer,
    p_max_partitions => nullif(@max_partitions::integer, -1),
    p_lease_seconds => sqlc.narg('lease_seconds')::integer,
    p_auto_ack => @auto_ack::boolean,
    p_subscription_mode => sqlc.narg('subscription_mode')::text,
    p_subscription_from => sqlc.narg('subscription_from')::text,
    p_tenant_id => @tenant_id::uuid,
    p_conflation => @conflation::boolean,
    p_waited_ms => sqlc.narg('waited_ms')::integer);

-- name: PendingDiscovery :many
-- PendingDiscovery returns the positions of the (namespace, task, group) entries that may have messages to
-- deliver.
SELECT p.item::integer AS item FROM queen.log_pending_discovery_v1(
    p_namespaces => @namespaces::text[],
    p_tasks => @tasks::text[],
    p_consumer_groups => @consumer_groups::text[],
    p_tenant_ids => @tenant_ids::uuid[]) AS p (item);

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

-- name: GetConsumerGroup :one
-- GetConsumerGroup returns a consumer group's lag, consumed count and lease state for each partition where it
-- has a cursor.
SELECT queen.get_consumer_group_v1(p_group => @consumer_group::text, p_tenant_id => @tenant_id::uuid)::json AS result;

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

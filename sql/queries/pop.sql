-- name: PopMessagesV2 :many
-- PopMessagesV2 pops messages and returns one row for each.
SELECT * FROM queen.pop_v2(
    p_queue => @queue::text,
    p_batch => @batch::integer,
    p_group => sqlc.narg('consumer_group')::text,
    p_partition => sqlc.narg('partition')::text,
    p_lease_seconds => sqlc.narg('lease_seconds')::integer,
    p_auto_ack => @auto_ack::boolean,
    p_max_partitions => @max_partitions::integer,
    p_subscription_mode => @subscription_mode::text,
    p_subscription_from => sqlc.narg('subscription_from')::text,
    p_waited_ms => sqlc.narg('waited_ms')::integer
);

-- name: ReadPartitionV2 :many
-- ReadPartitionV2 reads messages from a partition without consuming them.
SELECT * FROM queen.read_v2(
    p_queue => @queue::text,
    p_partition => @partition::text,
    p_from_offset => sqlc.narg('from_offset')::bigint,
    p_max_rows => @max_rows::integer,
    p_since => sqlc.narg('since')::timestamptz
);

-- name: PopDiscoveryV2 :many
-- PopDiscoveryV2 is PopV2 for all queues with the given labels.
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
    p_waited_ms => sqlc.narg('waited_ms')::integer,
    p_worker => sqlc.narg('worker')::text);

-- name: PopV2 :many
-- PopV2 leases the next messages of a queue for a group. It returns at least one row. MaxPartitions -1 selects the
-- default.
SELECT * FROM queen.log_pop_v2(
    p_queue => @queue::text,
    p_partition => sqlc.narg('partition')::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_batch => @batch::integer,
    p_max_partitions => nullif(@max_partitions::integer, -1),
    p_lease_seconds => sqlc.narg('lease_seconds')::integer,
    p_auto_ack => @auto_ack::boolean,
    p_subscription_mode => sqlc.narg('subscription_mode')::text,
    p_subscription_from => sqlc.narg('subscription_from')::text,
    p_tenant_id => @tenant_id::uuid,
    p_conflation => @conflation::boolean,
    p_waited_ms => sqlc.narg('waited_ms')::integer,
    p_worker => sqlc.narg('worker')::text);

-- name: Subscribe :many
-- Subscribe registers a group on a queue. It returns one row, or none if that is not possible now.
SELECT * FROM queen.log_subscribe_v1(
    p_queue => @queue::text,
    p_consumer_group => @consumer_group::text,
    p_subscription_mode => @subscription_mode::text,
    p_subscription_from => sqlc.narg('subscription_from')::text,
    p_conflation => @conflation::boolean,
    p_waited_ms => sqlc.narg('waited_ms')::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: Claim :many
-- Claim leases messages for a registered group from the given partitions, or from any if there are none.
SELECT * FROM queen.log_claim_v1(
    p_queue => @queue::text,
    p_consumer_group => @consumer_group::text,
    p_partition_ids => @partition_ids::uuid[],
    p_ready_seconds => @ready_seconds::double precision[],
    p_batch => @batch::integer,
    p_max_partitions => @max_partitions::integer,
    p_lease_mode => @lease_mode::text,
    p_lease_seconds => sqlc.narg('lease_seconds')::integer,
    p_may_wait => @may_wait::boolean,
    p_tenant_id => @tenant_id::uuid,
    p_workers => @workers::text[],
    p_isolate_crashes => @isolate_crashes::boolean,
    p_unordered_batch => @unordered_batch::integer,
    p_refuse_jobs => @refuse_jobs::boolean);

-- name: PopFill :one
-- PopFill returns the number of messages available to a pop and the queue's minPopWaitTime.
SELECT * FROM queen.log_pop_fill_v1(
    p_queue => @queue::text,
    p_partition => sqlc.narg('partition')::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_max_partitions => @max_partitions::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: PendingDiscovery :many
-- PendingDiscovery returns the positions of the (namespace, task, group) entries that may have messages to
-- deliver.
SELECT p.item::integer AS item FROM queen.log_pending_discovery_v1(
    p_namespaces => @namespaces::text[],
    p_tasks => @tasks::text[],
    p_consumer_groups => @consumer_groups::text[],
    p_tenant_ids => @tenant_ids::uuid[]) AS p (item);

-- name: PopLanes :many
-- PopLanes leases the next messages of the given partitions, with a separate lease for each partition.
SELECT * FROM queen.log_pop_lanes_v1(
    p_queue => @queue::text,
    p_partition_ids => @partition_ids::uuid[],
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_batch => @batch::integer,
    p_max_partitions => @max_partitions::integer,
    p_lease_seconds => sqlc.narg('lease_seconds')::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: FindPushes :many
-- FindPushes returns the segments stored by a push with an unknown commit outcome. A group without a row did
-- not commit.
SELECT * FROM queen.log_find_pushes_v1(
    p_queues => @queues::text[],
    p_partitions => @partitions::text[],
    p_nonces => @nonces::bigint[],
    p_within_seconds => @within_seconds::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: ListChanges :one
-- ListChanges returns the segments and queue changes that were committed since the position of an earlier call.
SELECT * FROM queen.log_list_changes_v1(
    p_position => @position::text,
    p_queue_ids => @queue_ids::uuid[],
    p_max_rows => @max_rows::integer);

-- name: ListPending :many
-- ListPending returns the partitions in which a group has pending messages.
SELECT * FROM queen.log_list_pending_v1(
    p_queue => @queue::text,
    p_consumer_group => @consumer_group::text,
    p_max_rows => @max_rows::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: CheckControls :one
-- CheckControls returns the seconds until the controls of a group allow a delivery: 0 if they do now, infinity while it
-- is paused, and -1 if it must wait for other consumers.
SELECT queen.log_check_controls_v1(
    p_queue => @queue::text,
    p_consumer_group => @consumer_group::text,
    p_leases => @leases::boolean,
    p_tenant_id => @tenant_id::uuid)::double precision AS seconds;

-- name: SinkRead :many
-- SinkRead returns a page of the segments in a window.
SELECT * FROM queen.log_sink_read_v1(
    p_queue => @queue::text,
    p_start => @since::timestamptz,
    p_end => @until::timestamptz,
    p_partition => @partition::text,
    p_offset => @from_offset::bigint);

-- name: StoreJobs :many
-- StoreJobs is EnqueueJobs for a server, which names the tenant and may have encrypted the payloads.
SELECT * FROM queen.log_enqueue_v1(
    p_queue => @queue::text,
    p_payloads => @payloads::text[],
    p_options => @options::jsonb,
    p_sealed => @sealed::boolean,
    p_producer_sub => sqlc.narg('producer_sub')::text,
    p_lock_timeout_ms => nullif(@lock_timeout_ms::integer, 0),
    p_tenant_id => @tenant_id::uuid);

-- name: ListEncryptedQueues :many
-- ListEncryptedQueues returns the encrypted queues of all tenants.
SELECT * FROM queen.log_encrypted_queues_v1();

-- name: FindEncrypted :many
-- FindEncrypted returns those of the given queues and partitions that are encrypted.
SELECT * FROM queen.log_find_encrypted_v1(
    p_queues => @queues::text[], p_partition_ids => @partition_ids::uuid[], p_tenant_id => @tenant_id::uuid,
    p_or_formerly => @or_formerly::boolean);

-- name: CheckUnencrypted :exec
-- CheckUnencrypted fails if the queue of a message or signal is encrypted.
SELECT queen.check_unencrypted_v1(p_kind => @kind::text, p_target => @target::text);

-- name: ConfigureQueue :one
-- ConfigureQueue creates a queue or changes its options, and returns the full configuration.
SELECT queen.configure_queue_v1(
    p_queue => @queue::text,
    p_options => @options::jsonb,
    p_mode => sqlc.narg('mode')::text,
    p_tenant_id => @tenant_id::uuid,
    p_dry_run => @dry_run::boolean
)::jsonb AS result;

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

-- name: DeleteQueue :one
-- DeleteQueue deletes a queue with its messages, cursors and dead letters.
SELECT queen.delete_queue_v1(p_queue => @queue::text, p_tenant_id => @tenant_id::uuid)::json AS result;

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

-- name: GetQueueOptions :one
-- GetQueueOptions returns every option of a queue with its default.
SELECT queen.get_queue_options_v1(
    p_queue => @queue::text,
    p_tenant_id => @tenant_id::uuid)::json AS result;

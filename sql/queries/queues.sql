-- name: ListEncryptedQueues :many
-- ListEncryptedQueues returns the encrypted queues of all tenants.
SELECT * FROM queen.log_encrypted_queues_v1();

-- name: FindEncrypted :many
-- FindEncrypted returns those of the given queues and partitions that are encrypted.
SELECT * FROM queen.log_find_encrypted_v1(
    p_queues => @queues::text[], p_partition_ids => @partition_ids::uuid[], p_tenant_id => @tenant_id::uuid,
    p_or_formerly => @or_formerly::boolean);

-- name: ConfigureQueue :one
-- ConfigureQueue creates a queue or changes its options, and returns the full configuration.
SELECT queen.configure_queue_v1(
    p_queue => @queue::text,
    p_options => @options::jsonb,
    p_mode => sqlc.narg('mode')::text,
    p_tenant_id => @tenant_id::uuid,
    p_dry_run => @dry_run::boolean
)::jsonb AS result;

-- name: GetQueueOptions :one
-- GetQueueOptions returns every option of a queue with its default.
SELECT queen.get_queue_options_v1(
    p_queue => @queue::text,
    p_tenant_id => @tenant_id::uuid)::json AS result;

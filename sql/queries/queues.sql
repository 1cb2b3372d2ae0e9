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

-- name: QueueStats :many
-- QueueStats returns one row of counts per queue, newest first.
SELECT * FROM queen.log_queue_stats_all_v1(p_tenant_id => @tenant_id::uuid);

-- name: GetQueue :one
-- GetQueue returns a queue's options, totals and partitions as JSON.
SELECT queen.get_queue_v1(p_queue => @queue::text, p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: QueueDepth :one
-- QueueDepth returns the backlog of a queue, in total and per partition.
SELECT queen.log_queue_depth_v1(
    p_queue => @queue::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => @tenant_id::uuid
)::json AS result;

-- name: DeleteQueue :one
-- DeleteQueue deletes a queue with its messages, cursors and dead letters.
SELECT queen.delete_queue_v1(p_queue => @queue::text, p_tenant_id => @tenant_id::uuid)::json AS result;

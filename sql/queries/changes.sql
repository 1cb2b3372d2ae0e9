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

-- name: AdoptTask :one
-- AdoptTask makes a queue a task, and returns what that affects.
SELECT queen.adopt_task_v1(
    p_queue => @queue::text,
    p_dry_run => @dry_run::boolean,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: DetachTask :one
-- DetachTask makes a task a log, and returns the same as AdoptTask.
SELECT queen.detach_task_v1(
    p_queue => @queue::text,
    p_dry_run => @dry_run::boolean,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: DeleteQueue :one
-- DeleteQueue deletes a queue with its messages, cursors and dead letters.
SELECT queen.delete_queue_v1(p_queue => @queue::text, p_tenant_id => @tenant_id::uuid)::json AS result;

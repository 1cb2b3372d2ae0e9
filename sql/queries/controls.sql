-- name: GetGroupControls :one
-- GetGroupControls returns the pause and the limits of a group on a queue.
SELECT queen.get_group_controls_v1(
    p_queue => @queue::text,
    p_group => @consumer_group::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: SetGroupControls :one
-- SetGroupControls merges Controls, a JSON object, into those of a group, and returns the result.
SELECT queen.set_group_controls_v1(
    p_queue => @queue::text,
    p_group => @consumer_group::text,
    p_controls => @controls::jsonb,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: PauseQueue :one
-- PauseQueue stops deliveries from a queue to all groups.
SELECT queen.pause_queue_v1(p_queue => @queue::text, p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: ResumeQueue :one
-- ResumeQueue undoes PauseQueue.
SELECT queen.resume_queue_v1(p_queue => @queue::text, p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: HoldJobs :one
-- HoldJobs keeps the jobs of a leased job's task or key from starting, and returns the end of the hold.
SELECT queen.hold_jobs_v1(
    p_partition_id => @partition_id::uuid,
    p_lease_id => @lease_id::text,
    p_hold => @hold::text,
    p_delay_ms => @delay_ms::bigint,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::timestamptz;

-- name: RegisterTask :exec
-- RegisterTask registers a maintenance task or changes its period, in milliseconds.
SELECT queen.log_register_task_v1(p_task => @task::text, p_period_ms => @period_ms::bigint);

-- name: ClaimTask :many
-- ClaimTask tries to claim a task and returns no row if it is unavailable. The caller must renew the claim.
SELECT * FROM queen.log_claim_task_v1(p_task => @task::text, p_holder => @holder::text, p_renews => true);

-- name: RenewTask :one
-- RenewTask extends a task claim, or returns false if the claim was lost or the task was paused.
SELECT queen.log_renew_task_v1(p_task => @task::text, p_fence => @fence::bigint, p_renews => true)::boolean AS held;

-- name: ReleaseTask :one
-- ReleaseTask releases a task claim, or returns false if the claim is no longer held.
SELECT queen.log_release_task_v1(
    p_task => @task::text,
    p_fence => @fence::bigint,
    p_succeeded => @succeeded::boolean)::boolean AS released;

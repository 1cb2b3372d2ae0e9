-- name: Emit :one
-- Emit stores batches of emitted values, and returns a status for each.
SELECT queen.log_emit_v1(
    p_batches => @batches::json,
    p_tenant_id => @tenant_id::uuid);

-- name: FollowJobs :many
-- FollowJobs returns the news of the jobs for which requests wait.
SELECT * FROM queen.log_follow_jobs_v1(p_followers => @followers::json);

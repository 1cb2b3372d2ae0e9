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

-- name: ReclaimStep :one
-- ReclaimStep removes the rows of deleted queues.
SELECT * FROM queen.log_reclaim_step_v1(p_max_rows => @max_rows::integer);

-- name: RetentionDue :many
-- RetentionDue returns the partitions that are due for retention, oldest first, with the rules of their queues.
SELECT * FROM queen.log_retention_due_v1(
    p_max_rows => @max_rows::integer,
    p_skip => @skip::uuid[],
    p_written_since => sqlc.narg('written_since')::timestamptz);

-- name: NextRetentionDue :many
-- NextRetentionDue is RetentionDue for a periodic caller: it continues the search of the previous call.
SELECT * FROM queen.log_retention_due_v1(p_max_rows => @max_rows::integer, p_resume => true);

-- name: PurgeManyHashesStep :one
-- PurgeManyHashesStep removes the expired deduplication rows of each partition that has only a few, and returns their
-- numbers. A partition with 0 needs PurgeHashesStep.
SELECT queen.log_purge_many_hashes_step_v1(
    p_partition_ids => @partition_ids::uuid[],
    p_before => @before::timestamptz[])::integer[] AS purged;

-- name: NextCleanupPartitionsStep :one
-- NextCleanupPartitionsStep is CleanupPartitionsStep for a periodic caller: it continues after the partitions that the
-- previous call examined.
SELECT * FROM queen.log_cleanup_partitions_step_v1(
    p_days => @days::integer,
    p_max_rows => @max_rows::integer,
    p_resume => true);

-- name: CleanupPartitionsStep :one
-- CleanupPartitionsStep deletes empty partitions that have been unused for the given number of days.
SELECT * FROM queen.log_cleanup_partitions_step_v1(p_days => @days::integer, p_max_rows => @max_rows::integer);

-- name: PurgeMetricsStep :one
-- PurgeMetricsStep deletes metrics and retention history older than the given number of days.
SELECT * FROM queen.log_purge_metrics_step_v1(p_days => @days::integer, p_max_rows => @max_rows::integer);

-- name: WalkWatermarksStep :one
-- WalkWatermarksStep checks and repairs the recorded times of the oldest message and deduplication entry for a
-- batch of partitions.
SELECT * FROM queen.log_walk_watermarks_step_v1(p_after => @after::uuid, p_max_rows => @max_rows::integer);

-- name: GetRetentionPreview :one
-- GetRetentionPreview reports what the next retention run would delete from a queue, by rule, without deleting
-- anything.
SELECT queen.get_retention_preview_v1(p_queue => @queue::text, p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: GetRetentionSeries :one
-- GetRetentionSeries returns the number of messages deleted by each retention rule over time.
SELECT queen.get_retention_series_v1(
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_queue => sqlc.narg('queue')::text,
    p_group_by => sqlc.narg('group_by')::text,
    p_tenant_id => @tenant_id::uuid)::json AS result;

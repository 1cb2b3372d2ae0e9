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

-- name: SweepManyStep :many
-- SweepManyStep applies a phase of retention to several partitions of a queue, without waiting for any. Those whose
-- state is not done need SweepStep.
SELECT * FROM queen.log_sweep_many_step_v1(
    p_phase => @phase::integer,
    p_queue_id => @queue_id::uuid,
    p_partition_ids => @partition_ids::uuid[],
    p_max_rows => @max_rows::integer,
    p_now => @at::timestamptz);

-- name: SweepStep :one
-- SweepStep applies a phase of retention to a batch of one partition's oldest rows.
SELECT * FROM queen.log_sweep_step_v1(
    p_phase => @phase::integer,
    p_partition_id => @partition_id::uuid,
    p_wait => @wait::boolean,
    p_max_rows => @max_rows::integer,
    p_now => @at::timestamptz);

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

-- name: PurgeTracesStep :one
-- PurgeTracesStep deletes traces older than the given number of days.
SELECT * FROM queen.log_purge_traces_step_v1(p_days => @days::integer, p_max_rows => @max_rows::integer);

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

-- name: RetentionStep :one
-- RetentionStep deletes a batch of a partition's oldest segments by age and size; a null cutoff or limit
-- disables its rule.
SELECT * FROM queen.log_retention_step_v1(
    p_partition_id => @partition_id::uuid,
    p_age_before => sqlc.narg('age_before')::timestamptz,
    p_completed_before => sqlc.narg('completed_before')::timestamptz,
    p_max_bytes => sqlc.narg('max_bytes')::bigint,
    p_max_messages => sqlc.narg('max_messages')::bigint,
    p_idle_groups => @idle_groups::text[],
    p_idle_before => sqlc.narg('idle_before')::timestamptz,
    p_max_rows => @max_rows::integer);

-- name: EvictMaxWaitStep :one
-- EvictMaxWaitStep enforces maxWaitTimeSeconds on one partition by deleting a batch of segments older than the
-- cutoff.
SELECT * FROM queen.log_evict_max_wait_step_v1(
    p_partition_id => @partition_id::uuid,
    p_before => @before::timestamptz,
    p_max_rows => @max_rows::integer);

-- name: PurgeHashesStep :one
-- PurgeHashesStep removes a batch of old transaction ids from a partition's deduplication index.
SELECT * FROM queen.log_purge_hashes_step_v1(
    p_partition_id => @partition_id::uuid,
    p_before => @before::timestamptz,
    p_max_rows => @max_rows::integer);

-- name: RetentionCutoffs :many
-- RetentionCutoffs returns the current retention cutoffs, size limits and idle groups of each queue.
SELECT * FROM queen.log_retention_cutoffs_v1();

-- name: TouchGroups :exec
-- TouchGroups marks consumer groups as active on queues, selected by name, or by namespace and task if the name
-- is null.
SELECT queen.log_touch_groups_v1(
    p_queues => (@queues::varchar[])::text[],
    p_namespaces => @namespaces::text[],
    p_tasks => @tasks::text[],
    p_consumer_groups => @consumer_groups::text[],
    p_tenant_ids => @tenant_ids::uuid[]);

-- name: ForgetGroupsStep :one
-- ForgetGroupsStep deletes the group activity records of removed queues, and superseded records older than an
-- hour.
SELECT * FROM queen.log_forget_groups_step_v1(p_max_rows => @max_rows::integer);

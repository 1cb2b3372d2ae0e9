-- name: ReclaimStep :one
-- ReclaimStep removes the rows of deleted queues.
SELECT * FROM queen.log_reclaim_step_v1(p_max_rows => @max_rows::integer);

-- name: NextRetentionDue :many
-- NextRetentionDue returns the partitions that are due for retention, oldest first, with the rules of their queues. It
-- continues the search of the previous call.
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

-- name: NextCleanupPartitionsStep :one
-- NextCleanupPartitionsStep deletes empty partitions that have been unused for the given number of days. It continues
-- after the partitions that the previous call examined.
SELECT * FROM queen.log_cleanup_partitions_step_v1(
    p_days => @days::integer,
    p_max_rows => @max_rows::integer,
    p_resume => true);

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

-- name: DeleteRecords :one
-- DeleteRecords deletes the messages below an offset, and returns the new start of the log.
SELECT * FROM queen.log_delete_records_v1(
    p_topic => @topic::text,
    p_partition => @partition::integer,
    p_before => @before::bigint,
    p_tenant_id => @tenant_id::uuid);

-- name: GetQueueDeletionPreview :one
-- GetQueueDeletionPreview counts what DeleteQueue would delete.
SELECT queen.get_queue_deletion_preview_v1(p_queue => @queue::text, p_tenant_id => @tenant_id::uuid)::json AS result;

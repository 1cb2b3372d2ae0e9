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
    p_queues => (@queues::queen.opt_text[])::text[],
    p_namespaces => @namespaces::text[],
    p_tasks => @tasks::text[],
    p_consumer_groups => @consumer_groups::text[],
    p_tenant_ids => @tenant_ids::uuid[]);

-- name: ForgetGroupsStep :one
-- ForgetGroupsStep deletes the group activity records of removed queues, and superseded records older than an
-- hour.
SELECT * FROM queen.log_forget_groups_step_v1(p_max_rows => @max_rows::integer);

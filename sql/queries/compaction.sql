-- name: CompactStep :one
-- CompactStep runs one bounded compaction step on a partition.
SELECT * FROM queen.log_compact_step_v1(
    p_partition_id => @partition_id::uuid,
    p_max_frames => @max_frames::integer);

-- name: TryCompactStep :one
-- TryCompactStep is CompactStep, but fails instead of waiting for a locked partition.
SELECT * FROM queen.log_compact_step_v1(
    p_partition_id => @partition_id::uuid,
    p_max_frames => @max_frames::integer,
    p_wait => false);

-- name: CompactDue :many
-- CompactDue returns the partitions that are due for compaction, in id order.
SELECT * FROM queen.log_compact_due_v1(
    p_max_rows => @max_rows::integer,
    p_after => @after::uuid);

-- name: AdvanceCompactionStep :one
-- AdvanceCompactionStep records which partitions need no compaction, so that CompactDue does not read them again.
SELECT * FROM queen.log_advance_compaction_step_v1();

-- name: GetLatest :many
-- GetLatest returns the newest message of a key in a compacted queue, or no row if the key is missing or
-- deleted.
SELECT * FROM queen.get_latest_v1(
    p_queue => @queue::text,
    p_key => @key::text,
    p_partition => @partition::text,
    p_tenant_id => @tenant_id::uuid);

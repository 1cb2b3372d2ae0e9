-- name: Doctor :many
-- Doctor checks the installation and returns one row per finding, most severe first, with statements that fix
-- it.
SELECT * FROM queen.doctor_v1(p_size_bytes => @size_bytes::bigint);

-- name: DatabaseClock :one
-- DatabaseClock returns the current time on the database server.
SELECT clock_timestamp()::timestamptz AS clock;

-- name: ListVerifyRanges :many
-- ListVerifyRanges returns a page of partitions in id order with their offset ranges, for use with
-- verify_partitions_v1.
SELECT * FROM queen.list_verify_ranges_v1(p_after => sqlc.narg('after')::uuid, p_max_rows => @max_rows::integer);

-- name: VerifyPartitions :many
-- VerifyPartitions checks the storage invariants of the given partitions and returns one row per violation.
SELECT * FROM queen.verify_partitions_v1(
    p_partition_ids => @partition_ids::uuid[],
    p_from_offset => @from_offset::bigint,
    p_to_offset => @to_offset::bigint
);

-- name: VerifyOrphans :many
-- VerifyOrphans finds rows whose partition or queue does not exist.
SELECT * FROM queen.verify_orphans_v1();

-- name: ListQueueStatus :many
-- ListQueueStatus returns the current counts of each queue, as in queue_status.
SELECT * FROM queen.list_queue_status_v1();

-- name: ListMaintenanceStatus :many
-- ListMaintenanceStatus returns the last run and next due time of each maintenance task, as in
-- maintenance_status.
SELECT * FROM queen.list_maintenance_status_v1();

-- name: GetRetentionStatus :many
-- GetRetentionStatus returns a queue's row of retention_status, or no row for an unknown queue.
SELECT * FROM queen.list_retention_status_v1(
    p_queue => @queue::text,
    p_tenant_id => @tenant_id::uuid);

-- name: ProbeDisk :exec
-- ProbeDisk writes a small temporary file, and so fails if the disk of Regent's tables is full.
SELECT queen.log_probe_disk_v1();

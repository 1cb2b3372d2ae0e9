-- name: GetTimeline :one
-- GetTimeline returns the PostgreSQL timeline, or 0 if it is unknown.
SELECT queen.get_timeline_v1()::bigint AS timeline;

-- name: GetReplication :one
-- GetReplication returns the replication status of the connected server.
SELECT * FROM queen.get_replication_v1();

-- name: RepairUnusedSequences :one
-- RepairUnusedSequences repairs the sequences if the rows were copied without them, and reports whether it did.
SELECT queen.log_repair_unused_sequences_v1()::boolean AS repaired;

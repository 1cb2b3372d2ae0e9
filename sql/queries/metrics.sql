-- name: FlushMetrics :one
-- FlushMetrics stores the metrics that a server has collected since its last flush, once per flush id.
SELECT * FROM queen.log_flush_metrics_v1(
    p_flush_id => @flush_id::uuid,
    p_hostname => @hostname::text,
    p_port => @port::integer,
    p_pid => @pid::integer,
    p_worker => @worker::jsonb,
    p_system => @system::jsonb,
    p_queues => @queues::jsonb,
    p_worker_id => @worker_id::integer);

-- name: FoldPartitionEventsStep :one
-- FoldPartitionEventsStep adds a batch of partition creations and deletions to the per-minute queue metrics.
SELECT * FROM queen.log_fold_partition_events_step_v1(p_max_rows => @max_rows::integer);

-- name: ClusterMetrics :one
-- ClusterMetrics returns the lifetime push, pop and ack totals of all servers, with the dead letter count and
-- retained bytes.
SELECT * FROM queen.get_cluster_metrics_v1();

-- name: ListQueueMetrics :many
-- ListQueueMetrics returns the most recent minute of metrics for each recently active queue.
SELECT * FROM queen.list_queue_metrics_v1();

-- name: ListGroupActivity :one
-- ListGroupActivity returns what up to the given number of groups have consumed, and for how long each has been idle.
SELECT queen.list_group_activity_v1(p_max_rows => @max_rows::integer)::json AS result;

-- name: ListLag :many
-- ListLag returns the queues and consumer groups with the most lag at the last statistics refresh, up to the given
-- number of each.
SELECT * FROM queen.list_lag_v1(p_max_rows => @max_rows::integer, p_stored => true);

-- name: ListRestrictions :many
-- ListRestrictions returns the queues and consumer groups that a pause or a limit holds back, up to the given number
-- of each.
SELECT * FROM queen.list_restrictions_v1(p_max_rows => @max_rows::integer);

-- name: ListRetainedBytes :many
-- ListRetainedBytes returns the largest queues by stored payload size as last measured, up to the given number.
SELECT * FROM queen.list_retained_bytes_v1(p_max_rows => @max_rows::integer);

-- name: GetQueueLag :one
-- GetQueueLag returns the age of messages at delivery, by queue and time bucket.
SELECT queen.get_queue_lag_v1(
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_queue => sqlc.narg('queue')::text,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: GetQueueOps :one
-- GetQueueOps returns request, message, ack, partition, lag and waiting pop metrics by queue and time bucket.
SELECT queen.get_queue_ops_v1(
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_queue => sqlc.narg('queue')::text,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: GetQueueParkedReplicas :one
-- GetQueueParkedReplicas returns the average number of waiting pops by queue, server and time bucket.
SELECT queen.get_queue_parked_replicas_v1(
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_queue => sqlc.narg('queue')::text,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: GetSystemMetrics :one
-- GetSystemMetrics returns the CPU, memory and connection pool usage of each server process by time bucket.
SELECT queen.get_system_metrics_v1(
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_hostname => sqlc.narg('hostname')::text,
    p_worker_id => sqlc.narg('worker_id')::integer)::json AS result;

-- name: GetWorkerMetrics :one
-- GetWorkerMetrics returns server activity by time bucket, the servers seen in the last five minutes, delivery
-- lag by queue and lifetime totals.
SELECT queen.get_worker_metrics_v1(
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_queue => sqlc.narg('queue')::text,
    p_hostname => sqlc.narg('hostname')::text,
    p_worker_id => sqlc.narg('worker_id')::integer)::json AS result;

-- name: GetWorkload :one
-- GetWorkload returns activity over a time range and the current backlog, by namespace, task or queue and for
-- the whole tenant.
SELECT queen.get_workload_v1(
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_group_by => @group_by::text,
    p_namespace => sqlc.narg('namespace')::text,
    p_task => sqlc.narg('task')::text,
    p_queue => sqlc.narg('queue')::text,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: GetDeadLetterSignatures :one
-- GetDeadLetterSignatures summarizes a queue's dead letters by error pattern, day, consumer group and retry
-- count.
SELECT queen.get_dead_letter_signatures_v1(
    p_queue => @queue::text,
    p_limit => @max_rows::integer,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: GetPartitionLiveness :one
-- GetPartitionLiveness returns each queue's partition count and how many were written in the last hour, day and
-- week.
SELECT queen.get_partition_liveness_v1(
    p_queue => sqlc.narg('queue')::text,
    p_namespace => sqlc.narg('namespace')::text,
    p_task => sqlc.narg('task')::text,
    p_limit => @max_rows::integer,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: GetPostgresStats :one
-- GetPostgresStats returns PostgreSQL statistics for this database and Regent's tables: cache hits, dead rows,
-- vacuum, sessions and sizes.
SELECT queen.get_postgres_stats_v1()::json AS result;

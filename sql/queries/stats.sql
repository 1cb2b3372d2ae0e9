-- name: LimitTransaction :exec
-- LimitTransaction sets the statement and idle timeouts for the rest of the transaction, in milliseconds.
SELECT set_config('statement_timeout', (@milliseconds::bigint)::text, true),
    set_config('idle_in_transaction_session_timeout', (@milliseconds::bigint)::text, true);

-- name: RefreshStats :one
-- RefreshStats recounts all queues. If another refresh is running, it reports busy unless wait is true.
SELECT queen.log_refresh_all_stats_v1(p_wait => @wait::boolean)::json AS result;

-- name: RefreshDueStats :one
-- RefreshDueStats recounts the queues that have changed, large ones less often. If another refresh is running, it
-- reports busy.
SELECT queen.log_refresh_all_stats_v1(p_due_only => true)::json AS result;

-- name: RefreshChangedRetainedBytes :one
-- RefreshChangedRetainedBytes measures and stores the compressed payload size and segment count of the queues that
-- changed since their last measurement.
SELECT queen.log_refresh_retained_bytes_v1(p_changed_only => true)::json AS result;

-- name: GetOverview :one
-- GetOverview returns a JSON summary of queues, messages, lag and throughput.
SELECT queen.get_overview_v1(p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: ListNamespaces :one
-- ListNamespaces returns each namespace with its queue, partition and message counts.
SELECT queen.list_namespaces_v1(p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: ListTasks :one
-- ListTasks returns each task label with its queue, partition and message counts.
SELECT queen.list_tasks_v1(p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: ListStoredQueues :one
-- ListStoredQueues returns a page of queues, newest first, with their counts from the last statistics refresh.
SELECT queen.list_stored_queues_v1(
    p_queue => sqlc.narg('queue')::text,
    p_namespace => sqlc.narg('namespace')::text,
    p_task => sqlc.narg('task')::text,
    p_max_rows => @max_rows::integer,
    p_skip => @skip::integer,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: GetQueueStatusUpTo :one
-- GetQueueStatusUpTo returns a queue's current counts, with the consumed total and last lease time of each partition.
-- It leaves out the partitions if there are more than max_partitions, unless that is 0.
SELECT queen.get_queue_status_v1(
    p_queue => @queue::text,
    p_tenant_id => @tenant_id::uuid,
    p_max_partitions => nullif(@max_partitions::integer, 0)
)::json AS result;

-- name: GetMessageSeries :one
-- GetMessageSeries counts retained messages by the UTC minute, hour or day in which they were stored.
SELECT queen.get_message_series_v1(
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_interval => @step::text,
    p_queue => sqlc.narg('queue')::text,
    p_namespace => sqlc.narg('namespace')::text,
    p_task => sqlc.narg('task')::text,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: GetStatus :one
-- GetStatus returns server throughput over a time range and the state of queues, leases and dead letters, for
-- all tenants.
SELECT queen.get_status_v1(
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_queue => sqlc.narg('queue')::text,
    p_namespace => sqlc.narg('namespace')::text,
    p_task => sqlc.narg('task')::text)::json AS result;

-- name: ListQueueStats :one
-- ListQueueStats returns a page of queues with their stored counts.
SELECT queen.list_queue_stats_v1(
    p_queue => sqlc.narg('queue')::text,
    p_search => sqlc.narg('search')::text,
    p_sort => @sort::text,
    p_limit => @max_rows::integer,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: ListGroupStats :one
-- ListGroupStats returns a page of consumer groups with their stored lag.
SELECT queen.list_group_stats_v1(
    p_queue => sqlc.narg('queue')::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_search => sqlc.narg('search')::text,
    p_sort => @sort::text,
    p_limit => @max_rows::integer,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: ListGroupPins :one
-- ListGroupPins returns a page of the groups that completedRetentionSeconds waits for.
SELECT queen.list_group_pins_v1(
    p_queue => @queue::text,
    p_limit => @max_rows::integer,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: GetStatsHistory :one
-- GetStatsHistory returns the recent traffic and backlog of a group, queue or tenant.
SELECT queen.get_stats_history_v1(
    p_queue => sqlc.narg('queue')::text,
    p_seconds => @seconds::integer,
    p_tenant_id => @tenant_id::uuid,
    p_consumer_group => sqlc.narg('consumer_group')::text)::json AS result;

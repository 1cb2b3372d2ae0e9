-- name: ListTaskStats :one
-- ListTaskStats returns a page of tasks with their workers, stored counts and recent activity.
SELECT queen.list_task_stats_v1(
    p_queue => sqlc.narg('queue')::text,
    p_search => sqlc.narg('search')::text,
    p_sort => @sort::text,
    p_seconds => @seconds::integer,
    p_limit => @max_rows::integer,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: GetTaskHistory :one
-- GetTaskHistory returns the recent activity of a task, or of all tasks, in steps.
SELECT queen.get_task_history_v1(
    p_queue => sqlc.narg('queue')::text,
    p_seconds => @seconds::integer,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: ListTaskMetrics :many
-- ListTaskMetrics returns the totals and histograms of up to the given number of tasks.
SELECT * FROM queen.list_task_metrics_v1(p_bounds => @bounds::float8[], p_max_rows => @max_rows::integer);

-- name: ListTaskHealth :one
-- ListTaskHealth returns the health of up to the given number of tasks, the worst first.
SELECT queen.list_task_health_v1(p_max_rows => @max_rows::integer)::json AS result;

-- name: CountTaskJobs :one
-- CountTaskJobs counts the jobs of a task, or of all tasks, by state.
SELECT queen.count_task_jobs_v1(p_queue => sqlc.narg('queue')::text, p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: ListTaskErrors :one
-- ListTaskErrors groups the retrying jobs of a task by cause.
SELECT queen.list_task_errors_v1(p_queue => @queue::text, p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

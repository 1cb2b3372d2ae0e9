-- name: ReportWorker :one
-- ReportWorker records that a worker is running. The caller must call DefineJobQueue for the tasks that it returns as unsettled.
SELECT queen.log_report_worker_v1(
    p_id => @id::uuid,
    p_name => @name::text,
    p_tasks => @tasks::jsonb,
    p_schedules => @schedules::jsonb,
    p_change_limits => @change_limits::boolean,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: RemoveWorker :one
-- RemoveWorker removes a worker from the list, and returns whether it was there.
SELECT queen.log_remove_worker_v1(p_id => @id::uuid, p_tenant_id => @tenant_id::uuid)::boolean AS removed;

-- name: ListWorkers :one
-- ListWorkers returns the running workers.
SELECT queen.list_workers_v1(p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: ListPriorities :many
-- ListPriorities returns, for each queue in order, the highest priority that is ready, or "" if its jobs have none.
SELECT p.priority::text AS priority FROM queen.log_list_priorities_v1(
    p_queues => @queues::text[],
    p_consumer_groups => @consumer_groups::text[],
    p_tenant_ids => @tenant_ids::uuid[]) AS p (priority);

-- name: ListJobs :one
-- ListJobs returns a page of the jobs that have a state in a group.
SELECT queen.list_jobs_v1(
    p_queue => @queue::text,
    p_state => @state::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_partition => sqlc.narg('partition')::text,
    p_limit => @max_rows::integer,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: SearchJobs :one
-- SearchJobs returns a page of the jobs of all queues that match Filter, a JSON object.
SELECT queen.search_jobs_v1(
    p_filter => @filter::jsonb,
    p_limit => @max_rows::integer,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: RetryJobsStep :one
-- RetryJobsStep ends the back-offs of the next jobs that match Filter, or only counts them.
SELECT queen.retry_jobs_step_v1(
    p_filter => @filter::jsonb,
    p_after => sqlc.narg('after')::text,
    p_dry_run => @dry_run::boolean,
    p_before => sqlc.narg('before')::timestamptz,
    p_limit => @max_rows::integer,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: CancelJobsStep :one
-- CancelJobsStep cancels the next jobs that match Filter, or only counts them.
SELECT queen.cancel_jobs_step_v1(
    p_filter => @filter::jsonb,
    p_after => sqlc.narg('after')::text,
    p_dry_run => @dry_run::boolean,
    p_before => sqlc.narg('before')::timestamptz,
    p_limit => @max_rows::integer,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: RedriveJobsStep :one
-- RedriveJobsStep redrives the next jobs that match Filter, or only counts them.
SELECT queen.redrive_jobs_step_v1(
    p_filter => @filter::jsonb,
    p_after => sqlc.narg('after')::text,
    p_dry_run => @dry_run::boolean,
    p_before => sqlc.narg('before')::timestamptz,
    p_limit => @max_rows::integer,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: ListNewestJobs :one
-- ListNewestJobs is SearchJobs with the newest jobs first.
SELECT queen.list_newest_jobs_v1(
    p_filter => @filter::jsonb,
    p_limit => @max_rows::integer,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: LocateJobs :one
-- LocateJobs returns the references of the jobs that have an id.
SELECT queen.locate_jobs_v1(
    p_transaction_id => @transaction_id::text,
    p_queue => sqlc.narg('queue')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

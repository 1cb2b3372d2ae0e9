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

-- name: RerunJobsStep :one
-- RerunJobsStep enqueues the next completed jobs that match Filter again, or only counts them.
SELECT queen.rerun_jobs_step_v1(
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

-- name: LocateJobsV2 :one
-- LocateJobsV2 continues a partial search of LocateJobs.
SELECT queen.locate_jobs_v2(
    p_transaction_id => @transaction_id::text,
    p_after => @after::text,
    p_queue => sqlc.narg('queue')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: QueryJobs :one
-- QueryJobs returns a page of the jobs of tasks that match Filter, with their stored payloads.
SELECT queen.log_query_jobs_v1(
    p_filter => @filter::jsonb,
    p_limit => @max_rows::integer,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: FindJobs :one
-- FindJobs is QueryJobs for the jobs that have an id, or else one of the unique keys.
SELECT queen.log_find_jobs_v1(
    p_filter => @filter::jsonb,
    p_id => sqlc.narg('id')::text,
    p_keys => @keys::text[],
    p_after => sqlc.narg('after')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: CountMatchingJobs :one
-- CountMatchingJobs counts the next jobs of tasks that match Filter.
SELECT queen.log_count_matching_jobs_v1(
    p_filter => @filter::jsonb,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: Export :one
-- Export returns a page of the messages, dead letters or jobs that match Filter, a JSON object.
SELECT queen.log_export_v1(
    p_kind => @kind::text,
    p_filter => @filter::jsonb,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

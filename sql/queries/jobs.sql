-- name: GetJobV2 :one
-- GetJobV2 returns the status of the job with a reference.
SELECT * FROM queen.get_job_v2(
    p_reference => @reference::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: CancelJob :one
-- CancelJob cancels a job for one group or for all, and returns its status.
SELECT * FROM queen.cancel_job_v2(
    p_reference => @reference::text,
    p_force => @force::boolean,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: RetryJob :one
-- RetryJob ends the back-off of a job, and returns its status.
SELECT * FROM queen.retry_job_v1(
    p_reference => @reference::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: SetOutput :exec
-- SetOutput stores the output of a leased message.
SELECT queen.set_output_v1(
    p_partition_id => @partition_id::uuid,
    p_offset => @message_offset::bigint,
    p_lease_id => @lease_id::text,
    p_output => @output::json,
    p_group => sqlc.narg('consumer_group')::text,
    p_ttl_seconds => sqlc.narg('ttl_seconds')::integer,
    p_tenant_id => sqlc.narg('tenant_id')::uuid,
    p_error => sqlc.narg('error')::text);

-- name: ReserveOutput :exec
-- ReserveOutput lets the holder of a lease store an output after it has completed the job.
SELECT queen.log_reserve_output_v1(
    p_partition_id => @partition_id::uuid,
    p_offset => @message_offset::bigint,
    p_lease_id => @lease_id::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => @tenant_id::uuid);

-- name: WithholdJobs :one
-- WithholdJobs gives back leased messages that the server cannot decrypt, and returns their positions. Without AnyGroup it takes only jobs.
SELECT queen.log_withhold_jobs_v1(
    p_partition_ids => @partition_ids::uuid[],
    p_lease_ids => @lease_ids::text[],
    p_offsets => @offsets::bigint[],
    p_previous_offsets => @previous_offsets::bigint[],
    p_group => @consumer_group::text,
    p_tenant_id => @tenant_id::uuid,
    p_any_group => @any_group::boolean)::integer[];

-- name: RefuseJob :one
-- RefuseJob records that a worker does not understand a leased job, and returns the milliseconds to postpone it, or 0.
SELECT queen.refuse_job_v1(
    p_partition_id => @partition_id::uuid,
    p_offset => @message_offset::bigint,
    p_lease_id => @lease_id::text,
    p_error => @error::text,
    p_rollout_seconds => @rollout_seconds::integer,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::integer;

-- name: ListCanceled :many
-- ListCanceled returns the canceled messages in ranges of offsets.
SELECT * FROM queen.log_list_canceled_v1(
    p_group => sqlc.narg('consumer_group')::text,
    p_partition_ids => @partition_ids::uuid[],
    p_first_offsets => @first_offsets::bigint[],
    p_last_offsets => @last_offsets::bigint[],
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: CountJobs :one
-- CountJobs counts the jobs of a queue by their state in a group.
SELECT queen.count_jobs_v1(
    p_queue => @queue::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid,
    p_max_partitions => nullif(@max_partitions::integer, 0))::json AS result;

-- name: DescribeJob :one
-- DescribeJob returns the task, the stack trace and the other details of a job.
SELECT queen.describe_job_v1(
    p_reference => @reference::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: ExplainJob :many
-- ExplainJob tells why a job does not run, or returns no row if it is not waiting.
SELECT * FROM queen.explain_job_v1(
    p_reference => @reference::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: ListLimitedPartitions :one
-- ListLimitedPartitions returns a page of the partitions that are at a limit of a group.
SELECT queen.list_limited_partitions_v1(
    p_queue => @queue::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_limit => @max_rows::integer,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: SetProgress :exec
-- SetProgress stores the progress of a leased message.
SELECT queen.set_progress_v1(
    p_partition_id => @partition_id::uuid,
    p_offset => @message_offset::bigint,
    p_lease_id => @lease_id::text,
    p_progress => @progress::json,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: EnqueueTaskJob :one
-- EnqueueTaskJob stores a job with the rules of its task.
SELECT * FROM queen.enqueue_v2(p_queue => @queue::text, p_payload => @payload::json, p_options => sqlc.narg('options')::jsonb);

-- name: ListJobRules :many
-- ListJobRules returns the rules that a task has for its jobs.
SELECT * FROM queen.log_list_job_rules_v1(p_tenant_id => @tenant_id::uuid, p_queue => sqlc.narg('queue')::text);

-- name: StoreJobsV2 :many
-- StoreJobsV2 stores jobs for a server, which names the tenant and may have encrypted the payloads. It returns a row
-- for each.
SELECT * FROM queen.log_enqueue_v2(
    p_queue => @queue::text,
    p_payloads => @payloads::text[],
    p_options => @options::jsonb,
    p_sealed => @sealed::boolean,
    p_producer_sub => sqlc.narg('producer_sub')::text,
    p_lock_timeout_ms => nullif(@lock_timeout_ms::integer, 0),
    p_tenant_id => @tenant_id::uuid,
    p_apply_definition => @apply_definition::boolean);

-- name: GetKeyHashing :one
-- GetKeyHashing tells a server in which form to store the unique keys of an encrypted queue.
SELECT queen.log_get_key_hashing_v1(p_queue => @queue::text, p_keys => @keys::text[], p_tenant_id => @tenant_id::uuid);

-- name: AddKeySecret :exec
-- AddKeySecret stores the encrypted secret for hashing unique keys, unless the tenant has more than Known.
SELECT queen.log_add_key_secret_v1(p_envelope => @envelope::text, p_known => @known::integer, p_tenant_id => @tenant_id::uuid);

-- name: FindPushesV2 :many
-- FindPushesV2 returns the segments stored by a push with an unknown commit outcome. A group without a row did not
-- commit.
SELECT * FROM queen.log_find_pushes_v2(
    p_queues => @queues::text[],
    p_partitions => @partitions::text[],
    p_nonces => @nonces::bigint[],
    p_within_seconds => @within_seconds::integer,
    p_tenant_id => @tenant_id::uuid,
    p_reference_time => sqlc.narg('reference_time')::timestamptz,
    p_reported_ids => @reported_ids::text[]);

-- name: CheckUnencrypted :exec
-- CheckUnencrypted fails if the queue of a message or signal is encrypted.
SELECT queen.check_unencrypted_v1(p_kind => @kind::text, p_target => @target::text);

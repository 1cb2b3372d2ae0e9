-- name: SignalJob :one
-- SignalJob sends a signal to a job, and reports whether it is a duplicate.
SELECT queen.signal_job_v1(
    p_reference => @reference::text,
    p_name => @name::text,
    p_value => @value::json,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: GetJournal :one
-- GetJournal returns a page of a job's journal.
SELECT queen.get_journal_v1(
    p_reference => @reference::text,
    p_after => sqlc.narg('after')::text,
    p_limit => @max_rows::integer,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: ListChildren :one
-- ListChildren returns a page of the children of a spawn.
SELECT queen.list_children_v1(
    p_reference => @reference::text,
    p_name => @name::text,
    p_after => sqlc.narg('after')::text,
    p_limit => @max_rows::integer,
    p_failed => @failed::boolean,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: RedriveJob :one
-- RedriveJob redrives or rewinds a dead letter, and returns the entries of its journal that are kept and forgotten.
SELECT queen.redrive_job_v1(
    p_reference => @reference::text,
    p_from_step => sqlc.narg('from_step')::text,
    p_dry_run => @dry_run::boolean,
    p_tenant_id => sqlc.narg('tenant_id')::uuid,
    p_sealed_payload => sqlc.narg('sealed_payload')::text);

-- name: OpenJournal :one
-- OpenJournal returns the entries that a leased job replays, or only one step.
SELECT queen.log_open_journal_v1(
    p_partition_id => @partition_id::uuid,
    p_offset => @message_offset::bigint,
    p_lease_id => @lease_id::text,
    p_step => sqlc.narg('step')::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => @tenant_id::uuid);

-- name: CallJournals :one
-- CallJournals opens journals and records steps for several jobs, and returns an answer for each call.
SELECT queen.log_call_journals_v1(
    p_calls => @calls::json,
    p_tenant_id => @tenant_id::uuid);

-- name: StoreResult :one
-- StoreResult records the result or an error of a step for a server, and returns the earlier entry if there is one.
SELECT queen.log_record_result_v1(
    p_partition_id => @partition_id::uuid,
    p_offset => @message_offset::bigint,
    p_lease_id => @lease_id::text,
    p_name => @name::text,
    p_value => @value::json,
    p_error => sqlc.narg('error')::text,
    p_error_type => sqlc.narg('error_type')::text,
    p_may_retry => @may_retry::boolean,
    p_call => @call_number::integer,
    p_retry_limit => sqlc.narg('retry_limit')::integer,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => @tenant_id::uuid);

-- name: SpawnJobs :one
-- SpawnJobs enqueues a chunk of a leased job's children for a server.
SELECT queen.log_spawn_jobs_v1(
    p_partition_id => @partition_id::uuid,
    p_offset => @message_offset::bigint,
    p_lease_id => @lease_id::text,
    p_name => @name::text,
    p_call => @call_number::integer,
    p_position => @item_position::integer,
    p_last => @is_last::boolean,
    p_queue => @queue::text,
    p_payloads => @payloads::text[],
    p_options => @options::jsonb,
    p_items => @items::text[],
    p_keyless_items => @keyless_items::text[],
    p_keyed => @keyed::boolean,
    p_sealed => @sealed::boolean,
    p_producer_sub => sqlc.narg('producer_sub')::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => @tenant_id::uuid);

-- name: AwaitEntry :one
-- AwaitEntry begins a wait of a leased job, or records how it has ended.
SELECT queen.log_await_entry_v1(
    p_partition_id => @partition_id::uuid,
    p_offset => @message_offset::bigint,
    p_lease_id => @lease_id::text,
    p_kind => @kind::text,
    p_name => @name::text,
    p_number => @number::integer,
    p_call => @call_number::integer,
    p_timeout_ms => sqlc.narg('timeout_ms')::bigint,
    p_until => sqlc.narg('until')::timestamptz,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => @tenant_id::uuid);

-- name: ReopenEntry :exec
-- ReopenEntry marks a failed entry of a leased job, so that a redrive forgets it.
SELECT queen.log_reopen_entry_v1(
    p_partition_id => @partition_id::uuid,
    p_offset => @message_offset::bigint,
    p_lease_id => @lease_id::text,
    p_kind => @kind::text,
    p_name => @name::text,
    p_number => @number::integer,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => @tenant_id::uuid);

-- name: CheckJobsStep :one
-- CheckJobsStep wakes the jobs whose waits are over, and copies the results of children.
SELECT * FROM queen.log_check_jobs_step_v1(p_max_rows => @max_rows::integer);

-- name: ListChildOutputs :many
-- ListChildOutputs returns plaintext outputs of children whose parents are encrypted.
SELECT * FROM queen.log_list_child_outputs_v1();

-- name: StoreChildOutput :exec
-- StoreChildOutput stores the envelope of an output from ListChildOutputs.
SELECT queen.log_store_child_output_v1(
    p_partition_id => @partition_id::uuid, p_offset => @message_offset::bigint, p_name => @name::text, p_item => @item::integer,
    p_envelope => (@envelope::text)::json);

-- name: PreviewCancellation :one
-- PreviewCancellation returns what the cancellation of a job would affect besides the job.
SELECT queen.log_preview_cancellation_v1(
    p_reference => @reference::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: SendToJob :one
-- SendToJob adds a value to the mailbox of a job, and reports whether it is a duplicate.
SELECT queen.send_to_job_v1(
    p_reference => @reference::text,
    p_value => @value::json,
    p_id => @id::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: EndMailbox :one
-- EndMailbox closes the mailbox of a leased job whose function has returned, and counts the unread values.
SELECT queen.log_end_mailbox_v1(
    p_partition_id => @partition_id::uuid,
    p_offset => @message_offset::bigint,
    p_lease_id => @lease_id::text,
    p_group => sqlc.narg('consumer_group')::text,
    p_tenant_id => @tenant_id::uuid);

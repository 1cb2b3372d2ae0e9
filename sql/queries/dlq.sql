-- name: ListDeadLetterPreviews :many
-- ListDeadLetterPreviews returns dead letters, newest first, optionally for one queue or group. Payloads are cut after
-- MaxChars characters, unless that is nil.
SELECT id, transaction_id, partition_id, queue, partition, consumer_group, error, retry_count,
    coalesce(left(payload, sqlc.narg('max_chars')::integer), payload)::varchar AS payload,
    failed_at, message_id, "offset"
FROM queen.list_dead_letters_v1(
    p_queue => sqlc.narg('queue')::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_limit => @max_rows::integer,
    p_offset => @skip::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: GetDeadLetter :many
-- GetDeadLetter returns one dead letter by id, or no row if the tenant has none with that id.
SELECT * FROM queen.get_dead_letter_v1(p_id => @id::uuid, p_tenant_id => @tenant_id::uuid);

-- name: DeleteDeadLetters :one
-- DeleteDeadLetters deletes up to MaxRows dead letters of a queue. Repeat until it returns fewer.
SELECT queen.delete_dead_letters_v1(
    p_queue => @queue::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_max_rows => @max_rows::integer,
    p_tenant_id => @tenant_id::uuid)::integer AS deleted;

-- name: ReplayDeadLetter :one
-- ReplayDeadLetter atomically moves a dead letter to the end of its partition, or to another queue or
-- partition.
SELECT * FROM queen.replay_dead_letter_v1(
    p_id => @id::uuid,
    p_queue => sqlc.narg('queue')::text,
    p_partition => sqlc.narg('partition')::text,
    p_tenant_id => @tenant_id::uuid,
    p_sealed_payload => sqlc.narg('sealed_payload')::text,
    p_only_group => CASE WHEN @only_group::boolean THEN true WHEN @all_groups::boolean THEN false END);

-- name: DeleteMessage :one
-- DeleteMessage deletes a message's dead letters for all groups and returns the count.
SELECT queen.delete_message_v1(
    p_partition_id => @partition_id::uuid,
    p_transaction_id => @transaction_id::text,
    p_tenant_id => @tenant_id::uuid)::integer AS deleted;

-- name: RetryMessage :many
-- RetryMessage moves a message's newest dead letter back to the end of its partition, or returns no row if it
-- has none.
SELECT * FROM queen.retry_message_v1(
    p_partition_id => @partition_id::uuid,
    p_transaction_id => @transaction_id::text,
    p_tenant_id => @tenant_id::uuid,
    p_only_group => CASE WHEN @only_group::boolean THEN true WHEN @all_groups::boolean THEN false END);

-- name: SearchDeadLetterPreviews :many
-- SearchDeadLetterPreviews returns matching dead letters, newest first. Payloads are cut after MaxChars characters,
-- unless that is nil.
SELECT id, transaction_id, partition_id, queue, partition, consumer_group, error, retry_count,
    coalesce(left(payload, sqlc.narg('max_chars')::integer), payload)::varchar AS payload,
    failed_at, message_id, "offset"
FROM queen.search_dead_letters_v1(
    p_queue => sqlc.narg('queue')::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_partition => sqlc.narg('partition')::text,
    p_transaction_id => sqlc.narg('transaction_id')::text,
    p_error => sqlc.narg('error')::text,
    p_signature => sqlc.narg('signature')::text,
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_max_rows => @max_rows::integer,
    p_after_failed_at => sqlc.narg('after_failed_at')::timestamptz,
    p_after_id => sqlc.narg('after_id')::uuid,
    p_tenant_id => @tenant_id::uuid);

-- name: SummarizeDeadLetters :one
-- SummarizeDeadLetters counts matching dead letters and groups them by error.
SELECT queen.summarize_dead_letters_v1(
    p_queue => sqlc.narg('queue')::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_partition => sqlc.narg('partition')::text,
    p_transaction_id => sqlc.narg('transaction_id')::text,
    p_error => sqlc.narg('error')::text,
    p_signature => sqlc.narg('signature')::text,
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: RedriveMatchingStep :many
-- RedriveMatchingStep moves a batch of matching dead letters back to their partitions, oldest first, and returns one
-- result for each.
SELECT * FROM queen.redrive_dead_letters_step_v1(
    p_queue => sqlc.narg('queue')::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_partition => sqlc.narg('partition')::text,
    p_transaction_id => sqlc.narg('transaction_id')::text,
    p_error => sqlc.narg('error')::text,
    p_signature => sqlc.narg('signature')::text,
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_max_rows => @max_rows::integer,
    p_after_failed_at => sqlc.narg('after_failed_at')::timestamptz,
    p_after_id => sqlc.narg('after_id')::uuid,
    p_dry_run => @dry_run::boolean,
    p_tenant_id => @tenant_id::uuid,
    p_only_group => CASE WHEN @only_group::boolean THEN true WHEN @all_groups::boolean THEN false END);

-- name: DeleteDeadLettersStep :one
-- DeleteDeadLettersStep deletes a batch of matching dead letters, oldest first.
SELECT * FROM queen.delete_dead_letters_step_v1(
    p_queue => sqlc.narg('queue')::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_partition => sqlc.narg('partition')::text,
    p_transaction_id => sqlc.narg('transaction_id')::text,
    p_error => sqlc.narg('error')::text,
    p_signature => sqlc.narg('signature')::text,
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_max_rows => @max_rows::integer,
    p_after_failed_at => sqlc.narg('after_failed_at')::timestamptz,
    p_after_id => sqlc.narg('after_id')::uuid,
    p_tenant_id => @tenant_id::uuid);

-- name: DeleteDeadLetter :one
-- DeleteDeadLetter deletes one dead letter and reports whether it existed.
SELECT queen.delete_dead_letter_v1(
    p_id => @id::uuid,
    p_tenant_id => @tenant_id::uuid)::boolean AS result;

-- name: DeadLetterHeaders :many
-- DeadLetterHeaders returns the headers of each dead letter as JSON, or nil for one that has none.
SELECT queen.get_dead_letter_headers_v1(p_id => u.id, p_tenant_id => @tenant_id::uuid)::jsonb AS headers
FROM unnest(@ids::uuid[]) AS u (id);

-- name: DeadLetterKeys :many
-- DeadLetterKeys returns the message key of each dead letter, or the empty string for one that has none.
SELECT coalesce(queen.get_dead_letter_key_v1(p_id => u.id, p_tenant_id => @tenant_id::uuid), '')::text AS key
FROM unnest(@ids::uuid[]) AS u (id);

-- name: DeadLetterStacks :many
-- DeadLetterStacks returns the stack trace of each dead letter, or the empty string for one that has none.
SELECT coalesce(queen.get_dead_letter_stack_v1(p_id => u.id, p_tenant_id => @tenant_id::uuid), '')::text AS stack
FROM unnest(@ids::uuid[]) AS u (id);

-- name: DeadLetterMessage :exec
-- DeadLetterMessage makes a group's next message in a partition a dead letter.
SELECT queen.dead_letter_message_v1(
    p_queue => @queue::text,
    p_group => @consumer_group::text,
    p_partition => @partition::text,
    p_offset => @at_offset::bigint,
    p_reason => @reason::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: PurgeDeadLettersStep :one
-- PurgeDeadLettersStep deletes dead letters older than their queue's deadLetterRetentionSeconds.
SELECT * FROM queen.log_purge_dead_letters_step_v1(p_max_rows => @max_rows::integer);

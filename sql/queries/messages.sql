-- name: SearchMessagePreviews :one
-- SearchMessagePreviews performs one step of a search through the log. A preview replaces each payload of more than
-- MaxBytes, unless that is nil.
SELECT queen.log_search_messages_v1(
    p_queue => sqlc.narg('queue')::text,
    p_partition => sqlc.narg('partition')::text,
    p_transaction_id => sqlc.narg('transaction_id')::text,
    p_key => sqlc.narg('key')::text,
    p_text => sqlc.narg('text')::text,
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_offset => sqlc.narg('at_offset')::bigint,
    p_order => @sort::text,
    p_limit => @max_rows::integer,
    p_after => sqlc.narg('after')::text,
    p_max_bytes => sqlc.narg('max_bytes')::integer,
    p_message_id => sqlc.narg('message_id')::uuid,
    p_tenant_id => @tenant_id::uuid,
    p_match => sqlc.narg('match')::json)::json AS result;

-- name: GetMessageState :one
-- GetMessageState returns the message at an offset with its status in every group.
SELECT queen.get_message_state_v1(
    p_partition_id => @partition_id::uuid,
    p_offset => @at_offset::bigint,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: ListMessagePreviews :many
-- ListMessagePreviews returns messages, newest first, filtered by queue, partition, namespace, task, status and time.
-- Payloads are cut after MaxChars characters, unless that is nil.
SELECT id, transaction_id, txn_hash, partition_id, queue, partition, namespace, task, status, queue_status, consumed_by, total_groups,
    trace_id, producer_sub, segment_base, "offset", created_at, lease_expires_at,
    coalesce(left(payload, sqlc.narg('max_chars')::integer), payload)::varchar AS payload,
    error, retry_count, has_queue_mode, groups, options, state
FROM queen.list_messages_v1(
    p_queue => sqlc.narg('queue')::text,
    p_partition => sqlc.narg('partition')::text,
    p_namespace => sqlc.narg('namespace')::text,
    p_task => sqlc.narg('task')::text,
    p_status => sqlc.narg('status')::text,
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_limit => @max_rows::integer,
    p_offset => @skip::integer,
    p_tenant_id => @tenant_id::uuid,
    p_group => sqlc.narg('consumer_group')::text,
    p_state => sqlc.narg('state')::text);

-- name: MessageMode :one
-- MessageMode reports whether the matching partitions have consumers without a group, and how many named groups
-- consume them.
SELECT * FROM queen.message_mode_v1(
    p_queue => sqlc.narg('queue')::text,
    p_partition => sqlc.narg('partition')::text,
    p_namespace => sqlc.narg('namespace')::text,
    p_task => sqlc.narg('task')::text,
    p_tenant_id => @tenant_id::uuid);

-- name: GetMessage :many
-- GetMessage returns a message with its payload, its state for each consumer group and its dead letter error,
-- if any.
SELECT * FROM queen.get_message_v1(
    p_partition_id => @partition_id::uuid,
    p_transaction_id => @transaction_id::text,
    p_tenant_id => @tenant_id::uuid);

-- name: RecordTrace :one
-- RecordTrace records a trace event for a message and returns the trace id.
SELECT queen.record_trace_v1(
    p_partition_id => @partition_id::uuid,
    p_transaction_id => @transaction_id::text,
    p_data => (@data::text)::json,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_event_type => sqlc.narg('event_type')::text,
    p_trace_names => @trace_names::text[],
    p_tenant_id => @tenant_id::uuid)::uuid AS id;

-- name: ListTracePreviews :one
-- ListTracePreviews returns the first 1000 traces of a message, oldest first. A preview replaces data of more than
-- MaxBytes, unless that is nil.
SELECT queen.log_list_traces_v1(
    p_partition_id => @partition_id::uuid,
    p_transaction_id => @transaction_id::text,
    p_max_bytes => sqlc.narg('max_bytes')::integer,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: ListTracesByName :one
-- ListTracesByName returns the traces recorded under a name, oldest first.
SELECT queen.list_traces_by_name_v1(
    p_trace_name => @trace_name::text,
    p_limit => @max_rows::integer,
    p_offset => @skip::integer,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: ListTraceNames :one
-- ListTraceNames returns trace names with their trace and message counts, most recently used first.
SELECT queen.list_trace_names_v1(
    p_limit => @max_rows::integer,
    p_offset => @skip::integer,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: MessageHeaders :many
-- MessageHeaders returns the headers of each message as JSON, or nil for one that has none.
SELECT queen.get_message_headers_v1(
    p_partition_id => u.partition_id,
    p_offset => u.at_offset,
    p_message_id => u.message_id,
    p_tenant_id => @tenant_id::uuid)::jsonb AS headers
FROM (
    SELECT unnest(@partition_ids::uuid[]) AS partition_id, unnest(@offsets::bigint[]) AS at_offset,
           unnest(@message_ids::uuid[]) AS message_id
) u;

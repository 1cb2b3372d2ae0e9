-- name: SinkDue :one
-- SinkDue registers queues with a sink (all queues if nil) and returns those that are due.
SELECT queen.log_sink_due_v1(
    p_sink => @sink::text,
    p_holder => @holder::text,
    p_queues => @queues::text[],
    p_latest_ms => sqlc.narg('latest_ms')::bigint)::text[];

-- name: SinkClaim :many
-- SinkClaim claims a sink's task for a queue, or returns no row.
SELECT * FROM queen.log_sink_claim_v1(
    p_sink => @sink::text,
    p_queue => @queue::text,
    p_holder => @holder::text,
    p_destination => @destination::text);

-- name: SinkRelease :exec
-- SinkRelease releases a sink's task and records the outcome.
SELECT queen.log_sink_release_v1(
    p_sink => @sink::text,
    p_queue => @queue::text,
    p_fence => @fence::bigint,
    p_wait_ms => @wait_ms::bigint,
    p_error => sqlc.narg('error')::text,
    p_conflict => @conflict::boolean);

-- name: SinkPlan :one
-- SinkPlan returns a queue's open intent, its next window, or how long to wait.
SELECT * FROM queen.log_sink_plan_v1(
    p_sink => @sink::text,
    p_queue => @queue::text,
    p_fence => @fence::bigint,
    p_target_bytes => @target_bytes::bigint,
    p_max_window_ms => @max_window_ms::bigint,
    p_poll_ms => @poll_ms::bigint);

-- name: SinkIntent :exec
-- SinkIntent records the proposed window as the queue's intent.
SELECT queen.log_sink_intent_v1(
    p_sink => @sink::text,
    p_queue => @queue::text,
    p_fence => @fence::bigint,
    p_version => @version::bigint,
    p_format => @format::text,
    p_compression => @compression::text,
    p_key => @key::text,
    p_manifest => @manifest::text);

-- name: SinkReadV2 :many
-- SinkReadV2 returns a page of the segments in a window.
SELECT * FROM queen.log_sink_read_v2(
    p_queue => @queue::text,
    p_start => @since::timestamptz,
    p_end => @until::timestamptz,
    p_partition => @partition::text,
    p_offset => @from_offset::bigint);

-- name: SinkLosses :many
-- SinkLosses returns the losses for the manifest of the open window.
SELECT * FROM queen.log_sink_losses_v1(
    p_sink => @sink::text,
    p_queue => @queue::text,
    p_fence => @fence::bigint,
    p_version => @version::bigint);

-- name: SinkCommit :exec
-- SinkCommit moves the pointer to the end of a window.
SELECT queen.log_sink_commit_v1(
    p_sink => @sink::text,
    p_queue => @queue::text,
    p_fence => @fence::bigint,
    p_version => @version::bigint,
    p_k => @k::bigint,
    p_records => @records::bigint,
    p_bytes => @bytes::bigint);

-- name: ListSinkStatus :many
-- ListSinkStatus returns the progress of each sink on each queue.
SELECT * FROM queen.list_sink_status_v1(p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: RestorePositions :one
-- RestorePositions returns how many rows of each source a restore has processed.
SELECT queen.log_restore_positions_v1(
    p_queue => @queue::text,
    p_sources => @sources::text[],
    p_append => @append::boolean)::bigint[];

-- name: Restore :one
-- Restore stores a batch of archived messages exactly once and returns the position in their source.
SELECT queen.log_restore_v1(
    p_queue => @queue::text,
    p_source => @source::text,
    p_from => @from_position::bigint,
    p_to => @to_position::bigint,
    p_partitions => @partitions::text[],
    p_counts => @counts::integer[],
    p_payloads => @payloads::text[],
    p_transaction_ids => @transaction_ids::text[],
    p_keys => (@keys::varchar[])::text[],
    p_trace_ids => (@trace_ids::varchar[])::text[],
    p_producer_subs => (@producer_subs::varchar[])::text[],
    p_headers => (@headers::varchar[])::text[]);

-- name: ListSinks :one
-- ListSinks returns ListSinkStatus as the document of the API.
SELECT queen.list_sinks_v1(p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: SinkPlanTimeouts :exec
-- SinkPlanTimeouts prepares the transaction of SinkPlan. The statement may be slow, because it visits every partition
-- with a backlog, but a frozen client must not keep its locks.
SELECT set_config('statement_timeout', '10min', true), set_config('idle_in_transaction_session_timeout', '5s', true);

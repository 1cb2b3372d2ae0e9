-- name: Schedule :one
-- Schedule creates or replaces a timer of the session's tenant. It is due DelayMs after DeliverAt, which defaults to
-- the database's time.
SELECT * FROM queen.schedule_v2(
    p_queue => @queue::text,
    p_payload => @payload::json,
    p_deliver_at => coalesce(sqlc.narg('deliver_at')::timestamptz, clock_timestamp())
        + sqlc.arg('delay_ms')::bigint * interval '1 ms',
    p_timer_key => sqlc.narg('timer_key')::text,
    p_partition => coalesce(sqlc.narg('partition')::text, 'Default'),
    p_transaction_id => sqlc.narg('transaction_id')::text,
    p_headers => sqlc.narg('headers')::jsonb);

-- name: CancelTimer :one
-- CancelTimer deletes a timer of the session's tenant.
SELECT * FROM queen.cancel_timer_v1(p_queue => @queue::text, p_timer_key => @timer_key::text);

-- name: ApplyTimers :many
-- ApplyTimers schedules and cancels timers for a server. LockTimeoutMs 0 keeps the session's timeout.
SELECT * FROM queen.log_apply_timers_v1(
    p_operations => @operations::json,
    p_producer_sub => sqlc.narg('producer_sub')::text,
    p_lock_timeout_ms => nullif(@lock_timeout_ms::integer, 0),
    p_tenant_id => @tenant_id::uuid);

-- name: GetTimer :many
-- GetTimer returns a pending timer, or no row.
SELECT * FROM queen.get_timer_v1(
    p_queue => @queue::text,
    p_timer_key => @timer_key::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: TimerHeaders :one
-- TimerHeaders returns the headers of a pending timer as JSON, or nil if it has none.
SELECT queen.get_timer_headers_v1(
    p_queue => @queue::text,
    p_timer_key => @timer_key::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::jsonb AS headers;

-- name: ListTimers :many
-- ListTimers returns a page of a queue's timers in key order, without payloads.
SELECT * FROM queen.list_timers_v1(
    p_queue => @queue::text,
    p_prefix => @prefix::text,
    p_after => @after::text,
    p_limit => @max_rows::integer,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: ListTimerQueues :one
-- ListTimerQueues returns a page of the queues that have pending timers.
SELECT queen.list_timer_queues_v1(
    p_limit => @max_rows::integer,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: CountTimers :one
-- CountTimers counts the timers of a queue whose key has a prefix.
SELECT queen.count_timers_v1(
    p_queue => @queue::text,
    p_prefix => @prefix::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::bigint;

-- name: FireTimersStep :many
-- FireTimersStep fires due timers and returns one row per partition.
SELECT * FROM queen.log_fire_timers_step_v1(
    p_max_rows => @max_rows::integer,
    p_max_attempts => @max_attempts::integer,
    p_backoff_min_ms => @backoff_min_ms::integer,
    p_backoff_max_ms => @backoff_max_ms::integer);

-- name: TimerBacklog :one
-- TimerBacklog measures the due timers of all tenants.
SELECT * FROM queen.get_timer_backlog_v1();

-- name: SecondsUntilTimer :one
-- SecondsUntilTimer returns the seconds until the first timer or schedule is due, which may be infinite.
SELECT queen.log_seconds_until_timer_v1()::double precision AS seconds;

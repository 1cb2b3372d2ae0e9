-- name: SetSchedule :one
-- SetSchedule creates or replaces a schedule of the session's tenant. A nil argument selects the default.
SELECT * FROM queen.set_schedule_v1(
    p_queue => @queue::text,
    p_name => @name::text,
    p_cron => @cron::text,
    p_payload => @payload::json,
    p_timezone => sqlc.narg('timezone')::text,
    p_partition => sqlc.narg('partition')::text,
    p_headers => sqlc.narg('headers')::jsonb,
    p_catch_up => sqlc.narg('catch_up')::text,
    p_paused => sqlc.narg('paused')::boolean,
    p_unique => @is_unique::boolean,
    p_unique_key => sqlc.narg('unique_key')::text,
    p_expires_ms => sqlc.narg('expires_ms')::bigint,
    p_apply_definition => @apply_definition::boolean);

-- name: StoreSchedule :one
-- StoreSchedule is SetSchedule for a server, which names the tenant and may have encrypted the payload.
SELECT * FROM queen.log_set_schedule_v1(
    p_queue => @queue::text,
    p_name => @name::text,
    p_cron => @cron::text,
    p_payload => @payload::json,
    p_timezone => sqlc.narg('timezone')::text,
    p_partition => sqlc.narg('partition')::text,
    p_headers => sqlc.narg('headers')::jsonb,
    p_catch_up => sqlc.narg('catch_up')::text,
    p_paused => sqlc.narg('paused')::boolean,
    p_sealed => @sealed::boolean,
    p_producer_sub => sqlc.narg('producer_sub')::text,
    p_tenant_id => @tenant_id::uuid,
    p_apply_definition => @apply_definition::boolean,
    p_payload_key => sqlc.narg('payload_key')::text,
    p_null_payload => @null_payload::boolean);

-- name: GetSchedule :many
-- GetSchedule returns a schedule with its payload, or no row.
SELECT * FROM queen.get_schedule_v1(
    p_queue => @queue::text,
    p_name => @name::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: ListSchedules :many
-- ListSchedules returns a page of schedules by queue and name, without payloads.
SELECT * FROM queen.list_schedules_v1(
    p_queue => nullif(@queue::text, ''),
    p_after => nullif(@after::text, ''),
    p_limit => @max_rows::integer,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: PauseSchedule :one
-- PauseSchedule pauses or resumes a schedule.
SELECT * FROM queen.pause_schedule_v1(
    p_queue => @queue::text,
    p_name => @name::text,
    p_paused => @paused::boolean,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: FireSchedule :one
-- FireSchedule creates a timer with the message of a schedule, due now.
SELECT * FROM queen.fire_schedule_v1(
    p_queue => @queue::text,
    p_name => @name::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: DeleteSchedule :one
-- DeleteSchedule deletes a schedule and reports whether it existed.
SELECT queen.delete_schedule_v1(
    p_queue => @queue::text,
    p_name => @name::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::boolean;

-- name: CronTimes :one
-- CronTimes returns the next five times of an expression.
SELECT queen.cron_times_v1(p_cron => @cron::text, p_timezone => sqlc.narg('timezone')::text)::timestamptz[];

-- name: ScheduleBacklog :one
-- ScheduleBacklog counts the schedules of all tenants.
SELECT * FROM queen.get_schedule_backlog_v1();

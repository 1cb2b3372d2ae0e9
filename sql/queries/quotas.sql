-- name: GetKVSwitches :one
-- GetKVSwitches reports whether the key-value routes, timer scheduling and timer firing are enabled.
SELECT * FROM queen.get_kv_switches_v1();

-- name: SetKVSwitches :one
-- SetKVSwitches changes the switches for all servers; a null argument leaves its switch unchanged.
SELECT * FROM queen.set_kv_switches_v1(
    p_kv => sqlc.narg('kv')::boolean,
    p_timers_schedule => sqlc.narg('timers_schedule')::boolean,
    p_timers_fire => sqlc.narg('timers_fire')::boolean);

-- name: ListKVQuotas :many
-- ListKVQuotas returns the limits and the measured usage of the tenants that the session may see.
SELECT * FROM queen.list_kv_quotas_v1();

-- name: MeasureKVUsage :one
-- MeasureKVUsage measures a tenant's keys and timers now.
SELECT * FROM queen.measure_kv_usage_v1(p_tenant_id => @tenant_id::uuid);

-- name: RefreshKVUsageStep :one
-- RefreshKVUsageStep measures the tenants whose usage is out of date.
SELECT * FROM queen.log_refresh_kv_usage_step_v1(
    p_every_ms => @every_ms::integer,
    p_hot_every_ms => @hot_every_ms::integer,
    p_hot_percent => @hot_percent::integer);

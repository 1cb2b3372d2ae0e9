-- name: ApplyKV :one
-- ApplyKV executes an array of key-value operations and returns the array of their results.
SELECT queen.kv_apply_v1(
    p_operations => @operations::jsonb,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::jsonb AS results;

-- name: ApplyKVWithLimits :one
-- ApplyKVWithLimits is ApplyKV under a server's limits.
SELECT queen.log_kv_apply_v2(
    p_operations => @operations::"json",
    p_limits => @limits::jsonb,
    p_tenant_id => @tenant_id::uuid)::"json" AS results;

-- name: GetKVPage :one
-- GetKVPage returns a page of the keys of a namespace.
SELECT queen.get_kv_page_v1(
    p_namespace => @namespace::text,
    p_prefix => @prefix::text,
    p_after => @after::text,
    p_limit => sqlc.narg('max_rows')::integer,
    p_keys_only => @keys_only::boolean,
    p_include_expired => @include_expired::boolean,
    p_max_bytes => sqlc.narg('max_bytes')::integer,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::jsonb AS page;

-- name: ListKVNamespaces :many
-- ListKVNamespaces returns the key-value namespaces with their number of keys.
SELECT * FROM queen.list_kv_namespaces_v1(p_tenant_id => sqlc.narg('tenant_id')::uuid);

-- name: ExpireKVStep :one
-- ExpireKVStep deletes one batch of expired keys.
SELECT * FROM queen.log_expire_kv_step_v1(p_max_rows => @max_rows::integer);

-- name: GetKVBacklog :one
-- GetKVBacklog counts the expired keys that have not been deleted yet.
SELECT * FROM queen.get_kv_backlog_v1();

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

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

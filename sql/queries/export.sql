-- name: Export :one
-- Export returns a page of the messages, dead letters or jobs that match Filter, a JSON object.
SELECT queen.log_export_v1(
    p_kind => @kind::text,
    p_filter => @filter::jsonb,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

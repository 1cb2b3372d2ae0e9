-- name: EnsureJobQueue :one
-- EnsureJobQueue creates a queue with the defaults for jobs and Definition, a JSON object. It returns false if the queue exists.
SELECT queen.ensure_job_queue_v1(
    p_queue => @queue::text,
    p_definition => @definition::jsonb,
    p_tenant_id => sqlc.narg('tenant_id')::uuid,
    p_change_limits => NOT @without_limits::boolean)::boolean AS created;

-- name: DefineJobQueue :one
-- DefineJobQueue works like EnsureJobQueue, and applies to an existing queue what differs from its previous definition.
SELECT queen.define_job_queue_v1(
    p_queue => @queue::text,
    p_definition => @definition::jsonb,
    p_change_limits => @change_limits::boolean,
    p_tenant_id => sqlc.narg('tenant_id')::uuid,
    p_reports => @reports::boolean)::json AS result;

-- name: ListDefinitions :one
-- ListDefinitions returns the definitions of a task, newest first.
SELECT queen.list_definitions_v1(p_queue => @queue::text, p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

-- name: RetireDefinition :one
-- RetireDefinition stops using a definition of a task, and returns the same as ListDefinitions.
SELECT queen.retire_definition_v1(
    p_queue => @queue::text,
    p_number => @number::integer,
    p_tenant_id => sqlc.narg('tenant_id')::uuid)::json AS result;

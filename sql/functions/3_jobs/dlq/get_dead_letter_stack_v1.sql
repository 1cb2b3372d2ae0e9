-- Returns the stack trace of one dead letter, using three index lookups.
CREATE OR REPLACE FUNCTION queen.get_dead_letter_stack_v1(
    p_id uuid,
    p_tenant_id uuid DEFAULT NULL
) RETURNS text
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    RETURN (
        SELECT d.stack FROM queen.log_dlq d CROSS JOIN LATERAL queen._owner(d.partition_id) o
        WHERE d.id = p_id AND o.tenant_id = v_tenant);
END $$;
COMMENT ON FUNCTION queen.get_dead_letter_stack_v1(uuid, uuid) IS
'Returns the stack trace of a dead letter''s last failure, or NULL if it has none or does not exist.';

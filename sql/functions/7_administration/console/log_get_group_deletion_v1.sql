-- A group need not have a row of its own, so only the time of its deletion tells it from an earlier one with its name.
CREATE OR REPLACE FUNCTION queen.log_get_group_deletion_v1(p_queue text, p_group text, p_tenant_id uuid) RETURNS text
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    RETURN coalesce((
        SELECT queen._utc(d.deleted_at) FROM queen._named_queue(v_tenant, p_queue) q
        JOIN queen.deleted_groups d ON d.queue_id = q.id AND d.consumer_group = p_group), '');
END $$;
COMMENT ON FUNCTION queen.log_get_group_deletion_v1(text, text, uuid) IS
'Returns when a group was last deleted from a queue, or the empty string. The time is kept for at least an hour.';

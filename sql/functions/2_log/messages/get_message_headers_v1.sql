-- Returns the headers of one message from its segment, or from a dead letter if the segment has been deleted.
CREATE OR REPLACE FUNCTION queen.get_message_headers_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_message_id uuid,
    p_tenant_id uuid DEFAULT NULL
) RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    IF queen._owns_partition(v_tenant, p_partition_id) IS NOT TRUE THEN
        RETURN NULL;
    END IF;
    RETURN coalesce(
        (SELECT s.headers[queen._frame_position(s, p_offset)] FROM queen._segment_at(p_partition_id, p_offset) s),
        (SELECT d.headers FROM queen.log_dlq d
         WHERE d.partition_id = p_partition_id AND d."offset" = p_offset AND d.message_id = p_message_id
         LIMIT 1))::jsonb;
END $$;
COMMENT ON FUNCTION queen.get_message_headers_v1(uuid, bigint, uuid, uuid) IS
'Returns the headers of a message that get_message_v1, list_messages_v1 or get_latest_v1 has found, or NULL if it has '
'none.';

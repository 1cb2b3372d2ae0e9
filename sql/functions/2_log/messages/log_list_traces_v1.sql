/*
 * Lists the traces of one message.
 *
 * Bounds:    the first 1000 traces.
 */
CREATE OR REPLACE FUNCTION queen.log_list_traces_v1(
    p_partition_id uuid,
    p_transaction_id text,
    p_tenant_id uuid DEFAULT NULL,
    p_max_bytes integer DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    RETURN (
        SELECT json_build_object('traces', coalesce(json_agg(CASE WHEN octet_length((x.t).data) > p_max_bytes
                THEN queen._trace_document(jsonb_populate_record(x.t, '{"data": "null"}'), jsonb_build_object('data_preview', left((x.t).data, 1000)))
                ELSE queen._trace_document(x.t, '{}') END
            ORDER BY (x.t).created_at, (x.t).id), '[]'))
        FROM (
            SELECT t FROM queen.message_traces t
            WHERE t.partition_id = p_partition_id
              AND hashtextextended(t.transaction_id, 0) = hashtextextended(p_transaction_id COLLATE "C", 0)
              AND t.transaction_id = p_transaction_id AND t.tenant_id = v_tenant
            ORDER BY t.created_at, t.id
            LIMIT 1000
        ) x);
END $$;
COMMENT ON FUNCTION queen.log_list_traces_v1(uuid, text, uuid, integer) IS
'Works like list_traces_v1. Data of more than p_max_bytes is null, and data_preview has its beginning.';

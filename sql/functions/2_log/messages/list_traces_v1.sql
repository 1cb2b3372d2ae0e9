-- Lists the traces of one message. The bounds are those of log_list_traces_v1.
CREATE OR REPLACE FUNCTION queen.list_traces_v1(
    p_partition_id uuid,
    p_transaction_id text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    RETURN queen.log_list_traces_v1(p_partition_id, p_transaction_id, p_tenant_id);
END $$;
COMMENT ON FUNCTION queen.list_traces_v1(uuid, text, uuid) IS
'Returns the first 1000 traces of a message, oldest first. Traces remain after the message or its queue is deleted.';

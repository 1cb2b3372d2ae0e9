-- Works like log_enqueue_v2 without the rules of the task.
CREATE OR REPLACE FUNCTION queen.log_enqueue_v1(
    p_queue text,
    p_payloads text[],
    p_options jsonb,
    p_sealed boolean,
    p_producer_sub text,
    p_lock_timeout_ms integer,
    p_tenant_id uuid
) RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY SELECT j.item, j.reference, j.duplicate, j.transaction_id
    FROM queen.log_enqueue_v2(p_queue, p_payloads, p_options, p_sealed, p_producer_sub, p_lock_timeout_ms, p_tenant_id) j;
END $$;
COMMENT ON FUNCTION queen.log_enqueue_v1(text, text[], jsonb, boolean, text, integer, uuid) IS
'Stores jobs for a server, which may have encrypted their payloads.';

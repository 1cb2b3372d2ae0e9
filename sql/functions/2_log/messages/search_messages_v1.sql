-- Performs one step of a search through the log. Isolation, bounds and errors are those of log_search_messages_v1.
CREATE OR REPLACE FUNCTION queen.search_messages_v1(
    p_queue text DEFAULT NULL,
    p_partition text DEFAULT NULL,
    p_transaction_id text DEFAULT NULL,
    p_key text DEFAULT NULL,
    p_text text DEFAULT NULL,
    p_from timestamptz DEFAULT NULL,
    p_to timestamptz DEFAULT NULL,
    p_offset bigint DEFAULT NULL,
    p_order text DEFAULT 'newest',
    p_limit integer DEFAULT 100,
    p_after text DEFAULT NULL,
    p_budget integer DEFAULT 5000,
    p_tenant_id uuid DEFAULT NULL,
    p_match json DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    RETURN queen.log_search_messages_v1(p_queue, p_partition, p_transaction_id, p_key, p_text, p_from, p_to, p_offset, p_order, p_limit,
        p_after, p_budget, p_tenant_id, p_match);
END $$;
COMMENT ON FUNCTION queen.search_messages_v1(text, text, text, text, text, timestamptz, timestamptz, bigint, text,
    integer, text, integer, uuid, json) IS
'Finds messages by transaction id, key, payload text and time, in order of queue, partition and offset. p_match is '
'JSON that the payload must contain, as with @>. p_order is '
'newest or oldest. A call examines at most p_budget segments. Pass the result''s next as p_after until it is null, '
'even after a result without messages.';

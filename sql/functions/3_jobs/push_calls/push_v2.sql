-- Works like push_v1, with headers.
CREATE OR REPLACE FUNCTION queen.push_v2(
    p_queue text,
    p_payload json,
    p_partition text DEFAULT 'Default',
    p_transaction_id text DEFAULT NULL,
    p_key text DEFAULT NULL,
    p_headers jsonb DEFAULT NULL
) RETURNS SETOF queen.pushed_message
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    RETURN NEXT queen._push_one(p_queue, p_payload, p_partition, p_transaction_id, p_key, p_headers);
END $$;
COMMENT ON FUNCTION queen.push_v2(text, json, text, text, text, jsonb) IS
'Pushes one message, which commits or rolls back with your transaction. Returns queued, or duplicate with the id and '
'offset of the original. '
'p_headers is an object of strings.';

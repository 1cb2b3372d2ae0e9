-- Calls push_v1 with a jsonb payload. An overload would make untyped literals ambiguous.
CREATE OR REPLACE FUNCTION queen.push_jsonb_v1(
    p_queue text,
    p_payload jsonb,
    p_partition text DEFAULT 'Default',
    p_transaction_id text DEFAULT NULL,
    p_key text DEFAULT NULL
) RETURNS SETOF queen.pushed_message
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    RETURN QUERY SELECT * FROM queen.push_v1(p_queue, (queen._print_payloads(ARRAY[p_payload]))[1], p_partition,
        p_transaction_id, p_key);
END $$;
COMMENT ON FUNCTION queen.push_jsonb_v1(text, jsonb, text, text, text) IS
'Like push_jsonb_v2, without headers.';

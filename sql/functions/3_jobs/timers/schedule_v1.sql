-- Calls schedule_v2 without headers.
CREATE OR REPLACE FUNCTION queen.schedule_v1(
    p_queue text,
    p_payload json,
    p_deliver_at timestamptz,
    p_timer_key text DEFAULT NULL,
    p_partition text DEFAULT 'Default',
    p_transaction_id text DEFAULT NULL
) RETURNS SETOF queen.timer_result_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    RETURN QUERY SELECT * FROM queen.schedule_v2(p_queue, p_payload, p_deliver_at, p_timer_key, p_partition,
        p_transaction_id);
END $$;
COMMENT ON FUNCTION queen.schedule_v1(text, json, timestamptz, text, text, text) IS
'Like schedule_v2, without headers and a message key.';

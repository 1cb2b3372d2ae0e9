-- Calls enqueue_v2 with the options as parameters.
CREATE OR REPLACE FUNCTION queen.enqueue_v1(
    p_queue text,
    p_payload json,
    p_partition text DEFAULT 'Default',
    p_transaction_id text DEFAULT NULL,
    p_headers jsonb DEFAULT NULL,
    p_priority text DEFAULT NULL,
    p_deliver_at timestamptz DEFAULT NULL,
    p_unique boolean DEFAULT false,
    p_unique_key text DEFAULT NULL,
    p_expires_at timestamptz DEFAULT NULL
) RETURNS text
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_options jsonb := jsonb_strip_nulls(jsonb_build_object('partition', nullif(p_partition, 'Default'), 'transactionId', p_transaction_id,
        'priority', p_priority, 'deliverAt', p_deliver_at, 'unique', nullif(p_unique, false), 'uniqueKey', p_unique_key,
        'expiresAt', p_expires_at));
BEGIN
    IF p_headers <> 'null' THEN
        v_options := v_options || jsonb_build_object('headers', p_headers);
    END IF;
    RETURN (SELECT j.reference FROM queen.enqueue_v2(p_queue, p_payload, nullif(v_options, '{}')) j);
END $$;
COMMENT ON FUNCTION queen.enqueue_v1(text, json, text, text, jsonb, text, timestamptz, boolean, text, timestamptz) IS
'Like enqueue_v2, with the options as parameters. Returns only the reference.';

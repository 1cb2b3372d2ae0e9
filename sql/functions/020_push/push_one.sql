-- Implements push_v1 and push_v2.
CREATE OR REPLACE FUNCTION queen._push_one(
    p_queue text,
    p_payload json,
    p_partition text,
    p_transaction_id text,
    p_key text,
    p_headers jsonb
) RETURNS queen.pushed_message
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_row queen.push_row;
    v_headers text[];
    v_id uuid;
BEGIN
    -- Skip the full checks when they cannot fail.
    IF octet_length(concat(p_transaction_id, p_key)) > 1024
       OR concat(p_transaction_id, p_key) COLLATE "C" ~ E'[\\x01-\\x1f\\x7f]'
       OR strpos(p_payload::text, E'\\u') > 0 THEN
        PERFORM queen._check_items(ARRAY[p_transaction_id], ARRAY[p_key]), queen._check_surrogates(ARRAY[p_payload]);
    END IF;
    IF p_payload IS NULL THEN
        PERFORM queen._raise('QN400', 'a payload must not be null; write the JSON null', 'p_payloads');
    END IF;
    IF p_headers IS NOT NULL THEN
        v_headers := ARRAY[queen._headers_text(p_headers)];
        PERFORM queen._check_priorities(queen._current_tenant(), ARRAY[p_queue], ARRAY[p_partition], '{1}', v_headers);
    END IF;
    r_row := (queen._push_partition(queen._current_tenant(), p_queue, p_partition, ARRAY[p_payload::text],
        queen._array_of(p_transaction_id), queen._array_of(p_key), p_headers => v_headers))[1];
    IF r_row.code IS NOT NULL THEN
        PERFORM queen._raise(r_row.code, r_row.error);
    ELSIF r_row.items IS NOT NULL THEN
        p_partition := queen._partition_name(r_row.partition_id);
    END IF;
    v_id := coalesce(r_row.id_base, r_row.item_ids[1]);
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN ROW(0, r_row.status, v_id, coalesce(p_transaction_id, v_id::text),
        coalesce(r_row.item_offsets[1], r_row.base_offset), p_partition)::queen.pushed_message;
END $$;

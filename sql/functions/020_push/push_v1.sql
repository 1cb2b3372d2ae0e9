/*
 * Pushes one message in the caller's transaction.
 *
 * Locks:     as log_push_v1; waits at most 5 s, or the caller's lock_timeout if that is shorter.
 * Isolation: as log_push_v1.
 * Raises:    QN400; QN409 for an encrypted queue; 40001 and 55P03, after which the transaction can be retried.
 */
CREATE OR REPLACE FUNCTION queen.push_v1(
    p_queue text,
    p_payload json,
    p_partition text DEFAULT 'Default',
    p_transaction_id text DEFAULT NULL,
    p_key text DEFAULT NULL
) RETURNS SETOF queen.pushed_message
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_sort = off
SET jit = off
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_row queen.push_row;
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
    r_row := (queen._push_partition(queen._current_tenant(), p_queue, p_partition, ARRAY[p_payload::text],
        CASE WHEN p_transaction_id IS NOT NULL THEN ARRAY[p_transaction_id] END,
        CASE WHEN p_key IS NOT NULL THEN ARRAY[p_key] END))[1];
    IF r_row.code IS NOT NULL THEN
        PERFORM queen._raise(r_row.code, r_row.error);
    END IF;
    v_id := coalesce(r_row.id_base, r_row.item_ids[1]);
    RETURN NEXT ROW(0, r_row.status, v_id, coalesce(p_transaction_id, v_id::text),
        coalesce(r_row.item_offsets[1], r_row.base_offset), p_partition)::queen.pushed_message;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.push_v1(text, json, text, text, text) IS
'Pushes one message, which commits or rolls back with your transaction. Returns queued, or duplicate with the id and '
'offset of the original.';
REVOKE ALL ON FUNCTION queen.push_v1(text, json, text, text, text) FROM PUBLIC;

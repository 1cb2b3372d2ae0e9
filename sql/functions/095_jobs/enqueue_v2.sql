/*
 * Stores one job in the caller's transaction. It is enqueue_many_v2 with a short path.
 *
 * Locks:     as enqueue_many_v2.
 * Raises:    as enqueue_many_v2.
 */
CREATE OR REPLACE FUNCTION queen.enqueue_v2(
    p_queue text,
    p_payload json,
    p_options jsonb DEFAULT NULL,
    p_definition jsonb DEFAULT NULL
) RETURNS SETOF queen.enqueued_job_v2
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_rules jsonb;
    r queen._appended;
BEGIN
    IF p_definition IS NOT NULL THEN
        r := queen._append_job(queen._current_tenant(), p_queue, p_payload::text, p_options);
    ELSE
        v_rules := queen._job_rules(queen._current_tenant(), p_queue);
        IF v_rules IS NOT NULL THEN
            r := queen._append_job(queen._current_tenant(), p_queue, p_payload::text, queen._apply_job_rules(p_options, v_rules));
        END IF;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    IF r.at IS NULL THEN
        RETURN QUERY SELECT * FROM queen.enqueue_many_v2(p_queue, ARRAY[p_payload], jsonb_build_array(p_options), p_definition);
    ELSE
        RETURN NEXT ROW(0, queen._encode_reference(p_queue, r.partition, r.transaction_id, r.at, NULL), false,
            r.transaction_id, false)::queen.enqueued_job_v2;
    END IF;
END $$;
COMMENT ON FUNCTION queen.enqueue_v2(text, json, jsonb, jsonb) IS
'Stores a job of a task, and returns its reference. p_options has any of transactionId, partition, priority, headers, delayMs '
'or deliverAt, debounceKey, unique or uniqueKey, and expiresMs or expiresAt. The task''s stored definition supplies its '
'uniqueness, priority and expiry; if its code computes a key, partition or uniqueKey is required. A client library passes '
'p_definition, as for ensure_job_queue_v1, and then only p_options apply.';

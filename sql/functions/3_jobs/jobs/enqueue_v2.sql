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
    v_tenant uuid := queen._current_tenant();
    v_payload text := p_payload;
    v_rules jsonb;
    v_queue_id uuid;
    v_ordered boolean;
    v_checks_own_calls boolean;
    r queen._appended;
    r_job queen.enqueued_job;
BEGIN
    <<short_path>>
    BEGIN
        IF p_definition IS NULL THEN
            v_rules := queen._job_rules(v_tenant, p_queue);
            EXIT short_path WHEN v_rules IS NULL;
            p_options := queen._apply_job_rules(p_options, v_rules);
            IF v_rules ? 'parameters' THEN
                SELECT c.payload, c.options INTO v_payload, p_options FROM queen._apply_parameters(v_rules, v_payload, p_options) c;
            END IF;
        END IF;
        SELECT q.id, q.ordered, q.checks_own_calls INTO v_queue_id, v_ordered, v_checks_own_calls FROM queen.queues q
        WHERE q.tenant_id = v_tenant AND q.name = p_queue AND q.deleted_at IS NULL AND NOT q.encryption_enabled AND q.records_completions;
        EXIT short_path WHEN NOT FOUND OR v_payload IS NULL;
        IF v_checks_own_calls THEN
            EXIT short_path WHEN p_definition IS NOT NULL AND p_definition #> '{jobs,parameters}' IS NULL
                AND queen._is_unclear_call(v_tenant, p_queue, v_payload, p_options -> 'headers');
        END IF;
        IF p_options IS NOT NULL THEN
            IF p_options ?| '{delayMs,deliverAt}' THEN
                -- _store_jobs must see a job that may repeat or replace another.
                EXIT short_path WHEN p_options ?| '{transactionId,debounceKey,unique,uniqueKey}'
                    OR coalesce(p_options ->> 'delayMs', p_options ->> 'deliverAt') IS NULL;
                r_job := queen._schedule_job(v_tenant, p_queue, (queen._parse_jobs(ARRAY[v_payload], p_options, NULL, 1))[1],
                    false, NULL, nextval('queen.log_timers_id_seq'));
                EXIT short_path;
            END IF;
        END IF;
        IF strpos(v_payload, E'\\u') > 0 THEN
            PERFORM queen._check_surrogates(ARRAY[p_payload]);
        END IF;
        IF p_options IS NULL AND NOT v_ordered AND current_setting('transaction_isolation') = 'read committed' THEN
            r := queen._append_pooled(v_queue_id, v_payload, NULL, queen._draw_nonce());
            EXIT short_path WHEN r.at IS NOT NULL;
        END IF;
        r_job := queen._append_job(v_tenant, p_queue, v_queue_id, v_ordered, v_payload, p_options);
        IF r_job.duplicate THEN
            r_job := CASE WHEN NOT queen._is_canceled_job(v_tenant, r_job.reference) THEN r_job END; -- _store_jobs may release its id
        END IF;
    END;
    IF r.at IS NOT NULL THEN
        RETURN NEXT ROW(0, queen._encode_reference(p_queue, r.partition, r.transaction_id, r.at, NULL), false,
            r.transaction_id, false)::queen.enqueued_job_v2;
    ELSIF r_job.reference IS NOT NULL THEN
        RETURN NEXT ROW(0, r_job.reference, r_job.duplicate, r_job.transaction_id, false)::queen.enqueued_job_v2;
    ELSIF v_queue_id IS NOT NULL THEN
        v_rules := CASE WHEN p_definition IS NOT NULL THEN queen._own_rules(v_tenant, p_queue, p_options, p_definition) END;
        RETURN QUERY SELECT * FROM queen._store_jobs(v_tenant, p_queue,
            queen._parse_jobs(ARRAY[v_payload], jsonb_build_array(p_options), v_rules, 1), NULL, NULL);
    ELSE
        p_payload := CASE WHEN v_rules ? 'parameters' THEN v_payload::json ELSE p_payload END; -- the cast parses the text again
        RETURN QUERY SELECT * FROM queen.enqueue_many_v2(p_queue, ARRAY[p_payload], jsonb_build_array(p_options), p_definition);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.enqueue_v2(text, json, jsonb, jsonb) IS
'Stores a job of a task, and returns its reference. Cast a jsonb payload with ::json. '
'p_options has any of transactionId, partition, priority, headers, delayMs '
'or deliverAt, debounceKey, unique or uniqueKey, and expiresMs or expiresAt. The task''s stored definition supplies its '
'uniqueness, priority and expiry; if its code computes a key, partition or uniqueKey is required. A client library passes '
'p_definition, as for ensure_job_queue_v1, and then only p_options apply.';

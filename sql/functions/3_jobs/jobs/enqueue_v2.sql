/*
 * Stores one job in the caller's transaction. It is enqueue_many_v2 with short paths. Most jobs become arrivals.
 *
 * A NULL p_definition means that the caller lacks the task's code, so the stored rules apply. Each short path returns no reference if it
 * declines, and then has stored nothing.
 *
 * Locks:     none for an arrival. Otherwise the queue if no task has defined it yet, the job's unique key, its timer or partition, and
 *            its id; waits at most 5 s for each.
 * Raises:    QN400; QN409 for an encrypted queue; QN413; 55P03.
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
    v_tenant uuid := queen._current_tenant();
    v_payload text := p_payload;
    v_rules jsonb;
    v_queue_id uuid; -- stays NULL if the queue is missing, encrypted or not yet defined by a task
    v_ordered boolean;
    v_checks_own_calls boolean;
    v_timeout text;
    r_job queen.enqueued_job_v2;
BEGIN
    <<short_path>>
    BEGIN
        IF p_definition IS NULL THEN
            v_rules := queen._job_rules(v_tenant, p_queue);
            p_options := queen._apply_job_rules(p_options, v_rules);
            IF v_rules ? 'parameters' THEN
                SELECT c.payload, c.options INTO v_payload, p_options FROM queen._apply_parameters(v_rules, v_payload, p_options) c;
            END IF;
        END IF;
        -- The short paths need an unencrypted queue that a task has defined (records_completions).
        SELECT q.id, q.ordered, q.checks_own_calls INTO v_queue_id, v_ordered, v_checks_own_calls FROM queen.queues q
        WHERE q.tenant_id = v_tenant AND q.name = p_queue AND q.deleted_at IS NULL AND NOT q.encryption_enabled AND q.records_completions;
        EXIT short_path WHEN NOT FOUND OR v_payload IS NULL;
        -- checks_own_calls marks a Python task for which a payload can be ambiguous. For purge(filter), {"filter": {}} can be the
        -- arguments by name, or the value of filter if its type has a member of that name. A client whose definition lacks the parameters,
        -- such as one in another language, may send that. The general code then refuses it (2_log/push/own_calls.sql).
        IF v_checks_own_calls THEN
            EXIT short_path WHEN p_definition IS NOT NULL AND p_definition #> '{jobs,parameters}' IS NULL
                AND queen._is_unclear_call(v_tenant, p_queue, v_payload, p_options -> 'headers');
        END IF;
        IF strpos(v_payload, E'\\u') > 0 THEN
            PERFORM queen._check_surrogates(ARRAY[p_payload]);
        END IF;
        -- Short path 1: a job without options becomes an arrival, with normal priority.
        IF p_options IS NULL AND NOT v_ordered THEN
            r_job := queen._add_arrival(v_queue_id, p_queue, v_payload, p_key => NULL, p_priority_base => 0, p_headers => NULL);
        END IF;
        IF r_job.reference IS NOT NULL THEN
            NULL; -- short path 1 has stored the job, so the other two are skipped
        ELSIF p_options ?| '{delayMs,deliverAt}' THEN -- short path 2: a timer
            r_job := queen._delay_one_job(v_tenant, p_queue, v_payload, p_options);
        ELSE -- short path 3: an arrival with options, or a message
            r_job := queen._store_one_job(v_tenant, p_queue, v_queue_id, v_ordered, v_payload, p_options);
        END IF;
        IF r_job.reference IS NOT NULL THEN
            RETURN NEXT r_job;
            RETURN;
        END IF;
    END;
    -- No short path has stored the job. v_queue_id tells whether the reason was the job or its queue.
    v_timeout := queen._limit_lock_wait();
    IF v_queue_id IS NOT NULL THEN -- the queue is ready, so the job goes directly to the general code
        v_rules := CASE WHEN p_definition IS NOT NULL THEN queen._own_rules(v_tenant, p_queue, p_options, p_definition) END;
        RETURN QUERY SELECT * FROM queen._store_jobs(v_tenant, p_queue,
            queen._parse_jobs(ARRAY[v_payload], jsonb_build_array(p_options), v_rules, p_max_jobs => 1),
            p_in_transaction => true, p_sealed => false, p_producer_sub => NULL, p_finds_canceling => true, p_awaits_keys => false);
    ELSE -- the queue is missing, encrypted or not yet defined, which enqueue_many_v2 deals with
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

/*
 * Stores jobs for all functions that enqueue them. A job is a duplicate first by its id and then by its key, so that one
 * which is repeated after its end neither runs again nor takes the key from a later job of the call. p_sealed tells
 * whether a server has encrypted the payloads, and is NULL for other callers. Without p_finds_canceling, the column
 * canceling may be wrongly false, which saves a status for each duplicate id. With p_awaits_keys, a job whose unique key is held is no
 * duplicate, but starts when the key is free; see held_keys.sql.
 *
 * Locks:     as _decide_task, _release_ids, _release_replaced_jobs, _decide_keys and _claim_delayed_ids, then the timers in key order,
 *            then as push_many_v2.
 * Raises:    QN409 if the encryption does not match the queue's.
 */
CREATE OR REPLACE FUNCTION queen._store_jobs(
    p_tenant_id uuid,
    p_queue text,
    p_jobs queen._new_job[],
    p_sealed boolean,
    p_producer_sub text,
    p_finds_canceling boolean DEFAULT true,
    p_awaits_keys boolean DEFAULT false
) RETURNS SETOF queen.enqueued_job_v2
LANGUAGE plpgsql VOLATILE
SET enable_sort = on AS $$
DECLARE
    v_count integer := cardinality(p_jobs);
    v_same integer[] := array_fill(NULL::integer, ARRAY[v_count]); -- the earlier job of the call that each repeats
    v_results queen.enqueued_job[] := array_fill(NULL::queen.enqueued_job, ARRAY[v_count]);
    v_repeats_key boolean[] := array_fill(false, ARRAY[v_count]); -- its holder is not canceling
    v_in_transaction boolean := p_sealed IS NULL; -- a server commits at once
    v_encrypted boolean;
    v_is_task boolean;
    v_rest queen._new_job[];
    v_moved integer[]; -- the jobs that have replaced a timer with another key
    v_replaced text[]; -- timer keys
    v_item integer;
    v_has_ids boolean := false;
    v_has_own_ids boolean := false;
    v_has_keys boolean := false;
    v_has_roles boolean := false;
    v_may_replace boolean := false;
    v_may_defer boolean; -- see busy_keys.sql
    v_has_partitions boolean := false;
    v_delayed integer := 0;
    r_job queen._new_job;
    r_out queen.enqueued_job;
    r record;
BEGIN
    PERFORM queen._check_timer_key(p_queue, '-');
    SELECT q.encryption_enabled, q.records_completions, NOT q.ordered AND v_in_transaction
    INTO v_encrypted, v_is_task, v_may_defer FROM queen.queues q
    WHERE q.tenant_id = p_tenant_id AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL;
    IF NOT FOUND THEN
        v_encrypted := queen._is_encrypted(p_tenant_id, p_queue);
    END IF;
    IF (p_sealed IS TRUE) <> v_encrypted THEN
        PERFORM queen._raise('QN409', 'the queue is encrypted: enqueue its jobs over HTTP') WHERE p_sealed IS NULL;
        PERFORM queen._raise('QN409', 'the encryption of the payload does not match the queue', 'p_sealed[0]');
    END IF;
    p_sealed := p_sealed IS TRUE;
    IF v_is_task IS NOT TRUE AND v_count > 0 THEN
        PERFORM queen._decide_task(p_tenant_id, p_queue);
    END IF;
    -- For one job, starting a statement costs more than its work, so those that would find nothing are skipped.
    FOREACH r_job IN ARRAY p_jobs LOOP
        IF coalesce(r_job.id, r_job.unique_key, r_job.timer_key) IS NOT NULL THEN
            v_has_ids := v_has_ids OR r_job.id IS NOT NULL;
            v_has_own_ids := v_has_own_ids OR queen._is_own_id(p_queue, r_job);
            v_has_keys := v_has_keys OR r_job.unique_key IS NOT NULL;
            v_may_replace := v_may_replace OR r_job.timer_key IS NOT NULL;
        END IF;
        v_has_partitions := v_has_partitions OR r_job.id IS NULL AND r_job.partition <> 'Default';
        v_delayed := v_delayed + num_nonnulls(r_job.deliver_at);
    END LOOP;
    IF v_has_ids AND v_count > 1 THEN
        FOR r IN
            SELECT j.item, min(j.item) OVER (PARTITION BY j.id COLLATE "C", j.partition COLLATE "C") AS first
            FROM unnest(p_jobs) j WHERE j.id IS NOT NULL
        LOOP
            v_same[r.item] := nullif(r.first, r.item);
        END LOOP;
    END IF;
    IF v_has_own_ids AND NOT p_awaits_keys THEN -- the items of a spawn that have the same id share one child
        FOREACH v_item IN ARRAY coalesce(queen._release_ids(p_tenant_id, p_queue, p_jobs, v_same), '{}') LOOP
            p_jobs[v_item] := queen._as_key_timer(p_jobs[v_item], 'follows');
            v_delayed := v_delayed + 1;
            v_may_replace := true;
        END LOOP;
    END IF;
    IF v_has_own_ids AND v_has_keys AND v_delayed < v_count THEN -- without keys, the push replaces the timers by itself
        p_jobs := queen._with_replaced_timers(p_tenant_id, p_queue, p_jobs);
        v_may_replace := EXISTS (SELECT FROM unnest(p_jobs) j WHERE j.timer_key IS NOT NULL);
    END IF;
    IF v_has_ids THEN
        FOR r_out IN SELECT * FROM queen._stored_jobs(p_tenant_id, p_queue, p_jobs) LOOP
            v_results[r_out.item] := r_out;
        END LOOP;
        p_jobs := ARRAY(SELECT j FROM unnest(p_jobs) j WHERE v_same[j.item] IS NULL AND (v_results[j.item]).item IS NULL);
    END IF;

    IF v_has_own_ids AND v_delayed > 0 THEN
        v_moved := queen._cancel_under_other_keys(p_tenant_id, p_queue, p_jobs);
    END IF;
    IF v_may_replace THEN
        v_replaced := queen._release_replaced_jobs(p_tenant_id, p_queue, p_jobs);
    END IF;
    IF v_has_keys AND cardinality(p_jobs) > 0 THEN
        v_rest := '{}';
        FOR r IN SELECT * FROM queen._decide_keys(p_tenant_id, p_queue, p_jobs, v_in_transaction, p_awaits_keys) LOOP
            r_job := r.job;
            IF r.same IS NOT NULL THEN
                v_same[r_job.item] := r.same;
            ELSIF r.holder IS NOT NULL THEN
                v_results[r_job.item] := ROW(r_job.item, r.holder, true, queen._referenced_id(p_tenant_id, r.holder))::queen.enqueued_job;
                v_repeats_key[r_job.item] := true;
                PERFORM queen._request_sharing(p_tenant_id, p_queue, r_job, r.holder, p_sealed, p_producer_sub);
            ELSE
                v_rest := array_append(v_rest, r_job);
                v_has_roles := v_has_roles OR r_job.key_role IS NOT NULL;
            END IF;
        END LOOP;
        p_jobs := v_rest;
    END IF;
    IF v_has_own_ids AND (v_delayed > 0 OR v_has_roles) AND queen._claim_delayed_ids(p_tenant_id, p_queue, p_jobs) THEN
        -- The transaction that had an id may have stored it.
        FOR r_out IN SELECT * FROM queen._stored_jobs(p_tenant_id, p_queue, p_jobs) LOOP
            v_results[r_out.item] := r_out;
        END LOOP;
        p_jobs := ARRAY(SELECT j FROM unnest(p_jobs) j WHERE (v_results[j.item]).item IS NULL);
        v_moved := v_moved || queen._cancel_under_other_keys(p_tenant_id, p_queue, p_jobs);
    END IF;

    -- A scheduled job is no longer wanted even if its replacement is the duplicate of another job.
    IF v_replaced IS NOT NULL THEN
        PERFORM queen._delete_timer(p_tenant_id, p_queue, t.key)
        FROM (SELECT unnest(v_replaced) EXCEPT SELECT j.timer_key FROM unnest(p_jobs) j) t (key);
    END IF;
    IF (v_delayed > 0 OR v_has_roles) AND cardinality(p_jobs) > 0 THEN
        FOR r_out IN SELECT * FROM queen._schedule_jobs(p_tenant_id, p_queue, p_jobs, p_sealed, p_producer_sub) LOOP
            v_results[r_out.item] := r_out;
        END LOOP;
        IF queen._is_debounced(p_jobs[1].timer_key) OR v_has_roles THEN
            PERFORM queen._order_debounced(p_tenant_id, p_queue, j, v_in_transaction) FROM unnest(p_jobs) j
            WHERE queen._is_debounced(j.timer_key) OR j.key_role = 'follows' ORDER BY j.partition COLLATE "C";
        END IF;
    END IF;
    IF v_delayed < v_count AND cardinality(p_jobs) > 0 THEN
        IF v_may_defer AND v_has_partitions THEN
            FOR r_out IN SELECT * FROM queen._push_or_defer_jobs(p_tenant_id, p_queue, p_jobs) LOOP
                v_results[r_out.item] := r_out;
            END LOOP;
        ELSE
            FOR r_out IN SELECT * FROM queen._push_jobs(p_tenant_id, p_queue, p_jobs, p_sealed, p_producer_sub) LOOP
                v_results[r_out.item] := r_out;
            END LOOP;
        END IF;
    END IF;
    IF v_has_keys AND cardinality(p_jobs) > 0 THEN
        -- A timer that has replaced another is a duplicate, but has been stored.
        PERFORM queen._assign_keys(p_tenant_id, p_queue, array_agg(j.unique_key),
            array_agg((v_results[j.item]).reference), array_agg(j.predecessor))
        FROM unnest(p_jobs) j
        WHERE j.unique_key IS NOT NULL AND j.key_role IS DISTINCT FROM 'awaits'
          AND (j.deliver_at IS NOT NULL OR NOT (v_results[j.item]).duplicate);
    END IF;

    IF v_moved <> '{}' THEN
        FOR r IN SELECT unnest(v_moved) AS item LOOP
            CONTINUE WHEN v_same[r.item] IS NOT NULL;
            v_results[r.item].duplicate := true;
        END LOOP;
    END IF;
    FOR i IN 1..v_count LOOP
        r_out := v_results[coalesce(v_same[i], i)];
        r_out.duplicate := r_out.duplicate OR v_same[i] IS NOT NULL;
        v_results[i] := r_out;
        RETURN NEXT ROW(i - 1, r_out.reference, r_out.duplicate, r_out.transaction_id,
            CASE WHEN r_out.duplicate AND p_finds_canceling AND NOT v_repeats_key[coalesce(v_same[i], i)]
                THEN queen._is_canceled_job(p_tenant_id, r_out.reference) ELSE false END)::queen.enqueued_job_v2;
    END LOOP;
END $$;

/*
 * Stores jobs for all functions that enqueue them. A job is a duplicate first by its id and then by its key, so that one
 * which is repeated after its end neither runs again nor takes the key from a later job of the call. p_jobs loses the
 * duplicates as they are found, and the arrays of results are indexed by a job's item.
 *
 * Locks:     the queue if its kind is undecided; released ids, replaced timers, unique keys and the ids of delayed jobs; then the
 *            timers in key order, the partitions in id order and the other ids.
 * Raises:    QN409 if the encryption does not match the queue's.
 */
CREATE OR REPLACE FUNCTION queen._store_jobs(
    p_tenant_id uuid,
    p_queue text,
    p_jobs queen._new_job[],
    p_in_transaction boolean,  -- an application may keep the transaction open, whereas a server commits at once
    p_sealed boolean,          -- a server has encrypted the payloads
    p_producer_sub text,       -- the sender that a server has authenticated, or NULL
    p_finds_canceling boolean, -- without it, the column canceling may be wrongly false, which saves a status for each duplicate id
    p_awaits_keys boolean      -- a job whose unique key is held is no duplicate, but starts when the key is free; see held_keys.sql
) RETURNS SETOF queen.enqueued_job_v2
LANGUAGE plpgsql VOLATILE
SET enable_sort = on AS $$
DECLARE
    r_traits queen._job_traits := queen._prepare_jobs(p_tenant_id, p_queue, p_jobs, p_in_transaction, p_sealed);
    v_results queen.enqueued_job[] := array_fill(NULL::queen.enqueued_job, ARRAY[r_traits.jobs]);
    v_same integer[] := array_fill(NULL::integer, ARRAY[r_traits.jobs]); -- the earlier job of the call that each repeats
    v_repeats_key boolean[] := array_fill(false, ARRAY[r_traits.jobs]); -- duplicates by unique key, whose holder is not canceling
    v_moved integer[]; -- the jobs that have replaced a timer with another key
    v_replaced text[]; -- the keys of the timers that the jobs replace
    v_rest queen._new_job[]; -- the jobs that are no duplicates by unique key
    v_item integer;
    r_job queen._new_job;
    r_result queen.enqueued_job;
    r_decision record;
BEGIN
    -- Find the duplicates by id.
    IF r_traits.has_ids AND r_traits.jobs > 1 THEN
        v_same := queen._jobs_with_same_id(p_jobs);
    END IF;
    IF r_traits.has_own_ids AND NOT p_awaits_keys THEN -- the items of a spawn that have the same id share one child
        -- A job that takes the id of one that is still canceling waits for it as a timer.
        FOREACH v_item IN ARRAY coalesce(queen._release_ids(p_tenant_id, p_queue, p_jobs, v_same), '{}') LOOP
            p_jobs[v_item] := queen._as_key_timer(p_jobs[v_item], 'follows');
            r_traits.delayed := r_traits.delayed + 1;
            r_traits.has_timer_keys := true;
        END LOOP;
    END IF;
    -- Without unique keys, the push replaces the timers by itself.
    IF r_traits.has_own_ids AND r_traits.has_unique_keys AND r_traits.delayed < r_traits.jobs THEN
        p_jobs := queen._with_replaced_timers(p_tenant_id, p_queue, p_jobs);
        r_traits.has_timer_keys := EXISTS (SELECT FROM unnest(p_jobs) j WHERE j.timer_key IS NOT NULL);
    END IF;
    IF r_traits.has_ids THEN
        FOR r_result IN SELECT * FROM queen._stored_jobs(p_tenant_id, p_queue, p_jobs) LOOP
            v_results[r_result.item] := r_result;
        END LOOP;
        p_jobs := ARRAY(SELECT j FROM unnest(p_jobs) j WHERE v_same[j.item] IS NULL AND (v_results[j.item]).item IS NULL);
    END IF;

    -- Free what the scheduled jobs hold that are about to be replaced.
    IF r_traits.has_own_ids AND r_traits.delayed > 0 THEN
        v_moved := queen._cancel_under_other_keys(p_tenant_id, p_queue, p_jobs);
    END IF;
    IF r_traits.has_timer_keys THEN
        v_replaced := queen._release_replaced_jobs(p_tenant_id, p_queue, p_jobs);
    END IF;

    -- Find the duplicates by unique key.
    IF r_traits.has_unique_keys AND cardinality(p_jobs) > 0 THEN
        v_rest := '{}';
        FOR r_decision IN SELECT * FROM queen._decide_keys(p_tenant_id, p_queue, p_jobs, p_in_transaction, p_awaits_keys) LOOP
            r_job := r_decision.job;
            IF r_decision.same IS NOT NULL THEN
                v_same[r_job.item] := r_decision.same;
            ELSIF r_decision.holder IS NOT NULL THEN
                v_results[r_job.item] := ROW(r_job.item, r_decision.holder, true, -- item, reference, duplicate
                    queen._referenced_id(p_tenant_id, r_decision.holder))::queen.enqueued_job;
                v_repeats_key[r_job.item] := true;
                -- If the holder is a child job, its parent could cancel it; see journal/shared_children.sql.
                PERFORM queen._request_sharing(p_tenant_id, p_queue, r_job, r_decision.holder, p_sealed, p_producer_sub);
            ELSE
                v_rest := array_append(v_rest, r_job);
                r_traits.has_key_roles := r_traits.has_key_roles OR r_job.key_role IS NOT NULL;
            END IF;
        END LOOP;
        p_jobs := v_rest;
    END IF;

    -- Lock the ids of the jobs that become timers. A transaction that had one of them may have stored it, so look again.
    IF r_traits.has_own_ids AND (r_traits.delayed > 0 OR r_traits.has_key_roles)
       AND queen._claim_delayed_ids(p_tenant_id, p_queue, p_jobs) THEN
        FOR r_result IN SELECT * FROM queen._stored_jobs(p_tenant_id, p_queue, p_jobs) LOOP
            v_results[r_result.item] := r_result;
        END LOOP;
        p_jobs := ARRAY(SELECT j FROM unnest(p_jobs) j WHERE (v_results[j.item]).item IS NULL);
        v_moved := v_moved || queen._cancel_under_other_keys(p_tenant_id, p_queue, p_jobs);
    END IF;

    -- Write. A scheduled job is no longer wanted even if its replacement is the duplicate of another job.
    IF v_replaced IS NOT NULL THEN
        PERFORM queen._delete_timer(p_tenant_id, p_queue, t.key)
        FROM (SELECT unnest(v_replaced) EXCEPT SELECT j.timer_key FROM unnest(p_jobs) j) t (key);
    END IF;
    IF cardinality(p_jobs) > 0 THEN
        v_results := queen._write_jobs(p_tenant_id, p_queue, p_jobs, r_traits, v_results, p_in_transaction, p_sealed, p_producer_sub);
    END IF;

    -- Report. A job that repeats another of the call gets the result of that one.
    IF v_moved <> '{}' THEN
        FOREACH v_item IN ARRAY v_moved LOOP
            CONTINUE WHEN v_same[v_item] IS NOT NULL;
            v_results[v_item].duplicate := true;
        END LOOP;
    END IF;
    FOR i IN 1..r_traits.jobs LOOP
        r_result := v_results[coalesce(v_same[i], i)];
        r_result.duplicate := r_result.duplicate OR v_same[i] IS NOT NULL;
        v_results[i] := r_result;
        RETURN NEXT ROW(i - 1, r_result.reference, r_result.duplicate, r_result.transaction_id, -- canceling follows
            CASE WHEN r_result.duplicate AND p_finds_canceling AND NOT v_repeats_key[coalesce(v_same[i], i)]
                THEN queen._is_canceled_job(p_tenant_id, r_result.reference) ELSE false END)::queen.enqueued_job_v2;
    END LOOP;
END $$;

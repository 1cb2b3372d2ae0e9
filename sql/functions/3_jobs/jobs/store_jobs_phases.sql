-- Three phases of _store_jobs, whose parameters have the same meaning here.

/*
 * Checks that the queue can take the jobs, makes it a task if its kind is undecided, and returns what the jobs have.
 *
 * Locks:     the queue's row if its kind is undecided.
 * Raises:    QN400 for an invalid name; QN409 if the encryption does not match the queue's.
 */
CREATE OR REPLACE FUNCTION queen._prepare_jobs(
    p_tenant_id uuid, p_queue text, p_jobs queen._new_job[], p_in_transaction boolean, p_sealed boolean
) RETURNS queen._job_traits
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_encrypted boolean;
    v_is_task boolean;
    v_ordered boolean;
    r_job queen._new_job;
    v_delayed integer := 0;
    v_has_ids boolean := false;
    v_has_own_ids boolean := false;
    v_has_unique_keys boolean := false;
    v_has_timer_keys boolean := false;
    v_has_partitions boolean := false; -- among the jobs without an id
BEGIN
    PERFORM queen._check_timer_key(p_queue, '-'); -- checks only the queue's name; '-' is a valid timer key
    SELECT q.encryption_enabled, q.records_completions, q.ordered INTO v_encrypted, v_is_task, v_ordered FROM queen.queues q
    WHERE q.tenant_id = p_tenant_id AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL;
    IF NOT FOUND THEN
        v_encrypted := queen._is_encrypted(p_tenant_id, p_queue);
    END IF;
    IF p_sealed <> v_encrypted THEN
        -- An application gets the first error, and a server the second, whose detail names the group of its request.
        PERFORM queen._raise('QN409', 'the queue is encrypted: enqueue its jobs over HTTP') WHERE p_in_transaction;
        PERFORM queen._raise('QN409', 'the encryption of the payload does not match the queue', 'p_sealed[0]');
    END IF;
    IF v_is_task IS NOT TRUE AND cardinality(p_jobs) > 0 THEN
        PERFORM queen._decide_task(p_tenant_id, p_queue);
    END IF;
    FOREACH r_job IN ARRAY p_jobs LOOP
        IF coalesce(r_job.id, r_job.unique_key, r_job.timer_key) IS NOT NULL THEN
            v_has_ids := v_has_ids OR r_job.id IS NOT NULL;
            v_has_own_ids := v_has_own_ids OR queen._is_own_id(p_queue, r_job);
            v_has_unique_keys := v_has_unique_keys OR r_job.unique_key IS NOT NULL;
            v_has_timer_keys := v_has_timer_keys OR r_job.timer_key IS NOT NULL;
        END IF;
        v_has_partitions := v_has_partitions OR (r_job.id IS NULL AND r_job.partition <> 'Default');
        v_delayed := v_delayed + num_nonnulls(r_job.deliver_at);
    END LOOP;
    RETURN ROW(cardinality(p_jobs), v_delayed, v_has_ids, v_has_own_ids, v_has_unique_keys, v_has_timer_keys,
        false, -- has_key_roles, until the keys have been decided
        p_in_transaction AND v_ordered IS FALSE AND v_has_partitions -- may_defer
    )::queen._job_traits;
END $$;

-- Returns for each job the first one with its id and partition, or NULL if there is no earlier one.
CREATE OR REPLACE FUNCTION queen._jobs_with_same_id(p_jobs queen._new_job[]) RETURNS integer[]
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_same integer[] := array_fill(NULL::integer, ARRAY[cardinality(p_jobs)]);
    r record;
BEGIN
    FOR r IN
        SELECT j.item, min(j.item) OVER (PARTITION BY j.id COLLATE "C", j.partition COLLATE "C") AS first
        FROM unnest(p_jobs) j WHERE j.id IS NOT NULL
    LOOP
        v_same[r.item] := nullif(r.first, r.item);
    END LOOP;
    RETURN v_same;
END $$;

/*
 * Stores jobs as timers or messages, and gives them their unique keys. Returns p_results, to which it has added theirs.
 *
 * Locks:     the caller has reserved the keys. Then the timers in key order, the partitions in id order and the ids.
 */
CREATE OR REPLACE FUNCTION queen._write_jobs(
    p_tenant_id uuid,
    p_queue text,
    p_jobs queen._new_job[],
    r_traits queen._job_traits,
    p_results queen.enqueued_job[],
    p_in_transaction boolean,
    p_sealed boolean,
    p_producer_sub text
) RETURNS queen.enqueued_job[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_result queen.enqueued_job;
BEGIN
    -- First the timers.
    IF r_traits.delayed > 0 OR r_traits.has_key_roles THEN
        FOR r_result IN SELECT * FROM queen._schedule_jobs(p_tenant_id, p_queue, p_jobs, p_sealed, p_producer_sub) LOOP
            p_results[r_result.item] := r_result;
        END LOOP;
        IF queen._is_debounced(p_jobs[1].timer_key) OR r_traits.has_key_roles THEN
            PERFORM queen._order_debounced(p_tenant_id, p_queue, j, p_in_transaction) FROM unnest(p_jobs) j
            WHERE queen._is_debounced(j.timer_key) OR j.key_role = 'follows' ORDER BY j.partition COLLATE "C";
        END IF;
    END IF;
    -- Then the messages.
    IF r_traits.delayed < r_traits.jobs THEN
        IF r_traits.may_defer THEN
            FOR r_result IN SELECT * FROM queen._push_or_defer_jobs(p_tenant_id, p_queue, p_jobs) LOOP
                p_results[r_result.item] := r_result;
            END LOOP;
        ELSE
            FOR r_result IN SELECT * FROM queen._push_jobs(p_tenant_id, p_queue, p_jobs, p_sealed, p_producer_sub) LOOP
                p_results[r_result.item] := r_result;
            END LOOP;
        END IF;
    END IF;
    IF r_traits.has_unique_keys THEN
        -- Last, each stored job gets its key, unless it awaits it. A timer that has replaced another is reported as a duplicate, but
        -- has been stored.
        PERFORM queen._assign_keys(p_tenant_id, p_queue, array_agg(j.unique_key),
            array_agg((p_results[j.item]).reference), array_agg(j.predecessor))
        FROM unnest(p_jobs) j
        WHERE j.unique_key IS NOT NULL AND j.key_role IS DISTINCT FROM 'awaits'
          AND (j.deliver_at IS NOT NULL OR NOT (p_results[j.item]).duplicate);
    END IF;
    RETURN p_results;
END $$;

/*
 * Frees the unique keys of the scheduled jobs that p_jobs replace by their id or debounce key, so that a job is not a
 * duplicate of the one that it replaces. Returns the keys of their timers, each of which the caller must replace or cancel.
 * It passes over a timer if neither job is unique.
 *
 * Locks:     an advisory lock for each timer of a unique job, within the allowance of _count_lock, because a timer that
 *            another transaction is creating has no row to lock. Then their unique keys, and the timers in key order.
 */
CREATE OR REPLACE FUNCTION queen._release_replaced_jobs(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[]) RETURNS text[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timer_key text;
    r_old record;
    r_timer record;
    v_released text[];
BEGIN
    FOR v_timer_key IN SELECT j.timer_key COLLATE "C" FROM unnest(p_jobs) j WHERE num_nonnulls(j.timer_key, j.unique_key) = 2 ORDER BY 1 LOOP
        EXIT WHEN NOT queen._count_lock(32); -- a transaction takes no more of them once 32 locks have been counted
        PERFORM pg_advisory_xact_lock(queen._timer_lock(p_tenant_id, p_queue, v_timer_key));
    END LOOP;
    -- Find the timers that are replaced, their unique keys, and the jobs that have those keys.
    SELECT array_agg(j.timer_key ORDER BY j.timer_key COLLATE "C") AS timer_keys, array_agg(t.key) AS keys, array_agg((
        SELECT k.reference FROM queen.unique_keys k WHERE k.tenant_id = p_tenant_id AND k.queue = p_queue AND k.key = t.key)) AS holders
    INTO r_old
    FROM unnest(p_jobs) j CROSS JOIN LATERAL (
        SELECT queen._unique_key(x.headers) AS key FROM queen.log_timers x
        WHERE x.tenant_id = p_tenant_id AND x.queue = p_queue AND x.timer_key = j.timer_key OFFSET 0) t
    WHERE num_nonnulls(j.unique_key, t.key) > 0;
    IF r_old.timer_keys IS NULL THEN
        RETURN NULL;
    END IF;
    -- The old and the new keys are locked together, to keep their order.
    PERFORM queen._reserve_keys(p_tenant_id, p_queue, array_remove(r_old.keys || ARRAY(SELECT j.unique_key FROM unnest(p_jobs) j), NULL),
        array_remove(r_old.holders, NULL));
    FOREACH v_timer_key IN ARRAY r_old.timer_keys LOOP
        SELECT t.transaction_id, queen._unique_key(t.headers) AS key INTO r_timer FROM queen.log_timers t
        WHERE t.tenant_id = p_tenant_id AND t.queue = p_queue AND t.timer_key = v_timer_key FOR UPDATE;
        CONTINUE WHEN NOT FOUND; -- it has fired, and its job keeps the key
        v_released := array_append(v_released, v_timer_key);
        -- Free the key, if the scheduled job still has it.
        UPDATE queen.unique_keys k SET reference = NULL
        WHERE k.tenant_id = p_tenant_id AND k.queue = p_queue AND k.key = r_timer.key
          AND CASE WHEN k.reference IS NOT NULL THEN (queen._parse_reference(k.reference)).transaction_id = r_timer.transaction_id END;
    END LOOP;
    RETURN v_released;
END $$;

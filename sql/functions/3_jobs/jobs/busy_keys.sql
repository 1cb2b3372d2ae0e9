-- A job with a key of partition_by holds that key's partition until its transaction ends, so two transactions with the same
-- keys in different orders would deadlock. Such jobs are independent, and one without an id cannot be a duplicate. If its
-- partition stays busy for a short time, it is therefore stored as a timer, which needs no such lock. The timer is due at once,
-- and fires as soon as the partition is free.
--
-- This concerns the jobs that cannot be arrivals: those of enqueue_many_v2, and large, unique or expiring ones. No server is involved,
-- so none has encrypted the payloads (p_sealed) or authenticated their sender (p_producer_sub).

-- Lowers lock_timeout for the wait for a key, and returns the previous value. The wait is well below the default of
-- deadlock_timeout. A transaction waits in vain only once, because it may have thousands of further jobs; _defer_busy_keys then
-- sets regent.key_was_busy until the transaction ends.
CREATE OR REPLACE FUNCTION queen._limit_key_wait() RETURNS text
LANGUAGE sql VOLATILE AS $$
    SELECT queen._limit_lock_wait(CASE WHEN current_setting('regent.key_was_busy', true) = 'on' THEN '1ms' ELSE '100ms' END)
$$;

-- Reports whether the jobs of an unordered queue may become timers: it has a task without one_run_per, and a server would both
-- accept and fire a timer.
CREATE OR REPLACE FUNCTION queen._may_defer_jobs(p_tenant_id uuid, p_queue text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- conflation is the definition's name for one_run_per.
    PERFORM FROM queen.queue_definitions d WHERE d.tenant_id = p_tenant_id AND d.queue = p_queue AND d.definition -> 'conflation' = 'false';
    RETURN FOUND AND queen._timers_fire() AND NOT EXISTS (
        -- An operator has switched off new timers.
        SELECT FROM queen.system_state s WHERE s.key = 'timers_schedule_enabled' AND s.value -> 'enabled' = 'false'
        UNION ALL
        -- The tenant's quota is disabled, or allows no further timer.
        SELECT FROM queen.kv_quota q
        WHERE q.tenant_id = p_tenant_id
          AND (NOT q.enabled OR q.max_timers <= coalesce((SELECT u.timer_rows FROM queen.kv_usage u WHERE u.tenant_id = p_tenant_id), 0)));
END $$;

/*
 * Does what _push_jobs does, for an application's transaction and an unordered task, but stores the jobs whose keys are busy
 * as timers. Above READ COMMITTED, a key also counts as busy if it has had a job since the snapshot.
 *
 * Locks:     the partitions in id order. If one is unavailable, then instead the free ones without waiting, and new timers for the
 *            other jobs.
 */
CREATE OR REPLACE FUNCTION queen._push_or_defer_jobs(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[])
RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text;
    r_out queen.enqueued_job;
BEGIN
    -- One job for a free key needs no subtransaction.
    IF cardinality(p_jobs) = 1 AND p_jobs[1].deliver_at IS NULL THEN
        r_out := queen._push_job(p_tenant_id, p_queue, p_jobs[1], p_producer_sub => NULL, p_skip_locked => true);
        IF r_out.item IS NOT NULL THEN -- NULL means that the short path has declined, and has stored nothing
            RETURN NEXT r_out;
            RETURN;
        END IF;
    END IF;
    BEGIN
        v_timeout := queen._limit_key_wait();
        RETURN QUERY SELECT * FROM queen._push_jobs(p_tenant_id, p_queue, p_jobs, p_sealed => false, p_producer_sub => NULL);
        v_timeout := set_config('lock_timeout', v_timeout, true);
    EXCEPTION WHEN lock_not_available OR deadlock_detected OR serialization_failure THEN
        RETURN QUERY SELECT * FROM queen._defer_busy_keys(p_tenant_id, p_queue, p_jobs);
    END;
END $$;

/*
 * Does the rest of _push_or_defer_jobs after a push has failed. Above READ COMMITTED it takes every key for busy, because
 * a lock would not tell. If timers are not available, it only repeats the push, which then waits as long as any other.
 *
 * Locks:     the free keys without waiting, new timers, then the partitions in id order.
 */
CREATE OR REPLACE FUNCTION queen._defer_busy_keys(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[])
RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_tries_locks boolean := current_setting('transaction_isolation') = 'read committed';
    v_timeout text;
    v_is_pushed boolean; -- false if the key is busy, and NULL if it is taken for busy without a try
    r record;
    r_job queen._new_job;
    v_rest queen._new_job[] := '{}'; -- the jobs that are pushed after all
BEGIN
    IF NOT queen._may_defer_jobs(p_tenant_id, p_queue) THEN
        RETURN QUERY SELECT * FROM queen._push_jobs(p_tenant_id, p_queue, p_jobs, p_sealed => false, p_producer_sub => NULL);
        RETURN;
    END IF;
    -- A loop, because each key is tried separately. The jobs of a key with an id among them wait for it anyway.
    -- Delayed jobs are left out, because _write_jobs has already stored them as timers.
    FOR r IN
        SELECT j.partition COLLATE "C" AS key, array_agg(j ORDER BY j.item) AS jobs, count(j.id) > 0 AS has_ids
        FROM unnest(p_jobs) j WHERE j.deliver_at IS NULL GROUP BY 1
    LOOP
        v_timeout := queen._limit_lock_wait('1ms');
        -- Default is no key. Despite its name, _try_lock_spread creates and locks any partition, unless it would have to wait.
        v_is_pushed := CASE WHEN r.key = 'Default' OR r.has_ids THEN true
            WHEN v_tries_locks THEN queen._try_lock_spread(ARRAY[p_queue], ARRAY[r.key], p_tenant_id) END;
        v_timeout := set_config('lock_timeout', v_timeout, true);
        IF v_is_pushed THEN
            v_rest := v_rest || r.jobs;
            CONTINUE;
        END IF;
        PERFORM set_config('regent.key_was_busy', 'on', true);
        FOREACH r_job IN ARRAY r.jobs LOOP
            r_job.deliver_at := v_now;
            r_job.timer_key := gen_random_uuid(); -- the usual timer key, partition/id, is too long for some partitions
            RETURN NEXT queen._schedule_job(p_tenant_id, p_queue, r_job, p_sealed => false, p_producer_sub => NULL,
                p_sequence => nextval('queen.log_timers_id_seq'));
        END LOOP;
    END LOOP;
    RETURN QUERY SELECT * FROM queen._push_jobs(p_tenant_id, p_queue, v_rest, p_sealed => false, p_producer_sub => NULL);
END $$;

/*
 * A job whose unique key is held is usually a duplicate, and nothing is stored. In the following cases it becomes a timer instead, which
 * held_keys_due.sql decides when it is due. Timers fire under READ COMMITTED, and only after the enqueue has committed. The
 * timer's key_role tells the case:
 *
 * - follows. The holder cannot do the new job's work. Either it has expired between two attempts, or it is running and has been
 *   canceled, or it is running and the new job is debounced or has one_run_per. The new job takes the key at once, and the holder
 *   becomes its predecessor. No timer fires while the predecessor of its key is unfinished, so a delayed job needs no role.
 *   A job that takes the id of a canceling one has this role too; see released_ids.sql.
 * - awaits. The caller wants a job of its own, as a parent does. Any number of such jobs wait for the key, and take it in turn.
 *   Only the first looks at the key often.
 * - repeats_waiting and repeats_running. The job is a duplicate in an application's transaction, but the holder may start before
 *   the commit, or above READ COMMITTED may have ended already. If a job with the key still waits after the commit, the timer is
 *   deleted. Otherwise it follows the holder. Each transaction has its own timer, so duplicates wait for nothing, and nothing waits
 *   for them.
 * - repeats_child. The job is a duplicate of a child, and runs only if the parent has canceled that; see journal/shared_children.sql.
 */

/*
 * Reserves the unique keys of jobs, and returns a row for each job. One that repeats an earlier job of the call has that job's
 * position in same, and another duplicate has the reference of the holder. Any other job is to be stored as it is returned.
 * With p_awaits, no job is a duplicate.
 *
 * Locks:     the unique keys that it reserves, in order, then new timers.
 */
CREATE OR REPLACE FUNCTION queen._decide_keys(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[],
    p_in_transaction boolean, p_awaits boolean)
RETURNS TABLE (job queen._new_job, same integer, holder text)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_follows text := CASE WHEN queen._is_debounced(p_jobs[1].timer_key) THEN 'running' ELSE 'ending' END; -- see _key_rival
    v_outdated text[]; -- the holders that lose their keys; see outdated_keys.sql
    r_key record;
BEGIN
    IF queen._has_one_run_per(p_tenant_id, p_queue) THEN
        v_follows := 'running';
        p_jobs := queen._keys_of_last_requests(p_jobs);
        v_outdated := queen._outdated_holders(p_tenant_id, p_queue, p_jobs, p_or_running => true, p_or_waiting => p_in_transaction);
    END IF;
    FOR r_key IN
        -- first is the earlier job of the call with the same key, if any. h is the stored job that keeps the key, if any.
        SELECT j.job, j.first, h.*
        FROM (
            SELECT x AS job, x.item, x.unique_key COLLATE "C" AS key,
                CASE WHEN x.unique_key IS NOT NULL
                    THEN nullif(min(x.item) OVER (PARTITION BY x.unique_key COLLATE "C"), x.item) END AS first
            FROM unnest(p_jobs) x) j
        FULL JOIN queen._reserve_unique_keys(p_tenant_id, p_queue,
            ARRAY(SELECT x.unique_key FROM unnest(p_jobs) x WHERE x.unique_key IS NOT NULL), v_outdated, v_follows) h
            ON h.key COLLATE "C" = j.key -- FULL rules out a nested loop
        ORDER BY j.item
    LOOP
        job := r_key.job;
        same := NULL;
        holder := NULL;
        IF r_key.first IS NULL AND r_key.reference IS NULL THEN
            NULL; -- its key is free, or it has none
        ELSIF r_key.first IS NULL AND r_key.is_predecessor THEN -- it takes the key, and starts after the holder
            job.predecessor := r_key.reference;
            job := CASE WHEN job.deliver_at IS NULL THEN queen._as_key_timer(job, 'follows') ELSE job END;
        ELSIF p_awaits THEN
            job := queen._as_key_timer(job, 'awaits');
        ELSIF r_key.first IS NOT NULL THEN
            same := r_key.first;
        ELSE
            holder := r_key.reference;
            -- The holder may start before this transaction commits, and so miss its changes. Above READ COMMITTED, one that seems to run
            -- may have ended. A holder that this transaction has stored can do neither.
            IF p_in_transaction AND r_key.is_own IS NOT TRUE
               AND (r_key.state <> 'running' OR current_setting('transaction_isolation') <> 'read committed') THEN
                PERFORM queen._store_repeat(p_tenant_id, p_queue, job, r_key.reference,
                    CASE WHEN r_key.state = 'running' THEN 'repeats_running' ELSE 'repeats_waiting' END,
                    p_sealed => false, p_producer_sub => NULL);
            END IF;
        END IF;
        RETURN NEXT;
    END LOOP;
END $$;

-- Returns a job as a timer with a role, which is due at once unless the job is delayed.
CREATE OR REPLACE FUNCTION queen._as_key_timer(r_job queen._new_job, p_role text) RETURNS queen._new_job
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    r_job.key_role := p_role;
    IF r_job.deliver_at IS NULL THEN
        r_job.deliver_at := clock_timestamp();
        r_job.headers := (coalesce(r_job.headers::jsonb, '{}') || '{"regent-deduplicate": "true"}')::text;
        r_job.timer_key := coalesce(r_job.timer_key,
            queen._timer_key_prefix(nullif(r_job.partition, 'Default')) || coalesce(r_job.id, gen_random_uuid()::text));
        -- A timer key can have at most 1,024 bytes.
        r_job.timer_key := CASE WHEN octet_length(r_job.timer_key) > 1024 THEN gen_random_uuid()::text ELSE r_job.timer_key END;
    END IF;
    RETURN r_job;
END $$;

-- Returns the key of this transaction's timer for a duplicate of p_holder.
CREATE OR REPLACE FUNCTION queen._repeat_key(p_holder text, p_role text) RETURNS text
LANGUAGE sql VOLATILE AS $$
    SELECT concat('%repeat/', pg_current_xact_id(), '/', queen._hash_uuid(p_holder), CASE WHEN p_role = 'repeats_child' THEN '/child' END)
$$;

-- Stores the timer of a duplicate and returns its reference, or returns NULL if the transaction has one for that holder.
CREATE OR REPLACE FUNCTION queen._store_repeat(p_tenant_id uuid, p_queue text, r_job queen._new_job, p_holder text, p_role text,
    p_sealed boolean, p_producer_sub text) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    r_job.timer_key := queen._repeat_key(p_holder, p_role);
    PERFORM FROM queen.log_timers t WHERE t.tenant_id = p_tenant_id AND t.queue = p_queue AND t.timer_key = r_job.timer_key;
    IF FOUND THEN
        RETURN NULL;
    END IF;
    r_job.id := NULL; -- a duplicate does not take its id
    r_job.repeated_job := p_holder;
    RETURN (queen._schedule_job(p_tenant_id, p_queue, queen._as_key_timer(r_job, p_role), p_sealed, p_producer_sub,
        nextval('queen.log_timers_id_seq'))).reference;
END $$;

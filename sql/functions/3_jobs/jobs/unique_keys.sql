-- A row in unique_keys names the job that last took a key, and that job holds the key for as long as its status says that
-- it is unfinished. No ending of a job therefore has to know about keys. The message carries its key in the header
-- regent-unique-key, where a redrive finds it. The row's predecessor is a job that was still running when the
-- row's job took the key, and it holds the key in the same way; see held_keys.sql.
--
-- To *reserve* a key is to insert or lock its row. The caller then stores its job, and writes the reference with _assign_keys.

CREATE OR REPLACE FUNCTION queen._is_bad_key(p_key text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT octet_length(p_key) NOT BETWEEN 1 AND 1024 OR p_key COLLATE "C" ~ E'[\\x01-\\x1f\\x7f]'
$$;

-- Returns the unique key in the stored headers of a message or schedule, or NULL. A push can set the header to anything.
CREATE OR REPLACE FUNCTION queen._unique_key(p_headers text) RETURNS text
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
DECLARE
    v_key text := CASE WHEN strpos(p_headers, '"regent-unique-key"') > 0 THEN p_headers::json ->> 'regent-unique-key' END;
BEGIN
    RETURN CASE WHEN NOT queen._is_bad_key(v_key) THEN v_key END;
END $$;

-- Returns the state of a job as far as its unique key is concerned. One that a redrive has moved to another queue is
-- unknown, and one that will expire before it is due is canceled.
CREATE OR REPLACE FUNCTION queen._holder_state(p_tenant_id uuid, p_reference text) RETURNS text
LANGUAGE plpgsql STABLE STRICT
SET enable_sort = on AS $$
DECLARE
    r_ref queen._reference := queen._parse_reference(p_reference);
    r_job queen.job_row_v2;
BEGIN
    -- For the stored message of a task, its state in one group decides, unless the job goes on as another message.
    IF r_ref."offset" IS NOT NULL THEN
        -- This is cheaper than the full status below. It finds no row unless the task's group is subscribed and the offset still has the
        -- job's id.
        SELECT s.state INTO r_job.state
        FROM queen.queue_definitions d
        CROSS JOIN LATERAL (SELECT * FROM queen._named_partition(d.queue_id, r_ref.partition) OFFSET 0) p
        CROSS JOIN LATERAL queen._states(p.id, queen._definition_group(d.definition), r_ref."offset", r_ref."offset", clock_timestamp()) s
        WHERE d.tenant_id = p_tenant_id AND d.queue = r_ref.queue AND d.expires_at IS NULL
          AND (queen._stored_subscription(d.queue_id, queen._definition_group(d.definition))).id IS NOT NULL
          AND queen._id_at(p.id, 0, r_ref."offset") = r_ref.transaction_id COLLATE "C";
        -- Without a row the state is NULL, so this test fails, and the full status decides.
        IF r_job.state NOT IN ('discarded', 'redriven', 'unknown') THEN
            RETURN queen._job_word(r_job.state);
        END IF;
    END IF;
    r_job := queen._job_status(p_tenant_id, p_reference, p_group => NULL);
    RETURN CASE WHEN r_job.queue <> r_ref.queue COLLATE "C" THEN 'unknown'
        WHEN r_job.state = 'scheduled' AND r_job.expires_at <= r_job.run_at THEN 'canceled' ELSE r_job.state END;
END $$;

-- Reports whether a job with this _holder_state holds its key. This function and the next are inlined.
CREATE OR REPLACE FUNCTION queen._is_holding(p_state text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT (p_state IN ('scheduled', 'pending', 'running', 'retrying', 'canceling')) IS TRUE
$$;

CREATE OR REPLACE FUNCTION queen._holds_key(p_tenant_id uuid, p_reference text) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT queen._is_holding(queen._holder_state(p_tenant_id, p_reference))
$$;

-- Reports whether a worker has a job, so that it may be too far along to see a change. Unlike the job's state, that includes the
-- later jobs of an ordered batch, because the acks of the earlier ones can lag.
CREATE OR REPLACE FUNCTION queen._has_worker(p_tenant_id uuid, p_reference text) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT
SET enable_sort = on AS $$
DECLARE
    r queen.job_row_v2 := queen._job_status(p_tenant_id, p_reference, p_group => NULL);
BEGIN
    RETURN r.state IN ('running', 'canceling') OR (r.state = 'pending' AND EXISTS (
        SELECT FROM queen._states(r.partition_id, r.consumer_group, r."offset", r."offset", clock_timestamp()) s WHERE s.state = 'queued'));
END $$;

-- Reports whether a job is canceled or has expired, so that it will not do the work of a duplicate. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_canceled_job(p_tenant_id uuid, p_reference text) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT (queen._holder_state(p_tenant_id, p_reference) = ANY ('{canceling,canceled}')) IS TRUE
$$;

-- Reports whether a job with this _holder_state can only end, because it is canceled or because its next attempt would be too late.
CREATE OR REPLACE FUNCTION queen._is_ending(p_tenant_id uuid, p_reference text, p_state text) RETURNS boolean
LANGUAGE plpgsql STABLE
SET enable_sort = on AS $$
BEGIN
    RETURN CASE p_state WHEN 'canceling' THEN true
        WHEN 'retrying' THEN ((queen._job_status(p_tenant_id, p_reference, p_group => NULL)).expires_at <= clock_timestamp()) IS TRUE
        ELSE false END;
END $$;

-- Returns the first job that waits for a key to become free; see held_keys.sql. The function is inlined.
CREATE OR REPLACE FUNCTION queen._first_waiter(p_tenant_id uuid, p_queue text, p_key text) RETURNS SETOF queen.log_timers
LANGUAGE sql STABLE AS $$
    SELECT * FROM queen.log_timers t
    WHERE t.tenant_id = p_tenant_id AND t.queue = p_queue AND t.unique_key = p_key AND t.key_role = 'awaits'
      AND (t.expires_at <= clock_timestamp()) IS NOT TRUE
    ORDER BY t.message_id LIMIT 1
$$;

-- Returns the unfinished job that holds the key of a row, or NULLs. The flags leave out the row's job or its predecessor.
CREATE OR REPLACE FUNCTION queen._key_holder(k queen.unique_keys, p_skips_job boolean, p_skips_predecessor boolean,
    OUT reference text, OUT state text)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- Try the row's job, and then its predecessor. An element is NULL if it is left out or the row has none.
    FOREACH reference IN ARRAY ARRAY[CASE WHEN NOT p_skips_job THEN k.reference END,
        CASE WHEN NOT p_skips_predecessor THEN k.predecessor END] LOOP
        CONTINUE WHEN reference IS NULL;
        state := queen._holder_state(k.tenant_id, reference);
        IF queen._is_holding(state) THEN
            RETURN;
        END IF;
    END LOOP;
    reference := NULL;
    state := NULL;
END $$;

/*
 * Returns the job that keeps a new one from starting with the key of a row, or NULLs. It is the key's holder, or else a due job
 * that waits for the key. is_predecessor means that the new job takes the key and starts after that one: with p_follows
 * 'ending' if it _is_ending, and with 'running' also whenever a worker has it.
 *
 * With a NULL p_follows, the new job never starts after a predecessor. The two flags are those of _key_holder.
 */
CREATE OR REPLACE FUNCTION queen._key_rival(
    k queen.unique_keys, p_skips_job boolean, p_skips_predecessor boolean, p_follows text,
    OUT reference text, OUT state text, OUT is_predecessor boolean
)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    SELECT h.reference, h.state INTO reference, state FROM queen._key_holder(k, p_skips_job, p_skips_predecessor) h;
    IF reference IS NULL THEN
        SELECT queen._encode_reference(t.queue, t.partition, t.transaction_id, p_offset => NULL, p_deliver_at => t.deliver_at), 'scheduled'
        INTO reference, state
        FROM queen._first_waiter(k.tenant_id, k.queue, k.key) t WHERE t.deliver_at <= clock_timestamp();
    END IF;
    is_predecessor := CASE WHEN p_follows IS NULL OR reference IS NULL THEN false
        WHEN state IN ('canceling', 'retrying') AND queen._is_ending(k.tenant_id, reference, state) THEN true
        WHEN p_follows = 'running' THEN queen._has_worker(k.tenant_id, reference) ELSE false END;
END $$;

/*
 * Returns those of the given keys that have a _key_rival, and reserves for _assign_keys the others and those whose rival is a
 * predecessor. A key that is held is not locked, so the transactions that enqueue duplicates do not wait for each other. p_ended
 * has references of jobs that give up their key, or that the caller knows to have ended. is_own means that this transaction has
 * stored the rival.
 *
 * Locks:     the reserved keys in order, before any timer or partition.
 * Isolation: any. Above READ COMMITTED, the snapshot decides whether a job has ended, and a key that another transaction
 *            has taken since causes 40001.
 * Bounds:    a job's status for each key that has a row.
 */
CREATE OR REPLACE FUNCTION queen._reserve_unique_keys(p_tenant_id uuid, p_queue text, p_keys text[], p_ended text[], p_follows text)
RETURNS TABLE (key text, reference text, state text, is_predecessor boolean, is_own boolean)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_free text[];
    v_seen text[]; -- the references in the rows of the free keys; '' matches none, and stands for no job or a predecessor
    v_reference text;
BEGIN
    -- One statement reads the keys and the states of their jobs, so that both are from the same snapshot.
    -- v_reference is the job in the key's row, and reference is the rival. Both are NULL if the key has no row.
    FOR key, v_reference, reference, state, is_predecessor, is_own IN
        SELECT u.key, k.* FROM (SELECT DISTINCT unnest(p_keys) COLLATE "C") u (key) LEFT JOIN LATERAL (
            SELECT x.reference, h.*, h.reference = x.reference AND x.taken_by = pg_current_xact_id_if_assigned() AS is_own
            FROM queen.unique_keys x CROSS JOIN LATERAL queen._key_rival(x,
                (p_ended IS NOT NULL AND x.reference IN (SELECT unnest(p_ended))) IS TRUE, -- p_skips_job
                (x.predecessor IS NOT NULL AND x.predecessor = ANY (p_ended)) IS TRUE, -- p_skips_predecessor
                p_follows) h
            WHERE x.tenant_id = p_tenant_id AND x.queue = p_queue AND x.key = u.key OFFSET 0) k ON true
    LOOP
        IF reference IS NOT NULL AND NOT is_predecessor THEN
            RETURN NEXT;
        ELSE
            v_free := array_append(v_free, key);
            v_seen := array_append(v_seen, CASE WHEN is_predecessor THEN '' ELSE coalesce(v_reference, '') END);
        END IF;
    END LOOP;
    IF v_free IS NULL THEN
        RETURN;
    END IF;
    -- Lock the free keys. This finds the predecessors again, and the jobs that have taken a key since the first statement. Only a
    -- later statement can see their state, so the loop's body reads it. check_at is when _forget_unique_keys examines the row.
    is_own := false;
    FOR key IN
        WITH locked AS (
            INSERT INTO queen.unique_keys AS k (tenant_id, queue, key, check_at)
            SELECT p_tenant_id, p_queue, f.key, clock_timestamp() + interval '5 minutes'
            FROM unnest(v_free) f (key) ORDER BY f.key COLLATE "C"
            ON CONFLICT ON CONSTRAINT unique_keys_pkey DO UPDATE SET check_at = excluded.check_at, checks = 0
            RETURNING k.key, k.reference, k.predecessor
        )
        SELECT l.key FROM locked l
        WHERE l.reference NOT IN (SELECT unnest(v_seen)) -- another job has the key now, or its rival was a predecessor
           OR (l.reference IS NULL AND l.predecessor IS NOT NULL) -- only a predecessor is left
    LOOP
        SELECT h.* INTO reference, state, is_predecessor
        FROM queen.unique_keys x CROSS JOIN LATERAL queen._key_rival(x, (x.reference = ANY (p_ended)) IS TRUE,
            (x.predecessor = ANY (p_ended)) IS TRUE, p_follows) h
        WHERE x.tenant_id = p_tenant_id AND x.queue = p_queue AND x.key = _reserve_unique_keys.key;
        CONTINUE WHEN reference IS NULL;
        RETURN NEXT;
    END LOOP;
END $$;

-- Calls _reserve_unique_keys for jobs that never start after a predecessor. Returns the keys that are held, with their holders.
CREATE OR REPLACE FUNCTION queen._reserve_keys(p_tenant_id uuid, p_queue text, p_keys text[], p_ended text[] DEFAULT NULL)
RETURNS TABLE (key text, reference text)
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN QUERY SELECT h.key, h.reference FROM queen._reserve_unique_keys(p_tenant_id, p_queue, p_keys, p_ended, p_follows => NULL) h;
END $$;

-- Calls _reserve_keys for a caller that already holds later locks, and so must not wait. Returns the keys that are held,
-- or NULL if an open transaction has one of the others.
CREATE OR REPLACE FUNCTION queen._try_reserve_keys(p_tenant_id uuid, p_queue text, p_keys text[], p_ended text[] DEFAULT NULL)
RETURNS text[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text;
    v_held text[];
BEGIN
    v_timeout := queen._limit_lock_wait('50ms');
    v_held := ARRAY(SELECT h.key FROM queen._reserve_keys(p_tenant_id, p_queue, p_keys, p_ended) h);
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN v_held;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
    RETURN NULL; -- the rollback also restores lock_timeout
END $$;

-- Gives keys that the caller has reserved to the jobs with these references.
CREATE OR REPLACE FUNCTION queen._assign_keys(p_tenant_id uuid, p_queue text, p_keys text[], p_references text[],
    p_predecessors text[] DEFAULT NULL)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.unique_keys k SET reference = u.reference, predecessor = u.predecessor, taken_at = clock_timestamp(),
        taken_by = pg_current_xact_id()
    FROM unnest(p_keys, p_references, p_predecessors) u (key, reference, predecessor)
    WHERE k.ctid = (SELECT x.ctid FROM queen.unique_keys x WHERE x.tenant_id = p_tenant_id AND x.queue = p_queue AND x.key = u.key);
END $$;

/*
 * Examines up to p_max_rows keys, deletes those that are free, and returns how many it has examined. One that is held is
 * examined half as often each time, and at least once a day.
 *
 * Locks:     the rows, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._forget_unique_keys(p_max_rows integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rows tid[] := ARRAY(
        SELECT x.ctid FROM queen.unique_keys x WHERE x.check_at < now() ORDER BY x.check_at LIMIT p_max_rows FOR UPDATE SKIP LOCKED);
BEGIN
    IF v_rows <> '{}' THEN
        DELETE FROM queen.unique_keys k WHERE k.ctid = ANY (v_rows) AND NOT queen._holds_key(k.tenant_id, k.reference)
            AND NOT queen._holds_key(k.tenant_id, k.predecessor)
            AND NOT EXISTS (SELECT FROM queen._first_waiter(k.tenant_id, k.queue, k.key));
        UPDATE queen.unique_keys k
        -- checks counts the examinations. The interval has reached a day long before the tenth.
        SET checks = least(k.checks + 1, 10), check_at = now() + least(interval '10 minutes' * 2 ^ k.checks, interval '1 day')
        WHERE k.ctid = ANY (v_rows);
    END IF;
    RETURN cardinality(v_rows);
END $$;

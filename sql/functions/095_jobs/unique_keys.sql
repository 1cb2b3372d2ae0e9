-- A row in unique_keys names the job that last took a key, and that job holds the key for as long as its status says that
-- it is unfinished. No ending of a job therefore has to know about keys. The message carries its key in the header
-- regent-unique-key, where a redrive finds it. The row's predecessor holds the key in the same way; see debounced_jobs.sql.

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
    r queen.job_row_v2;
BEGIN
    -- For the stored message of a task, its state in one group decides, unless the job goes on as another message.
    IF r_ref."offset" IS NOT NULL THEN
        SELECT s.state INTO r.state
        FROM queen.queue_definitions d
        CROSS JOIN LATERAL (SELECT * FROM queen._named_partition(d.queue_id, r_ref.partition) OFFSET 0) p
        CROSS JOIN LATERAL queen._states(p.id, queen._definition_group(d.definition), r_ref."offset", r_ref."offset", clock_timestamp()) s
        WHERE d.tenant_id = p_tenant_id AND d.queue = r_ref.queue AND d.expires_at IS NULL
          AND (queen._stored_subscription(d.queue_id, queen._definition_group(d.definition))).id IS NOT NULL
          AND queen._id_at(p.id, 0, r_ref."offset") = r_ref.transaction_id COLLATE "C";
        IF r.state NOT IN ('discarded', 'redriven', 'unknown') THEN
            RETURN queen._job_word(r.state);
        END IF;
    END IF;
    r := queen._job_status(p_tenant_id, p_reference, NULL);
    RETURN CASE WHEN r.queue <> r_ref.queue COLLATE "C" THEN 'unknown'
        WHEN r.state = 'scheduled' AND r.expires_at <= r.run_at THEN 'canceled' ELSE r.state END;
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
    r queen.job_row_v2 := queen._job_status(p_tenant_id, p_reference, NULL);
BEGIN
    RETURN r.state IN ('running', 'canceling') OR r.state = 'pending' AND EXISTS (
        SELECT FROM queen._states(r.partition_id, r.consumer_group, r."offset", r."offset", clock_timestamp()) s WHERE s.state = 'queued');
END $$;

-- Reports whether a job keeps its key only until its handler has stopped, so that it will not do the work of a duplicate.
-- The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_canceling(p_tenant_id uuid, p_reference text) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT queen._holder_state(p_tenant_id, p_reference) IS NOT DISTINCT FROM 'canceling'
$$;

/*
 * Returns those of the given keys that are held, with their jobs, and reserves the others for _assign_keys. A key that is
 * held is not locked, so the transactions that enqueue duplicates do not wait for each other. p_ended has references of
 * jobs that give up their key, or that the caller knows to have ended.
 *
 * Locks:     the free keys in order, before any timer or partition.
 * Isolation: any. Above READ COMMITTED, the snapshot decides whether a job has ended, and a key that another transaction
 *            has taken since causes 40001.
 * Bounds:    as get_job_v2 without a group, for each key that has a row.
 */
CREATE OR REPLACE FUNCTION queen._reserve_free_keys(p_tenant_id uuid, p_queue text, p_keys text[], p_ended text[] DEFAULT NULL)
RETURNS TABLE (key text, reference text, state text)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_free text[];
    v_ended text[];
    v_predecessor text;
BEGIN
    -- One statement reads the keys and the states of their jobs, so that both are from the same snapshot.
    FOR key, reference, state, v_predecessor IN
        SELECT u.key, k.reference, k.state, k.predecessor
        FROM (SELECT DISTINCT unnest(p_keys) COLLATE "C") u (key) LEFT JOIN LATERAL (
            SELECT x.reference, x.predecessor, CASE WHEN p_ended IS NOT NULL AND x.reference IN (SELECT unnest(p_ended)) THEN NULL
                ELSE queen._holder_state(p_tenant_id, x.reference) END AS state
            FROM queen.unique_keys x
            WHERE x.tenant_id = p_tenant_id AND x.queue = p_queue AND x.key = u.key OFFSET 0) k ON true
    LOOP
        IF v_predecessor IS NOT NULL AND NOT queen._is_holding(state) AND (v_predecessor = ANY (p_ended)) IS NOT TRUE THEN
            state := queen._holder_state(p_tenant_id, v_predecessor);
            reference := CASE WHEN queen._is_holding(state) THEN v_predecessor ELSE reference END;
        END IF;
        IF queen._is_holding(state) THEN
            RETURN NEXT;
        ELSE
            v_free := array_append(v_free, key);
            v_ended := array_append(v_ended, coalesce(reference, ''));
        END IF;
    END LOOP;
    IF v_free IS NULL THEN
        RETURN;
    END IF;
    -- This finds the jobs that have taken a key since the first statement. Only a later one can see their state.
    FOR key, reference IN
        WITH locked AS (
            INSERT INTO queen.unique_keys AS k (tenant_id, queue, key, check_at)
            SELECT p_tenant_id, p_queue, f.key, clock_timestamp() + interval '5 minutes'
            FROM unnest(v_free) f (key) ORDER BY f.key COLLATE "C"
            ON CONFLICT ON CONSTRAINT unique_keys_pkey DO UPDATE SET check_at = excluded.check_at, checks = 0
            RETURNING k.key, k.reference
        )
        SELECT l.key, l.reference FROM locked l WHERE l.reference IS NOT NULL AND l.reference NOT IN (SELECT unnest(v_ended))
    LOOP
        state := queen._holder_state(p_tenant_id, reference);
        CONTINUE WHEN NOT queen._is_holding(state);
        RETURN NEXT;
    END LOOP;
END $$;

-- Is _reserve_free_keys without the states.
CREATE OR REPLACE FUNCTION queen._reserve_keys(p_tenant_id uuid, p_queue text, p_keys text[], p_ended text[] DEFAULT NULL)
RETURNS TABLE (key text, reference text)
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN QUERY SELECT h.key, h.reference FROM queen._reserve_free_keys(p_tenant_id, p_queue, p_keys, p_ended) h;
END $$;

-- Calls _reserve_keys for a caller that already holds later locks, and so must not wait. Returns the keys that are held,
-- or NULL if an open transaction has one of the others.
CREATE OR REPLACE FUNCTION queen._try_reserve_keys(p_tenant_id uuid, p_queue text, p_keys text[], p_ended text[] DEFAULT NULL) RETURNS text[]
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
CREATE OR REPLACE FUNCTION queen._assign_keys(p_tenant_id uuid, p_queue text, p_keys text[], p_references text[], p_predecessor text DEFAULT NULL)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.unique_keys k SET reference = u.reference, predecessor = p_predecessor
    FROM unnest(p_keys, p_references) u (key, reference)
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
            AND NOT queen._holds_key(k.tenant_id, k.predecessor);
        UPDATE queen.unique_keys k
        SET checks = least(k.checks + 1, 10), check_at = now() + least(interval '10 minutes' * 2 ^ k.checks, interval '1 day')
        WHERE k.ctid = ANY (v_rows);
    END IF;
    RETURN cardinality(v_rows);
END $$;

-- A canceled or expired job releases its id when a request has a time or another payload. An identical request, such as a repeated
-- webhook, stays a duplicate. While the released job is still canceling, the new one is a timer that does not fire. A push cannot
-- wait, so for a push the id stays taken until then.

-- Returns the rows of job_ids that a job with an id and a partition can repeat. The function is inlined.
CREATE OR REPLACE FUNCTION queen._id_rows(p_queue_id uuid, p_partition text, p_id text) RETURNS SETOF queen.job_ids
LANGUAGE sql STABLE AS $$
    SELECT * FROM queen.job_ids k WHERE p_partition = 'Default' AND k.hash = queen._id_hash(p_queue_id, p_id)
    UNION ALL
    SELECT * FROM queen.job_ids k
    WHERE p_partition <> 'Default' AND k.hash = queen._id_hash(p_queue_id, p_id)
      -- A job with a key repeats those of its partition, and those without a key, which have the scope 0, or in release 8 also 3000 or
      -- 6000.
      AND k.scope = ANY (ARRAY[0, 3000, 6000, (SELECT queen._id_seed(p.id) FROM queen._named_partition(p_queue_id, p_partition) p)])
$$;

-- Returns canceling or canceled if that is the state of the job in a row of job_ids, and otherwise NULL.
CREATE OR REPLACE FUNCTION queen._canceled_state(k queen.job_ids) RETURNS text
LANGUAGE plpgsql STABLE
SET enable_sort = on AS $$
BEGIN
    -- Most duplicates are those of other jobs, and need no status.
    IF NOT EXISTS (SELECT FROM queen.log_cancellations x WHERE x.partition_id = k.partition_id AND x."offset" = k."offset")
       AND NOT queen._job_goes_on(k.partition_id, k."offset") THEN
        RETURN NULL;
    END IF;
    RETURN (
        SELECT min(j.state) -- canceled sorts before canceling
        FROM queen._message_jobs(k.partition_id, k."offset", p_id => NULL,
            p_group => coalesce(queen._task_group(k.queue_id), '__QUEUE_MODE__'), p_now => clock_timestamp()) j
        WHERE j.state IN ('canceling', 'canceled'));
END $$;

-- Reports whether a payload is known to differ from that of the job in a row of job_ids. Envelopes cannot be compared.
CREATE OR REPLACE FUNCTION queen._is_other_payload(k queen.job_ids, p_payload text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_stored text := (SELECT s.payloads[queen._frame_position(s, k."offset")] FROM queen._segment_at(k.partition_id, k."offset") s);
BEGIN
    IF (v_stored <> p_payload COLLATE "C") IS NOT TRUE OR queen._are_envelopes(ARRAY[v_stored]) OR queen._are_envelopes(ARRAY[p_payload]) THEN
        RETURN false;
    END IF;
    RETURN queen._payload_key(v_stored) <> queen._payload_key(p_payload);
EXCEPTION WHEN data_exception OR SQLSTATE 'QN413' THEN
    RETURN true; -- they are too large to be compared as values, and their texts differ
END $$;

/*
 * Releases the ids that the jobs may take from canceled ones. Returns the positions of the jobs that must wait for one of those to end.
 * p_same is not NULL for a job that repeats an earlier one of the call.
 *
 * Locks:     the rows that it releases, in order.
 * Bounds:    the rows of each id, and a status for those that have a cancellation or an expiry, or have failed.
 */
CREATE OR REPLACE FUNCTION queen._release_ids(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[], p_same integer[]) RETURNS integer[]
LANGUAGE plpgsql VOLATILE
SET enable_sort = on AS $$
DECLARE
    v_state text;
    v_waiting integer[];
    r record;
BEGIN
    -- A loop, because few jobs repeat an id.
    FOR r IN
        SELECT j.item, j.deliver_at IS NOT NULL AS has_time, k.id -- k.id is a whole row of job_ids
        FROM queen._named_queue(p_tenant_id, p_queue) q
        CROSS JOIN LATERAL (
            SELECT x.item, x.id, x.partition, x.deliver_at FROM unnest(p_jobs) x
            WHERE p_same[x.item] IS NULL AND queen._is_own_id(p_queue, x) AND queen._message_key(x.headers) IS NULL OFFSET 0) j
        CROSS JOIN LATERAL (SELECT y::queen.job_ids FROM queen._id_rows(q.id, j.partition, j.id) y WHERE y.stored_at IS NOT NULL OFFSET 0) k (id)
        ORDER BY (k.id).hash, (k.id).scope
    LOOP
        v_state := queen._canceled_state(r.id);
        CONTINUE WHEN v_state IS NULL;
        -- A row is released while its released_at equals its stored_at, so storing the next job ends the release.
        IF (r.id).released_at IS DISTINCT FROM (r.id).stored_at THEN
            CONTINUE WHEN NOT r.has_time AND NOT queen._is_other_payload(r.id, p_jobs[r.item].payload);
            -- A transaction that has been waited for may have stored another job.
            UPDATE queen.job_ids k SET released_at = k.stored_at
            WHERE k.hash = (r.id).hash AND k.scope = (r.id).scope AND k.stored_at = (r.id).stored_at;
        END IF;
        -- A job with a time is a timer anyway, which _await_released_ids holds back.
        IF v_state = 'canceling' AND NOT r.has_time THEN
            v_waiting := array_append(array_remove(v_waiting, r.item), r.item);
        END IF;
    END LOOP;
    RETURN v_waiting;
END $$;

/*
 * Postpones the due timers whose id comes from a job that is still canceling. Returns the others, or NULL.
 *
 * Locks:     the caller holds the timers.
 */
CREATE OR REPLACE FUNCTION queen._await_released_ids(p_tenant_id uuid, p_timers tid[], p_now timestamptz) RETURNS tid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_waiting tid[] := ARRAY(
        SELECT t.ctid FROM queen.log_timers t
        WHERE t.ctid = ANY (p_timers) AND CASE WHEN queen._has_own_id(t) THEN (
            SELECT true FROM queen._named_queue(p_tenant_id, t.queue) q
            CROSS JOIN LATERAL (SELECT * FROM queen._id_rows(q.id, t.partition, t.transaction_id) OFFSET 0) k
            WHERE CASE WHEN k.stored_at = k.released_at THEN queen._is_unfinished_job(k.queue_id, k.partition_id, k."offset") END LIMIT 1) END);
BEGIN
    IF v_waiting = '{}' THEN
        RETURN p_timers;
    END IF;
    UPDATE queen.log_timers t SET fire_at = queen._next_look(greatest(t.deliver_at, t.updated_at), p_now) WHERE t.ctid = ANY (v_waiting);
    RETURN (SELECT array_agg(u.id) FROM unnest(p_timers) u (id) WHERE u.id <> ALL (v_waiting));
END $$;

-- Reports whether a timer is deduplicated by an id that an application has chosen, as _is_own_id does for a job.
-- The function is inlined.
CREATE OR REPLACE FUNCTION queen._has_own_id(t queen.log_timers) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN NOT queen._deduplicates(t.headers) THEN false
        WHEN queen._looks_generated(t.transaction_id) THEN t.partition = 'Default' AND right(t.transaction_id, 3) <> queen._queue_digits(t.queue)
        ELSE true END
$$;

-- Returns the jobs that delayed, unique or replacing jobs repeat by their id. A push finds those of the other jobs. A delayed job
-- repeats a finished one only if that will still be within the deduplication window when the job is due. A job that is a timer
-- only because of its unique key has no time to be moved, so it is repeated too.
-- Each result has the job's item, the reference of the job that it repeats, duplicate (always true) and the id.
CREATE OR REPLACE FUNCTION queen._stored_jobs(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[]) RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_request text := queen._debounce_request_key(p_queue, p_jobs[1].timer_key, p_jobs[1].id); -- a debounced job is alone in its call
    v_reference text := CASE WHEN v_request IS NOT NULL THEN queen._job_value(p_tenant_id, v_request) #>> '{}' END;
    r_job queen._new_job;
    v_own queen._new_job[];
BEGIN
    -- A client has repeated the request for a debounced job; see debounce_request_key.sql.
    IF v_reference IS NOT NULL THEN
        RETURN NEXT ROW(1, v_reference, true, (queen._parse_reference(v_reference)).transaction_id)::queen.enqueued_job;
        RETURN;
    END IF;
    -- A job can have several results, of which the last counts. The first is needed for ids that job_ids lacks, and comes from the
    -- deduplication index of the partition to which the job would go.
    RETURN QUERY
    SELECT job.item, queen.reference_v1(p_queue, target.name, job.id, earlier.at), true, job.id
    FROM queen._named_queue(p_tenant_id, p_queue) queue
    CROSS JOIN LATERAL (
        SELECT * FROM unnest(p_jobs) x WHERE x.id IS NOT NULL AND num_nonnulls(x.deliver_at, x.unique_key, x.timer_key) > 0
          AND queue.dedup_window_seconds > 0
        OFFSET 0) job
    CROSS JOIN LATERAL (SELECT * FROM queen._timer_partition(p_tenant_id, p_queue, job.partition, job.id, job.headers) OFFSET 0) target
    CROSS JOIN LATERAL (
        SELECT p.id, queen._find_hashed(p.id, (SELECT x.log_start FROM queen.log_partitions x WHERE x.id = p.id), job.id) AS at
        FROM queen._named_partition(queue.id, target.name) p OFFSET 0) earlier
    WHERE earlier.at IS NOT NULL AND greatest(job.deliver_at, clock_timestamp())
        <= (SELECT s.created_at FROM queen._segment_at(earlier.id, earlier.at) s) + make_interval(secs => queue.dedup_window_seconds)
      -- If the id has ever been released, the index no longer counts; see released_ids.sql. CASE saves the lookup for other jobs.
      AND CASE WHEN earlier.at IS NOT NULL THEN (
        SELECT true FROM queen._id_rows(queue.id, job.partition, job.id) k WHERE k.released_at IS NOT NULL LIMIT 1) IS NULL END;
    -- Most of these jobs have a generated id, and then the last statement is not started.
    FOREACH r_job IN ARRAY p_jobs LOOP
        CONTINUE WHEN r_job.id IS NULL OR num_nonnulls(r_job.deliver_at, r_job.unique_key, r_job.timer_key) = 0;
        CONTINUE WHEN NOT queen._is_own_id(p_queue, r_job);
        r_job.payload := NULL; -- it is not needed below
        v_own := array_append(v_own, r_job);
    END LOOP;
    IF v_own IS NULL THEN
        RETURN;
    END IF;
    RETURN QUERY
    SELECT j.item, f.reference, true, j.id
    FROM unnest(v_own) j CROSS JOIN LATERAL (
        -- A job with the id that is a timer only because of its unique key.
        SELECT queen._encode_reference(p_queue, t.partition, j.id, p_offset => NULL, p_deliver_at => t.deliver_at)
        FROM queen._scheduled_with_id(p_tenant_id, p_queue, j.partition, j.id) t WHERE t.key_role IS NOT NULL
        UNION ALL
        -- A stored job with the id, from job_ids.
        SELECT queen.reference_v1(p_queue, queen._partition_name(k.partition_id), j.id, k.at)
        FROM queen._named_queue(p_tenant_id, p_queue) q
        CROSS JOIN LATERAL (
            SELECT queen._id_hash(q.id, j.id) AS hash,
                -- The scope is 0 for a job without a key, and otherwise that of its partition. -1 stands for one that does not exist yet.
                CASE WHEN j.partition = 'Default' THEN 0
                    ELSE coalesce((SELECT queen._id_seed(p.id) FROM queen._named_partition(q.id, j.partition) p), -1) END AS scope,
                queen._window_start(q.dedup_window_seconds) + greatest(j.deliver_at - clock_timestamp(), '0') AS since
            OFFSET 0) i
        CROSS JOIN LATERAL queen._id_holder(i.hash, i.scope, i.since, p_can_wait => true) k
        WHERE queen._message_key(j.headers) IS NULL
        OFFSET 0
    ) f (reference);
END $$;

-- Reports whether a job has an id that an application has chosen; see 2_log/push/job_ids.sql. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_own_id(p_queue text, r_job queen._new_job) RETURNS boolean
LANGUAGE sql STABLE AS $$
    -- A generated id ends with three digits that depend on its queue. One with other digits is an own id, unless the job has a key.
    SELECT CASE WHEN queen._looks_generated(r_job.id)
        THEN r_job.partition = 'Default' AND right(r_job.id, 3) <> queen._queue_digits(p_queue)
        ELSE r_job.id IS NOT NULL END
$$;

-- Returns the jobs, and gives those that are not delayed the key of the timer that they replace by their id, if there is one.
CREATE OR REPLACE FUNCTION queen._with_replaced_timers(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[]) RETURNS queen._new_job[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r record;
BEGIN
    FOR r IN
        SELECT j.item, t.timer_key
        FROM (SELECT * FROM unnest(p_jobs) x WHERE x.deliver_at IS NULL AND queen._is_own_id(p_queue, x) OFFSET 0) j
        CROSS JOIN LATERAL queen._scheduled_with_id(p_tenant_id, p_queue, j.partition, j.id) t
        WHERE t.key_role IS NULL
    LOOP
        p_jobs[r.item].timer_key := r.timer_key;
    END LOOP;
    RETURN p_jobs;
END $$;

/*
 * Cancels the scheduled jobs that delayed ones replace by their id although their timers have other keys, because only one of
 * the two has a partition key. Returns the positions of the replacing jobs.
 *
 * Locks:     the timer rows in key order; waits for one that is being fired.
 */
CREATE OR REPLACE FUNCTION queen._cancel_under_other_keys(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[]) RETURNS integer[]
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN ARRAY(
        SELECT o.item FROM (
            SELECT j.item, t.timer_key
            FROM (
                SELECT * FROM unnest(p_jobs) x
                WHERE x.deliver_at IS NOT NULL AND queen._is_own_id(p_queue, x) AND NOT queen._is_debounced(x.timer_key) OFFSET 0) j
            CROSS JOIN LATERAL queen._scheduled_with_id(p_tenant_id, p_queue, j.partition, j.id) t
            WHERE t.timer_key <> j.timer_key ORDER BY t.timer_key OFFSET 0) o
        WHERE (queen._delete_timer(p_tenant_id, p_queue, o.timer_key)).status <> 'absent');
END $$;

/*
 * Locks the ids of the jobs that become timers, so that such a job and a push with its id cannot miss each other. A job with a key
 * only inserts a missing row, so that keys which share an id do not wait for each other. Reports whether it has locked any.
 *
 * Locks:     the rows of the scope 0, in order.
 * Raises:    40001 above READ COMMITTED if another transaction has stored one of the ids since the snapshot.
 */
CREATE OR REPLACE FUNCTION queen._claim_delayed_ids(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[]) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.job_ids AS k (hash, scope, queue_id, checked_at)
    SELECT DISTINCT queen._id_hash(q.id, j.id), 0 AS scope, q.id, now() FROM queen.queues q, unnest(p_jobs) j
    WHERE q.tenant_id = p_tenant_id AND q.name = p_queue AND q.deleted_at IS NULL AND q.kind = 'task'
      AND j.deliver_at IS NOT NULL AND queen._is_own_id(p_queue, j) AND (j.partition = 'Default'
        OR (SELECT true FROM queen.job_ids x WHERE x.hash = queen._id_hash(q.id, j.id) AND x.scope = 0) IS NULL)
    ORDER BY 1
    ON CONFLICT (hash, scope) DO UPDATE SET keyed_at = k.keyed_at; -- a new version, which an older snapshot notices
    RETURN FOUND;
END $$;

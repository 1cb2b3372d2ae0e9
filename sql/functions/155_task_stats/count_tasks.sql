/*
 * Stores the counts of the tasks among the queues that a refresh has counted, and of those that have none yet.
 *
 * Locks:     the caller holds the advisory lock of the statistics refresh.
 * Bounds:    one row for each task, and as _count_task for the counted ones.
 */
CREATE OR REPLACE FUNCTION queen._store_task_counts(p_at timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM queen.task_counts c
    WHERE NOT EXISTS (SELECT FROM queen.queue_definitions d WHERE d.queue_id = c.queue_id AND d.expires_at IS NULL);
    INSERT INTO queen.task_counts
    SELECT (t.counts).*
    FROM (
        SELECT queen._count_task(d.queue_id, queen._definition_group(d.definition), queen._max_counted_partitions(), p_at) AS counts, c AS stored
        FROM queen.queue_definitions d
        JOIN queen.stats s ON s.queue_id = d.queue_id
        LEFT JOIN queen.task_counts c ON c.queue_id = d.queue_id
        WHERE d.expires_at IS NULL AND (s.counted_at = p_at OR c.consumer_group IS DISTINCT FROM queen._definition_group(d.definition))
        OFFSET 0
    ) t
    WHERE t.counts IS DISTINCT FROM t.stored
    ON CONFLICT ON CONSTRAINT task_counts_pkey DO UPDATE
    SET pending = excluded.pending, running = excluded.running, retrying = excluded.retrying, postponed = excluded.postponed,
        canceled = excluded.canceled, completed = excluded.completed, failing = excluded.failing, failures = excluded.failures,
        stuck = excluded.stuck, due = excluded.due, due_at = excluded.due_at, approximate = excluded.approximate,
        consumer_group = excluded.consumer_group, functions = excluded.functions, unpassed_canceled = excluded.unpassed_canceled,
        unpassed_expired = excluded.unpassed_expired, changes_at = excluded.changes_at;
END $$;

/*
 * Counts the jobs of a task whose queue has just been counted. Beyond p_max_partitions, it extrapolates to the stored total.
 *
 * Bounds:    as _count_unfinished, _count_uncompleted and _count_functions.
 */
CREATE OR REPLACE FUNCTION queen._count_task(p_queue_id uuid, p_group text, p_max_partitions bigint, p_at timestamptz)
RETURNS queen.task_counts
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_total bigint := (SELECT s.total_messages FROM queen.stats s WHERE s.queue_id = p_queue_id);
    v_lag bigint := coalesce((SELECT g.lag FROM queen.group_stats g WHERE g.queue_id = p_queue_id AND g.consumer_group = p_group), v_total);
    r queen.task_counts := queen._count_unfinished(p_queue_id, p_group, CASE WHEN v_lag > 0 THEN p_max_partitions ELSE 0 END, p_at);
    r_ended record := queen._count_uncompleted(p_queue_id, p_group, CASE WHEN v_total > v_lag THEN p_max_partitions ELSE 0 END);
    v_factor numeric := greatest(v_lag::numeric / nullif(r.pending + r.running + r.retrying + r.postponed + r.canceled, 0), 1);
BEGIN
    IF r.approximate THEN
        r.retrying := r.retrying * v_factor;
        r.postponed := r.postponed * v_factor;
        r.failing := r.failing * v_factor;
        r.due := r.due * v_factor;
        r.pending := greatest(v_lag - r.running - r.retrying - r.postponed - r.canceled, 0);
    END IF;
    r.canceled := r.canceled + r_ended.canceled;
    r.completed := greatest(v_total - v_lag - r_ended.jobs, 0);
    r.approximate := r.approximate OR r_ended.is_partial;
    IF v_lag > 0 AND queen._has_functions(p_queue_id) THEN
        r.functions := queen._count_functions(p_queue_id, p_group, p_at);
    END IF;
    RETURN r;
END $$;

/*
 * Returns the counts of the jobs that a group has not passed, in up to p_max_partitions, which can be 0.
 *
 * A job is due when it is stored, or when its back-off or postponement ends. The jobs behind a running one of the same key
 * are as late as that one was at its start, so a long job delays nothing, but a key whose jobs arrive too fast does.
 *
 * Bounds:    a few lookups for each partition, its open messages, and 10,000 of its cancellations and expiries.
 */
CREATE OR REPLACE FUNCTION queen._count_unfinished(p_queue_id uuid, p_group text, p_max_partitions bigint, p_at timestamptz)
RETURNS queen.task_counts
LANGUAGE plpgsql STABLE AS $$
DECLARE
    c_many_attempts CONSTANT integer := 5;
    v_delay interval := (SELECT make_interval(secs => greatest(q.delayed_processing, q.window_buffer, 0)) FROM queen.queues q WHERE q.id = p_queue_id);
    v_hung_before timestamptz := p_at - interval '1 hour'; -- for a job without a timeout
    v_has_cancellations boolean := (SELECT true FROM queen.log_cancellations k WHERE k.queue_id = p_queue_id LIMIT 1);
    v_hung bigint;
    r queen.task_counts;
BEGIN
    SELECT coalesce(sum(greatest(u.pending - x.canceled, 0)), 0), coalesce(sum(least(x.canceled, u.pending) + u.canceled + u.expired), 0),
        coalesce(sum(u.running), 0), coalesce(sum(u.retrying), 0), coalesce(sum(u.postponed), 0), coalesce(sum(u.failing), 0), coalesce(sum(u.failures), 0),
        coalesce(sum(u.stuck), 0), coalesce(sum(greatest(u.due - x.canceled, 0)), 0),
        min(u.due_at) FILTER (WHERE u.pending + u.retrying + u.postponed > x.canceled), count(*) > p_max_partitions, sum(u.hung),
        coalesce(sum(x.by_request + u.canceled), 0), coalesce(sum(x.unpassed - x.by_request + u.expired), 0), min(least(u.next_due_at, x.next_expiry))
    INTO r.pending, r.canceled, r.running, r.retrying, r.postponed, r.failing, r.failures, r.stuck, r.due, r.due_at, r.approximate, v_hung,
        r.unpassed_canceled, r.unpassed_expired, r.changes_at
    FROM queen._task_partitions(p_queue_id, p_group, p_max_partitions) p
    CROSS JOIN LATERAL (
        SELECT coalesce(sum(j.behind + j.jobs * (j.state = 'pending')::integer), 0) AS pending,
            sum(j.behind + j.jobs * (j.state = 'pending')::integer) FILTER (WHERE (j.at <= (p.cursor).committed) IS NOT TRUE) AS above_cursor,
            count(*) FILTER (WHERE j.state = 'canceled') AS canceled, count(*) FILTER (WHERE j.state = 'expired') AS expired,
            sum(j.jobs) FILTER (WHERE j.state = 'running') AS running,
            coalesce(sum(j.jobs) FILTER (WHERE j.state = 'retrying'), 0) AS retrying,
            coalesce(sum(j.jobs) FILTER (WHERE j.state = 'postponed'), 0) AS postponed,
            sum(j.jobs + j.behind) FILTER (WHERE j.error IS NOT NULL) AS failing,
            sum(greatest(j.failures, 1)) FILTER (WHERE j.error IS NOT NULL) AS failures,
            sum(j.jobs + j.behind) FILTER (WHERE j.timed_out OR j.state <> 'postponed' AND j.attempts - j.failures >= c_many_attempts
                OR j.behind > 0 AND (j.state IN ('running', 'retrying') AND j.failures >= c_many_attempts
                    OR j.stalled_since < v_hung_before)) AS stuck,
            count(*) FILTER (WHERE j.timed_out OR j.stalled_since < v_hung_before) AS hung,
            sum(j.behind + j.jobs * (j.state <> 'running')::integer) FILTER (WHERE j.ready_at <= p_at) AS due, min(j.ready_at) AS due_at,
            min(j.ready_at) FILTER (WHERE j.ready_at > p_at) AS next_due_at
        FROM (
            SELECT y.at, y.jobs, y.behind, coalesce(e.ending, y.state) AS state, y.error, y.failures, y.attempts, y.timed_out, y.stalled_since, CASE
                WHEN y.at <= (p.cursor).committed THEN CASE WHEN y.state <> 'running' AND e.ending IS NULL THEN y.due_at END
                WHEN y.state <> 'running' OR y.behind > 0 AND y.attempts <= 1 THEN (
                    SELECT CASE WHEN y.state = 'running' THEN s.at + (p_at - queen._clamp_time((p.cursor).lease_acquired_at))
                        ELSE greatest(s.at, y.due_at) END
                    FROM (SELECT queen._clamp_time(z.created_at) + v_delay FROM queen._segment_at((p.head).id, y.at) z) s (at)) END AS ready_at
            FROM queen._unfinished_jobs(p.head, p.cursor, p_at) y
            CROSS JOIN LATERAL (
                SELECT CASE WHEN v_has_cancellations AND y.state = 'pending' AND y.at <= (p.cursor).committed THEN (
                    SELECT min(CASE WHEN k.consumer_group IN ('', p_group) THEN 'canceled' WHEN k.expires_at <= p_at THEN 'expired' END)
                    FROM queen.log_cancellations k WHERE k.partition_id = (p.head).id AND k."offset" = y.at) END OFFSET 0) e (ending)
            OFFSET 0
        ) j
    ) u
    CROSS JOIN LATERAL (
        SELECT count(DISTINCT k."offset") FILTER (WHERE k.consumer_group IN ('', p_group) OR k.expires_at <= p_at) AS canceled,
            count(DISTINCT k."offset") FILTER (WHERE k.is_unstarted AND (k.consumer_group IN ('', p_group) OR k.expires_at <= p_at)) AS unpassed,
            count(DISTINCT k."offset") FILTER (WHERE k.is_unstarted AND k.consumer_group IN ('', p_group)) AS by_request,
            min(k.expires_at) FILTER (WHERE k.expires_at > p_at) AS next_expiry
        FROM (
            SELECT y.*, (y."offset" <= greatest((p.cursor).committed, (p.cursor).attempt_end)) IS NOT TRUE AS is_unstarted FROM queen.log_cancellations y
            WHERE v_has_cancellations AND u.above_cursor > 0 AND y.partition_id = (p.head).id
              AND y."offset" > (p.head).head_offset - u.above_cursor::bigint LIMIT 10000) k
    ) x
    WHERE p_max_partitions > 0;
    IF v_hung > 0 AND r.due > 0 AND v_hung >= (SELECT c.max_concurrency FROM queen._controls(p_queue_id, p_group) c) THEN
        r.stuck := greatest(r.stuck, v_hung + r.due);
    END IF;
    r.queue_id := p_queue_id;
    r.consumer_group := p_group;
    RETURN r;
END $$;

/*
 * Counts the stored jobs that a group has finished without completing them, and those of them that are canceled.
 *
 * Bounds:    p_limit outcomes, each as _gaps, and a lookup for each partition of a queue without ranges.
 */
CREATE OR REPLACE FUNCTION queen._count_uncompleted(p_queue_id uuid, p_group text, p_limit bigint, OUT jobs bigint, OUT canceled bigint,
    OUT is_partial boolean)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_has_ranges boolean := queen._has_ranges(p_queue_id);
BEGIN
    SELECT coalesce(sum(n.jobs), 0), coalesce(sum(n.jobs) FILTER (WHERE queen._job_word(o.state) = 'canceled'), 0), count(*) > p_limit
    INTO jobs, canceled, is_partial
    FROM (
        -- A queue with ranges has a large share of all partitions, so it is cheaper to begin with the outcomes.
        SELECT x.* FROM queen.log_outcomes x WHERE v_has_ranges AND x.consumer_group = p_group AND x.state <> 'completed'
        UNION ALL
        SELECT x.* FROM queen.log_partitions p CROSS JOIN LATERAL (
            SELECT * FROM queen.log_outcomes y WHERE y.partition_id = p.id AND y.consumer_group = p_group AND y.state <> 'completed' OFFSET 0) x
        WHERE NOT v_has_ranges AND p.queue_id = p_queue_id
        LIMIT p_limit + 1
    ) o
    LEFT JOIN LATERAL (
        SELECT CASE WHEN p.queue_id = p_queue_id THEN greatest(o."offset" - greatest(coalesce(o.first_offset, o."offset"), p.log_start) + 1, 0)
            - CASE WHEN p.last_gap IS NULL THEN 0
                ELSE queen._count_offsets(queen._gaps(p, coalesce(o.first_offset, o."offset"), o."offset")) END END
        FROM queen.log_partitions p WHERE p.id = o.partition_id OFFSET 0) n (jobs) ON true
    WHERE p_limit > 0;
END $$;

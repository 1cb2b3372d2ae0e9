/*
 * Returns the counts of the jobs that a group has not passed, in the given partitions.
 *
 * A job is due when it is stored, or when its back-off or postponement ends. The jobs behind a running one of the same key
 * are as late as that one was at its start, so a long job delays nothing, but a key whose jobs arrive too fast does.
 *
 * Bounds:    a few lookups for each partition, its open messages, and 10,000 of its cancellations and expiries.
 */
CREATE OR REPLACE FUNCTION queen._count_unfinished_in(p_queue_id uuid, p_group text, r_heads queen.partition_head[], p_at timestamptz)
RETURNS queen._job_counts
LANGUAGE plpgsql STABLE AS $$
DECLARE
    c_many_attempts CONSTANT integer := 5;
    v_delay interval := (SELECT make_interval(secs => greatest(q.delayed_processing, q.window_buffer, 0)) FROM queen.queues q WHERE q.id = p_queue_id);
    v_hung_before timestamptz := p_at - interval '1 hour'; -- for a job without a timeout
    v_has_cancellations boolean := (SELECT true FROM queen.log_cancellations k WHERE k.queue_id = p_queue_id LIMIT 1);
    r queen._job_counts;
BEGIN
    SELECT coalesce(sum(greatest(u.pending - x.canceled, 0)), 0),
        coalesce(sum(least(x.canceled, u.pending) - x.deferred + u.canceled + u.expired), 0),
        coalesce(sum(u.running), 0) + coalesce(sum(x.deferred), 0), coalesce(sum(u.retrying), 0), coalesce(sum(u.postponed), 0), coalesce(sum(u.failing), 0), coalesce(sum(u.failures), 0),
        coalesce(sum(u.stuck), 0), coalesce(sum(greatest(u.due - x.canceled, 0)), 0),
        min(u.due_at) FILTER (WHERE u.pending + u.retrying + u.postponed > x.canceled), coalesce(sum(u.hung), 0),
        coalesce(sum(x.by_request + u.canceled), 0), coalesce(sum(x.unpassed - x.by_request + u.expired), 0), min(least(u.next_due_at, x.next_expiry))
    INTO r.pending, r.canceled, r.running, r.retrying, r.postponed, r.failing, r.failures, r.stuck, r.due, r.due_at, r.hung,
        r.unpassed_canceled, r.unpassed_expired, r.changes_at
    FROM (
        SELECT h AS head, c.cursor FROM unnest(r_heads) h
        LEFT JOIN LATERAL (
            SELECT k AS cursor, k.committed, k.next_due FROM queen.log_consumers k WHERE k.partition_id = h.id AND k.consumer_group = p_group OFFSET 0) c ON true
        WHERE h.head_offset >= h.log_start AND (c.committed >= h.head_offset AND c.next_due IS NULL) IS NOT TRUE
        OFFSET 0
    ) p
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
                SELECT CASE WHEN v_has_cancellations AND y.state <> 'running' AND queen._is_deferred((p.head).id, p_group, y.at)
                    THEN 'running' -- as in the lists
                    WHEN v_has_cancellations AND y.state = 'pending' AND y.at <= (p.cursor).committed THEN (
                    SELECT min(CASE WHEN k.consumer_group IN ('', p_group) THEN 'canceled' WHEN k.expires_at <= p_at THEN 'expired' END)
                    FROM queen.log_cancellations k WHERE k.partition_id = (p.head).id AND k."offset" = y.at) END OFFSET 0) e (ending)
            OFFSET 0
        ) j
    ) u
    CROSS JOIN LATERAL (
        SELECT count(DISTINCT k."offset") FILTER (WHERE k.consumer_group IN ('', p_group) OR k.expires_at <= p_at) AS canceled,
            count(*) FILTER (WHERE k.mode = 'deferred' AND k.consumer_group = p_group) AS deferred, -- they are among the canceled
            count(DISTINCT k."offset") FILTER (WHERE k.is_unstarted AND (k.consumer_group IN ('', p_group) OR k.expires_at <= p_at)) AS unpassed,
            count(DISTINCT k."offset") FILTER (WHERE k.is_unstarted AND k.consumer_group IN ('', p_group)) AS by_request,
            min(k.expires_at) FILTER (WHERE k.expires_at > p_at) AS next_expiry
        FROM (
            SELECT y.*, (y."offset" <= greatest((p.cursor).committed, (p.cursor).attempt_end)) IS NOT TRUE AS is_unstarted FROM queen.log_cancellations y
            WHERE v_has_cancellations AND u.above_cursor > 0 AND y.partition_id = (p.head).id
              AND y."offset" > (p.head).head_offset - u.above_cursor::bigint LIMIT 10000) k
    ) x;
    r.consumer_group := p_group;
    RETURN r;
END $$;

/*
 * Returns r with the stored jobs that its group has finished without completing them in the given partitions.
 *
 * Bounds:    a lookup for each partition; p_limit outcomes, each as _gaps.
 */
CREATE OR REPLACE FUNCTION queen._add_uncompleted(r queen._job_counts, p_partition_ids uuid[], p_limit bigint) RETURNS queen._job_counts
LANGUAGE plpgsql STABLE AS $$
BEGIN
    SELECT coalesce(sum(o.jobs), 0), coalesce(sum(o.jobs) FILTER (WHERE queen._job_word(o.state) = 'canceled'), 0), count(*) > p_limit
    INTO r.uncompleted, r.uncompleted_canceled, r.has_more_uncompleted
    FROM (
        SELECT x.state, greatest(x."offset" - greatest(coalesce(x.first_offset, x."offset"), (p.part).log_start) + 1, 0)
            - CASE WHEN (p.part).last_gap IS NULL THEN 0
                ELSE queen._count_offsets(queen._gaps(p.part, coalesce(x.first_offset, x."offset"), x."offset")) END AS jobs
        FROM unnest(p_partition_ids) u (id)
        CROSS JOIN LATERAL (SELECT y AS part FROM queen.log_partitions y WHERE y.id = u.id OFFSET 0) p
        CROSS JOIN LATERAL (
            SELECT * FROM queen.log_outcomes y
            WHERE y.partition_id = (p.part).id AND y.consumer_group = r.consumer_group AND y.state <> 'completed' OFFSET 0) x
        LIMIT p_limit + 1
    ) o;
    RETURN r;
END $$;

/*
 * Returns a queue's partitions in a range in which some job has ended without completing.
 *
 * Bounds:    two lookups for each such partition of any queue in the range.
 */
CREATE OR REPLACE FUNCTION queen._partitions_with_uncompleted(p_queue_id uuid, p_first_id uuid, p_next_id uuid) RETURNS uuid[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- A skip scan, because another task may have many dead letters in a partition that lies in the range.
    RETURN ARRAY(
        WITH RECURSIVE found (id) AS (
            (SELECT o.partition_id FROM queen.log_outcomes o
             WHERE o.partition_id >= p_first_id AND o.partition_id < p_next_id AND o.state <> 'completed' ORDER BY o.partition_id LIMIT 1)
            UNION ALL
            SELECT n.partition_id FROM found f CROSS JOIN LATERAL (
                SELECT o.partition_id FROM queen.log_outcomes o
                WHERE o.partition_id > f.id AND o.partition_id < p_next_id AND o.state <> 'completed' ORDER BY o.partition_id LIMIT 1) n
        )
        SELECT f.id FROM found f WHERE (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = f.id) = p_queue_id);
END $$;

/*
 * Returns the counts of a task's jobs in each range of its queue. It keeps them with the range, until that is counted
 * again or one of its jobs falls due or expires. After p_max_partitions, the unfinished ranges wait for a later refresh.
 *
 * Locks:     the caller holds the advisory lock of the statistics refresh; the ranges.
 * Bounds:    the queue's ranges; for those without valid counts, as _count_unfinished_in and _add_uncompleted.
 */
CREATE OR REPLACE FUNCTION queen._count_jobs_by_range(p_queue_id uuid, p_group text, p_max_partitions bigint, p_at timestamptz)
RETURNS SETOF queen._job_counts
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_range record;
    r queen._job_counts;
    r_heads queen.partition_head[];
    v_left bigint := p_max_partitions;
BEGIN
    -- A loop, so that it can stop reading partitions at the limit.
    FOR r_range IN
        SELECT k.first_id, k.next_id, c.finished, c.jobs
        FROM queen._ranked_ranges(p_queue_id, p_group, '{}') k
        CROSS JOIN LATERAL (SELECT * FROM queen.counted_ranges x WHERE x.queue_id = p_queue_id AND x.first_id = k.first_id OFFSET 0) c
        ORDER BY k.place
    LOOP
        r := jsonb_populate_record(NULL::queen._job_counts, r_range.jobs);
        IF r.consumer_group IS DISTINCT FROM p_group OR r.changes_at <= p_at OR r.has_more_unfinished THEN
            r_heads := ARRAY(
                SELECT h FROM queen._range_partitions(p_queue_id, r_range.first_id, r_range.next_id) h WHERE NOT r_range.finished LIMIT v_left + 1);
            r := queen._count_unfinished_in(p_queue_id, p_group, r_heads[:v_left], p_at);
            r.has_more_unfinished := cardinality(r_heads) > v_left;
            v_left := greatest(v_left - cardinality(r_heads), 0);
            r := queen._add_uncompleted(r, queen._partitions_with_uncompleted(p_queue_id, r_range.first_id, r_range.next_id), p_max_partitions);
            UPDATE queen.counted_ranges c SET jobs = to_jsonb(r) WHERE c.queue_id = p_queue_id AND c.first_id = r_range.first_id;
        END IF;
        RETURN NEXT r;
    END LOOP;
END $$;

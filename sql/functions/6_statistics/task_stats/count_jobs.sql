/*
 * Returns the counts of the jobs that a group has not passed, in the given partitions.
 *
 * A job is due when it is stored, or when its back-off or postponement ends. The jobs behind a running one of the same key
 * are as late as that one was at its start, so a long job delays nothing, but a key whose jobs arrive too fast does.
 *
 * README.md defines the counts. The statement has three parts for each partition: part is its head and the group's cursor, jobs
 * counts its jobs by state, and marks counts the cancellations and expiries above the cursor. The jobs there are not examined one
 * by one, so jobs counts them as pending, and the select list moves those of marks to their real state.
 *
 * A row of log_cancellations cancels a job for one group, or for all if its consumer_group is empty. A row with expires_at is an
 * expiry instead. A deferred cancellation counts as running, because the job is still canceling.
 *
 * Bounds:    a few lookups for each partition, its open messages, and 10,000 of its cancellations and expiries.
 */
CREATE OR REPLACE FUNCTION queen._count_unfinished_in(p_queue_id uuid, p_group text, r_heads queen.partition_head[], p_at timestamptz)
RETURNS queen._job_counts
LANGUAGE plpgsql STABLE AS $$
DECLARE
    c_many_attempts CONSTANT integer := 5;
    v_delay interval := (
        SELECT make_interval(secs => greatest(q.delayed_processing, q.window_buffer, 0)) FROM queen.queues q WHERE q.id = p_queue_id);
    v_hung_before timestamptz := p_at - interval '1 hour'; -- for a job without a timeout
    v_has_cancellations boolean := (SELECT true FROM queen.log_cancellations k WHERE k.queue_id = p_queue_id LIMIT 1);
    r_counts queen._job_counts;
BEGIN
    SELECT
        p_group AS consumer_group,
        coalesce(sum(greatest(jobs.pending - marks.canceled, 0)), 0) AS pending,
        coalesce(sum(least(marks.canceled, jobs.pending) - marks.deferred + jobs.canceled + jobs.expired), 0) AS canceled,
        coalesce(sum(jobs.running), 0) + coalesce(sum(marks.deferred), 0) AS running,
        coalesce(sum(jobs.retrying), 0) AS retrying,
        coalesce(sum(jobs.postponed), 0) AS postponed,
        coalesce(sum(jobs.failing), 0) AS failing,
        coalesce(sum(jobs.failures), 0) AS failures,
        coalesce(sum(jobs.stuck), 0) AS stuck,
        coalesce(sum(greatest(jobs.due - marks.canceled, 0)), 0) AS due,
        min(jobs.due_at) FILTER (WHERE jobs.pending + jobs.retrying + jobs.postponed > marks.canceled) AS due_at,
        coalesce(sum(jobs.hung), 0) AS hung,
        coalesce(sum(marks.by_request + jobs.canceled), 0) AS unpassed_canceled,
        coalesce(sum(marks.unpassed - marks.by_request + jobs.expired), 0) AS unpassed_expired,
        min(least(jobs.next_due_at, marks.next_expiry)) AS changes_at
    INTO r_counts.consumer_group, r_counts.pending, r_counts.canceled, r_counts.running, r_counts.retrying,
        r_counts.postponed, r_counts.failing, r_counts.failures, r_counts.stuck, r_counts.due, r_counts.due_at,
        r_counts.hung, r_counts.unpassed_canceled, r_counts.unpassed_expired, r_counts.changes_at
    -- The partitions that the group has not finished, with its cursors.
    FROM (
        SELECT h AS head, c.cursor FROM unnest(r_heads) h
        LEFT JOIN LATERAL (
            SELECT k AS cursor, k.committed, k.next_due FROM queen.log_consumers k
            WHERE k.partition_id = h.id AND k.consumer_group = p_group OFFSET 0
        ) c ON true
        -- It has messages, and the cursor is missing, is before the head or may have open messages (next_due).
        WHERE h.head_offset >= h.log_start AND (c.committed >= h.head_offset AND c.next_due IS NULL) IS NOT TRUE
        OFFSET 0
    ) part
    -- The jobs of each by state. A row of job stands for job.jobs in its state, and job.behind that are pending after them.
    CROSS JOIN LATERAL (
        SELECT coalesce(sum(job.behind + job.jobs * (job.state = 'pending')::integer), 0) AS pending,
            sum(job.behind + job.jobs * (job.state = 'pending')::integer)
                FILTER (WHERE (job.at <= (part.cursor).committed) IS NOT TRUE) AS above_cursor, -- also if there is no cursor
            count(*) FILTER (WHERE job.state = 'canceled') AS canceled,
            count(*) FILTER (WHERE job.state = 'expired') AS expired,
            sum(job.jobs) FILTER (WHERE job.state = 'running') AS running,
            coalesce(sum(job.jobs) FILTER (WHERE job.state = 'retrying'), 0) AS retrying,
            coalesce(sum(job.jobs) FILTER (WHERE job.state = 'postponed'), 0) AS postponed,
            sum(job.jobs + job.behind) FILTER (WHERE job.error IS NOT NULL) AS failing,
            sum(greatest(job.failures, 1)) FILTER (WHERE job.error IS NOT NULL) AS failures,
            sum(job.jobs + job.behind) FILTER (WHERE
                job.timed_out -- the handler still runs after its timeout
                -- Many attempts have ended without reporting a failure, as when leases expire.
                OR (job.state <> 'postponed' AND job.attempts - job.failures >= c_many_attempts)
                -- Other jobs wait behind one that keeps failing, or whose lease has made no progress for an hour.
                OR (job.behind > 0 AND ((job.state IN ('running', 'retrying') AND job.failures >= c_many_attempts)
                    OR job.stalled_since < v_hung_before))) AS stuck,
            count(*) FILTER (WHERE job.timed_out OR job.stalled_since < v_hung_before) AS hung,
            sum(job.behind + job.jobs * (job.state <> 'running')::integer) FILTER (WHERE job.ready_at <= p_at) AS due,
            min(job.ready_at) AS due_at,
            min(job.ready_at) FILTER (WHERE job.ready_at > p_at) AS next_due_at
        FROM (
            SELECT unfinished.at, unfinished.jobs, unfinished.behind, coalesce(marked.state, unfinished.state) AS state,
                unfinished.error, unfinished.failures, unfinished.attempts, unfinished.timed_out, unfinished.stalled_since,
                -- When the job became or becomes due; NULL if the row has no job that waits.
                CASE
                    WHEN unfinished.at <= (part.cursor).committed -- an open message
                    THEN CASE WHEN unfinished.state <> 'running' AND marked.state IS NULL THEN unfinished.due_at END
                    -- The next job of the cursor if it waits, or else the jobs behind it during its first attempt.
                    WHEN unfinished.state <> 'running' OR (unfinished.behind > 0 AND unfinished.attempts <= 1)
                    THEN (
                        SELECT CASE WHEN unfinished.state = 'running'
                            -- Adding the time for which the job has run keeps the delay as it was at its start.
                            THEN deliverable.at + (p_at - queen._clamp_time((part.cursor).lease_acquired_at))
                            ELSE greatest(deliverable.at, unfinished.due_at) END
                        FROM (
                            SELECT queen._clamp_time(s.created_at) + v_delay FROM queen._segment_at((part.head).id, unfinished.at) s
                        ) deliverable (at))
                END AS ready_at
            FROM queen._unfinished_jobs(part.head, part.cursor, p_at) unfinished
            -- The state that a cancellation or an expiry gives the job instead, if any.
            CROSS JOIN LATERAL (
                SELECT CASE
                    WHEN v_has_cancellations AND unfinished.state <> 'running'
                        AND queen._is_deferred((part.head).id, p_group, unfinished.at)
                    THEN 'running' -- as in the lists
                    WHEN v_has_cancellations AND unfinished.state = 'pending' AND unfinished.at <= (part.cursor).committed
                    THEN (
                        SELECT min(CASE WHEN k.consumer_group IN ('', p_group) THEN 'canceled' -- min prefers canceled
                            WHEN k.expires_at <= p_at THEN 'expired' END)
                        FROM queen.log_cancellations k WHERE k.partition_id = (part.head).id AND k."offset" = unfinished.at)
                    END
                OFFSET 0
            ) marked (state)
            OFFSET 0
        ) job
    ) jobs
    -- The cancellations and expiries among the jobs above the cursor, which were counted as pending.
    CROSS JOIN LATERAL (
        SELECT count(DISTINCT k."offset") FILTER (WHERE k.consumer_group IN ('', p_group) OR k.expires_at <= p_at) AS canceled,
            count(*) FILTER (WHERE k.mode = 'deferred' AND k.consumer_group = p_group) AS deferred, -- they are among the canceled
            count(DISTINCT k."offset")
                FILTER (WHERE k.is_unstarted AND (k.consumer_group IN ('', p_group) OR k.expires_at <= p_at)) AS unpassed,
            count(DISTINCT k."offset") FILTER (WHERE k.is_unstarted AND k.consumer_group IN ('', p_group)) AS by_request,
            min(k.expires_at) FILTER (WHERE k.expires_at > p_at) AS next_expiry
        FROM (
            SELECT y.*, (y."offset" <= greatest((part.cursor).committed, (part.cursor).attempt_end)) IS NOT TRUE AS is_unstarted
            FROM queen.log_cancellations y
            WHERE v_has_cancellations AND jobs.above_cursor > 0 AND y.partition_id = (part.head).id
              AND y."offset" > (part.head).head_offset - jobs.above_cursor::bigint -- they are the partition's last jobs
            LIMIT 10000
        ) k
    ) marks;
    RETURN r_counts;
END $$;

/*
 * Returns r_counts with the stored jobs that its group has finished without completing them in the given partitions.
 *
 * Bounds:    a lookup for each partition; p_limit outcomes, and their segments up to the partition's last gap.
 */
CREATE OR REPLACE FUNCTION queen._add_uncompleted(r_counts queen._job_counts, p_partition_ids uuid[], p_limit bigint)
RETURNS queen._job_counts
LANGUAGE plpgsql STABLE AS $$
BEGIN
    SELECT coalesce(sum(runs.jobs), 0),
        coalesce(sum(runs.jobs) FILTER (WHERE queen._job_word(runs.state) = 'canceled'), 0),
        count(*) > p_limit
    INTO r_counts.uncompleted, r_counts.uncompleted_canceled, r_counts.has_more_uncompleted
    FROM (
        -- An outcome covers a run of offsets, of which retention may have deleted the first ones and those in gaps.
        SELECT outcome.state,
            greatest(outcome."offset" - greatest(coalesce(outcome.first_offset, outcome."offset"), (parent.part).log_start) + 1, 0)
            - CASE WHEN (parent.part).last_gap IS NULL THEN 0 ELSE queen._count_offsets(
                queen._gaps(parent.part, coalesce(outcome.first_offset, outcome."offset"), outcome."offset")) END AS jobs
        FROM unnest(p_partition_ids) u (id)
        CROSS JOIN LATERAL (SELECT y AS part FROM queen.log_partitions y WHERE y.id = u.id OFFSET 0) parent
        CROSS JOIN LATERAL (
            SELECT * FROM queen.log_outcomes y
            WHERE y.partition_id = (parent.part).id AND y.consumer_group = r_counts.consumer_group
              AND y.state <> 'completed' OFFSET 0) outcome
        LIMIT p_limit + 1
    ) runs;
    RETURN r_counts;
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
 * Bounds:    the queue's ranges; in those without valid counts, the partitions with their open messages, cancellations
 *            and outcomes other than completed.
 */
CREATE OR REPLACE FUNCTION queen._count_jobs_by_range(p_queue_id uuid, p_group text, p_max_partitions bigint, p_at timestamptz)
RETURNS SETOF queen._job_counts
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_range record;
    r_counts queen._job_counts;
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
        r_counts := jsonb_populate_record(NULL::queen._job_counts, r_range.jobs);
        -- Count again if the stored counts are missing or of another group, are out of date, or were cut short by the limit.
        IF r_counts.consumer_group IS DISTINCT FROM p_group OR r_counts.changes_at <= p_at OR r_counts.has_more_unfinished THEN
            r_heads := ARRAY(
                SELECT h FROM queen._range_partitions(p_queue_id, r_range.first_id, r_range.next_id) h
                WHERE NOT r_range.finished LIMIT v_left + 1);
            r_counts := queen._count_unfinished_in(p_queue_id, p_group, r_heads[:v_left], p_at);
            r_counts.has_more_unfinished := cardinality(r_heads) > v_left;
            v_left := greatest(v_left - cardinality(r_heads), 0);
            r_counts := queen._add_uncompleted(r_counts,
                queen._partitions_with_uncompleted(p_queue_id, r_range.first_id, r_range.next_id), p_max_partitions);
            UPDATE queen.counted_ranges c SET jobs = to_jsonb(r_counts)
            WHERE c.queue_id = p_queue_id AND c.first_id = r_range.first_id;
        END IF;
        RETURN NEXT r_counts;
    END LOOP;
END $$;

/*
 * Returns the unfinished jobs of a partition: a row for each open message, and one for the next job above the cursor.
 * r_cursor is NULL if the group has none. That row stands for several jobs if a conflated delivery covers them, and behind
 * counts the later ones. at is the offset. state is pending, running, retrying or postponed, and only a retrying job has an
 * error. The function is inlined.
 *
 * Bounds:    the open messages of the cursor, and in a compacted partition the segments above it.
 */
CREATE OR REPLACE FUNCTION queen._unfinished_jobs(r_head queen.partition_head, r_cursor queen.log_consumers, p_now timestamptz)
RETURNS TABLE (at bigint, jobs bigint, behind bigint, state text, error text, failed_at timestamptz, failures integer,
    attempts integer, timed_out boolean, stalled_since timestamptz, due_at timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT job.at, job.jobs, job.behind, shown.state, CASE WHEN shown.state = 'retrying' THEN job.error END,
        coalesce(job.failed_at, job.due_at), job.failures, job.attempts, job.timed_out AND job.state = 'running',
        CASE WHEN job.state = 'running' THEN job.stalled_since END, job.due_at
    FROM (
        SELECT m."offset" AS at, 1::bigint AS jobs, 0::bigint AS behind, queen._open_state(m, p_now) AS state,
            queen._open_error(m, p_now) AS error, m.last_error_at AS failed_at, m.failures, m.attempts,
            m.lease_timed_out AS timed_out, m.stalled_since, m.due_at, m.leased_at
        FROM queen.log_open_messages m
        WHERE r_cursor.next_due IS NOT NULL AND m.partition_id = r_head.id AND m.consumer_group = r_cursor.consumer_group
          AND m."offset" >= r_head.log_start
        UNION ALL
        -- _owed counts the messages after an offset. tried.last is the last offset that this row stands for.
        SELECT next_job.at,
            queen._owed(r_head.id, r_head.log_start, r_head.head_offset, r_head.removed_frames, next_job.at - 1) - later.jobs AS jobs,
            later.jobs AS behind, judged.state, queen._cursor_error(r_cursor, next_job.at, judged.state, p_now) AS error,
            r_cursor.last_error_at AS failed_at, r_cursor.batch_retry_count AS failures,
            queen._deliveries(r_cursor, next_job.at) AS attempts, r_cursor.lease_timed_out, r_cursor.stalled_since,
            greatest(r_cursor.retry_at, r_cursor.lease_expires_at,
                CASE WHEN judged.state = 'retrying' THEN r_cursor.last_error_at END) AS due_at,
            r_cursor.lease_acquired_at AS leased_at
        FROM (SELECT greatest(r_cursor.committed + 1, r_head.log_start)) next_job (at),
            LATERAL (SELECT least(queen._last_tried(r_cursor, next_job.at), r_head.head_offset)) tried (last),
            LATERAL (
                SELECT queen._owed(r_head.id, r_head.log_start, r_head.head_offset, r_head.removed_frames, tried.last)
            ) later (jobs),
            LATERAL (SELECT queen._next_state(r_cursor, next_job.at, p_now) OFFSET 0) judged (state)
        WHERE next_job.at <= r_head.head_offset
        OFFSET 0
    ) job, LATERAL (
        SELECT CASE WHEN job.state = 'retrying' AND queen._is_postponed(job.due_at, job.leased_at, job.failed_at, p_now)
            THEN 'postponed' ELSE job.state END
    ) shown (state)
$$;

/*
 * Returns the partitions in which a group may have unfinished jobs, with its cursors.
 *
 * Bounds:    the queue's ranges, and the partitions of all queues in those that it reaches.
 */
CREATE OR REPLACE FUNCTION queen._task_partitions(p_queue_id uuid, p_group text, p_max bigint)
RETURNS TABLE (head queen.partition_head, cursor queen.log_consumers)
LANGUAGE sql STABLE AS $$
    SELECT h, (SELECT c FROM queen.log_consumers c WHERE c.partition_id = h.id AND c.consumer_group = p_group)
    FROM queen._sample_partitions(p_queue_id, p_group,
        CASE WHEN queen._has_ranges(p_queue_id) THEN queen._current_ranges(p_queue_id) ELSE '{}' END, p_max) h
    OFFSET 0
$$;

/*
 * Returns up to p_limit unfinished jobs of a group: those that wait after a failure, or else the others.
 *
 * Bounds:    _sample_size partitions, and their open messages until it has enough; as _function_names.
 */
CREATE OR REPLACE FUNCTION queen._sample_jobs(p_queue_id uuid, p_group text, p_failed boolean, p_limit integer, p_now timestamptz)
RETURNS TABLE (partition_id uuid, at bigint, state text, error text, failed_at timestamptz, failures integer, function_name text)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_has_functions boolean := queen._has_functions(p_queue_id);
BEGIN
    RETURN QUERY
    WITH job AS MATERIALIZED (
        SELECT (p.head).id, o.at, CASE WHEN o.at < j.at + j.jobs THEN j.state ELSE 'pending' END AS state, j.error, j.failed_at, j.failures
        FROM queen._task_partitions(p_queue_id, p_group, queen._sample_size()) p
        CROSS JOIN LATERAL queen._unfinished_jobs(p.head, p.cursor, p_now) j
        -- One row for each job. The first j.jobs have the state of j, and those behind them are pending.
        CROSS JOIN LATERAL (SELECT generate_series(j.at, j.at + j.jobs - 1 + CASE WHEN p_failed THEN 0 ELSE j.behind END)) o (at)
        WHERE p_failed = (j.error IS NOT NULL AND o.at < j.at + j.jobs) AND NOT queen._is_canceled((p.head).id, p_group, o.at)
        LIMIT p_limit
    ), named AS MATERIALIZED (
        SELECT jsonb_object_agg(g.id, queen._function_names(g.id, g.offsets)) AS names -- by partition, then offset
        FROM (SELECT j.id, range_agg(queen._just(j.at)) AS offsets FROM job j WHERE v_has_functions GROUP BY j.id) g
    )
    SELECT j.id, j.at, j.state, j.error, j.failed_at, j.failures, (SELECT n.names FROM named n) #>> ARRAY[j.id::text, j.at::text]
    FROM job j;
END $$;

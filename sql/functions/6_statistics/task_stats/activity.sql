-- Returns the step_seconds of the row of task_history that has a subject's totals, and not those of a step of time.
CREATE OR REPLACE FUNCTION queen._totals_step() RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 0
$$;

/*
 * Returns the steps of task_history that cover the last p_seconds, and the time up to which they have been filled.
 *
 * step is their length in seconds: the finest resolution that is kept for long enough. since is the start of the first.
 *
 * Raises:    QN400 for an invalid range.
 */
CREATE OR REPLACE FUNCTION queen._task_window(p_seconds integer, OUT step integer, OUT since timestamptz, OUT until timestamptz)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    step := (SELECT min(r.step_seconds) FROM queen._history_resolutions() r WHERE r.kept_seconds >= p_seconds);
    IF step IS NULL OR p_seconds < 1 THEN
        PERFORM queen._raise('QN400', 'seconds must be from 1 to 86400', 'seconds');
    END IF;
    since := date_bin(step * interval '1 s', clock_timestamp() - p_seconds * interval '1 s', 'epoch');
    until := least(clock_timestamp(),
        (SELECT s.prev_snapshot_at FROM queen.stats s WHERE s.stat_type = 'system' AND s.stat_key = 'global'));
END $$;

-- Returns the counts, rates and percentiles of a task or tenant in the steps that begin from p_since to before p_until.
CREATE OR REPLACE FUNCTION queen._task_activity(p_subject_id uuid, p_step integer, p_since timestamptz, p_until timestamptz) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_seconds numeric := greatest(extract(epoch FROM p_until - p_since), 1);
BEGIN
    RETURN (
        SELECT jsonb_build_object('completed', s.completed, 'retried', s.retried, 'failed', s.failed,
            'canceled', s.canceled, 'expired', s.expired, 'deleted', s.deleted,
            'completedPerSecond', round(s.completed / v_seconds, 5), 'retriedPerSecond', round(s.retried / v_seconds, 5),
            'failedPerSecond', round(s.failed / v_seconds, 5))
            || jsonb_strip_nulls(jsonb_build_object(
                'waitSeconds', CASE WHEN s.waits IS NOT NULL THEN queen._percentiles(queen._add_histograms(s.waits)) END,
                'runSeconds', CASE WHEN s.runs IS NOT NULL THEN queen._percentiles(queen._add_histograms(s.runs)) END))
        FROM (
            SELECT coalesce(sum(h.completed), 0) AS completed, coalesce(sum(h.retried), 0) AS retried,
                coalesce(sum(h.failed), 0) AS failed, coalesce(sum(h.canceled), 0) AS canceled, coalesce(sum(h.expired), 0) AS expired,
                coalesce(sum(h.deleted), 0) AS deleted, array_agg(h.waits) AS waits, array_agg(h.runs) AS runs
            FROM queen.task_history h
            WHERE h.subject_id = p_subject_id AND h.step_seconds = p_step AND h.step_at >= p_since AND h.step_at < p_until
        ) s);
END $$;

-- Counts the stored messages of a queue that are canceled for a group, among 2,000 cancellations. Only the
-- partitions in which the group has no cursor count, because elsewhere the cursor passes such messages.
CREATE OR REPLACE FUNCTION queen._count_canceled(p_queue_id uuid, p_group text) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT count(DISTINCT (x.partition_id, x."offset"))
        FROM (SELECT * FROM queen.log_cancellations y WHERE y.queue_id = p_queue_id LIMIT 2000) x
        WHERE x.consumer_group IN ('', p_group) -- an empty name cancels for all groups
          AND (SELECT true FROM queen.log_consumers c WHERE c.partition_id = x.partition_id AND c.consumer_group = p_group) IS NULL
          AND x."offset" >= (SELECT p.log_start FROM queen.log_partitions p WHERE p.id = x.partition_id));
END $$;

/*
 * Returns the tasks of a tenant, or of all for NULL, with their workers and stored counts.
 *
 * Consumers in SQL and other plain consumers do not report themselves, so a task is without a worker only if its group also
 * holds no lease and has been inactive. A server marks a group whose pops are waiting as active once a minute. A task whose
 * jobs are not due yet needs no worker.
 *
 * Bounds:    a few lookups for each task, and the tasks of each worker; for one without a worker that has at most 1,000
 *            jobs, its cancellations.
 */
CREATE OR REPLACE FUNCTION queen._task_states(p_tenant_id uuid) RETURNS TABLE (
    queue_id uuid, queue text, consumer_group text, paused boolean, workers bigint, running bigint, without_worker boolean,
    pending bigint, lag_seconds bigint, dead_letters bigint, counted_at timestamptz)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY
    SELECT task_state.id, task_state.name, task_state.consumer_group, task_state.paused, task_state.workers, task_state.running,
        -- without_worker: jobs wait, no worker reports the task, the group is inactive, and a job is due (or it has no counts yet).
        task_state.pending > 0 AND NOT task_state.paused AND task_state.workers = 0 AND task_state.leases = 0 AND (
            SELECT true FROM queen.group_activity a
            WHERE a.queue_id = task_state.id AND a.consumer_group = task_state.consumer_group
              AND a.last_active_at > now() - interval '2 minutes'
            LIMIT 1) IS NULL AND (SELECT c.due > 0 FROM queen.task_counts c WHERE c.queue_id = task_state.id) IS NOT FALSE,
        task_state.pending,
        task_state.lag_seconds * sign(task_state.pending)::integer, -- 0 if nothing is pending
        task_state.dead_letters, task_state.counted_at
    FROM (
        SELECT live.id, live.name, task.consumer_group,
            live.paused_at IS NOT NULL OR (live.has_controls AND (
                SELECT c.paused_at FROM queen._controls(live.id, task.consumer_group) c) IS NOT NULL) AS paused,
            coalesce(reports.workers, 0) AS workers, coalesce(reports.running, 0) AS running,
            coalesce(group_counts.leases, 0) AS leases,
            -- A group that is new or deleted has no stored counts, so all messages are pending. For a small task without a
            -- worker, the canceled jobs are subtracted, because no pop passes them.
            greatest(coalesce(group_counts.lag, stats.total_messages) - CASE WHEN reports.workers IS NULL
                AND coalesce(group_counts.lag, stats.total_messages) BETWEEN 1 AND 1000
                THEN queen._count_canceled(live.id, task.consumer_group) ELSE 0 END, 0) AS pending,
            queen._lag_seconds(
                CASE WHEN group_counts.lag IS NULL THEN stats.oldest_pending_at ELSE group_counts.oldest_pending_at END,
                stats.last_computed_at) AS lag_seconds,
            coalesce(stats.dead_letter_messages, 0) AS dead_letters, stats.last_computed_at AS counted_at
        FROM queen._tasks() task
        JOIN queen.queues live ON live.id = task.queue_id
        LEFT JOIN queen.stats ON stats.queue_id = live.id
        LEFT JOIN queen.group_stats group_counts
            ON group_counts.queue_id = live.id AND group_counts.consumer_group = task.consumer_group
        LEFT JOIN (
            SELECT x.tenant_id, r.queue, count(DISTINCT x.id) AS workers, sum(r.running) AS running
            FROM queen.workers x, jsonb_to_recordset(x.tasks) r (queue text, running integer)
            WHERE x.reported_at > now() - queen._worker_timeout() AND (p_tenant_id IS NULL OR x.tenant_id = p_tenant_id)
            GROUP BY x.tenant_id, r.queue
        ) reports ON reports.tenant_id = task.tenant_id AND reports.queue = task.queue
        WHERE p_tenant_id IS NULL OR task.tenant_id = p_tenant_id
        OFFSET 0
    ) task_state;
END $$;

/*
 * Returns the steps of task_history that cover the last p_seconds, and the time up to which they have been filled.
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
        WHERE x.consumer_group IN ('', p_group)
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
 * Bounds:    a few lookups for each task, and the tasks of each worker; as _count_canceled for one without a worker.
 */
CREATE OR REPLACE FUNCTION queen._task_states(p_tenant_id uuid) RETURNS TABLE (
    queue_id uuid, queue text, consumer_group text, paused boolean, workers bigint, running bigint, without_worker boolean,
    pending bigint, lag_seconds bigint, dead_letters bigint, counted_at timestamptz)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY
    SELECT t.id, t.name, t.consumer_group, t.paused, t.workers, t.running,
        t.pending > 0 AND NOT t.paused AND t.workers = 0 AND t.leases = 0 AND (
            SELECT true FROM queen.group_activity a
            WHERE a.queue_id = t.id AND a.consumer_group = t.consumer_group AND a.last_active_at > now() - interval '2 minutes'
            LIMIT 1) IS NULL AND (SELECT c.due > 0 FROM queen.task_counts c WHERE c.queue_id = t.id) IS NOT FALSE,
        t.pending, t.lag_seconds * sign(t.pending)::integer, t.dead_letters, t.counted_at
    FROM (
        SELECT q.id, q.name, d.consumer_group,
            q.paused_at IS NOT NULL OR q.has_controls AND (
                SELECT c.paused_at FROM queen._controls(q.id, d.consumer_group) c) IS NOT NULL AS paused,
            coalesce(w.workers, 0) AS workers, coalesce(w.running, 0) AS running, coalesce(g.leases, 0) AS leases,
            -- A group that is new or deleted has no stored counts.
            greatest(coalesce(g.lag, s.total_messages) - CASE WHEN w.workers IS NULL
                AND coalesce(g.lag, s.total_messages) BETWEEN 1 AND 1000
                THEN queen._count_canceled(q.id, d.consumer_group) ELSE 0 END, 0) AS pending,
            queen._lag_seconds(CASE WHEN g.lag IS NULL THEN s.oldest_pending_at ELSE g.oldest_pending_at END,
                s.last_computed_at) AS lag_seconds,
            coalesce(s.dead_letter_messages, 0) AS dead_letters, s.last_computed_at AS counted_at
        FROM queen._tasks() d
        JOIN queen.queues q ON q.id = d.queue_id
        LEFT JOIN queen.stats s ON s.queue_id = q.id
        LEFT JOIN queen.group_stats g ON g.queue_id = q.id AND g.consumer_group = d.consumer_group
        LEFT JOIN (
            SELECT x.tenant_id, r.queue, count(DISTINCT x.id) AS workers, sum(r.running) AS running
            FROM queen.workers x, jsonb_to_recordset(x.tasks) r (queue text, running integer)
            WHERE x.reported_at > now() - queen._worker_timeout() AND (p_tenant_id IS NULL OR x.tenant_id = p_tenant_id)
            GROUP BY x.tenant_id, r.queue
        ) w ON w.tenant_id = d.tenant_id AND w.queue = d.queue
        WHERE p_tenant_id IS NULL OR d.tenant_id = p_tenant_id
        OFFSET 0
    ) t;
END $$;

/*
 * Defines the retention policy; the retention steps only apply the cutoffs returned here. No stored value causes an
 * error: a negative age or limit disables its rule, and a queue whose sink checkpoint is missing or invalid falls
 * back to retentionSinkHoldMaxSeconds. completedRetentionSeconds waits for _returning_groups.
 *
 * Isolation: READ COMMITTED.
 * Bounds:    one row per queue and as _sink_hold. With groupIdleSeconds, also the queue's
 *            groups, and its cursors if an idle group may hold a long lease.
 * Raises:    QN400 if p_queue_ids is not a one-dimensional array starting at 1.
 */
CREATE OR REPLACE FUNCTION queen.log_retention_cutoffs_v1(
    p_queue_ids uuid[] DEFAULT NULL,
    p_now timestamptz DEFAULT NULL
) RETURNS SETOF queen.retention_cutoff_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_now timestamptz := coalesce(p_now, clock_timestamp());
BEGIN
    IF NOT queen._is_list(p_queue_ids) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_queue_ids');
    END IF;
    RETURN QUERY
    SELECT q.tenant_id, q.id, q.name,
        CASE WHEN w.deletes AND q.retention_seconds > 0
             THEN least(v_now - make_interval(secs => q.retention_seconds), h.hold_before) END,
        CASE WHEN w.deletes AND q.completed_retention_seconds > 0
                  AND (SELECT true FROM queen._returning_groups(q.id, v_now) LIMIT 1) IS NULL
             THEN least(v_now - make_interval(secs => q.completed_retention_seconds), h.hold_before) END,
        CASE WHEN q.max_wait_time_seconds > 0
             THEN least(v_now - make_interval(secs => q.max_wait_time_seconds), h.archive_before) END,
        v_now - make_interval(secs => greatest(q.dedup_window_seconds, q.completed_retention_seconds, 900)),
        CASE WHEN w.deletes AND q.retention_bytes > 0 THEN q.retention_bytes END,
        CASE WHEN w.deletes AND q.retention_messages > 0 THEN q.retention_messages END,
        i.idle_before,
        CASE WHEN i.idle_before IS NOT NULL AND w.deletes AND q.completed_retention_seconds > 0
             THEN queen._idle_groups(q.id, i.idle_before, v_now) END,
        h.hold_before,
        CASE WHEN h.hold_before IS NULL THEN '' WHEN h.hold_before = h.pointer_before THEN 'pointer' ELSE 'cap' END,
        v_now, h.archive_before
    FROM (
        -- With two branches, even a generic plan reads only the given queues.
        SELECT * FROM queen.queues x WHERE p_queue_ids IS NULL
        UNION ALL
        (SELECT * FROM queen.queues x WHERE x.id = ANY (p_queue_ids) OFFSET 0)
    ) q
    CROSS JOIN LATERAL (
        SELECT q.retention_enabled AND q.cleanup_policy LIKE '%delete%' AS deletes
    ) w
    LEFT JOIN LATERAL queen._sink_hold(q::queen.queues, v_now) h ON true
    CROSS JOIN LATERAL (
        SELECT CASE WHEN q.group_idle_seconds > 0 THEN v_now
            - make_interval(secs => q.group_idle_seconds) END AS idle_before
    ) i
    WHERE (q.tenant_id = (SELECT queen._current_tenant())
           OR (SELECT queen._sees_all_tenants() OR queen._current_tenant() = '00000000-0000-0000-0000-000000000001'))
      AND q.deleted_at IS NULL;
END $$;
COMMENT ON FUNCTION queen.log_retention_cutoffs_v1(uuid[], timestamptz) IS
'Returns the current retention cutoffs, size limits and idle groups of each queue. p_queue_ids restricts the result. '
'All cutoffs are relative to the same instant; null means that a rule is disabled.';

/*
 * Defines the retention policy; the retention steps only apply the cutoffs returned here. No stored value causes an
 * error: a negative age or limit disables its rule, and a queue whose sink checkpoint is missing or invalid falls
 * back to retentionSinkHoldMaxSeconds. completedRetentionSeconds is off while the queue expects groups back from a
 * deleted queue of its name (_returning_groups).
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
    SELECT live.tenant_id, live.id, live.name,
        CASE WHEN policy.deletes AND live.retention_seconds > 0
             THEN least(v_now - make_interval(secs => live.retention_seconds), sink.hold_before) END AS age_before,
        CASE WHEN policy.deletes AND live.completed_retention_seconds > 0
                  AND (SELECT true FROM queen._returning_groups(live.id, v_now) LIMIT 1) IS NULL
             THEN least(v_now - make_interval(secs => live.completed_retention_seconds), sink.hold_before) END AS completed_before,
        CASE WHEN live.max_wait_time_seconds > 0
             THEN least(v_now - make_interval(secs => live.max_wait_time_seconds), sink.archive_before) END AS evict_before,
        v_now - make_interval(secs => greatest(live.dedup_window_seconds, live.completed_retention_seconds, 900)) AS hashes_before,
        CASE WHEN policy.deletes AND live.retention_bytes > 0 THEN live.retention_bytes END AS max_bytes,
        CASE WHEN policy.deletes AND live.retention_messages > 0 THEN live.retention_messages END AS max_messages,
        idle.idle_before,
        CASE WHEN idle.idle_before IS NOT NULL AND policy.deletes AND live.completed_retention_seconds > 0
             THEN queen._idle_groups(live.id, idle.idle_before, v_now) END AS idle_groups,
        sink.hold_before,
        CASE WHEN sink.hold_before IS NULL THEN '' WHEN sink.hold_before = sink.pointer_before THEN 'pointer' ELSE 'cap' END AS hold,
        v_now AS at, sink.archive_before
    FROM (
        -- With two branches, even a generic plan reads only the given queues.
        SELECT * FROM queen.queues x WHERE p_queue_ids IS NULL
        UNION ALL
        (SELECT * FROM queen.queues x WHERE x.id = ANY (p_queue_ids) OFFSET 0)
    ) live
    CROSS JOIN LATERAL (
        SELECT live.retention_enabled AND live.cleanup_policy LIKE '%delete%' AS deletes
    ) policy
    LEFT JOIN LATERAL queen._sink_hold(live::queen.queues, v_now) sink ON true
    CROSS JOIN LATERAL (
        SELECT CASE WHEN live.group_idle_seconds > 0 THEN v_now
            - make_interval(secs => live.group_idle_seconds) END AS idle_before
    ) idle
    -- A session of the default tenant (the id that ends in 1) maintains the queues of all tenants.
    WHERE (live.tenant_id = (SELECT queen._current_tenant())
           OR (SELECT queen._sees_all_tenants() OR queen._current_tenant() = '00000000-0000-0000-0000-000000000001'))
      AND live.deleted_at IS NULL;
END $$;
COMMENT ON FUNCTION queen.log_retention_cutoffs_v1(uuid[], timestamptz) IS
'Returns the current retention cutoffs, size limits and idle groups of each queue. p_queue_ids restricts the result. '
'All cutoffs are relative to the same instant; null means that a rule is disabled.';

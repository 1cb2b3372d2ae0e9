/*
 * Counts all queues, or those that _choose_due_queues finds due, into queen.stats and aggregates them.
 * log_refresh_retained_bytes_v1 maintains the sizes.
 *
 * Locks:     the task's advisory lock (waits only with p_wait), ranges, then stats rows in queue id order. Takes no
 *            queue lock, so it does not conflict with deleting or configuring a queue.
 * Isolation: READ COMMITTED only: rows must be read after their locks.
 * Bounds:    partitions x groups of the counted queues, without scanning segments, and with p_due_only without
 *            their finished ranges; writes one row per queue and label. Also as _fold_attempts and
 *            _store_task_counts.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 at another isolation level; 55P03 if a
 *            lock is held for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.log_refresh_all_stats_v1(
    p_wait boolean DEFAULT false,
    p_due_only boolean DEFAULT false
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_custom_plan
SET work_mem = '64MB'
SET enable_seqscan = on AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_busy boolean := false;
    v_at timestamptz;
    v_updated integer := 0;
    v_changed integer := 0;
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._require_read_committed();
    IF p_wait THEN
        PERFORM pg_advisory_xact_lock(queen._lock_id('stats'));
    ELSE
        v_busy := NOT pg_try_advisory_xact_lock(queen._lock_id('stats'));
    END IF;
    -- With few queues, planning would be most of the work. With many, only a custom plan hashes the arrays of their ids.
    -- A plan that is kept must use indexes, because the other tables can grow.
    IF NOT EXISTS (SELECT FROM queen.queues OFFSET 100) AND NOT EXISTS (SELECT FROM queen.stats OFFSET 400) THEN
        PERFORM set_config('plan_cache_mode', 'force_generic_plan', true), set_config('enable_seqscan', 'off', true);
    END IF;
    v_at := clock_timestamp();
    IF NOT v_busy AND (p_due_only IS NOT TRUE OR NOT queen._refresh_is_early(v_at)) THEN
        PERFORM queen._fold_attempts(v_at);
        SELECT s.updated, s.changed INTO v_updated, v_changed
        FROM queen._store_queue_stats(p_due_only IS NOT TRUE, v_at) s;
        PERFORM queen._store_task_counts(v_at);
        PERFORM queen._count_endings(v_at);
        PERFORM queen._roll_up_stats(v_updated > 0 OR p_due_only IS NOT TRUE, v_at);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN (
        SELECT json_strip_nulls(json_build_object(
            'engine', 'segments',
            'queuesUpdated', v_updated,
            'queuesChanged', v_changed,
            'segPartitions', coalesce(sum(s.child_count) FILTER (WHERE s.stat_type = 'system'), 0),
            'namespaces', json_build_object('namespacesUpdated', count(*) FILTER (WHERE s.stat_type = 'namespace')),
            'tasks', json_build_object('tasksUpdated', count(*) FILTER (WHERE s.stat_type = 'task')),
            'system', json_build_object('systemUpdated', count(*) FILTER (WHERE s.stat_type = 'system')),
            'refreshedAt', queen._utc_ms(v_at),
            'busy', nullif(v_busy, false)))
        FROM queen.stats s
        WHERE s.stat_type IN ('namespace', 'task', 'system') AND s.prev_snapshot_at = v_at);
END $$;
COMMENT ON FUNCTION queen.log_refresh_all_stats_v1(boolean, boolean) IS
'Recounts all queues and stores the statistics. If another refresh is running, returns busy without doing anything, '
'or waits if p_wait is true. With p_due_only, as in the periodic refresh, it skips unchanged queues and counts large '
'ones less often.';

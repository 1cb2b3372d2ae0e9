/*
 * Returns the steps of one series of queen.stats_history. The last three arguments are its current backlog.
 *
 * Bounds:    about 120 steps.
 */
CREATE OR REPLACE FUNCTION queen._history_points(
    p_type text,
    p_key text,
    p_step integer,
    p_pending bigint,
    p_dead_letters bigint,
    p_oldest timestamptz
) RETURNS TABLE (at timestamptz, pushed numeric, consumed numeric, pending bigint, dead_letters bigint, lag numeric)
LANGUAGE sql STABLE AS $$
    WITH change AS MATERIALIZED (
        SELECT h.step_at, h.pushed, h.consumed, h.pending_before, h.dead_letters_before, h.oldest_pending_before
        FROM queen.stats_history h
        WHERE h.stat_type = p_type AND h.stat_key = p_key AND h.step_seconds = p_step
        UNION ALL
        -- The current backlog acts as a change after all steps.
        SELECT 'infinity' AS step_at, 0 AS pushed, 0 AS consumed, p_pending, p_dead_letters, p_oldest
    )
    SELECT t.counted_at, round((coalesce(c.pushed, 0) / t.seconds)::numeric, 3),
        round((coalesce(c.consumed, 0) / t.seconds)::numeric, 3), coalesce(n.pending_before, 0),
        coalesce(n.dead_letters_before, 0),
        floor(greatest(extract(epoch FROM t.counted_at - queen._clamp_time(n.oldest_pending_before)), 0))
    -- The system has a row for every step. Another series has one only for the steps in which it changed.
    FROM queen.stats_history t
    LEFT JOIN change c ON c.step_at = t.step_at
    -- The backlog at the end of a step is the backlog before the next change.
    CROSS JOIN LATERAL (SELECT * FROM change x WHERE x.step_at > t.step_at ORDER BY x.step_at LIMIT 1) n
    WHERE t.stat_type = 'system' AND t.stat_key = 'global' AND t.step_seconds = p_step
$$;

/*
 * Builds the response of GET /api/v1/stats/history.
 *
 * Bounds:    about 120 steps, and one row for each task.
 * Raises:    QN400 for an invalid range, or a group without a queue; QN404 for an unknown queue.
 */
CREATE OR REPLACE FUNCTION queen.get_stats_history_v1(
    p_queue text DEFAULT NULL,
    p_seconds integer DEFAULT 900,
    p_tenant_id uuid DEFAULT NULL,
    p_consumer_group text DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_type text := 'tenant';
    v_key text := v_tenant::text;
    v_step integer := (SELECT min(r.step_seconds) FROM queen._history_resolutions() r WHERE r.kept_seconds >= p_seconds);
    r_now queen.stats;
    r_group queen.group_stats;
BEGIN
    IF v_step IS NULL OR p_seconds < 1 THEN
        PERFORM queen._raise('QN400', 'seconds must be from 1 to 86400', 'seconds');
    ELSIF p_queue IS NOT NULL THEN
        v_type := 'queue';
        v_key := (queen._find_queue(p_queue, v_tenant)).id::text;
    ELSIF p_consumer_group IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'consumerGroup requires a queue', 'consumerGroup');
    END IF;
    SELECT s.* INTO r_now FROM queen.stats s WHERE s.stat_type = v_type AND s.stat_key = v_key;
    SELECT g.* INTO r_group FROM queen.group_stats g
    WHERE g.queue_id = r_now.queue_id AND g.consumer_group = p_consumer_group;
    -- The stored counts include a task's canceled and expired jobs until a pop passes them. The history leaves them out. For a
    -- group that runs no task, the subquery is NULL and its lag stays as it is.
    r_now.pending_messages := r_now.pending_messages - (
        SELECT coalesce(sum(u.jobs), 0) FROM queen._unpassed_jobs() u
        WHERE u.tenant_id = v_tenant AND (p_queue IS NULL OR u.queue_id = r_now.queue_id));
    r_group.lag := r_group.lag - greatest(r_group.lag - (
        SELECT queen._sum_unfinished(k) FROM queen.task_counts k
        WHERE k.queue_id = r_now.queue_id AND k.consumer_group = p_consumer_group), 0);
    RETURN (
        WITH of_group AS MATERIALIZED (
            SELECT * FROM queen._history_points('group', queen._group_history_key(r_now.queue_id, p_consumer_group),
                v_step, r_group.lag, 0, r_group.oldest_pending_at)
            WHERE p_consumer_group IS NOT NULL
        )
        SELECT json_build_object('stepSeconds', v_step, 'points', coalesce(json_agg(json_build_object(
            'at', queen._utc_ms(p.at),
            'pushedPerSecond', p.pushed,
            'consumedPerSecond', coalesce(g.consumed, p.consumed),
            'pending', coalesce(g.pending, p.pending),
            'deadLetters', p.dead_letters,
            'lagSeconds', coalesce(g.lag, p.lag))
            ORDER BY p.at), '[]'))
        FROM queen._history_points(v_type, v_key, v_step, r_now.pending_messages, r_now.dead_letter_messages,
            r_now.oldest_pending_at) p
        LEFT JOIN of_group g ON g.at = p.at
        WHERE p.at > statement_timestamp() - p_seconds * interval '1 s'
          AND (p_consumer_group IS NULL OR r_group.lag IS NOT NULL)
          -- The traffic of later steps is not known yet.
          AND (r_now.outdated IS NOT TRUE OR p.at <= r_now.last_computed_at));
END $$;
COMMENT ON FUNCTION queen.get_stats_history_v1(text, integer, uuid, text) IS
'Returns the push rate, consumption rate and backlog of a queue, or of all the tenant''s queues, for the last '
'p_seconds (at most one day). Includes traffic through SQL. With p_consumer_group, the consumption and backlog are '
'those of that group on the queue; a group that has not been counted has no points.';

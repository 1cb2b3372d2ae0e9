/*
 * Builds the response of GET /api/v1/stats/history.
 *
 * Bounds:    about 120 steps.
 * Raises:    QN400 for an invalid range; QN404 for an unknown queue.
 */
CREATE OR REPLACE FUNCTION queen.get_stats_history_v1(
    p_queue text DEFAULT NULL,
    p_seconds integer DEFAULT 900,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET jit = off AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_type text := 'tenant';
    v_key text := v_tenant::text;
    v_step integer := (SELECT min(r.step_seconds) FROM queen._history_steps() r WHERE r.kept_seconds >= p_seconds);
    r_now queen.stats;
BEGIN
    IF v_step IS NULL OR p_seconds < 1 THEN
        PERFORM queen._raise('QN400', 'seconds must be from 1 to 86400', 'seconds');
    ELSIF p_queue IS NOT NULL THEN
        v_type := 'queue';
        v_key := (queen._find_queue(p_queue, v_tenant)).id::text;
    END IF;
    SELECT s.* INTO r_now FROM queen.stats s WHERE s.stat_type = v_type AND s.stat_key = v_key;
    RETURN (
        WITH change AS MATERIALIZED (
            SELECT h.step_at, h.pushed, h.consumed, h.pending_before, h.dead_letters_before, h.oldest_pending_before
            FROM queen.stats_history h
            WHERE h.stat_type = v_type AND h.stat_key = v_key AND h.step_seconds = v_step
            UNION ALL
            SELECT 'infinity', 0, 0, r_now.pending_messages, r_now.dead_letter_messages, r_now.oldest_pending_at
        )
        SELECT json_build_object('stepSeconds', v_step, 'points', coalesce(json_agg(json_build_object(
            'at', queen._utc_ms(t.counted_at),
            'pushedPerSecond', round((coalesce(c.pushed, 0) / t.seconds)::numeric, 3),
            'consumedPerSecond', round((coalesce(c.consumed, 0) / t.seconds)::numeric, 3),
            'pending', coalesce(n.pending_before, 0),
            'deadLetters', coalesce(n.dead_letters_before, 0),
            'lagSeconds', floor(greatest(
                extract(epoch FROM t.counted_at - queen._clamp_time(n.oldest_pending_before)), 0)))
            ORDER BY t.step_at), '[]'))
        FROM queen.stats_history t
        LEFT JOIN change c ON c.step_at = t.step_at
        -- The backlog at the end of a step is the backlog before the next change.
        CROSS JOIN LATERAL (SELECT * FROM change x WHERE x.step_at > t.step_at ORDER BY x.step_at LIMIT 1) n
        WHERE t.stat_type = 'system' AND t.stat_key = 'global' AND t.step_seconds = v_step
          AND t.counted_at > statement_timestamp() - p_seconds * interval '1 s'
          -- The traffic of later steps is not known yet.
          AND (r_now.outdated IS NOT TRUE OR t.counted_at <= r_now.last_computed_at));
END $$;
COMMENT ON FUNCTION queen.get_stats_history_v1(text, integer, uuid) IS
'Returns the push rate, consumption rate and backlog of a queue, or of all the tenant''s queues, for the last '
'p_seconds (at most one day). Includes traffic through SQL.';
REVOKE ALL ON FUNCTION queen.get_stats_history_v1(text, integer, uuid) FROM PUBLIC;

/*
 * Defines the state of a consumer group on a queue, from its counts at time p_at. The views, the routes, the doctor,
 * the command line and the console all show this value. The first state that applies is returned. The state that is
 * most urgent has the lowest rank. needs_attention makes the doctor report the group.
 *
 * To add a state, add a row here and to the table in docs/reference/counts.md. Returns one row, and is inlined.
 */
CREATE OR REPLACE FUNCTION queen._group_state(r_group queen.group_stats, p_at timestamptz)
RETURNS TABLE (state text, rank integer, needs_attention boolean)
LANGUAGE sql STABLE AS $$
    SELECT s.state, s.rank, s.needs_attention
    FROM (
        SELECT CASE WHEN queen._has_controls(r_group.queue_id, r_group.consumer_group)
            THEN queen._restriction(r_group.queue_id, r_group.consumer_group) END AS restriction,
            CASE WHEN r_group.stuck_partitions > 0 OR queen._lag_seconds(r_group.oldest_pending_at, p_at) > 300
                THEN queen._is_healthy_task(r_group.queue_id, r_group.consumer_group) END AS is_healthy_task
        OFFSET 0
    ) r
    -- The columns are precedence, rank, state, needs_attention and applies. A group lags after five minutes.
    CROSS JOIN LATERAL (VALUES
        (1, 3, 'paused', false, r.restriction = 'paused'),
        (2, 1, 'stuck', true, r_group.stuck_partitions > 0),
        (3, 4, 'limited', false, r.restriction = 'limited' AND r_group.lag > 0),
        (4, 2, 'lagging', true, queen._lag_seconds(r_group.oldest_pending_at, p_at) > 300),
        (5, 5, 'behind', false, r_group.lag > 0),
        (6, 6, 'up_to_date', false, true)
    ) s (precedence, rank, state, needs_attention, applies)
    WHERE s.applies AND NOT (s.needs_attention AND r.is_healthy_task)
    ORDER BY s.precedence
    LIMIT 1
$$;

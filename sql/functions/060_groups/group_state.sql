/*
 * Defines the state of a consumer group on a queue, from its counts at time p_at. The views, the routes, the doctor,
 * the command line and the console all show this value. The first state that applies is returned, and rank is its place
 * in the list, so the worst state has the lowest rank. needs_attention makes the doctor report the group.
 *
 * To add a state, add a row here and to the table in docs/monitoring.md. Returns one row, and is inlined.
 */
CREATE OR REPLACE FUNCTION queen._group_state(r_group queen.group_stats, p_at timestamptz)
RETURNS TABLE (state text, rank integer, needs_attention boolean)
LANGUAGE sql STABLE AS $$
    SELECT s.state, s.rank, s.needs_attention
    FROM (VALUES
        (1, 'stuck', true, r_group.stuck_partitions > 0),
        (2, 'lagging', true, queen._lag_seconds(r_group.oldest_pending_at, p_at) > 300),
        (3, 'behind', false, r_group.lag > 0),
        (4, 'up_to_date', false, true)
    ) s (rank, state, needs_attention, applies)
    WHERE s.applies
    ORDER BY s.rank
    LIMIT 1
$$;
REVOKE ALL ON FUNCTION queen._group_state(queen.group_stats, timestamptz) FROM PUBLIC;

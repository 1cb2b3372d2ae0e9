/*
 * Builds the response of GET /api/v1/resources/timers.
 *
 * Bounds:    p_limit queues, and 10001 timers of each.
 * Raises:    QN400 for an invalid limit or cursor.
 */
CREATE OR REPLACE FUNCTION queen.list_timer_queues_v1(
    p_limit integer DEFAULT 100,
    p_after text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_max constant integer := 10000;
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_after record := queen._parse_page('name', '{name}', p_limit, p_after);
BEGIN
    RETURN (
        -- Each name takes one index lookup, however many timers the queue before it has.
        WITH RECURSIVE names (queue, n) AS (
            SELECT coalesce(r_after.name, '') COLLATE "C", 0 -- row 0 is only the starting point
            UNION ALL
            SELECT t.queue, listed.n + 1
            FROM names listed
            CROSS JOIN LATERAL (
                SELECT x.queue FROM queen.log_timers x
                WHERE x.tenant_id = v_tenant AND x.queue > listed.queue
                ORDER BY x.queue
                LIMIT 1
            ) t
            WHERE listed.n <= p_limit
        )
        SELECT queen._page_document('queues',
            array_agg(json_build_object(
                'queue', listed.queue,
                'timers', least(counts.timers, v_max),
                'capped', counts.timers > v_max,
                'failing', CASE WHEN counts.timers <= v_max THEN counts.failing END,
                'nextDeliverAt', CASE WHEN counts.timers <= v_max THEN queen._utc_ms(counts.next_at) END) ORDER BY listed.n),
            array_agg(queen._page_cursor('name', 0, listed.queue, '') ORDER BY listed.n),
            p_limit)
        FROM names listed
        CROSS JOIN LATERAL (
            SELECT count(*) AS timers, count(*) FILTER (WHERE t.attempts > 0) AS failing, min(t.deliver_at) AS next_at
            FROM (
                SELECT x.attempts, x.deliver_at FROM queen.log_timers x
                WHERE x.tenant_id = v_tenant AND x.queue = listed.queue
                LIMIT v_max + 1
            ) t
        ) counts
        WHERE listed.n > 0);
END $$;
COMMENT ON FUNCTION queen.list_timer_queues_v1(integer, text, uuid) IS
'Returns a page of the queues that have pending timers, by name, and counts up to 10000 timers of each. The queues need '
'not exist. Pass the result''s next as p_after to continue.';

/*
 * Builds the response of GET /api/v1/resources/queues/{queue}/pins. As in retention, idle groups delay nothing unless
 * all groups are idle.
 *
 * Bounds:    the queue's groups.
 * Raises:    QN400 for an invalid limit or cursor; QN404 for an unknown queue.
 */
CREATE OR REPLACE FUNCTION queen.list_group_pins_v1(
    p_queue text,
    p_limit integer DEFAULT 100,
    p_after text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET jit = off AS $$
DECLARE
    r_queue queen.queues := queen._find_queue(p_queue, queen._tenant(p_tenant_id));
    r_after record := queen._parse_page('age', '{age}', p_limit, p_after);
    v_idle text[] := '{}';
BEGIN
    IF r_queue.group_idle_seconds > 0 THEN
        v_idle := queen._idle_groups(r_queue.id, clock_timestamp() - make_interval(secs => r_queue.group_idle_seconds),
            clock_timestamp());
    END IF;
    RETURN (
        WITH counted AS (
            SELECT s.*, queen._time_rank(s.oldest_pending_at) AS rank,
                bool_and(s.consumer_group = ANY (v_idle)) OVER () AS all_idle
            FROM queen.group_stats s
            WHERE s.queue_id = r_queue.id
              AND (NOT s.registered OR s.consumer_group IN (
                  SELECT m.consumer_group FROM queen.consumer_groups_metadata m WHERE m.queue_id = r_queue.id))
        )
        SELECT queen._page_document('pins',
            array_agg(json_build_object(
                'consumerGroup', g.consumer_group,
                'partitions', g.lagging_partitions,
                'messages', g.lag,
                'pinnedSince', queen._utc_ms(g.oldest_pending_at),
                'lastActiveAt', queen._utc_ms((
                    SELECT max(a.last_active_at) FROM queen.group_activity a
                    WHERE a.queue_id = g.queue_id AND a.consumer_group = g.consumer_group)),
                'holdsBack', r_queue.retention_enabled AND r_queue.completed_retention_seconds > 0
                    AND r_queue.cleanup_policy <> 'compact' AND (g.all_idle OR g.consumer_group <> ALL (v_idle)),
                'countedAt', (
                    SELECT queen._utc_ms(s.last_computed_at) FROM queen.stats s WHERE s.queue_id = g.queue_id))
                ORDER BY g.rank, g.consumer_group),
            array_agg(queen._page_cursor('age', g.rank, g.consumer_group, '') ORDER BY g.rank, g.consumer_group),
            p_limit)
        FROM (
            SELECT * FROM counted c
            WHERE c.lag > 0
              AND (p_after IS NULL OR (c.rank, c.consumer_group) > (r_after.rank, r_after.name))
            ORDER BY c.rank, c.consumer_group
            LIMIT p_limit + 1
        ) g);
END $$;
COMMENT ON FUNCTION queen.list_group_pins_v1(text, integer, text, uuid) IS
'Returns a page of the groups that had unread messages at the last statistics refresh, and whether each delays '
'completedRetentionSeconds. partition_pins has the current state of each partition.';
REVOKE ALL ON FUNCTION queen.list_group_pins_v1(text, integer, text, uuid) FROM PUBLIC;

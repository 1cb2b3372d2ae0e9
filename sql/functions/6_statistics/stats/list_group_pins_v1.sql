/*
 * Builds the response of GET /api/v1/resources/queues/{queue}/pins.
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
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_queue queen.queues := queen._find_queue(p_queue, queen._tenant(p_tenant_id));
    r_after record := queen._parse_page('age', '{age}', p_limit, p_after);
BEGIN
    RETURN (
        SELECT queen._page_document('pins',
            array_agg(json_build_object(
                'consumerGroup', g.consumer_group,
                'partitions', g.partitions,
                'messages', g.messages,
                'pinnedSince', queen._utc_ms(g.since),
                'lastActiveAt', queen._utc_ms((
                    SELECT max(a.last_active_at) FROM queen.group_activity a
                    WHERE a.queue_id = r_queue.id AND a.consumer_group = g.consumer_group)),
                'holdsBack', g.holds_back,
                'countedAt', (
                    SELECT queen._utc_ms(s.last_computed_at) FROM queen.stats s WHERE s.queue_id = r_queue.id))
                ORDER BY g.rank, g.consumer_group),
            array_agg(queen._page_cursor('age', g.rank, g.consumer_group, '') ORDER BY g.rank, g.consumer_group),
            p_limit)
        FROM (
            SELECT * FROM (
                SELECT h.consumer_group COLLATE "C", h.partitions, h.messages, h.since, h.holds_back,
                    queen._time_rank(h.since) AS rank
                FROM queen._group_holds(ARRAY[r_queue], p_current => false) h
            ) c
            WHERE p_after IS NULL OR (c.rank, c.consumer_group) > (r_after.rank, r_after.name)
            ORDER BY c.rank, c.consumer_group
            LIMIT p_limit + 1
        ) g);
END $$;
COMMENT ON FUNCTION queen.list_group_pins_v1(text, integer, text, uuid) IS
'Returns a page of the groups that had unread messages at the last statistics refresh, and whether each delays '
'completedRetentionSeconds. partition_pins has the current state of each partition.';

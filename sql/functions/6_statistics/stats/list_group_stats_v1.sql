/*
 * Builds the response of GET /api/v1/stats/groups.
 *
 * Bounds:    one row per group and queue.
 * Raises:    QN400 for an invalid sort order, limit or cursor.
 */
CREATE OR REPLACE FUNCTION queen.list_group_stats_v1(
    p_queue text DEFAULT NULL,
    p_consumer_group text DEFAULT NULL,
    p_search text DEFAULT NULL,
    p_sort text DEFAULT 'name',
    p_limit integer DEFAULT 100,
    p_after text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_after record := queen._parse_page(p_sort, '{name,state,pending,lag,age}', p_limit, p_after);
BEGIN
    RETURN (
        WITH matching AS (
            SELECT groups.*, queue.name AS queue, queue_stats.last_computed_at AS counted_at, status.state, backlog.pending,
                coalesce(CASE
                    WHEN p_sort IN ('pending', 'lag') THEN -backlog.pending
                    WHEN p_sort = 'age' THEN queen._time_rank(groups.oldest_pending_at)
                    -- Within a state, the longest lag comes first: the state's rank is multiplied by 10^17, and the time in
                    -- milliseconds, at most 10^16, is added.
                    WHEN p_sort = 'state' THEN status.rank * 100000000000000000
                        + least(queen._time_rank(groups.oldest_pending_at) / 1000, 10000000000000000) END, 0) AS rank
            -- The counted groups, and those subscribed to a whole queue. One that has not been counted yet has a NULL lag.
            FROM ((SELECT x.*, x AS counts FROM queen.group_stats x) s FULL JOIN (
                SELECT m.queue_id, m.consumer_group, m.subscription_mode FROM queen.consumer_groups_metadata m
                WHERE m.partition_name = '' AND m.namespace = '' AND m.task = ''
            ) r USING (queue_id, consumer_group)) groups
            JOIN queen.queues queue ON queue.id = groups.queue_id
            LEFT JOIN queen.stats queue_stats ON queue_stats.queue_id = groups.queue_id
            LEFT JOIN queen.task_counts jobs ON jobs.queue_id = groups.queue_id AND jobs.consumer_group = groups.consumer_group
            -- For the group of a task, this leaves out the canceled and expired jobs that no pop has passed.
            CROSS JOIN LATERAL (SELECT least(coalesce(groups.lag, 0), queen._sum_unfinished(jobs))) backlog (pending)
            CROSS JOIN LATERAL queen._group_state(groups.counts, queue_stats.last_computed_at) status
            WHERE queue.tenant_id = v_tenant AND queue.deleted_at IS NULL AND (p_queue IS NULL OR queue.name = p_queue)
              AND (groups.subscription_mode IS NOT NULL OR NOT groups.registered) -- not deleted since the refresh
              AND (p_consumer_group IS NULL OR groups.consumer_group = p_consumer_group)
              AND (p_search IS NULL OR strpos(lower(groups.consumer_group COLLATE "default"), lower(p_search)) > 0
                  OR strpos(lower(queue.name COLLATE "default"), lower(p_search)) > 0)
        )
        SELECT queen._page_document('groups',
            array_agg(json_build_object(
                'queue', page.queue,
                'consumerGroup', page.consumer_group,
                'countedAt', CASE WHEN page.lag IS NOT NULL THEN queen._utc_ms(page.counted_at) END,
                'lag', page.pending,
                'oldestPendingAt', queen._utc_ms(page.oldest_pending_at),
                'partitions', coalesce(page.partitions, 0),
                'laggingPartitions', coalesce(page.lagging_partitions, 0),
                'stuckPartitions', coalesce(page.stuck_partitions, 0),
                'leases', coalesce(page.leases, 0),
                'consumedPerSecond', round(coalesce(page.consumed_per_second, 0)::numeric, 3),
                'lastActiveAt', queen._utc_ms((
                    SELECT max(a.last_active_at) FROM queen.group_activity a
                    WHERE a.queue_id = page.queue_id AND a.consumer_group = page.consumer_group)),
                'subscriptionMode', page.subscription_mode,
                'groupState', CASE WHEN page.lag IS NOT NULL THEN page.state END,
                'controls', queen._controls_if_any(page.queue_id, page.consumer_group),
                'pending', page.pending,
                'lagSeconds', queen._lag_seconds(page.oldest_pending_at, page.counted_at))
                ORDER BY page.rank, page.consumer_group, page.queue),
            array_agg(queen._page_cursor(p_sort, page.rank, page.consumer_group, page.queue)
                ORDER BY page.rank, page.consumer_group, page.queue),
            p_limit, (SELECT count(*) FROM matching))
        FROM (
            SELECT * FROM matching m
            WHERE p_after IS NULL OR (m.rank, m.consumer_group, m.queue) > (r_after.rank, r_after.name, r_after.subname)
            ORDER BY m.rank, m.consumer_group, m.queue
            LIMIT p_limit + 1
        ) page);
END $$;
COMMENT ON FUNCTION queen.list_group_stats_v1(text, text, text, text, integer, text, uuid) IS
'Returns a page of consumer groups with their state and counts from the last statistics refresh. p_search matches part '
'of the group or queue name in any case. p_sort is name, state (worst first), pending (or lag, which is the same) or '
'age. Pass the result''s next as p_after to continue.';

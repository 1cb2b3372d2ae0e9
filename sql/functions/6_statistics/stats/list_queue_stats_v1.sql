/*
 * Builds the response of GET /api/v1/stats/queues.
 *
 * Bounds:    the tenant's queues, and the groups of one page.
 * Raises:    QN400 for an invalid sort order, limit or cursor.
 */
CREATE OR REPLACE FUNCTION queen.list_queue_stats_v1(
    p_queue text DEFAULT NULL,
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
    r_after record := queen._parse_page(p_sort, '{name,pending,age,deadLetters,size,bytes}', p_limit, p_after);
BEGIN
    RETURN (
        -- Pages are in ascending order of rank, so counts are negated. unpassed are a task's canceled and expired jobs that no pop
        -- has passed; the stored pending_messages includes them.
        WITH matching AS (
            SELECT q.id, q.name, q.namespace, q.task, q.cleanup_policy, q.created_at, q AS queue, coalesce(u.jobs, 0) AS unpassed,
                coalesce(CASE p_sort
                    WHEN 'pending' THEN coalesce(u.jobs, 0) - s.pending_messages
                    WHEN 'age' THEN queen._time_rank(s.oldest_pending_at)
                    WHEN 'deadLetters' THEN -s.dead_letter_messages
                    WHEN 'size' THEN -s.size_bytes
                    WHEN 'bytes' THEN -s.retained_bytes END, 0) AS rank
            FROM queen.queues q
            LEFT JOIN queen.stats s ON s.queue_id = q.id
            LEFT JOIN queen._unpassed_jobs() u ON u.queue_id = q.id
            WHERE q.tenant_id = v_tenant AND q.deleted_at IS NULL AND (p_queue IS NULL OR q.name = p_queue)
              AND (p_search IS NULL OR strpos(lower(q.name COLLATE "default"), lower(p_search)) > 0)
        ),
        page AS (
            SELECT * FROM matching m
            WHERE p_after IS NULL OR (m.rank, m.name) > (r_after.rank, r_after.name)
            ORDER BY m.rank, m.name
            LIMIT p_limit + 1
        )
        SELECT queen._page_document('queues',
            array_agg(json_build_object(
                'name', page.name,
                'namespace', coalesce(page.namespace, ''),
                'task', coalesce(page.task, ''),
                'cleanupPolicy', page.cleanup_policy,
                'createdAt', queen._utc_ms(page.created_at),
                'countedAt', queen._utc_ms(stats.last_computed_at),
                'partitions', coalesce(stats.child_count, 0),
                'messages', coalesce(stats.total_messages, 0),
                'pending', coalesce(stats.pending_messages - page.unpassed, 0),
                'processing', coalesce(stats.processing_messages, 0),
                'deadLetters', coalesce(stats.dead_letter_messages, 0),
                'oldestPendingAt', queen._utc_ms(stats.oldest_pending_at),
                -- Messages without segments mean that the size has not been measured yet.
                'retainedBytes', CASE WHEN stats.segment_count > 0 OR stats.total_messages = 0 THEN stats.retained_bytes END,
                'pushedPerSecond', round(coalesce(stats.pushed_per_second, 0)::numeric, 3),
                'consumedPerSecond', round(coalesce(consumers.rate, 0)::numeric, 3),
                'groups', consumers.groups,
                'slowestGroup', CASE WHEN stats.pending_messages > 0 THEN consumers.slowest[1] END,
                'sizeBytes', stats.size_bytes,
                'lagSeconds', queen._lag_seconds(stats.oldest_pending_at, stats.last_computed_at),
                'pausedAt', queen._utc_ms((page.queue).paused_at),
                'heldBy', holder.consumer_group,
                'heldMessages', coalesce(holder.messages, 0)) ORDER BY page.rank, page.name),
            array_agg(queen._page_cursor(p_sort, page.rank, page.name, '') ORDER BY page.rank, page.name),
            p_limit, (SELECT count(*) FROM matching))
        FROM page
        LEFT JOIN LATERAL (SELECT * FROM queen.stats x WHERE x.queue_id = page.id OFFSET 0) stats ON true
        CROSS JOIN LATERAL (
            SELECT count(*) AS groups, sum(x.consumed_per_second) AS rate,
                array_agg(x.consumer_group ORDER BY x.consumer_group = '__QUEUE_MODE__', x.lag DESC, x.consumer_group)
                    FILTER (WHERE x.lag > 0) AS slowest
            FROM queen.group_stats x WHERE x.queue_id = page.id
        ) consumers
        LEFT JOIN queen._held_by(ARRAY(SELECT p.queue FROM page p), p_current => false) holder ON holder.queue_id = page.id);
END $$;
COMMENT ON FUNCTION queen.list_queue_stats_v1(text, text, text, integer, text, uuid) IS
'Returns a page of queues with their counts from the last statistics refresh. p_search matches part of the name in '
'any case. p_sort is name, pending, age (the lag), deadLetters, size or bytes (the stored size). Pass the result''s '
'next as p_after to continue.';

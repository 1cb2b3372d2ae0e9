/*
 * Returns the consumer groups as JSON, one entry per group and queue.
 *
 * Isolation: any; one statement.
 * Bounds:    partitions x groups rows, the open messages and the dead letters, in at most _max_counted_partitions. The
 *            largest queues beyond that have their stored counts.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_consumer_groups_v1(
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE sql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    WITH live AS MATERIALIZED (
        SELECT q.id FROM queen.queues q WHERE q.tenant_id = (SELECT queen._tenant(p_tenant_id)) AND q.deleted_at IS NULL
    ), large AS MATERIALIZED (
        SELECT t.id FROM queen._too_large_to_count(ARRAY(SELECT l.id FROM live l)) t (id)
    ), counted AS (
        SELECT unnest(c.groups) AS counts, false AS approximate
        FROM queen._current_counts(ARRAY(SELECT l.id FROM live l EXCEPT SELECT l.id FROM large l), statement_timestamp()) c
        UNION ALL
        SELECT queen._stored_groups(l.id), true FROM large l
    )
    SELECT coalesce(json_agg(json_build_object(
        'name', g.consumer_group,
        'topics', json_build_array(q.name),
        'queueName', q.name,
        'members', g.partitions,
        'partitionCursors', g.partitions,
        'partitionsWithLag', g.lagging_partitions,
        'totalLag', g.lag,
        'maxTimeLag', a.age,
        'state', CASE WHEN a.age > 300 THEN 'Lagging' WHEN g.consumed > 0 THEN 'Stable' ELSE 'Dead' END,
        'storage', 'segments',
        'subscriptionMode', r.subscription_mode,
        'subscriptionTimestamp', queen._utc_ms(r.subscription_timestamp),
        'subscriptionCreatedAt', queen._utc_ms(r.created_at),
        'conflation', coalesce(r.conflation, false),
        'groupState', (SELECT s.state FROM queen._group_state(c.counts, statement_timestamp()) s),
        'controls', CASE WHEN q.has_controls THEN queen._controls_if_any(q.id, g.consumer_group) END,
        'approximate', c.approximate)
        ORDER BY g.consumer_group, q.name COLLATE "C"), '[]')
    FROM counted c
    CROSS JOIN LATERAL (SELECT (c.counts).*) g
    CROSS JOIN LATERAL (SELECT queen._age_seconds(g.oldest_pending_at) AS age) a
    JOIN queen.queues q ON q.id = g.queue_id
    LEFT JOIN queen.consumer_groups_metadata r ON r.queue_id = g.queue_id AND r.consumer_group = g.consumer_group
        AND r.partition_name = '' AND r.namespace = '' AND r.task = ''
$$;
COMMENT ON FUNCTION queen.list_consumer_groups_v1(uuid) IS
'Returns the consumer groups as JSON, one entry per group and queue. Each entry has the state (groupState), the '
'pending messages (totalLag), the lag in seconds (maxTimeLag), the partition count and the subscription. If '
'approximate is true, the queue is too large to count, and these are from the last statistics refresh.';

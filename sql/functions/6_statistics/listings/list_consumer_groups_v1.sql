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
        'name', stats.consumer_group,
        'topics', json_build_array(queue.name),
        'queueName', queue.name,
        'members', stats.partitions,
        'partitionCursors', stats.partitions,
        'partitionsWithLag', stats.lagging_partitions,
        'totalLag', stats.lag,
        'maxTimeLag', oldest.age,
        'state', CASE WHEN oldest.age > 300 THEN 'Lagging' WHEN stats.consumed > 0 THEN 'Stable' ELSE 'Dead' END,
        'storage', 'segments',
        'subscriptionMode', subscription.subscription_mode,
        'subscriptionTimestamp', queen._utc_ms(subscription.subscription_timestamp),
        'subscriptionCreatedAt', queen._utc_ms(subscription.created_at),
        'conflation', coalesce(subscription.conflation, false),
        'groupState', (SELECT s.state FROM queen._group_state(counted.counts, statement_timestamp()) s),
        'controls', CASE WHEN queue.has_controls THEN queen._controls_if_any(queue.id, stats.consumer_group) END,
        'approximate', counted.approximate)
        ORDER BY stats.consumer_group, queue.name COLLATE "C"), '[]')
    FROM counted
    CROSS JOIN LATERAL (SELECT (counted.counts).*) stats
    CROSS JOIN LATERAL (SELECT queen._age_seconds(stats.oldest_pending_at) AS age) oldest
    JOIN queen.queues queue ON queue.id = stats.queue_id
    LEFT JOIN queen.consumer_groups_metadata subscription
        ON subscription.queue_id = stats.queue_id AND subscription.consumer_group = stats.consumer_group
        AND subscription.partition_name = '' AND subscription.namespace = '' AND subscription.task = '' -- to the whole queue
$$;
COMMENT ON FUNCTION queen.list_consumer_groups_v1(uuid) IS
'Returns the consumer groups as JSON, one entry per group and queue. Each entry has the state (groupState), the '
'pending messages (totalLag), the lag in seconds (maxTimeLag), the partition count and the subscription. If '
'approximate is true, the queue is too large to count, and these are from the last statistics refresh.';

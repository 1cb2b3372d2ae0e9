/*
 * Returns the current state of each consumer group, as in group_status, optionally for one queue. Includes every group
 * that has a subscription or a cursor, even one left by a single pop.
 *
 * Isolation: any; one statement.
 * Bounds:    partitions x groups rows, the open messages and the dead letters, except in ranges that have not changed.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_group_status_v1(
    p_queue text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.group_status_row
LANGUAGE sql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    SELECT
        q.name, g.consumer_group,
        g.partitions, g.lagging_partitions, g.lag,
        g.oldest_pending_at, queen._age_seconds(g.oldest_pending_at), g.leases, g.consumed,
        a.last_active_at, m.subscription_mode, q.id,
        (SELECT s.state FROM queen._group_state(g, statement_timestamp()) s), g.lag
    FROM queen.queues q
    JOIN queen._count_groups(queen._tenant(p_tenant_id), statement_timestamp(), p_queue) g ON g.queue_id = q.id
    LEFT JOIN (
        SELECT x.queue_id, x.consumer_group, max(x.last_active_at) AS last_active_at FROM queen.group_activity x
        GROUP BY x.queue_id, x.consumer_group
    ) a ON a.queue_id = q.id AND a.consumer_group = g.consumer_group
    LEFT JOIN queen.consumer_groups_metadata m ON m.queue_id = q.id AND m.consumer_group = g.consumer_group
        AND m.partition_name = '' AND m.namespace = '' AND m.task = ''
    WHERE q.tenant_id = (SELECT queen._tenant(p_tenant_id)) AND q.deleted_at IS NULL
      AND (p_queue IS NULL OR q.name = p_queue COLLATE "C")
    ORDER BY q.name, g.consumer_group
$$;
COMMENT ON FUNCTION queen.list_group_status_v1(text, uuid) IS
'Returns the current state of each consumer group, as in group_status, optionally for one queue.';

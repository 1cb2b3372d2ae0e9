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
        queue.name, counts.consumer_group,
        counts.partitions, counts.lagging_partitions AS partitions_behind, counts.lag AS behind,
        counts.oldest_pending_at, queen._age_seconds(counts.oldest_pending_at) AS lag_seconds, counts.leases, counts.consumed,
        activity.last_active_at, subscription.subscription_mode, queue.id,
        (SELECT s.state FROM queen._group_state(counts, statement_timestamp()) s) AS group_state, counts.lag AS pending
    FROM queen.queues queue
    JOIN queen._count_groups(queen._tenant(p_tenant_id), statement_timestamp(), p_queue) counts ON counts.queue_id = queue.id
    LEFT JOIN (
        SELECT x.queue_id, x.consumer_group, max(x.last_active_at) AS last_active_at FROM queen.group_activity x
        GROUP BY x.queue_id, x.consumer_group
    ) activity ON activity.queue_id = queue.id AND activity.consumer_group = counts.consumer_group
    LEFT JOIN queen.consumer_groups_metadata subscription
        ON subscription.queue_id = queue.id AND subscription.consumer_group = counts.consumer_group
        AND subscription.partition_name = '' AND subscription.namespace = '' AND subscription.task = ''
    WHERE queue.tenant_id = (SELECT queen._tenant(p_tenant_id)) AND queue.deleted_at IS NULL
      AND (p_queue IS NULL OR queue.name = p_queue COLLATE "C")
    ORDER BY queue.name, counts.consumer_group
$$;
COMMENT ON FUNCTION queen.list_group_status_v1(text, uuid) IS
'Returns the current state of each consumer group, as in group_status, optionally for one queue.';

/*
 * Returns what groups consume, for Prometheus. Both numbers come from the database, so they include consumers that use SQL
 * or Kafka. A waiting pop and a Kafka member mark their group as active about once a minute.
 *
 * Bounds:    a few lookups for each group.
 */
CREATE OR REPLACE FUNCTION queen.list_group_activity_v1(p_max_rows integer DEFAULT 1000) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    -- NULL stands for all tenants. The default tenant, whose id ends in 1, sees them all.
    v_tenant uuid := CASE WHEN NOT queen._sees_all_tenants() THEN nullif(queen._current_tenant(), '00000000-0000-0000-0000-000000000001') END;
BEGIN
    RETURN to_json(ARRAY(
        SELECT json_build_object('queue', queue.name, 'consumerGroup', stats.consumer_group,
            'consumed', coalesce(sum(totals.consumed), 0),
            'idleSeconds', queen._lag_seconds(coalesce(max(activity.active_at), min(queue.created_at)), statement_timestamp())
                * (sum(stats.leases) = 0)::integer) -- 0 while the group holds a lease
        FROM queen.group_stats stats
        JOIN queen.queues queue
            ON queue.id = stats.queue_id AND queue.deleted_at IS NULL AND (v_tenant IS NULL OR queue.tenant_id = v_tenant)
        LEFT JOIN queen.group_totals totals ON totals.queue_id = stats.queue_id AND totals.consumer_group = stats.consumer_group
        LEFT JOIN (
            SELECT x.queue_id, x.consumer_group, max(x.last_active_at) AS active_at FROM queen.group_activity x GROUP BY 1, 2
        ) activity ON activity.queue_id = stats.queue_id AND activity.consumer_group = stats.consumer_group
        GROUP BY queue.name, stats.consumer_group
        -- The order of list_lag_v1, so that both leave out the same groups.
        ORDER BY sum(stats.lag) DESC, queue.name, stats.consumer_group
        LIMIT greatest(p_max_rows, 0)));
END $$;
COMMENT ON FUNCTION queen.list_group_activity_v1(integer) IS
'Returns, for up to p_max_rows groups with the most lag, how many messages each has consumed until the last statistics refresh, and '
'for how many seconds none of its consumers has been active. A consumer that holds a lease is active.';

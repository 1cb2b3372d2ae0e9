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
    v_tenant uuid := CASE WHEN NOT queen._sees_all_tenants() THEN nullif(queen._current_tenant(), '00000000-0000-0000-0000-000000000001') END;
BEGIN
    RETURN to_json(ARRAY(
        SELECT json_build_object('queue', q.name, 'consumerGroup', g.consumer_group, 'consumed', coalesce(sum(t.consumed), 0),
            'idleSeconds', queen._lag_seconds(coalesce(max(a.active_at), min(q.created_at)), statement_timestamp())
                * (sum(g.leases) = 0)::integer)
        FROM queen.group_stats g
        JOIN queen.queues q ON q.id = g.queue_id AND q.deleted_at IS NULL AND (v_tenant IS NULL OR q.tenant_id = v_tenant)
        LEFT JOIN queen.group_totals t ON t.queue_id = g.queue_id AND t.consumer_group = g.consumer_group
        LEFT JOIN (
            SELECT x.queue_id, x.consumer_group, max(x.last_active_at) AS active_at FROM queen.group_activity x GROUP BY 1, 2
        ) a ON a.queue_id = g.queue_id AND a.consumer_group = g.consumer_group
        GROUP BY q.name, g.consumer_group
        ORDER BY sum(g.lag) DESC, q.name, g.consumer_group -- as in list_lag_v1, so that both leave out the same groups
        LIMIT greatest(p_max_rows, 0)));
END $$;
COMMENT ON FUNCTION queen.list_group_activity_v1(integer) IS
'Returns, for up to p_max_rows groups with the most lag, how many messages each has consumed until the last statistics refresh, and '
'for how many seconds none of its consumers has been active. A consumer that holds a lease is active.';

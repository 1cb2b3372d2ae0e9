/*
 * Returns the lifetime push, pop and ack totals of all servers, with the dead letter count and retained bytes.
 *
 * Bounds:    the totals row and one stats row per queue.
 */
CREATE OR REPLACE FUNCTION queen.get_cluster_metrics_v1() RETURNS SETOF queen.cluster_metrics_row
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
    SELECT w.total_push_requests, w.total_pop_requests, w.total_ack_requests, w.total_push_messages,
        w.total_pop_messages, w.total_ack_messages, w.total_ack_success, w.total_ack_failed, w.total_transactions,
        w.total_db_errors, w.total_dlq, k.dead_letters, w.updated_at, k.retained_bytes,
        queen._stats_age((
            SELECT s.last_computed_at FROM queen.stats s WHERE s.stat_type = 'system' AND s.stat_key = 'global'))
    FROM queen._totals() w
    CROSS JOIN (
        SELECT coalesce(sum(s.dead_letter_messages), 0)::bigint AS dead_letters,
            coalesce(sum(s.retained_bytes), 0)::bigint AS retained_bytes
        FROM queen.stats s
        WHERE s.stat_type = 'queue'
    ) k
    -- No row for a session that is restricted to a tenant other than the default one.
    WHERE (SELECT queen._sees_all_tenants() OR queen._current_tenant() = '00000000-0000-0000-0000-000000000001')
$$;
COMMENT ON FUNCTION queen.get_cluster_metrics_v1() IS
'Returns the lifetime push, pop and ack totals of all servers, with the dead letter count and retained bytes.';

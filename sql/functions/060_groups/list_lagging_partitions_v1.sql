/*
 * Returns the partitions where a group's oldest unconsumed message is at least p_min_lag_seconds old, longest lag
 * first.
 *
 * Isolation: any; one statement.
 * Bounds:    as _partition_lags.
 * Raises:    QN400 for a negative lag; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_lagging_partitions_v1(
    p_min_lag_seconds integer DEFAULT 3600,
    p_tenant_id uuid DEFAULT NULL,
    p_group text DEFAULT NULL,
    p_max_partitions integer DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET jit = off AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    IF coalesce(p_min_lag_seconds, -1) < 0 THEN
        PERFORM queen._raise('QN400', 'minLagSeconds must not be negative', 'minLagSeconds');
    END IF;
    RETURN (
        SELECT coalesce(json_agg(json_build_object(
            'consumer_group', s.consumer_group,
            'queue_name', s.queue,
            'partition_name', s.partition,
            'partition_id', s.partition_id,
            'worker_id', s.worker_id,
            'offset_lag', s.lag,
            'time_lag_seconds', s.age,
            'lag_hours', round(s.age / 3600.0, 2),
            'oldest_unconsumed_at', queen._utc_ms(s.oldest_at),
            'last_consumed_at', NULL)
            ORDER BY s.age DESC, s.consumer_group, s.queue COLLATE "C", s.partition COLLATE "C"), '[]')
        FROM (
            SELECT x.*, queen._age_seconds(x.oldest_at) AS age
            FROM queen._partition_lags(v_tenant, p_group, p_max_partitions, p_pending_only => true) x
            OFFSET 0
        ) s
        WHERE s.age >= p_min_lag_seconds);
END $$;
COMMENT ON FUNCTION queen.list_lagging_partitions_v1(integer, uuid, text, integer) IS
'Returns the partitions where a group''s oldest unconsumed message is at least p_min_lag_seconds old, longest lag '
'first. p_group selects one group. In a queue with more than p_max_partitions, it examines only that many of those '
'with pending messages.';

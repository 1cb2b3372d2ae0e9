/*
 * Returns the partitions where a group's oldest unconsumed message is at least p_min_lag_seconds old, longest lag
 * first.
 *
 * Isolation: any; one statement.
 * Bounds:    the unfinished partitions x groups, and their open messages; of a wide queue, only as many as _lag_limit
 *            allows.
 * Raises:    QN400 for a negative lag; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_lagging_partitions_v1(
    p_min_lag_seconds integer DEFAULT 3600,
    p_tenant_id uuid DEFAULT NULL,
    p_group text DEFAULT NULL,
    p_max_partitions integer DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    IF coalesce(p_min_lag_seconds, -1) < 0 THEN
        PERFORM queen._raise('QN400', 'minLagSeconds must not be negative', 'minLagSeconds');
    END IF;
    RETURN (
        WITH lags AS MATERIALIZED (
            SELECT x.*, queen._age_seconds(x.oldest_at) AS age
            FROM queen._partition_lags(v_tenant, p_group, p_max_partitions, p_pending_only => true) x
        )
        SELECT coalesce(json_agg(queen._with_flag(json_build_object(
            'consumer_group', s.consumer_group,
            'queue_name', s.queue,
            'partition_name', s.partition,
            'partition_id', s.partition_id,
            'worker_id', s.worker_id,
            'offset_lag', s.lag,
            'time_lag_seconds', s.age,
            'lag_hours', round(s.age / 3600.0, 2),
            'oldest_unconsumed_at', queen._utc_ms(s.oldest_at),
            'last_consumed_at', NULL),
            -- A queue is partial if its rows have reached its limit. The CASE looks the limit up only for queues with many rows.
            'partial', s.queue_id = ANY (ARRAY(
                SELECT l.queue_id FROM lags l GROUP BY l.queue_id
                HAVING CASE WHEN count(*) >= least(p_max_partitions, queen._sample_size())
                    THEN count(*) >= queen._lag_limit(l.queue_id, p_group, p_max_partitions, p_pending_only => true) END)))
            ORDER BY s.age DESC, s.consumer_group, s.queue COLLATE "C", s.partition COLLATE "C"), '[]')
        FROM lags s
        WHERE s.age >= p_min_lag_seconds);
END $$;
COMMENT ON FUNCTION queen.list_lagging_partitions_v1(integer, uuid, text, integer) IS
'Returns the partitions where a group''s oldest unconsumed message is at least p_min_lag_seconds old, longest lag '
'first. p_group selects one group. In a queue with more than p_max_partitions, it examines only that many of those '
'with pending messages. Where more than 500,000 lag, it examines at most 10,000. The entries of a queue that has reached '
'either limit have partial.';

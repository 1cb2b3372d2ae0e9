/*
 * Returns a page of the source partitions in which a query has state, by ascending id. A worker uses it to find the
 * windows of partitions that receive no more messages.
 *
 * Bounds:    the query's keys in the listed partitions, and in those between them that have no ripe window.
 * Raises:    QN400 for an invalid limit; QN404 unless the tenant has the query.
 */
CREATE OR REPLACE FUNCTION queen.list_stream_partitions_v1(
    p_name text,
    p_ripe_at_or_before bigint DEFAULT NULL,
    p_after uuid DEFAULT NULL,
    p_limit integer DEFAULT 100,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.stream_partition_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET enable_incremental_sort = off
SET enable_hashagg = off AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_query uuid := (SELECT q.id FROM queen_streams.queries q WHERE q.tenant_id = v_tenant AND q.name = p_name);
    v_after uuid := coalesce(p_after, '00000000-0000-0000-0000-000000000000');
BEGIN
    IF (p_limit BETWEEN 1 AND 10000) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'limit must be between 1 and 10000', 'p_limit');
    ELSIF v_query IS NULL THEN
        PERFORM queen._raise('QN404', 'query not found');
    END IF;
    RETURN QUERY
    SELECT k.partition_id, n.queue::text, n.partition::text, k.keys
    FROM (
        -- With query_id = v_query, the primary key would have the right order too, and its scan would read the state
        -- of every other query. The condition on indexed_at is always true, and selects the index by query.
        SELECT s.query_id, s.partition_id, count(*) AS keys
        FROM queen_streams.state s
        WHERE (s.query_id, s.partition_id) > (v_query, v_after) AND s.query_id <= v_query
          AND s.indexed_at > '-infinity' AND (p_ripe_at_or_before IS NULL OR s.window_end <= p_ripe_at_or_before)
        GROUP BY s.query_id, s.partition_id
        ORDER BY s.query_id, s.partition_id
    ) k
    -- The state of a deleted queue remains until it is reclaimed, but cannot be read.
    CROSS JOIN LATERAL (
        SELECT q.name AS queue, p.name AS partition
        FROM queen.log_partitions p
        CROSS JOIN LATERAL (SELECT u.name, u.deleted_at FROM queen.queues u WHERE u.id = p.queue_id OFFSET 0) q
        WHERE p.id = k.partition_id AND q.deleted_at IS NULL
        OFFSET 0
    ) n
    ORDER BY k.query_id, k.partition_id
    LIMIT p_limit;
END $$;
COMMENT ON FUNCTION queen.list_stream_partitions_v1(text, bigint, uuid, integer, uuid) IS
'Lists the source partitions in which a stream query has state, by id. Pass the last id as p_after for the next page. '
'p_ripe_at_or_before considers only values whose member windowEnd is a number no greater than it.';

/*
 * Reads the state of a query in one partition for a server, which decrypts it. An unknown query has no state.
 *
 * Bounds:    one lookup per key if p_keys is given; otherwise the query's keys in the partition that have the prefix.
 * Raises:    QN400 if p_keys is not a list; QN404 unless the partition belongs to the tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_get_stream_state_v1(
    p_query_id uuid,
    p_partition_id uuid,
    p_keys text[] DEFAULT NULL,
    p_key_prefix text DEFAULT NULL,
    p_ripe_at_or_before bigint DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.stream_state_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_prefix text := coalesce(p_key_prefix, '');
BEGIN
    IF NOT queen._is_list(p_keys) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_keys');
    END IF;
    PERFORM queen._stream_source(v_tenant, p_partition_id);
    RETURN QUERY
    SELECT r.key, r.value, r.updated_at
    -- One branch applies: for the given keys, for all keys, or for a prefix.
    FROM (
        -- key = ANY (...) may be planned as a filter on all keys of the partition.
        SELECT f.* FROM (SELECT DISTINCT unnest(p_keys) COLLATE "C" AS key) k
        CROSS JOIN LATERAL (
            SELECT s.key, s.value, s.window_end, s.updated_at FROM queen_streams.state s
            WHERE s.partition_id = p_partition_id AND s.query_id = p_query_id AND s.key = k.key
            OFFSET 0
        ) f
        UNION ALL
        SELECT s.key, s.value, s.window_end, s.updated_at FROM queen_streams.state s
        WHERE s.partition_id = p_partition_id AND s.query_id = p_query_id
          AND coalesce(cardinality(p_keys), 0) = 0 AND v_prefix = ''
        UNION ALL
        SELECT * FROM queen._state_with_prefix(p_query_id, p_partition_id, v_prefix)
        WHERE coalesce(cardinality(p_keys), 0) = 0 AND v_prefix <> ''
    ) r
    WHERE starts_with(r.key, v_prefix) AND (p_ripe_at_or_before IS NULL OR r.window_end <= p_ripe_at_or_before)
    ORDER BY r.key COLLATE "C";
END $$;
COMMENT ON FUNCTION queen.log_get_stream_state_v1(uuid, uuid, text[], text, bigint, uuid) IS
'Does the same as get_stream_state_v1, but returns encrypted values as they are stored.';

-- Returns the state whose keys have a literal prefix. A custom plan turns the prefix into an index range.
CREATE OR REPLACE FUNCTION queen._state_with_prefix(p_query_id uuid, p_partition_id uuid, p_prefix text)
RETURNS TABLE (key text, value json, window_end numeric, updated_at timestamptz)
LANGUAGE plpgsql STABLE
AS $$
BEGIN
    RETURN QUERY
    SELECT s.key, s.value, s.window_end, s.updated_at FROM queen_streams.state s
    WHERE s.partition_id = p_partition_id AND s.query_id = p_query_id AND starts_with(s.key, p_prefix);
END $$;

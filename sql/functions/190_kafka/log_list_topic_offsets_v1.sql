/*
 * Returns one row for each partition, in order. The timestamp -1 asks for the end of the log, -2 for its start, and any
 * other for the first message that was stored at or after that time, in milliseconds.
 *
 * Bounds:    per partition, a logarithmic number of index lookups.
 */
CREATE OR REPLACE FUNCTION queen.log_list_topic_offsets_v1(
    p_topics text[],
    p_partitions integer[],
    p_timestamps bigint[],
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.topic_offset_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_bitmapscan = off
SET jit = off
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._check_lengths('p_topics', queen._list_length(p_topics), queen._list_length(p_partitions),
        queen._list_length(p_timestamps));
    RETURN QUERY
    SELECT coalesce(CASE u.ms WHEN -1 THEN h.head_offset + 1 WHEN -2 THEN h.log_start ELSE s.base_offset END, -1),
           coalesce(floor(extract(epoch FROM s.created_at) * 1000)::bigint, -1),
           coalesce(t.error, CASE WHEN u.ms < -2 THEN 'UNSUPPORTED_VERSION' END), t.message
    FROM unnest(p_topics, p_partitions, p_timestamps) WITH ORDINALITY u (topic, partition, ms, ord)
    CROSS JOIN LATERAL queen._find_topic_partition(v_tenant, u.topic, u.partition) t
    LEFT JOIN LATERAL (SELECT * FROM queen.partition_head x WHERE x.id = t.partition_id OFFSET 0) h ON true
    LEFT JOIN LATERAL (
        SELECT x.base_offset, x.created_at FROM queen.log_segments x
        WHERE u.ms >= 0 AND x.partition_id = h.id AND x.base_offset = (
            SELECT queen._first_base_since(h.id, h.log_start, h.head_offset,
                timestamptz 'epoch' + least(u.ms, 8000000000000) * interval '1 ms'))
        OFFSET 0
    ) s ON true
    ORDER BY u.ord;
END $$;
COMMENT ON FUNCTION queen.log_list_topic_offsets_v1(text[], integer[], bigint[], uuid) IS
'Returns the start or the end of partitions of Kafka topics, or the offsets at which they reach given times.';

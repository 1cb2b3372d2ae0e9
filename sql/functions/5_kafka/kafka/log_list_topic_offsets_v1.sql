/*
 * Returns one row for each partition, in order. A timestamp in milliseconds asks for the first record that is not
 * earlier. -1 asks for the end of the log, -2 and -4 for its start, -3 for the first record with the highest timestamp,
 * and -5 for the last offset in tiered storage, of which there is none.
 *
 * Bounds:    per partition, as _first_record_since.
 */
CREATE OR REPLACE FUNCTION queen.log_list_topic_offsets_v1(
    p_topics text[],
    p_partitions integer[],
    p_timestamps bigint[],
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.topic_offset_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._check_lengths('p_topics', queen._list_length(p_topics), queen._list_length(p_partitions),
        queen._list_length(p_timestamps));
    RETURN QUERY
    SELECT coalesce(CASE WHEN u.ms = -1 THEN h.head_offset + 1 WHEN u.ms IN (-2, -4) THEN h.log_start END, r.at, -1),
           coalesce(r.ms, -1), coalesce(t.error, CASE WHEN u.ms < -5 THEN 'UNSUPPORTED_VERSION' END), t.message
    FROM unnest(p_topics, p_partitions, p_timestamps) WITH ORDINALITY u (topic, partition, ms, ord)
    CROSS JOIN LATERAL queen._topic_partition_details(v_tenant, u.topic, u.partition) t
    LEFT JOIN LATERAL (SELECT * FROM queen.partition_head x WHERE x.id = t.partition_id OFFSET 0) h ON true
    LEFT JOIN LATERAL queen._first_record_since(h.id, h.log_start, h.head_offset, t.append_times, CASE
        WHEN u.ms >= 0 THEN u.ms
        WHEN u.ms = -3 THEN queen._max_record_time(h.id, h.log_start, h.head_offset, t.append_times) END) r ON true
    ORDER BY u.ord;
END $$;
COMMENT ON FUNCTION queen.log_list_topic_offsets_v1(text[], integer[], bigint[], uuid) IS
'Returns the start or the end of partitions of Kafka topics, or the offsets at which they reach given times.';

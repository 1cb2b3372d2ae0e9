/*
 * Returns one row for each partition, in order. A timestamp in milliseconds asks for the first record that is not
 * earlier. -1 asks for the end of the log, -2 and -4 for its start, -3 for the first record with the highest timestamp,
 * and -5 for the last offset in tiered storage, of which there is none.
 *
 * Bounds:    for a lookup by time, the records of one row of log_times and those that it does not cover yet.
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
    SELECT
        coalesce(CASE WHEN asked.ms = -1 THEN head.head_offset + 1 WHEN asked.ms IN (-2, -4) THEN head.log_start END,
            by_time.at, -1), -- the offset, or -1 if there is no such record
        coalesce(by_time.ms, -1), -- its timestamp, for a lookup by time
        coalesce(details.error, CASE WHEN asked.ms < -5 THEN 'UNSUPPORTED_VERSION' END),
        details.message
    FROM unnest(p_topics, p_partitions, p_timestamps) WITH ORDINALITY asked (topic, partition, ms, ord)
    CROSS JOIN LATERAL queen._topic_partition_details(v_tenant, asked.topic, asked.partition) details
    LEFT JOIN LATERAL (SELECT * FROM queen.partition_head x WHERE x.id = details.partition_id OFFSET 0) head ON true
    LEFT JOIN LATERAL queen._first_record_since(head.id, head.log_start, head.head_offset, details.append_times, CASE
        WHEN asked.ms >= 0 THEN asked.ms
        WHEN asked.ms = -3 THEN queen._max_record_time(head.id, head.log_start, head.head_offset, details.append_times)
    END) by_time ON true
    ORDER BY asked.ord;
END $$;
COMMENT ON FUNCTION queen.log_list_topic_offsets_v1(text[], integer[], bigint[], uuid) IS
'Returns the start or the end of partitions of Kafka topics, or the offsets at which they reach given times.';

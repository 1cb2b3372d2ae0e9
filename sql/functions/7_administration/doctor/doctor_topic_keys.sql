/*
 * Finds topics to which SQL or HTTP pushes keys, and in which a Kafka producer chooses partitions differently. The
 * messages of one key are then in two partitions, and lose their order. A Kafka record has the header regent-timestamp.
 *
 * Bounds:    in each of 100 topics, the first message of the newest 20 segments of 16 partitions.
 */
CREATE OR REPLACE FUNCTION queen._doctor_topic_keys(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY
    SELECT 'topic keys', 'warning', queen._queue_label(q),
        'a Kafka producer puts keys into other partitions than SQL, HTTP and the Java client do, so the messages of a '
        'key can lose their order. For librdkafka, set partitioner=murmur2_random', NULL::text
    FROM (
        SELECT x.id FROM queen.queues x
        WHERE x.deleted_at IS NULL AND (p_tenant_id IS NULL OR x.tenant_id = p_tenant_id) AND x.numbered_partitions > 1
        ORDER BY x.name LIMIT 100
    ) t
    JOIN queen.queues q ON q.id = t.id
    WHERE (
        -- Some keyed message is not from Kafka, and one from Kafka is not in the partition that Regent would choose.
        SELECT bool_or(NOT m.from_kafka)
            AND bool_or(m.from_kafka AND queen._key_number(m.key, m.headers, q.numbered_partitions) <> n)
        FROM generate_series(0, least(q.numbered_partitions, 16) - 1) n
        CROSS JOIN LATERAL queen._find_topic_partition(q.tenant_id, q.name, n) p
        CROSS JOIN LATERAL (
            SELECT s.keys[1] AS key, s.headers[1] AS headers,
                   (strpos(s.headers[1], '"regent-timestamp"') > 0) IS TRUE AS from_kafka
            FROM queen.log_segments s WHERE s.partition_id = p.partition_id ORDER BY s.base_offset DESC LIMIT 20
        ) m
        WHERE m.key IS NOT NULL);
END $$;

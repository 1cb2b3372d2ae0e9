-- A Kafka topic is a queue with numberedPartitions. These functions return one row and are inlined.

CREATE OR REPLACE FUNCTION queen._find_topic(p_tenant_id uuid, p_topic text)
RETURNS TABLE (queue_id uuid, partitions integer, encrypted boolean, max_batch_bytes integer, error text, message text)
LANGUAGE sql STABLE AS $$
    SELECT q.id, coalesce(q.numbered_partitions, 0), q.encryption_enabled,
           coalesce((q.kafka_settings ->> 'max.message.bytes')::integer, 1048588),
           CASE WHEN q.id IS NULL THEN 'UNKNOWN_TOPIC_OR_PARTITION'
               WHEN q.numbered_partitions = 0 THEN 'INVALID_TOPIC_EXCEPTION' END,
           CASE WHEN q.id IS NULL THEN 'the topic does not exist'
               WHEN q.numbered_partitions = 0 THEN 'this queue is not a topic: set its option numberedPartitions, or '
                   'copy its messages to a topic with the option feedQueue' END
    FROM (SELECT) one
    LEFT JOIN LATERAL (
        SELECT x.id, x.numbered_partitions, x.encryption_enabled, x.kafka_settings FROM queen.queues x
        WHERE x.tenant_id = p_tenant_id AND x.name = p_topic AND x.deleted_at IS NULL
        OFFSET 0
    ) q ON true
$$;

CREATE OR REPLACE FUNCTION queen._find_topic_partition(p_tenant_id uuid, p_topic text, p_partition integer)
RETURNS TABLE (
    queue_id uuid, partition_id uuid, encrypted boolean, max_batch_bytes integer, error text, message text
)
LANGUAGE sql STABLE AS $$
    SELECT t.queue_id, p.id, t.encrypted, t.max_batch_bytes,
           coalesce(t.error, CASE WHEN p.id IS NULL THEN 'UNKNOWN_TOPIC_OR_PARTITION' END),
           coalesce(t.message, CASE WHEN p.id IS NULL THEN 'the topic does not have this partition' END)
    FROM queen._find_topic(p_tenant_id, p_topic) t
    LEFT JOIN LATERAL queen._named_partition(t.queue_id, queen._spread_name(p_partition)) p
        ON p_partition BETWEEN 0 AND t.partitions - 1
$$;

CREATE OR REPLACE FUNCTION queen._topic_row(p_tenant_id uuid, p_topic text) RETURNS SETOF queen.topic_row
LANGUAGE sql STABLE AS $$
    SELECT coalesce(p_topic, ''), coalesce(t.queue_id, '00000000-0000-0000-0000-000000000000'), t.partitions,
           NULL::json, t.error, t.message
    FROM queen._find_topic(p_tenant_id, p_topic) t
$$;

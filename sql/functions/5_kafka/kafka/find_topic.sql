-- Reports whether a queue is as the pop of a worker has created it: no task, without partitions, and with the options that
-- _ensure_queue gives it. To Kafka clients it is a missing topic, so that they can create the topic in its place.
CREATE OR REPLACE FUNCTION queen._is_unused_queue(p_queue_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN NOT EXISTS (SELECT FROM queen.log_partitions p WHERE p.queue_id = p_queue_id) AND (
        SELECT q.kind <> 'task' AND to_jsonb(q) @> ((SELECT jsonb_object_agg(o.column_name, o.default_value) FROM queen._option_catalog() o)
            || jsonb_build_object('lease_time', 60, 'namespace', split_part(q.name, '.', 1),
                'task', split_part(q.name, '.', 2)))
        FROM queen.queues q WHERE q.id = p_queue_id);
END $$;

-- A Kafka topic is a queue with numberedPartitions. The following functions return one row and are inlined. error is NULL if the
-- topic or partition exists. append_times has the periods in which the topic's timestamps were LogAppendTime.

CREATE OR REPLACE FUNCTION queen._topic_details(p_tenant_id uuid, p_topic text)
RETURNS TABLE (
    queue_id uuid, partitions integer, encrypted boolean, max_batch_bytes integer, error text, message text,
    settings jsonb, append_times tstzmultirange, paused boolean, delay_seconds integer, window_seconds integer
)
LANGUAGE sql STABLE AS $$
    SELECT q.id, coalesce(q.numbered_partitions, 0), q.encryption_enabled,
           coalesce((q.kafka_settings ->> 'max.message.bytes')::integer, 1048588), -- Kafka's default
           CASE WHEN q.id IS NULL THEN 'UNKNOWN_TOPIC_OR_PARTITION'
               WHEN q.numbered_partitions = 0 THEN 'INVALID_TOPIC_EXCEPTION' END,
           CASE WHEN q.id IS NULL THEN 'the topic does not exist'
               WHEN q.numbered_partitions = 0 THEN 'this queue is not a topic: set its option numberedPartitions, or '
                   'copy its messages to a topic with the option feedQueue' END,
           q.kafka_settings, q.append_times, q.paused_at IS NOT NULL, q.delayed_processing, q.window_buffer
    FROM (SELECT) one
    LEFT JOIN LATERAL (
        SELECT x.id, x.numbered_partitions, x.encryption_enabled, x.kafka_settings, x.append_times, x.paused_at,
               x.delayed_processing, x.window_buffer
        FROM queen.queues x
        WHERE x.tenant_id = p_tenant_id AND x.name = p_topic AND x.deleted_at IS NULL
          AND (x.numbered_partitions > 0 OR NOT queen._is_unused_queue(x.id))
        OFFSET 0
    ) q ON true
$$;

-- Kafka's partition n is the partition named Default-n.
CREATE OR REPLACE FUNCTION queen._topic_partition_details(p_tenant_id uuid, p_topic text, p_partition integer)
RETURNS TABLE (
    queue_id uuid, partition_id uuid, encrypted boolean, max_batch_bytes integer, error text, message text,
    settings jsonb, append_times tstzmultirange, paused boolean, delay_seconds integer, window_seconds integer
)
LANGUAGE sql STABLE AS $$
    SELECT t.queue_id, p.id, t.encrypted, t.max_batch_bytes,
           coalesce(t.error, CASE WHEN p.id IS NULL THEN 'UNKNOWN_TOPIC_OR_PARTITION' END),
           coalesce(t.message, CASE WHEN p.id IS NULL THEN 'the topic does not have this partition' END),
           t.settings, t.append_times, t.paused, t.delay_seconds, t.window_seconds
    FROM queen._topic_details(p_tenant_id, p_topic) t
    LEFT JOIN LATERAL queen._named_partition(t.queue_id, queen._spread_prefix('normal') || p_partition::text) p
        ON p_partition BETWEEN 0 AND t.partitions - 1
$$;

-- These two leave out the settings. They are released, and so cannot gain columns.
CREATE OR REPLACE FUNCTION queen._find_topic(p_tenant_id uuid, p_topic text)
RETURNS TABLE (queue_id uuid, partitions integer, encrypted boolean, max_batch_bytes integer, error text, message text)
LANGUAGE sql STABLE AS $$
    SELECT t.queue_id, t.partitions, t.encrypted, t.max_batch_bytes, t.error, t.message
    FROM queen._topic_details(p_tenant_id, p_topic) t
$$;

CREATE OR REPLACE FUNCTION queen._find_topic_partition(p_tenant_id uuid, p_topic text, p_partition integer)
RETURNS TABLE (
    queue_id uuid, partition_id uuid, encrypted boolean, max_batch_bytes integer, error text, message text
)
LANGUAGE sql STABLE AS $$
    SELECT t.queue_id, t.partition_id, t.encrypted, t.max_batch_bytes, t.error, t.message
    FROM queen._topic_partition_details(p_tenant_id, p_topic, p_partition) t
$$;

CREATE OR REPLACE FUNCTION queen._topic_row(p_tenant_id uuid, p_topic text) RETURNS SETOF queen.topic_row
LANGUAGE sql STABLE AS $$
    SELECT coalesce(p_topic, ''), coalesce(t.queue_id, '00000000-0000-0000-0000-000000000000'), t.partitions,
           NULL::json AS settings, t.error, t.message
    FROM queen._find_topic(p_tenant_id, p_topic) t
$$;

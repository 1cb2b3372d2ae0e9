-- Bounds: one queue row.
CREATE OR REPLACE FUNCTION queen.log_describe_topic_v1(p_topic text, p_tenant_id uuid DEFAULT NULL)
RETURNS SETOF queen.topic_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    RETURN QUERY
    SELECT t.topic, t.topic_id, t.partitions, (
        SELECT json_agg(json_build_object('name', s.name, 'value', s.value, 'type', s.type,
            -- A mirror leaves out defaults, and Kafka's default for retention.ms would delete the copy after a week.
            'isDefault', s.value = s.default_value AND (q.kafka_settings ? s.name) IS NOT TRUE
                AND s.name <> 'retention.ms') ORDER BY s.name)
        FROM queen.queues q CROSS JOIN LATERAL queen._topic_settings(q) s
        WHERE q.id = t.topic_id AND t.error IS NULL
            -- Kafka 4 no longer knows these settings, and would refuse to create a copy of the topic that has them.
            AND (s.value <> s.default_value OR s.name NOT IN (
                'message.downconversion.enable', 'message.format.version', 'message.timestamp.difference.max.ms'))
    ), CASE WHEN t.error IS NOT NULL AND NOT queen._is_topic_name(p_topic) THEN 'INVALID_TOPIC_EXCEPTION'
        ELSE t.error END, t.message
    FROM queen._topic_row(queen._tenant(p_tenant_id), p_topic) t;
END $$;
COMMENT ON FUNCTION queen.log_describe_topic_v1(text, uuid) IS 'Returns a Kafka topic with its settings.';

/*
 * Creates a topic, or adds partitions to one or changes its settings. For p_settings, see _change_topic_settings.
 *
 * A NULL p_partitions keeps the number, or gives a new topic four. p_dry_run returns the result and changes nothing.
 *
 * Locks:     the topic's advisory lock, so that only one session creates it; then the queue row FOR NO KEY UPDATE.
 * Isolation: READ COMMITTED only.
 * Bounds:    one queue and its new partitions.
 */
CREATE OR REPLACE FUNCTION queen.log_configure_topic_v1(
    p_topic text,
    p_create boolean DEFAULT false,
    p_partitions integer DEFAULT NULL,
    p_settings jsonb DEFAULT '[]',
    p_dry_run boolean DEFAULT false,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.topic_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_field text;
    r_out queen.topic_row;
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM pg_advisory_xact_lock(queen._topic_lock(v_tenant, p_topic));
    SELECT * INTO r_out FROM queen._topic_row(v_tenant, p_topic);
    IF p_create AND r_out.error IS NULL THEN
        r_out.error := 'TOPIC_ALREADY_EXISTS';
        r_out.message := format('Topic %L already exists.', p_topic); -- Kafka's words, which tools look for
    ELSIF r_out.error = 'UNKNOWN_TOPIC_OR_PARTITION' AND NOT queen._is_topic_name(p_topic)
          AND (p_create OR p_partitions IS NULL) THEN -- for CreatePartitions, Kafka does not check the name
        r_out.error := 'INVALID_TOPIC_EXCEPTION';
        r_out.message := 'the name of a topic must be 1 to 249 ASCII letters, digits, dots, underscores or hyphens';
    ELSIF r_out.error IS NULL OR (p_create AND r_out.error = 'UNKNOWN_TOPIC_OR_PARTITION'
          AND p_topic NOT IN ('__consumer_offsets', '__transaction_state')) THEN -- tools would take these for Kafka's
        BEGIN
            IF p_partitions NOT BETWEEN r_out.partitions + 1 AND 1024 THEN
                PERFORM queen._raise('QN400', format('the number of partitions must be above %s and at most 1024',
                    r_out.partitions), 'numberedPartitions');
            ELSIF p_create OR p_partitions IS NOT NULL THEN
                PERFORM queen.configure_queue_v1(p_topic,
                    jsonb_build_object('numberedPartitions', coalesce(p_partitions, 4)), p_tenant_id => v_tenant);
            END IF;
            PERFORM queen._change_topic_settings(v_tenant, p_topic, p_settings);
            SELECT * INTO r_out FROM queen.log_describe_topic_v1(p_topic, v_tenant);
            IF p_dry_run THEN
                PERFORM queen._raise('QN001', 'dry run'); -- rolls back the change; variables keep their values
            END IF;
        EXCEPTION
            WHEN SQLSTATE 'QN001' THEN
                NULL;
            WHEN SQLSTATE 'QN400' THEN
                GET STACKED DIAGNOSTICS v_field = COLUMN_NAME;
                r_out.error := CASE v_field WHEN 'numberedPartitions' THEN 'INVALID_PARTITIONS'
                    ELSE 'INVALID_CONFIG' END;
                r_out.message := SQLERRM;
        END;
    END IF;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_configure_topic_v1(text, boolean, integer, jsonb, boolean, uuid) IS
'Creates a Kafka topic, or changes its number of partitions or its settings, and returns it.';

-- Reports whether a topic may be created under this name.
CREATE OR REPLACE FUNCTION queen._is_topic_name(p_topic text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT (p_topic COLLATE "C" ~ '^[A-Za-z0-9._-]{1,249}$' AND p_topic NOT IN ('.', '..')) IS TRUE
$$;

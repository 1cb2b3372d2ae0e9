-- Returns the settings of a topic, with Kafka's names and types. The first five are queue options.
-- max.message.bytes and message.timestamp.* act as in Kafka, and _spared_limits reads three more. The others concern a
-- broker's files and replicas, and are only stored, because tools send them.
--
-- A value must match pattern, and a number must also lie within bounds. Where the list below has NULL for either, the type decides.
-- Its columns are name, type, default_value, pattern, bounds and option, which is the value that the queue's options imply.
CREATE OR REPLACE FUNCTION queen._topic_settings(r_queue queen.queues)
RETURNS TABLE (name text, type text, default_value text, value text, is_option boolean, pattern text, bounds numrange)
LANGUAGE sql STABLE AS $$
    SELECT s.name, s.type, s.default_value, coalesce(s.option, r_queue.kafka_settings ->> s.name, s.default_value) AS value,
           s.option IS NOT NULL AS is_option,
           coalesce(s.pattern, CASE s.type WHEN 'boolean' THEN 'true|false' WHEN 'double'
               THEN '([01][.]?|[0-9]?[.][0-9]+)([eE]-?[0-9]{1,3})?' WHEN 'list' THEN '.*' ELSE '-?[0-9]{1,19}' END) AS pattern,
           -- The intersection with the range of a 32-bit or 64-bit integer.
           coalesce(s.bounds::numrange, '(,)') * CASE s.type WHEN 'int' THEN '[-2147483648,2147483647]'
               ELSE '[-9223372036854775808,9223372036854775807]' END::numrange AS bounds
    FROM (VALUES
        ('cleanup.policy', 'list', 'delete', 'delete|compact|compact,delete|delete,compact', NULL,
            r_queue.cleanup_policy),
        ('delete.retention.ms', 'long', '86400000', NULL, '[0,)',
            (r_queue.delete_retention_seconds * 1000::bigint)::text),
        ('min.compaction.lag.ms', 'long', '0', NULL, '[0,)',
            (r_queue.min_compaction_lag_seconds * 1000::bigint)::text),
        ('retention.bytes', 'long', '-1', NULL, NULL, CASE WHEN r_queue.retention_enabled
            AND r_queue.retention_bytes > 0 THEN r_queue.retention_bytes ELSE -1 END::text),
        ('retention.ms', 'long', '-1', NULL, '[-1,)', CASE WHEN r_queue.retention_enabled
            AND r_queue.retention_seconds > 0 THEN r_queue.retention_seconds * 1000::bigint ELSE -1 END::text),
        ('max.message.bytes', 'int', '1048588', NULL, '[0,)', NULL),
        ('compression.gzip.level', 'int', '-1', NULL, '[-1,9]', NULL),
        ('compression.lz4.level', 'int', '9', NULL, '[1,17]', NULL),
        ('compression.type', 'string', 'producer', 'producer|uncompressed|gzip|snappy|lz4|zstd', NULL, NULL),
        ('compression.zstd.level', 'int', '3', NULL, '[-131072,22]', NULL),
        ('errors.deadletterqueue.group.enable', 'boolean', 'false', NULL, NULL, NULL),
        ('file.delete.delay.ms', 'long', '60000', NULL, '[0,)', NULL),
        ('flush.messages', 'long', '9223372036854775807', NULL, '[1,)', NULL),
        ('flush.ms', 'long', '9223372036854775807', NULL, '[0,)', NULL),
        ('follower.replication.throttled.replicas', 'list', '', NULL, NULL, NULL),
        ('index.interval.bytes', 'int', '4096', NULL, '[0,)', NULL),
        ('leader.replication.throttled.replicas', 'list', '', NULL, NULL, NULL),
        ('local.retention.bytes', 'long', '-2', NULL, '[-2,)', NULL),
        ('local.retention.ms', 'long', '-2', NULL, '[-2,)', NULL),
        ('max.compaction.lag.ms', 'long', '9223372036854775807', NULL, '[1,)', NULL),
        ('max.decompressed.message.bytes', 'int', '2147483639', NULL, '[1,2147483639]', NULL),
        ('message.downconversion.enable', 'boolean', 'true', NULL, NULL, NULL),
        ('message.format.version', 'string', '3.0-IV1', '[0-9]+([.][0-9]+)+(-IV[0-9]+)?', NULL, NULL),
        ('message.timestamp.after.max.ms', 'long', '9223372036854775807', NULL, '[0,)', NULL),
        ('message.timestamp.before.max.ms', 'long', '9223372036854775807', NULL, '[0,)', NULL),
        ('message.timestamp.difference.max.ms', 'long', '9223372036854775807', NULL, '[0,)', NULL),
        ('message.timestamp.type', 'string', 'CreateTime', 'CreateTime|LogAppendTime', NULL, NULL),
        ('min.cleanable.dirty.ratio', 'double', '0.5', NULL, '[0,1]', NULL),
        ('min.insync.replicas', 'int', '1', NULL, '[1,)', NULL),
        ('preallocate', 'boolean', 'false', NULL, NULL, NULL),
        ('remote.copy.lag.bytes', 'long', '-1', NULL, '[-1,)', NULL),
        ('remote.copy.lag.ms', 'long', '0', NULL, '[-1,)', NULL),
        ('remote.log.copy.disable', 'boolean', 'false', NULL, NULL, NULL),
        ('remote.log.delete.on.disable', 'boolean', 'false', NULL, NULL, NULL),
        ('remote.storage.enable', 'boolean', 'false', NULL, NULL, NULL),
        ('segment.bytes', 'int', '1073741824', NULL, '[14,)', NULL),
        ('segment.index.bytes', 'int', '10485760', NULL, '[4,)', NULL),
        ('segment.jitter.ms', 'long', '0', NULL, '[0,)', NULL),
        ('segment.ms', 'long', '604800000', NULL, '[1,)', NULL),
        ('unclean.leader.election.enable', 'boolean', 'false', NULL, NULL, NULL)
    ) s (name, type, default_value, pattern, bounds, option)
$$;

/*
 * Applies an array of objects with name, value and operation: 0 sets, 1 restores the default, and 2 and 3 add to and
 * remove from a list.
 *
 * Locks:     the queue row FOR NO KEY UPDATE.
 * Raises:    QN400 for an unknown setting or an invalid value.
 */
CREATE OR REPLACE FUNCTION queen._change_topic_settings(p_tenant_id uuid, p_topic text, p_changes jsonb) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_change record;
    r_setting record;
    r_queue queen.queues;
    v_value text;
BEGIN
    FOR r_change IN SELECT * FROM jsonb_to_recordset(p_changes) c (name text, value text, operation integer) LOOP
        SELECT * INTO r_queue FROM queen.queues q
        WHERE q.tenant_id = p_tenant_id AND q.name = p_topic AND q.deleted_at IS NULL FOR NO KEY UPDATE;
        IF NOT FOUND THEN
            PERFORM queen._raise('40001', 'the topic was deleted meanwhile; retry the call');
        END IF;
        SELECT * INTO r_setting FROM queen._topic_settings(r_queue) s WHERE s.name = r_change.name;
        IF NOT FOUND THEN
            PERFORM queen._raise('QN400', format('%s is not a setting of a topic', to_json(r_change.name)), 'settings');
        END IF;
        v_value := regexp_replace(btrim(r_change.value), ' *, *', ',', 'g'); -- removes the spaces around commas
        v_value := CASE
            WHEN r_change.operation = 1 THEN r_setting.default_value
            WHEN r_change.operation = 0 AND r_setting.type = 'boolean' THEN lower(v_value COLLATE "C")
            WHEN r_change.operation = 0 THEN v_value
            WHEN r_change.operation IN (2, 3) AND r_setting.type = 'list' THEN array_to_string(ARRAY(
                SELECT DISTINCT e FROM string_to_table(r_setting.value || ',' || v_value, ',') e
                WHERE e <> '' AND (r_change.operation = 2 OR e <> ALL (string_to_array(v_value, ',')))
                ORDER BY e), ',')
        END;
        -- Refuse a value that is NULL, does not match or is out of bounds. The CASE keeps the cast from seeing other text.
        IF (CASE WHEN (v_value ~ ('^(' || r_setting.pattern || ')$')) IS NOT TRUE THEN true
            WHEN r_setting.type IN ('int', 'long', 'double')
                THEN NOT v_value::numeric <@ r_setting.bounds END) THEN
            PERFORM queen._raise('QN400', format('%s is not a valid value for %s', coalesce(to_json(v_value), 'null'),
                r_change.name), 'settings');
        ELSIF r_setting.is_option THEN
            PERFORM queen.configure_queue_v1(p_topic, queen._topic_options(r_queue, r_change.name, v_value),
                p_tenant_id => p_tenant_id);
        END IF;
        -- The stored cleanup.policy only tells _spared_limits that a Kafka client has asked for compaction.
        IF NOT r_setting.is_option OR r_change.name = 'cleanup.policy' THEN
            UPDATE queen.queues q
            -- A NULL removes the setting, as when its default is restored. append_times has the periods in which the topic had
            -- LogAppendTime, so that a change does not affect the timestamps of earlier records.
            SET kafka_settings = jsonb_strip_nulls(coalesce(q.kafka_settings, '{}')
                || jsonb_build_object(r_change.name, CASE WHEN r_change.operation <> 1
                    AND (r_change.name, v_value) <> ('cleanup.policy', 'delete') THEN v_value END)),
                append_times = CASE WHEN r_change.name <> 'message.timestamp.type' THEN q.append_times
                    WHEN v_value = 'LogAppendTime' THEN q.append_times + multirange(tstzrange(clock_timestamp(), NULL))
                    ELSE q.append_times - multirange(tstzrange(clock_timestamp(), NULL)) END
            WHERE q.id = r_queue.id;
        END IF;
    END LOOP;
END $$;

-- Returns the queue options for a valid setting. Times are rounded up to seconds. A limit of 0 becomes the smallest
-- limit, because as an option it means none. Turning retention on must not activate limits that had no effect.
CREATE OR REPLACE FUNCTION queen._topic_options(r_queue queen.queues, p_name text, p_value text) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_number numeric := CASE WHEN p_name <> 'cleanup.policy' THEN p_value::numeric END;
    v_seconds numeric := least(ceil(v_number / 1000), 2147483647);
BEGIN
    RETURN CASE WHEN p_name LIKE 'retention.%' AND v_number >= 0 AND NOT r_queue.retention_enabled
        THEN '{"retentionEnabled": true, "retentionSeconds": 0, "completedRetentionSeconds": 0, "retentionBytes": 0,
            "retentionMessages": 0}' ELSE '{}' END::jsonb || CASE p_name
        WHEN 'cleanup.policy' THEN jsonb_build_object('cleanupPolicy', p_value)
        WHEN 'delete.retention.ms' THEN jsonb_build_object('deleteRetentionSeconds', v_seconds)
        WHEN 'min.compaction.lag.ms' THEN jsonb_build_object('minCompactionLagSeconds', v_seconds)
        WHEN 'retention.ms' THEN jsonb_build_object('retentionSeconds', CASE WHEN v_number >= 0
            THEN greatest(v_seconds, 1) ELSE 0 END)
        ELSE jsonb_build_object('retentionBytes', CASE WHEN v_number >= 0 THEN greatest(v_number, 1) ELSE 0 END)
    END;
END $$;

-- Reports whether a topic refuses a batch for the range of its timestamps. As in Kafka, the deprecated
-- message.timestamp.difference.max.ms applies where the two newer settings have their default.
CREATE OR REPLACE FUNCTION queen._is_untimely(p_settings jsonb, p_min_ms bigint, p_max_ms bigint) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- Inlined, this would be prepared for every call of log_produce_v1, even for topics without settings.
    RETURN NOT p_settings @> '{"message.timestamp.type": "LogAppendTime"}' AND (
        coalesce(nullif(p_settings ->> 'message.timestamp.before.max.ms', '9223372036854775807'),
            p_settings ->> 'message.timestamp.difference.max.ms')::numeric
            + p_min_ms < queen._epoch_ms(clock_timestamp())
        OR coalesce(nullif(p_settings ->> 'message.timestamp.after.max.ms', '9223372036854775807'),
            p_settings ->> 'message.timestamp.difference.max.ms')::numeric
            + queen._epoch_ms(clock_timestamp()) < p_max_ms);
END $$;

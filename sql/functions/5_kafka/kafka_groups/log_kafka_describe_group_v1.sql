/*
 * Answers DescribeGroups for one group. As in Kafka, an unknown group or one of the type consumer is Dead, and only a
 * stable one shows its protocol, metadata and assignments. A group that only native consumers use is Empty.
 *
 * Locks:     the group's row, and without waiting the queues and subscriptions that it gives up.
 * Isolation: READ COMMITTED only.
 * Raises:    55P03 if a lock is unavailable for 5 s; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_describe_group_v1(
    p_group text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kafka_description_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_group queen.kafka_groups := queen._kafka_lock_group(v_tenant, p_group);
    v_exists boolean := queen._kafka_group_exists(v_tenant, p_group, r_group);
    v_protocol text;
BEGIN
    IF r_group.type = 'consumer' AND r_group.protocol_type IS NOT NULL THEN -- protocol_type is NULL after a deletion
        r_group := NULL;
        v_exists := false;
    END IF;
    v_protocol := CASE WHEN r_group.state = 'Stable' THEN r_group.protocol END;
    RETURN QUERY
    SELECT CASE WHEN v_exists THEN coalesce(r_group.state, 'Empty') ELSE 'Dead' END,
           coalesce(r_group.protocol_type, ''), coalesce(v_protocol, ''), array_agg(m.member_id),
           array_agg(m.instance_id), array_agg(m.client_id), array_agg(m.client_host),
           array_agg(coalesce(m.metadata[array_position(m.protocols, v_protocol)], '')),
           array_agg(CASE WHEN v_protocol IS NULL THEN '' ELSE m.assignment END)
    FROM (
        SELECT * FROM queen.kafka_members x WHERE x.group_id = r_group.id AND x.state <> 'pending' ORDER BY x.member_id
    ) m;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_describe_group_v1(text, uuid) IS
'Returns the state and the members of a Kafka consumer group.';

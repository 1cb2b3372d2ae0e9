/*
 * Answers ConsumerGroupDescribe for one group. As in Kafka, a classic group is not found, and a member's partitions
 * include those that it has yet to give up.
 *
 * Locks:     the group's row, and without waiting the queues and subscriptions that it gives up.
 * Isolation: READ COMMITTED only.
 * Bounds:    the members and partitions of the group.
 * Raises:    55P03 if a lock is unavailable for 5 s; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_describe_consumers_v1(
    p_group text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kafka_consumers_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_group queen.kafka_groups := queen._kafka_lock_group(queen._tenant(p_tenant_id), p_group);
    v_owned jsonb := queen._kafka_partitions_by_member(r_group.id, p_targets => false);
    v_targets jsonb := queen._kafka_partitions_by_member(r_group.id, p_targets => true);
BEGIN
    IF r_group.type = 'consumer' AND r_group.protocol_type IS NOT NULL THEN -- protocol_type is NULL after a deletion
        RETURN QUERY
        SELECT '' AS error, r_group.state, r_group.generation, r_group.assigned_generation,
            coalesce(r_group.protocol, 'uniform') COLLATE "default",
            coalesce(json_agg(json_build_object(
                'memberId', m.member_id, 'instanceId', m.instance_id, 'rackId', m.rack_id, 'memberEpoch', m.epoch,
                'clientId', m.client_id, 'clientHost', m.client_host, 'subscribedTopics', m.topic_names,
                'subscribedTopicRegex', m.pattern,
                'owned', v_owned -> m.member_id, 'target', v_targets -> m.member_id
            ) ORDER BY m.member_id), '[]')
        FROM queen.kafka_members m WHERE m.group_id = r_group.id;
    ELSE
        RETURN QUERY
        -- The error, followed by an empty state, two generations, the assignor and the members.
        SELECT coalesce((queen._kafka_check_name(p_group)).error, 'GROUP_ID_NOT_FOUND'), '', 0, 0, '', '[]'::json;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_describe_consumers_v1(text, uuid) IS
'Returns the state and the members of a Kafka group with group.protocol=consumer.';

-- Returns an object with an array for each owner or target, which has the id, name and partition numbers of each topic.
CREATE OR REPLACE FUNCTION queen._kafka_partitions_by_member(p_group_id uuid, p_targets boolean) RETURNS jsonb
LANGUAGE sql STABLE AS $$
    SELECT jsonb_object_agg(m.member_id, m.topics)
    FROM (
        SELECT t.member_id, jsonb_agg(to_jsonb(t) - 'member_id' ORDER BY t.topic) AS topics
        FROM (
            SELECT CASE WHEN p_targets THEN a.target ELSE a.owner END AS member_id, a.queue_id AS id, a.topic,
                   array_agg(a.partition ORDER BY a.partition) AS partitions
            FROM queen.kafka_assignments a WHERE a.group_id = p_group_id GROUP BY 1, 2, 3
        ) t
        WHERE t.member_id IS NOT NULL GROUP BY t.member_id
    ) m
$$;

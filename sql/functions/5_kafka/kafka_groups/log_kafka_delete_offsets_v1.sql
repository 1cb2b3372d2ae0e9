/*
 * Answers OffsetDelete, with a row for each element. If the whole request is refused, it has one row with the item -1.
 *
 * Locks:     the group's row; the (tenant, group) advisory lock; partitions without a cursor FOR KEY SHARE; the cursors
 *            in id order.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for mismatched arrays; 55P03 if a lock is unavailable for 5 s; QN403 if the session may not act for
 *            the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_delete_offsets_v1(
    p_group text,
    p_topics text[],
    p_partitions integer[],
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kafka_outcome_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_group queen.kafka_groups := queen._kafka_lock_group(v_tenant, p_group);
    r_refusal queen.kafka_outcome_row := coalesce(
        queen._kafka_check_name(p_group),
        queen._kafka_over_limit('partitions', cardinality(p_topics), 'the partitions to delete', 'INVALID_REQUEST'),
        CASE WHEN NOT queen._kafka_group_exists(v_tenant, p_group, r_group)
                THEN queen._kafka_outcome('GROUP_ID_NOT_FOUND')
            -- The topics of members are known only for the protocol type consumer.
            WHEN r_group.state <> 'Empty' AND r_group.protocol_type <> 'consumer'
                THEN queen._kafka_outcome('NON_EMPTY_GROUP') END);
    v_in_use uuid[]; -- the topics on which the group has consumers or runs a task
    v_ids uuid[];
BEGIN
    PERFORM queen._check_lengths('p_topics', queen._list_length(p_topics), queen._list_length(p_partitions));
    IF r_refusal.error IS NOT NULL THEN
        RETURN QUERY SELECT -1, r_refusal.error, r_refusal.reason;
    ELSE
        v_in_use := ARRAY(
            SELECT t.id FROM queen._kafka_named_topics(v_tenant, p_topics) t
            WHERE queen._has_native_consumers(t.id, p_group) OR queen._is_task_group(t.id, p_group)
               OR EXISTS (SELECT FROM queen.kafka_members m WHERE m.group_id = r_group.id AND t.name = ANY (m.topics)));
        v_ids := ARRAY(
            SELECT r.partition_id FROM queen._kafka_requested_partitions(v_tenant, p_topics, p_partitions) r
            WHERE r.error IS NULL AND r.queue_id <> ALL (v_in_use));
        PERFORM queen._kafka_lock_cursors(v_tenant, p_group, v_ids);
        PERFORM queen._delete_cursors(v_ids, p_group);
        PERFORM queen._kafka_unsubscribe(v_tenant, p_group,
            ARRAY(SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = ANY (v_ids)));
        PERFORM queen._kafka_drop_staged_offsets(p_group, v_ids);
        PERFORM queen._kafka_moved_back(p_group, v_ids);
        RETURN QUERY
        SELECT r.item,
               coalesce(r.error, CASE WHEN r.queue_id = ANY (v_in_use) THEN 'GROUP_SUBSCRIBED_TO_TOPIC' END, ''), '' AS reason
        FROM queen._kafka_requested_partitions(v_tenant, p_topics, p_partitions) r
        ORDER BY r.item;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_delete_offsets_v1(text, text[], integer[], uuid) IS
'Deletes the cursors of a consumer group in partitions of topics that it is not reading.';

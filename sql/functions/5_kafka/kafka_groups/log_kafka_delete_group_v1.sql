/*
 * Answers DeleteGroups for one group. It deletes the group from topics only, because Kafka clients do not see the other
 * queues on which the name may be in use.
 *
 * Locks:     the group's row; then for each topic the group's advisory locks, its subscriptions and its cursors.
 * Isolation: READ COMMITTED only.
 * Raises:    55P03 if a lock is unavailable for 5 s; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_delete_group_v1(
    p_group text,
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
        CASE WHEN NOT queen._kafka_group_exists(v_tenant, p_group, r_group)
                THEN queen._kafka_outcome('GROUP_ID_NOT_FOUND')
            WHEN r_group.state <> 'Empty' THEN queen._kafka_outcome('NON_EMPTY_GROUP') END,
        (SELECT queen._kafka_outcome('NON_EMPTY_GROUP', queen._task_group_refusal(t.queue_id, p_group, 'delete'))
         FROM queen._kafka_group_topics(v_tenant, p_group) t WHERE queen._is_task_group(t.queue_id, p_group) LIMIT 1),
        (SELECT queen._kafka_in_native_use(t.topic, 'NON_EMPTY_GROUP')
         FROM queen._kafka_group_topics(v_tenant, p_group) t
         WHERE queen._has_native_consumers(t.queue_id, p_group) LIMIT 1));
BEGIN
    IF r_refusal.error IS NULL THEN
        PERFORM queen.delete_consumer_group_v1(p_group, t.topic, p_delete_metadata => true, p_tenant_id => v_tenant)
        FROM (SELECT * FROM queen._kafka_group_topics(v_tenant, p_group) x ORDER BY x.queue_id) t;
        DELETE FROM queen.kafka_groups g WHERE g.id = r_group.id;
    END IF;
    RETURN NEXT coalesce(r_refusal, queen._kafka_outcome());
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_delete_group_v1(text, uuid) IS
'Deletes a Kafka consumer group that has no members, with its cursors on topics.';

/*
 * Answers LeaveGroup, with a row for each member. An administrator names a static member by its instance id alone.
 *
 * Locks:     the group's row, and without waiting the queues and subscriptions that it gives up.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for mismatched arrays; 55P03 if a lock is unavailable for 5 s; QN403 if the session may not act for
 *            the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_leave_group_v1(
    p_group text,
    p_member_ids text[],
    p_instance_ids text[],
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kafka_outcome_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_group queen.kafka_groups := queen._kafka_lock_group(v_tenant, p_group);
    r_refusal queen.kafka_outcome_row := coalesce(queen._kafka_check_name(p_group),
        queen._kafka_over_limit('members', cardinality(p_member_ids), 'the members that leave', 'INVALID_REQUEST'));
    r_out queen.kafka_outcome_row;
    v_member_id text;
    v_leaving text[] := '{}';
BEGIN
    PERFORM queen._check_lengths('p_member_ids', queen._list_length(p_member_ids), queen._list_length(p_instance_ids));
    FOR i IN 1 .. coalesce(cardinality(p_member_ids), 0) LOOP
        -- Find the member by its instance id if one is given, and else by its member id. A member that is named twice leaves once.
        SELECT m.member_id INTO v_member_id FROM queen.kafka_members m
        WHERE m.group_id = r_group.id AND r_refusal.error IS NULL AND m.member_id <> ALL (v_leaving) AND CASE
            WHEN p_instance_ids[i] IS NULL THEN m.member_id = p_member_ids[i]
            ELSE m.instance_id = p_instance_ids[i] END;
        r_out := coalesce(r_refusal, queen._kafka_outcome(CASE WHEN v_member_id IS NULL THEN 'UNKNOWN_MEMBER_ID'
            -- The instance id now belongs to another member.
            WHEN p_member_ids[i] NOT IN ('', v_member_id) THEN 'FENCED_INSTANCE_ID' ELSE '' END));
        IF r_out.error = '' THEN
            v_leaving := array_append(v_leaving, v_member_id);
        END IF;
        r_out.item := i - 1;
        RETURN NEXT r_out;
    END LOOP;
    IF v_leaving <> '{}' THEN
        PERFORM queen._kafka_remove(r_group, v_leaving);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_leave_group_v1(text, text[], text[], uuid) IS
'Removes members from a Kafka consumer group, which then rebalances.';

/*
 * Answers JoinGroup. p_metadata has an element for each of p_protocols. p_topics are the topics that are named in
 * that metadata. With p_require_member_id, a new dynamic member first gets only its id, so that a client that gives up
 * and retries does not leave members behind. The first rebalance of an empty group waits until no member has been added
 * for p_initial_delay_ms, or until its deadline, so that members that start together get their partitions at once.
 *
 * Locks:     the group's row, then the queues that it claims, FOR NO KEY UPDATE in id order.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for mismatched arrays; 55P03 if a lock is unavailable for 5 s; QN403 if the session may not act for
 *            the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_join_group_v1(
    p_group text,
    p_member_id text,
    p_instance_id text,
    p_protocol_type text,
    p_protocols text[],
    p_metadata bytea[],
    p_topics text[],
    p_session_timeout_ms integer,
    p_rebalance_timeout_ms integer,
    p_require_member_id boolean DEFAULT false,
    p_client_id text DEFAULT '',
    p_client_host text DEFAULT '',
    p_tenant_id uuid DEFAULT NULL,
    p_initial_delay_ms integer DEFAULT 0
) RETURNS SETOF queen.kafka_join_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_join queen._kafka_join_request;
    r_group queen.kafka_groups;
    r_refusal queen.kafka_outcome_row;
    v_is_new boolean := coalesce(p_member_id, '') = '';
    v_known_id text; -- the id under which the group knows the member, or NULL
BEGIN
    r_join.group_type := 'classic';
    r_join.instance_id := p_instance_id;
    r_join.client_id := left(coalesce(p_client_id, ''), 255);
    r_join.client_host := left(coalesce(p_client_host, ''), 255);
    r_join.member_id := CASE WHEN v_is_new THEN coalesce(p_instance_id, r_join.client_id) || '-' || gen_random_uuid()
        ELSE p_member_id END;
    r_join.session_timeout := p_session_timeout_ms * interval '1 ms';
    -- Version 0 has no rebalance timeout.
    r_join.rebalance_timeout := CASE WHEN p_rebalance_timeout_ms > 0 THEN p_rebalance_timeout_ms * interval '1 ms'
        ELSE r_join.session_timeout END;
    r_join.protocol_type := coalesce(p_protocol_type, '');
    r_join.protocols := coalesce(p_protocols, '{}');
    r_join.metadata := ARRAY(SELECT coalesce(m, '') FROM unnest(p_metadata) m);
    r_join.metadata_bytes := (SELECT coalesce(sum(length(m)), 0) FROM unnest(p_metadata) m);
    r_join.topics := coalesce(p_topics, '{}');
    PERFORM queen._check_lengths('p_protocols', queen._list_length(r_join.protocols),
        queen._list_length(coalesce(p_metadata, '{}'))), queen._check_lengths('p_topics', queen._list_length(p_topics));

    r_refusal := queen._kafka_check_join(v_tenant, p_group, r_join);
    IF r_refusal.error IS NULL THEN
        r_group := queen._kafka_lock_group(v_tenant, p_group, p_create => v_is_new);
        SELECT m.member_id INTO v_known_id FROM queen.kafka_members m
        WHERE m.group_id = r_group.id AND r_group.type = 'classic'
          AND CASE WHEN p_instance_id IS NULL THEN m.member_id = p_member_id ELSE m.instance_id = p_instance_id END;
        r_refusal := CASE
            WHEN NOT v_is_new AND v_known_id IS NULL THEN queen._kafka_outcome('UNKNOWN_MEMBER_ID')
            WHEN NOT v_is_new AND v_known_id <> p_member_id THEN queen._kafka_outcome('FENCED_INSTANCE_ID')
            ELSE queen._kafka_check_fit(r_group, r_join, v_known_id) END;
    END IF;
    IF r_refusal.error IS NULL AND r_group.type <> 'classic' THEN -- an empty group takes the type of its first member
        UPDATE queen.kafka_groups g SET type = 'classic', protocol = NULL WHERE g.id = r_group.id
        RETURNING * INTO r_group;
    END IF;

    IF r_refusal.error IS NOT NULL THEN
        RETURN NEXT queen._kafka_refuse_join(r_refusal, coalesce(p_member_id, ''));
    ELSIF v_is_new AND p_instance_id IS NULL AND p_require_member_id THEN
        INSERT INTO queen.kafka_members (group_id, member_id, state, client_id, client_host, session_timeout,
            rebalance_timeout)
        VALUES (r_group.id, r_join.member_id, 'pending', r_join.client_id, r_join.client_host, r_join.session_timeout,
            r_join.rebalance_timeout);
        RETURN NEXT queen._kafka_refuse_join(queen._kafka_outcome('MEMBER_ID_REQUIRED'), r_join.member_id);
    ELSE
        -- The first member starts the delay, and each that is not a member yet starts it again while it lasts.
        IF p_initial_delay_ms > 0 AND (r_group.state = 'Empty' OR (r_group.delayed_until > clock_timestamp()
            AND queen._kafka_member_error(r_group.id, v_known_id, p_instance_id => NULL) <> '')) THEN
            UPDATE queen.kafka_groups g SET delayed_until = clock_timestamp() + p_initial_delay_ms * interval '1 ms'
            WHERE g.id = r_group.id RETURNING * INTO r_group;
        END IF;
        RETURN NEXT queen._kafka_join(r_group, r_join, v_known_id);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_join_group_v1(text, text, text, text, text[], bytea[], text[], integer, integer,
    boolean, text, text, uuid, integer) IS
'Adds a member to a Kafka consumer group, or joins it to the next generation. If the result is waiting, call '
'log_kafka_await_join_v1 until it is not.';

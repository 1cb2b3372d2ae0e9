/*
 * Answers ConsumerGroupHeartbeat. The epoch 0 joins, -1 leaves, and -2 leaves for a restart. Except in a join, NULL
 * stands for an unchanged argument, and an empty pattern for none. p_matches has the topics that match each pattern.
 * p_topic_ids and p_partitions list the partitions that the member is reading. A server that passes p_server_id promises
 * to report it if no further heartbeat arrives within p_report_ms. Then a heartbeat that changes nothing neither
 * locks the group nor writes its rows.
 *
 * Locks:     if there is something to write, the group's row, the queues that it claims or gives up, and one of its
 *            activity rows; last, the server's advisory lock.
 * Isolation: READ COMMITTED only.
 * Bounds:    the members and topics of the group; for the first heartbeat of a generation, also its partitions.
 * Raises:    QN400 for mismatched arrays; 55P03 if a lock is unavailable for 5 s; QN403 if the session may not act for
 *            the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_consumer_heartbeat_v1(
    p_group text,
    p_member_id text,
    p_epoch integer,
    p_topic_ids uuid[] DEFAULT NULL,
    p_partitions integer[] DEFAULT NULL,
    p_topics text[] DEFAULT NULL,
    p_pattern text DEFAULT NULL,
    p_matches jsonb DEFAULT NULL,
    p_assignor text DEFAULT NULL,
    p_instance_id text DEFAULT NULL,
    p_rack_id text DEFAULT NULL,
    p_rebalance_timeout_ms integer DEFAULT NULL,
    p_session_timeout_ms integer DEFAULT 45000,
    p_client_id text DEFAULT '',
    p_client_host text DEFAULT '',
    p_tenant_id uuid DEFAULT NULL,
    p_server_id uuid DEFAULT NULL,
    p_report_ms integer DEFAULT NULL
) RETURNS SETOF queen.kafka_heartbeat_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_group queen.kafka_groups := (
        SELECT g FROM queen.kafka_groups g WHERE g.tenant_id = v_tenant AND g.name = p_group COLLATE "C");
    r_member queen.kafka_members := (
        SELECT m FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.member_id = p_member_id COLLATE "C");
    r_sent queen.kafka_members;
    r_topics record;
    r_outcome queen.kafka_outcome_row;
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_lengths('p_topic_ids', queen._list_length(coalesce(p_topic_ids, '{}')),
        queen._list_length(coalesce(p_partitions, '{}'))),
        queen._check_lengths('p_topics', queen._list_length(p_topics));
    -- 1. Put the arguments into the form of a member's row.
    r_sent.member_id := p_member_id;
    r_sent.epoch := p_epoch;
    r_sent.instance_id := p_instance_id;
    r_sent.rack_id := p_rack_id;
    r_sent.client_id := left(coalesce(p_client_id, ''), 255);
    r_sent.client_host := left(coalesce(p_client_host, ''), 255);
    r_sent.session_timeout := p_session_timeout_ms * interval '1 ms';
    r_sent.rebalance_timeout := CASE WHEN p_rebalance_timeout_ms >= 0 THEN p_rebalance_timeout_ms * interval '1 ms' END;
    -- A join has the whole subscription, so the successor of a static member inherits none.
    r_sent.protocols := CASE WHEN p_assignor IS NOT NULL THEN ARRAY[p_assignor] WHEN p_epoch = 0 THEN '{}' END;
    r_sent.topic_names := coalesce(queen._kafka_sorted_names(p_topics), CASE WHEN p_epoch = 0 THEN '{}'::text[] END);
    r_sent.pattern := coalesce(p_pattern, CASE WHEN p_epoch = 0 THEN '' END);
    r_sent.matches := CASE WHEN r_sent.pattern IS NOT NULL THEN queen._kafka_matches(p_matches, r_sent.pattern) END;

    -- 2. Answer without a lock if nothing has changed. r_outcome.error stays NULL until the heartbeat is decided, and is empty for
    -- success.
    IF queen._kafka_is_regular(r_group, r_member, r_sent, p_topic_ids, p_partitions)
        AND NOT EXISTS (SELECT FROM queen._kafka_outdated_patterns(r_group.id, p_matches)) THEN
        SELECT * INTO r_topics FROM queen._kafka_assignable_topics(r_group);
        IF r_topics.hash = r_group.topics_hash
            AND queen._kafka_renew_unlocked(r_group, p_member_id, p_server_id, p_report_ms) THEN
            r_outcome := queen._kafka_outcome('', r_topics.reason);
        END IF;
    END IF;
    -- 3. Otherwise validate it.
    IF r_outcome.error IS NULL THEN
        r_outcome := coalesce(
            CASE WHEN p_epoch = 0 AND (r_sent.rebalance_timeout IS NULL OR p_topic_ids IS DISTINCT FROM '{}'
                OR (p_topics IS NULL AND p_pattern IS NULL)) THEN queen._kafka_outcome('INVALID_REQUEST',
                'a join needs a rebalance timeout, topics or a pattern, and an empty list of partitions') END,
            queen._kafka_check_sent(v_tenant, p_group, r_sent));
    END IF;
    -- 4. Lock the group and apply it.
    IF r_outcome.error IS NULL THEN
        r_group := queen._kafka_lock_group(v_tenant, p_group, p_create => p_epoch = 0);
        r_group := queen._kafka_store_matches(r_group, p_matches);
        r_outcome := queen._kafka_apply_heartbeat(r_group, r_sent, p_topic_ids, p_partitions);
        SELECT * INTO r_group FROM queen.kafka_groups g WHERE g.id = r_group.id;
        SELECT * INTO r_member FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.member_id = p_member_id;
        PERFORM queen._kafka_renew_session(r_group, p_member_id, p_server_id, p_report_ms)
        WHERE r_outcome.error = '' AND p_epoch >= 0;
    END IF;
    -- 5. Answer. The last argument says whether the request had all fields. A client sends them after an error, when it may have
    -- missed an answer, so it gets its assignment again.
    RETURN NEXT queen._kafka_answer_heartbeat(r_outcome,
        CASE WHEN r_outcome.error = '' AND p_epoch >= 0 THEN r_member END,
        p_topic_ids IS NOT NULL AND r_sent.rebalance_timeout IS NOT NULL AND num_nonnulls(p_topics, p_pattern) > 0);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_consumer_heartbeat_v1(text, text, integer, uuid[], integer[], text[], text, jsonb,
    text, text, text, integer, integer, text, text, uuid, uuid, integer) IS
'Lets a Kafka consumer with group.protocol=consumer join, stay in or leave its group, and returns its partitions.';

-- Applies a valid heartbeat to its locked group, whose fields are NULL if it has no row, or refuses it.
CREATE OR REPLACE FUNCTION queen._kafka_apply_heartbeat(
    r_group queen.kafka_groups,
    r_sent queen.kafka_members,
    p_topic_ids uuid[],
    p_partitions integer[]
) RETURNS queen.kafka_outcome_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- The stored member with the heartbeat's instance id, or else with its member id: false sorts first.
    r_known queen.kafka_members := (
        SELECT m FROM queen.kafka_members m
        WHERE r_group.type = 'consumer' AND m.group_id = r_group.id
          AND (m.member_id = r_sent.member_id OR m.instance_id = r_sent.instance_id)
        ORDER BY m.member_id = r_sent.member_id LIMIT 1);
    r_refusal queen.kafka_outcome_row := queen._kafka_check_identity(r_known, r_sent);
    r_join queen._kafka_join_request;
BEGIN
    IF r_refusal.error IS NULL AND r_sent.epoch >= 0 THEN
        r_join := queen._kafka_as_join(
            queen._kafka_as_sent(CASE WHEN r_sent.epoch = 0 THEN r_sent ELSE r_known END, r_sent));
        -- A running member goes on with its other topics if one is unavailable; see _kafka_assignable_topics.
        r_join.topics := CASE WHEN r_known.member_id IS NULL THEN r_join.topics ELSE '{}' END;
        r_refusal := queen._kafka_check_fit(r_group, r_join, r_known.member_id);
    END IF;
    IF r_refusal.error IS NOT NULL THEN
        RETURN r_refusal;
    ELSIF r_sent.epoch < 0 THEN
        PERFORM queen._kafka_leave(r_group, r_known, r_sent.epoch);
        RETURN queen._kafka_outcome();
    END IF;
    r_group := queen._kafka_store_member(r_group, r_known, r_sent);
    IF r_group.state = 'Assigning' THEN
        r_group := queen._kafka_assign(r_group);
    END IF;
    PERFORM queen._kafka_reconcile(r_group, r_sent, p_topic_ids, p_partitions);
    r_group := queen._kafka_update_state(r_group);
    RETURN queen._kafka_outcome('', (SELECT t.reason FROM queen._kafka_assignable_topics(r_group) t));
END $$;

-- Returns the answer to a heartbeat. r_member has NULL fields if the member was refused or has left.
CREATE OR REPLACE FUNCTION queen._kafka_answer_heartbeat(
    r_outcome queen.kafka_outcome_row,
    r_member queen.kafka_members,
    p_full boolean
) RETURNS queen.kafka_heartbeat_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_out queen.kafka_heartbeat_row;
BEGIN
    r_out.error := r_outcome.error;
    r_out.reason := r_outcome.reason;
    r_out.epoch := coalesce(r_member.epoch, 0);
    r_out.patterns := queen._kafka_watched_patterns(r_member);
    -- The member waits if a partition has yet to reach it, or if the targets have yet to be chosen.
    r_out.waiting := EXISTS (
        SELECT FROM queen.kafka_assignments a
        WHERE a.group_id = r_member.group_id AND a.target = r_member.member_id AND a.owner IS DISTINCT FROM a.target
        UNION ALL SELECT FROM queen.kafka_groups g WHERE g.id = r_member.group_id AND g.state = 'Assigning');
    r_out.members := (
        SELECT count(*) FROM queen.kafka_members m WHERE r_out.waiting AND m.group_id = r_member.group_id);
    r_out.has_assignment := r_member.state IS NOT NULL AND (p_full OR r_member.state = 'notified');
    SELECT array_agg(a.queue_id), array_agg(a.partition) INTO r_out.topic_ids, r_out.partitions
    FROM (
        SELECT * FROM queen.kafka_assignments x
        WHERE r_out.has_assignment AND x.group_id = r_member.group_id AND x.owner = r_member.member_id AND NOT x.revoked
        ORDER BY x.queue_id, x.partition
    ) a;
    RETURN r_out;
END $$;

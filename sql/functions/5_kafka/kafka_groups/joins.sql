-- Returns the answer to a join that is refused.
CREATE OR REPLACE FUNCTION queen._kafka_refuse_join(r_refusal queen.kafka_outcome_row, p_member_id text)
RETURNS queen.kafka_join_row
LANGUAGE sql IMMUTABLE AS $$
    SELECT r_refusal.error AS error, r_refusal.reason AS reason, false AS waiting, p_member_id AS member_id,
           -1 AS generation, NULL AS protocol_type, NULL AS protocol, '' AS leader, '{}'::text[] AS member_ids,
           '{}'::text[] AS instance_ids, '{}'::bytea[] AS metadata
$$;

-- Returns the answer to the join of a member of a locked group.
CREATE OR REPLACE FUNCTION queen._kafka_answer_join(r_group queen.kafka_groups, p_member_id text)
RETURNS queen.kafka_join_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- A refusal without an error supplies the defaults.
    r_out queen.kafka_join_row := queen._kafka_refuse_join(queen._kafka_outcome(), p_member_id);
BEGIN
    r_out.waiting := (
        SELECT m.state = 'joining' FROM queen.kafka_members m
        WHERE m.group_id = r_group.id AND m.member_id = p_member_id);
    IF r_out.waiting THEN
        RETURN r_out;
    END IF;
    r_out.generation := r_group.generation;
    r_out.protocol_type := r_group.protocol_type;
    r_out.protocol := r_group.protocol;
    r_out.leader := coalesce(r_group.leader, '');
    IF r_group.leader = p_member_id THEN
        -- If the next rebalance has begun, this may include newer members. The leader's sync is then refused anyway.
        SELECT array_agg(m.member_id), array_agg(m.instance_id),
               array_agg(m.metadata[array_position(m.protocols, r_group.protocol)])
        INTO r_out.member_ids, r_out.instance_ids, r_out.metadata
        FROM (
            SELECT * FROM queen.kafka_members x WHERE x.group_id = r_group.id AND r_group.protocol = ANY (x.protocols)
            ORDER BY x.member_id
        ) m;
    END IF;
    RETURN r_out;
END $$;

/*
 * Stores the member of an accepted join under r_join.member_id, and starts a rebalance if the join needs one.
 * p_known_id is the id that the member had until now, or NULL. It differs if a static member has restarted.
 *
 * Locks:     the caller holds the group's row; then the queues that it claims, FOR NO KEY UPDATE in id order.
 */
CREATE OR REPLACE FUNCTION queen._kafka_join(
    r_group queen.kafka_groups,
    r_join queen._kafka_join_request,
    p_known_id text
) RETURNS queen.kafka_join_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_id text := r_join.member_id;
    v_unchanged boolean := EXISTS (
        SELECT FROM queen.kafka_members m
        WHERE m.group_id = r_group.id AND m.member_id = v_id AND m.protocols = r_join.protocols
          AND m.metadata = r_join.metadata);
    v_rebalance boolean;
BEGIN
    UPDATE queen.kafka_members m SET member_id = v_id
    WHERE m.group_id = r_group.id AND m.member_id = p_known_id AND p_known_id <> v_id;
    INSERT INTO queen.kafka_members (group_id, member_id, instance_id, state, client_id, client_host, session_timeout,
        rebalance_timeout, protocols, metadata, metadata_bytes, topics)
    VALUES (r_group.id, v_id, r_join.instance_id, 'joining', r_join.client_id, r_join.client_host,
        r_join.session_timeout, r_join.rebalance_timeout, r_join.protocols, r_join.metadata, r_join.metadata_bytes,
        r_join.topics)
    ON CONFLICT (group_id, member_id) DO UPDATE
    SET client_id = excluded.client_id, client_host = excluded.client_host, session_timeout = excluded.session_timeout,
        rebalance_timeout = excluded.rebalance_timeout, protocols = excluded.protocols, metadata = excluded.metadata,
        metadata_bytes = excluded.metadata_bytes, topics = excluded.topics, last_seen_at = excluded.last_seen_at,
        server_id = NULL;
    r_group := queen._kafka_release_queues(queen._kafka_claim_queues(r_group,
        ARRAY(SELECT t.id FROM queen._kafka_named_topics(r_group.tenant_id, r_join.topics) t)));
    -- v_unchanged means that the member has joined before with the same protocols and metadata. A restarted static member causes a
    -- rebalance only if another protocol now wins the vote.
    v_rebalance := CASE
        WHEN r_group.state = 'CompletingRebalance' THEN NOT v_unchanged
        WHEN r_group.state <> 'Stable' THEN true
        WHEN p_known_id <> v_id THEN queen._kafka_select_protocol(r_group.id) <> r_group.protocol
        -- The leader joins again when it has seen a change of the topics, which only a rebalance can apply.
        ELSE NOT v_unchanged OR r_group.leader = v_id END;
    -- r_group keeps the old id of a restarted leader. Unless there is a rebalance, the answer thus makes it a follower,
    -- and it does not compute assignments that a stable group would ignore.
    UPDATE queen.kafka_groups g SET leader = v_id
    WHERE g.id = r_group.id AND g.leader = p_known_id AND g.leader <> v_id;
    IF FOUND AND v_rebalance THEN
        r_group.leader := v_id;
    END IF;
    IF v_rebalance THEN
        UPDATE queen.kafka_members m SET state = 'joining' WHERE m.group_id = r_group.id AND m.member_id = v_id;
        IF r_group.state <> 'PreparingRebalance' THEN
            r_group.protocol_type := r_join.protocol_type;
            r_group := queen._kafka_enter(r_group, 'PreparingRebalance');
        END IF;
        r_group := queen._kafka_complete_join(r_group);
    ELSE
        PERFORM queen._kafka_assert(g) FROM queen.kafka_groups g WHERE g.id = r_group.id;
    END IF;
    RETURN queen._kafka_answer_join(r_group, v_id);
END $$;

/*
 * Answers SyncGroup. The leader passes an element of p_assignments for each of p_member_ids. A follower that must wait
 * for them repeats the call, which keeps it alive.
 *
 * p_repeated marks such a repetition. In r_refusal, error is NULL until the request is decided, and empty if it is accepted.
 *
 * Locks:     the group's row, at most once a second while the member must wait; then the queues that it claims, FOR NO
 *            KEY UPDATE in id order.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for mismatched arrays; 55P03 if a lock is unavailable for 5 s; QN403 if the session may not act for
 *            the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_sync_group_v1(
    p_group text,
    p_member_id text,
    p_instance_id text,
    p_generation integer,
    p_protocol_type text DEFAULT NULL,
    p_protocol text DEFAULT NULL,
    p_member_ids text[] DEFAULT NULL,
    p_assignments bytea[] DEFAULT NULL,
    p_repeated boolean DEFAULT false,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kafka_sync_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_group queen.kafka_groups;
    r_refusal queen.kafka_outcome_row := queen._kafka_check_name(p_group);
    r_out queen.kafka_sync_row;
BEGIN
    PERFORM queen._check_lengths('p_member_ids', queen._list_length(p_member_ids), queen._list_length(p_assignments));
    IF p_repeated AND queen._kafka_still_waits(v_tenant, p_group, p_member_id, 'CompletingRebalance', 'synced') THEN
        r_refusal := queen._kafka_outcome();
    ELSIF r_refusal.error IS NULL THEN
        r_group := queen._kafka_lock_group(v_tenant, p_group);
        r_refusal := queen._kafka_outcome(queen._kafka_admit(r_group, p_member_id, p_instance_id, p_generation));
    END IF;
    IF r_refusal.error = '' AND r_group.id IS NOT NULL THEN -- the group was locked above
        r_refusal := queen._kafka_sync(r_group, p_member_id, p_protocol_type, p_protocol, p_member_ids, p_assignments);
        -- The assignment is returned even if the next rebalance has begun. A follower that asks only every 250 ms would
        -- otherwise miss it whenever a cooperative member joins again at once.
        SELECT g.protocol_type, g.protocol, m.assignment INTO r_out.protocol_type, r_out.protocol, r_out.assignment
        FROM queen.kafka_groups g
        JOIN queen.kafka_members m ON m.group_id = g.id AND m.member_id = p_member_id
        WHERE g.id = r_group.id AND g.assigned_generation = p_generation AND r_refusal.error = '';
    END IF;
    r_out.error := r_refusal.error;
    r_out.reason := r_refusal.reason;
    r_out.waiting := r_out.error = '' AND r_out.assignment IS NULL;
    r_out.assignment := coalesce(r_out.assignment, '');
    RETURN NEXT r_out;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_sync_group_v1(text, text, text, integer, text, text, text[], bytea[], boolean, uuid)
    IS
'Stores the assignments of a Kafka group''s leader, and returns that of the calling member. If the result is waiting, '
'call it again with p_repeated.';

-- Applies the sync of a member of the current generation to its locked group, or refuses it.
CREATE OR REPLACE FUNCTION queen._kafka_sync(
    r_group queen.kafka_groups,
    p_member_id text,
    p_protocol_type text,
    p_protocol text,
    p_member_ids text[],
    p_assignments bytea[]
) RETURNS queen.kafka_outcome_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_refusal queen.kafka_outcome_row;
BEGIN
    IF p_protocol_type <> r_group.protocol_type OR p_protocol <> r_group.protocol THEN
        RETURN queen._kafka_outcome('INCONSISTENT_GROUP_PROTOCOL');
    ELSIF r_group.state = 'PreparingRebalance' AND r_group.assigned_generation < r_group.generation THEN -- no assignments came
        RETURN queen._kafka_outcome('REBALANCE_IN_PROGRESS');
    END IF;
    UPDATE queen.kafka_members m SET state = 'synced'
    WHERE m.group_id = r_group.id AND m.member_id = p_member_id AND m.state <> 'joining';
    IF NOT FOUND THEN -- the member has already joined the next rebalance
        RETURN queen._kafka_outcome('REBALANCE_IN_PROGRESS');
    ELSIF r_group.state = 'CompletingRebalance' AND r_group.leader = p_member_id THEN
        r_refusal := coalesce(
            queen._kafka_over_limit('members', cardinality(p_member_ids), 'the assignments', 'INVALID_REQUEST'),
            queen._kafka_over_limit('member_bytes', (SELECT max(length(a)) FROM unnest(p_assignments) a),
                'the bytes of an assignment', 'INVALID_REQUEST'),
            queen._kafka_over_limit('group_bytes', (SELECT sum(length(a)) FROM unnest(p_assignments) a),
                'the bytes of all assignments', 'INVALID_REQUEST'));
        IF r_refusal.error IS NOT NULL THEN
            -- The followers must not wait for assignments that will never be stored.
            PERFORM queen._kafka_enter(r_group, 'PreparingRebalance');
            RETURN r_refusal;
        END IF;
        UPDATE queen.kafka_members m SET assignment = coalesce(u.assignment, '')
        FROM unnest(p_member_ids, p_assignments) u (member_id, assignment)
        WHERE m.group_id = r_group.id AND m.member_id = u.member_id AND m.state <> 'pending';
        -- The leader may have assigned a topic that was created after the members had joined.
        r_group := queen._kafka_claim_queues(r_group, ARRAY(
            SELECT t.id
            FROM queen._kafka_named_topics(r_group.tenant_id,
                ARRAY(SELECT unnest(m.topics) FROM queen.kafka_members m WHERE m.group_id = r_group.id)) t
            WHERE t.id <> ALL (r_group.queue_ids) AND NOT queen._has_native_consumers(t.id, r_group.name)));
        r_group.assigned_generation := r_group.generation;
        PERFORM queen._kafka_enter(r_group, 'Stable');
    END IF;
    RETURN queen._kafka_outcome();
END $$;

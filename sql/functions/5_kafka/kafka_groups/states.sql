/*
 * A Kafka consumer group is a state machine in kafka_groups and kafka_members. No timer drives it: every call locks the
 * group's row and first applies the transitions that are due. This is the classic protocol; 5_kafka/kafka_consumers has the
 * other.
 *
 * Group state          Meaning
 *   Empty                It has no members, except pending ones.
 *   PreparingRebalance   It waits for all members to join again.
 *   CompletingRebalance  A generation has begun, and the group waits for the leader's assignments.
 *   Stable               The generation has its assignments.
 *
 * From                 To                   When
 *   Empty                PreparingRebalance   a member joins
 *   PreparingRebalance   CompletingRebalance  all members are joining, none is pending and any initial delay is over;
 *                                             or the deadline passes and at least one is joining; the generation rises
 *   PreparingRebalance   Empty                the last member is removed; the generation rises
 *   CompletingRebalance  Stable               the leader syncs
 *   CompletingRebalance  PreparingRebalance   a member is added, replaced or removed, or joins with other metadata
 *   Stable               PreparingRebalance   a member is added or removed, or joins with other metadata; the leader
 *                                             joins; a static member is replaced and another protocol wins the vote
 *
 * Member state         Meaning
 *   pending              It has been given an id with MEMBER_ID_REQUIRED, and has not yet joined with it.
 *   joining              It has joined the rebalance that is being prepared.
 *   joined               It belongs to the current generation, and has not yet synced.
 *   synced               It has asked for its assignment in the current generation.
 *
 * From                 To                   When
 *   (none)               pending              a dynamic member joins without an id, in version 4 or later
 *   (none), any          joining              it joins, and a rebalance is or starts being prepared
 *   any but pending      joined               a generation begins; only static members get here without joining
 *   joined               synced               it syncs
 *   any                  (removed)            it leaves; its session expires; it misses the deadline to sync or,
 *                                             unless it is static, to join; the database fails over or is restored; a
 *                                             seek or a deletion changes the cursors of one of the group's topics; one
 *                                             of those topics is deleted, or the group is paused on it
 *
 * The functions in this file require the lock on the group's row, take the row as it is now, and return it as it has
 * become.
 */

-- Raises an error unless the invariants of a group hold. A failure is a bug, and rolls the transition back.
CREATE OR REPLACE FUNCTION queen._kafka_assert(r_group queen.kafka_groups) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_members record;
BEGIN
    SELECT count(*) AS members, count(*) FILTER (WHERE m.state = 'joining') AS joining,
           bool_or(m.member_id = r_group.leader) AS has_leader, bool_and(r_group.protocol = ANY (m.protocols)) AS agreed
    INTO r_members
    FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.state <> 'pending';
    ASSERT (r_group.state = 'Empty') = (r_group.deadline IS NULL), 'exactly the empty groups have no deadline';
    ASSERT r_group.assigned_generation <= r_group.generation, 'a future generation has assignments';
    IF r_group.state = 'Empty' THEN
        ASSERT r_members.members = 0, 'an empty group has members';
    ELSIF r_group.state <> 'PreparingRebalance' THEN
        ASSERT r_members.joining = 0, 'a member waits for a rebalance that is not being prepared';
        ASSERT r_members.has_leader, 'the leader is not a member';
        ASSERT r_members.agreed, 'a member does not support the protocol of its generation';
        ASSERT (r_group.state = 'Stable') = (r_group.assigned_generation = r_group.generation),
            'exactly the stable groups have assignments for their generation';
    END IF;
END $$;

-- Stores a group in p_state. Every state but Empty gets the longest rebalance timeout of a member as its deadline.
CREATE OR REPLACE FUNCTION queen._kafka_enter(r_group queen.kafka_groups, p_state text) RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.kafka_groups g
    SET state = p_state, generation = r_group.generation, assigned_generation = r_group.assigned_generation,
        protocol_type = r_group.protocol_type, protocol = r_group.protocol, leader = r_group.leader,
        changed_at = clock_timestamp(),
        delayed_until = CASE WHEN p_state = 'PreparingRebalance' THEN g.delayed_until END,
        deadline = CASE WHEN p_state <> 'Empty' THEN clock_timestamp() + (
            SELECT coalesce(max(m.rebalance_timeout), '0') FROM queen.kafka_members m
            WHERE m.group_id = g.id AND m.state <> 'pending') END
    WHERE g.id = r_group.id
    RETURNING * INTO STRICT r_group;
    PERFORM queen._kafka_assert(r_group);
    RETURN r_group;
END $$;

-- Returns the protocols that all members of a group support.
CREATE OR REPLACE FUNCTION queen._kafka_common_protocols(p_group_id uuid) RETURNS text[]
LANGUAGE sql STABLE AS $$
    SELECT ARRAY(
        SELECT p.name
        FROM queen.kafka_members m, unnest(m.protocols) p (name)
        WHERE m.group_id = p_group_id
        GROUP BY p.name
        HAVING count(DISTINCT m.member_id) = (
            SELECT count(*) FROM queen.kafka_members x WHERE x.group_id = p_group_id AND x.state <> 'pending'))
$$;

-- Returns the protocol with the most votes. Each member votes for the first common one in its list.
CREATE OR REPLACE FUNCTION queen._kafka_select_protocol(p_group_id uuid) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_common text[] := queen._kafka_common_protocols(p_group_id);
BEGIN
    RETURN (
        SELECT v.name
        FROM queen.kafka_members m
        CROSS JOIN LATERAL (
            SELECT p.name FROM unnest(m.protocols) WITH ORDINALITY p (name, ord)
            WHERE p.name = ANY (v_common) ORDER BY p.ord LIMIT 1
        ) v
        WHERE m.group_id = p_group_id
        GROUP BY v.name
        ORDER BY count(*) DESC, v.name
        LIMIT 1);
END $$;

-- Ends the preparation of a rebalance if nobody is left to wait for, or if its deadline has passed.
CREATE OR REPLACE FUNCTION queen._kafka_complete_join(r_group queen.kafka_groups) RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF r_group.state <> 'PreparingRebalance' THEN
        RETURN r_group;
    ELSIF r_group.deadline <= clock_timestamp() THEN
        -- Remove the members that have not joined again, except the static ones, which have an instance id.
        DELETE FROM queen.kafka_members m
        WHERE m.group_id = r_group.id AND m.state IN ('joined', 'synced') AND m.instance_id IS NULL;
    ELSIF (r_group.delayed_until > clock_timestamp()
        OR EXISTS (SELECT FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.state <> 'joining'))
        AND EXISTS (SELECT FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.state <> 'pending') THEN
        -- The initial delay is not over or someone has yet to join, and the group is not empty.
        RETURN r_group;
    END IF;
    -- The leader stays if it has joined again. Otherwise the oldest member that has joined succeeds it.
    r_group.leader := (
        SELECT m.member_id FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.state = 'joining'
        ORDER BY m.member_id IS DISTINCT FROM r_group.leader, m.created_at, m.member_id LIMIT 1);
    r_group.protocol := queen._kafka_select_protocol(r_group.id); -- NULL if no member is left
    IF r_group.protocol IS NOT NULL AND r_group.leader IS NULL THEN
        -- Only static members are left, and none has joined. Wait until one does or their sessions expire.
        RETURN queen._kafka_release_queues(queen._kafka_enter(r_group, 'PreparingRebalance'));
    END IF;
    -- The session of a member that is joining is not renewed here, because its connection may have closed.
    UPDATE queen.kafka_members m SET state = 'joined', assignment = ''
    WHERE m.group_id = r_group.id AND m.state <> 'pending';
    r_group.generation := r_group.generation + 1;
    RETURN queen._kafka_release_queues(
        queen._kafka_enter(r_group, CASE WHEN r_group.leader IS NULL THEN 'Empty' ELSE 'CompletingRebalance' END));
END $$;

-- Removes members, and rebalances unless they were all pending. The same call completes a join that waited for them.
CREATE OR REPLACE FUNCTION queen._kafka_remove(r_group queen.kafka_groups, p_member_ids text[])
RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rebalance boolean;
BEGIN
    IF r_group.type = 'consumer' THEN
        RETURN queen._kafka_remove_consumers(r_group, p_member_ids);
    ELSIF p_member_ids <> '{}' THEN
        WITH removed AS (
            DELETE FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.member_id = ANY (p_member_ids)
            RETURNING m.state
        )
        SELECT bool_or(r.state <> 'pending') INTO v_rebalance FROM removed r;
        IF v_rebalance AND r_group.state <> 'PreparingRebalance' THEN
            r_group := queen._kafka_enter(r_group, 'PreparingRebalance');
        END IF;
        r_group := queen._kafka_release_queues(r_group);
    END IF;
    RETURN queen._kafka_complete_join(r_group);
END $$;

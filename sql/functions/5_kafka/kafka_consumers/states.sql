/*
 * A group of the type consumer has members with group.protocol=consumer (KIP-848). They only send heartbeats. The group
 * chooses a target for each partition, and moves the partition there while all others are being read. It shares its
 * row, its lock, its sessions and its offsets with the classic protocol of 5_kafka/kafka_groups.
 *
 * Group state     Meaning
 *   Empty           It has no members. The next one decides its type.
 *   Assigning       The members, their subscriptions or their topics have changed, and the generation has risen. The
 *                   next heartbeat chooses the targets.
 *   Reconciling     A partition is not with its target, or a member has not reached the generation.
 *   Stable          Neither is the case.
 *
 * A partition is one row of kafka_assignments, so it cannot have two owners. It moves in three steps:
 *
 *   1. A heartbeat of its owner finds that it has another target. It is marked as revoked, and left out of the answer.
 *   2. The owner commits, and reports its partitions without this one, which then has no owner.
 *   3. A heartbeat of the target takes it, unless that member has revoked partitions itself.
 *
 * Member state    Meaning
 *   notified        It has not yet reported the partitions that it was last given, so every answer repeats them.
 *   acknowledged    It has reported them.
 *   fenced          Its positions are void. It keeps its partitions, which it may still be reading, but cannot commit.
 *   away            It is static and has left. Its partitions wait for its successor until its session expires.
 *
 * From            To              When
 *   (none), any     notified        its partitions change, or it reports others
 *   notified        acknowledged    it reports exactly its partitions, and they do not change
 *   any but away    fenced          the database fails over or is restored; a seek or a deletion changes the cursors
 *   any             away            a static member leaves for a restart
 *   any             (removed)       it leaves; its session expires; it keeps a revoked partition beyond its rebalance
 *                                   timeout
 *
 * The functions in this folder that take a group's row require its lock, and return it as it has become.
 */

-- Begins a generation, whose targets the next heartbeat chooses.
CREATE OR REPLACE FUNCTION queen._kafka_next_generation(r_group queen.kafka_groups) RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.kafka_groups g
    SET type = 'consumer', protocol_type = 'consumer', generation = g.generation + 1, changed_at = clock_timestamp(),
        state = CASE WHEN EXISTS (SELECT FROM queen.kafka_members m WHERE m.group_id = g.id) THEN 'Assigning'
            ELSE 'Empty' END
    WHERE g.id = r_group.id
    RETURNING * INTO STRICT r_group;
    RETURN r_group;
END $$;

-- Frees the partitions that nobody can be reading, and stores whether a group that has its targets is stable.
CREATE OR REPLACE FUNCTION queen._kafka_update_state(r_group queen.kafka_groups) RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_state text;
BEGIN
    IF r_group.state = 'Assigning' THEN
        RETURN r_group;
    END IF;
    -- A member that is away cannot report that it has given a partition up.
    UPDATE queen.kafka_assignments a SET owner = NULL, owner_epoch = NULL, revoked = false
    WHERE a.group_id = r_group.id AND (a.revoked OR a.target IS DISTINCT FROM a.owner) AND a.owner = ANY (ARRAY(
        SELECT m.member_id FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.state = 'away'));
    DELETE FROM queen.kafka_assignments a WHERE a.group_id = r_group.id AND a.target IS NULL AND a.owner IS NULL;
    v_state := CASE WHEN EXISTS (
        SELECT FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.epoch <> r_group.generation
    ) OR EXISTS (
        SELECT FROM queen.kafka_assignments a WHERE a.group_id = r_group.id AND a.owner IS DISTINCT FROM a.target
    ) THEN 'Reconciling' ELSE 'Stable' END;
    IF v_state <> r_group.state THEN
        UPDATE queen.kafka_groups g SET state = v_state WHERE g.id = r_group.id RETURNING * INTO STRICT r_group;
    END IF;
    RETURN r_group;
END $$;

-- Removes members, and frees their partitions.
CREATE OR REPLACE FUNCTION queen._kafka_remove_consumers(r_group queen.kafka_groups, p_member_ids text[])
RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF p_member_ids = '{}' THEN
        RETURN r_group;
    END IF;
    DELETE FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.member_id = ANY (p_member_ids);
    r_group := queen._kafka_next_generation(r_group);
    IF r_group.state = 'Empty' THEN
        DELETE FROM queen.kafka_assignments a WHERE a.group_id = r_group.id;
        UPDATE queen.kafka_groups g SET topics = '{}', topics_hash = NULL, protocol = NULL, delayed_until = NULL
        WHERE g.id = r_group.id RETURNING * INTO STRICT r_group;
    ELSE
        UPDATE queen.kafka_assignments a SET owner = NULL, owner_epoch = NULL, revoked = false
        WHERE a.group_id = r_group.id AND a.owner = ANY (p_member_ids);
    END IF;
    RETURN queen._kafka_release_queues(r_group);
END $$;

-- Makes all members join again and read the cursors. They are not removed, because the first to return would then be
-- given partitions that the others are still reading. The new generation keeps their late commits out afterwards.
CREATE OR REPLACE FUNCTION queen._kafka_fence(r_group queen.kafka_groups) RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.kafka_members m SET state = 'fenced'
    WHERE m.group_id = r_group.id AND m.state IN ('notified', 'acknowledged');
    RETURN CASE WHEN FOUND THEN queen._kafka_next_generation(r_group) ELSE r_group END;
END $$;

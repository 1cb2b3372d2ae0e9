-- In these functions, r_sent has the fields of a heartbeat that describe its member. NULL stands for an unchanged one.
-- Its epoch is 0 for a join, -1 for leaving, and -2 for leaving before a restart. A static member is one with an instance id. When it
-- restarts, its successor has the same instance id and a new member id. states.sql lists the states of members.

-- Returns a member with the settings and the subscription of a heartbeat.
CREATE OR REPLACE FUNCTION queen._kafka_as_sent(r_member queen.kafka_members, r_sent queen.kafka_members)
RETURNS queen.kafka_members
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    r_member.client_id := r_sent.client_id;
    r_member.client_host := r_sent.client_host;
    r_member.session_timeout := r_sent.session_timeout;
    r_member.instance_id := coalesce(r_member.instance_id, r_sent.instance_id);
    r_member.rack_id := coalesce(r_sent.rack_id, r_member.rack_id);
    r_member.rebalance_timeout := coalesce(r_sent.rebalance_timeout, r_member.rebalance_timeout);
    r_member.protocols := coalesce(r_sent.protocols, r_member.protocols);
    IF r_sent.topic_names IS NOT NULL OR r_sent.pattern IS NOT NULL THEN
        r_member.topic_names := coalesce(r_sent.topic_names, r_member.topic_names);
        r_member.pattern := coalesce(r_sent.pattern, r_member.pattern);
        r_member.matches := coalesce(r_sent.matches, r_member.matches);
        r_member.topics := queen._kafka_sorted_names(r_member.topic_names || r_member.matches);
        r_member.metadata_bytes := octet_length(array_to_string(r_member.topics, '') || r_member.pattern);
    END IF;
    RETURN r_member;
END $$;

-- Returns a member as the checks of a classic join need it.
CREATE OR REPLACE FUNCTION queen._kafka_as_join(r_member queen.kafka_members) RETURNS queen._kafka_join_request
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    r_join queen._kafka_join_request;
BEGIN
    r_join.group_type := 'consumer';
    r_join.protocol_type := 'consumer';
    r_join.protocols := ARRAY[coalesce(r_member.protocols[1], 'uniform')];
    r_join.instance_id := r_member.instance_id;
    r_join.session_timeout := r_member.session_timeout;
    r_join.topics := coalesce(r_member.topics, '{}');
    r_join.metadata_bytes := r_member.metadata_bytes;
    RETURN r_join;
END $$;

-- Returns the refusal for a heartbeat that is invalid whatever the state of its group, or NULL.
CREATE OR REPLACE FUNCTION queen._kafka_check_sent(p_tenant_id uuid, p_group text, r_sent queen.kafka_members)
RETURNS queen.kafka_outcome_row
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce(
        CASE WHEN r_sent.member_id = '' OR queen._is_bad_name(r_sent.member_id) OR r_sent.rack_id = ''
                OR queen._is_bad_name(coalesce(r_sent.rack_id, '')) THEN queen._kafka_outcome('INVALID_REQUEST',
                'the member id and client.rack must have 1 to 255 characters, and no control characters')
            WHEN (r_sent.epoch >= -2) IS NOT TRUE THEN queen._kafka_outcome('INVALID_REQUEST',
                'the member epoch must be at least -2')
            WHEN r_sent.protocols[1] NOT IN ('uniform', 'range') THEN queen._kafka_outcome('UNSUPPORTED_ASSIGNOR',
                'group.remote.assignor must be uniform or range')
        END,
        -- Applying r_sent to itself computes its derived fields, topics and metadata_bytes.
        queen._kafka_check_join(p_tenant_id, p_group, queen._kafka_as_join(queen._kafka_as_sent(r_sent, r_sent))));
END $$;

-- Returns the refusal for a heartbeat that does not come from the member r_known of its locked group, or NULL. r_known
-- has the heartbeat's instance id, or else its member id, or NULL fields.
CREATE OR REPLACE FUNCTION queen._kafka_check_identity(r_known queen.kafka_members, r_sent queen.kafka_members)
RETURNS queen.kafka_outcome_row
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN CASE
        -- In the first four cases, the instance id belongs to a member with another member id.
        -- A failover can lose the restart of a static member, whose successor must then join again instead of stopping.
        WHEN r_known.member_id <> r_sent.member_id AND r_sent.epoch > 0 AND r_known.state IN ('away', 'fenced')
            THEN queen._kafka_outcome('UNKNOWN_MEMBER_ID')
        -- Only a join can take an instance id over.
        WHEN r_known.member_id <> r_sent.member_id AND r_sent.epoch <> 0 THEN queen._kafka_outcome('FENCED_INSTANCE_ID')
        WHEN r_known.member_id <> r_sent.member_id AND r_known.state = 'fenced'
            THEN queen._kafka_outcome('COORDINATOR_LOAD_IN_PROGRESS', format('after a seek or a failover, '
                'group.instance.id %s is kept for its former member until the session of that has expired',
                to_json(r_sent.instance_id)))
        -- The former member must have left, and the new member id must be unused.
        WHEN r_known.member_id <> r_sent.member_id AND (r_known.state <> 'away' OR EXISTS (
            SELECT FROM queen.kafka_members m WHERE m.group_id = r_known.group_id AND m.member_id = r_sent.member_id
        )) THEN queen._kafka_outcome('UNRELEASED_INSTANCE_ID', format('group.instance.id %s is in use; close its '
            'consumer, or wait until the session of that has expired', to_json(r_sent.instance_id)))
        WHEN r_sent.epoch <> 0 AND r_known.member_id IS NULL THEN queen._kafka_outcome('UNKNOWN_MEMBER_ID')
        WHEN r_sent.epoch > 0 AND r_known.state = 'fenced' THEN queen._kafka_outcome('FENCED_MEMBER_EPOCH',
            'the group was moved or deleted, or the database has failed over; the member joins again')
        -- A member that has missed an answer still has its previous epoch.
        WHEN r_sent.epoch > 0 AND r_sent.epoch NOT IN (r_known.epoch, r_known.previous_epoch)
            THEN queen._kafka_outcome('FENCED_MEMBER_EPOCH')
    END;
END $$;

/*
 * Stores the member of an accepted heartbeat, which was r_known until now, and begins a generation if it needs one.
 * A member that joins again, or succeeds a static one, has given up all partitions but is still their target.
 */
CREATE OR REPLACE FUNCTION queen._kafka_store_member(
    r_group queen.kafka_groups,
    r_known queen.kafka_members,
    r_sent queen.kafka_members
) RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_new queen.kafka_members := queen._kafka_as_sent(CASE WHEN r_sent.epoch = 0 THEN r_sent ELSE r_known END, r_sent);
BEGIN
    IF r_known.member_id IS NULL THEN
        -- Pending members are left from classic joins. The new row has placeholders, which the UPDATE below replaces.
        DELETE FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.state = 'pending';
        INSERT INTO queen.kafka_members (group_id, member_id, state, client_id, client_host, session_timeout,
            rebalance_timeout)
        VALUES (r_group.id, r_sent.member_id, 'notified', '', '', '0', '0');
    ELSIF r_sent.epoch = 0 THEN
        UPDATE queen.kafka_assignments a SET owner = NULL, owner_epoch = NULL, revoked = false
        WHERE a.group_id = r_group.id AND a.owner = r_known.member_id;
        UPDATE queen.kafka_assignments a SET target = r_sent.member_id
        WHERE a.group_id = r_group.id AND a.target = r_known.member_id AND a.target <> r_sent.member_id;
    END IF;
    -- A deletion of the group has ended its subscriptions.
    PERFORM queen._kafka_subscribe(r_group.name, r_group.queue_ids) WHERE r_sent.epoch = 0;
    IF r_new IS DISTINCT FROM r_known THEN
        UPDATE queen.kafka_members m
        SET member_id = r_new.member_id, instance_id = r_new.instance_id, client_id = r_new.client_id,
            client_host = r_new.client_host, session_timeout = r_new.session_timeout, rack_id = r_new.rack_id,
            rebalance_timeout = r_new.rebalance_timeout, protocols = r_new.protocols, topic_names = r_new.topic_names,
            pattern = r_new.pattern, matches = r_new.matches, topics = r_new.topics,
            metadata_bytes = r_new.metadata_bytes
        WHERE m.group_id = r_group.id AND m.member_id = coalesce(r_known.member_id, r_sent.member_id);
    END IF;
    -- The targets must be chosen again if the member's topics or assignor have changed, or the topics themselves.
    IF (r_new.topics, r_new.protocols) IS DISTINCT FROM (r_known.topics, r_known.protocols)
        OR r_group.topics_hash <> (SELECT t.hash FROM queen._kafka_assignable_topics(r_group) t) THEN
        RETURN queen._kafka_next_generation(r_group);
    END IF;
    RETURN r_group;
END $$;

-- Lets a member leave. With the epoch -2, a static one only makes way for its successor.
CREATE OR REPLACE FUNCTION queen._kafka_leave(r_group queen.kafka_groups, r_known queen.kafka_members, p_epoch integer)
RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF p_epoch = -1 OR r_known.instance_id IS NULL THEN
        RETURN queen._kafka_remove_consumers(r_group, ARRAY[r_known.member_id]);
    END IF;
    UPDATE queen.kafka_members m
    SET state = 'away', epoch = -2, previous_epoch = -2, revoke_by = NULL, last_seen_at = clock_timestamp(),
        server_id = NULL
    WHERE m.group_id = r_group.id AND m.member_id = r_known.member_id;
    RETURN queen._kafka_update_state(r_group);
END $$;

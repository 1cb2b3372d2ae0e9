-- Returns a limit of Kafka groups and transactions. A name's 255 characters and the server's settings are elsewhere.
CREATE OR REPLACE FUNCTION queen._kafka_limit(p_name text) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE p_name
        WHEN 'groups' THEN 10000                 -- of a tenant, with members in the last hour
        WHEN 'members' THEN 1000                 -- of a group, including pending ones
        WHEN 'protocols' THEN 16                 -- of a member
        WHEN 'topics' THEN 10000                 -- of a member
        WHEN 'member_bytes' THEN 1048576         -- a member's metadata for all protocols, and its assignment
        WHEN 'group_bytes' THEN 33554432         -- the same for all members together
        WHEN 'partitions' THEN 10000             -- in a request for offsets, and in a transaction
        WHEN 'offset_metadata_bytes' THEN 4096
        WHEN 'min_session_ms' THEN 6000          -- these two are Kafka's defaults
        WHEN 'max_session_ms' THEN 1800000
    END
$$;

-- Returns a result with the item 0. Without arguments it means success. The checks below return NULL if they find nothing wrong, so
-- coalesce yields the first refusal.
CREATE OR REPLACE FUNCTION queen._kafka_outcome(p_error text DEFAULT '', p_reason text DEFAULT '')
RETURNS queen.kafka_outcome_row
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 0 AS item, p_error, p_reason
$$;

-- Returns p_error with a reason if p_value is above the named limit, and otherwise NULL.
CREATE OR REPLACE FUNCTION queen._kafka_over_limit(p_limit text, p_value bigint, p_what text, p_error text)
RETURNS queen.kafka_outcome_row
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_value > queen._kafka_limit(p_limit) THEN queen._kafka_outcome(p_error,
        format('%s would be %s, and the limit is %s', p_what, p_value, queen._kafka_limit(p_limit))) END
$$;

-- Returns the refusal for an invalid group name, or NULL.
CREATE OR REPLACE FUNCTION queen._kafka_check_name(p_group text) RETURNS queen.kafka_outcome_row
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN queen._is_bad_name(p_group) OR p_group = '' THEN queen._kafka_outcome('INVALID_GROUP_ID',
        'a group id must have 1 to 255 characters, and no control characters')
    WHEN starts_with(p_group, queen._feed_group('')) THEN queen._kafka_outcome('INVALID_GROUP_ID',
        'group ids that begin with feed: are reserved for the option feedQueue') END
$$;

-- Returns the refusal for a join that is invalid whatever the state of its group, or NULL.
CREATE OR REPLACE FUNCTION queen._kafka_check_join(p_tenant_id uuid, p_group text, r_join queen._kafka_join_request)
RETURNS queen.kafka_outcome_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_session_ms numeric := extract(epoch FROM r_join.session_timeout) * 1000;
BEGIN
    RETURN coalesce(
        queen._kafka_check_name(p_group),
        CASE
            WHEN (v_session_ms BETWEEN queen._kafka_limit('min_session_ms') AND queen._kafka_limit('max_session_ms'))
                IS NOT TRUE THEN queen._kafka_outcome('INVALID_SESSION_TIMEOUT', format('session.timeout.ms must be '
                    'from %s to %s', queen._kafka_limit('min_session_ms'), queen._kafka_limit('max_session_ms')))
            WHEN r_join.protocol_type = '' OR r_join.protocols = '{}'
                THEN queen._kafka_outcome('INCONSISTENT_GROUP_PROTOCOL',
                    'a member needs a protocol type and a protocol')
            WHEN r_join.instance_id = '' OR EXISTS (
                SELECT FROM unnest(r_join.protocols || r_join.topics || r_join.protocol_type
                    || coalesce(r_join.instance_id, '')) n
                WHERE queen._is_bad_name(n)
            ) THEN queen._kafka_outcome('INVALID_REQUEST', 'group.instance.id and the names of protocols and topics '
                'must have 1 to 255 characters, and no control characters')
        END,
        queen._kafka_over_limit('protocols', cardinality(r_join.protocols), 'the member''s protocols',
            'INVALID_REQUEST'),
        queen._kafka_over_limit('topics', cardinality(r_join.topics), 'the member''s topics', 'INVALID_REQUEST'),
        queen._kafka_over_limit('member_bytes', r_join.metadata_bytes, 'the bytes of the member''s metadata',
            'INVALID_REQUEST'),
        -- Only a new group counts against the tenant's limit.
        CASE WHEN NOT EXISTS (SELECT FROM queen.kafka_groups g WHERE g.tenant_id = p_tenant_id AND g.name = p_group)
            THEN queen._kafka_over_limit('groups', (SELECT count(*) + 1 FROM queen.kafka_groups g
                WHERE g.tenant_id = p_tenant_id), 'the tenant''s groups in use', 'POLICY_VIOLATION') END);
END $$;

-- Returns the refusal for a join that does not fit its locked group, or NULL. p_known_id is the id under which the
-- group knows the member, if it does. It locks the topics that the join would claim, so that it sees their controls.
CREATE OR REPLACE FUNCTION queen._kafka_check_fit(
    r_group queen.kafka_groups,
    r_join queen._kafka_join_request,
    p_known_id text
) RETURNS queen.kafka_outcome_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_others record;
    v_unclaimed uuid[] := queen._kafka_lock_unclaimed(r_group, r_join.topics);
BEGIN
    IF r_group.state <> 'Empty' AND r_group.type <> r_join.group_type THEN
        RETURN queen._kafka_outcome('COORDINATOR_LOAD_IN_PROGRESS', format('the group has members with '
            'group.protocol=%s; those with %s wait until all have left', r_group.type, r_join.group_type));
    ELSIF r_group.state <> 'Empty' AND r_group.type = 'classic' AND (r_group.protocol_type <> r_join.protocol_type
        OR NOT r_join.protocols && queen._kafka_common_protocols(r_group.id)) THEN -- it shares no protocol with the members
        RETURN queen._kafka_outcome('INCONSISTENT_GROUP_PROTOCOL', format('the members support only %s of type %s',
            to_json(queen._kafka_common_protocols(r_group.id)), to_json(r_group.protocol_type)));
    END IF;
    SELECT count(*) AS members, coalesce(sum(m.metadata_bytes), 0) AS bytes INTO r_others
    FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.member_id IS DISTINCT FROM p_known_id;
    RETURN coalesce(
        queen._kafka_over_limit('members', r_others.members + 1, 'the group''s members', 'GROUP_MAX_SIZE_REACHED'),
        queen._kafka_over_limit('group_bytes', r_others.bytes + r_join.metadata_bytes,
            'the bytes of all members'' metadata', 'GROUP_MAX_SIZE_REACHED'),
        -- On a topic that it would claim, the group must have no pause or limit, and no consumers that pop.
        (SELECT c FROM unnest(v_unclaimed) q (id), queen._kafka_check_controls(q.id, r_group.name, p_waits => true) c
         WHERE c.error IS NOT NULL LIMIT 1),
        (SELECT queen._kafka_in_native_use(q.name) FROM queen.queues q
         WHERE q.id = ANY (v_unclaimed) AND queen._has_native_consumers(q.id, r_group.name) LIMIT 1));
END $$;

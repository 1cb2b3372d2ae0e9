-- Describes the Kafka members of a group on a queue for operators, or returns NULL if it has none.
CREATE OR REPLACE FUNCTION queen._kafka_document(p_queue_id uuid, p_group text) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    -- The partitions of each member, unless the group is a classic one.
    v_owned jsonb := (
        SELECT jsonb_object_agg(o.owner, o.names)
        FROM (
            SELECT a.owner, array_agg(queen._spread_name(a.partition) ORDER BY a.partition) AS names
            FROM queen.queues q
            JOIN queen.kafka_groups g ON g.tenant_id = q.tenant_id AND g.name = p_group COLLATE "C"
            JOIN queen.kafka_assignments a ON a.group_id = g.id AND a.queue_id = q.id
            WHERE q.id = p_queue_id AND a.owner IS NOT NULL GROUP BY a.owner
        ) o);
BEGIN
    RETURN (
        SELECT json_build_object(
            'groupProtocol', kafka_group.type,
            'state', kafka_group.state,
            'generation', kafka_group.generation,
            'protocol', kafka_group.protocol,
            'members', json_agg(json_build_object(
                'memberId', members.member_id,
                'instanceId', members.instance_id,
                'clientId', members.client_id,
                'host', members.client_host,
                'lastSeenAt', queen._utc_ms(greatest(members.last_seen_at, least(sessions.seen_until, statement_timestamp()))),
                'partitions', coalesce(v_owned -> members.member_id,
                    to_jsonb(queen._kafka_assigned_partitions(members.assignment, queue.name)))) ORDER BY members.member_id))
        FROM queen._kafka_subscriber_sessions(p_queue_id, p_group, statement_timestamp()) sessions
        JOIN queen.kafka_members members ON members.group_id = sessions.group_id AND members.member_id = sessions.member_id
        JOIN queen.kafka_groups kafka_group ON kafka_group.id = members.group_id
        JOIN queen.queues queue ON queue.id = p_queue_id
        GROUP BY kafka_group.id);
END $$;

-- Returns the big-endian number in the p_size bytes after p_at, or NULL if the bytes end before it does.
CREATE OR REPLACE FUNCTION queen._kafka_number(p_bytes bytea, p_at bigint, p_size integer) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_at + p_size <= length(p_bytes)
        THEN ('x' || lpad(encode(substr(p_bytes, p_at::integer + 1, p_size), 'hex'), 16, '0'))::bit(64)::bigint END
$$;

/*
 * Returns the names of a topic's partitions in a consumer's assignment. Every version of that begins with its version
 * number and a list of topics, each with its name and its partition numbers. A client has written it, so it may be
 * malformed, and then yields nothing.
 *
 * The layout, with sizes in bytes, is: version (2), number of topics (4), and for each topic the length of its name (2), the name, the
 * number of its partitions (4) and each partition (4). A topic has at most 1,024 partitions.
 */
CREATE OR REPLACE FUNCTION queen._kafka_assigned_partitions(p_assignment bytea, p_topic text) RETURNS text[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_bytes bytea := p_assignment || ''::bytea; -- reads a stored value once
    v_at bigint := 6; -- where the current topic begins, from 0
    v_name_size bigint;
    v_partitions bigint;
    v_numbers_at bigint;
BEGIN
    -- A loop, because the position of a topic depends on the size of those before it.
    FOR i IN 1..least(coalesce(queen._kafka_number(v_bytes, 2, 4), 0), queen._kafka_limit('topics')) LOOP
        v_name_size := queen._kafka_number(v_bytes, v_at, 2);
        v_numbers_at := v_at + 2 + v_name_size + 4;
        v_partitions := queen._kafka_number(v_bytes, v_numbers_at - 4, 4);
        EXIT WHEN (v_numbers_at + 4 * v_partitions <= length(v_bytes)) IS NOT TRUE;
        IF substr(v_bytes, v_at::integer + 3, v_name_size::integer) = convert_to(p_topic, 'UTF8') THEN
            RETURN ARRAY(
                SELECT queen._spread_name(n::integer)
                FROM generate_series(0, least(v_partitions, 1024) - 1) k,
                    queen._kafka_number(v_bytes, v_numbers_at + 4 * k, 4) n
                WHERE n < 1024 ORDER BY n);
        END IF;
        v_at := v_numbers_at + 4 * v_partitions;
    END LOOP;
    RETURN '{}';
END $$;

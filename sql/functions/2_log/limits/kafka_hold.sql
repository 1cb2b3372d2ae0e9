-- A group is used by one protocol at a time on a queue. While Kafka members of the group subscribe to the queue, the
-- group's pops find nothing. 5_kafka/kafka_groups/one_protocol.sql has the other direction.

-- Returns the element of queues.kafka_group_hashes for a group. Hashes keep the row small, because every pop reads it.
CREATE OR REPLACE FUNCTION queen._kafka_group_hash(p_group text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    -- 195 is the seed. The hashes are stored, so it must not change.
    SELECT hashtextextended(p_group COLLATE "C", 195)
$$;

-- Reports, from a queue's row alone, whether a group may have Kafka members on it. The function is inlined.
CREATE OR REPLACE FUNCTION queen._may_have_kafka_members(p_hashes bigint[], p_group text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_hashes IS NOT NULL AND queen._kafka_group_hash(p_group) = ANY (p_hashes)
$$;

-- Returns the sessions of the members of a Kafka group that subscribe to a queue and are alive at p_now. The function
-- is inlined.
CREATE OR REPLACE FUNCTION queen._kafka_subscriber_sessions(p_queue_id uuid, p_group text, p_now timestamptz)
RETURNS TABLE (group_id uuid, member_id text, seen_until timestamptz, ends_at timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT g.id, s.member_id, s.seen_until, s.ends_at
    FROM queen.queues q
    JOIN queen.kafka_groups g ON g.tenant_id = q.tenant_id AND g.name = p_group COLLATE "C"
    CROSS JOIN LATERAL queen._kafka_sessions(g.id) s
    WHERE q.id = p_queue_id AND q.id = ANY (g.queue_ids) AND q.name COLLATE "C" = ANY (s.topics) AND s.ends_at > p_now
$$;

-- Returns the seconds until the last session of a group's Kafka members on a queue expires, or NULL if it has none.
CREATE OR REPLACE FUNCTION queen._kafka_hold_seconds(p_queue_id uuid, p_group text) RETURNS double precision
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
BEGIN
    RETURN (
        SELECT date_part('epoch', max(s.ends_at) - v_now)
        FROM queen._kafka_subscriber_sessions(p_queue_id, p_group, v_now) s);
END $$;

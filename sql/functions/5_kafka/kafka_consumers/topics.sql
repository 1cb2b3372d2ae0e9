/*
 * Returns the topics that can be assigned, among those to which a group subscribes, and a hash of them and their sizes.
 * One that workers are using, or on which the group has controls, is held back, and reason says so. A join is refused
 * for such a topic, so this concerns those that appear or are subscribed to later.
 *
 * Bounds:    one index lookup per topic. For one that the group has not claimed, also a search for its live leases and
 *            recent pops.
 */
CREATE OR REPLACE FUNCTION queen._kafka_assignable_topics(r_group queen.kafka_groups)
RETURNS TABLE (ids uuid[], names text[], sizes integer[], hash text, reason text)
LANGUAGE plpgsql VOLATILE ROWS 1 AS $$
BEGIN
    SELECT coalesce(array_agg(t.id) FILTER (WHERE t.obstacle IS NULL), '{}'),
           array_agg(t.name) FILTER (WHERE t.obstacle IS NULL),
           array_agg(t.numbered_partitions) FILTER (WHERE t.obstacle IS NULL), coalesce(min(t.obstacle), '')
    INTO ids, names, sizes, reason
    FROM (
        SELECT q.id, u.name, q.numbered_partitions, coalesce(
            CASE WHEN q.has_controls OR queen._is_task_group(q.id, r_group.name)
                THEN (queen._kafka_check_controls(q.id, r_group.name, p_waits => true)).reason END,
            CASE WHEN q.id <> ALL (r_group.queue_ids) AND queen._has_native_consumers(q.id, r_group.name)
                THEN (queen._kafka_in_native_use(u.name)).reason END) AS obstacle
        FROM unnest(r_group.topics) u (name)
        CROSS JOIN LATERAL queen._named_queue(r_group.tenant_id, u.name) q
        WHERE q.numbered_partitions > 0
        ORDER BY q.id OFFSET 0
    ) t;
    hash := encode(sha256(convert_to(concat(ids, sizes), 'UTF8')), 'hex');
    RETURN NEXT;
END $$;

-- Returns the distinct names in a list, in the order in which a member's row keeps them.
CREATE OR REPLACE FUNCTION queen._kafka_sorted_names(p_names text[]) RETURNS text[]
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS $$
    SELECT ARRAY(SELECT DISTINCT n COLLATE "C" FROM unnest(p_names) n ORDER BY 1)
$$;

-- Patterns have the syntax of RE2, which PostgreSQL lacks, so the server matches them against the names of the topics.
-- It does so when a heartbeat has a pattern, and for all patterns of a group on every heartbeat of its first member.
-- p_matches has an array of names for each pattern.

-- Returns the patterns whose matches a member's heartbeats must bring.
CREATE OR REPLACE FUNCTION queen._kafka_watched_patterns(r_member queen.kafka_members) RETURNS text[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(
        -- All patterns of the group if this is its active member with the lowest id, and otherwise none.
        SELECT DISTINCT m.pattern FROM queen.kafka_members m
        WHERE m.group_id = r_member.group_id AND m.pattern <> '' AND NOT EXISTS (
            SELECT FROM queen.kafka_members x
            WHERE x.group_id = r_member.group_id AND x.member_id < r_member.member_id
              AND x.state IN ('notified', 'acknowledged')));
END $$;

-- Returns the sorted names that match one pattern.
CREATE OR REPLACE FUNCTION queen._kafka_matches(p_matches jsonb, p_pattern text) RETURNS text[]
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT queen._kafka_sorted_names(ARRAY(SELECT jsonb_array_elements_text(p_matches -> p_pattern)))
$$;

-- Returns the patterns for which a member of a group has other matches.
CREATE OR REPLACE FUNCTION queen._kafka_outdated_patterns(p_group_id uuid, p_matches jsonb)
RETURNS TABLE (pattern text, matches text[])
LANGUAGE sql STABLE AS $$
    SELECT p.pattern, p.matches
    FROM (
        SELECT k, queen._kafka_matches(p_matches, k) FROM jsonb_object_keys(p_matches) k OFFSET 0
    ) p (pattern, matches)
    WHERE EXISTS (
        SELECT FROM queen.kafka_members m
        WHERE m.group_id = p_group_id AND m.pattern = p.pattern AND m.matches <> p.matches)
$$;

-- Gives all members their matches at once, so that a new topic moves no other partition back and forth.
CREATE OR REPLACE FUNCTION queen._kafka_store_matches(r_group queen.kafka_groups, p_matches jsonb)
RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.kafka_members m SET matches = p.matches, topics = queen._kafka_sorted_names(m.topic_names || p.matches)
    FROM queen._kafka_outdated_patterns(r_group.id, p_matches) p
    WHERE m.group_id = r_group.id AND m.pattern = p.pattern;
    RETURN CASE WHEN FOUND THEN queen._kafka_next_generation(r_group) ELSE r_group END;
END $$;

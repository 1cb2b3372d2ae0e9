-- A hold keeps a group from receiving messages until a given time, from all partitions or from one. The first kind refuses
-- pops as a rate limit does, and the second blocks a cursor as partitionRate does. While a group has a row in held_groups,
-- it counts as having controls, so no short path applies. 2_log/controls/change_holds.sql sets, lifts and deletes holds.

-- Returns the end of a group's latest hold on all partitions, which may have passed, or NULL.
CREATE OR REPLACE FUNCTION queen._group_held_until(p_queue_id uuid, p_group text) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT h.held_until FROM queen.held_groups h WHERE h.queue_id = p_queue_id AND h.consumer_group = p_group);
END $$;

-- Returns the end of a group's latest hold on one partition, which may have passed, or NULL.
CREATE OR REPLACE FUNCTION queen._partition_held_until(p_partition_id uuid, p_group text) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT h.held_until FROM queen.held_partitions h WHERE h.partition_id = p_partition_id AND h.consumer_group = p_group);
END $$;

-- Returns the number of partitions that a group holds one by one, but at most 1000.
CREATE OR REPLACE FUNCTION queen._count_held_partitions(p_queue_id uuid, p_group text, p_now timestamptz) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT count(*) FROM (
            SELECT FROM queen.held_partitions h
            WHERE h.queue_id = p_queue_id AND h.consumer_group = p_group AND h.held_until > p_now
            ORDER BY h.held_until LIMIT 1000) held);
END $$;

-- Returns the JSON member "holds" of get_group_controls_v1, or NULL if the group has no row in held_groups.
CREATE OR REPLACE FUNCTION queen._holds_document(p_queue_id uuid, p_group text) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    r_group queen.held_groups;
BEGIN
    SELECT * INTO r_group FROM queen.held_groups h WHERE h.queue_id = p_queue_id AND h.consumer_group = p_group;
    IF NOT FOUND THEN
        RETURN NULL;
    END IF;
    RETURN json_build_object(
        'lastSetAt', queen._utc_ms(r_group.last_set_at),
        'until', CASE WHEN r_group.held_until > v_now THEN queen._utc_ms(r_group.held_until) END,
        'partitionCount', queen._count_held_partitions(p_queue_id, p_group, v_now),
        'partitions', ARRAY(
            SELECT json_build_object('partition', p.name, 'until', queen._utc_ms(h.held_until))
            FROM queen.held_partitions h
            CROSS JOIN LATERAL (SELECT x.name FROM queen.log_partitions x WHERE x.id = h.partition_id OFFSET 0) p
            WHERE h.queue_id = p_queue_id AND h.consumer_group = p_group AND h.held_until > v_now
            ORDER BY h.held_until DESC LIMIT 10));
END $$;

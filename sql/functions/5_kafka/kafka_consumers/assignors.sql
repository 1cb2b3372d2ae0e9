-- A partition's target is the member that should read it, and its owner the one that does; see states.sql. The assignors set only
-- targets. They store them with INSERT ... ON CONFLICT, although every row exists.

/*
 * Chooses the targets of a group's generation, with the assignor that most members ask for.
 *
 * That takes time in proportion to the partitions, during which the group is locked. So a large group waits 0.1 ms per
 * partition before it does so again, and members that start together share the work. Until then the old targets apply.
 *
 * Locks:     the caller holds the group's row. Then the queues that it claims, FOR NO KEY UPDATE in id order, and
 *            without waiting the queues and subscriptions that it gives up.
 * Bounds:    the partitions of the group; with the uniform assignor and differing subscriptions, ten times per pool.
 */
CREATE OR REPLACE FUNCTION queen._kafka_assign(r_group queen.kafka_groups) RETURNS queen.kafka_groups
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_topics record;
BEGIN
    -- A delay is at most ten seconds. One of more than a minute is left from before the clock was set back.
    IF r_group.delayed_until BETWEEN clock_timestamp() AND clock_timestamp() + interval '1 minute' THEN
        RETURN r_group;
    ELSIF EXISTS (SELECT FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.epoch = r_group.generation) THEN
        r_group := queen._kafka_next_generation(r_group); -- they have reached it with the old targets
    END IF;
    r_group.topics := ARRAY(
        SELECT DISTINCT unnest(m.topics) FROM queen.kafka_members m WHERE m.group_id = r_group.id ORDER BY 1);
    PERFORM queen._kafka_lock_unclaimed(r_group, r_group.topics);
    SELECT * INTO r_topics FROM queen._kafka_assignable_topics(r_group);
    -- The topics or their sizes have changed: add the new partitions, and take the targets from those of other topics.
    IF r_topics.hash IS DISTINCT FROM r_group.topics_hash THEN
        INSERT INTO queen.kafka_assignments (group_id, queue_id, partition, topic)
        SELECT r_group.id, t.id, generate_series(0, t.size - 1), t.name
        FROM unnest(r_topics.ids, r_topics.names, r_topics.sizes) t (id, name, size)
        ON CONFLICT DO NOTHING;
        UPDATE queen.kafka_assignments a SET target = NULL
        WHERE a.group_id = r_group.id AND a.queue_id <> ALL (r_topics.ids);
    END IF;
    UPDATE queen.kafka_groups g
    SET state = 'Reconciling', assigned_generation = g.generation, topics = r_group.topics, topics_hash = r_topics.hash,
        delayed_until = (
            SELECT clock_timestamp() + least(sum(s) * interval '0.1 ms', '10 seconds') FROM unnest(r_topics.sizes) s
            HAVING sum(s) > 1024), -- a smaller group does not wait
        protocol = (
            -- protocols[1] is the assignor that a member asks for, if any. DESC lets uniform win a tie with range.
            SELECT coalesce(mode() WITHIN GROUP (ORDER BY m.protocols[1] DESC), 'uniform')
            FROM queen.kafka_members m WHERE m.group_id = g.id)
    WHERE g.id = r_group.id
    RETURNING * INTO STRICT r_group;
    PERFORM CASE r_group.protocol WHEN 'range' THEN queen._kafka_assign_ranges(r_group, r_topics.ids)
        ELSE queen._kafka_assign_uniformly(r_group, r_topics.ids) END;
    RETURN queen._kafka_claim_queues(queen._kafka_release_queues(r_group), r_topics.ids);
END $$;

-- Returns the given topics in pools, each of which has the same subscribers. Most groups have one. Static members come
-- first, by instance id, so that they keep their ranges when they restart.
CREATE OR REPLACE FUNCTION queen._kafka_pools(r_group queen.kafka_groups, p_queue_ids uuid[])
RETURNS SETOF queen._kafka_pool
LANGUAGE sql STABLE AS $$
    SELECT t.member_ids, array_agg(q.id)
    FROM (
        SELECT n.name, array_agg(m.member_id ORDER BY m.instance_id, m.member_id) AS member_ids
        FROM queen.kafka_members m, unnest(m.topics) n (name)
        WHERE m.group_id = r_group.id GROUP BY n.name
    ) t
    CROSS JOIN LATERAL queen._named_queue(r_group.tenant_id, t.name) q
    WHERE q.id = ANY (p_queue_ids)
    GROUP BY t.member_ids
    ORDER BY cardinality(t.member_ids), t.member_ids
$$;

-- The range assignor gives each subscriber consecutive partitions of each topic, and the first ones one more. So equal
-- numbers of equally large topics go to the same member.
CREATE OR REPLACE FUNCTION queen._kafka_assign_ranges(r_group queen.kafka_groups, p_queue_ids uuid[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- Every row conflicts. Unlike an UPDATE with a join, this has no plan that is slow for a table that has just grown.
    INSERT INTO queen.kafka_assignments (group_id, queue_id, partition, topic, target)
    SELECT r_group.id, assignment.queue_id, assignment.partition, assignment.topic, chosen.target
    FROM queen._kafka_pools(r_group, p_queue_ids) pool
    CROSS JOIN LATERAL (
        SELECT x.*, count(*) OVER (PARTITION BY x.queue_id)::integer AS size FROM queen.kafka_assignments x
        WHERE x.group_id = r_group.id AND x.queue_id = ANY (pool.queue_ids)
    ) assignment
    CROSS JOIN LATERAL (
        -- 8 partitions for 3 members have the share 2 and 2 extra, so the members get 0 to 2, 3 to 5, and 6 and 7.
        SELECT assignment.size / cardinality(pool.member_ids), assignment.size % cardinality(pool.member_ids)
    ) division (share, extra)
    CROSS JOIN LATERAL (
        SELECT pool.member_ids[1 + CASE
            WHEN assignment.partition < division.extra * (division.share + 1) THEN assignment.partition / (division.share + 1)
            ELSE (assignment.partition - division.extra) / division.share END]
    ) chosen (target)
    WHERE chosen.target IS DISTINCT FROM assignment.target
    ON CONFLICT (group_id, queue_id, partition) DO UPDATE SET target = excluded.target;
END $$;

-- The uniform assignor evens out the members' numbers of partitions, and moves as few as it can.
CREATE OR REPLACE FUNCTION queen._kafka_assign_uniformly(r_group queen.kafka_groups, p_queue_ids uuid[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_pools queen._kafka_pool[] := ARRAY(SELECT queen._kafka_pools(r_group, p_queue_ids));
    r_pool queen._kafka_pool;
    v_moved bigint;
BEGIN
    -- A partition whose target has gone stays with its owner if it can.
    FOREACH r_pool IN ARRAY v_pools LOOP
        UPDATE queen.kafka_assignments a SET target = CASE WHEN a.owner = ANY (r_pool.member_ids) THEN a.owner END
        WHERE a.group_id = r_group.id AND a.queue_id = ANY (r_pool.queue_ids)
          AND coalesce(a.target <> ALL (r_pool.member_ids), a.owner IS NOT NULL); -- its target is no subscriber, or it has only an owner
    END LOOP;
    -- Loops, because a pool changes the loads with which the others must reckon. One pass leaves a valid assignment.
    FOR i IN 1..10 LOOP
        v_moved := 0;
        FOREACH r_pool IN ARRAY v_pools LOOP
            v_moved := v_moved + queen._kafka_balance_pool(r_group.id, r_pool);
        END LOOP;
        EXIT WHEN v_moved = 0 OR cardinality(v_pools) = 1;
    END LOOP;
END $$;

/*
 * Balances the partitions of one pool, and returns how many have a new target.
 *
 * Each member has numbered places for them, and the load of a place is its number plus the member's partitions in other
 * pools. As many places are chosen as there are partitions: those with the lowest loads, and among equal ones those
 * that are occupied. The partitions outside them are then dealt to the chosen places that are free.
 *
 * For example, A is the target of all four partitions when B joins. Each has the places 1 and 2, and all four are chosen. The
 * partitions in A's places 3 and 4 are outside them, and go to B.
 */
CREATE OR REPLACE FUNCTION queen._kafka_balance_pool(p_group_id uuid, r_pool queen._kafka_pool) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_moved bigint;
BEGIN
    WITH partitions AS MATERIALIZED (
        -- A member gives up its last places first: partitions that it is not reading, then some of every topic.
        SELECT a.queue_id, a.partition, a.topic, a.target, r.is_read,
               row_number() OVER (PARTITION BY a.target ORDER BY r.is_read DESC, a.partition, a.topic) AS place
        FROM queen.kafka_assignments a, LATERAL (SELECT (a.owner = a.target AND NOT a.revoked) IS TRUE) r (is_read)
        WHERE a.group_id = p_group_id AND a.queue_id = ANY (r_pool.queue_ids)
    ), members AS MATERIALIZED (
        -- Each member with its position in the pool (rank) and the number of its partitions in other pools. The first branch has
        -- one row for each member, hence the - 1.
        SELECT m.id, max(m.rank) AS rank, count(*) - 1 AS others
        FROM (
            SELECT * FROM unnest(r_pool.member_ids) WITH ORDINALITY
            UNION ALL SELECT a.target, NULL FROM queen.kafka_assignments a
            WHERE a.group_id = p_group_id AND a.queue_id <> ALL (r_pool.queue_ids)
        ) m (id, rank)
        GROUP BY m.id HAVING max(m.rank) IS NOT NULL
    ), totals AS MATERIALIZED (
        -- No place above the average load, rounded up, is needed.
        SELECT p.size, ceil((p.size + sum(m.others)) / count(*))::bigint AS highest_load
        FROM (SELECT count(*) FROM partitions) p (size), members m GROUP BY p.size
    ), places AS (
        SELECT m.id, m.rank, n.place, m.others + n.place AS load
        FROM totals t, members m, generate_series(1, least(t.size, t.highest_load - m.others)) n (place)
    ), choice AS MATERIALIZED (
        -- Each place with its partition. A free place has no queue_id. A partition without a place has no load, and sorts last.
        SELECT l.id, l.rank, l.load, p.queue_id, p.partition, p.topic,
               (SELECT t.size FROM totals t) >= row_number() OVER (ORDER BY l.load, p.is_read DESC NULLS LAST, l.rank) AS chosen
        FROM places l FULL JOIN partitions p ON p.target = l.id AND p.place = l.place
    )
    INSERT INTO queen.kafka_assignments (group_id, queue_id, partition, topic, target)
    SELECT p_group_id, p.queue_id, p.partition, p.topic, l.id
    FROM (
        SELECT c.*, row_number() OVER (ORDER BY c.topic, c.partition) AS turn FROM choice c
        WHERE NOT c.chosen AND c.queue_id IS NOT NULL
    ) p
    FULL JOIN ( -- both sides have the same turns, and FULL rules out a nested loop
        SELECT c.id, row_number() OVER (ORDER BY c.load, c.rank) AS turn FROM choice c
        WHERE c.chosen AND c.queue_id IS NULL
    ) l USING (turn)
    ON CONFLICT (group_id, queue_id, partition) DO UPDATE SET target = excluded.target;
    GET DIAGNOSTICS v_moved = ROW_COUNT;
    RETURN v_moved;
END $$;

-- Locks partitions in id order, and returns the ids of those that it got.
CREATE OR REPLACE FUNCTION queen._lock_topic_partitions(
    p_tenant_id uuid,
    p_topics text[],
    p_partitions integer[],
    p_skip_locked boolean
) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_groups queen._push_group[] := ARRAY(
        -- _lock_partitions reads only the second field, partition_id. It returns NULL for a row that it has not locked.
        SELECT ROW(NULL, t.partition_id, NULL, NULL, NULL, NULL, NULL, NULL)::queen._push_group
        FROM unnest(p_topics, p_partitions) u (topic, partition)
        CROSS JOIN LATERAL queen._find_topic_partition(p_tenant_id, u.topic, u.partition) t
        WHERE t.partition_id IS NOT NULL
        ORDER BY t.partition_id);
    v_tids tid[] := queen._lock_partitions(v_groups, p_skip_locked);
    v_locked uuid[] := '{}';
BEGIN
    FOR i IN 1..cardinality(v_tids) LOOP
        CONTINUE WHEN v_tids[i] IS NULL;
        v_locked := array_append(v_locked, v_groups[i].partition_id);
    END LOOP;
    RETURN v_locked;
END $$;

-- Appends batches to partitions that the caller has locked. The batches of a partition must be adjacent, and become one
-- group. A batch whose partition id is NULL is left out. p_max_times has the highest timestamp of each batch, if known.
CREATE OR REPLACE FUNCTION queen._store_batches(
    p_partition_ids uuid[],
    p_counts integer[],
    p_payloads text[],
    p_keys text[],
    p_headers text[],
    p_producer_subs text[],
    p_max_times bigint[] DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE
AS $$
DECLARE
    v_ends integer[]; -- the number of messages up to the end of each batch
    v_items integer[]; -- the positions of the messages to store, from 0
    v_groups queen._push_group[];
    -- A group is the consecutive messages for one partition. This one precedes the first: grp is -1, first_item 1 and last_item 0.
    r_group queen._push_group := ROW(-1, NULL, 1, 0, 0, NULL, NULL, NULL)::queen._push_group;
    v_max_time bigint;
    v_max_times bigint[];
BEGIN
    -- Remove the messages of the batches that are left out.
    IF array_position(p_partition_ids, NULL) IS NOT NULL THEN
        v_ends := queen._running_sums(p_counts);
        v_items := ARRAY(
            SELECT generate_series(v_ends[b] - p_counts[b], v_ends[b] - 1)
            FROM generate_subscripts(p_counts, 1) b WHERE p_partition_ids[b] IS NOT NULL);
        p_payloads := queen._pick(p_payloads, v_items);
        p_keys := queen._pick(p_keys, v_items);
        p_headers := queen._pick(p_headers, v_items);
        p_producer_subs := queen._pick(p_producer_subs, v_items);
    END IF;
    FOR b IN 1..cardinality(p_partition_ids) LOOP
        CONTINUE WHEN p_partition_ids[b] IS NULL OR p_counts[b] = 0;
        IF p_partition_ids[b] IS DISTINCT FROM r_group.partition_id THEN
            r_group.grp := r_group.grp + 1;
            r_group.partition_id := p_partition_ids[b];
            r_group.first_item := r_group.last_item + 1;
            v_max_time := NULL;
        END IF;
        r_group.last_item := r_group.last_item + p_counts[b];
        v_groups[r_group.grp + 1] := r_group;
        CONTINUE WHEN p_max_times IS NULL;
        -- A segment can hold several batches of its group, so all items get the highest time so far.
        v_max_time := greatest(v_max_time, p_max_times[b]);
        v_max_times := v_max_times[:r_group.first_item - 1]
            || array_fill(v_max_time, ARRAY[r_group.last_item - r_group.first_item + 1]);
    END LOOP;
    IF v_groups IS NOT NULL THEN
        PERFORM queen._append_groups(v_groups, ARRAY(
                SELECT (SELECT p.ctid FROM queen.log_partitions p WHERE p.id = g.partition_id) FROM unnest(v_groups) g),
            queen._new_append_options(p_max_times => v_max_times),
            p_payloads, p_keys => p_keys, p_producer_subs => p_producer_subs, p_headers => p_headers);
    END IF;
END $$;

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
        SELECT ROW(NULL, d.partition_id, NULL, NULL, NULL, NULL, NULL)::queen._push_group
        FROM (
            SELECT DISTINCT t.partition_id FROM unnest(p_topics, p_partitions) u (topic, partition)
            CROSS JOIN LATERAL queen._find_topic_partition(p_tenant_id, u.topic, u.partition) t
            WHERE t.error IS NULL
        ) d
        ORDER BY d.partition_id);
    v_tids tid[] := queen._lock_partitions(v_groups, p_skip_locked);
BEGIN
    RETURN ARRAY(
        SELECT v_groups[i].partition_id FROM generate_subscripts(v_tids, 1) i WHERE v_tids[i] IS NOT NULL);
END $$;

-- Pushes the batches that p_stored marks, as one group for each partition. The push looks the queues up again, so its
-- result shows whether one has been replaced or encrypted since the offsets were assigned.
CREATE OR REPLACE FUNCTION queen._store_batches(
    p_tenant_id uuid,
    p_locked uuid[],
    p_stored boolean[],
    p_topics text[],
    p_partitions integer[],
    p_counts integer[],
    p_sealed boolean[],
    p_payloads text[],
    p_keys text[],
    p_headers text[],
    p_producer_subs text[]
) RETURNS void
LANGUAGE plpgsql VOLATILE
SET enable_sort = off
AS $$
DECLARE
    r_groups record;
    v_ends integer[];
    v_items integer[];
    r_row queen.push_row;
BEGIN
    IF false = ANY (p_stored) THEN
        v_ends := queen._running_sums(p_counts);
        v_items := ARRAY(
            SELECT generate_series(v_ends[b] - p_counts[b], v_ends[b] - 1)
            FROM generate_subscripts(p_stored, 1) b WHERE p_stored[b]);
        p_payloads := queen._pick(p_payloads, v_items);
        p_keys := queen._pick(p_keys, v_items);
        p_headers := queen._pick(p_headers, v_items);
        p_producer_subs := queen._pick(p_producer_subs, v_items);
    END IF;
    SELECT array_agg(g.topic) AS topics, array_agg(queen._spread_name(g.partition)) AS partitions,
           array_agg(g.size) AS counts, array_agg(g.sealed) AS sealed
    INTO r_groups
    FROM (
        SELECT u.topic, u.partition, sum(u.size)::integer AS size, bool_or(u.sealed) AS sealed
        FROM unnest(p_topics, p_partitions, p_counts, p_sealed, p_stored)
            WITH ORDINALITY u (topic, partition, size, sealed, stored, b)
        WHERE u.stored
        GROUP BY u.topic, u.partition
        ORDER BY min(u.b)
    ) g;
    FOREACH r_row IN ARRAY queen._push(r_groups.topics, r_groups.partitions, r_groups.counts, p_payloads, NULL, p_keys,
        NULL, false, p_tenant_id, NULL, p_producer_subs, r_groups.sealed, p_headers, p_spread => false)
    LOOP
        IF (r_row.status = 'queued' AND r_row.partition_id = ANY (p_locked)) IS NOT TRUE THEN
            PERFORM queen._raise('40001', 'a topic was changed meanwhile; retry the call');
        END IF;
    END LOOP;
END $$;

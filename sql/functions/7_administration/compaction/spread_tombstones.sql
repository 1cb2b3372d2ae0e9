-- After spreadPartitions has changed, a key can have messages in Default and in several of Default-0, Default-1 and so
-- on. If its tombstone were removed, get_latest_v1 would return an older value from another of these partitions.

/*
 * Returns the other partitions that can hold the keys of a partition, or NULL if there are none.
 *
 * Bounds:    two index lookups, and the spread partitions of the queue if this is one of them.
 */
CREATE OR REPLACE FUNCTION queen._spread_siblings(p_partition_id uuid) RETURNS uuid[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_queue_id uuid;
BEGIN
    SELECT q.id INTO v_queue_id
    FROM queen.log_partitions p
    JOIN queen.queues q ON q.id = p.queue_id AND q.ever_spread
    WHERE p.id = p_partition_id AND queen._is_default_or_spread(p.name);
    IF NOT FOUND THEN
        RETURN NULL;
    END IF;
    RETURN (
        SELECT array_agg(x.id)
        FROM (
            SELECT p.id FROM queen._named_partition(v_queue_id, 'Default') p
            UNION ALL
            SELECT p.id FROM queen._spread_partitions(v_queue_id) p
        ) x
        WHERE x.id <> p_partition_id);
END $$;

/*
 * Returns the offsets of the expired tombstones in the given segments that must stay, because a sibling has an older
 * message with their key. A message that is not indexed yet counts if it is older than any of the tombstones.
 *
 * Bounds:    one index lookup per tombstone and sibling, and one scan of the siblings' segments that are not indexed.
 */
CREATE OR REPLACE FUNCTION queen._needed_tombstones(
    p_partition_id uuid,
    p_bases bigint[],
    p_siblings uuid[],
    p_expire_before timestamptz
) RETURNS bigint[]
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN ARRAY(
        WITH tombstone AS MATERIALIZED (
            SELECT u.key, coalesce(u.off, s.base_offset + u.ord - 1) AS at, s.created_at
            FROM queen.log_segments s
            CROSS JOIN LATERAL unnest(s.keys, s.payloads, s.offsets) WITH ORDINALITY u (key, payload, off, ord)
            WHERE s.partition_id = p_partition_id AND s.base_offset = ANY (p_bases) AND s.created_at < p_expire_before
              AND u.key IS NOT NULL AND queen._is_tombstone(u.payload)
        ), sibling AS MATERIALIZED (
            SELECT p.id, p.log_start, greatest(p.log_start, c.keyed_to) AS keyed_to
            FROM queen.log_partitions p
            LEFT JOIN queen.log_compaction c ON c.partition_id = p.id
            WHERE p.id = ANY (p_siblings)
        )
        -- The tombstones whose key has an older message in a sibling's key index.
        -- OFFSET 0 keeps the joins as key lookups when the statistics are out of date.
        SELECT t.at FROM tombstone t
        WHERE EXISTS (
            SELECT FROM sibling p
            CROSS JOIN LATERAL (
                SELECT x.base_offset FROM queen.log_keys x WHERE x.partition_id = p.id AND x.key = t.key OFFSET 0) k
            CROSS JOIN LATERAL (
                SELECT x.created_at FROM queen.log_segments x
                WHERE x.partition_id = p.id AND x.base_offset = k.base_offset OFFSET 0) s
            WHERE k.base_offset >= p.log_start AND s.created_at <= t.created_at)
        UNION ALL
        -- Those whose key occurs in a sibling's unindexed segments. Such keys are added with a NULL offset, so a group with a NULL is a
        -- match.
        SELECT unnest(array_agg(x.at) FILTER (WHERE x.at IS NOT NULL))
        FROM (
            SELECT t.key, t.at FROM tombstone t
            UNION ALL
            SELECT unnest(s.keys), NULL
            FROM sibling p
            CROSS JOIN LATERAL (
                SELECT x.keys FROM queen.log_segments x
                WHERE x.partition_id = p.id AND x.base_offset >= p.keyed_to AND x.only_group IS NULL
                  AND x.created_at <= (SELECT max(t.created_at) FROM tombstone t)
                OFFSET 0) s
        ) x
        GROUP BY x.key
        HAVING bool_or(x.at IS NULL));
END $$;

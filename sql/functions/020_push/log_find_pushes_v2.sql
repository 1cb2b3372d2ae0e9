/*
 * Calls log_find_push_v1 for each group of a push. It takes names, because the push itself may have created the
 * partition.
 *
 * Isolation: READ COMMITTED; the caller first makes sure that the push can no longer commit.
 * Bounds:    the segments written in the last p_within_seconds.
 * Raises:    QN400 for mismatched arrays.
 */
CREATE OR REPLACE FUNCTION queen.log_find_pushes_v2(
    p_queues text[],
    p_partitions text[],
    p_nonces bigint[],
    p_within_seconds integer,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.found_push_row_v2
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_since timestamptz := clock_timestamp() - make_interval(secs => p_within_seconds);
BEGIN
    IF NOT (queen._is_list(p_queues) AND queen._is_list(p_partitions) AND queen._is_list(p_nonces)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_nonces');
    ELSIF cardinality(p_partitions) IS DISTINCT FROM cardinality(p_queues) OR cardinality(p_nonces) IS DISTINCT
        FROM cardinality(p_queues) THEN
        PERFORM queen._raise('QN400', 'p_queues, p_partitions and p_nonces must have one element a group', 'p_nonces');
    END IF;
    -- The option spreadPartitions may have changed since the push, so every partition that it can name is searched.
    RETURN QUERY
    SELECT (g.ord - 1)::integer, f.id_base, f.frames,
           CASE WHEN s.offsets IS NULL THEN s.transaction_ids ELSE queen._ids_as_pushed(s) END,
           CASE WHEN s.offsets IS NULL THEN s.keys END, p.number IS NOT NULL
    FROM unnest(p_queues, p_partitions, queen._partition_ids(p_queues, p_partitions, v_tenant), p_nonces)
        WITH ORDINALITY g (queue, partition, id, nonce, ord)
    CROSS JOIN LATERAL (
        SELECT g.id, NULL::integer AS number WHERE g.id IS NOT NULL
        UNION ALL
        SELECT x.id, x.number
        FROM queen._named_queue(v_tenant, g.queue) q
        CROSS JOIN LATERAL queen._spread_partitions(q.id) x
        WHERE g.partition = 'Default'
    ) p
    CROSS JOIN LATERAL queen.log_find_push_v1(p.id, g.nonce + coalesce(p.number, 0), v_since) f
    CROSS JOIN LATERAL (
        SELECT * FROM queen.log_segments x WHERE x.partition_id = p.id AND x.base_offset = f.base_offset OFFSET 0
    ) s
    ORDER BY g.ord, p.number, f.base_offset;
END $$;
COMMENT ON FUNCTION queen.log_find_pushes_v2(text[], text[], bigint[], integer, uuid) IS
'Returns the segments recently stored by a push with an unknown commit outcome. A group without a row did not commit.';

-- Returns the original transaction ids of a compacted segment: NULL for a generated id, and a control character, which
-- no id contains, where only the hash remains.
CREATE OR REPLACE FUNCTION queen._ids_as_pushed(
    r_seg queen.log_segments
) RETURNS text[]
LANGUAGE sql STABLE AS $$
    SELECT array_agg(CASE
        WHEN p.pos IS NOT NULL THEN r_seg.transaction_ids[p.pos]
        WHEN t.hashes[k + 1] = hashtextextended(queen._frame_id(r_seg.id_base, k)::text COLLATE "C",
            queen._id_seed(r_seg.partition_id)) THEN NULL
        ELSE E'\x01' END ORDER BY k)
    FROM generate_series(0, (r_seg.end_offset - r_seg.base_offset)::integer) k
    CROSS JOIN LATERAL (SELECT array_position(r_seg.offsets, r_seg.base_offset + k) AS pos) p
    LEFT JOIN queen.log_txns t ON t.partition_id = r_seg.partition_id AND t.base_offset = r_seg.base_offset
$$;

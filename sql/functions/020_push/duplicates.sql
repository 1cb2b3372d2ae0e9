/*
 * Returns the offset at which a transaction id was stored since p_since, or NULL. Sidecar rows written in id order have
 * disjoint ranges, so only one of them can contain the id. The others are found by hash. The function is inlined;
 * callers enable bitmap scans and disable sorts, so that both lookups use their index.
 *
 * Bounds:    two index lookups.
 */
CREATE OR REPLACE FUNCTION queen._stored_offset(
    p_partition_id uuid,
    p_txns_start bigint,
    p_since timestamptz,
    p_id text,
    p_hash bigint
) RETURNS TABLE (at bigint)
LANGUAGE sql STABLE AS $$
    SELECT min(h.base_offset + array_position(h.hashes, p_hash) - 1)
    FROM (
        (SELECT t.partition_id, t.base_offset, t.created_at, t.hashes FROM queen.log_txns t
         WHERE t.partition_id = p_partition_id AND NOT t.out_of_order AND t.hi >= left(p_id, 64) COLLATE "C"
           AND t.base_offset >= p_txns_start
         ORDER BY t.hi LIMIT 1)
        UNION ALL
        (SELECT t.partition_id, t.base_offset, t.created_at, t.hashes FROM queen.log_txns t
         WHERE t.out_of_order AND t.hashes @> ARRAY[p_hash]
         OFFSET 0) -- keeps out the conditions below, which would allow a scan of the primary key
        OFFSET 0
    ) h
    WHERE CASE WHEN p_hash = ANY (h.hashes) THEN
        h.partition_id = p_partition_id AND h.base_offset >= p_txns_start AND h.created_at >= p_since
        AND queen._stored_id_matches(p_partition_id, h.base_offset, array_position(h.hashes, p_hash) - 1, p_id) END
$$;
REVOKE ALL ON FUNCTION queen._stored_offset(uuid, bigint, timestamptz, text, bigint) FROM PUBLIC;

/*
 * Returns, for each id, the offset at which it was stored since p_since, or NULL. An id above p_high, the partition's
 * highest id, needs no lookup.
 *
 * Locks:     the caller holds the partition row.
 */
CREATE OR REPLACE FUNCTION queen._stored_offsets(
    p_partition_id uuid,
    p_txns_start bigint,
    p_since timestamptz,
    p_high text,
    p_ids text[],
    p_seed bigint
) RETURNS bigint[]
LANGUAGE plpgsql VOLATILE
SET enable_bitmapscan = on
SET enable_sort = off
AS $$
BEGIN
    RETURN ARRAY(
        SELECT CASE WHEN left(u.id, 64) <= p_high THEN (
            SELECT s.at
            FROM queen._stored_offset(p_partition_id, p_txns_start, p_since, u.id, hashtextextended(u.id, p_seed)) s
        ) END
        FROM (SELECT unnest(p_ids) COLLATE "C" AS id) u);
END $$;
REVOKE ALL ON FUNCTION queen._stored_offsets(uuid, bigint, timestamptz, text, text[], bigint) FROM PUBLIC;

-- Reports whether an id occurs more than once. NULL elements are ignored.
CREATE OR REPLACE FUNCTION queen._has_repeats(p_ids text[]) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    RETURN (SELECT count(DISTINCT u.id COLLATE "C") < count(u.id) FROM (SELECT unnest(p_ids) AS id) u);
END $$;
REVOKE ALL ON FUNCTION queen._has_repeats(text[]) FROM PUBLIC;

-- Divides the items of a group, counted from 0, into those to store from offset p_first on and duplicates. A duplicate
-- gets the offset of its original: p_stored, or else the first item with the same id.
CREATE OR REPLACE FUNCTION queen._split_duplicates(
    p_ids text[],
    p_stored bigint[],
    p_first bigint,
    OUT kept integer[],
    OUT duplicates integer[],
    OUT offsets bigint[]
)
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    WITH marked AS (
        SELECT u.id COLLATE "C" AS id, u.stored, u.ord - 1 AS item,
               u.id IS NULL OR u.stored IS NULL AND u.ord = min(u.ord) OVER (PARTITION BY u.id COLLATE "C") AS keep
        FROM unnest(p_ids, p_stored) WITH ORDINALITY u (id, stored, ord)
    ), numbered AS (
        SELECT m.*, p_first - 1 + count(*) FILTER (WHERE m.keep) OVER (ORDER BY m.item) AS at FROM marked m
    )
    SELECT coalesce(array_agg(x.item) FILTER (WHERE x.keep), '{}'),
           array_agg(x.item) FILTER (WHERE NOT x.keep), array_agg(x.at) FILTER (WHERE NOT x.keep)
    INTO kept, duplicates, offsets
    FROM (
        SELECT n.item, n.keep, coalesce(n.stored, min(n.at) OVER (PARTITION BY n.id)) AS at
        FROM numbered n ORDER BY n.item
    ) x;
END $$;
REVOKE ALL ON FUNCTION queen._split_duplicates(text[], bigint[], bigint) FROM PUBLIC;

-- Confirms a hash match against the id stored in the segment. If retention or compaction has removed the frame, the
-- hash alone decides.
CREATE OR REPLACE FUNCTION queen._stored_id_matches(
    p_partition_id uuid,
    p_base_offset bigint,
    p_k bigint,
    p_id text
) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce((
        SELECT coalesce(s.transaction_ids[q.pos], queen._frame_id(s.id_base, p_k)::text) COLLATE "C" = p_id
        FROM queen.log_segments s
        CROSS JOIN LATERAL (
            SELECT CASE WHEN s.offsets IS NULL THEN p_k + 1
                ELSE array_position(s.offsets, p_base_offset + p_k) END::integer AS pos
        ) q
        WHERE s.partition_id = p_partition_id AND s.base_offset = p_base_offset AND q.pos IS NOT NULL
    ), true);
END $$;
REVOKE ALL ON FUNCTION queen._stored_id_matches(uuid, bigint, bigint, text) FROM PUBLIC;

-- Returns the id of the message at an offset, or the nil UUID if its segment has been deleted.
CREATE OR REPLACE FUNCTION queen._message_id_at(
    p_partition_id uuid,
    p_offset bigint
) RETURNS uuid
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN coalesce((
        SELECT queen._message_id(s.id_base, s.message_ids, p_offset - s.base_offset)
        FROM (
            SELECT l.id_base, l.message_ids, l.base_offset, l.end_offset FROM queen.log_segments l
            WHERE l.partition_id = p_partition_id AND l.base_offset <= p_offset
            ORDER BY l.base_offset DESC LIMIT 1
        ) s
        WHERE s.end_offset >= p_offset
    ), '00000000-0000-0000-0000-000000000000');
END $$;
REVOKE ALL ON FUNCTION queen._message_id_at(uuid, bigint) FROM PUBLIC;

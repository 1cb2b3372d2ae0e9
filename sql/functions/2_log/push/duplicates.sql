/*
 * Returns, by item, the offset at which its id was stored within the deduplication window. The element is NULL for a new id, and
 * the whole result is NULL if all are new. It finds candidates by their hashes, which _confirm_matches then checks.
 *
 * Locks:     the caller holds the partition rows.
 * Bounds:    two index lookups for each id that is not above the highest of its partition.
 */
CREATE OR REPLACE FUNCTION queen._find_stored(p_groups queen._placed_group[], p_ids text[]) RETURNS bigint[]
LANGUAGE plpgsql VOLATILE
AS $$
DECLARE
    v_matches queen._hash_match[];
BEGIN
    v_matches := ARRAY(
        SELECT ROW(g.item, g.partition_id, h.base_offset, h.k)::queen._hash_match
        FROM (
            SELECT x.*, queen._id_prefix(x.id) AS prefix, hashtextextended(x.id, queen._id_seed(x.partition_id)) AS hash
            FROM (
                SELECT y.*, p_ids[y.item] COLLATE "C" AS id
                FROM (
                    SELECT z.partition_id, z.txns_start, z.highest_id,
                           generate_series(z.first_item, z.last_item) AS item,
                           z.next_stamp - make_interval(secs => z.dedup_window_seconds) AS since
                    FROM unnest(p_groups) z WHERE z.dedup_window_seconds > 0
                ) y
            ) x
            WHERE queen._id_prefix(x.id) <= x.highest_id -- a higher id cannot have been stored
            OFFSET 0
        ) g
        CROSS JOIN LATERAL queen._hash_matches(g.partition_id, g.txns_start, g.prefix, g.hash) h
        WHERE h.created_at >= g.since);
    RETURN CASE WHEN v_matches <> '{}' THEN queen._confirm_matches(v_matches, p_ids) END;
END $$;

-- Compares ids with the stored ones that have the same hash, and returns the result of _find_stored.
CREATE OR REPLACE FUNCTION queen._confirm_matches(p_matches queen._hash_match[], p_ids text[]) RETURNS bigint[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_match record;
    v_stored bigint[];
    v_ids text[];
    v_offsets bigint[];
    v_id_base uuid;
BEGIN
    -- A loop by segment decompresses the ids of each only once.
    FOR r_match IN
        SELECT m.*, row_number() OVER (PARTITION BY m.partition_id, m.base_offset) = 1 AS first_of_segment
        FROM unnest(p_matches) m
    LOOP
        IF r_match.first_of_segment THEN
            SELECT s.transaction_ids, s.offsets, s.id_base INTO v_ids, v_offsets, v_id_base FROM queen.log_segments s
            WHERE s.partition_id = r_match.partition_id AND s.base_offset = r_match.base_offset;
        END IF;
        -- k is the distance from the segment's first offset. If the frame is gone, the comparison is NULL and the match counts.
        CONTINUE WHEN queen._stored_id(v_ids, v_offsets, v_id_base, r_match.base_offset, r_match.k) <> p_ids[r_match.item] COLLATE "C";
        IF v_stored IS NULL THEN
            v_stored := array_fill(NULL::bigint, ARRAY[cardinality(p_ids)]);
        END IF;
        v_stored[r_match.item] := least(v_stored[r_match.item], r_match.base_offset + r_match.k);
    END LOOP;
    RETURN v_stored;
END $$;

-- Reports whether an id occurs more than once. NULL elements are ignored.
CREATE OR REPLACE FUNCTION queen._has_repeats(p_ids text[]) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    RETURN (SELECT count(DISTINCT u.id COLLATE "C") < count(u.id) FROM (SELECT unnest(p_ids) AS id) u);
END $$;

-- Returns the transaction id p_k offsets into a segment, or NULL if retention or compaction has removed the frame. The hash alone
-- then decides. The other arguments are the segment's columns. p_offsets lists the remaining offsets, and is NULL if no frame has
-- been removed. A frame without an element in p_ids has its message id as its transaction id.
CREATE OR REPLACE FUNCTION queen._stored_id(
    p_ids text[],
    p_offsets bigint[],
    p_id_base uuid,
    p_base_offset bigint,
    p_k bigint
) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_offsets IS NULL OR p_base_offset + p_k = ANY (p_offsets) THEN coalesce(
        p_ids[coalesce(array_position(p_offsets, p_base_offset + p_k), p_k + 1)], queen._frame_id(p_id_base, p_k)::text)
    END
$$;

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

/*
 * The deduplication index has a row in log_txns for each segment, with the hashes of its ids and their range, lo to hi.
 * An id is found in one of two ways:
 *
 * - By range. The ranges of these rows are disjoint, so one step on an index of hi finds the only one that can have an
 *   id. Rising ids are stored in this way, and so are generated ones, whatever other ids their partition has.
 * - By hash. Any other row is out_of_order, and each of its messages has a row in log_hashes. A trigger deletes those
 *   together with the row.
 *
 * Rows below txns_start have expired, although they may not have been deleted yet. Their ranges do not count.
 *
 * Ranges hold only the first 64 characters of ids, their *prefix*. The column high is the highest prefix in the partition so far. For
 * example, segments with the ids a1 to a5 and b1 to b9 are found by range. A later one with a3 and c2 overlaps them, so it is found
 * by hash.
 */

-- Returns the row that is found by range and is the first to end at or above an id. The function is inlined.
CREATE OR REPLACE FUNCTION queen._next_range(p_partition_id uuid, p_txns_start bigint, p_prefix text)
RETURNS TABLE (base_offset bigint, created_at timestamptz, lo text, hashes bigint[])
LANGUAGE sql STABLE AS $$
    SELECT t.base_offset, t.created_at, t.lo, t.hashes FROM queen.log_txns t
    WHERE t.partition_id = p_partition_id AND NOT t.out_of_order AND t.hi >= p_prefix COLLATE "C"
      AND t.base_offset >= p_txns_start
    ORDER BY t.hi LIMIT 1
$$;

-- Returns the messages from p_txns_start on whose id has a hash, as positions in their segments. p_prefix is the id's
-- _id_prefix. A message's offset is base_offset + k. The first branch searches by range, and the second by hash. The function is inlined.
CREATE OR REPLACE FUNCTION queen._hash_matches(p_partition_id uuid, p_txns_start bigint, p_prefix text, p_hash bigint)
RETURNS TABLE (base_offset bigint, k integer, created_at timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT t.base_offset, unnest(array_positions(t.hashes, p_hash)) - 1, t.created_at
    FROM queen._next_range(p_partition_id, p_txns_start, p_prefix) t
    WHERE CASE WHEN t.lo <= p_prefix COLLATE "C" THEN p_hash = ANY (t.hashes) END
    UNION ALL
    SELECT t.base_offset, (h."offset" - t.base_offset)::integer, t.created_at
    FROM queen.log_hashes h
    CROSS JOIN LATERAL (
        SELECT x.base_offset, x.created_at FROM queen.log_txns x
        WHERE x.partition_id = p_partition_id AND x.base_offset <= h."offset"
        ORDER BY x.base_offset DESC LIMIT 1
    ) t
    WHERE h.partition_id = p_partition_id AND h.hash = p_hash AND h."offset" >= p_txns_start
$$;

-- Returns a text just above the ids that are being generated, given one of them. Their first six digits change every
-- few hours, and g sorts after every hexadecimal digit: 019a3f7c-... gives 019a3fg. The function is inlined.
CREATE OR REPLACE FUNCTION queen._above_generated(p_id_base uuid) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT left(p_id_base::text, 6) || 'g'
$$;

/*
 * Decides which new segments are found by hash, stores their hashes, and returns an array that is true at their first
 * items. For a segment that is not above all earlier ids, p_txns_starts has its partition's txns_start there.
 *
 * A segment above all earlier ids overlaps none. One below them could only be found by range after a lookup. That pays
 * for generated ids, which would otherwise all need hashes after one id such as 'invoice-7'. For the same reason, no
 * range may include the ids that will be generated next.
 *
 * Locks:     the caller holds the partition rows.
 */
CREATE OR REPLACE FUNCTION queen._write_hashes(p_segments queen._new_segment[], p_txns_starts bigint[])
RETURNS boolean[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_segment queen._new_segment;
    v_above text COLLATE "C" := queen._above_generated((p_segments[1]).id_base);
    v_partition_id uuid;
    v_highest text COLLATE "C"; -- of the partition's segments in p_segments so far, which a lookup would not find
    -- These two are true at the first_item of a segment.
    v_hashed boolean[];
    v_undecided boolean[]; -- a lookup must tell whether it overlaps a stored range
    v_item integer;
BEGIN
    -- 1. Decide what needs no lookup.
    FOREACH r_segment IN ARRAY p_segments LOOP
        IF r_segment.partition_id IS DISTINCT FROM v_partition_id THEN
            v_partition_id := r_segment.partition_id;
            v_highest := NULL;
        END IF;
        IF r_segment.lowest_id > r_segment.highest_earlier_id COLLATE "C"
           AND v_above NOT BETWEEN r_segment.lowest_id AND r_segment.highest_id THEN
            NULL; -- found by range: it overlaps neither earlier ids nor those that will be generated
        ELSIF r_segment.highest_id >= v_above OR r_segment.lowest_id <= v_highest THEN
            v_hashed[r_segment.first_item] := true; -- it reaches above the generated ids, or may overlap a segment of this call
        ELSE
            v_undecided[r_segment.first_item] := true;
        END IF;
        v_highest := greatest(v_highest, r_segment.highest_id);
    END LOOP;
    -- 2. Each of the others needs hashes if it reaches into the next stored range.
    IF v_undecided IS NOT NULL THEN
        FOREACH v_item IN ARRAY ARRAY(
            SELECT s.first_item FROM unnest(p_segments) s
            WHERE CASE WHEN v_undecided[s.first_item] THEN s.highest_id COLLATE "C" >= (
                SELECT t.lo FROM queen._next_range(s.partition_id, p_txns_starts[s.first_item], s.lowest_id) t) END)
        LOOP
            v_hashed[v_item] := true;
        END LOOP;
    END IF;
    -- 3. Store the hashes.
    IF v_hashed IS NOT NULL THEN
        INSERT INTO queen.log_hashes (partition_id, hash, "offset")
        SELECT s.partition_id, unnest(s.hashes), generate_series(s.base_offset, s.base_offset + s.frames - 1)
        FROM unnest(p_segments) s WHERE v_hashed[s.first_item];
    END IF;
    RETURN v_hashed;
END $$;

/*
 * Adds the next keyed frames of a partition to the key index (log_keys), and records in log_dirty the segments that
 * now hold a superseded frame or a key's final tombstone. The newest segment is indexed too, although it is never
 * rewritten. Returns NULL if the partition is being compacted or deleted by another session.
 *
 * Locks:     the partition row FOR KEY SHARE, then its row of log_compaction FOR UPDATE, both SKIP LOCKED. That does
 *            not block pushes. Only the holder of these locks writes the partition's log_keys and log_dirty rows.
 * Isolation: READ COMMITTED.
 * Bounds:    p_max_frames frames or 16 MiB, in whole segments.
 */
CREATE OR REPLACE FUNCTION queen._index_keys(
    p_partition_id uuid,
    p_max_frames integer
) RETURNS queen.compact_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_at queen.log_compaction;
    r_head queen.partition_head;
    r_out queen.compact_row;
    r_seg record;
    v_from bigint;
    v_upto bigint;
    v_frames bigint := 0;
    v_bytes bigint := 0;
BEGIN
    IF NOT queen._try_lock_compaction(p_partition_id) THEN
        RETURN NULL;
    END IF;
    SELECT * INTO r_at FROM queen.log_compaction c WHERE c.partition_id = p_partition_id;
    SELECT * INTO r_head FROM queen.partition_head h WHERE h.id = p_partition_id;
    v_from := greatest(r_at.keyed_to, r_head.log_start);
    v_upto := r_head.head_offset;
    r_out.worked := 0;
    r_out.done := false;
    r_out.frames_read := 0;
    r_out.frames_kept := 0;
    -- A loop, so that the scan stops at the frame or byte limit.
    FOR r_seg IN
        SELECT s.end_offset, s.frames, s.bytes FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset >= v_from
        ORDER BY s.base_offset
    LOOP
        v_upto := r_seg.end_offset;
        r_out.worked := r_out.worked + 1;
        v_frames := v_frames + r_seg.frames;
        v_bytes := v_bytes + r_seg.bytes;
        EXIT WHEN v_frames >= p_max_frames OR v_bytes >= 16777216;
    END LOOP;

    -- A single statement, so that every part sees the key index as it was before this batch.
    WITH frame AS MATERIALIZED (
        -- The keyed frames of the batch, with their offsets (at). One is obsolete if the batch has a later one of its key.
        SELECT f.key, f.at, f.base_offset, f.dead,
            lead(f.at) OVER (PARTITION BY f.key ORDER BY f.at) IS NOT NULL AS obsolete
        FROM (
            SELECT u.key, coalesce(u.off, s.base_offset + u.ord - 1) AS at, s.base_offset,
                queen._is_tombstone(u.payload) AS dead
            FROM queen.log_segments s
            CROSS JOIN LATERAL unnest(s.keys, s.payloads, s.offsets) WITH ORDINALITY u (key, payload, off, ord)
            WHERE s.partition_id = p_partition_id AND s.base_offset >= v_from AND s.base_offset <= v_upto
              -- A message for one group must not supersede a value that other groups still need.
              AND s.keys IS NOT NULL AND s.only_group IS NULL
              AND u.key IS NOT NULL
            OFFSET 0 -- evaluate here, to keep payloads out of the sort
        ) f
    ), latest AS MATERIALIZED (
        -- The last frame of each key in the batch, and the key's row in the index if it has one (row, old_at, old_base).
        SELECT f.key, f.at, f.base_offset, f.dead, k.row, k.at AS old_at, k.base_offset AS old_base
        FROM frame f
        LEFT JOIN LATERAL (
            -- LIMIT forces one index lookup per row regardless of statistics, here and below.
            SELECT l.ctid AS row, l."offset" AS at, l.base_offset FROM queen.log_keys l
            WHERE l.partition_id = p_partition_id AND l.key = f.key LIMIT 1
        ) k ON true
        WHERE NOT f.obsolete
    ), added AS (
        -- No other session writes this partition's keys, so inserts cannot conflict and ctids are stable.
        INSERT INTO queen.log_keys (partition_id, key, "offset", base_offset)
        SELECT p_partition_id, l.key, l.at, l.base_offset FROM latest l WHERE l.row IS NULL
    ), moved AS (
        UPDATE queen.log_keys k SET "offset" = l.at, base_offset = l.base_offset
        FROM latest l
        WHERE k.ctid = l.row AND l.old_at < l.at
    )
    INSERT INTO queen.log_dirty AS d (partition_id, base_offset, created_at, obsolete, tombstones, gone)
    SELECT p_partition_id, x.base_offset, s.created_at, x.obsolete, x.tombstones,
        queen._offset_bits(x.gone, x.base_offset, s.end_offset)
    FROM (
        SELECT y.base_offset, bool_or(y.obsolete) AS obsolete, bool_or(NOT y.obsolete) AS tombstones,
            array_agg(y.at) FILTER (WHERE y.obsolete) AS gone
        FROM (
            -- A segment becomes dirty by an obsolete frame or a final tombstone in the batch,
            SELECT f.base_offset, f.at, f.obsolete FROM frame f WHERE f.obsolete OR f.dead
            UNION ALL
            -- or by an earlier frame that the batch has superseded.
            SELECT l.old_base, l.old_at, true AS obsolete FROM latest l WHERE l.old_at < l.at AND l.old_base >= r_head.log_start
        ) y
        GROUP BY y.base_offset
    ) x
    CROSS JOIN LATERAL (
        SELECT l.created_at, l.end_offset FROM queen.log_segments l
        WHERE l.partition_id = p_partition_id AND l.base_offset = x.base_offset LIMIT 1
    ) s
    ON CONFLICT (partition_id, base_offset) DO UPDATE
    SET obsolete = d.obsolete OR excluded.obsolete, tombstones = d.tombstones OR excluded.tombstones,
        gone = d.gone | excluded.gone;

    -- The partition stays due until a step has examined the newly dirty segments.
    UPDATE queen.log_compaction c SET keyed_to = greatest(c.keyed_to, v_upto + 1), key_steps = c.key_steps + 1,
        due_at = '-infinity'
    WHERE c.partition_id = p_partition_id;
    RETURN r_out;
END $$;

/*
 * Returns a bitmap with one bit per offset of a segment, set for p_offsets, which must be within the segment.
 *
 * For example, the offsets 11 and 13 in a segment from 10 to 14 give 01010.
 *
 * Bounds:    1000 bits.
 */
CREATE OR REPLACE FUNCTION queen._offset_bits(
    p_offsets bigint[],
    p_base bigint,
    p_end bigint
) RETURNS bit varying
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_bits bit varying := repeat('0', (p_end - p_base + 1)::integer)::bit varying;
    v_offset bigint;
BEGIN
    FOREACH v_offset IN ARRAY coalesce(p_offsets, '{}')
    LOOP
        v_bits := set_bit(v_bits, (v_offset - p_base)::integer, 1);
    END LOOP;
    RETURN v_bits;
END $$;

/*
 * Takes a partition's compaction lock until the transaction ends. Returns false if another session holds it or is
 * deleting the partition.
 *
 * Locks:     the partition row FOR KEY SHARE SKIP LOCKED, then the log_compaction row FOR UPDATE SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    one row.
 */
CREATE OR REPLACE FUNCTION queen._try_lock_compaction(p_partition_id uuid) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM FROM queen.log_partitions p WHERE p.id = p_partition_id FOR KEY SHARE SKIP LOCKED;
    IF NOT FOUND THEN
        RETURN false;
    END IF;
    -- ON CONFLICT DO NOTHING alone would wait for a session that is updating the row.
    INSERT INTO queen.log_compaction (partition_id)
    SELECT p_partition_id WHERE NOT EXISTS (SELECT FROM queen.log_compaction c WHERE c.partition_id = p_partition_id)
    ON CONFLICT (partition_id) DO NOTHING;
    PERFORM FROM queen.log_compaction c WHERE c.partition_id = p_partition_id FOR UPDATE SKIP LOCKED;
    RETURN FOUND;
END $$;

/*
 * Reports whether a payload deletes its key. Only JSON null does; an empty string, an empty object, the string "null"
 * and any encrypted payload are values.
 *
 * Bounds:    payloads over 64 bytes are not examined.
 */
CREATE OR REPLACE FUNCTION queen._is_tombstone(p_payload text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_payload = 'null' OR (octet_length(p_payload) BETWEEN 5 AND 64 AND btrim(p_payload, E' \t\n\r') = 'null')
$$;

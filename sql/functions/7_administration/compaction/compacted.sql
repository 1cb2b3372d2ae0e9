/*
 * Builds the compacted form of the next segments, without writing them. Drops frames superseded by a newer frame with
 * the same key, and expired tombstones that are the newest frame of their key. Keeps frames that have no key or are
 * not in the key index. The tombstones of _needed_tombstones are kept like values, so they cause no further work.
 *
 * Only segments below p_upto (the newest or the first spared) and not newer than p_compact_until (NULL: no limit) are
 * considered. Tombstones older than p_expire_before (NULL: all) have expired. Also returns examined_to, the new
 * compacted_to; untouched, the number of frames in segments that need no rewrite; and more, which is true if a limit
 * was reached.
 *
 * Locks:     none; the caller locks and rechecks.
 * Isolation: READ COMMITTED.
 * Bounds:    p_max_frames frames or 16 MiB, in whole segments; with siblings, 200,000 frames divided by their number.
 */
CREATE OR REPLACE FUNCTION queen._compacted(
    r_at queen.log_compaction,
    p_from bigint,
    p_upto bigint,
    p_compact_until timestamptz,
    p_expire_before timestamptz,
    p_max_frames integer,
    OUT segments queen.compacted_segment[],
    OUT examined_to bigint,
    OUT examined integer,
    OUT untouched bigint,
    OUT more boolean
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_segment record;
    v_bases bigint[] := '{}'::bigint[]; -- the segments to rewrite
    v_bytes bigint := 0;
    v_frames bigint := 0;
    v_siblings uuid[] := queen._spread_siblings(r_at.partition_id);
    v_max_frames integer := least(p_max_frames, 200000 / cardinality(v_siblings));
    v_needed bigint[]; -- the offsets of tombstones that must stay
BEGIN
    examined_to := greatest(r_at.compacted_to, p_from);
    examined := 0;
    untouched := 0;
    more := false;
    -- Visit only dirty segments below compacted_to, and every segment above it. again marks the former, and due a segment
    -- with an obsolete frame or an expired tombstone. A loop, so that it can stop at the limits.
    FOR r_segment IN
        (SELECT s.base_offset, s.end_offset, s.frames, s.bytes, true AS again,
                d.obsolete OR d.created_at < coalesce(p_expire_before, 'infinity') AS due
         FROM queen.log_dirty d
         JOIN queen.log_segments s ON s.partition_id = d.partition_id AND s.base_offset = d.base_offset
         WHERE d.partition_id = r_at.partition_id AND d.base_offset >= p_from
           AND d.base_offset < least(examined_to, p_upto)
           AND (d.obsolete OR d.created_at < coalesce(p_expire_before, 'infinity'))
           AND d.created_at <= coalesce(p_compact_until, 'infinity')
         ORDER BY d.base_offset)
        UNION ALL
        (SELECT s.base_offset, s.end_offset, s.frames, s.bytes, false AS again,
                coalesce(d.obsolete OR d.created_at < coalesce(p_expire_before, 'infinity'), false) AS due
         FROM queen.log_segments s
         LEFT JOIN queen.log_dirty d ON d.partition_id = s.partition_id AND d.base_offset = s.base_offset
         WHERE s.partition_id = r_at.partition_id AND s.base_offset >= examined_to
           AND s.base_offset < least(p_upto, r_at.keyed_to)
           AND s.created_at <= coalesce(p_compact_until, 'infinity')
         ORDER BY s.base_offset)
    LOOP
        IF v_frames >= v_max_frames OR v_bytes >= 16777216 OR examined >= 10000 THEN
            more := true;
            EXIT;
        END IF;
        examined := examined + 1;
        IF r_segment.due THEN
            v_bases := v_bases || r_segment.base_offset;
            v_frames := v_frames + r_segment.frames;
            v_bytes := v_bytes + r_segment.bytes;
        ELSE
            untouched := untouched + r_segment.frames;
        END IF;
        IF NOT r_segment.again THEN
            examined_to := r_segment.end_offset + 1;
        END IF;
    END LOOP;
    IF v_bases = '{}' THEN
        RETURN;
    END IF;
    v_needed := queen._needed_tombstones(r_at.partition_id, v_bases, v_siblings, coalesce(p_expire_before, 'infinity'));
    segments := queen._rebuild_segments(r_at.partition_id, v_bases, v_needed, coalesce(p_expire_before, 'infinity'));
END $$;

/*
 * Returns the compacted form of the segments that begin at p_bases. p_needed has the offsets of the tombstones that must
 * stay. A frame is dropped if it is
 *
 *   gone:   marked as superseded in the segment's bitmap in log_dirty, or without a bitmap (unsure), older than the newest
 *           frame of its key in log_keys; or
 *   buried: the newest frame of its key, and a tombstone (dead) from before p_expire_before.
 */
CREATE OR REPLACE FUNCTION queen._rebuild_segments(
    p_partition_id uuid,
    p_bases bigint[],
    p_needed bigint[],
    p_expire_before timestamptz
) RETURNS queen.compacted_segment[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_segments queen.compacted_segment[];
BEGIN
    SELECT array_agg(ROW(segment.base_offset, segment.end_offset,
        segment.frames, segment.bytes, -- old_frames, old_bytes
        rebuilt.frames, rebuilt.bytes, coalesce(rebuilt.payloads, '{}'),
        CASE WHEN segment.transaction_ids IS NOT NULL THEN queen._unless_all_null(rebuilt.txns) END,
        queen._unless_all_null(rebuilt.keys),
        CASE WHEN segment.trace_ids IS NOT NULL THEN rebuilt.traces END,
        CASE WHEN segment.producer_subs IS NOT NULL THEN queen._unless_all_null(rebuilt.subs) END,
        coalesce(rebuilt.offsets, '{}'), rebuilt.buried, rebuilt.buried_at, rebuilt.tombstones, dirty.gone,
        queen._unless_all_null(rebuilt.headers))::queen.compacted_segment ORDER BY segment.base_offset)
    INTO r_segments
    FROM unnest(p_bases) chosen (base)
    JOIN queen.log_segments segment ON segment.partition_id = p_partition_id AND segment.base_offset = chosen.base
    LEFT JOIN LATERAL (
        SELECT x.gone FROM queen.log_dirty x WHERE x.partition_id = p_partition_id AND x.base_offset = chosen.base LIMIT 1
    ) dirty ON true
    CROSS JOIN LATERAL (
        -- 4. Pack the kept frames into arrays again. slots and whole count all frames and payloads, for the check at the end.
        SELECT count(*) AS slots, count(frame.payload) AS whole,
               count(*) FILTER (WHERE frame.kept)::integer AS frames,
               coalesce(sum(octet_length(frame.payload) + coalesce(octet_length(frame.txn), 0)
                   + coalesce(octet_length(frame.key), 0) + coalesce(octet_length(frame.headers), 0))
                   FILTER (WHERE frame.kept), 0)::bigint AS bytes,
               array_agg(frame.payload) FILTER (WHERE frame.kept) AS payloads,
               array_agg(frame.txn) FILTER (WHERE frame.kept) AS txns,
               array_agg(frame.key) FILTER (WHERE frame.kept) AS keys,
               array_agg(frame.trace) FILTER (WHERE frame.kept) AS traces,
               array_agg(frame.sub) FILTER (WHERE frame.kept) AS subs,
               array_agg(frame.headers) FILTER (WHERE frame.kept) AS headers,
               array_agg(frame.at) FILTER (WHERE frame.kept) AS offsets,
               array_agg(frame.key) FILTER (WHERE frame.buried) AS buried,
               array_agg(frame.at) FILTER (WHERE frame.buried) AS buried_at,
               coalesce(bool_or(frame.kept AND frame.latest AND frame.dead), false) AS tombstones
        FROM (
            -- 3. Decide which frames are kept.
            -- Array order is preserved, because the lateral lookup can only be a nested loop. If the bitmap of
            -- obsolete frames is present, only tombstones need the lookup.
            SELECT marked.*, newest."offset" = marked.at AS latest, burial.buried,
                   NOT (marked.gone OR burial.buried OR (marked.unsure AND coalesce(newest."offset" > marked.at, false))) AS kept
            FROM (
                -- 2. Mark the tombstones and the frames in the bitmap.
                SELECT unpacked.*, queen._is_tombstone(unpacked.payload) AND unpacked.at NOT IN (SELECT unnest(p_needed)) AS dead,
                       dirty.gone IS NULL AS unsure,
                       dirty.gone IS NOT NULL AND get_bit(dirty.gone, (unpacked.at - segment.base_offset)::integer) = 1 AS gone
                FROM (
                    -- 1. Unpack the arrays into a row for each frame, with its offset (at).
                    SELECT u.payload, u.txn, u.key, u.trace, u.sub, u.headers,
                           coalesce(u.off, segment.base_offset + u.ord - 1) AS at
                    FROM unnest(segment.payloads, segment.transaction_ids, segment.keys, segment.trace_ids,
                        segment.producer_subs, segment.headers, segment.offsets)
                        WITH ORDINALITY u (payload, txn, key, trace, sub, headers, off, ord)
                ) unpacked
                OFFSET 0
            ) marked
            LEFT JOIN LATERAL (
                SELECT l."offset" FROM queen.log_keys l
                WHERE l.partition_id = p_partition_id AND l.key = marked.key
                  AND (marked.unsure OR (marked.dead AND NOT marked.gone))
                LIMIT 1
            ) newest ON true
            CROSS JOIN LATERAL (
                SELECT coalesce(newest."offset" = marked.at AND marked.dead
                    AND segment.created_at < p_expire_before, false) AS buried
            ) burial
            OFFSET 0 -- evaluate once, not once per aggregate
        ) frame
    ) rebuilt
    -- Skip corrupt segments.
    WHERE rebuilt.slots = segment.frames AND rebuilt.whole = segment.frames
      AND (segment.offsets IS NULL OR cardinality(segment.offsets) = segment.frames);
    RETURN r_segments;
END $$;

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
    r record;
    v_bases bigint[] := '{}'::bigint[];
    v_bytes bigint := 0;
    v_frames bigint := 0;
    v_siblings uuid[] := queen._spread_siblings(r_at.partition_id);
    v_max_frames integer := least(p_max_frames, 200000 / cardinality(v_siblings));
    v_needed bigint[];
BEGIN
    examined_to := greatest(r_at.compacted_to, p_from);
    examined := 0;
    untouched := 0;
    more := false;
    -- Visit only dirty segments below compacted_to, and every segment above it. A loop, so that it can stop at the
    -- limits.
    FOR r IN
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
        (SELECT s.base_offset, s.end_offset, s.frames, s.bytes, false,
                coalesce(d.obsolete OR d.created_at < coalesce(p_expire_before, 'infinity'), false)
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
        IF r.due THEN
            v_bases := v_bases || r.base_offset;
            v_frames := v_frames + r.frames;
            v_bytes := v_bytes + r.bytes;
        ELSE
            untouched := untouched + r.frames;
        END IF;
        IF NOT r.again THEN
            examined_to := r.end_offset + 1;
        END IF;
    END LOOP;
    IF v_bases = '{}' THEN
        RETURN;
    END IF;
    v_needed := queen._needed_tombstones(r_at.partition_id, v_bases, v_siblings, coalesce(p_expire_before, 'infinity'));

    SELECT array_agg(ROW(s.base_offset, s.end_offset, s.frames, s.bytes, f.frames, f.bytes, coalesce(f.payloads, '{}'),
        CASE WHEN s.transaction_ids IS NOT NULL THEN queen._unless_all_null(f.txns) END, queen._unless_all_null(f.keys),
        CASE WHEN s.trace_ids IS NOT NULL THEN f.traces END,
        CASE WHEN s.producer_subs IS NOT NULL THEN queen._unless_all_null(f.subs) END,
        coalesce(f.offsets, '{}'), f.buried, f.buried_at, f.tombstones, d.gone,
        queen._unless_all_null(f.headers))::queen.compacted_segment ORDER BY s.base_offset)
    INTO segments
    FROM unnest(v_bases) b (base)
    JOIN queen.log_segments s ON s.partition_id = r_at.partition_id AND s.base_offset = b.base
    LEFT JOIN LATERAL (
        SELECT x.gone FROM queen.log_dirty x WHERE x.partition_id = r_at.partition_id AND x.base_offset = b.base LIMIT 1
    ) d ON true
    CROSS JOIN LATERAL (
        SELECT count(*) AS slots, count(x.payload) AS whole,
               count(*) FILTER (WHERE x.kept)::integer AS frames,
               coalesce(sum(octet_length(x.payload) + coalesce(octet_length(x.txn), 0)
                   + coalesce(octet_length(x.key), 0) + coalesce(octet_length(x.headers), 0))
                   FILTER (WHERE x.kept), 0)::bigint AS bytes,
               array_agg(x.payload) FILTER (WHERE x.kept) AS payloads,
               array_agg(x.txn) FILTER (WHERE x.kept) AS txns,
               array_agg(x.key) FILTER (WHERE x.kept) AS keys,
               array_agg(x.trace) FILTER (WHERE x.kept) AS traces,
               array_agg(x.sub) FILTER (WHERE x.kept) AS subs,
               array_agg(x.headers) FILTER (WHERE x.kept) AS headers,
               array_agg(x.at) FILTER (WHERE x.kept) AS offsets,
               array_agg(x.key) FILTER (WHERE x.buried) AS buried,
               array_agg(x.at) FILTER (WHERE x.buried) AS buried_at,
               coalesce(bool_or(x.kept AND x.latest AND x.dead), false) AS tombstones
        FROM (
            -- Array order is preserved, because the lateral lookup can only be a nested loop. If the bitmap of
            -- obsolete frames is present, only tombstones need the lookup.
            SELECT f.*, k."offset" = f.at AS latest, v.buried,
                   NOT (f.gone OR v.buried OR f.unsure AND coalesce(k."offset" > f.at, false)) AS kept
            FROM (
                SELECT g.*, queen._is_tombstone(g.payload) AND g.at NOT IN (SELECT unnest(v_needed)) AS dead,
                       d.gone IS NULL AS unsure,
                       d.gone IS NOT NULL AND get_bit(d.gone, (g.at - s.base_offset)::integer) = 1 AS gone
                FROM (
                    SELECT u.payload, u.txn, u.key, u.trace, u.sub, u.headers,
                           coalesce(u.off, s.base_offset + u.ord - 1) AS at
                    FROM unnest(s.payloads, s.transaction_ids, s.keys, s.trace_ids, s.producer_subs, s.headers,
                        s.offsets) WITH ORDINALITY u (payload, txn, key, trace, sub, headers, off, ord)
                ) g
                OFFSET 0
            ) f
            LEFT JOIN LATERAL (
                SELECT l."offset" FROM queen.log_keys l
                WHERE l.partition_id = r_at.partition_id AND l.key = f.key AND (f.unsure OR f.dead AND NOT f.gone)
                LIMIT 1
            ) k ON true
            CROSS JOIN LATERAL (
                SELECT coalesce(k."offset" = f.at AND f.dead AND s.created_at < coalesce(p_expire_before, 'infinity'),
                    false) AS buried
            ) v
            OFFSET 0 -- evaluate once, not once per aggregate
        ) x
    ) f
    -- Skip corrupt segments.
    WHERE f.slots = s.frames AND f.whole = s.frames AND (s.offsets IS NULL OR cardinality(s.offsets) = s.frames);
END $$;

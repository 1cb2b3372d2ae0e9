/*
 * Returns the member compaction of a retention preview. p_cuts has, by partition id, the offset below which retention
 * deletes everything, so that no message is counted twice.
 *
 * It counts leased messages, because their leases end soon, and the rare tombstones that _needed_tombstones keeps.
 *
 * Isolation: any.
 * Bounds:    two lookups for each partition; p_max_frames messages or 64 MiB in p_max_partitions of them.
 */
CREATE OR REPLACE FUNCTION queen._preview_compaction(
    r_queue queen.queues,
    p_cuts jsonb,
    p_now timestamptz,
    p_max_partitions integer,
    p_max_frames bigint
) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_max_bytes bigint := 64 * 1024 * 1024;
    v_is_complete boolean := true;
    v_parts queen._compaction_preview[] := '{}';
    r_preview queen._compaction_preview;
    r_part record;
BEGIN
    -- A loop, because the partitions share the limits.
    FOR r_part IN
        SELECT h.id, coalesce(c.keyed_to, 0) AS keyed_to
        FROM queen.partition_head h
        LEFT JOIN LATERAL (SELECT x.keyed_to FROM queen.log_compaction x WHERE x.partition_id = h.id OFFSET 0) c ON true
        -- The partitions that have messages, and among them unindexed ones or a dirty segment.
        WHERE r_queue.cleanup_policy <> 'delete' AND h.queue_id = r_queue.id AND h.head_offset >= h.log_start
          AND (h.head_offset >= coalesce(c.keyed_to, 0)
            OR (SELECT true FROM queen.log_dirty d WHERE d.partition_id = h.id AND d.base_offset >= h.log_start LIMIT 1))
    LOOP
        v_is_complete := cardinality(v_parts) < p_max_partitions AND p_max_frames > 0 AND v_max_bytes > 0;
        EXIT WHEN NOT v_is_complete;
        r_preview := queen._preview_compacted(r_queue, r_part.id, (p_cuts ->> r_part.id::text)::bigint, r_part.keyed_to,
            p_now, p_max_frames, v_max_bytes);
        v_parts := array_append(v_parts, r_preview);
        p_max_frames := p_max_frames - r_preview.frames_read;
        v_max_bytes := v_max_bytes - r_preview.bytes_read;
    END LOOP;
    RETURN (
        SELECT json_build_object('partitions', count(*) FILTER (WHERE p.messages > 0), 'messages', coalesce(sum(p.messages), 0),
            'tombstones', coalesce(sum(p.tombstones), 0), 'unread', coalesce(sum(p.unread), 0), 'bytes', coalesce(sum(p.bytes), 0),
            'later', coalesce(sum(p.later), 0), 'complete', v_is_complete AND bool_or(p.clipped) IS NOT TRUE)
        FROM unnest(v_parts) p);
END $$;

/*
 * Counts what compaction would remove from a partition. The key index ends at p_keyed_to, so below that it reads only the
 * segments that are dirty or would become so.
 *
 * p_from is the offset below which retention deletes everything, or NULL. In the result, tombstones and unread are parts of
 * messages, later counts the frames that cannot be removed yet, and clipped means that a limit was reached.
 *
 * Bounds:    twice p_max_frames messages or p_max_bytes, in whole segments.
 */
CREATE OR REPLACE FUNCTION queen._preview_compacted(
    r_queue queen.queues,
    p_partition_id uuid,
    p_from bigint,
    p_keyed_to bigint,
    p_now timestamptz,
    p_max_frames bigint,
    p_max_bytes bigint
) RETURNS queen._compaction_preview
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_limits record := queen._compaction_limits(p_partition_id, r_queue.min_compaction_lag_seconds, r_queue.delete_retention_seconds, p_now);
    v_slowest bigint := (SELECT coalesce(min(g.committed), -1) FROM queen._read_positions(p_partition_id, r_queue.id) g);
    r_preview queen._compaction_preview;
BEGIN
    p_from := greatest(p_from, r_limits.log_start);
    -- The keyed segments that are not in the key index yet. fits is true for those that begin within the limits.
    WITH unindexed AS MATERIALIZED (
        SELECT s.base_offset, s.frames, s.bytes,
            sum(s.frames) OVER w - s.frames < p_max_frames AND sum(s.bytes) OVER w - s.bytes < p_max_bytes AS fits
        FROM queen.log_segments s
        -- As in _index_keys, a message for one group supersedes nothing.
        WHERE s.partition_id = p_partition_id AND s.base_offset >= greatest(p_from, p_keyed_to) AND s.keys IS NOT NULL AND s.only_group IS NULL
        WINDOW w AS (ORDER BY s.base_offset ROWS UNBOUNDED PRECEDING)
        ORDER BY s.base_offset LIMIT p_max_frames + 1
    ), indexed AS MATERIALIZED (
        -- The indexed segments that are dirty, or hold the newest indexed frame of a key that occurs in unindexed.
        SELECT b.base_offset, s.frames, s.bytes,
            sum(s.frames) OVER w - s.frames < p_max_frames AND sum(s.bytes) OVER w - s.bytes < p_max_bytes AS fits
        FROM (
            (SELECT d.base_offset FROM queen.log_dirty d WHERE d.partition_id = p_partition_id AND d.base_offset >= p_from
             ORDER BY d.base_offset LIMIT p_max_frames + 1)
            UNION
            SELECT newest.base_offset
            FROM unindexed,
                LATERAL queen._segment_at(p_partition_id, unindexed.base_offset) segment,
                unnest(segment.keys) message (key),
                LATERAL (
                    SELECT x.base_offset FROM queen.log_keys x WHERE x.partition_id = p_partition_id AND x.key = message.key OFFSET 0
                ) newest
            WHERE unindexed.fits AND p_keyed_to > p_from AND newest.base_offset >= p_from
        ) b
        CROSS JOIN LATERAL queen._segment_at(p_partition_id, b.base_offset) s
        WINDOW w AS (ORDER BY b.base_offset ROWS UNBOUNDED PRECEDING)
    ), examined AS MATERIALIZED (
        SELECT * FROM unindexed UNION ALL SELECT * FROM indexed
    ), frame AS (
        -- Their keyed frames. One is replaced if a later one here has its key, or the index has a later offset for it.
        SELECT f.*, lead(f.at) OVER (PARTITION BY f.key ORDER BY f.at) IS NOT NULL OR (f.at < p_keyed_to AND (
            SELECT k."offset" > f.at FROM queen.log_keys k WHERE k.partition_id = p_partition_id AND k.key = f.key) IS TRUE) AS is_replaced
        FROM (
            SELECT u.key COLLATE "C" AS key, coalesce(u.off, s.base_offset + u.ord - 1) AS at, queen._is_tombstone(u.payload) AS is_tombstone,
                octet_length(u.payload) + coalesce(octet_length(u.txn), 0) + octet_length(u.key) + coalesce(octet_length(u.headers), 0) AS bytes,
                s.base_offset < r_limits.upto AND s.created_at <= coalesce(r_limits.compact_until, 'infinity') AS is_old,
                s.created_at < coalesce(r_limits.expire_before, 'infinity') AS has_expired
            FROM examined e, LATERAL queen._segment_at(p_partition_id, e.base_offset) s,
                unnest(s.keys, s.payloads, s.transaction_ids, s.headers, s.offsets) WITH ORDINALITY u (key, payload, txn, headers, off, ord)
            WHERE e.fits AND u.key IS NOT NULL
            OFFSET 0 -- evaluate here, to keep payloads out of the sort
        ) f
    )
    SELECT * INTO r_preview
    FROM (
        SELECT count(*) FILTER (WHERE x.is_due) AS messages, count(*) FILTER (WHERE x.is_due AND NOT f.is_replaced) AS tombstones,
            count(*) FILTER (WHERE x.is_due AND f.at > v_slowest) AS unread, sum(f.bytes) FILTER (WHERE x.is_due) AS bytes,
            count(*) FILTER (WHERE NOT x.is_due) AS later
        FROM frame f, LATERAL (SELECT f.is_old AND (f.is_replaced OR f.has_expired)) x (is_due)
        WHERE f.is_replaced OR f.is_tombstone
    ) removed, (
        SELECT coalesce(sum(e.frames), 0) AS frames_read, coalesce(sum(e.bytes), 0) AS bytes_read, bool_or(NOT e.fits) AS clipped
        FROM examined e
    ) cost;
    RETURN r_preview;
END $$;

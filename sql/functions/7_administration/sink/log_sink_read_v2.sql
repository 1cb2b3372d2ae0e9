/*
 * Returns a page of a queue's segments stamped in [p_start, p_end), by partition name (bytewise) and offset, starting
 * at p_partition and p_offset. A missing queue has none.
 *
 * A full page ends with a row without payloads, whose partition and offset are the arguments for the next page.
 *
 * Isolation: any; STABLE, so a page is read from one snapshot.
 * Bounds:    p_max_bytes (at most 8 MiB) plus one segment. A partition that is searched counts as 500 bytes.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_sink_read_v2(
    p_queue text,
    p_start timestamptz,
    p_end timestamptz,
    p_partition text DEFAULT '',
    p_offset bigint DEFAULT 0,
    p_max_bytes integer DEFAULT 4194304
) RETURNS SETOF queen.sink_segment_row_v2
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_queue_id uuid := (SELECT q.id FROM queen._named_queue(queen._sink_tenant(), p_queue) q);
    v_left bigint := least(greatest(p_max_bytes, 1), 8388608); -- the room on the page, in bytes
    r_part record;
    r_stop record;
    r_next queen.sink_segment_row_v2;
    v_upto bigint; -- the offset at which the page ends in this partition
BEGIN
    PERFORM queen._require_whole_server();
    IF p_partition = 'Default'
       AND EXISTS (SELECT FROM queen.queues q WHERE q.id = v_queue_id AND q.numbered_partitions > 0) THEN
        p_partition := queen._spread_name(0); -- numberedPartitions has renamed it since the previous page
    END IF;
    -- A loop, because the scan must stop as soon as the page is full.
    FOR r_part IN
        SELECT h.id, h.name, h.head_offset, h.head_cum, f.base_offset, f.created_at, f.cum_before
        FROM queen.partition_head h
        CROSS JOIN LATERAL queen._sink_first_segment(h.id,
            greatest(h.log_start, CASE WHEN h.name = p_partition THEN p_offset END), h.head_offset, h.oldest_live_at,
            p_start) f
        WHERE h.queue_id = v_queue_id AND h.name >= p_partition AND h.last_write_at >= p_start - interval '2 seconds'
        ORDER BY h.name
    LOOP
        v_upto := r_part.base_offset;
        IF r_part.created_at < p_end THEN
            -- The first segment that is outside the window or does not fit on the page.
            SELECT s.base_offset, s.cum_bytes - s.orig_bytes AS cum_before INTO r_stop
            FROM queen.log_segments s
            WHERE s.partition_id = r_part.id AND s.base_offset > r_part.base_offset
              AND (s.created_at >= p_end OR v_left <= queen._sink_weight(
                  s.cum_bytes - s.orig_bytes - r_part.cum_before, s.base_offset - r_part.base_offset))
            ORDER BY s.base_offset
            LIMIT 1;
            v_upto := coalesce(r_stop.base_offset, r_part.head_offset + 1);
            v_left := v_left - queen._sink_weight(
                coalesce(r_stop.cum_before, r_part.head_cum) - r_part.cum_before, v_upto - r_part.base_offset);
            RETURN QUERY
            SELECT r_part.name::text, s.base_offset, s.created_at, s.id_base, s.payloads, s.transaction_ids, s.keys,
                   s.trace_ids::text[], s.producer_subs, s.offsets, s.message_ids, s.headers
            FROM queen.log_segments s
            WHERE s.partition_id = r_part.id AND s.base_offset >= r_part.base_offset AND s.base_offset < v_upto
              AND s.frames > 0
            ORDER BY s.base_offset;
        END IF;
        IF v_left <= 0 THEN
            -- Only the first two columns matter. p_end and r_part.id fill created_at and id_base.
            r_next := ROW(r_part.name, v_upto, p_end, r_part.id, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
            RETURN NEXT r_next;
            RETURN;
        END IF;
        v_left := v_left - 500;
    END LOOP;
END $$;
COMMENT ON FUNCTION queen.log_sink_read_v2(text, timestamptz, timestamptz, text, bigint, integer) IS
'Returns a page of the segments that a queue of the default tenant received in a time range, ordered by partition '
'and offset.';

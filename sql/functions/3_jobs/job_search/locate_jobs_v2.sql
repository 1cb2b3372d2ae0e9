-- Continues a search of locate_jobs_v1. Isolation, bounds and errors are those of _search_partitions.
CREATE OR REPLACE FUNCTION queen.locate_jobs_v2(
    p_transaction_id text, p_queue text DEFAULT NULL, p_after text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_found record;
BEGIN
    IF coalesce(p_transaction_id, '') = '' THEN
        PERFORM queen._raise('QN400', 'transactionId must not be empty', 'transactionId');
    END IF;
    r_found := queen._search_partitions(queen._tenant(p_tenant_id), p_queue, p_transaction_id, p_keys => NULL, p_after => p_after);
    RETURN json_build_object('references', r_found.refs, 'partial', r_found.next IS NOT NULL, 'next', r_found.next);
END $$;
COMMENT ON FUNCTION queen.locate_jobs_v2(text, text, text, uuid) IS
'Continues a partial search of locate_jobs_v1 through all partitions. Pass the result''s next as p_after until it is null. '
'It leaves out the scheduled jobs, which locate_jobs_v1 has returned, and a job can be in several results.';

/*
 * Searches the next partitions of one or all queues for the messages that have an id, or else one of some unique keys. It
 * returns a reference to the last of them in each window of offsets. A cursor has an offset, a queue and a partition.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    200,000 offsets or 20,000 partitions, and 20 references.
 * Raises:    QN400 for an invalid cursor.
 */
CREATE OR REPLACE FUNCTION queen._search_partitions(
    p_tenant_id uuid, p_queue text, p_id text, p_keys text[], p_after text, OUT refs text[], OUT next text
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    c_window CONSTANT integer := 1000;
    -- The cursor's rank is the offset, its name the queue, and its subname the partition.
    r_from record := queen._parse_page('places', '{places}', 1, p_after);
    v_budget bigint := 200000;
    r_queue record;
    r_window record;
BEGIN
    refs := '{}';
    FOR r_queue IN
        -- first is the name of the partition at which to begin.
        SELECT x.id, x.name, CASE WHEN x.name = r_from.name THEN r_from.subname ELSE '' END AS first FROM queen.queues x
        WHERE x.tenant_id = p_tenant_id AND x.deleted_at IS NULL AND x.name >= greatest(p_queue, r_from.name COLLATE "C", '') ORDER BY x.name
    LOOP
        EXIT WHEN r_queue.name <> p_queue; -- never if p_queue is NULL
        FOR r_window IN
            SELECT part.name, slice.low, least(bounds.last - slice.low + 1, c_window) AS offsets, message.id, message.at
            FROM queen.log_partitions part
            CROSS JOIN LATERAL (
                -- The first and the last offset whose segments are read.
                SELECT greatest(part.log_start, CASE WHEN part.name = r_queue.first THEN r_from.rank END) AS first,
                    -- The deduplication index has the ids from txns_start on, but reading a few messages is faster than asking it.
                    CASE WHEN p_id IS NOT NULL AND h.head_offset - part.log_start >= 100
                        THEN least(part.txns_start - 1, h.head_offset) ELSE h.head_offset END AS last,
                    h.head_offset
                FROM queen.partition_head h WHERE h.id = part.id OFFSET 0) bounds
            -- Even a partition without such offsets has one window, which reads its dead letters and its index.
            CROSS JOIN LATERAL (SELECT generate_series(bounds.first, greatest(bounds.first, bounds.last), c_window)) slice (low)
            LEFT JOIN LATERAL (
                SELECT * FROM queen._messages_with(part.id, part.log_start, p_id, p_keys, slice.low,
                    least(slice.low + c_window - 1, bounds.last),
                    p_reads_failures => slice.low = bounds.first,
                    p_reads_index => slice.low = bounds.first AND bounds.last < bounds.head_offset) x
                ORDER BY x.at DESC LIMIT 1) message ON true
            WHERE part.queue_id = r_queue.id AND part.name >= r_queue.first
            ORDER BY part.name
        LOOP
            IF v_budget <= 0 OR cardinality(refs) >= 20 THEN
                next := queen._page_cursor('places', r_window.low, r_queue.name, r_window.name);
                RETURN;
            END IF;
            v_budget := v_budget - greatest(r_window.offsets, 10); -- at least 10, which gives the bound of 20,000 partitions
            IF r_window.at IS NOT NULL THEN
                refs := refs || queen._encode_reference(r_queue.name, r_window.name, r_window.id,
                    nullif(r_window.at, -1), p_deliver_at => NULL); -- -1 is the offset of a timer's dead letter
            END IF;
        END LOOP;
    END LOOP;
END $$;

-- The part of _search_partitions for one window, from p_low to p_high. With the first window of a partition, the caller also
-- has it read the dead letters and redrives, and the deduplication index. The function is inlined.
CREATE OR REPLACE FUNCTION queen._messages_with(
    p_partition_id uuid, p_log_start bigint, p_id text, p_keys text[], p_low bigint,
    p_high bigint, p_reads_failures boolean, p_reads_index boolean
) RETURNS TABLE (at bigint, id text)
LANGUAGE sql STABLE AS $$
    -- The stored messages: by id, or by unique key if p_id is NULL.
    SELECT m.at, coalesce(p_id, queen._id_at(p_partition_id, p_log_start, m.at))
    FROM queen._segments_between(p_partition_id, p_low, p_high) s
    CROSS JOIN LATERAL (
        SELECT i.at FROM queen._offsets_of_id(s.base_offset, s.end_offset, s.id_base, s.transaction_ids, s.offsets, p_id) i
        WHERE p_id IS NOT NULL
        UNION ALL
        SELECT coalesce(s.offsets[u.place], s.base_offset + u.place - 1) FROM unnest(s.headers) WITH ORDINALITY u (headers, place)
        WHERE p_id IS NULL AND queen._unique_key(u.headers) = ANY (p_keys)) m
    WHERE p_low <= p_high AND m.at BETWEEN p_low AND p_high
    UNION ALL
    -- The deduplication index.
    SELECT h.at, p_id FROM (SELECT queen._find_hashed(p_partition_id, p_log_start, p_id) WHERE p_reads_index OFFSET 0) h (at)
    WHERE h.at IS NOT NULL
    UNION ALL
    -- The dead letters, also by the id that they had before a redrive.
    SELECT d."offset", d.transaction_id FROM queen.log_dlq d
    WHERE p_reads_failures AND d.partition_id = p_partition_id
      AND CASE WHEN p_id IS NULL THEN queen._unique_key(d.headers) = ANY (p_keys)
        ELSE p_id COLLATE "C" IN (d.transaction_id, queen._original_id(d.transaction_id, d.headers)) END
    UNION ALL
    -- The new messages of redrives. After a redrive by another group, no job of the task leads to them.
    SELECT r."offset", m.id FROM queen.log_redrives r, queen._id_at(p_partition_id, p_log_start, r."offset") m (id)
    WHERE p_reads_failures AND p_id IS NOT NULL AND r.partition_id = p_partition_id
      AND queen._original_id(m.id, queen._job_headers(p_partition_id, p_group => NULL, p_state => NULL,
          p_offset => r."offset")) = p_id COLLATE "C"
    UNION ALL
    -- The messages that have been redriven, which may be deleted.
    SELECT r.origin_offset, p_id FROM queen.log_redrives r
    WHERE p_reads_failures AND p_id IS NOT NULL AND r.origin_partition_id = p_partition_id
      AND r.origin_hash = hashtextextended(p_id COLLATE "C", 0)
$$;

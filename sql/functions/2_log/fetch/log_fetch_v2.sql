/*
 * Reads messages by offset. For each entry, returns the log bounds and then segment slices in offset order. A
 * partition that was never written is an empty log.
 *
 * An *entry* is one element of the four arrays. A *slice* is the part of a segment from the wanted offset on. high_watermark is the
 * offset after the head, as in Kafka. A size *as stored* is after compression, and one *as returned* is before it.
 *
 * Isolation: any; STABLE, so bounds and messages come from one snapshot.
 * Bounds:    1024 entries. Per entry, 10000 frames and p_max_bytes of stored payload (default 1 MiB, at most 8 MiB).
 *            Per call, 64 MiB as stored and 64 MiB as returned. Only the first segment of a call may exceed the byte
 *            limits.
 * Raises:    QN400 for more than 1024 entries, arrays of unequal length, an invalid name or a negative offset, or a
 *            NULL partition of a spread, numbered or unordered queue. An unknown queue or an offset out of range is
 *            returned as the entry's error.
 */
CREATE OR REPLACE FUNCTION queen.log_fetch_v2(
    p_queues text[],
    p_partitions text[],
    p_offsets bigint[],
    p_max_bytes integer[] DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.fetch_row_v2
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_head record;
    r_seg queen.log_segments;
    r_slice queen.slice_row;
    r_out queen.fetch_row_v2;
    v_partition text;
    v_max integer; -- the entry's limit of stored bytes
    v_left integer; -- the frames that the entry may still return
    v_stored bigint; -- the stored bytes of one segment
    v_entry bigint; -- those of the entry so far
    v_call bigint := 0; -- those of the call so far
    v_response_bytes bigint := 0; -- an estimate, with 150 bytes for the other fields of each message
BEGIN
    PERFORM queen._check_fetch(p_queues, p_partitions, p_offsets, p_max_bytes);
    -- Loops, because the remaining limits depend on the segments already read.
    FOR v_i IN 1 .. coalesce(cardinality(p_queues), 0)
    LOOP
        -- 1. Return the bounds of the log, or the entry's error.
        v_partition := coalesce(p_partitions[v_i], 'Default');
        SELECT q.id AS queue_id, h.id, h.log_start, h.head_offset,
               q.spread_partitions + q.numbered_partitions > 0 OR NOT q.ordered AS is_spread
        INTO r_head
        FROM queen.queues q
        LEFT JOIN LATERAL queen._named_partition(q.id, v_partition) p ON true
        LEFT JOIN LATERAL (SELECT * FROM queen.partition_head x WHERE x.id = p.id OFFSET 0) h ON true
        WHERE q.tenant_id = queen._tenant(p_tenant_id) AND q.name = p_queues[v_i] AND q.deleted_at IS NULL;
        IF p_partitions[v_i] IS NULL AND r_head.is_spread THEN
            PERFORM queen._raise_spread_read('QN400', queen._tenant(p_tenant_id), p_queues[v_i]);
        END IF;
        r_out := queen._fetch_bounds(v_i - 1, r_head.queue_id IS NOT NULL, r_head.log_start, r_head.head_offset,
            p_offsets[v_i]);
        -- A queue or offset that is missing here may exist on the primary.
        IF (CASE WHEN r_head.queue_id IS NULL THEN queen._may_exist_elsewhere(queen._tenant(p_tenant_id), p_queues[v_i])
            WHEN p_offsets[v_i] > r_out.high_watermark THEN queen._may_exist_elsewhere(queen._tenant(p_tenant_id),
                p_queues[v_i], v_partition, p_offsets[v_i]) END) THEN
            r_out.error := 'REPLICA_LAG';
        END IF;
        RETURN NEXT r_out;
        CONTINUE WHEN r_out.error IS NOT NULL OR r_out.high_watermark = p_offsets[v_i];
        -- 2. Return slices from the segment that covers the offset on, until a limit is reached.
        v_max := least(greatest(coalesce(p_max_bytes[v_i], 1048576), 1), 8388608);
        v_left := 10000;
        v_entry := 0;
        FOR r_seg IN
            SELECT s.* FROM queen.log_segments s
            WHERE s.partition_id = r_head.id AND s.base_offset >= coalesce((
                SELECT c.base_offset FROM queen.log_segments c
                WHERE c.partition_id = r_head.id AND c.base_offset >= r_head.log_start
                  AND c.base_offset <= p_offsets[v_i]
                ORDER BY c.base_offset DESC LIMIT 1), p_offsets[v_i])
              AND s.frames > 0
            ORDER BY s.base_offset
        LOOP
            EXIT WHEN v_left = 0;
            CONTINUE WHEN r_seg.end_offset < p_offsets[v_i];
            v_stored := pg_column_size(r_seg.payloads) + coalesce(pg_column_size(r_seg.headers), 0);
            -- The first segment of a call is always returned. 67108864 is 64 MiB.
            EXIT WHEN v_response_bytes > 0 AND (v_entry + v_stored > v_max OR v_call + v_stored > 67108864
                OR v_response_bytes + r_seg.bytes + 150 * r_seg.frames > 67108864);
            r_slice := queen._slice(r_seg, p_offsets[v_i], v_left);
            CONTINUE WHEN r_slice.payloads IS NULL;
            r_out.created_at := r_slice.created_at;
            r_out.id_base := r_slice.id_base;
            r_out.segment_base := r_slice.segment_base;
            r_out.first_offset := r_slice.first_offset;
            r_out.payloads := r_slice.payloads;
            r_out.transaction_ids := r_slice.transaction_ids;
            r_out.offsets := r_slice.offsets;
            r_out.keys := r_slice.keys;
            r_out.headers := r_slice.headers;
            v_left := v_left - cardinality(r_slice.payloads);
            v_entry := v_entry + v_stored;
            v_call := v_call + v_stored;
            v_response_bytes := v_response_bytes + r_seg.bytes + 150 * r_seg.frames;
            IF r_seg.message_ids IS NULL THEN
                RETURN NEXT r_out;
            ELSE
                -- The result has no column for stored message ids, so each such message gets a slice of its own.
                RETURN QUERY
                SELECT r_out.entry, r_out.high_watermark, r_out.log_start, r_out.error, s.created_at, s.id_base,
                       s.segment_base, s.first_offset, s.payloads, s.transaction_ids, s.offsets, s.keys, s.headers
                FROM unnest(queen._split_slice(r_slice)) s;
            END IF;
        END LOOP;
    END LOOP;
END $$;
COMMENT ON FUNCTION queen.log_fetch_v2(text[], text[], bigint[], integer[], uuid) IS
'Reads messages from given offsets in several partitions, without taking a lease or moving a cursor. The first row '
'for each entry has the bounds of its log. A NULL partition means Default, and is an error if the queue is '
'unordered or has spreadPartitions or numberedPartitions. From psql, read_v2 is more convenient.';

-- Builds the first row of an entry: the log bounds and the error, if any. p_known is false for an unknown queue. The columns of a slice
-- get placeholders, because callers read them as not null.
CREATE OR REPLACE FUNCTION queen._fetch_bounds(
    p_entry integer,
    p_known boolean,
    p_log_start bigint,
    p_head bigint,
    p_offset bigint
) RETURNS queen.fetch_row_v2
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_out queen.fetch_row_v2;
BEGIN
    r_out.entry := p_entry;
    r_out.high_watermark := coalesce(p_head + 1, 0);
    r_out.log_start := coalesce(p_log_start, 0);
    r_out.error := CASE
        WHEN NOT p_known THEN 'UNKNOWN_TOPIC_OR_PARTITION'
        WHEN p_offset < r_out.log_start OR p_offset > r_out.high_watermark THEN 'OFFSET_OUT_OF_RANGE'
    END;
    r_out.created_at := 'epoch'::timestamptz;
    r_out.id_base := '00000000-0000-0000-0000-000000000000'::uuid;
    r_out.segment_base := 0;
    r_out.first_offset := 0;
    r_out.payloads := '{}'::text[];
    RETURN r_out;
END $$;

/*
 * Validates the arguments of log_fetch_v2.
 *
 * Raises:    QN400; the detail names the argument.
 */
CREATE OR REPLACE FUNCTION queen._check_fetch(
    p_queues text[],
    p_partitions text[],
    p_offsets bigint[],
    p_max_bytes integer[]
) RETURNS void
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_entries integer := coalesce(cardinality(p_queues), 0);
    r_entry record;
BEGIN
    IF v_entries > 1024 THEN
        PERFORM queen._raise('QN400', 'at most 1024 entries are allowed', 'entries');
    ELSIF NOT (queen._is_list(p_queues) AND queen._is_list(p_partitions) AND queen._is_list(p_offsets)
        AND queen._is_list(p_max_bytes)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'entries');
    ELSIF coalesce(cardinality(p_partitions), 0) <> v_entries OR coalesce(cardinality(p_offsets), 0) <> v_entries
        OR cardinality(p_max_bytes) <> v_entries THEN
        PERFORM queen._raise('QN400', 'every array must have one element an entry', 'entries');
    END IF;
    -- Find the first invalid entry, and raise the error for its first invalid field.
    FOR r_entry IN
        SELECT e.* FROM unnest(p_queues, array_replace(p_partitions, NULL, 'Default'), p_offsets)
            e (queue, part, "offset")
        WHERE queen._is_bad_name(e.queue) OR queen._is_bad_name(e.part) OR e."offset" IS NULL OR e."offset" < 0
        LIMIT 1
    LOOP
        PERFORM queen._check_name(r_entry.queue, 'queue');
        PERFORM queen._check_name(r_entry.part, 'partition');
        PERFORM queen._raise('QN400', 'offset must be 0 or more', 'offset');
    END LOOP;
END $$;

/*
 * Makes a segment begin at p_offset, by dividing the one that contains it. Both parts have the same timestamp, so the
 * caller must hide the first in the same transaction. The second stores its ids, which no longer follow from id_base.
 *
 * Kafka's DeleteRecords needs this, because the log can start only at the beginning of a segment. r_whole is the segment, and
 * r_rest its second part. A segment has an array element for each message, and the array offsets only if it is compacted.
 *
 * Locks:     the caller must have locked the partition row in an earlier statement; then its row of log_compaction,
 *            SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    one segment.
 */
CREATE OR REPLACE FUNCTION queen._split_segment(p_partition_id uuid, p_log_start bigint, p_offset bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_whole queen.log_segments;
    r_rest queen.log_segments;
    v_frames integer; -- of the first part
    v_bytes bigint;
BEGIN
    SELECT * INTO r_whole FROM queen.log_segments s
    WHERE s.partition_id = p_partition_id AND s.base_offset BETWEEN p_log_start AND p_offset - 1
    ORDER BY s.base_offset DESC LIMIT 1;
    IF (r_whole.end_offset >= p_offset) IS NOT TRUE THEN -- no segment spans the boundary
        RETURN;
    END IF;
    v_frames := queen._frames_up_to(r_whole.base_offset, r_whole.offsets, p_offset - 1);
    r_rest := r_whole;
    r_rest.base_offset := p_offset;
    r_rest.frames := r_whole.frames - v_frames;
    r_rest.payloads := r_whole.payloads[v_frames + 1:];
    r_rest.keys := r_whole.keys[v_frames + 1:];
    r_rest.headers := r_whole.headers[v_frames + 1:];
    r_rest.trace_ids := r_whole.trace_ids[v_frames + 1:];
    r_rest.producer_subs := r_whole.producer_subs[v_frames + 1:];
    r_rest.offsets := r_whole.offsets[v_frames + 1:];
    r_rest.message_ids := ARRAY(
        SELECT queen._message_id(r_whole.id_base, r_whole.message_ids, o - r_whole.base_offset)
        FROM generate_series(p_offset, r_whole.end_offset) o
        WHERE r_whole.end_offset - r_whole.base_offset < 1000); -- a longer segment is empty
    -- The transaction ids of the second part, stored or derived, and the bytes of the first.
    SELECT array_agg(
               coalesce(f.id, queen._frame_id(r_whole.id_base, coalesce(f.at - r_whole.base_offset, f.n - 1))::text)
               ORDER BY f.n) FILTER (WHERE f.n > v_frames),
           coalesce(sum(octet_length(concat(f.payload, f.id, f.key, f.headers))) FILTER (WHERE f.n <= v_frames), 0)
    INTO r_rest.transaction_ids, v_bytes
    FROM unnest(r_whole.payloads, r_whole.transaction_ids, r_whole.keys, r_whole.headers, r_whole.offsets)
        WITH ORDINALITY f (payload, id, key, headers, at, n);
    r_rest.bytes := octet_length(array_to_string(
        r_rest.payloads || r_rest.transaction_ids || r_rest.keys || r_rest.headers, ''));
    r_rest.orig_bytes := r_rest.bytes;
    -- The first part takes all bytes that compaction has removed, so they leave the partition's count with it.
    UPDATE queen.log_segments s
    SET end_offset = p_offset - 1, frames = v_frames, bytes = v_bytes, orig_bytes = v_bytes + s.orig_bytes - s.bytes,
        cum_bytes = s.cum_bytes - s.bytes + v_bytes, payloads = s.payloads[:v_frames], keys = s.keys[:v_frames],
        transaction_ids = s.transaction_ids[:v_frames], headers = s.headers[:v_frames], offsets = s.offsets[:v_frames],
        trace_ids = s.trace_ids[:v_frames], producer_subs = s.producer_subs[:v_frames]
    WHERE s.partition_id = p_partition_id AND s.base_offset = r_whole.base_offset;
    INSERT INTO queen.log_segments SELECT r_rest.*;
    PERFORM queen._split_hash_row(r_whole.base_offset, r_rest);
    PERFORM queen._split_compaction_state(r_whole.base_offset, r_rest);
END $$;

-- Gives the second part of a segment its own row in the deduplication index. The first row keeps the range of all ids,
-- so the second counts as out of order and is found by hash.
CREATE OR REPLACE FUNCTION queen._split_hash_row(p_base_offset bigint, r_rest queen.log_segments) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- A row that has expired may be deleted at any moment, and a second part of it would then be left behind.
    DELETE FROM queen.log_txns t
    WHERE t.partition_id = r_rest.partition_id AND t.base_offset = p_base_offset
      AND t.base_offset < (SELECT p.txns_start FROM queen.log_partitions p WHERE p.id = r_rest.partition_id);
    INSERT INTO queen.log_hashes (partition_id, hash, "offset")
    SELECT t.partition_id, unnest(t.hashes[r_rest.base_offset - p_base_offset + 1:]),
           generate_series(r_rest.base_offset, t.end_offset)
    FROM queen.log_txns t WHERE t.partition_id = r_rest.partition_id AND t.base_offset = p_base_offset
    ON CONFLICT DO NOTHING;
    -- hashes has an element for each offset. lo and hi are the lowest and the highest id, cut to 64 characters.
    INSERT INTO queen.log_txns (partition_id, base_offset, end_offset, created_at, hashes, lo, hi, high, out_of_order)
    SELECT t.partition_id, r_rest.base_offset, t.end_offset, t.created_at,
           t.hashes[r_rest.base_offset - p_base_offset + 1:], coalesce(i.lo, t.lo), coalesce(i.hi, t.hi), t.high,
           true AS out_of_order
    FROM queen.log_txns t
    CROSS JOIN (
        SELECT left(min(id COLLATE "C"), 64) AS lo, left(max(id COLLATE "C"), 64) AS hi
        FROM unnest(r_rest.transaction_ids) id WHERE r_rest.offsets IS NULL
    ) i
    WHERE t.partition_id = r_rest.partition_id AND t.base_offset = p_base_offset;
    UPDATE queen.log_txns t
    SET end_offset = r_rest.base_offset - 1, hashes = t.hashes[:r_rest.base_offset - p_base_offset]
    WHERE t.partition_id = r_rest.partition_id AND t.base_offset = p_base_offset;
END $$;

/*
 * Moves what the compactor knows about the second part of a segment to its new base offset.
 *
 * Locks:     the partition row FOR KEY SHARE, then its row of log_compaction FOR UPDATE, both SKIP LOCKED.
 * Raises:    55P03 if the partition is being compacted.
 */
CREATE OR REPLACE FUNCTION queen._split_compaction_state(p_base_offset bigint, r_rest queen.log_segments) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF r_rest.keys IS NULL THEN
        RETURN;
    ELSIF NOT queen._try_lock_compaction(r_rest.partition_id) THEN
        PERFORM queen._raise('55P03', 'the partition is being compacted; retry the call');
    END IF;
    UPDATE queen.log_keys k SET base_offset = r_rest.base_offset
    WHERE k.partition_id = r_rest.partition_id AND k.key = ANY (r_rest.keys)
      AND k."offset" BETWEEN r_rest.base_offset AND r_rest.end_offset;
    UPDATE queen.log_dirty d
    SET base_offset = r_rest.base_offset,
        gone = substring(d.gone FROM (r_rest.base_offset - p_base_offset + 1)::integer)
    WHERE d.partition_id = r_rest.partition_id AND d.base_offset = p_base_offset;
END $$;

-- Fills a pop row with up to p_left frames of a segment, from offset p_wanted on. payloads is NULL if there are none.
-- NULL frames and segments with mismatched arrays, which only manual edits cause, are skipped with a warning.
CREATE OR REPLACE FUNCTION queen._slice(
    r_out queen.pop_row,
    r_seg queen.log_segments,
    p_wanted bigint,
    p_left integer
) RETURNS queen.pop_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_lo integer := greatest(p_wanted - r_seg.base_offset, 0) + 1;
    v_hi integer;
    v_damaged boolean;
BEGIN
    IF r_seg.offsets IS NOT NULL THEN
        v_lo := (SELECT min(u.ord) FROM unnest(r_seg.offsets) WITH ORDINALITY u (off, ord) WHERE u.off >= p_wanted);
        IF cardinality(r_seg.offsets) <> cardinality(r_seg.payloads) THEN
            RAISE WARNING 'offsets % to % of partition % cannot be read and are passed over',
                r_seg.base_offset, r_seg.end_offset, r_seg.partition_id;
            v_lo := NULL;
        END IF;
    END IF;
    r_out.payloads := r_seg.payloads[v_lo : v_lo + least(p_left, 1000000) - 1];
    IF array_position(r_out.payloads, NULL) IS NOT NULL THEN
        -- A slice that is not full must reach the end of its segment, because the caller continues with the next one.
        r_out.payloads := r_seg.payloads[v_lo : coalesce((
            SELECT u.ord FROM unnest(r_seg.payloads) WITH ORDINALITY u (frame, ord)
            WHERE u.ord >= v_lo AND u.frame IS NOT NULL
            ORDER BY u.ord OFFSET p_left - 1 LIMIT 1), cardinality(r_seg.payloads))];
        v_damaged := true;
    END IF;
    v_hi := v_lo + array_length(r_out.payloads, 1) - 1;
    IF v_hi IS NULL THEN
        r_out.payloads := NULL;
        RETURN r_out;
    END IF;
    r_out := ROW(r_out.partition_id, r_out.partition, r_out.lease_id, r_out.lease_expires_at, r_out.delivery_attempt,
        r_seg.created_at, r_seg.id_base, r_seg.base_offset,
        coalesce(r_seg.offsets[v_lo], r_seg.base_offset + v_lo - 1),
        coalesce(r_seg.offsets[v_hi], r_seg.base_offset + v_hi - 1),
        r_out.payloads, r_seg.transaction_ids[v_lo : v_hi], r_seg.keys[v_lo : v_hi],
        r_seg.trace_ids[v_lo : v_hi]::text[], r_seg.producer_subs[v_lo : v_hi], r_seg.offsets[v_lo : v_hi],
        NULL, NULL, r_out.skipped)::queen.pop_row;
    IF v_damaged THEN
        RETURN queen._without_lost(r_out);
    END IF;
    RETURN r_out;
END $$;
REVOKE ALL ON FUNCTION queen._slice(queen.pop_row, queen.log_segments, bigint, integer) FROM PUBLIC;

-- Removes the NULL frames of a slice and reports them. The result has explicit offsets, as after compaction.
CREATE OR REPLACE FUNCTION queen._without_lost(
    r_out queen.pop_row
) RETURNS queen.pop_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_lost bigint[];
BEGIN
    SELECT array_agg(f.off ORDER BY f.ord) FILTER (WHERE f.payload IS NULL),
           array_agg(f.payload ORDER BY f.ord) FILTER (WHERE f.payload IS NOT NULL),
           array_agg(f.txn ORDER BY f.ord) FILTER (WHERE f.payload IS NOT NULL),
           array_agg(f.key ORDER BY f.ord) FILTER (WHERE f.payload IS NOT NULL),
           array_agg(f.trace ORDER BY f.ord) FILTER (WHERE f.payload IS NOT NULL),
           array_agg(f.sub ORDER BY f.ord) FILTER (WHERE f.payload IS NOT NULL),
           array_agg(f.off ORDER BY f.ord) FILTER (WHERE f.payload IS NOT NULL)
    INTO v_lost, r_out.payloads, r_out.transaction_ids, r_out.keys, r_out.trace_ids, r_out.producer_subs, r_out.offsets
    FROM (
        SELECT u.*, coalesce(u.given, r_out.first_offset + u.ord - 1) AS off
        FROM unnest(r_out.payloads, r_out.transaction_ids, r_out.keys, r_out.trace_ids, r_out.producer_subs,
            r_out.offsets)
            WITH ORDINALITY u (payload, txn, key, trace, sub, given, ord)
    ) f;
    IF v_lost IS NOT NULL THEN
        RAISE WARNING 'messages at offsets % of partition % are lost and passed over', v_lost, r_out.partition_id;
    END IF;
    r_out.first_offset := coalesce(r_out.offsets[1], r_out.first_offset);
    r_out.last_offset := coalesce(r_out.offsets[cardinality(r_out.offsets)], r_out.last_offset);
    RETURN r_out;
END $$;
REVOKE ALL ON FUNCTION queen._without_lost(queen.pop_row) FROM PUBLIC;

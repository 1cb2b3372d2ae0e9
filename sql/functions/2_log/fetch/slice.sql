-- Returns up to p_limit messages of a segment, from offset p_from on. payloads is NULL if there are none. A slice with
-- fewer messages reaches the end of its segment, so that the caller can continue with the next one.
CREATE OR REPLACE FUNCTION queen._slice(r_seg queen.log_segments, p_from bigint, p_limit integer)
RETURNS queen.slice_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_slice queen.slice_row;
    -- The elements v_low to v_high of the segment's arrays belong to the slice.
    v_low integer := queen._frames_up_to(r_seg.base_offset, r_seg.offsets, p_from - 1) + 1;
    v_high integer := queen._frames_up_to(r_seg.base_offset, r_seg.offsets, r_seg.end_offset);
BEGIN
    -- End at the last wanted frame. A NULL payload is a lost message, which does not count; only a manual edit causes one.
    IF v_high - v_low >= p_limit THEN
        v_high := coalesce((
            SELECT u.i FROM unnest(r_seg.payloads) WITH ORDINALITY u (payload, i)
            WHERE u.i >= v_low AND u.payload IS NOT NULL
            OFFSET p_limit - 1 LIMIT 1), v_high);
    ELSIF v_high < v_low THEN
        RETURN r_slice;
    END IF;
    r_slice.partition_id := r_seg.partition_id;
    r_slice.created_at := r_seg.created_at;
    r_slice.id_base := r_seg.id_base;
    r_slice.segment_base := r_seg.base_offset;
    r_slice.message_ids := r_seg.message_ids;
    r_slice.first_offset := coalesce(r_seg.offsets[v_low], r_seg.base_offset + v_low - 1);
    r_slice.last_offset := coalesce(r_seg.offsets[v_high], r_seg.base_offset + v_high - 1);
    -- If the offsets do not match the number of frames, the segment is damaged, and all of its messages count as lost.
    r_slice.payloads := CASE WHEN cardinality(r_seg.offsets) <> r_seg.frames THEN '{}'
        ELSE r_seg.payloads[v_low : v_high] END;
    r_slice.transaction_ids := r_seg.transaction_ids[v_low : v_high];
    r_slice.keys := r_seg.keys[v_low : v_high];
    r_slice.headers := r_seg.headers[v_low : v_high];
    r_slice.offsets := r_seg.offsets[v_low : v_high];
    IF queen._is_damaged(r_slice.payloads, r_slice.offsets, v_high - v_low + 1) THEN
        RETURN queen._without_lost(r_slice);
    END IF;
    RETURN r_slice;
END $$;

-- Returns the offset of the newest readable message at or above p_from, or NULL. If p_visible is given, later messages
-- are ignored.
CREATE OR REPLACE FUNCTION queen._latest_offset(
    p_partition_id uuid,
    p_from bigint,
    p_visible timestamptz,
    p_group text
) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_head queen.partition_head;
    r_seg queen.log_segments;
    v_frames text[];
    v_offset bigint;
BEGIN
    SELECT * INTO r_head FROM queen.partition_head h WHERE h.id = p_partition_id;
    v_offset := CASE WHEN r_head.head_stamp > p_visible
        THEN queen._last_visible(p_partition_id, p_from, r_head.head_offset, p_visible) ELSE r_head.head_offset END;
    FOR r_seg IN
        SELECT * FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset BETWEEN r_head.log_start AND v_offset AND s.frames > 0
          AND (s.only_group <> p_group) IS NOT TRUE
        ORDER BY s.base_offset DESC
    LOOP
        v_frames := r_seg.payloads;
        CONTINUE WHEN cardinality(r_seg.offsets) <> cardinality(v_frames);
        FOR i IN REVERSE cardinality(v_frames)..1 LOOP
            CONTINUE WHEN v_frames[i] IS NULL;
            v_offset := coalesce(r_seg.offsets[i], r_seg.base_offset + i - 1);
            RETURN CASE WHEN v_offset >= p_from THEN v_offset END;
        END LOOP;
    END LOOP;
    RETURN NULL;
END $$;
REVOKE ALL ON FUNCTION queen._latest_offset(uuid, bigint, timestamptz, text) FROM PUBLIC;

-- Returns the end of the newest segment between two offsets that was written at or before p_visible, or NULL.
-- Timestamps increase with the offset, so this is a binary search.
CREATE OR REPLACE FUNCTION queen._last_visible(
    p_partition_id uuid,
    p_from bigint,
    p_to bigint,
    p_visible timestamptz
) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_seg record;
    v_lo bigint := p_from;
    v_hi bigint := p_to;
    v_found bigint;
BEGIN
    WHILE v_lo <= v_hi LOOP
        -- The first segment that ends at or after the midpoint.
        SELECT s.base_offset, s.end_offset, s.created_at INTO r_seg
        FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset >= coalesce((
            SELECT c.base_offset FROM queen.log_segments c
            WHERE c.partition_id = p_partition_id AND c.base_offset <= (v_lo + v_hi) / 2
              AND c.end_offset >= (v_lo + v_hi) / 2
            ORDER BY c.base_offset DESC LIMIT 1), (v_lo + v_hi) / 2)
        ORDER BY s.base_offset
        LIMIT 1;
        IF r_seg.created_at <= p_visible THEN
            v_found := r_seg.end_offset;
            v_lo := r_seg.end_offset + 1;
        ELSE
            v_hi := (v_lo + v_hi) / 2 - 1;
        END IF;
    END LOOP;
    RETURN v_found;
END $$;
REVOKE ALL ON FUNCTION queen._last_visible(uuid, bigint, bigint, timestamptz) FROM PUBLIC;

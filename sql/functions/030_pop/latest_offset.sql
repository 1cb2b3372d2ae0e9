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
    r_segment queen.log_segments;
    v_frames text[];
    v_offset bigint;
BEGIN
    SELECT * INTO r_head FROM queen.partition_head h WHERE h.id = p_partition_id;
    v_offset := r_head.head_offset;
    IF r_head.head_stamp > p_visible THEN
        v_offset := coalesce(queen._first_base_since(p_partition_id, r_head.log_start, r_head.head_offset,
            p_visible + interval '1 microsecond') - 1, v_offset);
    END IF;
    FOR r_segment IN
        SELECT * FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset BETWEEN r_head.log_start AND v_offset AND s.frames > 0
          AND (s.only_group <> p_group) IS NOT TRUE
        ORDER BY s.base_offset DESC
    LOOP
        v_frames := r_segment.payloads;
        CONTINUE WHEN cardinality(r_segment.offsets) <> cardinality(v_frames);
        FOR i IN REVERSE cardinality(v_frames)..1 LOOP
            CONTINUE WHEN v_frames[i] IS NULL;
            v_offset := coalesce(r_segment.offsets[i], r_segment.base_offset + i - 1);
            RETURN CASE WHEN v_offset >= p_from THEN v_offset END;
        END LOOP;
    END LOOP;
    RETURN NULL;
END $$;
REVOKE ALL ON FUNCTION queen._latest_offset(uuid, bigint, timestamptz, text) FROM PUBLIC;

/*
 * Resolves an unknown commit outcome by finding the segments that carry the push's nonce.
 *
 * Isolation: READ COMMITTED, after the push's transaction has ended.
 * Bounds:    the segments written since p_started_at.
 */
CREATE OR REPLACE FUNCTION queen.log_find_push_v1(
    p_partition_id uuid,
    p_nonce bigint,
    p_started_at timestamptz
) RETURNS SETOF queen.push_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_seg record;
    r_out queen.push_row;
    v_rows queen.push_row[] := '{}';
    v_item integer := 0;
BEGIN
    r_out.grp := 0;
    r_out.status := 'queued';
    -- Timestamps increase with the offset, so the loop can stop at the first older one.
    FOR r_seg IN
        SELECT s.partition_id, s.base_offset, s.id_base, s.created_at, s.original_created_at,
            (s.end_offset - s.base_offset + 1)::integer AS frames
        FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id
          AND s.base_offset >= (SELECT p.log_start FROM queen.log_partitions p WHERE p.id = p_partition_id)
        ORDER BY s.base_offset DESC
    LOOP
        EXIT WHEN r_seg.created_at < p_started_at;
        -- An id_base is made of the segment's time and the nonce. original_created_at is that time if repair_clock_v1 has changed it.
        CONTINUE WHEN r_seg.id_base <> queen._id_base(coalesce(r_seg.original_created_at, r_seg.created_at), p_nonce);
        r_out.partition_id := r_seg.partition_id;
        r_out.base_offset := r_seg.base_offset;
        r_out.id_base := r_seg.id_base;
        r_out.created_at := r_seg.created_at;
        r_out.frames := r_seg.frames;
        v_rows := r_out || v_rows; -- prepended, so that the result is in offset order
    END LOOP;
    FOREACH r_out IN ARRAY v_rows
    LOOP
        r_out.first_item := v_item;
        RETURN NEXT r_out;
        v_item := v_item + r_out.frames;
    END LOOP;
END $$;
COMMENT ON FUNCTION queen.log_find_push_v1(uuid, bigint, timestamptz) IS
'Returns the segments stored since the given time by the push with this nonce, or none if it did not commit.';

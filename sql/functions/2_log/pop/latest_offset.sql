-- Returns the offset of the newest readable message of a partition from the batch's first offset to its head, or NULL.
-- If p_visible is given, later messages are ignored. For a task with one_run_per, whose group is named "tasks", it is the job that
-- was requested last instead. The two differ for delayed jobs, which are stored only when they are due.
CREATE OR REPLACE FUNCTION queen._latest_offset(r_batch queen._batch, p_visible timestamptz, p_group text)
RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_segment record;
    v_frames text[];
    v_offset bigint := r_batch.head_offset;
BEGIN
    IF (SELECT h.head_stamp > p_visible FROM queen.partition_head h WHERE h.id = r_batch.partition_id) THEN
        v_offset := coalesce(queen._first_base_since(r_batch.partition_id, r_batch.log_start, v_offset,
            p_visible + interval '1 microsecond') - 1, v_offset);
    END IF;
    FOR r_segment IN
        SELECT s.base_offset, s.offsets, s.payloads FROM queen.log_segments s
        WHERE s.partition_id = r_batch.partition_id AND s.base_offset BETWEEN r_batch.log_start AND v_offset
          AND s.frames > 0 AND (s.only_group <> p_group) IS NOT TRUE
        ORDER BY s.base_offset DESC
    LOOP
        v_frames := r_segment.payloads; -- decompresses them once
        CONTINUE WHEN cardinality(r_segment.offsets) <> cardinality(v_frames); -- the segment is damaged
        FOR i IN REVERSE cardinality(v_frames)..1 LOOP
            v_offset := coalesce(r_segment.offsets[i], r_segment.base_offset + i - 1);
            CONTINUE WHEN v_offset > r_batch.head_offset OR v_frames[i] IS NULL;
            RETURN CASE WHEN v_offset > r_batch.first_offset AND p_group = 'tasks'
                    THEN queen._last_requested(r_batch.partition_id, greatest(r_batch.first_offset, r_batch.log_start), v_offset)
                WHEN v_offset >= r_batch.first_offset THEN v_offset END;
        END LOOP;
    END LOOP;
    RETURN NULL;
END $$;

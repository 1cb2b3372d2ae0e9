-- Returns the position of a cursor that starts at p_offset, or else at the first message since p_since, or else after
-- the head. The function is inlined.
CREATE OR REPLACE FUNCTION queen._position_before(
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_since timestamptz,
    p_offset bigint
) RETURNS TABLE (committed bigint)
LANGUAGE sql STABLE AS $$
    SELECT coalesce(p_offset - 1, CASE WHEN p_since IS NOT NULL
        THEN queen._first_base_since(p_partition_id, p_log_start, p_head, p_since) - 1 END, p_head)
    OFFSET 0 -- compute it once
$$;

/*
 * Returns the base offset of the first segment created at or after p_since, or NULL. Timestamps increase with
 * offsets, which allows a binary search.
 *
 * Bounds:    a logarithmic number of index lookups in the length of the log.
 */
CREATE OR REPLACE FUNCTION queen._first_base_since(
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_since timestamptz
) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_low bigint := p_log_start;
    v_high bigint := p_head + 1;
    v_mid bigint;
    r_segment record;
BEGIN
    -- Invariant: segments that start below v_low are too old, and those at or above v_high are not.
    WHILE v_low < v_high LOOP
        v_mid := v_low + (v_high - v_low) / 2;
        SELECT s.base_offset, s.created_at INTO r_segment FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset >= v_mid
        ORDER BY s.base_offset
        LIMIT 1;
        IF NOT FOUND OR r_segment.created_at >= p_since THEN
            v_high := v_mid;
        ELSE
            v_low := r_segment.base_offset + 1;
        END IF;
    END LOOP;
    RETURN (
        SELECT s.base_offset FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset >= v_low
        ORDER BY s.base_offset
        LIMIT 1);
END $$;

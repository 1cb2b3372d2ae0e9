/*
 * Single-queue form of log_partitions_changed_v1, and VOLATILE for the same reason.
 *
 * Isolation: READ COMMITTED only.
 * Bounds:    1000 partitions.
 * Raises:    QN404 for an unknown queue (QN503 on a standby); QN400 for a cursor of another mode or queue, and as
 *            log_partitions_changed_v1.
 */
CREATE OR REPLACE FUNCTION queen.partitions_changed_v1(
    p_queue text,
    p_since timestamptz DEFAULT NULL,
    p_after text DEFAULT NULL,
    p_limit integer DEFAULT 1000
) RETURNS SETOF queen.changed_partition
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_row queen.changed_row;
    r_out queen.changed_partition;
    v_rows integer := 0;
BEGIN
    FOR r_row IN SELECT *
        FROM queen.log_partitions_changed_v1(ARRAY[p_queue], ARRAY[p_since], ARRAY[p_after], ARRAY[p_limit])
    LOOP
        IF r_row.error = 'BAD_CURSOR' THEN
            PERFORM queen._raise('QN400', 'p_after is no cursor of this queue and mode', 'p_after');
        ELSIF r_row.error = 'REPLICA_LAG' THEN
            PERFORM queen._raise('QN503', 'the queue has not reached this standby, or does not exist');
        ELSIF r_row.error IS NOT NULL THEN
            PERFORM queen._raise('QN404', 'Queue not found');
        END IF;
        r_out := (r_row.name, r_row.last_offset, r_row.log_start, r_row.last_write_at, r_row.next, r_row.safe_time,
            r_row.safe_time_degraded, r_row.safe_time_held_by);
        CONTINUE WHEN r_row.name IS NULL; -- the first row, which only has the safe time
        v_rows := v_rows + 1;
        RETURN NEXT r_out;
    END LOOP;
    IF v_rows = 0 THEN
        RETURN NEXT r_out;
    END IF;
END $$;
COMMENT ON FUNCTION queen.partitions_changed_v1(text, timestamptz, text, integer) IS
'Returns a page of a queue''s partitions: all in name order, or those written since p_since. Pass next as p_after for '
'the following page, and safe_time as p_since on the next poll. If no partition matches, one row with a null name '
'carries the safe time.';

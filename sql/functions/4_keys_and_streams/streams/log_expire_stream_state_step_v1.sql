/*
 * Deletes state that has been idle for its query's state_idle_seconds. A key whose indexed_at is due but that was
 * written later gets a new indexed_at instead.
 *
 * Locks:     state rows, SKIP LOCKED. Never waits.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows rows, and one lookup per query that has an expiry.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 for p_max_rows below 1.
 */
CREATE OR REPLACE FUNCTION queen.log_expire_stream_state_step_v1(
    p_max_rows integer DEFAULT 1000,
    p_now timestamptz DEFAULT NULL
) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_now timestamptz := coalesce(p_now, clock_timestamp());
    v_idle tid[];
    v_written tid[];
    r_out queen.step_row;
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    IF coalesce(p_max_rows, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be at least 1', 'p_max_rows');
    END IF;
    SELECT array_agg(d.place) FILTER (WHERE d.idle), array_agg(d.place) FILTER (WHERE NOT d.idle), count(*)
    INTO v_idle, v_written, r_out.worked
    FROM (
        SELECT k.* FROM queen_streams.queries q
        CROSS JOIN LATERAL (
            SELECT s.ctid AS place, s.updated_at <= v_now - make_interval(secs => q.state_idle_seconds) AS idle
            FROM queen_streams.state s
            WHERE s.query_id = q.id AND s.indexed_at > '-infinity'
              AND s.indexed_at <= v_now - make_interval(secs => q.state_idle_seconds)
            ORDER BY s.indexed_at
            FOR UPDATE SKIP LOCKED
        ) k
        WHERE q.state_idle_seconds > 0
        LIMIT p_max_rows
    ) d;
    DELETE FROM queen_streams.state s WHERE s.ctid = ANY (v_idle);
    UPDATE queen_streams.state s SET indexed_at = s.updated_at WHERE s.ctid = ANY (v_written);
    r_out.done := r_out.worked < p_max_rows;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_expire_stream_state_step_v1(integer, timestamptz) IS
'Deletes idle state of the stream queries that have an expiry. Examines one batch and returns its size; repeat until '
'done is true.';

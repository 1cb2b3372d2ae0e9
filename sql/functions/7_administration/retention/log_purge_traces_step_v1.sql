/*
 * Deletes the traces that are older than p_days days, with their names. With 0 or NULL, it keeps all.
 *
 * Locks:     the traces, SKIP LOCKED; then their names.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows traces (1 to 10000), with up to 100 names each.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 for negative days or p_max_rows below 1.
 */
CREATE OR REPLACE FUNCTION queen.log_purge_traces_step_v1(
    p_days integer,
    p_max_rows integer DEFAULT 1000
) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.step_row;
    v_before timestamptz := clock_timestamp() - make_interval(hours => 24 * least(greatest(p_days, 0), 100000));
    v_max integer := least(p_max_rows, 10000);
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    IF p_days < 0 THEN
        PERFORM queen._raise('QN400', 'the days for which traces are kept must not be negative', 'p_days');
    ELSIF coalesce(p_max_rows, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be at least 1', 'p_max_rows');
    END IF;
    DELETE FROM queen.message_traces t WHERE t.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.message_traces x WHERE p_days > 0 AND x.created_at < v_before
        ORDER BY x.created_at LIMIT v_max FOR UPDATE SKIP LOCKED));
    GET DIAGNOSTICS r_out.worked = ROW_COUNT;
    r_out.done := r_out.worked < v_max;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_purge_traces_step_v1(integer, integer) IS
'Deletes the traces of all tenants that are older than the given number of days; 0 keeps all. Processes one batch and '
'returns its size; repeat until done is true.';

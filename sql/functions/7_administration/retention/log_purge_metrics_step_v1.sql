/*
 * Deletes rows older than p_days days (at least 1) from the metrics and history tables listed below. Then summarizes
 * the others, as 6_statistics/metrics/summaries.sql describes. The hourly sizes are kept for the week that the doctor reads.
 *
 * Locks:     the rows removed, SKIP LOCKED; then the position and the rows of each summary.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows rows (1 to 10000) across all tables, and about as many of each table for the summaries.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 for p_max_rows below 1.
 */
CREATE OR REPLACE FUNCTION queen.log_purge_metrics_step_v1(
    p_days integer DEFAULT 90,
    p_max_rows integer DEFAULT 1000,
    p_now timestamptz DEFAULT NULL
) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.step_row;
    v_now timestamptz := coalesce(p_now, clock_timestamp());
    v_before timestamptz := v_now - make_interval(hours => 24 * least(greatest(coalesce(p_days, 90), 1), 100000));
    v_max integer := least(p_max_rows, 10000);
    v_rows integer;
    r_table record;
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._require_read_committed();
    IF coalesce(p_max_rows, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be at least 1', 'p_max_rows');
    END IF;
    r_out.worked := 0;
    FOR r_table IN
        SELECT * FROM (VALUES
            ('worker_metrics', 'bucket_time'),
            ('queue_lag_metrics', 'bucket_time'),
            ('queue_parked_replica', 'bucket_time'),
            ('idle_minutes', 'hour_at'),
            ('retention_history', 'executed_at'),
            ('unreported_skips', 'removed_at'),
            ('queue_size_history', 'hour_at'),
            ('system_metrics', 'timestamp')
        ) t (name, time_column)
    LOOP
        EXIT WHEN r_out.worked >= v_max;
        -- Dynamic SQL, because the statements differ only in the table and its time column.
        EXECUTE format(
            'DELETE FROM queen.%1$I WHERE ctid = ANY (ARRAY(SELECT ctid FROM queen.%1$I WHERE %2$I '
            '< $1 ORDER BY %2$I LIMIT $2 FOR UPDATE SKIP LOCKED))',
            r_table.name, r_table.time_column)
            USING CASE r_table.name
                    WHEN 'queue_size_history' THEN greatest(v_before, v_now - interval '168 hours') ELSE v_before END,
                v_max - r_out.worked;
        GET DIAGNOSTICS v_rows = ROW_COUNT;
        r_out.worked := r_out.worked + v_rows;
    END LOOP;
    -- CASE runs the three summaries in order, and stops at the first that returns false because it has more to do.
    r_out.done := CASE WHEN r_out.worked >= v_max THEN false
        WHEN NOT queen._summarize_hours('sum_deletions', v_now - interval '2 hours', v_max) THEN false
        WHEN NOT queen._summarize_hours('drop_idle_hours', v_now - interval '24 hours', v_max) THEN false
        ELSE queen._summarize_hours('merge_hours', v_now - interval '168 hours', v_max) END;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_purge_metrics_step_v1(integer, integer, timestamptz) IS
'Deletes metrics and retention history older than the given number of days, and summarizes what is older than a '
'week by the hour. Processes one batch and returns the number of expired rows; repeat until done is true.';

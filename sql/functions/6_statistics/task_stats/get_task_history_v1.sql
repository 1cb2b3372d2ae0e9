/*
 * Builds the response of GET /api/v1/stats/task-history.
 *
 * Bounds:    about 120 steps.
 * Raises:    QN400 for an invalid range; QN404 for an unknown queue.
 */
CREATE OR REPLACE FUNCTION queen.get_task_history_v1(
    p_queue text DEFAULT NULL,
    p_seconds integer DEFAULT 900,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_subject uuid := queen._tenant(p_tenant_id);
    r_window record := queen._task_window(p_seconds);
    v_step interval := r_window.step * interval '1 s';
BEGIN
    IF p_queue IS NOT NULL THEN
        v_subject := (queen._find_queue(p_queue, v_subject)).id;
    END IF;
    RETURN json_build_object('stepSeconds', r_window.step,
        'total', queen._task_activity(v_subject, r_window.step, r_window.since, r_window.until),
        'points', ARRAY(
            SELECT jsonb_build_object('at', queen._utc_ms(s.at))
                || queen._task_activity(v_subject, r_window.step, s.at, least(s.at + v_step, r_window.until))
            FROM generate_series(r_window.since, r_window.until, v_step) s (at) ORDER BY s.at));
END $$;
COMMENT ON FUNCTION queen.get_task_history_v1(text, integer, uuid) IS
'Returns the jobs that have ended in each way, the failures and the percentiles of waiting and running time of a task, or of all '
'the tenant''s tasks, for the last p_seconds (at most one day), in total and in steps. It ends at the last statistics refresh.';

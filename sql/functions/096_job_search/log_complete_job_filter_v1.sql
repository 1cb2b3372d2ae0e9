/*
 * Returns the filter of a procedure as its step takes it. In the procedures, as in the view jobs, retrying means that a job
 * has failed, and all means the jobs of all tasks. The step validates the result.
 */
CREATE OR REPLACE FUNCTION queen.log_complete_job_filter_v1(p_action text, p_filter jsonb) RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_states text[] := coalesce(queen._filter_states(p_filter ->> 'state'), CASE p_action WHEN 'retry' THEN '{retrying}'::text[] END);
BEGIN
    IF jsonb_typeof(p_filter) IS DISTINCT FROM 'object' THEN
        RETURN p_filter;
    END IF;
    RETURN jsonb_strip_nulls(jsonb_build_object('excludePostponed', 'postponed' <> ALL (v_states),
        'kind', CASE WHEN NOT p_filter ?| '{queue,task}' THEN 'task' END)) || p_filter;
END $$;
COMMENT ON FUNCTION queen.log_complete_job_filter_v1(text, jsonb) IS 'Adds the defaults of log_change_jobs_v1 to a filter.';

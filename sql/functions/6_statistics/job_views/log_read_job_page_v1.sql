/*
 * Returns one part of the columns of a page from log_next_job_page_v1. The parts are names, payloads, messages, statuses,
 * outputs, parents and progress. The view has a call for each, so that PostgreSQL drops those that a query does not need.
 *
 * Isolation: any; it must have the snapshot in which the page was found.
 * Bounds:    a few index lookups for each job; each segment once for each run.
 * Raises:    QN403 if the role has lost its tenant mapping, or if a run is of another tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_read_job_page_v1(p_part text, p_runs queen._job_run[], p_as_of timestamptz) RETURNS queen._job_columns
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id => NULL);
    v_queue_id uuid := (SELECT q.id FROM queen._named_queue(v_tenant, p_runs[1].queue) q);
    r_columns queen._job_columns;
BEGIN
    -- Every reader may call this function, so the runs need not be those that it was given.
    IF NOT queen._is_list(p_runs) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_runs');
    ELSIF EXISTS (
        SELECT FROM unnest(p_runs) u
        WHERE u.partition_id IS NOT NULL
            AND ((SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = u.partition_id) = v_queue_id) IS NOT TRUE
    ) THEN
        PERFORM queen._raise('QN403', 'the jobs are not those of a queue of this tenant', 'p_runs');
    ELSIF p_runs[1].name = queen._arrivals_name() THEN
        RETURN queen._arrival_columns(p_part, v_queue_id, p_runs[1]);
    END IF;
    -- All runs of a page have the same state.
    CASE p_part
    WHEN 'names' THEN
        r_columns.names := ARRAY(SELECT queen._django_task(p.payload) FROM queen._page_payloads(v_tenant, p_runs) p);
    WHEN 'payloads' THEN
        r_columns.payloads := ARRAY(SELECT queen._queryable(p.payload) FROM queen._page_payloads(v_tenant, p_runs) p);
    WHEN 'messages' THEN
        r_columns := queen._page_messages(v_tenant, p_runs);
    WHEN 'statuses' THEN
        r_columns := CASE WHEN p_runs[1].state = 'scheduled' THEN queen._timer_statuses(v_tenant, p_runs)
            ELSE queen._page_statuses(p_runs, p_as_of) END;
    WHEN 'outputs' THEN
        r_columns.outputs := CASE WHEN p_runs[1].state = 'completed'
            THEN queen._page_values(v_tenant, p_runs, p_as_of, 'output') END;
    WHEN 'parents' THEN
        r_columns.parents := ARRAY(SELECT p.parent FROM queen._page_parents(v_tenant, p_runs) p);
    WHEN 'progress' THEN
        r_columns.progress := CASE WHEN p_runs[1].state <> 'scheduled'
            THEN queen._page_values(v_tenant, p_runs, p_as_of, 'progress') END;
    END CASE;
    RETURN r_columns;
END $$;
COMMENT ON FUNCTION queen.log_read_job_page_v1(text, queen._job_run[], timestamptz) IS 'Reads some columns for the view jobs.';

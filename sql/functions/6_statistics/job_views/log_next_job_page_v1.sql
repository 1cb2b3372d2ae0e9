/*
 * Returns the next page of a task's jobs in one row of log_slice_task_v1. A page can be empty although another follows.
 * A page of arrivals has no other jobs.
 *
 * p_after is the cursor that the previous page returned, or NULL for the first page. p_as_of is the time at which leases and
 * back-offs are judged. _select_jobs returns runs of jobs; a row without a state is only the position at which to continue.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    250 jobs, whose outputs have at most 16 MiB; about 10 MB of payloads, or one larger segment.
 * Raises:    QN400 for an invalid state or cursor; QN404 for an unknown queue; QN403 if the role has lost its tenant
 *            mapping.
 */
CREATE OR REPLACE FUNCTION queen.log_next_job_page_v1(
    p_queue text, p_state text, p_first_partition text, p_last_partition text, p_as_of timestamptz, p_after text
) RETURNS SETOF queen._job_page
LANGUAGE plpgsql STABLE SECURITY DEFINER ROWS 1
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_filter queen._job_filter := queen._parse_job_filter(queen._tenant(p_tenant_id => NULL),
        jsonb_build_object('queue', p_queue, 'kind', 'task', 'state', p_state, 'excludePostponed', p_state = 'retrying'),
        '{scheduled,pending,running,retrying,dead_letter,canceled,completed}');
    r_from queen._job_run := (queen._parse_job_cursor('jobs', p_after)).start;
    v_runs queen._job_run[];
BEGIN
    IF p_after IS NULL AND p_first_partition IS NOT NULL THEN
        -- Begin at the slice's first partition. The search has the phase 2 for unfinished jobs, and 3 for finished ones.
        r_from := queen._job_position(CASE WHEN p_state IN ('dead_letter', 'canceled', 'completed') THEN 3 ELSE 2 END, p_queue,
            (SELECT (queen._job_groups(r_filter, q))[1] FROM queen.queues q
             WHERE q.id = (SELECT n.id FROM queen._named_queue(r_filter.tenant_id, p_queue) n)));
        r_from.name := p_first_partition;
    END IF;
    r_filter.last_partition := p_last_partition;
    r_filter.as_of := p_as_of;
    r_filter.purpose := 'list';
    r_filter.reads_payloads := true;
    r_filter.max_jobs := 250;
    r_filter.budget := 10000;
    v_runs := ARRAY(SELECT s FROM queen._select_jobs(r_filter, r_from) s);
    -- End the page after the arrivals, by turning the next run into the position at which to continue.
    IF v_runs[1].name = queen._arrivals_name() AND v_runs[2].partition_id IS NOT NULL THEN
        v_runs[2].state := NULL;
        v_runs[2].jobs := NULL;
        v_runs := v_runs[:2];
    END IF;
    RETURN QUERY
    SELECT array_agg(s) FILTER (WHERE s.state IS NOT NULL), coalesce(sum(s.jobs), 0)::integer,
        min(queen._job_cursor('jobs', s, p_before => NULL)) FILTER (WHERE s.state IS NULL)
    FROM unnest(v_runs) s;
END $$;
COMMENT ON FUNCTION queen.log_next_job_page_v1(text, text, text, text, timestamptz, text) IS 'Finds the next jobs for the view jobs.';

/*
 * Returns a page of the jobs of all queues that match a filter.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    p_limit jobs, and as _select_jobs: at most 50,000 offsets, 17,000 partitions or 25 MB of payloads.
 * Raises:    QN400 for an invalid filter, limit or cursor; QN404 for an unknown queue; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.search_jobs_v1(
    p_filter jsonb DEFAULT '{}',
    p_limit integer DEFAULT 100,
    p_after text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_filter queen._job_filter := queen._parse_job_filter(queen._tenant(p_tenant_id), p_filter,
        '{scheduled,pending,running,retrying,dead_letter,canceled,completed}');
    v_runs queen._job_run[];
BEGIN
    PERFORM queen._parse_page('jobs', '{jobs}', p_limit, p_after => NULL); -- only validates the limit
    r_filter.reads_payloads := true;
    v_runs := queen._listed_runs(r_filter, (queen._parse_job_cursor('jobs', p_after)).start, p_limit);
    RETURN json_build_object(
        'jobs', ARRAY(
            SELECT j.job
            FROM unnest(v_runs) u,
                queen._found_jobs(r_filter, u.queue, u.consumer_group, u.partition_id, u.name, u.state, u.offsets) j
            ORDER BY u.phase, u.queue COLLATE "C", u.consumer_group COLLATE "C", queen._sorted_name(u.name, j.job ->> 'partition') COLLATE "C",
                CASE WHEN u.phase = 3 THEN -j.at ELSE j.at END), -- finished jobs are listed newest first
        'notes', queen._filter_notes(r_filter, v_runs[1].state IS NOT NULL),
        -- A last row without a state is the position of the next page.
        'next', CASE WHEN v_runs[cardinality(v_runs)].state IS NULL THEN queen._job_cursor('jobs', v_runs[cardinality(v_runs)],
            p_before => NULL) END);
END $$;
COMMENT ON FUNCTION queen.search_jobs_v1(jsonb, integer, text, uuid) IS
'Lists the jobs of all queues with their tasks and the beginning of their payloads. p_filter can have queue, task, state '
'(several with commas; retrying includes postponed, unless excludePostponed is true), '
'error (a part of it), signature (of the error), match (JSON that the payload contains), text (a part of the payload), from, '
'to, consumerGroup, partition and kind (task, for only the jobs of tasks). With "strict": true, the states are those of '
'the view jobs, and a condition on encrypted payloads is an error. '
'Scheduled jobs come first, then unfinished and then finished ones, each in order of '
'queue and partition. Pass the result''s next as p_after until it is null, even after a result without jobs.';

-- Calls _select_jobs for a page of a list.
CREATE OR REPLACE FUNCTION queen._listed_runs(r_filter queen._job_filter, r_from queen._job_run, p_limit integer)
RETURNS queen._job_run[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    r_filter.purpose := 'list';
    r_filter.max_jobs := p_limit;
    r_filter.budget := 50000;
    RETURN ARRAY(SELECT s FROM queen._select_jobs(r_filter, r_from) s);
END $$;

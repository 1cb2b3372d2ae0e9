/*
 * Returns a page of the jobs that count_jobs_v1 counts in a state, except scheduled, for which there is list_timers_v1.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    p_limit jobs, among at most 50,000 offsets or 17,000 partitions.
 * Raises:    QN400 for an invalid argument; QN404 for an unknown queue; QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_jobs_v1(
    p_queue text,
    p_state text,
    p_group text DEFAULT NULL,
    p_partition text DEFAULT NULL,
    p_limit integer DEFAULT 100,
    p_after text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_group text := queen._group_or_default(p_group, p_queue, p_tenant_id);
    v_phase integer := CASE WHEN p_state IN ('pending', 'running', 'retrying') THEN 2 ELSE 3 END; -- see _job_run
    r_filter queen._job_filter;
    r_after record;
    r_position queen._job_run := queen._job_position(v_phase, p_queue, v_group);
    v_runs queen._job_run[];
BEGIN
    PERFORM queen._jobs_queue(p_queue, v_group, p_tenant_id); -- only validates the arguments
    IF (p_state IN ('pending', 'running', 'retrying', 'dead_letter', 'canceled', 'completed')) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'state must be pending, running, retrying, dead_letter, canceled or completed', 'state');
    END IF;
    r_after := queen._parse_page(p_state, ARRAY[p_state], p_limit, p_after);
    r_position.name := coalesce(r_after.name, ''); -- the cursor has a partition and an offset
    r_position.at := r_after.rank;
    r_filter := queen._parse_job_filter(queen._tenant(p_tenant_id), '{}', ARRAY[p_state]);
    r_filter.queue := p_queue;
    r_filter.consumer_group := v_group;
    r_filter.partition := p_partition;
    v_runs := queen._listed_runs(r_filter, r_position, p_limit);
    r_position := v_runs[cardinality(v_runs)];
    RETURN json_build_object(
        'jobs', ARRAY(
            SELECT listed.job FROM unnest(v_runs) u
            CROSS JOIN LATERAL (
                -- A run without a partition consists of arrivals.
                SELECT a.position, queen._listed_arrival(p_queue, a, v_group) FROM queen._arrivals_at(u.queue_id, u.offsets) a
                WHERE u.partition_id IS NULL
                UNION ALL
                SELECT o.at, l.job
                FROM (SELECT x AS part FROM queen.log_partitions x WHERE x.id = u.partition_id AND u.state IS NOT NULL OFFSET 0) p
                CROSS JOIN LATERAL queen._each_offset(u.offsets) o
                CROSS JOIN LATERAL queen._listed_job(p_queue, p.part, o.at, v_group, r_filter.as_of) l (job)) listed (at, job)
            ORDER BY queen._sorted_name(u.name, CASE WHEN u.partition_id IS NULL THEN listed.job ->> 'partition' END) COLLATE "C",
                CASE WHEN v_phase = 3 THEN -listed.at ELSE listed.at END), -- finished jobs are listed newest first
        -- A last row without a state is the position of the next page.
        'next', CASE WHEN r_position.state IS NULL AND r_position.name IS NOT NULL THEN queen._page_cursor(p_state, r_position.at, r_position.name, '') END);
END $$;
COMMENT ON FUNCTION queen.list_jobs_v1(text, text, text, text, integer, text, uuid) IS
'Lists the jobs of a queue that have a state in a consumer group, by default as in count_jobs_v1, without their '
'payloads. They are in order of partition; within one, the oldest come first, or if they are finished the newest. Pass '
'the result''s next as p_after until it is null, even after a result without jobs.';

/*
 * Counts the next jobs that match a strict filter, by the states of the view jobs.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    ten times the budget of search_jobs_v1, and as count_jobs_v1 with 10,000 partitions.
 * Raises:    QN400 for an invalid filter or cursor; QN404 for an unknown queue; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_count_matching_jobs_v1(p_filter jsonb, p_after text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL)
RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    c_finished CONSTANT text[] := '{dead_letter,canceled,completed}';
    r_filter queen._job_filter := queen._parse_query(p_tenant_id, p_filter);
    r_from queen._job_run := (queen._parse_job_cursor('counts', p_after)).start;
    v_totaled text[]; -- the states that count_jobs_v1 can count, which passes over partitions whose jobs have all completed
    v_counts jsonb;
    v_totals json;
    v_next text;
BEGIN
    -- For a whole task without further conditions, leave the finished states to count_jobs_v1, unless that has given up before.
    IF r_from.phase < 3 AND num_nonnulls(r_filter.partition, r_filter.consumer_group, r_filter.error,
        r_filter.from_at, r_filter.to_at) = 0 AND NOT r_filter.reads_payloads
       AND EXISTS (SELECT FROM queen._named_queue(r_filter.tenant_id, r_filter.queue) q
           WHERE queen._task_group(q.id) IS NOT NULL) THEN
        v_totaled := nullif(ARRAY(SELECT unnest(r_filter.states) INTERSECT SELECT unnest(c_finished)), '{}');
        r_filter.states := ARRAY(SELECT unnest(r_filter.states) EXCEPT SELECT unnest(c_finished));
    END IF;
    r_filter.purpose := 'list';
    r_filter.budget := 500000;
    r_filter.max_jobs := 100000000; -- no limit; the budget ends the search
    SELECT coalesce(jsonb_object_agg(g.state, g.jobs - g.postponed) FILTER (WHERE g.state IS NOT NULL), '{}')
        || jsonb_build_object('postponed', coalesce(sum(g.postponed), 0)), min(g.next)
    INTO v_counts, v_next
    FROM (
        SELECT s.state, sum(s.jobs) AS jobs, sum(queen._count_postponed(r_filter, s)) AS postponed,
            min(queen._job_cursor('counts', s, p_before => NULL)) FILTER (WHERE s.state IS NULL) AS next
        FROM queen._select_jobs(r_filter, r_from) s GROUP BY s.state) g;
    IF v_totaled IS NOT NULL AND v_next IS NULL THEN -- on the last page
        v_totals := queen.count_jobs_v1(r_filter.queue, p_group => NULL, p_tenant_id => p_tenant_id, p_max_partitions => 10000);
        IF v_totals -> 'partial' IS NULL THEN
            v_counts := v_counts || (SELECT jsonb_object_agg(s, v_totals -> s) FROM unnest(v_totaled) s);
        ELSE
            -- The task has too many partitions for that, so further pages walk through its finished jobs (phase 3).
            v_next := queen._job_cursor('counts', queen._job_position(3, '', p_group => NULL), p_before => NULL);
        END IF;
    END IF;
    RETURN json_build_object('counts', v_counts, 'next', v_next);
END $$;
COMMENT ON FUNCTION queen.log_count_matching_jobs_v1(jsonb, text, uuid) IS
'Counts the matching jobs of tasks for the clients. Add up the results, and pass next as p_after until it is null.';

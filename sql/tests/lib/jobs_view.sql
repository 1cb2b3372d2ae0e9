-- Checks that the view jobs has the jobs of a task's search and counts, each once, with the values of its status.
CREATE FUNCTION pg_temp.check_view(p_task text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    r record;
    v_counts jsonb := queen.count_jobs_v1(p_task);
BEGIN
    FOR r IN
        SELECT to_jsonb(v) - '{payload,enqueued_at,key,priority}'::text[] AS got, jsonb_build_object('task', l ->> 'task', 'queue', p_task,
            'state', CASE WHEN l ? 'postponed' THEN 'postponed' ELSE replace(l ->> 'state', 'canceling', 'running') END,
            'id', CASE WHEN l ->> 'transactionId' LIKE 'dlq:%' AND v.id NOT LIKE 'dlq:%' THEN v.id ELSE l ->> 'transactionId' END,
            'reference', l ->> 'reference', 'attempts', j.attempts, 'last_error', j.last_error, 'run_at', j.run_at,
            'started_at', j.started_at, 'finished_at', j.finished_at, 'worker', j.worker,
            'parent', queen.describe_job_v1(j.reference) ->> 'parent', 'progress', j.progress,
            'output', CASE WHEN j.state = 'completed' THEN j.output END) AS want,
            (v.payload, queen._utc_ms(v.enqueued_at))
                IS NOT DISTINCT FROM ((l ->> 'payloadPreview')::jsonb, l ->> 'createdAt') AS same_message
        FROM (SELECT * FROM queen.jobs x WHERE x.queue = p_task) v
        FULL JOIN jsonb_array_elements(queen.search_jobs_v1(jsonb_build_object('queue', p_task), 1000)::jsonb -> 'jobs') l
            ON l ->> 'reference' = v.reference
        LEFT JOIN LATERAL queen.get_job_v2(coalesce(l ->> 'reference', v.reference)) j ON true
    LOOP
        ASSERT r.got = r.want AND r.same_message, format(E'%s:\n%s\n%s', p_task, r.got, r.want);
    END LOOP;
    ASSERT (SELECT jsonb_object_agg(c.key, c.value) FROM jsonb_each(v_counts) c WHERE c.value <> '0') IS NOT DISTINCT FROM (
        SELECT jsonb_object_agg(c.state, c.jobs)
        FROM (SELECT replace(x.state, 'postponed', 'retrying') AS state, count(*) AS jobs FROM queen.jobs x
            WHERE x.queue = p_task GROUP BY 1) c),
        format('%s is counted as %s', p_task, v_counts);
END $$;
-- Returns an expression for each job of a task, in order of payload.
CREATE FUNCTION pg_temp.viewed(p_task text, p_expression text DEFAULT 'state') RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_result text;
BEGIN
    EXECUTE format($q$SELECT string_agg(coalesce((%s)::text, '-'), ' ' ORDER BY payload) FROM queen.jobs WHERE task = $1$q$, p_expression)
    INTO v_result USING p_task;
    RETURN coalesce(v_result, '');
END $$;

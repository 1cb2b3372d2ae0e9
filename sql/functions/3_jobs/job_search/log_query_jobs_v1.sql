/*
 * Returns a page of list_newest_jobs_v1 for a strict filter, with whole payloads, progress and outputs.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    200 jobs, whose progress and outputs then have at most 25 MiB; the search has the budget of
 *            list_newest_jobs_v1.
 * Raises:    QN400 for an invalid filter, limit or cursor; QN404 for an unknown queue; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_query_jobs_v1(
    p_filter jsonb, p_limit integer DEFAULT 100, p_after text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_filter queen._job_filter;
    v_page json;
BEGIN
    PERFORM queen._parse_page('newest', '{newest}', p_limit, p_after => NULL); -- only validates the limit
    r_filter := queen._parse_query(p_tenant_id, p_filter);
    v_page := queen._newest_jobs(r_filter, least(p_limit, 200), p_after);
    RETURN json_build_object('next', v_page -> 'next',
        'jobs', ARRAY(SELECT queen._whole_job(r_filter.tenant_id, j.job::jsonb) FROM json_array_elements(v_page -> 'jobs') j (job)));
END $$;
COMMENT ON FUNCTION queen.log_query_jobs_v1(jsonb, integer, text, uuid) IS
'Lists the matching jobs of tasks for the clients, newest first, with their stored payloads, progress and outputs as strings.';

-- Returns the filter of a client's query, which is strict and returns whole payloads. Raises as _parse_job_filter.
CREATE OR REPLACE FUNCTION queen._parse_query(p_tenant_id uuid, p_filter jsonb) RETURNS queen._job_filter
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_filter queen._job_filter := queen._parse_job_filter(queen._tenant(p_tenant_id), p_filter || '{"strict": true}',
        '{scheduled,pending,running,retrying,dead_letter,canceled,completed}');
BEGIN
    r_filter.returns_payloads := true;
    RETURN r_filter;
END $$;

-- Gives an element of a list the names and states of the view jobs, and the progress and output of its status. If those are
-- encrypted, they have other names, so that a client which calls SQL does not take the envelope for the value.
CREATE OR REPLACE FUNCTION queen._whole_job(p_tenant_id uuid, p_job jsonb) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_partition_id uuid := p_job ->> 'partitionId';
    v_offset bigint := p_job ->> 'offset';
    v_group text := p_job ->> 'consumerGroup';
    r_status queen.job_row_v2;
BEGIN
    -- The status is needed only for an output or progress, which most jobs lack, so look for their keys first.
    -- That does not suffice for the first cases, in which the job can have those of another message.
    IF v_partition_id IS NOT NULL AND (p_job ->> 'state' IN ('dead_letter', 'unknown') OR p_job ->> 'replacedBy' IS NOT NULL
        OR queen._job_value(p_tenant_id, VARIADIC queen._output_keys(v_partition_id, v_offset, v_group)
            || queen._progress_key(v_partition_id, v_offset, v_group)) IS NOT NULL) THEN
        SELECT * INTO r_status
        FROM queen._message_jobs(v_partition_id, v_offset, p_id => NULL, p_group => v_group, p_now => clock_timestamp());
    END IF;
    RETURN json_build_object('task', p_job -> CASE WHEN queen._is_hook(p_job ->> 'queue') THEN 'queue' ELSE 'task' END,
        'queue', p_job -> 'queue', 'reference', p_job -> 'reference',
        'id', queen._original_id(p_job ->> 'transactionId', p_job ->> 'headers'),
        'state', CASE WHEN p_job ? 'postponed' THEN 'postponed' ELSE replace(p_job ->> 'state', 'canceling', 'running') END,
        'key', queen._job_key(p_job ->> 'partition'),
        'priority', queen._job_priority(p_job ->> 'partition', CASE WHEN v_partition_id IS NULL THEN p_job ->> 'headers' END),
        'attempts', p_job -> 'attempts', 'lastError', p_job -> 'lastError', 'enqueuedAt', p_job -> 'createdAt', 'runAt', p_job -> 'runAt',
        'startedAt', p_job -> 'startedAt', 'finishedAt', p_job -> 'finishedAt', 'worker', p_job -> 'worker', 'parent', p_job -> 'parent',
        CASE WHEN queen._is_envelope(r_status.progress::text) THEN 'progressEnvelope' ELSE 'progressText' END,
            r_status.progress::text,
        CASE WHEN queen._is_envelope(r_status.output::text) THEN 'outputEnvelope' ELSE 'outputText' END, r_status.output::text,
        'outputError', CASE WHEN queen._is_envelope(r_status.output::text)
            THEN 'the output is encrypted, and only a server with its key can read it' ELSE r_status.output_error END,
        'headers', (p_job ->> 'headers')::json, 'payloadText', p_job -> 'payload',
        'payloadError', CASE WHEN p_job -> 'payload' = 'null' THEN 'the payload is lost'
            WHEN p_job -> 'isEncrypted' = 'true' THEN 'the payload is encrypted, and only a server with its key can read it' END);
END $$;

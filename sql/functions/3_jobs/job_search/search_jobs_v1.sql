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
    PERFORM queen._parse_page('jobs', '{jobs}', p_limit, p_after => NULL);
    r_filter.reads_payloads := true;
    v_runs := queen._listed_runs(r_filter, (queen._parse_job_cursor('jobs', p_after)).start, p_limit);
    RETURN json_build_object(
        'jobs', ARRAY(
            SELECT j.job
            FROM unnest(v_runs) u,
                queen._found_jobs(r_filter, u.queue, u.consumer_group, u.partition_id, u.name, u.state, u.offsets) j
            ORDER BY u.phase, u.queue COLLATE "C", u.consumer_group COLLATE "C", queen._sorted_name(u.name, j.job ->> 'partition') COLLATE "C",
                CASE WHEN u.phase = 3 THEN -j.at ELSE j.at END),
        'notes', queen._filter_notes(r_filter, v_runs[1].state IS NOT NULL),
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

-- Returns the elements of a list for a timer, or for arrivals or jobs of a partition that have the same state.
-- The function is inlined.
CREATE OR REPLACE FUNCTION queen._found_jobs(r_filter queen._job_filter, p_queue text,
    p_group text, p_partition_id uuid, p_timer_key text,
    p_state text, p_offsets int8multirange)
RETURNS TABLE (at bigint, job jsonb)
LANGUAGE sql STABLE AS $$
    SELECT j.at, j.job::jsonb - CASE WHEN j.job ->> 'postponed' = 'true' THEN '' ELSE 'postponed' END
        || CASE WHEN r_filter.returns_payloads THEN jsonb_build_object('payload', j.payload,
            'headers', coalesce(j.headers, queen._job_headers(p_partition_id, p_group, p_state, j.at))) ELSE '{}' END
        || CASE WHEN j.job ->> 'postponed' = 'true'
            THEN jsonb_strip_nulls(jsonb_build_object('awaiting', queen._wait_document(queen._open_wait(p_partition_id, j.at))))
            ELSE '{}' END
        || queen._payload_summary(p_queue, j.payload,
            (SELECT queen._records_completions(q.id) FROM queen._named_queue(r_filter.tenant_id, p_queue) q))
    FROM (
        SELECT NULL::bigint AS at, queen._listed_timer(t) AS job, t.payload, t.headers FROM queen.log_timers t
        WHERE p_state = 'scheduled' AND t.tenant_id = r_filter.tenant_id AND t.queue = p_queue AND t.timer_key = p_timer_key
        UNION ALL
        SELECT a.position, queen._listed_arrival(p_queue, a, p_group), a.payload, a.headers
        FROM queen._named_queue(r_filter.tenant_id, p_queue) q, queen._arrivals_at(q.id, p_offsets) a
        WHERE p_partition_id IS NULL AND p_state <> 'scheduled'
        UNION ALL
        SELECT m.at, l.job, m.payload, NULL
        FROM queen.log_partitions p, queen._job_payloads(p.id, p.log_start, p_group, p_state, p_offsets) m,
            queen._listed_job(p_queue, p, m.at, p_group, r_filter.as_of) l (job)
        WHERE p.id = p_partition_id AND p_state IS NOT NULL
        OFFSET 0
    ) j
$$;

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

-- Returns for a timer what _listed_job returns for a message.
CREATE OR REPLACE FUNCTION queen._listed_timer(r_timer queen.log_timers) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT json_build_object(
        'reference', queen.reference_v1(r_timer.queue, r_timer.partition, r_timer.transaction_id,
            p_deliver_at => least(greatest(r_timer.deliver_at, 'epoch'), '2200-01-01Z')),
        'state', 'scheduled', 'queue', r_timer.queue, 'partition', r_timer.partition, 'transactionId', r_timer.transaction_id, 'attempts', 0,
        'lastError', left(r_timer.last_error, 1000), 'runAt', queen._utc_ms(r_timer.fire_at), 'limited', false, 'expired', false,
        'expiresAt', queen._utc_ms(r_timer.expires_at), 'createdAt', queen._utc_ms(r_timer.updated_at), 'parent', r_timer.headers::json ->> 'regent-parent')
$$;

-- Returns the members of a listed job that come from its payload. Only a server can decrypt one, and it needs the whole
-- envelope for that.
CREATE OR REPLACE FUNCTION queen._payload_summary(p_queue text, p_payload text, p_is_task boolean) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF queen._is_envelope(p_payload) THEN
        RETURN jsonb_build_object('task', p_queue, 'payloadPreview', NULL, 'payloadTruncated', false, 'isEncrypted', true,
            'envelope', CASE WHEN octet_length(p_payload) <= 16384 THEN p_payload END);
    END IF;
    RETURN jsonb_build_object('task', coalesce(CASE WHEN p_is_task THEN queen._django_task(p_payload) END, p_queue),
        'payloadPreview', left(p_payload, 200), 'payloadTruncated', (substr(p_payload, 201, 1) <> '') IS TRUE, 'isEncrypted', false);
END $$;

/*
 * Returns the jobs of a task that have an id, or else one of the forms of a unique key. If an index has any, they include the
 * newest and end the search. Otherwise it goes on through all partitions.
 *
 * p_keys is used if p_id is NULL. A server hashes the keys of an encrypted task, and such a form begins with regent-hmac:.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    200,000 offsets or 20,000 partitions. For a generated id, the first page also has the five seconds of
 *            locate_jobs_v1.
 * Raises:    QN400 for an invalid filter or cursor, or a plaintext key of an encrypted task; QN404 for an unknown queue;
 *            QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_find_jobs_v1(
    p_filter jsonb, p_id text, p_keys text[] DEFAULT NULL, p_after text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_filter queen._job_filter;
    v_jobs json[];
    r_step record;
BEGIN
    IF NOT queen._is_list(p_keys) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_keys');
    END IF;
    r_filter := queen._parse_query(p_tenant_id, p_filter);
    IF p_filter - '{queue,task}'::text[] <> '{}' OR NOT p_filter ? 'queue' THEN
        PERFORM queen._raise('QN400', 'id and uniqueKey need queue, and can be combined with no other filter than task', 'queue');
    ELSIF p_id IS NULL AND NOT EXISTS (SELECT FROM unnest(p_keys) k WHERE starts_with(k, 'regent-hmac:'))
          AND EXISTS (SELECT FROM queen._named_queue(r_filter.tenant_id, r_filter.queue) q WHERE q.encryption_enabled) THEN
        PERFORM queen._raise('QN400', 'the task is encrypted, so only a server with its key can look up a uniqueKey', 'uniqueKey');
    ELSIF p_after IS NULL THEN -- the first page asks the indexes
        v_jobs := queen._referenced_jobs(r_filter, CASE
            WHEN p_id IS NULL THEN ARRAY(
                SELECT k.reference FROM queen.unique_keys k
                WHERE k.tenant_id = r_filter.tenant_id AND k.queue = r_filter.queue
                  AND k.key = ANY (p_keys) AND k.reference IS NOT NULL)
            WHEN queen._id_time(p_id) IS NULL THEN ARRAY( -- an id without a time, as an application chooses it
                SELECT i.reference FROM queen._indexed_jobs(r_filter.tenant_id, r_filter.queue, p_id) i)
            ELSE ARRAY(SELECT json_array_elements_text(queen.locate_jobs_v1(p_id, r_filter.queue, p_tenant_id) -> 'references')) END);
    END IF;
    IF v_jobs[1] IS NOT NULL THEN
        RETURN json_build_object('jobs', v_jobs, 'next', NULL);
    END IF;
    r_step := queen._search_partitions(r_filter.tenant_id, r_filter.queue, p_id, p_keys, p_after);
    RETURN json_build_object('jobs', queen._referenced_jobs(r_filter, r_step.refs), 'next', r_step.next);
END $$;
COMMENT ON FUNCTION queen.log_find_jobs_v1(jsonb, text, text[], text, uuid) IS
'Finds the jobs of a task by an id or unique key for the clients, in the form of log_query_jobs_v1. Each page has the newest first.';

-- Returns the stored jobs of a filter's task that references lead to, newest first.
CREATE OR REPLACE FUNCTION queen._referenced_jobs(r_filter queen._job_filter, p_references text[]) RETURNS json[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(
        SELECT queen._whole_job(r_filter.tenant_id, listed_job.job)
        FROM (
            SELECT DISTINCT status.consumer_group, status.partition_id,
                -- An arrival has its position in place of an offset, and a timer has neither.
                coalesce(status."offset", queen._id_position(status.transaction_id), 0) AS at, status.state,
                CASE WHEN status.state = 'scheduled'
                    THEN ((queen._find_job(r_filter.tenant_id,
                        queen._parse_reference(given.reference))).timer).timer_key END AS timer_key
            FROM unnest(p_references) given (reference),
                queen._job_status(r_filter.tenant_id, given.reference, p_group => NULL) status
            WHERE status.queue = r_filter.queue AND status.state <> 'unknown'
              -- A timer, a message or an arrival, but not the dead letter of a timer.
              AND (status.state = 'scheduled' OR status."offset" >= 0 OR status.partition_id IS NULL)
        ) place, queen._found_jobs(r_filter, r_filter.queue, place.consumer_group, place.partition_id, place.timer_key, place.state,
            int8multirange(queen._just(place.at))) listed_job
        WHERE (listed_job.job ->> 'task' <> r_filter.django_task) IS NOT TRUE
        ORDER BY listed_job.job ->> 'createdAt' DESC NULLS LAST, listed_job.at DESC);
END $$;

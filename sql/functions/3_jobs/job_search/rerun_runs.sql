/*
 * Enqueues a new job for each completed job of runs, in the order of each partition. It has the same payload, key, unique key,
 * priority and headers, and the task's rules supply the rest. An encrypted payload and a hashed key are copied as they are stored.
 *
 * With one_run_per, the group receives only the newest job of a key. So only a key's last message may run again, and no other may be
 * stored between it and its copy.
 *
 * Locks:     the unique keys of the new jobs, their timers, and then their partitions; see _store_jobs.
 * Raises:    55P03 if a key of one_run_per has got a newer job meanwhile.
 */
CREATE OR REPLACE FUNCTION queen._rerun_runs(r_filter queen._job_filter, p_runs queen._job_run[]) RETURNS queen._job_changes
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue queen.queues := (SELECT q FROM queen.queues q WHERE q.id = p_runs[1].queue_id);
    -- Without the rule parameters, the payload is stored in the form that it has.
    v_rules jsonb := coalesce(queen._job_rules(r_filter.tenant_id, r_queue.name), '{}') - 'parameters';
    v_runs_latest boolean := queen._conflates(r_queue.id, p_runs[1].consumer_group); -- the task has one_run_per
    r_changes queen._job_changes;
    r_jobs record;
    v_is_overtaken boolean;
BEGIN
    PERFORM queen._require_push_unpaused();
    r_changes.runs := cardinality(p_runs);
    -- Collect the jobs. One has a problem, and is kept, if it lacks something that the task's present rules require.
    SELECT array_agg(j.payload) FILTER (WHERE j.problem IS NULL) AS payloads,
        jsonb_agg(j.options) FILTER (WHERE j.problem IS NULL) AS options,
        array_agg(j.replaces) FILTER (WHERE j.problem IS NULL) AS replaced, count(j.problem) AS kept, min(j.problem) AS reason
    INTO r_jobs
    FROM (
        SELECT message.payload, rerun.options, latest.replaces, CASE
            WHEN latest.replaces < head.head_offset THEN 'its task has one_run_per, and its key has a newer job'
            WHEN v_rules ? 'needsPartition' AND NOT rerun.options ? 'partition' THEN 'it is older than the key of its task'
            WHEN NOT rerun.options ? 'uniqueKey'
                AND (v_rules ? 'needsUniqueKey' OR (v_rules -> 'unique' = 'true' AND queen._is_envelope(message.payload)))
                THEN 'it is older than the unique key of its task'
            WHEN r_queue.encryption_enabled AND NOT queen._is_envelope(message.payload)
                THEN 'it is older than the encryption of its task' END AS problem
        FROM unnest(p_runs) WITH ORDINALITY run
        CROSS JOIN LATERAL (SELECT * FROM queen.partition_head x WHERE x.id = run.partition_id OFFSET 0) head
        CROSS JOIN LATERAL queen._stored_messages(head.id, run.offsets * queen._offsets(head.log_start, head.head_offset)) message
        CROSS JOIN LATERAL (SELECT queen._rerun_options(run.name, message.headers) OFFSET 0) rerun (options)
        -- With one_run_per, the offset of a job that has a key, and otherwise NULL.
        CROSS JOIN LATERAL (SELECT CASE WHEN v_runs_latest AND rerun.options ? 'partition' THEN message.at END) latest (replaces)
        ORDER BY run.ordinality, message.at
    ) j;
    r_changes.kept := r_jobs.kept;
    r_changes.reason := r_jobs.reason;
    IF r_jobs.payloads IS NULL THEN
        RETURN r_changes;
    END IF;
    -- Enqueue them, and test that each such copy directly follows its original. j.item counts from 0. 5000 is the most jobs of a step.
    SELECT count(*) FILTER (WHERE NOT j.duplicate),
        bool_or(NOT j.duplicate AND (queen._parse_reference(j.reference))."offset" > r_jobs.replaced[j.item + 1] + 1)
    INTO r_changes.changed, v_is_overtaken
    FROM queen._store_jobs(r_filter.tenant_id, r_queue.name, queen._parse_jobs(r_jobs.payloads, r_jobs.options, v_rules, 5000),
        p_in_transaction => r_queue.encryption_enabled IS NOT TRUE, p_sealed => r_queue.encryption_enabled IS TRUE,
        p_producer_sub => NULL, p_finds_canceling => true, p_awaits_keys => false) j;
    IF v_is_overtaken THEN -- the old request would replace the new one
        RAISE lock_not_available USING MESSAGE = 'a key has got a newer job during the step; repeat the step';
    END IF;
    RETURN r_changes;
END $$;

-- Returns the run of one job in the filter's queue, or none unless it has completed and is still stored. Raises as _job_status.
CREATE OR REPLACE FUNCTION queen._completed_run(r_filter queen._job_filter, p_reference text) RETURNS queen._job_run[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_job queen.job_row_v2 := queen._job_status(r_filter.tenant_id, p_reference, p_group => NULL);
    r_run queen._job_run;
BEGIN
    SELECT 3 AS phase, r_job.queue, r_job.consumer_group, r_job.partition, h.queue_id,
        h.id, r_job.state, int8multirange(queen._just(r_job."offset")) AS offsets, 1 AS jobs
    INTO r_run.phase, r_run.queue, r_run.consumer_group, r_run.name, r_run.queue_id,
        r_run.partition_id, r_run.state, r_run.offsets, r_run.jobs
    FROM queen.partition_head h
    WHERE h.id = r_job.partition_id AND h.log_start <= r_job."offset" AND r_job.state = 'completed' AND r_job.queue = r_filter.queue;
    RETURN CASE WHEN FOUND THEN ARRAY[r_run] ELSE '{}' END;
END $$;

-- Returns the options with which a stored job is enqueued again. The omitted headers describe only its first message.
CREATE OR REPLACE FUNCTION queen._rerun_options(p_partition text, p_headers text) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN jsonb_strip_nulls(jsonb_build_object('partition', queen._job_key(p_partition), 'uniqueKey', queen._unique_key(p_headers),
        'headers', p_headers::jsonb - ARRAY['regent-deduplicate', 'regent-expires-at', 'regent-only-group',
            'regent-original-transaction-id',
            'regent-parent', 'regent-schedule', 'regent-unique-key']));
END $$;

-- Returns the messages at offsets that are not below the log start. It reads each segment once. The function is inlined.
CREATE OR REPLACE FUNCTION queen._stored_messages(p_partition_id uuid, p_offsets int8multirange)
RETURNS TABLE (at bigint, payload text, headers text)
LANGUAGE sql STABLE AS $$
    SELECT coalesce(m.kept, m.counted), m.payload, m.headers
    FROM (
        -- The functions advance together. A compacted segment lists its offsets (kept), and any other has consecutive ones.
        SELECT unnest(s.offsets) AS kept, generate_series(s.base_offset, s.base_offset + s.frames - 1) AS counted,
            unnest(s.payloads) AS payload, unnest(s.headers) AS headers
        FROM queen._segments_between(p_partition_id, lower(p_offsets), upper(p_offsets) - 1) s
        WHERE int8range(s.base_offset, s.end_offset, '[]') && p_offsets
    ) m
    WHERE coalesce(m.kept, m.counted) <@ p_offsets
$$;

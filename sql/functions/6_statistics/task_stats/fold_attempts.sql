/*
 * Deletes the expired steps of task_history, and moves ended_attempts there. An attempt is deleted in the transaction that
 * counts it, so it counts once, whoever has acknowledged it and however late that has committed.
 *
 * Locks:     the caller holds the advisory lock of the statistics refresh.
 * Isolation: READ COMMITTED.
 * Bounds:    stops after ten seconds, and leaves the rest to the next refresh.
 */
CREATE OR REPLACE FUNCTION queen._fold_attempts(p_at timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_rows CONSTANT integer := 2000;
    v_stop_at timestamptz := clock_timestamp() + interval '10 seconds';
    v_from timestamptz := '-infinity';
    r_rows queen.ended_attempts[];
    v_changed uuid[];
BEGIN
    DELETE FROM queen.task_history h WHERE h.expires_at < p_at;
    DELETE FROM queen.task_postponements p WHERE p.due_at < p_at - interval '1 day'; -- such as those of canceled jobs
    -- A loop, so that the memory does not depend on the number of attempts.
    LOOP
        WITH taken AS (
            DELETE FROM queen.ended_attempts a WHERE a.ctid = ANY (ARRAY(
                SELECT x.ctid FROM queen.ended_attempts x WHERE x.ended_at >= v_from ORDER BY x.ended_at LIMIT c_rows))
            RETURNING a AS attempts, a.ended_at
        )
        SELECT array_agg(t.attempts), max(t.ended_at) INTO r_rows, v_from FROM taken t;
        EXIT WHEN r_rows IS NULL;
        -- The event changed, which a cancellation or a retry records, only asks for a new count of the task.
        v_changed := ARRAY(SELECT DISTINCT r.queue_id FROM unnest(r_rows) r WHERE r.event = 'changed');
        UPDATE queen.task_counts c SET changes_at = p_at WHERE c.queue_id = ANY (v_changed);
        UPDATE queen.counted_ranges c SET jobs = NULL WHERE c.queue_id = ANY (v_changed) AND NOT c.finished AND c.jobs IS NOT NULL;
        PERFORM queen._store_postponements(r_rows), queen._add_passed_jobs(r_rows);
        PERFORM queen._add_task_history(r_rows, p_at);
        EXIT WHEN cardinality(r_rows) < c_rows OR clock_timestamp() > v_stop_at;
    END LOOP;
END $$;

-- Adds attempts and events to the history of their tasks, functions and tenants. Locks and bounds are those of _measure_attempts.
CREATE OR REPLACE FUNCTION queen._add_task_history(r_rows queen.ended_attempts[], p_at timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- summed has the measurements, each with the last completion of its task or function. bucket repeats each for its subjects and
    -- steps, and the INSERT turns the kinds into columns.
    WITH summed AS (
        SELECT m.*, max(m.ended_at) FILTER (WHERE m.kind = 'completed') OVER (PARTITION BY m.queue_id, m.name) AS completed_at
        FROM queen._measure_attempts(r_rows, p_at) m
    ), bucket AS (
        SELECT subject.subject_id, step.step_seconds, step.step_at, step.expires_at, step.queue_id, step.name,
            summed.kind, summed.bucket, sum(summed.jobs) AS jobs, sum(summed.seconds) AS seconds,
            max(summed.completed_at) FILTER (WHERE step.step_seconds = queen._totals_step()) AS completed_at,
            sum(summed.jobs) FILTER (WHERE failure.is_since) AS failed_since,
            sum(summed.attempts) FILTER (WHERE failure.is_since) AS attempts_since
        FROM summed
        -- A measurement without a name belongs to its task and its tenant, and one with a name to that function.
        CROSS JOIN LATERAL unnest(CASE WHEN summed.name IS NULL THEN ARRAY[summed.queue_id, summed.tenant_id]
            ELSE ARRAY[queen._function_id(summed.queue_id, summed.name)] END) subject (subject_id)
        CROSS JOIN LATERAL (
            -- A step at each resolution, and the row of totals, which a tenant does not have.
            SELECT r.step_seconds, b.at AS step_at, b.at + (r.kept_seconds + r.step_seconds) * interval '1 s' AS expires_at,
                NULL::uuid AS queue_id, NULL AS name
            FROM queen._history_resolutions() r, date_bin(r.step_seconds * interval '1 s', summed.step_at, 'epoch') b (at)
            UNION ALL
            -- The totals start again after a month without a job. Prometheus takes that for a restart.
            SELECT queen._totals_step() AS step_seconds, 'epoch' AS step_at,
                date_bin('1 day', p_at, 'epoch') + interval '744 hours' AS expires_at, -- 31 days
                CASE WHEN summed.name IS NOT NULL THEN summed.queue_id END AS queue_id, summed.name
            WHERE subject.subject_id <> summed.tenant_id
        ) step
        -- The totals also count the jobs that have failed for good since the last completion.
        CROSS JOIN LATERAL (SELECT step.step_seconds = queen._totals_step() AND summed.kind = 'dead_letter'
            AND (summed.ended_at <= summed.completed_at) IS NOT TRUE) failure (is_since)
        GROUP BY 1, 2, 3, 4, 5, 6, 7, 8
    )
    INSERT INTO queen.task_history AS h (subject_id, step_seconds, step_at, expires_at, queue_id, function_name, completed, retried, failed,
        canceled, expired, deleted, completed_at, failed_since, attempts_since, wait_seconds, run_seconds, waits, runs)
    SELECT b.subject_id, b.step_seconds, b.step_at, b.expires_at, b.queue_id, b.name,
        coalesce(sum(b.jobs) FILTER (WHERE b.kind = 'completed'), 0),
        coalesce(sum(b.jobs) FILTER (WHERE b.kind = 'retrying'), 0),
        coalesce(sum(b.jobs) FILTER (WHERE b.kind = 'dead_letter'), 0),
        coalesce(sum(b.jobs) FILTER (WHERE b.kind = 'canceled'), 0),
        coalesce(sum(b.jobs) FILTER (WHERE b.kind = 'expired'), 0),
        coalesce(sum(b.jobs) FILTER (WHERE b.kind = 'deleted'), 0),
        max(b.completed_at), coalesce(sum(b.failed_since), 0), coalesce(sum(b.attempts_since), 0),
        coalesce(sum(b.seconds) FILTER (WHERE b.kind = 'wait'), 0),
        coalesce(sum(b.seconds) FILTER (WHERE b.kind = 'run'), 0),
        coalesce(jsonb_object_agg(b.bucket, b.jobs) FILTER (WHERE b.kind = 'wait'), '{}'),
        coalesce(jsonb_object_agg(b.bucket, b.jobs) FILTER (WHERE b.kind = 'run'), '{}')
    FROM bucket b
    GROUP BY 1, 2, 3, 4, 5, 6
    ON CONFLICT ON CONSTRAINT task_history_pkey DO UPDATE
    SET expires_at = excluded.expires_at, completed = h.completed + excluded.completed, retried = h.retried + excluded.retried,
        failed = h.failed + excluded.failed, canceled = h.canceled + excluded.canceled, expired = h.expired + excluded.expired,
        deleted = h.deleted + excluded.deleted, completed_at = coalesce(excluded.completed_at, h.completed_at),
        -- A completion starts these two counts again.
        failed_since = excluded.failed_since + CASE WHEN excluded.completed = 0 THEN h.failed_since ELSE 0 END,
        attempts_since = excluded.attempts_since + CASE WHEN excluded.completed = 0 THEN h.attempts_since ELSE 0 END,
        wait_seconds = h.wait_seconds + excluded.wait_seconds,
        run_seconds = h.run_seconds + excluded.run_seconds, waits = queen._add_histograms(ARRAY[h.waits, excluded.waits]),
        runs = queen._add_histograms(ARRAY[h.runs, excluded.runs]);
END $$;

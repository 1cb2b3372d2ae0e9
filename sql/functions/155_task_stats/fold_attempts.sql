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
BEGIN
    DELETE FROM queen.task_history h WHERE h.expires_at < p_at;
    -- A loop, so that the memory does not depend on the number of attempts.
    LOOP
        WITH taken AS (
            DELETE FROM queen.ended_attempts a WHERE a.ctid = ANY (ARRAY(
                SELECT x.ctid FROM queen.ended_attempts x WHERE x.ended_at >= v_from ORDER BY x.ended_at LIMIT c_rows))
            RETURNING a AS attempts, a.ended_at
        )
        SELECT array_agg(t.attempts), max(t.ended_at) INTO r_rows, v_from FROM taken t;
        EXIT WHEN r_rows IS NULL;
        PERFORM queen._add_task_history(r_rows, p_at);
        EXIT WHEN cardinality(r_rows) < c_rows OR clock_timestamp() > v_stop_at;
    END LOOP;
END $$;

/*
 * Adds attempts to the history of their tasks, functions and tenants, and leaves out those of other queues and groups.
 *
 * A job waits from the time at which its message was stored until its first attempt starts. That is when it was leased,
 * or in an ordered queue when the job before it ended, if that is later. There the jobs of a run share its time
 * equally, unless one has replaced the others. In an unordered queue they have run side by side.
 *
 * Bounds:    one lookup for each partition, and two for each job; the payloads of queues that have functions.
 */
CREATE OR REPLACE FUNCTION queen._add_task_history(r_rows queen.ended_attempts[], p_at timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    WITH source AS MATERIALIZED (
        SELECT t.*, g.partition_id, g.outcomes, g.times
        FROM (
            SELECT o.partition_id, o.consumer_group, array_agg(o) AS outcomes, array_agg(r.ended_at) AS times
            FROM unnest(r_rows) r, unnest(r.outcomes) o
            GROUP BY o.partition_id, o.consumer_group
        ) g
        CROSS JOIN LATERAL (
            SELECT q.id AS queue_id, q.tenant_id, q.ordered FROM queen.queues q
            WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = g.partition_id) AND g.consumer_group = (
                SELECT queen._definition_group(d.definition) FROM queen.queue_definitions d
                WHERE d.tenant_id = q.tenant_id AND d.queue = q.name AND d.queue_id = q.id)
            OFFSET 0
        ) t
    ), run AS MATERIALIZED (
        SELECT t.queue_id, t.tenant_id, a.*, CASE WHEN t.ordered AND a.replaced_by IS NULL THEN a.last_offset - a.first_offset + 1 ELSE 1 END AS shares,
            CASE WHEN a.started_at IS NOT NULL THEN least(a.ended_at, greatest(a.started_at, CASE WHEN t.ordered THEN (
                SELECT o.finished_at FROM queen.log_outcomes o
                WHERE o.partition_id = a.partition_id AND o.consumer_group = a.consumer_group AND o."offset" < a.first_offset
                ORDER BY o."offset" DESC LIMIT 1) END)) END AS began_at,
            CASE WHEN t.names IS NOT NULL AND a.replaced_by IS NULL
                THEN ARRAY(SELECT t.names ->> generate_series(a.first_offset, a.last_offset)::text) END AS names
        FROM (
            SELECT s.*, CASE WHEN s.queue_id = ANY (ARRAY(
                SELECT q.id FROM (SELECT DISTINCT x.queue_id FROM source x OFFSET 0) q (id) WHERE queen._has_functions(q.id)))
                THEN queen._function_names(s.partition_id, (SELECT range_agg(int8range(o.first_offset, o.last_offset, '[]')) FROM unnest(s.outcomes) o))
                END AS names
            FROM source s OFFSET 0
        ) t
        CROSS JOIN LATERAL (
            SELECT (u.o).*, u.ended_at FROM (SELECT unnest(t.outcomes) AS o, unnest(t.times) AS ended_at) u
        ) a
    ), attempt AS MATERIALIZED (
        -- Each run, and once more each of its jobs that belongs to a function.
        SELECT r.queue_id, r.tenant_id, r.partition_id, r.state, r.replaced_by, r.began_at, p.*, p.last_offset - p.first_offset + 1 AS jobs,
            date_bin('10 s', least(r.ended_at, p_at), 'epoch') AS step_at, date_part('epoch', r.ended_at - r.began_at) / r.shares AS seconds
        FROM run r CROSS JOIN LATERAL (
            SELECT NULL AS name, r.first_offset, r.last_offset, r.attempts
            UNION ALL
            SELECT u.name, r.first_offset + u.n - 1, r.first_offset + u.n - 1, CASE u.n WHEN 1 THEN r.attempts ELSE 1 END
            FROM unnest(r.names) WITH ORDINALITY u (name, n) WHERE r.names IS NOT NULL AND u.name IS NOT NULL
        ) p
    ), measure AS (
        SELECT a.queue_id, a.tenant_id, a.name, a.step_at, a.state AS kind, CASE a.state WHEN 'retrying' THEN 1 ELSE a.jobs END AS jobs,
            0::double precision AS seconds
        FROM attempt a
        UNION ALL
        SELECT a.queue_id, a.tenant_id, a.name, a.step_at, 'run', CASE WHEN a.replaced_by IS NULL THEN a.jobs ELSE 1 END, a.seconds
        FROM attempt a
        WHERE a.state = 'completed' AND a.began_at IS NOT NULL
        UNION ALL
        SELECT a.queue_id, a.tenant_id, a.name, a.step_at, 'wait', least(s.end_offset, a.last_offset) - greatest(s.base_offset, f.first_offset) + 1,
            greatest(date_part('epoch', a.began_at - s.created_at), 0)
        FROM attempt a
        -- attempts describes the first message of a run, or all if they were replaced.
        CROSS JOIN LATERAL (SELECT a.first_offset + (a.attempts > 1)::integer) f (first_offset)
        CROSS JOIN LATERAL (
            SELECT x.base_offset, x.end_offset, x.created_at FROM queen.log_segments x
            WHERE x.partition_id = a.partition_id AND x.base_offset <= a.last_offset
            ORDER BY x.base_offset DESC LIMIT a.last_offset - f.first_offset + 1
        ) s
        WHERE a.began_at IS NOT NULL AND (a.attempts = 1 OR a.replaced_by IS NULL) AND s.end_offset >= f.first_offset
    ), summed AS (
        SELECT m.queue_id, m.tenant_id, m.name, m.step_at, m.kind, queen._duration_bucket(m.seconds) AS bucket, sum(m.jobs) AS jobs,
            sum(m.jobs * m.seconds) AS seconds
        FROM measure m GROUP BY 1, 2, 3, 4, 5, 6
    ), bucket AS (
        SELECT u.subject_id, s.step_seconds, s.step_at, s.expires_at, s.queue_id, s.name, m.kind, m.bucket,
            sum(m.jobs) AS jobs, sum(m.seconds) AS seconds
        FROM summed m
        CROSS JOIN LATERAL unnest(CASE WHEN m.name IS NULL THEN ARRAY[m.queue_id, m.tenant_id]
            ELSE ARRAY[queen._function_id(m.queue_id, m.name)] END) u (subject_id)
        CROSS JOIN LATERAL (
            SELECT r.step_seconds, b.at AS step_at, b.at + (r.kept_seconds + r.step_seconds) * interval '1 s' AS expires_at,
                NULL::uuid AS queue_id, NULL AS name
            FROM queen._history_steps() r, date_bin(r.step_seconds * interval '1 s', m.step_at, 'epoch') b (at)
            UNION ALL
            -- The totals start again after a month without a job. Prometheus takes that for a restart.
            SELECT 0, 'epoch', date_bin('1 day', p_at, 'epoch') + interval '744 hours', CASE WHEN m.name IS NOT NULL THEN m.queue_id END, m.name
            WHERE u.subject_id <> m.tenant_id
        ) s
        GROUP BY 1, 2, 3, 4, 5, 6, 7, 8
    )
    INSERT INTO queen.task_history AS h (subject_id, step_seconds, step_at, expires_at, queue_id, function_name, completed, retried, failed,
        wait_seconds, run_seconds, waits, runs)
    SELECT b.subject_id, b.step_seconds, b.step_at, b.expires_at, b.queue_id, b.name,
        coalesce(sum(b.jobs) FILTER (WHERE b.kind = 'completed'), 0),
        coalesce(sum(b.jobs) FILTER (WHERE b.kind = 'retrying'), 0),
        coalesce(sum(b.jobs) FILTER (WHERE b.kind = 'dead_letter'), 0),
        coalesce(sum(b.seconds) FILTER (WHERE b.kind = 'wait'), 0),
        coalesce(sum(b.seconds) FILTER (WHERE b.kind = 'run'), 0),
        coalesce(jsonb_object_agg(b.bucket, b.jobs) FILTER (WHERE b.kind = 'wait'), '{}'),
        coalesce(jsonb_object_agg(b.bucket, b.jobs) FILTER (WHERE b.kind = 'run'), '{}')
    FROM bucket b
    GROUP BY 1, 2, 3, 4, 5, 6
    ON CONFLICT ON CONSTRAINT task_history_pkey DO UPDATE
    SET expires_at = excluded.expires_at, completed = h.completed + excluded.completed, retried = h.retried + excluded.retried,
        failed = h.failed + excluded.failed, wait_seconds = h.wait_seconds + excluded.wait_seconds,
        run_seconds = h.run_seconds + excluded.run_seconds, waits = queen._add_histograms(ARRAY[h.waits, excluded.waits]),
        runs = queen._add_histograms(ARRAY[h.runs, excluded.runs]);
END $$;

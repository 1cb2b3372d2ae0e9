/*
 * Sums up attempts and events by task, function, step of time and bucket of their duration. It leaves out those of other
 * queues and groups. kind is an ending, retrying, run or wait. Failures for good keep their own ended_at.
 *
 * A job waits from when it was due until its first attempt starts. That is when it was leased,
 * or in an ordered queue when the job before it ended, if that is later. There the jobs of a run share its time
 * equally, unless one has replaced the others. In an unordered queue they have run side by side.
 *
 * The parts of the statement are:
 *
 *   source         the outcomes of each partition
 *   run            one row for each outcome, which covers a run of offsets; shares is the number of jobs that divide its time,
 *                  and names has the function of each job if Django tasks share the queue
 *   attempt        each run with its duration for each job, and again for each job that has a function
 *   first_attempt  the runs with jobs in their first attempt, which are those from the offset first_new on
 *   event          the jobs that have ended without an outcome
 *   measure        a row for each kind of measurement, with its number of jobs and the seconds of each
 *
 * Locks:     the caller holds the advisory lock of the statistics refresh; the postponements of the jobs, which it
 *            deletes.
 * Bounds:    one lookup for each partition, and two for each job; the payloads of queues that have functions.
 */
CREATE OR REPLACE FUNCTION queen._measure_attempts(r_rows queen.ended_attempts[], p_at timestamptz)
RETURNS TABLE (queue_id uuid, tenant_id uuid, name text, step_at timestamptz, kind text, bucket integer, jobs numeric,
    seconds double precision, attempts bigint, ended_at timestamptz)
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN QUERY
    WITH source AS MATERIALIZED (
        SELECT t.*, (SELECT true FROM queen.task_postponements p WHERE p.partition_id = t.partition_id LIMIT 1) AS has_postponements
        FROM queen._task_outcomes(r_rows, '{completed,dead_letter,retrying}') t
    ), run AS MATERIALIZED (
        SELECT t.queue_id, t.tenant_id, t.delay, a.*,
            CASE WHEN t.has_postponements THEN queen._take_postponements(a.partition_id, a.first_offset, a.last_offset) END AS postponements,
            CASE WHEN t.ordered AND a.replaced_by IS NULL THEN a.last_offset - a.first_offset + 1 ELSE 1 END AS shares,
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
        SELECT r.queue_id, r.tenant_id, r.partition_id, r.state, r.replaced_by, r.began_at, r.ended_at, r.delay, r.postponements,
            p.*, p.last_offset - p.first_offset + 1 AS jobs,
            date_bin('10 s', least(r.ended_at, p_at), 'epoch') AS step_at, date_part('epoch', r.ended_at - r.began_at) / r.shares AS seconds
        FROM run r CROSS JOIN LATERAL (
            SELECT NULL AS name, r.first_offset, r.last_offset, r.attempts
            UNION ALL
            SELECT u.name, r.first_offset + u.n - 1, r.first_offset + u.n - 1, CASE u.n WHEN 1 THEN r.attempts ELSE 1 END
            FROM unnest(r.names) WITH ORDINALITY u (name, n) WHERE r.names IS NOT NULL AND u.name IS NOT NULL
        ) p
    ), first_attempt AS NOT MATERIALIZED (
        -- attempts describes the first message of a run, or all if they were replaced.
        SELECT a.*, a.first_offset + (a.attempts > 1)::integer AS first_new FROM attempt a
        WHERE a.began_at IS NOT NULL AND (a.attempts = 1 OR a.replaced_by IS NULL)
    ), event AS MATERIALIZED (
        SELECT r.queue_id, q.tenant_id, r.event, r.jobs, r.ended_at
        -- records_completions means that a task has defined the queue.
        FROM unnest(r_rows) r CROSS JOIN LATERAL (SELECT x.tenant_id FROM queen.queues x WHERE x.id = r.queue_id AND x.records_completions OFFSET 0) q
        WHERE r.jobs > 0
    ), measure AS (
        -- How the attempts ended.
        SELECT a.queue_id, a.tenant_id, a.name, a.step_at, a.state AS kind, CASE a.state WHEN 'retrying' THEN 1 ELSE a.jobs END AS jobs,
            0::double precision AS seconds, a.attempts::bigint, a.ended_at
        FROM attempt a
        UNION ALL
        -- The running time of completed jobs. Of those that one has replaced, only that one has run.
        SELECT a.queue_id, a.tenant_id, a.name, a.step_at, 'run' AS kind, CASE WHEN a.replaced_by IS NULL THEN a.jobs ELSE 1 END AS jobs,
            a.seconds, 0 AS attempts, NULL AS ended_at
        FROM attempt a
        WHERE a.state = 'completed' AND a.began_at IS NOT NULL
        UNION ALL
        -- The wait since the push, for each segment of the run. It subtracts the postponed jobs, which the next branch measures.
        SELECT a.queue_id, a.tenant_id, a.name, a.step_at, 'wait' AS kind,
            upper(w.offsets) - lower(w.offsets) - CASE WHEN a.postponements IS NULL THEN 0 ELSE (
                SELECT coalesce(sum(greatest(least(p.last_offset + 1, upper(w.offsets)) - greatest(p.first_offset, lower(w.offsets)), 0)), 0)::bigint
                FROM unnest(a.postponements) p) END AS jobs,
            greatest(date_part('epoch', a.began_at - s.created_at - a.delay), 0) AS seconds, 0 AS attempts, NULL AS ended_at
        FROM first_attempt a
        CROSS JOIN LATERAL (
            SELECT x.base_offset, x.end_offset, x.created_at FROM queen.log_segments x
            WHERE x.partition_id = a.partition_id AND x.base_offset <= a.last_offset
            ORDER BY x.base_offset DESC LIMIT a.last_offset - a.first_new + 1
        ) s
        CROSS JOIN LATERAL (SELECT int8range(greatest(s.base_offset, a.first_new), least(s.end_offset, a.last_offset), '[]')) w (offsets)
        WHERE s.end_offset >= a.first_new
        UNION ALL
        -- The wait of postponed jobs since the end of their postponement.
        SELECT a.queue_id, a.tenant_id, a.name, a.step_at, 'wait' AS kind,
            least(p.last_offset, a.last_offset) - greatest(p.first_offset, a.first_new) + 1 AS jobs,
            greatest(date_part('epoch', a.began_at - p.due_at), 0) AS seconds, 0 AS attempts, NULL AS ended_at
        FROM first_attempt a, unnest(a.postponements) p
        WHERE a.postponements IS NOT NULL
        UNION ALL
        SELECT v.queue_id, v.tenant_id, NULL AS name, date_bin('10 s', least(v.ended_at, p_at), 'epoch') AS step_at, v.event AS kind,
            v.jobs, 0 AS seconds, v.jobs AS attempts, v.ended_at
        FROM event v
    )
    SELECT m.queue_id, m.tenant_id, m.name, m.step_at, m.kind, queen._duration_bucket(m.seconds), sum(m.jobs), sum(m.jobs * m.seconds),
        sum(m.attempts)::bigint, max(m.ended_at)
    FROM measure m WHERE m.jobs > 0 GROUP BY 1, 2, 3, 4, 5, 6, CASE WHEN m.kind = 'dead_letter' THEN m.ended_at END;
END $$;

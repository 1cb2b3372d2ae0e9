-- What has become of the jobs of a page. These are the values of _message_status and _message_jobs, which would take half a
-- minute for 100,000 jobs. The test jobs_view.sql and the model of states compare them.
--
-- A page of the view jobs is an array of runs (_job_run), each with offsets of one partition whose jobs have the same state. The
-- results have an array element for each job. An outcome also covers several offsets. A conflating group receives only the last of
-- a partition's messages, which replaces the others; replaced_by is its offset.

-- Returns the attempts, errors, times and workers of a page of stored messages.
CREATE OR REPLACE FUNCTION queen._page_statuses(p_runs queen._job_run[], p_now timestamptz) RETURNS queen._job_columns
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_columns queen._job_columns;
BEGIN
    SELECT array_agg(job.attempts), array_agg(job.last_error), array_agg(job.run_at), array_agg(job.started_at),
        array_agg(job.finished_at), array_agg(job.worker)
    INTO r_columns.attempts, r_columns.last_errors, r_columns.run_at, r_columns.started_at, r_columns.finished_at, r_columns.workers
    FROM (
        SELECT status.*
        FROM unnest(p_runs) WITH ORDINALITY run
        CROSS JOIN LATERAL (
            -- Read once for each run, and only for the states that need them.
            SELECT
                (SELECT x.log_start FROM queen.log_partitions x
                 WHERE x.id = run.partition_id AND run.state = 'dead_letter') AS log_start,
                (SELECT x FROM queen.log_consumers x
                 WHERE x.partition_id = run.partition_id AND x.consumer_group = run.consumer_group
                   AND run.state NOT IN ('completed', 'dead_letter')) AS cursor
            OFFSET 0) progress
        CROSS JOIN LATERAL queen._each_offset(run.offsets) each_job
        CROSS JOIN LATERAL (
            -- The state of the run selects exactly one branch.
            SELECT attempt.attempts, attempt.last_error, attempt.run_at, attempt.started_at,
                NULL::timestamptz AS finished_at, attempt.worker
            FROM queen._job_attempt(progress.cursor, each_job.at, run.state, p_now) attempt
            WHERE run.state IN ('pending', 'running', 'retrying')
            UNION ALL
            SELECT outcome.attempts, outcome.last_error, NULL AS run_at, outcome.started_at, outcome.finished_at, outcome.worker
            FROM (SELECT) one
            LEFT JOIN queen._job_outcome_at(run.partition_id, run.consumer_group, each_job.at) outcome ON true
            WHERE run.state = 'completed'
            UNION ALL
            SELECT failed.attempts, failed.last_error, NULL AS run_at, failed.started_at, failed.finished_at, failed.worker
            FROM queen._failed_job(run.partition_id, run.consumer_group, each_job.at, progress.log_start) failed
            WHERE run.state = 'dead_letter'
            UNION ALL
            SELECT canceled.attempts, canceled.last_error, NULL AS run_at, canceled.started_at, canceled.finished_at, canceled.worker
            FROM queen._canceled_job(run.partition_id, run.consumer_group, each_job.at, progress.cursor, p_now) canceled
            WHERE run.state = 'canceled'
            OFFSET 0) status
        ORDER BY run.ordinality, each_job.at
    ) job;
    RETURN r_columns;
END $$;

-- Returns the attempts, errors and times of a page of timers.
CREATE OR REPLACE FUNCTION queen._timer_statuses(p_tenant_id uuid, p_runs queen._job_run[]) RETURNS queen._job_columns
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_columns queen._job_columns;
BEGIN
    SELECT array_agg(0), array_agg(t.last_error ORDER BY u.ordinality), array_agg(t.fire_at ORDER BY u.ordinality)
    INTO r_columns.attempts, r_columns.last_errors, r_columns.run_at
    FROM unnest(p_runs) WITH ORDINALITY u LEFT JOIN LATERAL queen._run_timer(p_tenant_id, u.state, u.queue, u.name) t ON true;
    RETURN r_columns;
END $$;

-- Returns one row with what a job's open row, or else its cursor, knows about its last attempt. The function is inlined.
CREATE OR REPLACE FUNCTION queen._job_attempt(r_cursor queen.log_consumers, p_offset bigint, p_state text, p_now timestamptz)
RETURNS TABLE (attempts integer, last_error text, run_at timestamptz, started_at timestamptz, worker text)
LANGUAGE sql STABLE AS $$
    SELECT counted.attempts,
        CASE WHEN counted.attempts > 0 AND latest.leased_until <= p_now THEN 'the lease expired'
            WHEN p_offset = latest.error_offset OR (latest.is_shared AND counted.attempts > 0) THEN latest.last_error END AS last_error,
        CASE WHEN p_state = 'retrying' AND latest.retry_at > p_now THEN latest.retry_at END AS run_at,
        CASE WHEN counted.attempts > 0 THEN latest.leased_at END AS started_at,
        CASE WHEN counted.attempts > 0 THEN latest.worker_name END AS worker
    FROM (
        SELECT m.attempts, false AS is_shared, m.leased_at, m.worker_name, m.last_error, m."offset" AS error_offset,
            CASE WHEN m.lease_id IS NOT NULL THEN m.due_at END AS leased_until, CASE WHEN m.lease_id IS NULL THEN m.due_at END AS retry_at
        FROM queen.log_open_messages m
        WHERE r_cursor.next_due IS NOT NULL AND p_offset <= r_cursor.committed
          AND m.partition_id = r_cursor.partition_id AND m.consumer_group = r_cursor.consumer_group AND m."offset" = p_offset
        UNION ALL
        -- The jobs of a conflated delivery share its attempts and its error.
        SELECT
            CASE WHEN p_offset <= r_cursor.committed THEN 0
                WHEN r_cursor.lease_conflated AND p_state <> 'canceled' THEN r_cursor.attempt_count
                ELSE queen._deliveries(r_cursor, p_offset) END AS attempts,
            (r_cursor.lease_conflated AND p_state <> 'canceled') AS is_shared, r_cursor.lease_acquired_at AS leased_at,
            r_cursor.worker_name, r_cursor.last_error, r_cursor.last_error_offset, r_cursor.lease_expires_at AS leased_until,
            r_cursor.retry_at
        LIMIT 1 -- the second branch applies only if the first has no row
    ) latest, LATERAL (SELECT CASE WHEN p_state = 'pending' THEN 0 ELSE latest.attempts END) counted (attempts)
$$;

-- Returns what the outcome of a job's run says about this job, or no row. The function is inlined.
CREATE OR REPLACE FUNCTION queen._job_outcome_at(p_partition_id uuid, p_group text, p_offset bigint)
RETURNS TABLE (attempts integer, last_error text, started_at timestamptz, finished_at timestamptz, worker text, replaced_by bigint)
LANGUAGE sql STABLE AS $$
    SELECT a.attempts, CASE WHEN w.is_own THEN o.last_error END, CASE WHEN a.attempts > 0 THEN o.started_at END, o.finished_at,
        CASE WHEN a.attempts > 0 THEN o.worker_name END, nullif(o.replaced_by, p_offset)
    FROM queen._outcome_at(p_partition_id, p_group, p_offset) o,
        -- The attempts and the error of an outcome describe its first job, or all if they were replaced. Any other job had one
        -- attempt if it completed, and otherwise none.
        LATERAL (SELECT o.replaced_by IS NOT NULL OR p_offset = coalesce(o.first_offset, o."offset")) w (is_own),
        LATERAL (SELECT CASE WHEN w.is_own THEN o.attempts ELSE (o.state = 'completed')::integer END) a (attempts)
$$;

-- Returns one row for a job that has a dead letter. The function is inlined.
CREATE OR REPLACE FUNCTION queen._failed_job(p_partition_id uuid, p_group text, p_offset bigint, p_log_start bigint)
RETURNS TABLE (attempts integer, last_error text, started_at timestamptz, finished_at timestamptz, worker text)
LANGUAGE sql STABLE AS $$
    SELECT coalesce(e.attempts, d.retry_count + 1),
        -- e is the outcome, and d the newest dead letter of the job or of the one that replaced it. If the job has run again since
        -- that letter, the outcome has the newer error.
        CASE WHEN d.failed_at < e.started_at AND p_offset >= p_log_start THEN e.last_error ELSE d.error END,
        e.started_at, coalesce(e.finished_at, d.failed_at), e.worker
    FROM (SELECT) one
    LEFT JOIN queen._job_outcome_at(p_partition_id, p_group, p_offset) e ON true
    LEFT JOIN LATERAL (
        SELECT l.* FROM (VALUES (p_offset), (e.replaced_by)) o (at) CROSS JOIN LATERAL (
            SELECT x.retry_count, x.failed_at, x.error FROM queen.log_dlq x
            WHERE x.partition_id = p_partition_id AND x."offset" = o.at AND x.consumer_group = p_group OFFSET 0) l
        ORDER BY l.failed_at DESC LIMIT 1) d ON true
$$;

-- Returns one row for a job that was canceled or skipped, or has expired. The outcome of a job that has replaced it does not
-- count. The function is inlined.
CREATE OR REPLACE FUNCTION queen._canceled_job(
    p_partition_id uuid,
    p_group text,
    p_offset bigint,
    r_cursor queen.log_consumers,
    p_now timestamptz
) RETURNS TABLE (attempts integer, last_error text, started_at timestamptz, finished_at timestamptz, worker text)
LANGUAGE sql STABLE AS $$
    SELECT attempt.attempts,
        CASE WHEN judged.expired THEN queen._expiry_error(attempt.attempts) ELSE attempt.last_error END, attempt.started_at,
        CASE WHEN judged.expired THEN marks.expires_at ELSE coalesce(marks.canceled_at, attempt.finished_at) END, attempt.worker
    FROM (
        -- An empty consumer_group cancels the job for all groups.
        SELECT min(y.canceled_at) FILTER (WHERE y.consumer_group IN ('', p_group)) AS canceled_at,
            min(y.expires_at) FILTER (WHERE y.consumer_group = queen._expiry_group()) AS expires_at
        FROM queen.log_cancellations y WHERE y.partition_id = p_partition_id AND y."offset" = p_offset
    ) marks, (
        SELECT e.attempts, e.last_error, e.started_at, e.finished_at, e.worker
        FROM queen._job_outcome_at(p_partition_id, p_group, p_offset) e WHERE e.replaced_by IS NULL
        UNION ALL
        SELECT d.attempts, d.last_error, d.started_at, NULL, d.worker
        FROM queen._job_attempt(r_cursor, p_offset, 'canceled', p_now) d
        LIMIT 1
    ) attempt,
    -- It has expired if its time came before it ended otherwise, and it never ran or its cancellation has exactly that time.
    LATERAL (SELECT marks.expires_at <= coalesce(marks.canceled_at, attempt.finished_at, p_now)
        AND (attempt.attempts = 0 OR marks.canceled_at = marks.expires_at)) judged (expired)
$$;

-- Returns the output or the progress of each job of a page, as p_member says.
CREATE OR REPLACE FUNCTION queen._page_values(p_tenant_id uuid, p_runs queen._job_run[], p_now timestamptz, p_member text) RETURNS jsonb[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(
        -- A document with pending_until is only a reservation if its attempt has completed the job and sent no result yet.
        SELECT CASE WHEN (document.stored ? 'pending_until' AND (
                SELECT queen._is_reserved_output(document.stored, run.state, x.started_at)
                FROM queen._outcome_at(run.partition_id, run.consumer_group, job.at) x)) IS NOT TRUE
            THEN queen._queryable(document.stored ->> p_member) END
        FROM unnest(p_runs) WITH ORDINALITY run
        CROSS JOIN LATERAL (
            -- Outputs and progress are in the key-value store. Most tasks have none, so one lookup for each run comes first. In
            -- ASCII, 0 follows the slash, so the range from output/<id>/ to output/<id>0 holds the keys of one partition.
            SELECT (
                SELECT true FROM (VALUES ('output/'), ('awaited/')) prefixes (prefix), LATERAL (
                    SELECT FROM queen.kv x
                    WHERE x.tenant_id = p_tenant_id AND x.namespace = 'regent.jobs'
                      AND x.key BETWEEN concat(prefixes.prefix, run.partition_id, '/')
                          AND concat(prefixes.prefix, run.partition_id, '0')
                    LIMIT 1) any_key
                LIMIT 1) OFFSET 0) lookup (has_outputs)
        CROSS JOIN LATERAL queen._each_offset(run.offsets) job
        LEFT JOIN LATERAL (
            SELECT * FROM queen._outcome_at(run.partition_id, run.consumer_group, job.at)
            WHERE lookup.has_outputs AND run.state IN ('completed', 'dead_letter')
              AND run.consumer_group <> '__QUEUE_MODE__' -- it replaces no jobs
            OFFSET 0) outcome ON true
        CROSS JOIN LATERAL (
            -- After a seek back to the job that replaced this one, its output is that of a later run.
            SELECT CASE WHEN lookup.has_outputs AND (outcome."offset" < outcome.replaced_by) IS NOT TRUE THEN (
                SELECT entry.value
                FROM unnest(CASE p_member
                    WHEN 'output' THEN queen._output_keys(run.partition_id, coalesce(outcome.replaced_by, job.at),
                        run.consumer_group)
                    ELSE ARRAY[queen._progress_key(run.partition_id, coalesce(outcome.replaced_by, job.at),
                        run.consumer_group)] END) candidate (key)
                CROSS JOIN LATERAL (
                    SELECT x.value, x.expires_at FROM queen.kv x
                    WHERE x.tenant_id = p_tenant_id AND x.namespace = 'regent.jobs' AND x.key = candidate.key OFFSET 0) entry
                WHERE (entry.expires_at <= p_now) IS NOT TRUE LIMIT 1) END OFFSET 0) document (stored)
        ORDER BY run.ordinality, job.at);
END $$;

/*
 * Defines the health of a task, from its counts at time p_at. The console, the command line, the doctor, the metrics and
 * the alerts all show this value. The first state that applies is returned. affected is 0 unless the state is a problem,
 * and ranks the problems. README.md has the rules in words, and defines the columns of r_counts.
 *
 * To add a state, add a row here, to the table in docs/reference/counts.md and to the test task_health.sql.
 *
 * Bounds:    30 steps of task_history and 1,000 dead letters, for the task and each of its functions; up to 96 steps
 *            since a job completed; with limits in each partition, the pending partitions.
 */
CREATE OR REPLACE FUNCTION queen._task_health(r_counts queen.task_counts, p_paused boolean, p_without_worker boolean, p_at timestamptz)
RETURNS queen._health
LANGUAGE plpgsql STABLE AS $$
DECLARE
    c_late_seconds CONSTANT integer := 300;
    c_number CONSTANT text := 'FM9,999,999,999,990'; -- formats 12345 as 12,345
    v_unfinished bigint := queen._sum_unfinished(r_counts);
    v_failing bigint := queen._failing_jobs(r_counts.queue_id, r_counts.queue_id, r_counts);
    r_lost record := queen._expiring_jobs(r_counts.queue_id);
    v_deadlocked bigint;
    v_dead_hooks bigint;
    v_is_limited boolean;
    v_held_until timestamptz;
    v_held_keys text;
    r_health queen._health;
BEGIN
    -- A check that names the queue in deadlocked_queue_id is of a job that cannot go on. The two kinds are rows 5 and 6 below.
    SELECT count(*) FILTER (WHERE k.name = ''), count(*) FILTER (WHERE k.name = 'on_cancel') INTO v_deadlocked, v_dead_hooks
    FROM queen.job_checks k WHERE k.deadlocked_queue_id = r_counts.queue_id;
    r_health.delay_seconds := queen._lag_seconds(r_counts.due_at, p_at);
    -- One function (a Django task that shares the queue) can be failing although the queue as a whole is not.
    IF v_failing = 0 THEN
        SELECT coalesce(sum(queen._failing_jobs(r_counts.queue_id, f.subject_id, f.counts)), 0) INTO v_failing
        FROM queen._task_functions(r_counts.queue_id, r_counts.functions) f;
    END IF;
    IF queen._has_controls(r_counts.queue_id, r_counts.consumer_group) THEN
        v_is_limited := CASE WHEN r_counts.due_at <= p_at
            THEN queen._restriction(r_counts.queue_id, r_counts.consumer_group) = 'limited' END;
        v_held_until := queen._group_held_until(r_counts.queue_id, r_counts.consumer_group);
        -- The count stops at 1,000.
        SELECT CASE held.keys WHEN 1 THEN '1 key is' WHEN 1000 THEN 'at least 1,000 keys are' ELSE held.keys || ' keys are' END || ' on hold'
        INTO v_held_keys
        FROM queen._count_held_partitions(r_counts.queue_id, r_counts.consumer_group, clock_timestamp()) held (keys)
        WHERE held.keys > 0;
    END IF;
    -- In a reason, %s becomes "1 job is" or "2 jobs are".
    SELECT s.state, s.affected,
        format(s.reason, to_char(s.affected, c_number) || CASE s.affected WHEN 1 THEN ' job is' ELSE ' jobs are' END)
    INTO r_health.state, r_health.affected, r_health.reason
    FROM (VALUES
        (1, 'paused', p_paused, 0, NULL),
        (2, 'no_worker', p_without_worker AND v_unfinished > 0, v_unfinished, '%s waiting, and no worker has this task'),
        (3, 'failing', v_failing > 0, v_failing, '%s affected by failures'),
        (4, 'stuck', r_counts.stuck > 0, r_counts.stuck,
            '%s held up by a handler that hangs, or by an attempt that is repeated without success'),
        (5, 'stuck', v_deadlocked > 0, v_deadlocked, '%s waiting for children that need the key of a job that waits in turn'),
        (6, 'stuck', v_dead_hooks > 0, v_dead_hooks, '%s still canceling, because the job of the hook on_cancel is a dead letter'),
        (7, 'late', r_health.delay_seconds > c_late_seconds AND v_is_limited IS NOT TRUE, greatest(r_counts.due, 1),
            '%s due, with a delay of ' || r_health.delay_seconds / 60 || ' minutes'),
        (8, 'expiring', r_lost.expired + r_lost.deleted > 0, r_lost.expired + r_lost.deleted, concat_ws(', and ',
            to_char(nullif(r_lost.expired, 0), c_number) || CASE r_lost.expired WHEN 1 THEN ' job has' ELSE ' jobs have' END
                || ' expired without a run',
            'retention has deleted ' || to_char(nullif(r_lost.deleted, 0), c_number) || ' unfinished job'
                || CASE r_lost.deleted WHEN 1 THEN '' ELSE 's' END)),
        (9, 'held', v_held_until > clock_timestamp(), 0, 'a job has put the task on hold until ' || queen._utc_seconds(v_held_until)),
        (10, 'limited', v_is_limited, 0, v_held_keys),
        (11, 'active', v_unfinished > 0, 0, v_held_keys),
        (12, 'idle', true, 0, v_held_keys)
    ) s (precedence, state, applies, affected, reason)
    WHERE s.applies
    ORDER BY s.precedence
    LIMIT 1;
    -- Attempts that fail slowly or hang reach only a few jobs, but keep the workers from all others.
    IF r_health.state IN ('failing', 'stuck') AND r_health.delay_seconds > c_late_seconds AND v_is_limited IS NOT TRUE
        AND r_counts.due > r_health.affected THEN
        r_health.affected := r_counts.due;
        r_health.reason := format('%s jobs are due, with a delay of %s minutes, and %s', to_char(r_counts.due, c_number),
            r_health.delay_seconds / 60, r_health.reason);
    END IF;
    RETURN r_health;
END $$;

/*
 * Returns how many jobs of a task or function are affected if it is failing, and otherwise 0. A job counts for as long as it
 * waits for its retry, and for five minutes after it has failed for good, unless its dead letter has been dealt with.
 * The rules for the last minute and for failures in a row notice an outage that earlier completions would still outweigh.
 *
 * p_subject_id identifies the rows in task_history: it is the queue's id for a task, or _function_id for a function.
 *
 * Bounds:    30 steps of task_history, and 1,000 entries of an index of dead letters.
 */
CREATE OR REPLACE FUNCTION queen._failing_jobs(p_queue_id uuid, p_subject_id uuid, r_counts queen.task_counts) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    c_min_failures CONSTANT integer := 5;
    r_recent record;
    v_in_a_row bigint := queen._failed_in_a_row(p_queue_id, p_subject_id);
    v_jobs bigint;
BEGIN
    SELECT coalesce(sum(h.completed), 0) AS completed, coalesce(sum(h.failed), 0) AS failed,
        sum(h.retried + h.failed) FILTER (WHERE h.is_last_minute)
            >= 10 * greatest(sum(h.completed) FILTER (WHERE h.is_last_minute), 1) AS is_outage
    INTO r_recent
    FROM (
        SELECT x.*, x.step_at > statement_timestamp() - interval '1 minute' AS is_last_minute FROM queen.task_history x
        WHERE x.subject_id = p_subject_id AND x.step_seconds = 10 AND x.step_at > statement_timestamp() - interval '5 minutes') h;
    -- Dead letters that have been redriven or deleted no longer count. If the queue keeps none, the subquery is NULL and least
    -- ignores it.
    IF r_recent.failed > 0 THEN
        r_recent.failed := least(r_recent.failed, (
            SELECT s.dead_letter_messages FROM queen.stats s, queen.queues q
            WHERE s.queue_id = p_queue_id AND q.id = p_queue_id AND queen._keeps_dead_letters(q)));
    END IF;
    v_jobs := coalesce(r_counts.failing, 0) + greatest(r_recent.failed, v_in_a_row);
    RETURN CASE WHEN r_recent.is_outage -- ten failed attempts in the last minute, and ten for each completion
        OR v_in_a_row >= c_min_failures
        -- Weaker evidence counts only if the affected jobs outnumber the recent completions.
        OR ((coalesce(r_counts.failures, 0) + r_recent.failed >= c_min_failures OR v_in_a_row > 0) AND v_jobs > r_recent.completed)
        THEN v_jobs ELSE 0 END;
END $$;

/*
 * Returns the jobs of a task or function that have failed for good since one last completed, without those whose dead
 * letters have been dealt with. It returns 0 unless they were three, or had five attempts. A task that runs rarely, such as
 * a periodic one, is thus still failing between its runs.
 *
 * Bounds:    1,000 entries of an index of dead letters.
 */
CREATE OR REPLACE FUNCTION queen._failed_in_a_row(p_queue_id uuid, p_subject_id uuid) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_totals record;
BEGIN
    SELECT h.failed_since, coalesce(h.completed_at, '-infinity') AS completed_at INTO r_totals FROM queen.task_history h
    WHERE h.subject_id = p_subject_id AND h.step_seconds = queen._totals_step()
      AND (h.failed_since >= 3 OR h.attempts_since >= 5);
    IF NOT FOUND THEN
        RETURN 0;
    END IF;
    -- Count the dead letters since the last completion that are still there. For a queue that keeps none, least ignores the NULL.
    RETURN least(r_totals.failed_since, (
        -- If the count has reached its limit, the queue's stored number of dead letters replaces it.
        SELECT coalesce(nullif(n.letters, 1000), (SELECT s.dead_letter_messages FROM queen.stats s WHERE s.queue_id = q.id))
        FROM queen.queues q, LATERAL (
            SELECT count(*) FROM (
                SELECT FROM queen.log_dlq d WHERE d.queue_id BETWEEN q.id AND q.id AND d.failed_at > r_totals.completed_at
                ORDER BY d.queue_id, d.failed_at LIMIT least(r_totals.failed_since, 1000)) l) n (letters)
        WHERE q.id = p_queue_id AND queen._keeps_dead_letters(q)));
END $$;

/*
 * Returns the jobs of a task that have expired or been deleted unfinished, if that is a problem, and otherwise zeros. It is one
 * if they were five in the last five minutes and a tenth of the completed ones, or three in the last day since a job completed.
 *
 * Bounds:    30 steps of task_history, and up to 96 since a job completed.
 */
CREATE OR REPLACE FUNCTION queen._expiring_jobs(p_queue_id uuid, OUT expired bigint, OUT deleted bigint)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_completed_at timestamptz;
BEGIN
    SELECT h.completed_at INTO v_completed_at FROM queen.task_history h
    WHERE h.subject_id = p_queue_id AND h.step_seconds = queen._totals_step() AND h.expired + h.deleted > 0;
    IF FOUND THEN
        SELECT sum(h.expired), sum(h.deleted) INTO expired, deleted
        -- The two rules, each with the resolution of the history that it reads, in seconds. If both apply, the larger count wins.
        FROM (VALUES
            (10, statement_timestamp() - interval '5 minutes', 5),
            (900, greatest(v_completed_at, statement_timestamp() - interval '1 day'), 3)
        ) w (step, since, min_jobs)
        CROSS JOIN LATERAL (
            SELECT * FROM queen.task_history x
            WHERE x.subject_id = p_queue_id AND x.step_seconds = w.step AND x.step_at > w.since OFFSET 0) h
        GROUP BY w.step, w.min_jobs
        HAVING sum(h.expired + h.deleted) >= greatest(w.min_jobs, sum(h.completed) / 10)
        ORDER BY sum(h.expired + h.deleted) DESC LIMIT 1;
    END IF;
    expired := coalesce(expired, 0);
    deleted := coalesce(deleted, 0);
END $$;

-- Returns how many jobs a problem affected at a recent count of the task whose group this is, or NULL if there was no such count.
CREATE OR REPLACE FUNCTION queen._affected_jobs(p_queue_id uuid, p_group text) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT (queen._task_health(c, p_paused => false, p_without_worker => false, p_at => s.last_computed_at)).affected
        FROM queen.task_counts c, LATERAL (SELECT x.last_computed_at FROM queen.stats x WHERE x.queue_id = c.queue_id OFFSET 0) s
        WHERE c.queue_id = p_queue_id AND c.consumer_group = p_group AND s.last_computed_at > statement_timestamp() - interval '5 minutes');
END $$;

-- Reports whether a group is that of a task which had no problem at a recent count. The rules for consumer groups go by the
-- age and the deliveries of a message, so they would take its back-offs for problems.
CREATE OR REPLACE FUNCTION queen._is_healthy_task(p_queue_id uuid, p_group text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (queen._affected_jobs(p_queue_id, p_group) = 0) IS TRUE;
END $$;

-- Returns the rows of _task_states with their counts and health. The function is inlined.
CREATE OR REPLACE FUNCTION queen._judged_tasks(p_tenant_id uuid, p_queue text DEFAULT NULL) RETURNS TABLE (
    queue_id uuid, queue text, consumer_group text, paused boolean, workers bigint, running bigint, without_worker boolean,
    pending bigint, lag_seconds bigint, dead_letters bigint, counted_at timestamptz, counts queen.task_counts, health queen._health)
LANGUAGE sql STABLE AS $$
    SELECT t.queue_id, t.queue, t.consumer_group, t.paused, t.workers, t.running, t.without_worker,
        least(t.pending, queen._sum_unfinished(t.counts)), t.lag_seconds, t.dead_letters, t.counted_at, t.counts,
        queen._task_health(t.counts, t.paused, t.without_worker, t.counted_at)
    FROM (
        SELECT s.*, (SELECT c FROM queen.task_counts c WHERE c.queue_id = s.queue_id) AS counts
        FROM queen._task_states(p_tenant_id) s WHERE p_queue IS NULL OR s.queue = p_queue OFFSET 0) t
    OFFSET 0
$$;

-- Returns the jobs for which a task needs workers now. Those of a paused task would not start.
CREATE OR REPLACE FUNCTION queen._due_or_running(c queen.task_counts, p_paused boolean) RETURNS bigint
LANGUAGE sql IMMUTABLE AS $$
    SELECT coalesce(c.running + CASE WHEN p_paused THEN 0 ELSE c.due END, 0)
$$;

-- Returns the unfinished jobs of a task or function by state, as the routes show them.
CREATE OR REPLACE FUNCTION queen._unfinished_document(c queen.task_counts) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT json_build_object('pending', coalesce(c.pending, 0), 'running', coalesce(c.running, 0), 'retrying', coalesce(c.retrying, 0),
        'postponed', coalesce(c.postponed, 0), 'approximate', c.approximate IS TRUE)
$$;

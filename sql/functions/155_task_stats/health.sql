/*
 * Defines the health of a task, from its counts at time p_at. The console, the command line, the doctor, the metrics and
 * the alerts all show this value. The first state that applies is returned. affected is 0 unless the state is a problem,
 * and ranks the problems.
 *
 * To add a state, add a row here, to the table in docs/reference/counts.md and to the test task_health.sql.
 *
 * Bounds:    as _failing_jobs for the task and each of its functions, and as _restriction.
 */
CREATE OR REPLACE FUNCTION queen._task_health(c queen.task_counts, p_paused boolean, p_without_worker boolean, p_at timestamptz)
RETURNS queen._health
LANGUAGE plpgsql STABLE AS $$
DECLARE
    c_late_seconds CONSTANT integer := 300;
    c_number CONSTANT text := 'FM9,999,999,999,990';
    v_unfinished bigint := c.pending + c.running + c.retrying + c.postponed;
    v_failing bigint := queen._failing_jobs(c.queue_id, c.queue_id, c);
    v_is_limited boolean;
    r queen._health;
BEGIN
    r.delay_seconds := queen._lag_seconds(c.due_at, p_at);
    IF v_failing = 0 THEN
        SELECT coalesce(sum(queen._failing_jobs(c.queue_id, f.subject_id, f.counts)), 0) INTO v_failing
        FROM queen._task_functions(c.queue_id, c.functions) f;
    END IF;
    IF c.due_at <= p_at AND queen._has_controls(c.queue_id, c.consumer_group) THEN
        v_is_limited := queen._restriction(c.queue_id, c.consumer_group) = 'limited';
    END IF;
    SELECT s.state, s.affected, format(s.reason, to_char(s.affected, c_number) || CASE s.affected WHEN 1 THEN ' job is' ELSE ' jobs are' END)
    INTO r.state, r.affected, r.reason
    FROM (VALUES
        (1, 'paused', p_paused, 0, NULL),
        (2, 'no_worker', p_without_worker AND v_unfinished > 0, v_unfinished, '%s waiting, and no worker has this task'),
        (3, 'failing', v_failing > 0, v_failing, '%s affected by failures'),
        (4, 'stuck', c.stuck > 0, c.stuck, '%s held up by a handler that hangs, or by an attempt that is repeated without success'),
        (5, 'limited', v_is_limited, 0, NULL),
        (6, 'late', r.delay_seconds > c_late_seconds, greatest(c.due, 1), '%s due, with a delay of ' || r.delay_seconds / 60 || ' minutes'),
        (7, 'active', v_unfinished > 0, 0, NULL),
        (8, 'idle', true, 0, NULL)
    ) s (precedence, state, applies, affected, reason)
    WHERE s.applies
    ORDER BY s.precedence
    LIMIT 1;
    -- Attempts that fail slowly or hang reach only a few jobs, but keep the workers from all others.
    IF r.state IN ('failing', 'stuck') AND r.delay_seconds > c_late_seconds AND v_is_limited IS NOT TRUE AND c.due > r.affected THEN
        r.affected := c.due;
        r.reason := format('%s jobs are due, with a delay of %s minutes, and %s', to_char(c.due, c_number), r.delay_seconds / 60, r.reason);
    END IF;
    RETURN r;
END $$;

/*
 * Returns how many jobs of a task or function are affected if it is failing, and otherwise 0. A job counts for as long as it
 * waits for its retry, and for five minutes after it has failed for good, unless its dead letter has been dealt with.
 * The rule for the last minute notices an outage of a busy task, whose earlier completions would still outweigh it.
 *
 * Bounds:    30 steps of task_history.
 */
CREATE OR REPLACE FUNCTION queen._failing_jobs(p_queue_id uuid, p_subject_id uuid, c queen.task_counts) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    c_min_failures CONSTANT integer := 5;
    r record;
    v_jobs bigint;
BEGIN
    SELECT coalesce(sum(h.completed), 0) AS completed, coalesce(sum(h.failed), 0) AS failed,
        sum(h.retried + h.failed) FILTER (WHERE h.is_last_minute) >= 10 * greatest(sum(h.completed) FILTER (WHERE h.is_last_minute), 1) AS is_outage
    INTO r
    FROM (
        SELECT x.*, x.step_at > statement_timestamp() - interval '1 minute' AS is_last_minute FROM queen.task_history x
        WHERE x.subject_id = p_subject_id AND x.step_seconds = 10 AND x.step_at > statement_timestamp() - interval '5 minutes') h;
    IF r.failed > 0 THEN
        r.failed := least(r.failed, (
            SELECT s.dead_letter_messages FROM queen.stats s, queen.queues q
            WHERE s.queue_id = p_queue_id AND q.id = p_queue_id AND queen._keeps_dead_letters(q)));
    END IF;
    v_jobs := coalesce(c.failing, 0) + r.failed;
    RETURN CASE WHEN r.is_outage OR coalesce(c.failures, 0) + r.failed >= c_min_failures AND v_jobs > r.completed THEN v_jobs ELSE 0 END;
END $$;

-- Reports whether a group is that of a task which had no problem at a recent count. The rules for consumer groups go by the
-- age and the deliveries of a message, so they would take its back-offs for problems.
CREATE OR REPLACE FUNCTION queen._is_healthy_task(p_queue_id uuid, p_group text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT (queen._task_health(c, p_paused => false, p_without_worker => false, p_at => s.last_computed_at)).affected = 0
        FROM queen.task_counts c, LATERAL (SELECT x.last_computed_at FROM queen.stats x WHERE x.queue_id = c.queue_id OFFSET 0) s
        WHERE c.queue_id = p_queue_id AND c.consumer_group = p_group AND s.last_computed_at > statement_timestamp() - interval '5 minutes') IS TRUE;
END $$;

-- Returns the rows of _task_states with their counts and health. The function is inlined.
CREATE OR REPLACE FUNCTION queen._judged_tasks(p_tenant_id uuid, p_queue text DEFAULT NULL) RETURNS TABLE (
    queue_id uuid, queue text, consumer_group text, paused boolean, workers bigint, running bigint, without_worker boolean,
    pending bigint, lag_seconds bigint, dead_letters bigint, counted_at timestamptz, counts queen.task_counts, health queen._health)
LANGUAGE sql STABLE AS $$
    SELECT t.*, queen._task_health(t.counts, t.paused, t.without_worker, t.counted_at)
    FROM (
        SELECT s.*, (SELECT c FROM queen.task_counts c WHERE c.queue_id = s.queue_id) AS counts
        FROM queen._task_states(p_tenant_id) s WHERE p_queue IS NULL OR s.queue = p_queue OFFSET 0) t
    OFFSET 0
$$;

-- Returns the unfinished jobs of a task or function by state, as the routes show them.
CREATE OR REPLACE FUNCTION queen._unfinished_document(c queen.task_counts) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT json_build_object('pending', coalesce(c.pending, 0), 'running', coalesce(c.running, 0), 'retrying', coalesce(c.retrying, 0),
        'postponed', coalesce(c.postponed, 0), 'approximate', c.approximate IS TRUE)
$$;

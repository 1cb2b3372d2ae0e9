/*
 * Implements one step of the action retry, cancel, redrive or rerun. It continues after the last job of the previous step,
 * so an action visits each job once, even if the job stays as it is or fails again. receipts.sql says when a repeated step
 * only returns its earlier result.
 *
 * p_after is the member next of the previous step: a cursor of job_cursors.sql, and with receipts a period and that step's id. Jobs from
 * p_before on, or else from the first step on, are left alone.
 *
 * Locks:     the step's advisory lock; as _move_all_arrivals; then as _retry_runs, _cancel_runs, _cancel_timer_runs, _cancel_letter_runs,
 *            _redrive_runs or _rerun_runs. It waits at most 5 s for each. A dry run takes only those of _move_all_arrivals.
 * Isolation: READ COMMITTED only, except in a dry run.
 * Bounds:    p_limit jobs, or 200,000 in a dry run; as _select_jobs. To rewind or cancel dead letters, at most 100 or 5,000.
 * Raises:    QN400 for an invalid argument; QN404 for an unknown queue or group; QN409 for a rerun of a log, or a
 *            cancellation that could mean Kafka consumers; QN503 for a redrive or rerun while pushes are paused; 55P03.
 */
CREATE OR REPLACE FUNCTION queen._run_bulk_action(
    p_action text,
    p_filter jsonb,
    p_after text,
    p_dry_run boolean,
    p_before timestamptz,
    p_limit integer,
    p_tenant_id uuid
) RETURNS json
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_filter queen._job_filter := queen._parse_action_filter(p_action, p_filter, p_dry_run, p_limit, p_tenant_id);
    v_list text := p_action || CASE WHEN p_dry_run THEN ' preview' ELSE '' END; -- a preview's cursor would skip jobs
    r_after record := queen._parse_job_cursor(v_list, split_part(p_after COLLATE "C", '.', 1));
    v_step_id uuid := CASE WHEN NOT p_dry_run THEN queen._bulk_step_id(p_action, p_filter, p_after, p_before) END;
    -- The stored result, if this step is a repetition.
    v_result json := CASE WHEN v_step_id IS NOT NULL THEN queen._earlier_result(r_filter.tenant_id, v_step_id) END;
    v_runs queen._job_run[];
    v_postponed bigint[]; -- for each run
    r_changes queen._job_changes;
    r_preview record;
BEGIN
    IF v_result IS NOT NULL THEN
        RETURN v_result;
    END IF;

    -- Find the runs of this step. If more may follow, a position comes after them, which r_changes.runs does not count.
    -- A step changes only jobs in the log, so the first step of a cancellation moves the arrivals there.
    IF p_action = 'cancel' AND p_after IS NULL AND 'pending' = ANY (r_filter.states) THEN
        PERFORM queen._move_filtered_arrivals(r_filter);
        r_filter.as_of := clock_timestamp();
    END IF;
    r_filter.arrived_before := queen._clamp_time(least(p_before, r_after.began_at, r_filter.as_of));
    IF p_action = 'rerun' AND p_before IS NOT NULL THEN
        r_filter.to_at := least(r_filter.to_at, r_filter.arrived_before); -- a job that was waiting at the preview must not run twice
    END IF;
    IF p_filter ? 'reference' THEN -- the rerun of a single job
        v_runs := queen._completed_run(r_filter, p_filter ->> 'reference');
    ELSE
        v_runs := queen._without_spared_children(p_action, r_filter, ARRAY(
            SELECT s FROM queen._select_jobs(r_filter, r_after.start) s));
    END IF;
    -- Subtract 1 if the last element has no state, and so is a position.
    r_changes.runs := cardinality(v_runs) - (v_runs <> '{}' AND v_runs[cardinality(v_runs)].state IS NULL)::integer;
    v_postponed := ARRAY(SELECT queen._count_postponed(r_filter, run) FROM unnest(v_runs[:r_changes.runs]) run);

    -- Preview or change them. A change can stop early, at a lock, and then lowers r_changes.runs.
    IF p_dry_run THEN
        r_preview := queen._preview_runs(p_action, r_filter, v_runs[:r_changes.runs]);
    ELSE
        SELECT 0::bigint AS unaffected, 0::bigint AS caught, 0::bigint AS children INTO r_preview;
    END IF;
    IF r_changes.runs > 0 AND NOT p_dry_run THEN
        r_changes := queen._change_runs(p_action, r_filter, v_runs[:r_changes.runs]);
        IF v_runs[1].phase = 1 AND NOT queen._has_queue_or_timers(r_filter.tenant_id, r_filter.queue) THEN -- phase 1 has the timers
            v_runs := v_runs[:r_changes.runs]; -- the queue consisted of these timers, so a further step would not find it
        END IF;
    END IF;

    -- Report them by queue and state. The next step begins at the first run that this one has left, or at the position.
    SELECT json_build_object('matched', coalesce(sum(totals.jobs), 0), 'changed', coalesce(r_changes.changed, 0),
        'canceling', coalesce(r_changes.canceling, 0), 'kept', coalesce(r_changes.kept, 0), 'reason', r_changes.reason,
        'postponed', coalesce(sum(totals.postponed), 0),
        'unaffected', r_preview.unaffected, 'caught', r_preview.caught, 'children', r_preview.children,
        'queues', coalesce(json_strip_nulls(json_agg(totals ORDER BY totals.queue COLLATE "C", totals.state COLLATE "C")), '[]'),
        'notes', array_remove(array_append(queen._filter_notes(r_filter, count(*) > 0), queen._spared_note(p_action, r_filter)), NULL),
        'before', queen._utc(r_filter.arrived_before),
        'next', queen._job_cursor(v_list, v_runs[r_changes.runs + 1], r_filter.arrived_before) || coalesce('.' || v_step_id, ''))
    INTO v_result
    FROM (
        SELECT run.queue, run.state, sum(run.jobs) AS jobs,
            -- Events are the messages of a named group, in a queue that no task has defined.
            CASE WHEN (SELECT NOT queen._records_completions(q.id) FROM queen._named_queue(r_filter.tenant_id, run.queue) q)
            THEN sum(run.jobs) FILTER (WHERE run.consumer_group NOT IN ('__QUEUE_MODE__', '__timer__')) END AS events,
            nullif(sum(v_postponed[run.ordinality]), 0) AS postponed
        FROM unnest(v_runs[:r_changes.runs]) WITH ORDINALITY run GROUP BY 1, 2) totals;
    IF v_step_id IS NOT NULL AND r_changes.changed > 0 THEN
        PERFORM queen._store_receipt(r_filter.tenant_id, v_step_id, v_result);
    END IF;
    RETURN v_result;
END $$;

/*
 * Validates the arguments of a step, and returns its filter without arrived_before.
 *
 * Raises:    QN400 for an invalid argument, or a filter that selects every job by mistake; QN404 for an unknown queue; QN409
 *            for a rerun of a log.
 */
CREATE OR REPLACE FUNCTION queen._parse_action_filter(p_action text, p_filter jsonb, p_dry_run boolean, p_limit integer, p_tenant_id uuid)
RETURNS queen._job_filter
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_filter queen._job_filter := queen._parse_job_filter(queen._tenant(p_tenant_id), p_filter, CASE p_action
        WHEN 'retry' THEN '{retrying}' WHEN 'redrive' THEN '{dead_letter}' WHEN 'rerun' THEN '{completed}'
        ELSE '{scheduled,pending,running,retrying,dead_letter}' END::text[]);
    -- The filter names no queue or task, and does not confirm that with all.
    v_is_unlimited boolean := NOT p_filter ?| '{queue,task}' AND NOT p_filter @> '{"all": true}';
BEGIN
    IF v_is_unlimited AND NOT r_filter.is_strict THEN
        PERFORM queen._raise('QN400', 'queue or task is required unless all is true', 'queue');
    ELSIF v_is_unlimited AND NOT p_filter ?| '{match,state,error,signature,text,from,to,partition}' THEN
        PERFORM queen._raise('QN400', 'a change of the jobs of all tasks needs a filter, such as task or state', 'task');
    ELSIF (p_limit BETWEEN 1 AND 5000) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'limit must be from 1 to 5000', 'limit');
    ELSIF p_dry_run IS NULL THEN
        PERFORM queen._raise('QN400', 'p_dry_run must not be null', 'p_dry_run');
    ELSIF queen._printed_digits(p_filter) > 1000000 THEN -- _bulk_step_id prints the filter
        PERFORM queen._raise('QN400', 'the numbers in match have more than 1,000,000 digits', 'match');
    ELSIF p_action = 'rerun' AND (
        SELECT queen._task_group(q.id) IS NULL FROM queen._named_queue(r_filter.tenant_id, r_filter.queue) q) THEN
        PERFORM queen._raise('QN409',
            format('queue %s has no task; to deliver its messages again, seek their group', to_json(r_filter.queue)));
    END IF;
    IF p_action = 'cancel' AND NOT p_filter ? 'state' THEN
        r_filter.states := array_remove(r_filter.states, 'dead_letter'); -- they are canceled only if the filter names their state
    END IF;
    -- The messages of a queue that is no task are changed only if the filter names that queue, and are never rerun.
    r_filter.only_tasks := r_filter.only_tasks OR p_action = 'rerun' OR NOT p_filter ?| '{queue,task}';
    r_filter.spares_hooks := p_action IN ('cancel', 'rerun') AND r_filter.queue IS NULL;
    r_filter.purpose := CASE WHEN p_dry_run THEN 'count' ELSE 'change' END;
    r_filter.max_jobs := CASE WHEN p_dry_run THEN 200000 ELSE p_limit END;
    -- To rewind or cancel a dead letter takes a dozen statements, so such a step has fewer jobs.
    IF r_filter.from_step IS NOT NULL OR (p_action = 'cancel' AND 'dead_letter' = ANY (r_filter.states)) THEN
        r_filter.max_jobs := least(r_filter.max_jobs, CASE WHEN p_dry_run THEN 5000 ELSE 100 END);
    END IF;
    r_filter.budget := CASE WHEN p_dry_run THEN 210000 ELSE 50000 END;
    r_filter.reads_payloads := r_filter.reads_payloads OR (p_action IN ('redrive', 'rerun') AND NOT p_dry_run);
    -- A timer can fire between two steps. Its job is then looked for among the messages that were stored after the action began.
    r_filter.follows_timers := 'scheduled' = ANY (r_filter.states) AND r_filter.error IS NULL AND NOT p_dry_run;
    RETURN r_filter;
END $$;

-- Applies an action to runs that are all timers, or have the same queue and group. Its locks are those that _run_bulk_action
-- lists.
CREATE OR REPLACE FUNCTION queen._change_runs(p_action text, r_filter queen._job_filter, p_runs queen._job_run[])
RETURNS queen._job_changes
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_changes queen._job_changes;
BEGIN
    PERFORM queen._require_read_committed();
    IF p_action = 'retry' THEN
        r_changes := queen._retry_runs(p_runs);
    ELSIF p_action = 'redrive' THEN
        r_changes := queen._redrive_runs(r_filter, p_runs);
    ELSIF p_action = 'rerun' THEN
        r_changes := queen._rerun_runs(r_filter, p_runs);
    ELSIF p_runs[1].phase = 1 THEN -- cancel scheduled jobs
        r_changes := queen._cancel_timer_runs(r_filter, p_runs);
    ELSIF p_runs[1].phase = 3 THEN -- cancel dead letters
        r_changes := queen._cancel_letter_runs(r_filter, p_runs);
    ELSE -- cancel unfinished jobs
        -- Only a group that the filter names needs this check. _job_groups chooses no group that reads through Kafka.
        PERFORM queen._check_cancelable(p_runs[1].queue_id, p_runs[1].partition_id, r_filter.consumer_group)
        WHERE r_filter.consumer_group IS NOT NULL;
        r_changes := queen._cancel_runs(p_runs);
    END IF;
    PERFORM queen._record_task_event(p_runs[1].queue_id, 'changed');
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN r_changes;
END $$;

/*
 * Cancels the timers of runs, up to the first that it would have to wait for, except those that no longer match.
 *
 * Locks:     the timers in order. It waits only for the first.
 */
CREATE OR REPLACE FUNCTION queen._cancel_timer_runs(r_filter queen._job_filter, p_runs queen._job_run[]) RETURNS queen._job_changes
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_changes queen._job_changes;
    v_timers queen.log_timers[];
BEGIN
    -- Wait for the first timer. The name of a timer's run is its key.
    PERFORM FROM queen.log_timers t
    WHERE t.tenant_id = r_filter.tenant_id AND t.queue = p_runs[1].queue AND t.timer_key = p_runs[1].name FOR UPDATE;
    -- Lock the others without waiting, and count the runs before the first timer that is locked or gone.
    r_changes.runs := coalesce((
        SELECT u.ordinality - 1 FROM unnest(p_runs) WITH ORDINALITY u
        WHERE u.ordinality > 1 AND (
            SELECT true FROM queen.log_timers t WHERE t.tenant_id = r_filter.tenant_id AND t.queue = u.queue AND t.timer_key = u.name
            FOR UPDATE SKIP LOCKED) IS NULL
        ORDER BY u.ordinality LIMIT 1), cardinality(p_runs));
    WITH deleted AS (
        DELETE FROM queen.log_timers d WHERE d.ctid = ANY (ARRAY(
            SELECT (
                SELECT t.ctid FROM queen.log_timers t
                WHERE t.tenant_id = r_filter.tenant_id AND t.queue = u.queue AND t.timer_key = u.name
                  AND queen._timer_matches(r_filter, t))
            FROM unnest(p_runs[:r_changes.runs]) u))
        RETURNING d AS timer
    )
    SELECT array_agg(d.timer), count(*) INTO v_timers, r_changes.changed FROM deleted d;
    PERFORM queen._record_canceled_timer(t) FROM unnest(v_timers) t;
    RETURN r_changes;
END $$;

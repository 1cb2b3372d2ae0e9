/*
 * Implements one step of the action retry, cancel, redrive or rerun. It continues after the last job of the previous step,
 * so an action visits each job once, even if the job stays as it is or fails again. receipts.sql says when a repeated step
 * only returns its earlier result.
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
    f queen._job_filter := queen._parse_action_filter(p_action, p_filter, p_dry_run, p_limit, p_tenant_id);
    v_list text := p_action || CASE WHEN p_dry_run THEN ' preview' ELSE '' END; -- a preview's cursor would skip jobs
    r_after record := queen._parse_job_cursor(v_list, split_part(p_after COLLATE "C", '.', 1));
    v_step_id uuid := CASE WHEN NOT p_dry_run THEN queen._bulk_step_id(p_action, p_filter, p_after, p_before) END;
    v_result json := CASE WHEN v_step_id IS NOT NULL THEN queen._earlier_result(f.tenant_id, v_step_id) END;
    v_runs queen._job_run[];
    v_postponed bigint[]; -- for each run
    r queen._job_changes;
    r_preview record;
BEGIN
    IF v_result IS NOT NULL THEN
        RETURN v_result;
    END IF;
    IF p_action = 'cancel' AND p_after IS NULL AND 'pending' = ANY (f.states) THEN
        PERFORM queen._move_filtered_arrivals(f);
        f.as_of := clock_timestamp();
    END IF;
    f.arrived_before := queen._clamp_time(least(p_before, r_after.began_at, f.as_of));
    IF p_action = 'rerun' AND p_before IS NOT NULL THEN
        f.to_at := least(f.to_at, f.arrived_before); -- a job that was waiting at the preview must not run twice
    END IF;
    IF p_filter ? 'reference' THEN
        v_runs := queen._completed_run(f, p_filter ->> 'reference');
    ELSE
        v_runs := queen._without_spared_children(p_action, f, ARRAY(SELECT s FROM queen._select_jobs(f, r_after.start) s));
    END IF;
    r.runs := cardinality(v_runs) - (v_runs <> '{}' AND v_runs[cardinality(v_runs)].state IS NULL)::integer;
    v_postponed := ARRAY(SELECT queen._count_postponed(f, u) FROM unnest(v_runs[:r.runs]) u);
    IF p_dry_run THEN
        r_preview := queen._preview_runs(p_action, f, v_runs[:r.runs]);
    ELSE
        SELECT 0::bigint AS unaffected, 0::bigint AS caught, 0::bigint AS children INTO r_preview;
    END IF;
    IF r.runs > 0 AND NOT p_dry_run THEN
        r := queen._change_runs(p_action, f, v_runs[:r.runs]);
        IF v_runs[1].phase = 1 AND NOT queen._has_queue_or_timers(f.tenant_id, f.queue) THEN
            v_runs := v_runs[:r.runs]; -- the queue consisted of these timers, so another step would not find it
        END IF;
    END IF;
    SELECT json_build_object('matched', coalesce(sum(g.jobs), 0), 'changed', coalesce(r.changed, 0),
        'canceling', coalesce(r.canceling, 0), 'kept', coalesce(r.kept, 0), 'reason', r.reason,
        'postponed', coalesce(sum(g.postponed), 0),
        'unaffected', r_preview.unaffected, 'caught', r_preview.caught, 'children', r_preview.children,
        'queues', coalesce(json_strip_nulls(json_agg(g ORDER BY g.queue COLLATE "C", g.state COLLATE "C")), '[]'),
        'notes', array_remove(array_append(queen._filter_notes(f, count(*) > 0), queen._spared_note(p_action, f)), NULL),
        'before', queen._utc(f.arrived_before),
        'next', queen._job_cursor(v_list, v_runs[r.runs + 1], f.arrived_before) || coalesce('.' || v_step_id, ''))
    INTO v_result
    FROM (
        SELECT u.queue, u.state, sum(u.jobs) AS jobs,
            CASE WHEN (SELECT NOT queen._records_completions(q.id) FROM queen._named_queue(f.tenant_id, u.queue) q)
            THEN sum(u.jobs) FILTER (WHERE u.consumer_group NOT IN ('__QUEUE_MODE__', '__timer__')) END AS events,
            nullif(sum(v_postponed[u.ordinality]), 0) AS postponed
        FROM unnest(v_runs[:r.runs]) WITH ORDINALITY u GROUP BY 1, 2) g;
    IF v_step_id IS NOT NULL AND r.changed > 0 THEN
        PERFORM queen._store_receipt(f.tenant_id, v_step_id, v_result);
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
    f queen._job_filter := queen._parse_job_filter(queen._tenant(p_tenant_id), p_filter, CASE p_action
        WHEN 'retry' THEN '{retrying}' WHEN 'redrive' THEN '{dead_letter}' WHEN 'rerun' THEN '{completed}'
        ELSE '{scheduled,pending,running,retrying,dead_letter}' END::text[]);
    v_is_unlimited boolean := NOT p_filter ?| '{queue,task}' AND NOT p_filter @> '{"all": true}';
BEGIN
    IF v_is_unlimited AND NOT f.is_strict THEN
        PERFORM queen._raise('QN400', 'queue or task is required unless all is true', 'queue');
    ELSIF v_is_unlimited AND NOT p_filter ?| '{match,state,error,signature,text,from,to,partition}' THEN
        PERFORM queen._raise('QN400', 'a change of the jobs of all tasks needs a filter, such as task or state', 'task');
    ELSIF (p_limit BETWEEN 1 AND 5000) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'limit must be from 1 to 5000', 'limit');
    ELSIF p_dry_run IS NULL THEN
        PERFORM queen._raise('QN400', 'p_dry_run must not be null', 'p_dry_run');
    ELSIF queen._printed_digits(p_filter) > 1000000 THEN -- _bulk_step_id prints the filter
        PERFORM queen._raise('QN400', 'the numbers in match have more than 1,000,000 digits', 'match');
    ELSIF p_action = 'rerun' AND (SELECT queen._task_group(q.id) IS NULL FROM queen._named_queue(f.tenant_id, f.queue) q) THEN
        PERFORM queen._raise('QN409', format('queue %s has no task; to deliver its messages again, seek their group', to_json(f.queue)));
    END IF;
    IF p_action = 'cancel' AND NOT p_filter ? 'state' THEN
        f.states := array_remove(f.states, 'dead_letter');
    END IF;
    f.only_tasks := f.only_tasks OR p_action = 'rerun' OR NOT p_filter ?| '{queue,task}'; -- events need the name of their queue
    f.spares_hooks := p_action IN ('cancel', 'rerun') AND f.queue IS NULL;
    f.purpose := CASE WHEN p_dry_run THEN 'count' ELSE 'change' END;
    f.max_jobs := CASE WHEN p_dry_run THEN 200000 ELSE p_limit END;
    IF f.from_step IS NOT NULL OR p_action = 'cancel' AND 'dead_letter' = ANY (f.states) THEN -- each job takes a dozen statements
        f.max_jobs := least(f.max_jobs, CASE WHEN p_dry_run THEN 5000 ELSE 100 END);
    END IF;
    f.budget := CASE WHEN p_dry_run THEN 210000 ELSE 50000 END;
    f.reads_payloads := f.reads_payloads OR p_action IN ('redrive', 'rerun') AND NOT p_dry_run;
    f.follows_timers := 'scheduled' = ANY (f.states) AND f.error IS NULL AND NOT p_dry_run;
    RETURN f;
END $$;

CREATE OR REPLACE FUNCTION queen._change_runs(p_action text, f queen._job_filter, p_runs queen._job_run[]) RETURNS queen._job_changes
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r queen._job_changes;
BEGIN
    PERFORM queen._require_read_committed();
    IF p_action = 'retry' THEN
        r := queen._retry_runs(p_runs);
    ELSIF p_action = 'redrive' THEN
        r := queen._redrive_runs(f, p_runs);
    ELSIF p_action = 'rerun' THEN
        r := queen._rerun_runs(f, p_runs);
    ELSIF p_runs[1].phase = 1 THEN
        r := queen._cancel_timer_runs(f, p_runs);
    ELSIF p_runs[1].phase = 3 THEN
        r := queen._cancel_letter_runs(f, p_runs);
    ELSE
        -- _job_groups has chosen any other group because it reads the queue, and not through Kafka.
        PERFORM queen._check_cancelable(p_runs[1].queue_id, p_runs[1].partition_id, f.consumer_group) WHERE f.consumer_group IS NOT NULL;
        r := queen._cancel_runs(p_runs);
    END IF;
    PERFORM queen._record_task_event(p_runs[1].queue_id, 'changed');
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN r;
END $$;

/*
 * Cancels the timers of runs, up to the first that it would have to wait for, except those that no longer match.
 *
 * Locks:     the timers in order. It waits only for the first.
 */
CREATE OR REPLACE FUNCTION queen._cancel_timer_runs(f queen._job_filter, p_runs queen._job_run[]) RETURNS queen._job_changes
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r queen._job_changes;
    v_timers queen.log_timers[];
BEGIN
    PERFORM FROM queen.log_timers t
    WHERE t.tenant_id = f.tenant_id AND t.queue = p_runs[1].queue AND t.timer_key = p_runs[1].name FOR UPDATE;
    r.runs := coalesce((
        SELECT u.ordinality - 1 FROM unnest(p_runs) WITH ORDINALITY u
        WHERE u.ordinality > 1 AND (
            SELECT true FROM queen.log_timers t WHERE t.tenant_id = f.tenant_id AND t.queue = u.queue AND t.timer_key = u.name
            FOR UPDATE SKIP LOCKED) IS NULL
        ORDER BY u.ordinality LIMIT 1), cardinality(p_runs));
    WITH deleted AS (
        DELETE FROM queen.log_timers d WHERE d.ctid = ANY (ARRAY(
            SELECT (
                SELECT t.ctid FROM queen.log_timers t
                WHERE t.tenant_id = f.tenant_id AND t.queue = u.queue AND t.timer_key = u.name AND queen._timer_matches(f, t))
            FROM unnest(p_runs[:r.runs]) u))
        RETURNING d AS timer
    )
    SELECT array_agg(d.timer), count(*) INTO v_timers, r.changed FROM deleted d;
    PERFORM queen._record_canceled_timer(t) FROM unnest(v_timers) t;
    RETURN r;
END $$;

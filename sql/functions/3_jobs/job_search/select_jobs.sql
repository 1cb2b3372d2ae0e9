-- Lists, previews and bulk actions all find their jobs here. No table has a row for each job, so a search walks through
-- the partitions by name, and asks _states about one window of offsets at a time. _next_window passes over the offsets that
-- cannot have a wanted state. All work is charged to a budget, so a call also ends if nothing matches.

/*
 * Returns the runs of jobs that match a filter from a position on. If more may follow, the last row is their position.
 * All unfinished states are found in one pass, so a job that changes between two calls is neither missed nor repeated.
 * An export finds the finished ones in that pass too, so that it keeps the order of a partition.
 * For the purpose change, all runs are timers, or have the same queue and group; the action has moved the arrivals.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    r_filter.max_jobs jobs, and r_filter.budget.
 */
CREATE OR REPLACE FUNCTION queen._select_jobs(r_filter queen._job_filter, r_from queen._job_run) RETURNS SETOF queen._job_run
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_wanted integer := r_filter.max_jobs; -- r_filter.max_jobs counts down from this as jobs are found
    v_states text[];
    r_queue queen.queues;
    v_group text;
    v_by_lease boolean; -- whether _select_running can visit only the partitions that have a lease
    r_run queen._job_run;
BEGIN
    -- Phase 1 finds the scheduled jobs.
    IF r_from.phase = 1 AND 'scheduled' = ANY (r_filter.states) THEN
        FOR r_run IN SELECT * FROM queen._select_timers(r_filter, r_from) LOOP
            r_filter.max_jobs := r_filter.max_jobs - coalesce(r_run.jobs, 0);
            RETURN NEXT r_run;
        END LOOP;
        IF r_run.phase IS NOT NULL AND r_run.state IS NULL THEN -- the last row was a position
            RETURN;
        -- A step that has found timers changes nothing else, so the next one begins at phase 2.
        ELSIF r_run.phase IS NOT NULL AND r_filter.purpose = 'change' THEN
            RETURN NEXT queen._job_position(2, '', p_group => NULL); -- even if there is no queue, which one of the timers may be creating
            RETURN;
        END IF;
    END IF;

    -- Phase 2 finds the unfinished jobs, and phase 3 the finished ones, in each queue and group.
    FOR v_phase IN greatest(r_from.phase, 2)..3 LOOP
        -- The wanted states that belong to this phase. In an export, all belong to phase 2.
        v_states := ARRAY(SELECT s FROM unnest(r_filter.states) s
            WHERE s <> 'scheduled' AND (s IN ('pending', 'running', 'retrying') OR r_filter.purpose = 'export') = (v_phase = 2));
        -- With follows_timers, phase 2 runs even without states, to find the jobs whose timers have fired during the action.
        CONTINUE WHEN v_states = '{}' AND (v_phase = 2 AND r_filter.follows_timers) IS NOT TRUE;
        IF v_phase > r_from.phase THEN
            r_from := queen._job_position(v_phase, '', p_group => NULL);
        END IF;
        FOR r_queue IN
            SELECT * FROM queen.queues q
            WHERE q.tenant_id = r_filter.tenant_id AND q.deleted_at IS NULL
              AND q.name >= greatest(r_filter.queue, r_from.queue COLLATE "C")
            ORDER BY q.name
        LOOP
            EXIT WHEN r_queue.name <> r_filter.queue; -- never if the filter names no queue
            IF r_filter.budget <= 0 THEN
                RETURN NEXT queen._job_position(v_phase, r_queue.name, p_group => NULL);
                RETURN;
            END IF;
            r_filter.budget := r_filter.budget - 25; -- the cost of a queue
            FOREACH v_group IN ARRAY queen._job_groups(r_filter, r_queue) LOOP
                r_run := queen._job_position(v_phase, r_queue.name, v_group);
                IF r_queue.name = r_from.queue THEN -- skip the groups before the position, and resume within its own
                    CONTINUE WHEN v_group < r_from.consumer_group COLLATE "C";
                    r_run := CASE WHEN v_group IS NOT DISTINCT FROM r_from.consumer_group THEN r_from ELSE r_run END;
                END IF;
                IF r_filter.purpose = 'change' AND r_filter.max_jobs < v_wanted THEN -- a step changes the jobs of one group
                    RETURN NEXT r_run;
                    RETURN;
                END IF;
                r_run.queue_id := r_queue.id;
                -- The arrivals come before the partitions, so read them if the position is at the group's start or among them.
                IF r_filter.purpose <> 'change' AND v_states && '{pending,canceled}'
                    AND ((r_run.name = '' AND r_run.at IS NULL) OR r_run.name = queen._arrivals_name()) THEN
                    FOR r_run IN SELECT * FROM queen._select_arrivals(r_filter, v_states, r_run) LOOP
                        r_filter.max_jobs := r_filter.max_jobs - coalesce(r_run.jobs, 0);
                        r_filter.budget := r_run.budget;
                        CONTINUE WHEN r_run.name IS NULL; -- a position that only reports the budget
                        RETURN NEXT r_run;
                        IF r_run.state IS NULL THEN
                            RETURN;
                        END IF;
                    END LOOP;
                    r_run.name := ''; -- go on with the first partition
                END IF;
                -- Then the partitions. Exactly one branch of the union runs.
                v_by_lease := CASE WHEN v_states = '{running}' AND r_filter.purpose = 'list'
                    AND r_filter.partition IS NULL AND v_group IS NOT NULL
                    THEN queen._has_ranges(r_queue.id) AND NOT EXISTS (SELECT FROM queen._too_large_to_scan(r_queue.id)) ELSE false END;
                FOR r_run IN
                    SELECT * FROM queen._select_in_queue(r_filter, v_states, r_run) WHERE NOT v_by_lease
                    UNION ALL
                    SELECT * FROM queen._select_running(r_filter, r_run) WHERE v_by_lease
                LOOP
                    r_filter.max_jobs := r_filter.max_jobs - coalesce(r_run.jobs, 0);
                    r_filter.budget := r_run.budget;
                    CONTINUE WHEN r_run.name IS NULL; -- a position that only reports the budget
                    RETURN NEXT r_run;
                    IF r_run.state IS NULL THEN
                        RETURN;
                    END IF;
                END LOOP;
            END LOOP;
        END LOOP;
    END LOOP;
END $$;

-- Returns the position at which a group's jobs in a queue begin.
CREATE OR REPLACE FUNCTION queen._job_position(p_phase integer, p_queue text, p_group text) RETURNS queen._job_run
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    r_position queen._job_run;
BEGIN
    r_position.phase := p_phase;
    r_position.queue := p_queue;
    r_position.consumer_group := p_group;
    r_position.name := '';
    RETURN r_position;
END $$;

/*
 * Returns in order the groups whose jobs a filter selects in a queue. By default that is the group of its task, or else
 * each group that pops from it. NULL stands for the future readers of a queue that has none, unless it is a Kafka topic.
 *
 * The result is empty if the filter leaves the queue out.
 */
CREATE OR REPLACE FUNCTION queen._job_groups(r_filter queen._job_filter, r_queue queen.queues) RETURNS text[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_task_group text;
    r_groups record;
BEGIN
    -- The filter wants tasks and this is none, or it is the task of a hook that the filter leaves out.
    IF ((r_filter.django_task IS NOT NULL OR r_filter.only_tasks) AND r_queue.kind <> 'task')
       OR (r_queue.records_completions AND queen._skips_hook(r_filter, r_queue.name)) THEN
        RETURN '{}';
    ELSIF r_filter.queue IS NOT NULL AND r_filter.consumer_group IS NOT NULL AND NOT r_filter.only_tasks THEN
        RETURN ARRAY[r_filter.consumer_group];
    END IF;
    IF r_queue.kind = 'task' THEN
        v_task_group := queen._definition_group((
            SELECT d.definition FROM queen.queue_definitions d
            WHERE d.tenant_id = r_filter.tenant_id AND d.queue = r_queue.name AND d.expires_at IS NULL));
    END IF;
    IF v_task_group = coalesce(r_filter.consumer_group, v_task_group) THEN -- a task, and the filter names no other group
        RETURN ARRAY[v_task_group];
    ELSIF r_filter.only_tasks THEN
        RETURN '{}';
    END IF;
    -- Take the groups that have popped or subscribed, except those that only Kafka uses or that have Kafka members now.
    SELECT count(*) AS readers, array_agg(g.name ORDER BY g.name) FILTER (WHERE NOT g.kafka_only
        AND queen._matches_group(g.name, r_filter.consumer_group)
        AND (queen._kafka_hold_seconds(r_queue.id, g.name) > 0) IS NOT TRUE) AS names
    INTO r_groups
    FROM (
        SELECT u.name, bool_or(u.kafka_only) AS kafka_only
        FROM (
            SELECT a.consumer_group, false FROM queen.group_activity a WHERE a.queue_id = r_queue.id
            UNION ALL
            SELECT m.consumer_group, m.kafka_only IS TRUE FROM queen.consumer_groups_metadata m WHERE m.queue_id = r_queue.id
        ) u (name, kafka_only)
        GROUP BY u.name
    ) g;
    -- A queue with numbered partitions is a Kafka topic.
    RETURN CASE WHEN r_groups.readers = 0 AND r_filter.consumer_group IS NULL AND r_queue.numbered_partitions = 0
        THEN ARRAY[NULL::text]
        ELSE coalesce(r_groups.names, '{}') END;
END $$;

-- Reports whether a filter includes the timers of a queue. They have no group, so the groups of the queue decide.
CREATE OR REPLACE FUNCTION queen._includes_timers(r_filter queen._job_filter, p_queue text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- Such a filter needs no group of the queue, which may not exist yet. Only the task of a hook can be left out.
    IF NOT r_filter.only_tasks AND (r_filter.queue IS NOT NULL OR r_filter.consumer_group IS NULL) THEN
        RETURN NOT EXISTS (
            SELECT FROM queen._named_queue(r_filter.tenant_id, p_queue) q
            WHERE queen._skips_hook(r_filter, p_queue) AND queen._records_completions(q.id));
    END IF;
    RETURN (SELECT queen._job_groups(r_filter, q) <> '{}' FROM queen.queues q WHERE q.id = (
        SELECT n.id FROM queen._named_queue(r_filter.tenant_id, p_queue) n)) IS TRUE;
END $$;

-- The part of _select_jobs for scheduled jobs, which are in order of queue and timer key.
CREATE OR REPLACE FUNCTION queen._select_timers(r_filter queen._job_filter, r_from queen._job_run) RETURNS SETOF queen._job_run
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_timer queen.log_timers;
    r_run queen._job_run;
    v_is_included boolean;
    v_matches boolean;
BEGIN
    IF r_filter.queue > r_from.queue COLLATE "C" THEN
        r_from := queen._job_position(1, r_filter.queue, p_group => NULL);
    END IF;
    r_run.phase := 1;
    FOR r_timer IN
        SELECT * FROM queen.log_timers x
        WHERE x.tenant_id = r_filter.tenant_id
          AND (x.tenant_id, x.queue, x.timer_key) >= (r_filter.tenant_id, r_from.queue, r_from.name)
        ORDER BY x.tenant_id, x.queue, x.timer_key
    LOOP
        EXIT WHEN r_timer.queue <> r_filter.queue;
        IF r_timer.queue IS DISTINCT FROM r_run.queue THEN
            v_is_included := queen._includes_timers(r_filter, r_timer.queue);
            r_filter.budget := r_filter.budget - 25;
        END IF;
        v_matches := v_is_included AND queen._timer_matches(r_filter, r_timer) AND NOT queen._has_timer_expired(r_timer);
        r_run.queue := r_timer.queue;
        r_run.name := r_timer.timer_key;
        -- At a limit, the state is NULL, which makes the row the position of this timer.
        r_run.state := CASE WHEN r_filter.budget > 0 AND r_filter.max_jobs > 0 THEN 'scheduled' END;
        r_run.jobs := CASE WHEN r_run.state IS NOT NULL THEN 1 END;
        IF v_matches OR r_filter.budget <= 0 THEN
            RETURN NEXT r_run;
            EXIT WHEN r_run.state IS NULL;
            r_filter.max_jobs := r_filter.max_jobs - 1;
        END IF;
        r_filter.budget := r_filter.budget - 4 - octet_length(r_timer.payload) / 500; -- the cost of a timer and its payload
    END LOOP;
END $$;

/*
 * Validates the filter of a search or a bulk action. p_states are the states that it may name, and the default. An unknown
 * or empty member is an error, because ignoring it would affect more jobs than intended.
 *
 * A strict filter has the meanings of the view jobs: retrying leaves out the postponed jobs, and only tasks are searched unless
 * it names a queue. A condition that cannot be applied is an error instead of a note. The procedures and the clients use it.
 *
 * A signature selects the errors that have one cause (see _has_cause). payload_filter.sql describes match and parameters.
 *
 * Raises:    QN400 naming the member; QN404 for an unknown queue, unless a strict filter names a task, which may have no job yet.
 */
CREATE OR REPLACE FUNCTION queen._parse_job_filter(p_tenant_id uuid, p_filter jsonb, p_states text[]) RETURNS queen._job_filter
LANGUAGE plpgsql STABLE AS $$
DECLARE
    c_members CONSTANT text[] :=
        '{queue,task,state,excludePostponed,error,match,parameters,text,from,to,consumerGroup,partition,kind,strict,all}'::text[]
        || '{includeCaught,fromStep,actionId,signature,reference}';
    c_flags CONSTANT text[] := '{all,excludePostponed,strict,includeCaught}';
    r_filter queen._job_filter;
    r_member record;
BEGIN
    IF jsonb_typeof(p_filter) IS DISTINCT FROM 'object' THEN
        PERFORM queen._raise('QN400', 'the filter must be a JSON object', 'p_filter');
    END IF;
    FOR r_member IN SELECT e.key, e.value, jsonb_typeof(e.value) AS type FROM jsonb_each(p_filter) e LOOP
        IF r_member.key <> ALL (c_members) THEN
            PERFORM queen._raise('QN400', format('the filter has no member %s, only %s', to_json(left(r_member.key, 100)),
                array_to_string(c_members, ', ')), 'p_filter');
        ELSIF r_member.key = ANY (c_flags) AND r_member.type <> 'boolean' THEN
            PERFORM queen._raise('QN400', r_member.key || ' must be true or false', r_member.key);
        ELSIF (r_member.key <> ALL (c_flags || '{match,parameters}') AND r_member.type <> 'string') -- all others are strings
            OR r_member.value IN ('null', '""') THEN
            PERFORM queen._raise('QN400',
                r_member.key || CASE WHEN r_member.value IN ('null', '""') THEN ' must not be empty' ELSE ' must be a string' END,
                r_member.key);
        ELSIF r_member.key = 'kind' AND r_member.value <> '"task"' THEN
            PERFORM queen._raise('QN400', 'kind must be task', 'kind');
        ELSIF r_member.key IN ('queue', 'task', 'consumerGroup', 'partition', 'fromStep') THEN
            PERFORM queen._check_name(p_filter ->> r_member.key, r_member.key);
        END IF;
    END LOOP;

    -- Copy the members.
    r_filter.tenant_id := p_tenant_id;
    r_filter.is_strict := p_filter @> '{"strict": true}';
    r_filter.includes_caught := p_filter @> '{"includeCaught": true}';
    r_filter.from_step := p_filter ->> 'fromStep';
    r_filter.spares_hooks := false;
    r_filter.only_tasks := p_filter ? 'kind' OR (r_filter.is_strict AND NOT p_filter ?| '{queue,task}');
    r_filter.queue := p_filter ->> 'queue';
    r_filter.consumer_group := p_filter ->> 'consumerGroup';
    r_filter.partition := p_filter ->> 'partition';
    r_filter.signature := p_filter ->> 'signature';
    -- The search reads errors only if error is not NULL, and every error contains the empty string.
    r_filter.error := coalesce(p_filter ->> 'error', CASE WHEN r_filter.signature IS NOT NULL THEN '' END);
    r_filter.payload_text := p_filter ->> 'text';
    r_filter.payload_match := p_filter -> 'match';
    IF r_filter.is_strict AND r_filter.payload_match = '{}' THEN -- as from an empty form, it would select all jobs
        PERFORM queen._raise('QN400', 'match must not be empty', 'match');
    END IF;
    r_filter.parameters := queen._parse_parameters(p_tenant_id, p_filter -> 'parameters');
    r_filter.from_at := queen._filter_time(p_filter, 'from');
    r_filter.to_at := queen._filter_time(p_filter, 'to');
    r_filter.as_of := clock_timestamp();

    -- Decide the states. A timer belongs to all groups, so a filter for one group includes it only on request.
    r_filter.states := coalesce(queen._filter_states(p_filter ->> 'state'),
        CASE WHEN r_filter.consumer_group IS NULL THEN p_states ELSE array_remove(p_states, 'scheduled') END);
    IF r_filter.signature IS NOT NULL AND NOT p_filter ? 'state' THEN
        r_filter.states := ARRAY(SELECT unnest(r_filter.states) INTERSECT SELECT unnest('{retrying,dead_letter}'::text[]));
    END IF;
    -- true selects only postponed jobs among the retrying ones, false only the others, and NULL both.
    r_filter.postponed := CASE
        WHEN p_filter -> 'excludePostponed' = 'true' THEN false
        WHEN 'postponed' = ANY (r_filter.states) THEN CASE WHEN 'retrying' <> ALL (r_filter.states) THEN true END
        -- A strict filter that names retrying, or that of a retry, means only the jobs that have failed.
        WHEN r_filter.is_strict AND (p_filter ? 'state' OR p_states = '{retrying}') THEN false END;

    -- Check the combinations. p_states tells the action: only dead letters for a redrive, and only completed jobs for a rerun.
    IF r_filter.includes_caught AND p_states <> '{dead_letter}' THEN
        PERFORM queen._raise('QN400', 'includeCaught applies only to a redrive', 'includeCaught');
    ELSIF r_filter.from_step IS NOT NULL AND p_states <> '{dead_letter}' THEN
        PERFORM queen._raise('QN400', 'fromStep applies only to a redrive', 'fromStep');
    ELSIF p_filter ? 'reference' AND (p_states <> '{completed}' OR r_filter.queue IS NULL
        OR p_filter - '{queue,reference,actionId}'::text[] <> '{}') THEN
        PERFORM queen._raise('QN400', 'reference applies only to a rerun, with a queue and no other filter', 'reference');
    ELSIF r_filter.signature IS NOT NULL
        AND (r_filter.states = '{}' OR NOT r_filter.states <@ '{retrying,postponed,dead_letter}') THEN
        PERFORM queen._raise('QN400', 'signature applies only to retrying jobs and dead letters', 'signature');
    ELSIF 'postponed' = ANY (r_filter.states) AND NOT r_filter.postponed THEN
        PERFORM queen._raise('QN400', 'excludePostponed cannot be combined with the state postponed', 'excludePostponed');
    END IF;
    -- The search knows postponed jobs as retrying ones, and r_filter.postponed tells them apart.
    r_filter.states := ARRAY(SELECT DISTINCT unnest(array_replace(r_filter.states, 'postponed', 'retrying')));
    IF r_filter.states = '{}' OR NOT r_filter.states <@ p_states THEN
        -- For example: state must be retrying or postponed.
        PERFORM queen._raise('QN400', 'state must be ' || regexp_replace(
            replace(array_to_string(p_states, ', '), 'retrying', 'retrying, postponed'), ', ([a-z_]+)$', E' or \\1')
            || CASE WHEN r_filter.is_strict THEN ', not ' || to_json(left(p_filter ->> 'state', 100)) ELSE '' END, 'state');
    ELSIF r_filter.queue IS NOT NULL AND NOT (r_filter.is_strict AND p_filter ? 'task')
        AND NOT queen._has_queue_or_timers(p_tenant_id, r_filter.queue) THEN
        PERFORM queen._raise('QN404', 'Queue not found');
    ELSIF r_filter.queue IS NULL AND queen._has_queue_or_timers(p_tenant_id, p_filter ->> 'task') THEN
        -- The task has a queue of its own name.
        r_filter.queue := p_filter ->> 'task';
    END IF;
    IF r_filter.payload_match IS NOT NULL THEN -- the filter's own parameters override those of the definitions
        r_filter.parameters :=
            nullif(coalesce(queen._defined_parameters(r_filter), '{}') || coalesce(r_filter.parameters, '{}'), '{}');
    END IF;
    -- A task that is not the name of the queue is the dotted path of a Django task.
    r_filter.django_task := nullif(p_filter ->> 'task', r_filter.queue);
    r_filter.reads_payloads := queen._filters_payloads(r_filter);
    IF r_filter.is_strict THEN
        PERFORM queen._refuse_encrypted_filter(r_filter);
    END IF;
    RETURN r_filter;
END $$;

-- Raises QN400 if a filter would have to read encrypted payloads or errors.
CREATE OR REPLACE FUNCTION queen._refuse_encrypted_filter(r_filter queen._job_filter) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF queen._filters_payloads(r_filter) AND queen._encrypted_queue(r_filter) IS NOT NULL THEN
        PERFORM queen._refuse_encrypted(r_filter, 'those of ' || to_json(queen._encrypted_queue(r_filter)));
    ELSIF queen._reads_error_text(r_filter.error) THEN
        PERFORM queen._refuse_error_filter(queen._encrypted_queue(r_filter));
    END IF;
END $$;

-- Returns a member of a filter as a time, or NULL if it is absent. Raises QN400 for any other text.
CREATE OR REPLACE FUNCTION queen._filter_time(p_filter jsonb, p_member text) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (p_filter ->> p_member)::timestamptz;
EXCEPTION WHEN data_exception THEN
    PERFORM queen._raise('QN400', p_member || ' is no time such as 2026-07-30T09:00:00Z', p_member);
    RETURN NULL;
END $$;

-- Reports whether a queue exists or has timers. A timer creates its queue only when it fires.
CREATE OR REPLACE FUNCTION queen._has_queue_or_timers(p_tenant_id uuid, p_queue text) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN EXISTS (SELECT FROM queen._named_queue(p_tenant_id, p_queue)) OR (
        SELECT true FROM queen.log_timers t WHERE t.tenant_id = p_tenant_id AND t.queue = p_queue ORDER BY t.timer_key LIMIT 1) IS TRUE;
END $$;

-- Applies a filter that has a condition on errors. The function is inlined.
CREATE OR REPLACE FUNCTION queen._error_matches(r_filter queen._job_filter, p_error text) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN r_filter.signature IS NULL THEN queen._error_contains(p_error, r_filter.error)
        ELSE queen._error_contains(coalesce(p_error, ''), r_filter.error) AND queen._has_cause(p_error, r_filter.signature) END
$$;

-- Applies a filter to a timer of a queue that it includes. The function is inlined.
CREATE OR REPLACE FUNCTION queen._timer_matches(r_filter queen._job_filter, r_timer queen.log_timers) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    -- The timer is neither in another partition nor outside the times. A condition that is not set gives NULL.
    SELECT (r_timer.partition <> r_filter.partition OR r_timer.updated_at < r_filter.from_at
        OR r_timer.updated_at >= least(r_filter.to_at, r_filter.arrived_before)) IS NOT TRUE
        AND (r_filter.error IS NULL OR strpos(r_timer.last_error, r_filter.error) > 0) IS TRUE
        AND queen._payload_matches(r_filter, r_timer.queue, r_timer.payload)
$$;

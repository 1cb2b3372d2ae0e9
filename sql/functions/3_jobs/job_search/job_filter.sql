/*
 * Validates the filter of a search or a bulk action. p_states are the states that it may name, and the default. An unknown
 * or empty member is an error, because ignoring it would affect more jobs than intended.
 *
 * A strict filter has the meanings of the view jobs: retrying leaves out the postponed jobs, and only tasks are searched unless
 * it names a queue. A condition that cannot be applied is an error instead of a note. The procedures and the clients use it.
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
    f queen._job_filter;
    r record;
BEGIN
    IF jsonb_typeof(p_filter) IS DISTINCT FROM 'object' THEN
        PERFORM queen._raise('QN400', 'the filter must be a JSON object', 'p_filter');
    END IF;
    FOR r IN SELECT e.key, e.value, jsonb_typeof(e.value) AS type FROM jsonb_each(p_filter) e LOOP
        IF r.key <> ALL (c_members) THEN
            PERFORM queen._raise('QN400', format('the filter has no member %s, only %s', to_json(left(r.key, 100)),
                array_to_string(c_members, ', ')), 'p_filter');
        ELSIF r.key = ANY (c_flags) AND r.type <> 'boolean' THEN
            PERFORM queen._raise('QN400', r.key || ' must be true or false', r.key);
        ELSIF r.key <> ALL (c_flags || '{match,parameters}') AND r.type <> 'string' OR r.value IN ('null', '""') THEN
            PERFORM queen._raise('QN400',
                r.key || CASE WHEN r.value IN ('null', '""') THEN ' must not be empty' ELSE ' must be a string' END, r.key);
        ELSIF r.key = 'kind' AND r.value <> '"task"' THEN
            PERFORM queen._raise('QN400', 'kind must be task', 'kind');
        ELSIF r.key IN ('queue', 'task', 'consumerGroup', 'partition', 'fromStep') THEN
            PERFORM queen._check_name(p_filter ->> r.key, r.key);
        END IF;
    END LOOP;
    f.tenant_id := p_tenant_id;
    f.is_strict := p_filter @> '{"strict": true}';
    f.includes_caught := p_filter @> '{"includeCaught": true}';
    f.from_step := p_filter ->> 'fromStep';
    f.spares_hooks := false;
    f.only_tasks := p_filter ? 'kind' OR f.is_strict AND NOT p_filter ?| '{queue,task}';
    f.queue := p_filter ->> 'queue';
    f.consumer_group := p_filter ->> 'consumerGroup';
    f.partition := p_filter ->> 'partition';
    f.signature := p_filter ->> 'signature';
    f.error := coalesce(p_filter ->> 'error', left(f.signature, 0));
    f.payload_text := p_filter ->> 'text';
    f.payload_match := p_filter -> 'match';
    IF f.is_strict AND f.payload_match = '{}' THEN -- as from an empty form, it would select all jobs
        PERFORM queen._raise('QN400', 'match must not be empty', 'match');
    END IF;
    f.parameters := queen._parse_parameters(p_tenant_id, p_filter -> 'parameters');
    f.from_at := queen._filter_time(p_filter, 'from');
    f.to_at := queen._filter_time(p_filter, 'to');
    f.as_of := clock_timestamp();
    -- A timer belongs to all groups, so a filter for one group includes it only on request.
    f.states := coalesce(queen._filter_states(p_filter ->> 'state'),
        CASE WHEN f.consumer_group IS NULL THEN p_states ELSE array_remove(p_states, 'scheduled') END);
    IF f.signature IS NOT NULL AND NOT p_filter ? 'state' THEN
        f.states := ARRAY(SELECT unnest(f.states) INTERSECT SELECT unnest('{retrying,dead_letter}'::text[]));
    END IF;
    f.postponed := CASE WHEN p_filter -> 'excludePostponed' = 'true' THEN false
        WHEN 'postponed' = ANY (f.states) THEN CASE WHEN 'retrying' <> ALL (f.states) THEN true END
        WHEN f.is_strict AND (p_filter ? 'state' OR p_states = '{retrying}') THEN false END;
    IF f.includes_caught AND p_states <> '{dead_letter}' THEN
        PERFORM queen._raise('QN400', 'includeCaught applies only to a redrive', 'includeCaught');
    ELSIF f.from_step IS NOT NULL AND p_states <> '{dead_letter}' THEN
        PERFORM queen._raise('QN400', 'fromStep applies only to a redrive', 'fromStep');
    ELSIF p_filter ? 'reference' AND (p_states <> '{completed}' OR f.queue IS NULL OR p_filter - '{queue,reference,actionId}'::text[] <> '{}') THEN
        PERFORM queen._raise('QN400', 'reference applies only to a rerun, with a queue and no other filter', 'reference');
    ELSIF f.signature IS NOT NULL AND (f.states = '{}' OR NOT f.states <@ '{retrying,postponed,dead_letter}') THEN
        PERFORM queen._raise('QN400', 'signature applies only to retrying jobs and dead letters', 'signature');
    ELSIF 'postponed' = ANY (f.states) AND NOT f.postponed THEN
        PERFORM queen._raise('QN400', 'excludePostponed cannot be combined with the state postponed', 'excludePostponed');
    END IF;
    f.states := ARRAY(SELECT DISTINCT unnest(array_replace(f.states, 'postponed', 'retrying')));
    IF f.states = '{}' OR NOT f.states <@ p_states THEN
        PERFORM queen._raise('QN400', 'state must be ' || regexp_replace(
            replace(array_to_string(p_states, ', '), 'retrying', 'retrying, postponed'), ', ([a-z_]+)$', E' or \\1')
            || CASE WHEN f.is_strict THEN ', not ' || to_json(left(p_filter ->> 'state', 100)) ELSE '' END, 'state');
    ELSIF f.queue IS NOT NULL AND NOT (f.is_strict AND p_filter ? 'task') AND NOT queen._has_queue_or_timers(p_tenant_id, f.queue) THEN
        PERFORM queen._raise('QN404', 'Queue not found');
    ELSIF f.queue IS NULL AND queen._has_queue_or_timers(p_tenant_id, p_filter ->> 'task') THEN
        f.queue := p_filter ->> 'task';
    END IF;
    IF f.payload_match IS NOT NULL THEN
        f.parameters := nullif(coalesce(queen._defined_parameters(f), '{}') || coalesce(f.parameters, '{}'), '{}');
    END IF;
    f.django_task := nullif(p_filter ->> 'task', f.queue);
    f.reads_payloads := queen._filters_payloads(f);
    IF f.is_strict THEN
        PERFORM queen._refuse_encrypted_filter(f);
    END IF;
    RETURN f;
END $$;

-- Raises QN400 if a filter would have to read encrypted payloads or errors.
CREATE OR REPLACE FUNCTION queen._refuse_encrypted_filter(f queen._job_filter) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF queen._filters_payloads(f) AND queen._encrypted_queue(f) IS NOT NULL THEN
        PERFORM queen._refuse_encrypted(f, 'those of ' || to_json(queen._encrypted_queue(f)));
    ELSIF queen._reads_error_text(f.error) THEN
        PERFORM queen._refuse_error_filter(queen._encrypted_queue(f));
    END IF;
END $$;

CREATE OR REPLACE FUNCTION queen._filter_time(p_filter jsonb, p_member text) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (p_filter ->> p_member)::timestamptz;
EXCEPTION WHEN data_exception THEN
    PERFORM queen._raise('QN400', p_member || ' is no time such as 2026-07-30T09:00:00Z', p_member);
    RETURN NULL;
END $$;

-- A timer creates its queue only when it fires.
CREATE OR REPLACE FUNCTION queen._has_queue_or_timers(p_tenant_id uuid, p_queue text) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN EXISTS (SELECT FROM queen._named_queue(p_tenant_id, p_queue)) OR (
        SELECT true FROM queen.log_timers t WHERE t.tenant_id = p_tenant_id AND t.queue = p_queue ORDER BY t.timer_key LIMIT 1) IS TRUE;
END $$;

-- Applies a filter that has a condition on errors. The function is inlined.
CREATE OR REPLACE FUNCTION queen._error_matches(f queen._job_filter, p_error text) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN f.signature IS NULL THEN queen._error_contains(p_error, f.error)
        ELSE queen._error_contains(coalesce(p_error, ''), f.error) AND queen._has_cause(p_error, f.signature) END
$$;

-- Applies a filter to a timer of a queue that it includes. The function is inlined.
CREATE OR REPLACE FUNCTION queen._timer_matches(f queen._job_filter, t queen.log_timers) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT (t.partition <> f.partition OR t.updated_at < f.from_at OR t.updated_at >= least(f.to_at, f.arrived_before)) IS NOT TRUE
        AND (f.error IS NULL OR strpos(t.last_error, f.error) > 0) IS TRUE AND queen._payload_matches(f, t.queue, t.payload)
$$;

-- Encodes a position of _select_jobs, or returns NULL for none. The steps of an action also pass on when it began.
CREATE OR REPLACE FUNCTION queen._job_cursor(p_list text, r queen._job_run, p_before timestamptz) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN r.phase IS NOT NULL THEN queen._page_cursor(p_list, r.phase, r.queue,
        json_build_array(r.consumer_group, r.name, r.at, queen._utc(p_before))::text) END
$$;

-- The inverse of _job_cursor. Without a cursor, it returns the first position. Raises QN400 for any other text.
CREATE OR REPLACE FUNCTION queen._parse_job_cursor(p_list text, p_after text, OUT start queen._job_run, OUT began_at timestamptz)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_page record := queen._parse_page(p_list, ARRAY[p_list], 1, p_after);
    r queen._job_run;
    v_rest json;
BEGIN
    v_rest := r_page.subname::json;
    r.phase := greatest(least(coalesce(r_page.rank, 1), 3), 1);
    r.queue := coalesce(r_page.name, '');
    r.consumer_group := v_rest ->> 0;
    r.name := coalesce(v_rest ->> 1, '');
    r.at := (v_rest ->> 2)::bigint;
    start := r;
    began_at := (v_rest ->> 3)::timestamptz;
EXCEPTION WHEN data_exception OR statement_too_complex THEN
    PERFORM queen._raise('QN400', 'after is not a cursor of this list and sort order', 'after');
END $$;

-- A definition holds the options that the code of a task gives its queue, and the limits of its consumers. Its member
-- ordered says whether the task needs order, and conflation whether it has one run for each key. task_schedules.sql
-- describes the member schedules, and 3_jobs/jobs/apply_job_rules.sql the member jobs.

-- Returns the member schedules without the members that have their default, or NULL if it is empty. Payloads keep their nulls.
CREATE OR REPLACE FUNCTION queen._full_schedules(p_schedules jsonb) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
BEGIN
    RETURN (
        SELECT jsonb_build_object('schedules', jsonb_agg((
            SELECT jsonb_object_agg(m.key, m.value) FROM jsonb_each(s) m
            WHERE m.value <> 'null' AND (m.key = 'payload' OR m.value NOT IN ('false', '{}'))) ORDER BY (s ->> 'name') COLLATE "C"))
        FROM jsonb_array_elements(nullif(p_schedules, 'null')) s
        HAVING count(*) > 0);
END $$;

-- Returns the member jobs without the rules that have their default, or NULL if it is not an object.
CREATE OR REPLACE FUNCTION queen._full_job_rules(p_rules jsonb) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
BEGIN
    RETURN CASE WHEN jsonb_typeof(p_rules) = 'object' THEN (
        SELECT jsonb_build_object('jobs', coalesce(jsonb_object_agg(m.key, m.value), '{}'))
        FROM jsonb_each(p_rules) m WHERE m.value NOT IN ('null', 'false', '"normal"')) END;
END $$;

-- Raises QN400 for an invalid rule parameters, which 2_log/push/stored_call.sql describes.
CREATE OR REPLACE FUNCTION queen._check_parameters(p_parameters jsonb) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    PERFORM queen._check_members(p_parameters, 'jobs.parameters', 'jobs.parameters.',
        '{bare,defaults,firstMembers,firstTypes,names,required,variadic}', '{}');
    PERFORM queen._raise('QN400', format('jobs.parameters.%s must be a JSON %s', m.key,
        t.type || CASE WHEN t.type = 'boolean' THEN '' ELSE ' of strings' END), 'jobs.parameters.' || m.key)
    -- names is required, so a null stands in for a missing one and fails the check. The path finds an element that is no string.
    FROM jsonb_each('{"names": null}' || p_parameters) m,
        LATERAL (SELECT CASE WHEN m.key IN ('bare', 'variadic') THEN 'boolean' WHEN m.key = 'defaults' THEN 'object' ELSE 'array' END) t (type)
    WHERE jsonb_typeof(m.value) <> t.type OR m.value @? 'strict $.**{1} ? (@.type() != "string")';
    IF p_parameters -> 'names' = '[]' AND (p_parameters -> 'bare' = 'true' OR p_parameters -> 'firstTypes' <> '[]') THEN
        PERFORM queen._raise('QN400', 'jobs.parameters.names must have the first parameter', 'jobs.parameters.names');
    END IF;
END $$;

-- Raises QN400 for an invalid member jobs.
CREATE OR REPLACE FUNCTION queen._check_job_rules(p_rules jsonb) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    PERFORM queen._check_members(p_rules, 'jobs', 'jobs.',
        '{expiresMs,mailbox,needsPartition,needsUniqueKey,onCancel,parameters,priority,unique}', '{}');
    PERFORM queen._check_parameters(nullif(p_rules -> 'parameters', 'null'));
    PERFORM queen._raise('QN400', format('jobs.%s must be %s', m.key, CASE m.key WHEN 'priority' THEN 'high, normal or low'
        WHEN 'expiresMs' THEN 'a positive whole number' ELSE 'true or false' END), 'jobs.' || m.key)
    FROM jsonb_each(p_rules - 'parameters') m
    WHERE m.value <> 'null' AND NOT CASE m.key WHEN 'priority' THEN m.value IN ('"high"', '"normal"', '"low"')
        WHEN 'expiresMs' THEN CASE WHEN jsonb_typeof(m.value) = 'number'
            THEN m.value::text COLLATE "C" ~ '^[1-9][0-9]{0,17}$' ELSE false END
        ELSE m.value IN ('true', 'false') END;
END $$;

-- Returns the form in which definitions are stored and compared.
CREATE OR REPLACE FUNCTION queen._full_definition(p_definition jsonb) RETURNS jsonb
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT '{"ordered": false, "conflation": false}' || jsonb_strip_nulls(p_definition - 'schedules')
        || coalesce(queen._full_schedules(p_definition -> 'schedules'), '{}')
        || coalesce(queen._full_job_rules(p_definition -> 'jobs'), '{}')
$$;

-- Returns _full_definition. Raises QN400 with the member as detail. The functions that store the limits check their values.
CREATE OR REPLACE FUNCTION queen._parse_definition(p_definition jsonb) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._check_members(p_definition, 'definition', '',
        '{conflation,jobs,ordered,retryBackoffMaxMs,retryBackoffMs,retryLimit,schedules}'::text[] || queen._definition_limits(), '{}');
    PERFORM queen._parse_options(p_definition - queen._definition_limits() - '{conflation,jobs,schedules}'::text[], p_fill => false),
        queen._check_job_rules(nullif(p_definition -> 'jobs', 'null')),
        queen._check_task_schedules(nullif(p_definition -> 'schedules', 'null'));
    IF jsonb_typeof(p_definition -> 'conflation') NOT IN ('boolean', 'null') THEN
        PERFORM queen._raise('QN400', 'conflation must be true or false', 'conflation');
    ELSIF p_definition @> '{"conflation": true, "jobs": {"mailbox": true}}' THEN
        PERFORM queen._raise('QN400', 'a task with one run for each key cannot have a mailbox, because a job that a newer one '
            'replaces would not read its values', 'jobs.mailbox');
    END IF;
    IF p_definition -> 'retryLimit' < '0' AND p_definition -> 'retryLimit' <> 'null' THEN -- the JSON null sorts below numbers
        PERFORM queen._raise('QN400', 'retryLimit must not be negative', 'retryLimit');
    END IF;
    RETURN queen._full_definition(p_definition);
END $$;

/*
 * Sets options and limits, where null restores a default, and returns the warnings of configure_queue_v1.
 *
 * Locks:     the caller holds the queue row. Then as _configure_queue and _change_controls.
 * Isolation: READ COMMITTED, unless this transaction has created the queue.
 */
CREATE OR REPLACE FUNCTION queen._apply_definition(r_queue queen.queues, p_group text, p_changes jsonb) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- The members are options of the queue, limits of the group, or these three, which are applied elsewhere.
    v_options jsonb := p_changes - '{conflation,jobs,schedules}'::text[] - queen._definition_limits();
    v_limits jsonb := p_changes - '{conflation,jobs,schedules}'::text[] - ARRAY(SELECT jsonb_object_keys(v_options));
    v_result jsonb;
BEGIN
    IF v_options <> '{}' THEN
        v_result := queen._configure_queue(r_queue.name, r_queue.tenant_id, queen._parse_options(v_options, p_fill => false),
            p_options => NULL);
    END IF;
    IF v_limits <> '{}' THEN
        PERFORM queen._change_controls(r_queue.id, p_group, v_limits);
    END IF;
    RETURN coalesce(v_result -> 'warnings', '[]');
END $$;

-- Records the definition that has been applied to a queue, which makes it that of a task (records_completions). The caller holds
-- the queue row, and r_queue is from before the definition was applied.
CREATE OR REPLACE FUNCTION queen._store_definition(r_queue queen.queues, p_definition jsonb, p_created_queue boolean)
RETURNS void
LANGUAGE sql VOLATILE AS $$
    -- job_ids has the ids that the spread partitions receive from ids_recorded_from on. If the queue has never been spread, it lacks none.
    UPDATE queen.queues q
    SET kind = 'task', records_completions = true,
        ids_recorded_from = CASE WHEN r_queue.ever_spread THEN clock_timestamp() ELSE '-infinity' END
    WHERE q.id = r_queue.id AND NOT q.records_completions;
    -- The flag says that an object can be both the arguments of the task and the first of them. It is written only if it changes.
    UPDATE queen.queues q SET checks_own_calls = NOT q.checks_own_calls
    WHERE q.id = r_queue.id AND q.checks_own_calls <> queen._checks_own_calls(p_definition #> '{jobs,parameters}');
    -- A value in the mailbox can precede every step, and from then on a pop must tell a worker without steps to leave
    -- the job.
    UPDATE queen.queues q SET has_journals = true WHERE q.id = r_queue.id AND NOT q.has_journals AND p_definition -> 'jobs' ? 'mailbox';
    INSERT INTO queen.queue_definitions (tenant_id, queue, queue_id, definition, created_queue)
    VALUES (r_queue.tenant_id, r_queue.name, r_queue.id, p_definition, p_created_queue)
    ON CONFLICT (tenant_id, queue) DO UPDATE
    SET queue_id = excluded.queue_id, definition = excluded.definition, created_queue = excluded.created_queue,
        expires_at = NULL;
    -- A task cannot change its conflation, so the definitions with another one belong to an earlier queue of that name.
    DELETE FROM queen.task_definitions t
    WHERE t.tenant_id = r_queue.tenant_id AND t.queue = r_queue.name AND t.definition -> 'conflation' <> p_definition -> 'conflation'
$$;

-- Gives a queue that a push or pop has created the definition of its deleted predecessor. Running workers and producers
-- would otherwise continue on an ordered queue without limits, crash protection or retention.
-- expires_at is set in the definition of a deleted queue.
CREATE OR REPLACE FUNCTION queen._inherit_definition(r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._first_definition(r_queue, d.definition, d.created_queue)
    FROM queen.queue_definitions d
    WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name AND d.expires_at IS NOT NULL;
END $$;

-- Starts the expiry of the definition of a queue that has been deleted. A definition that belongs to an earlier queue of
-- that name is not inherited any further. The task's schedules return when one of its workers reports itself again.
CREATE OR REPLACE FUNCTION queen._expire_definition(r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM queen.queue_definitions d
    WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name AND d.queue_id <> r_queue.id;
    UPDATE queen.queue_definitions d SET expires_at = r_queue.deleted_at + queen._return_period(), ended_schedules = NULL
    WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name;
    PERFORM queen._apply_task_schedules(r_queue, p_schedules => NULL) WHERE r_queue.records_completions;
END $$;

/*
 * Deletes expired definitions, except those whose queue a timer or schedule will create again. Returns their number.
 *
 * Locks:     the deleted rows, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._forget_definitions(p_max_rows integer) RETURNS integer
LANGUAGE sql VOLATILE AS $$
    WITH forgotten AS (
        DELETE FROM queen.queue_definitions d
        WHERE d.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.queue_definitions x
            WHERE x.expires_at < now()
              AND NOT EXISTS (SELECT FROM queen.log_timers t WHERE t.tenant_id = x.tenant_id AND t.queue = x.queue OFFSET 0)
              AND NOT EXISTS (SELECT FROM queen.schedules s WHERE s.tenant_id = x.tenant_id AND s.queue = x.queue OFFSET 0)
            LIMIT p_max_rows
            FOR UPDATE SKIP LOCKED))
        RETURNING 1
    )
    SELECT count(*)::integer FROM forgotten
$$;

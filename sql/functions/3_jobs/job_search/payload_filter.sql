-- The conditions of a filter on payloads.
--
-- A Python task does not always store its arguments by name. The member parameters of a filter therefore describes the
-- functions of tasks, as in {"exports": {"names": ["account", "format"], "defaults": {"format": "csv"}, "bare": true}}, and
-- match then applies to their arguments by name. bare means that a call with only the first argument stores its value as the
-- payload, and variadic that the function accepts any keyword. A task of django.tasks is described under its dotted
-- path with "django": true, and its names are the parameters that args fills. The definitions describe the tasks
-- that a filter does not.

-- Reports whether a filter has a condition on payloads. The function is inlined.
CREATE OR REPLACE FUNCTION queen._filters_payloads(r_filter queen._job_filter) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT num_nonnulls(r_filter.django_task, r_filter.payload_text, r_filter.payload_match) > 0
$$;

-- Returns the dotted path in the payload of a Django task, or NULL for any other payload.
CREATE OR REPLACE FUNCTION queen._django_task(p_payload text) RETURNS text
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
DECLARE
    v_call jsonb := CASE WHEN strpos(p_payload, '"task"') > 0 THEN queen._searchable(p_payload) END;
BEGIN
    -- Such a payload is like {"task": "shop.tasks.send", "args": [7], "kwargs": {}}. _searchable replaces what jsonb cannot hold with a
    -- text that contains chr(1).
    RETURN CASE WHEN jsonb_typeof(v_call -> 'task') = 'string' AND strpos(v_call ->> 'task', chr(1)) = 0 -- the path is unchanged
        AND (jsonb_typeof(v_call -> 'args') = 'array' OR jsonb_typeof(v_call -> 'kwargs') = 'object') THEN left(v_call ->> 'task', 255) END;
END $$;

-- Reports whether a queue is that of a hook. Its jobs have the payloads of the failed or canceled ones, and so name their Django
-- tasks without belonging to them. This function and the next are inlined.
CREATE OR REPLACE FUNCTION queen._is_hook(p_queue text) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT right(p_queue, 11) = '.on_failure' OR right(p_queue, 10) = '.on_cancel'
$$;

-- Reports whether a queue is that of a hook, and a filter leaves it out.
CREATE OR REPLACE FUNCTION queen._skips_hook(r_filter queen._job_filter, p_queue text) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT (r_filter.spares_hooks IS TRUE OR (r_filter.is_strict AND r_filter.django_task IS NOT NULL)) AND queen._is_hook(p_queue)
$$;

-- Reports whether a stored payload is encrypted. The function is inlined.
-- It is then an envelope: a JSON object with the ciphertext and the member authTag. The search for that name spares most payloads the
-- parsing.
CREATE OR REPLACE FUNCTION queen._is_envelope(p_payload text) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN strpos(p_payload, '"authTag"') > 0 THEN queen._are_envelopes(ARRAY[p_payload]) ELSE false END
$$;

-- Applies a filter to a payload in a queue, which is given by its name or id. An encrypted or lost payload matches no
-- condition. The function is inlined.
CREATE OR REPLACE FUNCTION queen._payload_matches(r_filter queen._job_filter, p_queue text, p_payload text) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN NOT queen._filters_payloads(r_filter) THEN true
        WHEN r_filter.is_strict AND queen._is_envelope(p_payload)
            THEN queen._refuse_encrypted(r_filter, 'that of a job from before encryption was turned off')
        -- Each condition can reject the payload: text, the Django task, and then match.
        WHEN p_payload IS NULL OR strpos(p_payload, r_filter.payload_text) = 0 THEN false
        WHEN r_filter.django_task IS NOT NULL AND queen._django_task(p_payload) IS DISTINCT FROM r_filter.django_task THEN false
        WHEN r_filter.payload_match IS NOT NULL AND CASE WHEN r_filter.parameters IS NULL
            THEN queen._searchable(p_payload) @> r_filter.payload_match
            ELSE queen._arguments_match(r_filter.parameters, r_filter.payload_match, p_queue, p_payload) END IS NOT TRUE THEN false
        ELSE NOT queen._is_envelope(p_payload) END
$$;

-- Returns an encrypted queue that a filter includes, or NULL. It scans the tenant's queues if the filter names none.
CREATE OR REPLACE FUNCTION queen._encrypted_queue(r_filter queen._job_filter) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF r_filter.queue IS NOT NULL THEN
        RETURN (SELECT r_filter.queue FROM queen._named_queue(r_filter.tenant_id, r_filter.queue) q WHERE q.encryption_enabled);
    END IF;
    RETURN (
        SELECT min(q.name) FROM queen.queues q
        WHERE q.tenant_id = r_filter.tenant_id AND q.deleted_at IS NULL AND q.encryption_enabled
          AND (q.kind = 'task' OR NOT r_filter.is_strict));
END $$;

-- Always raises QN400. It is IMMUTABLE so that _payload_matches can be inlined.
CREATE OR REPLACE FUNCTION queen._refuse_encrypted(r_filter queen._job_filter, p_example text) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_member text := CASE WHEN r_filter.payload_match IS NOT NULL THEN 'match'
        WHEN r_filter.payload_text IS NOT NULL THEN 'text' ELSE 'task' END;
BEGIN
    PERFORM queen._raise('QN400', format('%s cannot be applied, because the database cannot read encrypted payloads, such as %s',
        v_member, p_example), v_member);
    RETURN NULL;
END $$;

-- Validates the member parameters. The result also has each task under the id of its queue, because partitions know only that.
CREATE OR REPLACE FUNCTION queen._parse_parameters(p_tenant_id uuid, p_parameters jsonb) RETURNS jsonb
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    IF (CASE WHEN jsonb_typeof(p_parameters) = 'object' THEN EXISTS (
        SELECT FROM jsonb_each(p_parameters) e
        WHERE jsonb_typeof(e.value -> 'names') IS DISTINCT FROM 'array' OR e.value @? 'strict $.names[*] ? (@.type() != "string")'
           OR jsonb_typeof(e.value -> 'defaults') <> 'object'
    ) ELSE true END) THEN
        PERFORM queen._raise('QN400', 'parameters must have an object for each task, with an array of names and an object of defaults',
            'parameters');
    END IF;
    RETURN p_parameters || coalesce((
        SELECT jsonb_object_agg(q.id, e.value) FROM jsonb_each(p_parameters) e, queen._named_queue(p_tenant_id, e.key) q), '{}');
END $$;

-- Returns the tasks whose definitions have parameters, as _parse_parameters does, or NULL. A definition has only the keys of
-- its defaults, so a default gets its value from the match if they are equal. Any other is null, unless the match is.
-- The key of a value is its hash, from _payload_key. For example, with the default format="csv", the match {"format": "csv"} gives the
-- defaults {"format": "csv"}, and so finds the calls that omit format. The match {"format": "pdf"} gives {"format": null}, and does not.
CREATE OR REPLACE FUNCTION queen._defined_parameters(r_filter queen._job_filter) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_tasks jsonb;
BEGIN
    IF r_filter.queue IS NOT NULL THEN
        v_tasks := jsonb_strip_nulls(jsonb_build_object(r_filter.queue,
            queen._job_rules(r_filter.tenant_id, r_filter.queue) -> 'parameters'));
    ELSE
        SELECT jsonb_object_agg(d.queue, d.definition #> '{jobs,parameters}') INTO v_tasks FROM queen.queue_definitions d
        WHERE d.tenant_id = r_filter.tenant_id AND d.definition -> 'jobs' ? 'parameters';
    END IF;
    RETURN queen._parse_parameters(r_filter.tenant_id, (
        SELECT jsonb_object_agg(t.key, t.value || jsonb_build_object('defaults', (
            SELECT coalesce(jsonb_object_agg(d.key, CASE
                WHEN queen._payload_key((r_filter.payload_match -> d.key)::text) = d.value THEN r_filter.payload_match -> d.key
                -- The match looks for null, so a different default needs another value that fails to match.
                WHEN 'null' IN (r_filter.payload_match -> d.key, r_filter.payload_match) THEN 'false' END), '{}')
            FROM jsonb_each_text(t.value -> 'defaults') d)))
        FROM jsonb_each(v_tasks) t));
END $$;

-- Reports whether the arguments of a job contain p_match. The members of a first argument that can be bare count as arguments too.
-- For the task exports at the top of this file, the payloads 7 and {"account": 7} both become {"account": 7, "format": "csv"}.
CREATE OR REPLACE FUNCTION queen._arguments_match(p_parameters jsonb, p_match jsonb, p_queue text, p_payload text) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_given jsonb := queen._searchable(p_payload);
    v_task jsonb := coalesce(p_parameters -> p_queue, p_parameters -> queen._django_task(p_payload));
    v_first text := CASE WHEN v_task -> 'bare' = 'true' THEN v_task #>> '{names,0}' END; -- NULL unless it can be bare
    v_defaults jsonb := coalesce(v_task -> 'defaults', '{}');
BEGIN
    IF v_task IS NULL OR v_given IS NULL THEN -- an undescribed task, or no JSON
        RETURN v_given @> p_match;
    ELSIF v_task -> 'django' = 'true' THEN -- give the elements of args their names, and add kwargs
        v_given := coalesce((
            SELECT jsonb_object_agg(n.name, v_given -> 'args' -> (n.place::integer - 1))
            FROM jsonb_array_elements_text(v_task -> 'names') WITH ORDINALITY n (name, place)
            WHERE v_given -> 'args' -> (n.place::integer - 1) IS NOT NULL
        ), '{}') || CASE WHEN jsonb_typeof(v_given -> 'kwargs') = 'object' THEN v_given -> 'kwargs' ELSE '{}' END;
    ELSIF v_first IS NOT NULL AND NOT queen._is_call_by_name(v_given, v_task) THEN -- the payload is the bare first argument
        v_given := jsonb_build_object(v_first, v_given);
    ELSIF jsonb_typeof(v_given) <> 'object' THEN -- from SQL, or from before the function had a second parameter
        v_given := CASE WHEN v_given <> 'null' AND v_task -> 'names' <> '[]' THEN jsonb_build_object(v_task #>> '{names,0}', v_given)
            ELSE '{}' END;
    END IF;
    v_given := v_defaults || v_given;
    -- Try the arguments by name, and then the bare argument itself. If that is an object, the other arguments are added to it.
    RETURN v_given @> p_match OR CASE WHEN jsonb_typeof(v_given -> v_first) = 'object' THEN (v_given -> v_first) || (v_given - v_first)
        ELSE v_given -> v_first END @> p_match;
END $$;

-- Reports whether a payload of a task whose first argument can be bare has the form of any other call.
CREATE OR REPLACE FUNCTION queen._is_call_by_name(p_payload jsonb, p_task jsonb) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_first text := p_task #>> '{names,0}';
BEGIN
    IF jsonb_typeof(p_payload) <> 'object' THEN
        RETURN false;
    END IF;
    -- A call with only the first argument would be bare. So a call by name has the first and another, or omits a first that has a
    -- default. It also has only the names of parameters, unless the function accepts any.
    RETURN CASE WHEN p_payload ? v_first THEN p_payload - v_first <> '{}' ELSE p_task -> 'defaults' ? v_first END IS TRUE
        AND (p_task @> '{"variadic": true}' OR p_payload - ARRAY(SELECT jsonb_array_elements_text(p_task -> 'names')) = '{}');
END $$;

-- An *own call* is a job that a client library has enqueued through its declaration of the task, as opposed to a plain push.
-- stored_call.sql describes p_parameters and the headers that this file uses.
--
-- An own call with an object and no header can be ambiguous. Declarations in other languages send the arguments by name in this way,
-- and release 9's Python sends a first argument in the same way. For purge(filter), {"filter": {}} can mean that filter is {}, or
-- that it is the whole object, if its type has a member filter. Such an object is refused, although stored_call.sql reads it by name
-- for other producers. Later releases of Python mark a first argument with a header.

-- Reports whether an object can be both the arguments and the first argument for a task with these parameters. The function is inlined.
CREATE OR REPLACE FUNCTION queen._checks_own_calls(p_parameters jsonb) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT (p_parameters -> 'bare' = 'true' AND p_parameters -> 'firstMembers' <> '[]') IS TRUE
$$;

CREATE OR REPLACE FUNCTION queen._raise_ambiguous_call(p_parameters jsonb) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._raise('QN400', format('payload can be the arguments by name or the value of the parameter %1$s; send the '
        'arguments with the header regent-arguments: true, and such a value as {%1$s: value} with that header',
        p_parameters #> '{names,0}'), 'payload');
END $$;

/*
 * Returns NULL if a call of a task's own code is clear. Otherwise it returns the headers with which a worker fails an ambiguous job.
 *
 * Raises:    with p_may_refuse, QN400 instead, unless the payload is encrypted.
 */
CREATE OR REPLACE FUNCTION queen._check_own_call(p_parameters jsonb, p_payload text, p_headers jsonb, p_may_refuse boolean) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_headers jsonb := coalesce(nullif(p_headers, 'null'), '{}');
    r record;
BEGIN
    -- Only an object without one of these headers can be ambiguous.
    IF NOT queen._checks_own_calls(p_parameters) OR queen._argument_type(p_payload) <> 'object'
       OR v_headers ?| '{regent-arguments,regent-first-argument,regent-infer-arguments}' THEN
        RETURN NULL;
    ELSIF NOT EXISTS ( -- most payloads need not be parsed
        -- The text must contain one of firstMembers, a sign of encryption (authTag), or an escape that could hide either.
        SELECT FROM jsonb_array_elements(p_parameters -> 'firstMembers' || '"authTag"') n
        WHERE strpos(p_payload, n::text) > 0 OR strpos(p_payload, E'\\u') > 0
    ) THEN
        RETURN NULL;
    END IF;
    r := queen._stored_call(p_parameters, p_payload, v_headers);
    IF r.reading IN ('names', 'ambiguous') THEN
        -- A worker reads it by name if the type of the first parameter would drop an argument.
        IF EXISTS (
            SELECT FROM json_object_keys(queen._without_escapes(p_payload)) k
            WHERE p_parameters -> 'names' ? k AND NOT p_parameters -> 'firstMembers' ? k
        ) THEN
            RETURN NULL;
        ELSIF p_may_refuse THEN
            PERFORM queen._raise_ambiguous_call(p_parameters);
        END IF;
    ELSIF NOT r.headers ? 'regent-infer-arguments' THEN -- it is not encrypted
        RETURN NULL;
    END IF;
    RETURN v_headers || '{"regent-infer-arguments": "strict"}';
END $$;

-- Reports whether a call of a task's own code must leave a short path for _check_own_call.
CREATE OR REPLACE FUNCTION queen._is_unclear_call(p_tenant_id uuid, p_queue text, p_payload text, p_headers jsonb) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_parameters jsonb;
BEGIN
    SELECT d.definition #> '{jobs,parameters}' INTO v_parameters FROM queen.queue_definitions d
    WHERE d.tenant_id = p_tenant_id AND d.queue = p_queue;
    RETURN queen._check_own_call(v_parameters, p_payload, p_headers, p_may_refuse => false) IS NOT NULL;
END $$;

-- Applies _check_own_call to the arguments of log_push_v1, and returns p_headers with its changes. p_own_options is true for the items
-- that are own calls.
CREATE OR REPLACE FUNCTION queen._check_own_pushes(
    p_tenant_id uuid, p_queues text[], p_partitions text[], p_counts integer[], p_payloads text[], p_headers text[],
    p_own_options boolean[], p_may_refuse boolean
) RETURNS text[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_task record;
    v_ends integer[]; -- by group, the position of its last item
    v_headers jsonb;
    v_grp integer;
BEGIN
    FOR r_task IN
        SELECT d.queue, d.definition #> '{jobs,parameters}' AS parameters FROM queen.queue_definitions d
        WHERE d.tenant_id = p_tenant_id AND d.queue = ANY (p_queues) AND queen._checks_own_calls(d.definition #> '{jobs,parameters}')
    LOOP
        IF v_ends IS NULL THEN -- once, before the arrays are subscripted
            PERFORM queen._check_push(queen._new_push_request(p_tenant_id, p_queues, p_partitions, p_counts), p_payloads,
                p_headers => p_headers);
            v_ends := queen._running_sums(p_counts);
        END IF;
        FOREACH v_grp IN ARRAY array_positions(p_queues, r_task.queue) LOOP
            FOR i IN v_ends[v_grp] - p_counts[v_grp] + 1..v_ends[v_grp] LOOP
                CONTINUE WHEN p_own_options[i] IS NOT TRUE;
                v_headers := queen._check_own_call(r_task.parameters, p_payloads[i], p_headers[i]::jsonb, p_may_refuse);
                CONTINUE WHEN v_headers IS NULL;
                IF coalesce(cardinality(p_headers), 0) = 0 THEN
                    p_headers := array_fill(NULL::text, ARRAY[cardinality(p_payloads)]);
                END IF;
                p_headers[i] := v_headers;
            END LOOP;
        END LOOP;
    END LOOP;
    RETURN p_headers;
END $$;

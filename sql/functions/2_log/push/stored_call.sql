-- A call of a Python task has one stored form, which is the one that the task's own code gives it. These functions convert
-- the payloads of other producers. p_parameters is the rule "parameters" of the task's definition, and describes its function:
--
--   names         the parameters in order, and required those without a default
--   defaults      the _payload_key of each default, because a default may be a secret
--   variadic      the function accepts any keyword
--   bare          a call with only the first argument stores its value as the payload
--   firstTypes    which of object, null and other the first parameter accepts, if the function can be called with it alone
--   firstMembers  the names that an object for the first parameter can have as members
--
-- Any other call is an object with the header regent-arguments. A bare object that could be taken for one has the header
-- regent-first-argument, so that a copy of a job is the same call. api/internal/transact/stored_call.go applies the same
-- rules before a server encrypts a payload.
--
-- For send(to, cc=None), which is bare and takes a string first:
--
--   Pushed                  Reading  Stored
--   "a"                     first    "a"
--   {"to": "a"}             names    "a"
--   {"to": "a", "cc": "b"}  names    the same object, with regent-arguments
--
-- Two more headers matter. regent-encoding marks a Kafka value that is not JSON, and so is no call. regent-infer-arguments leaves the
-- reading of an object to the worker. Its value is unread if this file could not decide, strict if own_calls.sql could not, and true
-- if a person has written the object.

-- Hides the escapes that the operators of json refuse, until _with_escapes restores them. Both functions are inlined.
-- Those are \u0000 and unpaired surrogates. \u0000 becomes \/~u0000, and \ud800 becomes \/~ud800. A real ~ becomes ~t first, so that
-- no payload can contain that marker.
CREATE OR REPLACE FUNCTION queen._without_escapes(p_payload text) RETURNS json
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT regexp_replace(replace(p_payload, '~', '~t') COLLATE "C", E'\\\\u(0000|[dD])', E'\\\\/~u\\1', 'g')::json
$$;

CREATE OR REPLACE FUNCTION queen._with_escapes(p_text text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT replace(replace(p_text, E'\\/~u', E'\\u'), '~t', '~')
$$;

-- Returns the type of a valid JSON text as firstTypes has it. The function is inlined.
CREATE OR REPLACE FUNCTION queen._argument_type(p_value text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE substring(p_value COLLATE "C" FROM E'[^ \\t\\r\\n]') WHEN '{' THEN 'object' WHEN 'n' THEN 'null' ELSE 'other' END
$$;

/*
 * Returns what a payload is: names for the arguments by name, first for the first argument, none for a call without
 * arguments, or ambiguous. NULL means that it does not fit the function; it may fit that of a newer worker.
 */
CREATE OR REPLACE FUNCTION queen._read_call(p_parameters jsonb, p_payload text, p_headers jsonb) RETURNS text
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_types jsonb := coalesce(p_parameters -> 'firstTypes', '[]');
    v_first text := CASE WHEN v_types <> '[]' THEN p_parameters #>> '{names,0}' END; -- NULL if it cannot be passed alone
    v_is_bare boolean := p_parameters @> '{"bare": true}';
    v_required jsonb := coalesce(p_parameters -> 'required', '[]');
    v_members jsonb := coalesce(p_parameters -> 'firstMembers', '[]');
    v_type text := queen._argument_type(p_payload);
    v_is_marked boolean := p_headers ? 'regent-arguments';
    v_object json;
    v_given jsonb; -- the names of the payload's members
    v_named jsonb; -- those of them that are parameters
    v_fits boolean; -- the payload would be a valid call by name
BEGIN
    -- null is a call without arguments, unless it can be the bare value of the first parameter.
    IF v_type = 'null' AND v_required = '[]' AND (v_is_marked OR NOT (v_is_bare AND v_types ? 'null')) THEN
        RETURN 'none';
    ELSIF v_is_marked THEN
        RETURN CASE WHEN v_type = 'object' THEN 'names' END;
    ELSIF v_type <> 'object' OR p_headers ? 'regent-first-argument' THEN -- it cannot be the arguments by name
        RETURN CASE WHEN v_types ? v_type THEN 'first' END;
    END IF;
    -- What remains is an object without a header that decides.
    v_object := queen._without_escapes(p_payload);
    SELECT coalesce(jsonb_agg(k), '[]'), coalesce(jsonb_agg(k) FILTER (WHERE p_parameters -> 'names' ? k), '[]') INTO v_given, v_named
    FROM (SELECT DISTINCT json_object_keys(v_object)) m (k);
    -- It fits if it has all required parameters, no unknown one, and no value of the wrong type for the first.
    v_fits := v_given @> v_required AND (v_given = v_named OR p_parameters @> '{"variadic": true}')
        AND (v_given ? v_first AND NOT v_types ? queen._argument_type((v_object -> v_first)::text)) IS NOT TRUE;
    RETURN CASE
        -- The first parameter takes no object, so only the names are possible.
        WHEN NOT v_types ? 'object' THEN CASE WHEN v_fits THEN 'names' END
        -- Only the first argument is possible. An object with that parameter's name is a faulty call by name, unless the parameter's
        -- type has such a member.
        WHEN NOT v_fits THEN CASE WHEN v_members ? v_first OR NOT v_given ? v_first THEN 'first' END
        -- From here on, both readings fit. An object that names no parameter is what a bare call stores.
        WHEN v_is_bare AND v_named = '[]' THEN 'first'
        -- It is empty, or names a parameter that the first argument cannot have as a member.
        WHEN v_given = '[]' OR NOT v_members @> v_named THEN 'names'
        -- It names the first parameter, and only parameters. That decides if it has others too, or if a person has written it.
        WHEN v_given ? v_first AND v_given = v_named
            AND (jsonb_array_length(v_given) > 1 OR p_headers @> '{"regent-infer-arguments": "true"}') THEN 'names'
        ELSE 'ambiguous' END;
END $$;

/*
 * Returns the payload and headers with which a call is stored. If it is encrypted or ambiguous, the headers leave it to the worker,
 * which fails an ambiguous job. A caller that can still refuse such a job does so. reading is the result of _read_call, and is also
 * NULL if the payload is encrypted or no call.
 */
CREATE OR REPLACE FUNCTION queen._stored_call(p_parameters jsonb, INOUT payload text, INOUT headers jsonb, OUT reading text)
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    c_unread CONSTANT jsonb := '{"regent-infer-arguments": "unread"}';
    v_first text := p_parameters #>> '{names,0}';
    v_is_bare boolean := p_parameters @> '{"bare": true}';
    v_is_value boolean; -- the stored payload is the bare first argument
    v_object json;
BEGIN
    IF payload IS NULL OR jsonb_typeof(headers) <> 'object' OR headers ? 'regent-encoding' THEN
        RETURN;
    -- An encrypted payload is an envelope, which has the member authTag. The search for that text saves parsing all others.
    ELSIF (CASE WHEN strpos(payload, '"authTag"') > 0 THEN queen._are_envelopes(ARRAY[queen._without_escapes(payload)::text]) END) THEN
        IF p_parameters -> 'firstMembers' <> '[]' AND NOT headers ?| '{regent-arguments,regent-first-argument}' THEN
            headers := c_unread || headers; -- an existing value of that header is kept
        END IF;
        RETURN;
    END IF;
    reading := queen._read_call(p_parameters, payload, headers);
    IF reading IS NULL THEN
        RETURN;
    ELSIF reading = 'ambiguous' THEN
        headers := headers || c_unread;
        RETURN;
    END IF;
    -- The reading is clear. Convert the payload, and then set the headers anew.
    headers := headers - '{regent-arguments,regent-first-argument,regent-infer-arguments}'::text[];
    v_is_value := v_is_bare AND reading = 'first';
    IF reading = 'none' THEN
        payload := '{}';
    ELSIF reading = 'first' AND NOT v_is_bare THEN
        payload := format('{%s:%s}', to_json(v_first), payload);
    ELSIF reading = 'names' AND v_is_bare THEN -- an object with only the first parameter is unwrapped
        v_object := queen._without_escapes(payload);
        v_is_value := (SELECT bool_and(k = v_first) FROM json_object_keys(v_object) k)
            AND p_parameters -> 'firstTypes' ? queen._argument_type((v_object -> v_first)::text);
        IF v_is_value THEN
            payload := queen._with_escapes((v_object -> v_first)::text);
        END IF;
    END IF;
    IF v_is_value IS NOT TRUE THEN
        headers := headers || '{"regent-arguments": "true"}';
    ELSIF queen._argument_type(payload) = 'object' THEN
        -- It could be taken for the arguments if it names a parameter, and has no member that the function would refuse.
        IF (SELECT bool_or(n.is_name) AND (bool_and(n.is_name) OR p_parameters @> '{"variadic": true}')
            FROM json_object_keys(queen._without_escapes(payload)) k, LATERAL (SELECT p_parameters -> 'names' ? k) n (is_name)) THEN
            headers := headers || '{"regent-first-argument": "true"}';
        END IF;
    END IF;
END $$;

-- Reports whether a message lacks the stored form of its call.
CREATE OR REPLACE FUNCTION queen._changes_call(p_parameters jsonb, p_payload text, p_headers text) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_headers jsonb := coalesce(p_headers, '{}');
    r record := queen._stored_call(p_parameters, p_payload, v_headers);
BEGIN
    RETURN r.reading = 'ambiguous' OR r.headers <> v_headers OR r.payload <> p_payload;
END $$;

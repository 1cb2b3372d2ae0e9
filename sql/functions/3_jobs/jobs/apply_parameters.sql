-- These functions apply the rule parameters, which 2_log/push/stored_call.sql describes, to a job and its options. The rule
-- describes the function of a Python task, so that a call has the same payload and unique key from every producer. A payload is
-- either an object with the arguments by name, or *bare*: the value of the first argument alone. It is *ambiguous* if it can be both.

/*
 * Returns the unique key of the arguments by name, which leaves out those that equal their defaults. NULL means that of the
 * payload, which is also left to report a value that cannot be compared.
 *
 * Raises:    QN413 for a payload that is too large to be compared with others.
 */
CREATE OR REPLACE FUNCTION queen._arguments_key(p_parameters jsonb, p_payload text) RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_first text := p_parameters #>> '{names,0}';
    v_defaults jsonb := p_parameters -> 'defaults';
    v_others json;
    v_has_only_first boolean;
BEGIN
    -- v_others gets the arguments that differ from their defaults, which the rule has as hashes. The escapes that json's operators refuse
    -- are hidden meanwhile.
    SELECT json_object_agg(a.key, a.value), bool_and(a.key = v_first) INTO v_others, v_has_only_first
    FROM (
        SELECT DISTINCT ON (m.key) m.key, m.value FROM json_each(queen._without_escapes(p_payload)) WITH ORDINALITY m (key, value, n)
        ORDER BY m.key, m.n DESC -- the last of two equal names counts
    ) a
    WHERE CASE WHEN v_defaults ? a.key THEN queen._payload_key(queen._with_escapes(a.value::text)) <> v_defaults ->> a.key ELSE true END;
    -- A call with nothing but the first argument, or its default, must have the key of the bare payload.
    IF p_parameters @> '{"bare": true}' AND v_has_only_first THEN
        RETURN queen._payload_key(queen._with_escapes((v_others -> v_first)::text));
    ELSIF p_parameters @> '{"bare": true}' AND v_others IS NULL AND v_defaults ? v_first THEN
        RETURN v_defaults ->> v_first;
    END IF;
    RETURN queen._payload_key(queen._with_escapes(coalesce(v_others::text, '{}')));
EXCEPTION WHEN data_exception THEN
    RETURN NULL;
END $$;

/*
 * Returns a job's payload and options in the stored form of its call. p_rules has parameters, and can also have accepted if it
 * is too late to refuse the job, or own as from _own_rules. Invalid options are left to _parse_job.
 *
 * Raises:    QN400 for an ambiguous payload; QN413 for one that is too large to be compared with others.
 */
CREATE OR REPLACE FUNCTION queen._apply_parameters(p_rules jsonb, INOUT payload text, INOUT options jsonb)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_parameters jsonb := p_rules -> 'parameters';
    v_headers jsonb := coalesce(nullif(options -> 'headers', 'null'), '{}');
    v_unclear jsonb;
    r record;
BEGIN
    IF jsonb_typeof(options) NOT IN ('object', 'null') THEN
        RETURN;
    ELSIF p_rules ? 'own' THEN
        v_unclear := queen._check_own_call(v_parameters, payload, v_headers, p_may_refuse => true);
        IF v_unclear IS NOT NULL THEN
            options := coalesce(nullif(options, 'null'), '{}') || jsonb_build_object('headers', v_unclear);
        END IF;
        -- Release 9's Python sends any first argument without a header, so only what cannot be one is converted.
        IF v_headers ?| '{regent-arguments,regent-first-argument}' OR v_parameters -> 'firstMembers' <> '[]'
           OR queen._argument_type(payload) <> 'object' THEN
            RETURN;
        END IF;
    END IF;
    -- r.reading tells how the payload was understood. An own call is converted only if it has the arguments by name.
    r := queen._stored_call(v_parameters, payload, v_headers);
    IF p_rules ? 'own' AND r.reading IS DISTINCT FROM 'names' THEN
        RETURN;
    ELSIF r.reading = 'ambiguous' AND NOT p_rules ? 'accepted' THEN
        PERFORM queen._raise_ambiguous_call(v_parameters);
    END IF;
    payload := r.payload;
    options := coalesce(nullif(options, 'null'), '{}');
    IF r.headers <> v_headers THEN
        options := options || jsonb_build_object('headers', r.headers);
    END IF;
    IF options -> 'unique' = 'true' AND options ->> 'uniqueKey' IS NULL AND r.reading IS NOT NULL AND r.headers ? 'regent-arguments' THEN
        options := options || jsonb_build_object('uniqueKey', queen._arguments_key(v_parameters, payload));
    END IF;
    options := nullif(options, '{}');
END $$;

-- Returns the rules for a call of a task's own code, which may be a declaration of a Python task in another language. They
-- are NULL unless the call can be ambiguous, or has a unique key that depends on the form of its arguments.
CREATE OR REPLACE FUNCTION queen._own_rules(p_tenant_id uuid, p_queue text, p_options jsonb, p_definition jsonb) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_parameters jsonb;
BEGIN
    IF p_definition #> '{jobs,parameters}' IS NULL THEN
        v_parameters := queen._job_rules(p_tenant_id, p_queue) -> 'parameters';
    END IF;
    IF v_parameters IS NULL THEN
        RETURN NULL;
    END IF;
    RETURN CASE WHEN queen._checks_own_calls(v_parameters) OR p_options @? 'lax $.unique ? (@ == true)'
        THEN jsonb_build_object('parameters', v_parameters, 'own', true) END;
END $$;

-- Raises QN400 for an element of a list, given the message and the field of the error about the element alone.
CREATE OR REPLACE FUNCTION queen._raise_for_element(p_list text, p_position integer, p_message text, p_field text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._raise('QN400', format('%s[%s].%s', p_list, p_position, p_message), format('%s[%s].%s', p_list, p_position, p_field));
END $$;

-- Raises QN400 unless the options of a job are known and have the right types.
CREATE OR REPLACE FUNCTION queen._check_job_options(p_options jsonb) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_names CONSTANT text[] :=
        '{transactionId,partition,priority,headers,delayMs,deliverAt,unique,uniqueKey,expiresMs,expiresAt,debounceKey}';
    c_types CONSTANT text[] := '{string,string,string,object,number,string,boolean,string,number,string,string}'; -- in the order of c_names
BEGIN
    -- _check_members raises the error, and is called only for a value that is no object or has an unknown member.
    IF (CASE WHEN jsonb_typeof(p_options) = 'object' THEN p_options - c_names <> '{}' ELSE true END) THEN
        PERFORM queen._check_members(p_options, 'options', '', c_names, '{}');
    END IF;
    FOR i IN 1..cardinality(c_names) LOOP
        IF jsonb_typeof(p_options -> c_names[i]) NOT IN (c_types[i], 'null') THEN
            PERFORM queen._raise('QN400', format('%s must be a JSON %s', c_names[i], c_types[i]), c_names[i]);
        END IF;
    END LOOP;
END $$;

-- Returns the time that the options give in p_at, or in p_ms as milliseconds after p_from. NULL means neither.
-- p_ms and p_at are the names of two options that exclude each other, such as delayMs and deliverAt.
CREATE OR REPLACE FUNCTION queen._job_time(p_options jsonb, p_ms text, p_at text, p_from timestamptz) RETURNS timestamptz
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ms numeric := p_options ->> p_ms;
    v_text text := p_options ->> p_at;
    v_at timestamptz;
BEGIN
    IF v_ms IS NOT NULL AND v_text IS NOT NULL THEN
        PERFORM queen._raise('QN400', format('%s cannot be combined with %s', p_ms, p_at), p_ms);
    ELSIF v_ms IS NOT NULL THEN
        -- About 30 years back and 3,000 years ahead.
        v_at := p_from + least(greatest(v_ms, -1e12), 1e14)::float8 * interval '1 ms'; -- the limits prevent an overflow
    ELSIF v_text IS NULL THEN
        RETURN NULL;
    ELSIF v_text COLLATE "C" ~ '^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]{8,18}(Z|[+-][0-9:]{2,8})$' THEN
        BEGIN
            v_at := v_text;
        EXCEPTION WHEN data_exception THEN
            v_at := NULL;
        END;
    END IF;
    IF (v_at >= 'epoch' AND v_at < '2200-01-01Z') IS NOT TRUE THEN
        PERFORM queen._raise('QN400',
            CASE WHEN v_ms IS NULL THEN p_at || ' must be an RFC 3339 time' ELSE p_ms || ' must lead to a time' END
            || ' in the years 1970 to 2199', CASE WHEN v_ms IS NULL THEN p_at ELSE p_ms END);
    END IF;
    RETURN v_at;
END $$;

-- Returns a job with the options of enqueue_many_v2. Raises QN400 with the option as detail.
CREATE OR REPLACE FUNCTION queen._parse_job(p_payload text, p_options jsonb, p_now timestamptz) RETURNS queen._new_job
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_job queen._new_job;
    v_priority text;
    v_debounce_key text;
    v_headers jsonb := '{}';
    v_problem text; -- the first error, whose first word is the name of its option
BEGIN
    r_job.payload := p_payload;
    r_job.partition := 'Default';
    IF p_payload IS NULL THEN
        PERFORM queen._raise('QN400', 'payload must not be null; write the JSON null', 'payload');
    ELSIF strpos(p_payload, E'\\u') > 0 THEN
        PERFORM queen._check_surrogates(ARRAY[p_payload::json]);
    END IF;
    IF coalesce(p_options, '{}') IN ('{}', 'null') THEN
        RETURN r_job;
    END IF;
    PERFORM queen._check_job_options(p_options);
    -- PostgreSQL sets up each expression that it reaches anew in every transaction, so those of absent options are skipped.
    r_job.deliver_at := queen._job_time(p_options, 'delayMs', 'deliverAt', p_now);
    IF p_options ?| '{transactionId,partition,debounceKey}' THEN
        v_debounce_key := p_options ->> 'debounceKey';
        r_job.id := p_options ->> 'transactionId';
        r_job.partition := coalesce(p_options ->> 'partition', 'Default');
        v_problem := CASE
            WHEN octet_length(r_job.id) NOT BETWEEN 1 AND 65535 OR r_job.id COLLATE "C" ~ E'[\\x01-\\x1f\\x7f]'
                THEN 'transactionId must have 1 to 65535 bytes and no control character'
            WHEN r_job.partition = '' OR queen._is_bad_name(r_job.partition)
                THEN 'partition must have 1 to 255 characters and no control character'
            WHEN v_debounce_key IS NOT NULL AND r_job.deliver_at IS NULL THEN 'debounceKey needs delayMs or deliverAt' END;
        IF r_job.deliver_at IS NOT NULL AND coalesce(v_debounce_key, r_job.id) IS NOT NULL THEN
            -- The timer key includes the partition, because jobs with the same id and different partition keys are different jobs.
            r_job.timer_key := queen._timer_key_prefix(p_options ->> 'partition')
                || coalesce(queen._debounce_prefix() || v_debounce_key, r_job.id);
            v_problem := coalesce(v_problem, CASE
                WHEN queen._is_bad_key(v_debounce_key) OR octet_length(v_debounce_key) > 512
                    THEN 'debounceKey must have 1 to 512 bytes and no control character'
                WHEN v_debounce_key IS NOT NULL AND octet_length(r_job.timer_key) > 1024
                    THEN 'debounceKey is too long together with its partition'
                WHEN octet_length(r_job.timer_key) > 1024
                    THEN 'transactionId of a delayed job must have at most 1024 bytes together with its partition' END);
        END IF;
    END IF;
    IF p_options ?| '{headers,priority}' THEN
        -- The two headers that are removed come only from the options for expiry and uniqueness, below.
        v_headers := coalesce(nullif(p_options -> 'headers', 'null'), '{}') - '{regent-expires-at,regent-unique-key}'::text[];
        v_priority := coalesce(p_options ->> 'priority',
            CASE WHEN jsonb_typeof(v_headers -> 'regent-priority') = 'string' THEN v_headers ->> 'regent-priority' END);
        IF v_priority IS NOT NULL THEN
            v_headers := v_headers || jsonb_build_object('regent-priority', v_priority);
            v_problem := coalesce(v_problem, CASE
                WHEN v_priority NOT IN ('high', 'normal', 'low') THEN 'priority must be high, normal or low'
                WHEN v_priority <> 'normal' AND r_job.partition <> 'Default' THEN 'priority cannot be combined with a partition' END);
        END IF;
    END IF;
    IF p_options ?| '{unique,uniqueKey,expiresMs,expiresAt}' THEN
        r_job.expires_at := date_trunc('milliseconds', queen._job_time(p_options, 'expiresMs', 'expiresAt', greatest(r_job.deliver_at, p_now)));
        r_job.unique_key := coalesce(p_options ->> 'uniqueKey',
            CASE WHEN p_options -> 'unique' = 'true' THEN queen._payload_key(p_payload) END);
        v_headers := v_headers || jsonb_strip_nulls(jsonb_build_object('regent-unique-key', r_job.unique_key,
            'regent-expires-at', CASE WHEN r_job.expires_at IS NOT NULL THEN queen._utc_ms(r_job.expires_at) END));
        v_problem := coalesce(v_problem, CASE
            WHEN queen._is_bad_key(r_job.unique_key) THEN 'uniqueKey must have 1 to 1024 bytes and no control character'
            WHEN (p_options ->> 'expiresMs')::numeric < 1 THEN 'expiresMs must be at least 1' END);
    END IF;
    IF v_problem IS NOT NULL THEN
        PERFORM queen._raise('QN400', v_problem, split_part(v_problem, ' ', 1));
    END IF;
    -- The header regent-deduplicate makes a timer's message subject to deduplication by its id when it fires.
    r_job.headers := queen._headers_text(
        CASE WHEN r_job.deliver_at IS NULL THEN v_headers ELSE v_headers || '{"regent-deduplicate": "true"}' END);
    RETURN r_job;
END $$;

-- Returns the jobs for the arguments of enqueue_many_v2. Raises QN400, which names the position of a job, or QN413.
-- p_options is one object for all jobs, or an array with one for each. p_rules are those of the task, or NULL if none apply.
CREATE OR REPLACE FUNCTION queen._parse_jobs(p_payloads text[], p_options jsonb, p_rules jsonb, p_max_jobs integer)
RETURNS queen._new_job[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_options_per_job boolean := jsonb_typeof(p_options) = 'array';
    v_item integer := 0; -- the number of jobs parsed, and thus the position of the next one from 0
    v_excess_digits bigint := 0;
    v_payload text;
    v_options jsonb;
    v_ruled_options jsonb;
    v_field text;
    r_job queen._new_job;
    v_jobs queen._new_job[] := '{}';
BEGIN
    IF p_payloads IS NULL THEN
        PERFORM queen._raise('QN400', 'p_payloads must not be null', 'p_payloads');
    ELSIF NOT queen._is_list(p_payloads) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_payloads');
    ELSIF cardinality(p_payloads) > p_max_jobs THEN
        PERFORM queen._raise('QN413', format('jobs has more than %s elements; split the call', p_max_jobs), 'jobs');
    ELSIF (CASE WHEN v_options_per_job THEN jsonb_array_length(p_options) <> cardinality(p_payloads) END) THEN
        PERFORM queen._raise('QN400', 'p_options must be one object, or an array with one for each payload', 'p_options');
    END IF;
    p_options := p_options #> '{}'; -- decompresses it once
    -- A loop, so that an error can name its job. It writes nothing.
    BEGIN
        FOREACH v_payload IN ARRAY p_payloads LOOP
            v_options := CASE WHEN v_options_per_job THEN p_options -> v_item ELSE p_options END;
            IF v_options -> 'debounceKey' <> 'null' AND cardinality(p_payloads) > 1 THEN
                PERFORM queen._raise('QN400', 'debounceKey needs a call with only one job', 'debounceKey');
            END IF;
            v_ruled_options := CASE WHEN p_rules <> '{}' THEN queen._apply_job_rules(v_options, p_rules) ELSE v_options END;
            IF p_rules ? 'parameters' THEN
                SELECT c.payload, c.options INTO v_payload, v_ruled_options FROM queen._apply_parameters(p_rules, v_payload, v_ruled_options) c;
            END IF;
            r_job := queen._parse_job(v_payload, v_ruled_options, v_now);
            -- This unique key is a hash of the payload as jsonb prints it, which expands 1e1000 to 1,001 digits. To bound that work, the
            -- payloads of one call may together grow by 16 MiB (16777216) beyond what _excess_digits allows each.
            IF r_job.unique_key IS NOT NULL AND v_options ->> 'uniqueKey' IS NULL AND cardinality(p_payloads) > 1 THEN
                v_excess_digits := v_excess_digits + queen._excess_digits(v_payload);
                IF v_excess_digits > 16777216 THEN
                    PERFORM queen._raise('QN413', 'the numbers in the payloads have too many digits; give each job a uniqueKey', 'jobs');
                END IF;
            END IF;
            v_item := v_item + 1;
            r_job.item := v_item;
            v_jobs := array_append(v_jobs, r_job);
        END LOOP;
    EXCEPTION WHEN SQLSTATE 'QN400' THEN
        GET STACKED DIAGNOSTICS v_field = PG_EXCEPTION_DETAIL;
        -- The message must begin with its field, so "a payload holds ..." becomes "jobs[0].payload holds ...".
        PERFORM queen._raise_for_element('jobs', v_item, regexp_replace(sqlerrm, '^a ', ''), v_field);
    WHEN data_exception THEN -- from the conversion to jsonb for a unique key, as with a number that is out of range
        PERFORM queen._raise_for_element('jobs', v_item, 'payload cannot be compared with others: ' || sqlerrm, 'payload');
    END;
    RETURN v_jobs;
END $$;

-- Returns the headers in which a schedule holds options that enqueue_many_v2 also has.
CREATE OR REPLACE FUNCTION queen._schedule_headers(p_payload text, p_options jsonb) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- Each job of a schedule expires relative to its own time, so the absolute expiry is replaced by the duration.
    RETURN coalesce((queen._parse_job(p_payload, p_options, now())).headers::jsonb, '{}') - 'regent-expires-at'
        || jsonb_strip_nulls(jsonb_build_object('regent-expires-ms', ceil((p_options ->> 'expiresMs')::numeric)::text));
END $$;

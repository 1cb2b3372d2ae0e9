-- Rejects a field of an operation. The hint is the reason that the HTTP API reports.
CREATE OR REPLACE FUNCTION queen._kv_reject(
    p_field text,
    p_problem text,
    p_reason text DEFAULT 'kv_bad_request'
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._raise(CASE WHEN p_reason LIKE '%too_large' THEN 'QN413' ELSE 'QN400' END,
        p_field || ' ' || p_problem, p_field, p_reason);
END $$;

-- Reports whether a JSON value is a whole number within bounds.
CREATE OR REPLACE FUNCTION queen._kv_is_integer(
    p_value jsonb,
    p_min numeric,
    p_max numeric
) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN jsonb_typeof(p_value) = 'number'
        THEN p_value::numeric BETWEEN p_min AND p_max AND p_value::numeric % 1 = 0 ELSE false END
$$;

-- Validates the key of an operation, and returns 1, its cost against the limit of keys per call.
CREATE OR REPLACE FUNCTION queen._check_kv_key(
    p_key jsonb,
    p_field text,
    p_max_bytes integer
) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_key text := CASE WHEN jsonb_typeof(p_key) = 'string' THEN p_key #>> '{}' END;
BEGIN
    IF coalesce(v_key, '') = '' THEN
        PERFORM queen._kv_reject(p_field, 'must be a non-empty string', 'kv_bad_key');
    ELSIF octet_length(v_key) > p_max_bytes THEN
        PERFORM queen._kv_reject(p_field, format('is longer than %s bytes', p_max_bytes), 'kv_key_too_large');
    ELSIF queen._kv_key_error(v_key) IS NOT NULL THEN
        PERFORM queen._kv_reject(p_field, queen._kv_key_error(v_key), 'kv_bad_key');
    END IF;
    RETURN 1;
END $$;

-- Validates a put, putIfAbsent, incr or delete. p_path is the name of the operation in errors. Returns 1, the
-- number of keys that it touches.
CREATE OR REPLACE FUNCTION queen._check_kv_write(
    p_op jsonb,
    p_path text,
    p_limits jsonb
) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_kind text := p_op ->> 'op';
BEGIN
    IF p_op ? 'expect' THEN
        IF v_kind = 'incr' THEN
            PERFORM queen._kv_reject(p_path || '.expect', 'is not allowed with incr');
        ELSIF NOT queen._kv_is_integer(p_op -> 'expect', 0, 9223372036854775807) THEN
            PERFORM queen._kv_reject(p_path || '.expect', 'must be a version, or 0 for absent', 'kv_bad_expect');
        ELSIF v_kind = 'putIfAbsent' AND p_op -> 'expect' <> '0' THEN
            PERFORM queen._kv_reject(p_path || '.expect', 'must be 0 with putIfAbsent', 'kv_bad_expect');
        END IF;
    END IF;
    IF p_op @> '{"keepExpiry": true}' AND (v_kind <> 'put' OR coalesce(p_op -> 'expect', '0') = '0' OR p_op ?| '{ttlSeconds,forever}') THEN
        PERFORM queen._kv_reject(p_path || '.keepExpiry', 'needs a put that expects a version, without ttlSeconds or forever',
            'kv_bad_ttl');
    ELSIF v_kind = 'delete' THEN
        RETURN queen._check_kv_key(p_op -> 'key', p_path || '.key', 2048);
    ELSIF p_op ? 'ttlSeconds' AND NOT queen._kv_is_integer(p_op -> 'ttlSeconds', 1, 2147483647) THEN
        PERFORM queen._kv_reject(p_path || '.ttlSeconds', 'must be a whole number from 1 to 2147483647', 'kv_bad_ttl');
    -- Exactly one of the two is required. Only a put that expects a version may omit both; the stored key then decides.
    ELSIF (p_op ? 'ttlSeconds') = (p_op @> '{"forever": true}')
          AND (p_op ?| '{ttlSeconds,forever}' OR coalesce(p_op -> 'expect', '0') = '0') THEN
        PERFORM queen._kv_reject(p_path || '.ttlSeconds', 'or "forever": true is required, but not both',
            'kv_expiry_not_specified');
    ELSIF v_kind = 'incr' THEN
        IF jsonb_typeof(p_op -> 'delta') IS DISTINCT FROM 'number' OR length(p_op ->> 'delta') > 1000 THEN
            PERFORM queen._kv_reject(p_path || '.delta', 'must be a number of at most 1000 digits');
        ELSIF nullif(p_op -> 'min', 'null')::numeric > nullif(p_op -> 'max', 'null')::numeric THEN
            PERFORM queen._kv_reject(p_path || '.min', 'must not be greater than max');
        END IF;
    ELSIF NOT p_op ? 'value' THEN
        PERFORM queen._kv_reject(p_path || '.value', 'is required');
    ELSIF queen._kv_is_too_large(p_op -> 'value', (p_limits -> 'valueBytes')::integer) THEN
        PERFORM queen._kv_reject(p_path || '.value', format('is larger than %s bytes', p_limits -> 'valueBytes'),
            'kv_value_too_large');
    ELSIF p_op @? 'strict $.value.**{501}' THEN -- anything at depth 501
        PERFORM queen._kv_reject(p_path || '.value', 'is nested more than 500 levels deep');
    END IF;
    -- Only new values are subject to keyBytes, so that any stored key can be read and deleted.
    RETURN queen._check_kv_key(p_op -> 'key', p_path || '.key', (p_limits -> 'keyBytes')::integer);
END $$;

-- Validates an operation, and returns the number of keys it may touch.
CREATE OR REPLACE FUNCTION queen._check_kv_operation(
    p_op jsonb,
    p_path text,
    p_limits jsonb
) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_members CONSTANT text[] :=
        '{op,ns,key,value,ttlSeconds,forever,keepExpiry,expect,required,delta,min,max,keys,prefix,after,limit,keysOnly}';
    v_kind text := CASE WHEN jsonb_typeof(p_op -> 'op') = 'string' THEN p_op ->> 'op' END;
    v_namespace jsonb := coalesce(p_op -> 'ns', p_op -> 'namespace');
    v_name text := CASE WHEN jsonb_typeof(v_namespace) = 'string' THEN v_namespace #>> '{}' END;
    v_member text[];
BEGIN
    IF (v_kind = ANY ('{get,getMany,getPrefix,put,putIfAbsent,delete,incr}')) IS NOT TRUE THEN
        PERFORM queen._kv_reject(p_path || '.op', 'must be get, getMany, getPrefix, put, putIfAbsent, delete or incr',
            'kv_unknown_op');
    ELSIF p_op ?| '{tenant,tenantId,_tenant}' THEN
        PERFORM queen._kv_reject(p_path, 'must not name a tenant', 'kv_tenant_not_an_input');
    ELSIF p_op - c_members - 'namespace' <> '{}' THEN -- a misspelled condition would make the write unconditional
        PERFORM queen._kv_reject(p_path || '.' || left(min(k), 64),
            'is unknown; the members are ' || array_to_string(c_members, ', '), 'kv_bad_body')
        FROM jsonb_object_keys(p_op - c_members - 'namespace') k;
    ELSIF queen._kv_namespace_error(v_name) IS NOT NULL THEN
        PERFORM queen._kv_reject(p_path || '.ns', queen._kv_namespace_error(v_name), 'kv_bad_namespace');
    ELSIF v_kind = 'get' THEN
        RETURN queen._check_kv_key(p_op -> 'key', p_path || '.key', 2048);
    END IF;
    -- Check the types of the optional members. Each pair is a name and its JSON type.
    FOREACH v_member SLICE 1 IN ARRAY '{{required,boolean}, {forever,boolean}, {keepExpiry,boolean}, {keysOnly,boolean},
        {min,number}, {max,number}, {limit,number}, {prefix,string}, {after,string}}'::text[]
    LOOP
        IF jsonb_typeof(p_op -> v_member[1]) NOT IN (v_member[2], 'null') THEN
            PERFORM queen._kv_reject(p_path || '.' || v_member[1], 'must be a ' || v_member[2]);
        END IF;
    END LOOP;
    IF v_kind = 'getMany' THEN
        IF jsonb_typeof(p_op -> 'keys') IS DISTINCT FROM 'array' THEN
            PERFORM queen._kv_reject(p_path || '.keys', 'must be an array of strings');
        END IF;
        PERFORM queen._check_kv_key(k.key, format('%s.keys[%s]', p_path, k.n - 1), 2048)
        FROM jsonb_array_elements(p_op -> 'keys') WITH ORDINALITY k (key, n)
        LIMIT (p_limits -> 'keys')::integer;
        RETURN greatest(jsonb_array_length(p_op -> 'keys'), 1);
    ELSIF v_kind = 'getPrefix' THEN
        IF p_limits @> '{"transaction": true}' THEN
            PERFORM queen._kv_reject(p_path || '.op', 'must not be getPrefix in a transaction',
                'kv_get_prefix_not_allowed_in_transaction');
        ELSIF coalesce(p_op ->> 'prefix', '') = '' THEN
            PERFORM queen._kv_reject(p_path || '.prefix', 'is required', 'kv_prefix_required');
        END IF;
        RETURN queen._kv_page_size(nullif(p_op -> 'limit', 'null')::numeric, p_limits);
    ELSIF queen._kv_write_error(v_name) IS NOT NULL THEN
        PERFORM queen._kv_reject(p_path || '.ns', queen._kv_write_error(v_name), 'kv_bad_namespace');
    END IF;
    RETURN queen._check_kv_write(p_op, p_path, p_limits);
END $$;

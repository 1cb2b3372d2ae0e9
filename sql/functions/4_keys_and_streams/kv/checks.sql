-- Returns what is wrong with a namespace, or NULL. A length bound in the pattern would be much slower.
CREATE OR REPLACE FUNCTION queen._kv_namespace_error(p_namespace text) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_namespace IS NULL OR octet_length(p_namespace) > 64
        OR p_namespace COLLATE "C" !~ '^[a-z0-9][a-z0-9._-]*$'
        THEN 'must be 1 to 64 lower-case letters, digits, dots, underscores or hyphens, '
            'beginning with a letter or digit' END
$$;

-- Returns what is wrong with a key, or NULL.
CREATE OR REPLACE FUNCTION queen._kv_key_error(p_key text) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_key IS NULL OR octet_length(p_key) NOT BETWEEN 1 AND 2048 THEN 'must be 1 to 2048 bytes'
        WHEN p_key COLLATE "C" ~ E'[\\x01-\\x1f\\x7f]' THEN 'holds a control character' END
$$;

-- Returns why a valid namespace cannot be written, or NULL.
CREATE OR REPLACE FUNCTION queen._kv_write_error(p_namespace text) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_namespace COLLATE "C" = 'regent.jobs' THEN 'is reserved for the outputs of jobs, which only their handlers can set' END
$$;

/*
 * Validates the arguments that the single-key functions share, and returns the tenant of the call.
 *
 * Raises:    QN400 with the detail namespace or key; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen._kv_tenant(
    p_tenant_id uuid,
    p_namespace text,
    p_key text,
    p_writes boolean DEFAULT true
) RETURNS uuid
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF queen._kv_namespace_error(p_namespace) IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'namespace ' || queen._kv_namespace_error(p_namespace), 'namespace');
    ELSIF queen._kv_key_error(p_key) IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'key ' || queen._kv_key_error(p_key), 'key');
    ELSIF p_writes AND queen._kv_write_error(p_namespace) IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'namespace ' || queen._kv_write_error(p_namespace), 'namespace');
    END IF;
    IF p_tenant_id IS NULL THEN
        RETURN queen._current_tenant();
    END IF;
    RETURN queen._tenant(p_tenant_id);
END $$;

-- Reports whether a value has more than p_max_bytes as text. It prints only a value that cannot be much larger: jsonb
-- takes at most eight times the space of its text, and 1 KiB of it prints as at most 11 MB. The array undoes any
-- compression.
CREATE OR REPLACE FUNCTION queen._kv_is_too_large(p_value jsonb, p_max_bytes integer) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
    v_size integer := pg_column_size(ARRAY[p_value]);
BEGIN
    -- A larger value is not printed if its stored size, or the digits of its numbers, already show that it exceeds the limit.
    RETURN CASE WHEN v_size > 1024 AND v_size / 8 - 8 > p_max_bytes THEN true
        WHEN v_size > 1024 AND queen._printed_digits(p_value) > p_max_bytes THEN true
        ELSE octet_length(p_value::text) > p_max_bytes END;
END $$;

/*
 * Validates a value and its time to live, and returns its expiry time, or NULL for never.
 *
 * Raises:    QN400 for a NULL value or p_ttl_seconds below 1; QN413 for a value of more than 64 KiB as text.
 */
CREATE OR REPLACE FUNCTION queen._kv_expiry(
    p_value jsonb,
    p_ttl_seconds integer
) RETURNS timestamptz
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF p_value IS NULL THEN
        PERFORM queen._raise('QN400', 'value must not be null (the JSON null is a value)', 'value');
    ELSIF queen._kv_is_too_large(p_value, 65536) THEN
        PERFORM queen._raise('QN413', 'value is larger than 64 KiB', 'value');
    ELSIF p_ttl_seconds < 1 THEN
        PERFORM queen._raise('QN400', 'ttlSeconds must be at least 1', 'ttlSeconds');
    END IF;
    RETURN clock_timestamp() + make_interval(secs => p_ttl_seconds);
END $$;

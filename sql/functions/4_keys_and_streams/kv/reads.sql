-- Returns a key with its value as the HTTP API shows it.
CREATE OR REPLACE FUNCTION queen._kv_entry(p_row queen.kv) RETURNS jsonb
LANGUAGE sql STABLE AS $$
    SELECT jsonb_build_object('key', p_row.key, 'value', p_row.value, 'version', p_row.version,
        'expiresAt', queen._utc_ms(p_row.expires_at), 'updatedAt', queen._utc_ms(p_row.updated_at))
$$;

-- Returns the number of keys on a page: 100 by default, and between 1 and the limit.
CREATE OR REPLACE FUNCTION queen._kv_page_size(
    p_wanted numeric,
    p_limits jsonb
) RETURNS integer
LANGUAGE sql IMMUTABLE AS $$
    SELECT least(greatest(coalesce(p_wanted, 100), 1), (p_limits -> 'page')::integer)::integer
$$;

/*
 * Returns, in byte order, the keys after p_after that have a literal prefix and expire after p_now.
 *
 * Bounds:    p_limit rows, and the expired rows between them.
 */
CREATE OR REPLACE FUNCTION queen._kv_scan(
    p_tenant uuid,
    p_namespace text,
    p_prefix text,
    p_after text,
    p_limit integer,
    p_now timestamptz
) RETURNS SETOF queen.kv
LANGUAGE plpgsql STABLE
AS $$
BEGIN
    RETURN QUERY
    SELECT s.* FROM (
        SELECT k.* FROM queen.kv k
        WHERE k.tenant_id = p_tenant AND k.namespace = p_namespace
          AND k.key >= coalesce(p_prefix, '') COLLATE "C" AND k.key > coalesce(p_after, '') COLLATE "C"
          AND (k.expires_at IS NULL OR k.expires_at > p_now)
        ORDER BY k.key
        LIMIT p_limit
    ) s
    -- The keys with the prefix come first in that range, so filtering after the limit loses none and ends the scan early.
    WHERE starts_with(s.key, coalesce(p_prefix, '') COLLATE "C");
END $$;

-- Returns a page of keys as {rows, truncated, nextAfter, bytes}. The page ends with the value that reaches
-- p_max_bytes. Rows have the member expired unless p_include_expired is NULL.
CREATE OR REPLACE FUNCTION queen._kv_page(
    p_tenant uuid,
    p_namespace text,
    p_prefix text,
    p_after text,
    p_limit integer,
    p_keys_only boolean,
    p_include_expired boolean,
    p_max_bytes bigint,
    p_now timestamptz
) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_row queen.kv;
    v_entry jsonb;
    v_rows jsonb[] := '{}';
    v_bytes bigint := 0;
    v_last text := coalesce(p_after, '');
    v_truncated boolean := false;
BEGIN
    -- A loop reads no value beyond the byte limit.
    FOR r_row IN SELECT * FROM queen._kv_scan(p_tenant, p_namespace, p_prefix, p_after, p_limit + 1,
        CASE WHEN p_include_expired THEN '-infinity' ELSE p_now END)
    LOOP
        v_truncated := cardinality(v_rows) = p_limit OR v_bytes >= p_max_bytes;
        EXIT WHEN v_truncated;
        IF p_keys_only THEN
            r_row.value := NULL;
            v_entry := queen._kv_entry(r_row) - 'value';
        ELSE
            v_entry := queen._kv_entry(r_row);
            v_bytes := v_bytes + octet_length(r_row.value::text);
        END IF;
        IF p_include_expired IS NOT NULL THEN
            v_entry := v_entry || jsonb_build_object('expired', (r_row.expires_at <= p_now) IS TRUE);
        END IF;
        v_rows := array_append(v_rows, v_entry);
        v_last := r_row.key;
    END LOOP;
    RETURN jsonb_build_object('rows', v_rows, 'truncated', v_truncated,
        'nextAfter', CASE WHEN v_truncated THEN v_last END, 'bytes', v_bytes);
END $$;

-- Returns the given keys as {rows, missing, truncated, bytes}. Keys beyond p_max_bytes are in neither list.
CREATE OR REPLACE FUNCTION queen._kv_get_many(
    p_tenant uuid,
    p_namespace text,
    p_keys jsonb,
    p_max_bytes bigint,
    p_now timestamptz
) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_keys text[] := ARRAY(SELECT jsonb_array_elements_text(p_keys));
    r_row queen.kv;
    v_found text[] := '{}';
    v_rows jsonb[] := '{}';
    v_bytes bigint := 0;
BEGIN
    -- A loop reads no value beyond the byte limit. OFFSET 0 forces one index lookup per key.
    FOR r_row IN
        SELECT f.*
        FROM (SELECT DISTINCT u.key COLLATE "C" AS key FROM unnest(v_keys) u (key)) w
        CROSS JOIN LATERAL (
            SELECT k.* FROM queen.kv k
            WHERE k.tenant_id = p_tenant AND k.namespace = p_namespace AND k.key = w.key
              AND (k.expires_at IS NULL OR k.expires_at > p_now)
            OFFSET 0
        ) f
        ORDER BY w.key
    LOOP
        v_found := array_append(v_found, r_row.key);
        CONTINUE WHEN v_bytes >= p_max_bytes;
        v_rows := array_append(v_rows, queen._kv_entry(r_row));
        v_bytes := v_bytes + octet_length(r_row.value::text);
    END LOOP;
    RETURN jsonb_build_object('rows', v_rows, 'truncated', cardinality(v_rows) < cardinality(v_found), 'bytes', v_bytes,
        'missing', ARRAY(SELECT u.key FROM unnest(v_keys) u (key) WHERE u.key NOT IN (SELECT unnest(v_found))));
END $$;

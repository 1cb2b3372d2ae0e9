/*
 * Lists the keys of a namespace.
 *
 * Bounds:    p_limit rows.
 * Raises:    QN400 for an invalid namespace or limit; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.kv_list_v1(
    p_namespace text,
    p_prefix text DEFAULT '',
    p_after text DEFAULT NULL,
    p_limit integer DEFAULT 100,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kv_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    IF queen._kv_namespace_error(p_namespace) IS NOT NULL THEN
        PERFORM queen._kv_reject('namespace', queen._kv_namespace_error(p_namespace), 'kv_bad_namespace');
    ELSIF (p_limit BETWEEN 1 AND 1000) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'limit must be 1 to 1000', 'limit');
    END IF;
    RETURN QUERY
    SELECT k.namespace, k.key, k.value, k.version, k.expires_at, k.updated_at
    FROM queen._kv_scan(queen._tenant(p_tenant_id), p_namespace, p_prefix, p_after, p_limit, clock_timestamp()) k;
END $$;
COMMENT ON FUNCTION queen.kv_list_v1(text, text, text, integer, uuid) IS
'Lists up to p_limit keys (at most 1000) that begin with a literal prefix, in byte order. For the next page, pass the '
'last key as p_after.';

/*
 * Returns the response of POST /api/v1/resources/kv/list.
 *
 * Bounds:    1000 keys, and p_max_bytes plus one value.
 * Raises:    QN400 for an invalid namespace; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_kv_page_v1(
    p_namespace text,
    p_prefix text DEFAULT '',
    p_after text DEFAULT NULL,
    p_limit integer DEFAULT 100,
    p_keys_only boolean DEFAULT false,
    p_include_expired boolean DEFAULT false,
    p_max_bytes integer DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS jsonb
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_limits jsonb := queen._kv_limits(p_limits => NULL);
BEGIN
    IF queen._kv_namespace_error(p_namespace) IS NOT NULL THEN
        PERFORM queen._kv_reject('namespace', queen._kv_namespace_error(p_namespace), 'kv_bad_namespace');
    END IF;
    RETURN queen._kv_page(queen._tenant(p_tenant_id), p_namespace, p_prefix, p_after,
        queen._kv_page_size(p_limit, v_limits), p_keys_only, p_include_expired IS TRUE,
        greatest(coalesce(p_max_bytes, (v_limits -> 'readBytes')::integer), 1), clock_timestamp());
END $$;
COMMENT ON FUNCTION queen.get_kv_page_v1(text, text, text, integer, boolean, boolean, integer, uuid) IS
'Like kv_list_v1, but returns a JSON page that ends after p_max_bytes of values (by default 4 MiB).';

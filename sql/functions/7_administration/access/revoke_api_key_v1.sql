/*
 * Revokes an API key by name or id.
 *
 * Locks:     the key's row.
 * Isolation: READ COMMITTED.
 * Bounds:    one row.
 * Raises:    QN404 if no live key has the name or id; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.revoke_api_key_v1(
    p_name text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.api_key_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_out queen.api_key_row;
BEGIN
    PERFORM queen._require_read_committed();
    -- If one key's name equals another key's id, revoke only the key with that name.
    UPDATE queen.api_keys k SET revoked_at = clock_timestamp()
    WHERE k.id = (
        SELECT f.id FROM queen.api_keys f
        WHERE f.tenant_id = v_tenant AND f.revoked_at IS NULL AND (f.name = p_name OR f.id::text = lower(p_name))
        ORDER BY f.name = p_name DESC
        LIMIT 1) AND k.revoked_at IS NULL
    RETURNING k.id, k.tenant_id, k.name, k.role, k.created_at, k.last_used_at, k.revoked_at INTO r_out;
    IF NOT FOUND THEN
        PERFORM queen._raise('QN404', 'no key of this name is in use', 'p_name');
    END IF;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.revoke_api_key_v1(text, uuid) IS
'Revokes an API key by name or id. Servers stop accepting it within ten seconds.';

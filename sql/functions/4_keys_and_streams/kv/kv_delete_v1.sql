/*
 * Deletes a key.
 *
 * Locks:     the key's row. It comes first in the lock order, so call this before other Regent functions in a
 *            transaction.
 * Raises:    QN400 for an invalid argument; QN403 if the session may not act for the given tenant; 55P03 if the row
 *            stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.kv_delete_v1(
    p_namespace text,
    p_key text,
    p_expect bigint DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kv_result_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._kv_tenant(p_tenant_id, p_namespace, p_key);
BEGIN
    IF p_expect < 0 THEN
        PERFORM queen._raise('QN400', 'expect must be a version, or 0 for absent', 'expect');
    END IF;
    RETURN NEXT queen._kv_delete(v_tenant, p_namespace, p_key, p_expect, clock_timestamp());
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.kv_delete_v1(text, text, bigint, uuid) IS
'Deletes a key and returns its value. applied is false if the key is absent or does not have the version p_expect.';

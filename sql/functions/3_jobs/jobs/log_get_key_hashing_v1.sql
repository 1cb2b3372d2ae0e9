/*
 * Returns what a server needs to choose between the plain unique keys of an encrypted queue and their keyed hashes, which
 * begin with regent-hmac. held has those of p_keys that a job holds.
 *
 * secrets has the tenant's encrypted secrets for hashing, and declared the keys of the task's own schedules. plainRemain means that an
 * unfinished job may still have another plain key.
 *
 * Bounds:    the task's own schedules, and as _holds_key for p_keys and up to 40 other keys.
 * Raises:    QN400 unless p_keys is a list; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_get_key_hashing_v1(p_queue text, p_keys text[], p_tenant_id uuid) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    c_sample CONSTANT integer := 20;
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_declared text[];
BEGIN
    PERFORM queen._check_lengths('p_keys', queen._list_length(p_keys));
    -- The database computes these keys itself, from a definition, which is never encrypted.
    v_declared := array_remove(ARRAY(
        SELECT (
            SELECT s.headers ->> 'regent-unique-key' FROM queen.schedules s
            WHERE s.tenant_id = v_tenant AND s.queue = p_queue AND s.name = m ->> 'name')
        FROM queen.queue_definitions d, jsonb_path_query(d.definition, '$.schedules[*]') m
        WHERE d.tenant_id = v_tenant AND d.queue = p_queue), NULL);
    RETURN json_build_object(
        'secrets', (SELECT s.value FROM queen.system_state s WHERE s.key = 'unique_key_secrets/' || v_tenant),
        'declared', v_declared,
        'plainRemain', (
            -- The plain keys sort before or after those with the prefix, because ';' follows ':'. If the sample is full, others may be
            -- held.
            SELECT count(*) >= c_sample OR bool_or(queen._holds_key(v_tenant, p.reference)) IS TRUE
            FROM (
                (SELECT k.reference FROM queen.unique_keys k
                 WHERE k.tenant_id = v_tenant AND k.queue = p_queue AND k.key < 'regent-hmac:' AND k.key <> ALL (v_declared)
                 ORDER BY k.key LIMIT c_sample)
                UNION ALL
                (SELECT k.reference FROM queen.unique_keys k
                 WHERE k.tenant_id = v_tenant AND k.queue = p_queue AND k.key >= 'regent-hmac;' AND k.key <> ALL (v_declared)
                 ORDER BY k.key LIMIT c_sample)) p),
        'held', ARRAY(
            SELECT u.key FROM unnest(p_keys) u (key)
            WHERE (
                SELECT queen._holds_key(v_tenant, k.reference) FROM queen.unique_keys k
                WHERE k.tenant_id = v_tenant AND k.queue = p_queue AND k.key = u.key)));
END $$;
COMMENT ON FUNCTION queen.log_get_key_hashing_v1(text, text[], uuid) IS
'Tells a server in which form to store the unique keys of an encrypted queue.';

/*
 * Appends an envelope to a tenant's secrets for hashing unique keys, unless the list no longer has the p_known elements
 * that the caller has seen. Servers that start together thus agree on one secret. The list grows by one for each rotation.
 *
 * Locks:     the tenant's row of system_state.
 * Raises:    QN400 unless p_envelope is one; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_add_key_secret_v1(p_envelope text, p_known integer, p_tenant_id uuid) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    IF queen._is_envelope(p_envelope) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'p_envelope must be an envelope', 'p_envelope');
    END IF;
    INSERT INTO queen.system_state AS s (key, value)
    VALUES ('unique_key_secrets/' || queen._tenant(p_tenant_id), jsonb_build_array(p_envelope))
    ON CONFLICT (key) DO UPDATE SET value = s.value || excluded.value, updated_at = clock_timestamp()
    WHERE jsonb_array_length(s.value) = p_known;
END $$;
COMMENT ON FUNCTION queen.log_add_key_secret_v1(text, integer, uuid) IS
'Stores the encrypted secret with which servers hash the unique keys of encrypted queues.';

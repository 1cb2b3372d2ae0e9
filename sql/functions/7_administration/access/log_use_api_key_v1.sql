/*
 * Returns the active API key with the given SHA-256 hash, or no row.
 *
 * Locks:     the key's row, if last_used_at is updated.
 * Isolation: READ COMMITTED.
 * Bounds:    one index lookup, at most one row.
 */
CREATE OR REPLACE FUNCTION queen.log_use_api_key_v1(p_sha256 bytea) RETURNS SETOF queen.api_key_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._require_read_committed();
    IF current_setting('transaction_read_only') = 'off' THEN
        UPDATE queen.api_keys k SET last_used_at = clock_timestamp()
        WHERE k.sha256 = p_sha256 AND k.revoked_at IS NULL
          AND (k.last_used_at IS NULL OR k.last_used_at < clock_timestamp() - interval '1 minute');
    END IF;
    RETURN QUERY
    SELECT k.id, k.tenant_id, k.name, k.role, k.created_at, k.last_used_at, k.revoked_at
    FROM queen.api_keys k
    WHERE k.sha256 = p_sha256 AND k.revoked_at IS NULL;
END $$;
COMMENT ON FUNCTION queen.log_use_api_key_v1(bytea) IS
'Returns the active API key with the given SHA-256 hash, or no row. Updates last_used_at at most once a minute, '
'unless the transaction is read-only.';

/*
 * Returns the encrypted queues of all tenants. A server without a key reads this periodically, so that it knows
 * which queues it must not spool when the database is unavailable.
 *
 * Bounds:    one scan of the queues, and of encrypted_names.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_encrypted_queues_v1() RETURNS SETOF queen.encrypted_queue_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._require_whole_server();
    RETURN QUERY
    SELECT q.tenant_id, q.name FROM queen.queues q WHERE q.encryption_enabled AND q.deleted_at IS NULL
    UNION ALL
    SELECT n.tenant_id, n.queue FROM queen.encrypted_names n;
END $$;
COMMENT ON FUNCTION queen.log_encrypted_queues_v1() IS
'Returns the encrypted queues of all tenants. A server without an encryption key must not spool messages for them.';

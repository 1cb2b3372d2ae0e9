/*
 * Returns those of the given queues and partitions that are encrypted. A server asks before it sends plaintext.
 * p_or_formerly adds the partitions of queues that have been encrypted.
 *
 * Bounds:    two index lookups for each queue and partition.
 * Raises:    QN400 unless the arrays are lists; QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_find_encrypted_v1(p_queues text[], p_partition_ids uuid[], p_tenant_id uuid,
    p_or_formerly boolean DEFAULT false)
RETURNS SETOF queen.encrypted_target_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._check_lengths('p_queues', queen._list_length(p_queues)),
        queen._check_lengths('p_partition_ids', queen._list_length(p_partition_ids));
    RETURN QUERY
    SELECT u.name, NULL::uuid FROM unnest(p_queues) u (name)
    WHERE queen._is_encrypted(v_tenant, u.name)
    UNION ALL
    SELECT q.name COLLATE "default", u.id FROM unnest(p_partition_ids) u (id) CROSS JOIN LATERAL (
        SELECT x.name, x.tenant_id, x.encryption_enabled, x.was_encrypted FROM queen.queues x
        WHERE x.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = u.id) OFFSET 0) q
    WHERE (q.encryption_enabled OR (p_or_formerly AND q.was_encrypted)) AND q.tenant_id = v_tenant;
END $$;
COMMENT ON FUNCTION queen.log_find_encrypted_v1(text[], uuid[], uuid, boolean) IS
'Returns those of the given queues and partitions whose payloads a server must encrypt.';

/*
 * Purpose:     lock the one partition of a push if nobody holds it, so that _push_lane does not wait: true when that is done.
 *              A partition that is missing, held or of an encrypted queue is left to _push, which tells them apart.
 * Locks:       the partition, FOR NO KEY UPDATE SKIP LOCKED.
 * Isolation:   any: the row is read by the statements after it.
 * Volatility:  VOLATILE: locks.
 * Bounds:      one row.
 * Idempotency: yes.
 * Raises:      nothing.
 * Source:      design 3.2 rule 1, 3.3 (server bundles).
 */
CREATE OR REPLACE FUNCTION queen._lock_lane(p_queue text, p_partition text, p_tenant_id uuid) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM FROM queen.log_partitions p
    WHERE p.queue_id = (SELECT q.id FROM queen._plain_queue(p_queue, p_tenant_id) q) AND p.name BETWEEN p_partition AND p_partition
    ORDER BY p.name -- by the key, as in _resolve_lanes
    FOR NO KEY UPDATE SKIP LOCKED;
    RETURN FOUND;
END $$;
REVOKE ALL ON FUNCTION queen._lock_lane(text, text, uuid) FROM PUBLIC;

/*
 * Purpose:     the queue of a partition and the tenant that owns it; no tenant when the queue is deleted, no row when the partition
 *              is not there. It is inlined, and stays two probes by key whatever the statistics say: a join may become a pass over
 *              a table, and a condition on deleted_at one over the index of the queues that live.
 * Locks:       none.  Isolation: any.  Volatility: STABLE, or it would not be inlined.
 * Bounds:      two key probes, one where the tenant is not asked for.  Idempotency: reads only.  Raises: nothing.
 * Source:      E-5, design 5 (a delete hides at once), F191.
 */
CREATE OR REPLACE FUNCTION queen._owner(p_partition_id uuid) RETURNS TABLE (queue_id uuid, tenant_id uuid)
LANGUAGE sql STABLE AS $$
    SELECT p.queue_id, (SELECT CASE WHEN q.deleted_at IS NULL THEN q.tenant_id END FROM queen.queues q WHERE q.id = p.queue_id)
    FROM queen.log_partitions p
    WHERE p.id = p_partition_id
    OFFSET 0
$$;
REVOKE ALL ON FUNCTION queen._owner(uuid) FROM PUBLIC;

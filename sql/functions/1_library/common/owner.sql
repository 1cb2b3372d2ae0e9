/*
 * Returns the queue and tenant of a partition, or no row if it does not exist. tenant_id is NULL if the queue is
 * deleted. The function is inlined and always uses primary keys: a join might scan a table, and a WHERE condition on
 * deleted_at might scan the partial index of live queues.
 *
 * Bounds:    two index lookups, or one if tenant_id is not selected.
 */
CREATE OR REPLACE FUNCTION queen._owner(p_partition_id uuid)
RETURNS TABLE (queue_id uuid, tenant_id uuid, compacted boolean)
LANGUAGE sql STABLE AS $$
    SELECT p.queue_id,
        (SELECT CASE WHEN q.deleted_at IS NULL THEN q.tenant_id END FROM queen.queues q WHERE q.id = p.queue_id),
        p.removed_frames > 0
    FROM queen.log_partitions p
    WHERE p.id = p_partition_id
    OFFSET 0
$$;

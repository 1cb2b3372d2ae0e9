-- Returns the queue of a partition, and in records whether it records completions. records is NULL if the tenant may not complete
-- anything there, because the queue is deleted or is another tenant's; a NULL p_tenant_id matches any. One column tells both, so
-- that the queue is read once. A caller that already has the answer for one queue can pass it. The function is inlined.
CREATE OR REPLACE FUNCTION queen._completing_queue(
    p_tenant_id uuid,
    p_partition_id uuid,
    p_known_queue_id uuid DEFAULT NULL,
    p_known_records boolean DEFAULT NULL
) RETURNS TABLE (queue_id uuid, records boolean, compacted boolean)
LANGUAGE sql STABLE AS $$
    SELECT p.queue_id, CASE WHEN p.queue_id = p_known_queue_id THEN p_known_records ELSE (
            SELECT CASE WHEN q.tenant_id = coalesce(p_tenant_id, q.tenant_id) AND q.deleted_at IS NULL THEN q.records_completions END
            FROM queen.queues q WHERE q.id = p.queue_id) END,
        p.removed_frames > 0
    FROM queen.log_partitions p
    WHERE p.id = p_partition_id
    OFFSET 0
$$;

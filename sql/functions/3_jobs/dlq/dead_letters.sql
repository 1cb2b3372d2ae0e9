/*
 * Returns the dead letters of a tenant's live queues, or of one of them. The function is inlined.
 *
 * Bounds:    depends on the caller's filter; always supply one.
 */
CREATE OR REPLACE FUNCTION queen._dead_letters(p_tenant_id uuid, p_queue_id uuid DEFAULT NULL)
RETURNS SETOF queen.dead_letter_row
LANGUAGE sql STABLE AS $$
    SELECT d.id, d.transaction_id, d.partition_id, q.name, p.name, d.consumer_group, d.error, d.retry_count, d.payload,
           d.failed_at, d.message_id, d."offset"
    FROM queen.log_dlq d
    JOIN queen.log_partitions p ON p.id = d.partition_id
    JOIN queen.queues q ON q.id = p.queue_id
    WHERE q.tenant_id = p_tenant_id AND q.deleted_at IS NULL AND (p_queue_id IS NULL OR d.queue_id = p_queue_id)
$$;

-- Returns the id of a queue, by which its dead letters are indexed in the order of their failure. Returns NULL, so that
-- they are found by its name, if there is no such queue or if a partition narrows the search further.
CREATE OR REPLACE FUNCTION queen._dead_letter_queue(p_tenant_id uuid, p_queue text, p_partition text DEFAULT NULL)
RETURNS uuid
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT q.id FROM queen._named_queue(p_tenant_id, p_queue COLLATE "C") q WHERE p_partition IS NULL);
END $$;

-- Tells servers, through log_list_changes_v2, that cursors of these queues were moved back or deleted, or that a
-- back-off has ended early. A trigger does the same for changes to the queue row. p_partition_id is set if the change
-- concerns only that partition; see _changed_ranges. A transaction has one row for each queue.
CREATE OR REPLACE FUNCTION queen._record_queue_changes(p_queue_ids uuid[], p_partition_id uuid DEFAULT NULL) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.queue_changes AS c (tenant_id, queue, partition_id)
    SELECT DISTINCT q.tenant_id, q.name, p_partition_id FROM queen.queues q WHERE q.id = ANY (p_queue_ids)
    -- A second change that concerns any other partition widens the row to the whole queue.
    ON CONFLICT (xid, tenant_id, queue) DO UPDATE SET partition_id = NULL
    WHERE c.partition_id IS NOT NULL AND c.partition_id IS DISTINCT FROM excluded.partition_id;
END $$;

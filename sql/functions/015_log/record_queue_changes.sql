-- Tells servers, through log_list_changes_v2, that cursors of these queues were moved back or deleted, or that a
-- back-off has ended early. A trigger does the same for changes to the queue row.
CREATE OR REPLACE FUNCTION queen._record_queue_changes(p_queue_ids uuid[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.queue_changes (tenant_id, queue)
    SELECT q.tenant_id, q.name FROM queen.queues q WHERE q.id = ANY (p_queue_ids)
    ON CONFLICT DO NOTHING;
END $$;

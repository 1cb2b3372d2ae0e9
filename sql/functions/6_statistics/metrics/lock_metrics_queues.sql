/*
 * Locks queues before their metrics are written, so that the writer never waits for a queue deletion while it holds
 * metrics rows.
 *
 * Locks:     the queues in id order FOR KEY SHARE, which blocks only their removal.
 * Isolation: READ COMMITTED.
 * Bounds:    the given ids.
 */
CREATE OR REPLACE FUNCTION queen._lock_metrics_queues(p_queue_ids uuid[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM FROM queen.queues q WHERE q.id = ANY (p_queue_ids) ORDER BY q.id FOR KEY SHARE;
END $$;

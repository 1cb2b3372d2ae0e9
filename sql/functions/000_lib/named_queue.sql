/*
 * Purpose:     the queue of a name, with the options that calls of many names ask for; no row when there is none. It is inlined, and
 *              stays a probe for each name whatever the statistics say: a join may become a pass over all queues.
 * Locks:       none.  Isolation: any.  Volatility: STABLE, or it would not be inlined.
 * Bounds:      one key probe.  Idempotency: reads only.  Raises: nothing.
 * Source:      E-5, F191.
 */
CREATE OR REPLACE FUNCTION queen._named_queue(
    p_tenant_id uuid,
    p_queue text
) RETURNS TABLE (id uuid, dedup_window_seconds integer, encryption_enabled boolean, window_buffer integer, delayed_processing integer)
LANGUAGE sql STABLE AS $$
    SELECT q.id, q.dedup_window_seconds, q.encryption_enabled, q.window_buffer, q.delayed_processing
    FROM queen.queues q
    WHERE q.tenant_id = p_tenant_id AND q.name = p_queue AND q.deleted_at IS NULL
    OFFSET 0
$$;
REVOKE ALL ON FUNCTION queen._named_queue(uuid, text) FROM PUBLIC;

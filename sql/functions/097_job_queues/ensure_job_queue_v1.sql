/*
 * Creates the queue of a task unless it exists.
 *
 * Locks:     none if the queue exists; otherwise as _create_queue.
 * Isolation: any. Above READ COMMITTED, a lost race for the name raises 40001.
 * Bounds:    one index lookup if the queue exists.
 * Raises:    QN400 for an invalid name, and for an invalid definition if it is needed.
 */
CREATE OR REPLACE FUNCTION queen.ensure_job_queue_v1(
    p_queue text,
    p_definition jsonb DEFAULT '{}',
    p_tenant_id uuid DEFAULT NULL
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_queue queen.queues;
BEGIN
    PERFORM FROM queen.queues q WHERE q.tenant_id = v_tenant AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL;
    IF FOUND THEN
        RETURN false;
    END IF;
    r_queue := queen._create_queue(p_queue, v_tenant);
    IF r_queue.id IS NOT NULL THEN
        PERFORM queen._define_new_queue(r_queue, queen._parse_definition(p_definition), true);
    END IF;
    RETURN r_queue.id IS NOT NULL;
END $$;
COMMENT ON FUNCTION queen.ensure_job_queue_v1(text, jsonb, uuid) IS
'Creates a queue for jobs, with retries for three hours, crash protection and a day of retention, and returns true. An '
'existing queue is not changed. p_definition has any of ordered (false by default), retryLimit, retryBackoffMs, conflation, '
'and the limits maxConcurrency, rateLimit, partitionConcurrency and partitionRate. They apply to queue mode, or with '
'conflation to the group tasks.';

/*
 * Creates the queue of a task, or defines one that no other program uses. That must precede the first job, which may
 * have a priority, and whose partition would look like another program's. Any other queue only gets the task's group.
 *
 * Locks:     none if a task has defined the queue; otherwise as _create_queue, or the queue row FOR NO KEY UPDATE.
 * Isolation: any. Above READ COMMITTED, a lost race for the name raises 40001, and an unused queue only gets the group too.
 * Bounds:    one index lookup if a task has defined the queue; otherwise as _is_unclaimed.
 * Raises:    QN400 for an invalid name, and for an invalid definition if it is needed.
 */
CREATE OR REPLACE FUNCTION queen.ensure_job_queue_v1(
    p_queue text,
    p_definition jsonb DEFAULT '{}',
    p_tenant_id uuid DEFAULT NULL,
    p_change_limits boolean DEFAULT true
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_created boolean;
    r_queue queen.queues;
BEGIN
    PERFORM FROM queen.queues q
    WHERE q.tenant_id = v_tenant AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL
      AND q.records_completions;
    IF FOUND THEN
        RETURN false;
    END IF;
    r_queue := queen._create_queue(p_queue, v_tenant);
    v_created := r_queue.id IS NOT NULL;
    IF NOT v_created AND current_setting('transaction_isolation') = 'read committed' THEN
        SELECT q.* INTO r_queue FROM queen.queues q
        WHERE q.tenant_id = v_tenant AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL
          AND NOT q.records_completions AND queen._is_unclaimed(q)
        FOR NO KEY UPDATE;
    END IF;
    IF r_queue.id IS NOT NULL THEN
        PERFORM queen._first_definition(r_queue, queen._parse_definition(p_definition) - 'schedules'
            - CASE WHEN NOT p_change_limits THEN queen._definition_limits() ELSE '{}' END, true);
    ELSE
        PERFORM queen._share_queue(v_tenant, p_queue, p_definition -> 'conflation' = 'true');
    END IF;
    RETURN v_created;
END $$;
COMMENT ON FUNCTION queen.ensure_job_queue_v1(text, jsonb, uuid, boolean) IS
'Creates a queue for jobs, with retries for three hours, crash protection and a day of retention, and returns true. An '
'existing queue gets the options that nobody has set, unless a task has defined it or another program uses it. p_definition '
'has any of ordered (false by default), retryLimit, retryBackoffMs, retryBackoffMaxMs, conflation, and the limits maxConcurrency, rateLimit, '
'partitionConcurrency and partitionRate. They need p_change_limits, and apply to queue mode, or with conflation to the group tasks. '
'Its member jobs has the rules that enqueue_v2 applies: unique, needsUniqueKey, needsPartition, priority and expiresMs.';

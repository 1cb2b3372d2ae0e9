/*
 * Creates the queue of a task, or gives an existing one its first definition. That must precede the first job, which may
 * have a priority, or arrive as a push.
 *
 * Locks:     none if a task has defined the queue; otherwise as _create_queue, or the queue row FOR NO KEY UPDATE.
 * Isolation: any. Above READ COMMITTED, a lost race for the name raises 40001, and an existing queue only becomes a task.
 * Bounds:    one index lookup if a task has defined the queue; otherwise as _first_definition.
 * Raises:    QN400 for an invalid name, and for an invalid definition if it is needed; QN409 for a log, or as _leave_queue_mode.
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
      AND q.records_completions; -- a task has defined it
    IF FOUND THEN
        RETURN false;
    END IF;
    r_queue := queen._create_queue(p_queue, v_tenant);
    v_created := r_queue.id IS NOT NULL;
    IF NOT v_created THEN
        SELECT q.* INTO r_queue FROM queen.queues q
        WHERE q.tenant_id = v_tenant AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL AND NOT q.records_completions
        FOR NO KEY UPDATE;
        PERFORM queen._require_no_log(r_queue);
    END IF;
    IF r_queue.id IS NULL THEN
        PERFORM queen._decide_task(v_tenant, p_queue); -- it has been defined or deleted meanwhile
    ELSIF v_created OR current_setting('transaction_isolation') = 'read committed' THEN
        -- Only a worker's definition creates schedules. The last argument says that the task has the queue to itself.
        PERFORM queen._first_definition(r_queue, queen._parse_definition(p_definition) - 'schedules'
            - CASE WHEN NOT p_change_limits THEN queen._definition_limits() ELSE '{}' END, NOT queen._shares_log(r_queue));
    ELSIF r_queue.kind = 'undecided' THEN
        PERFORM queen._make_task(r_queue);
    END IF;
    RETURN v_created;
END $$;
COMMENT ON FUNCTION queen.ensure_job_queue_v1(text, jsonb, uuid, boolean) IS
'Creates a queue for jobs, with retries for three hours, crash protection and a day of retention, and returns true. An '
'existing queue gets the options that nobody has set, unless a task has defined it. The name of a log is refused. p_definition '
'has any of ordered (false by default), retryLimit, retryBackoffMs, retryBackoffMaxMs, conflation, '
'and the limits maxConcurrency, rateLimit, '
'partitionConcurrency and partitionRate. They need p_change_limits, and apply to queue mode, or with conflation to the group tasks. '
'Its member jobs has the rules that enqueue_v2 applies: unique, needsUniqueKey, needsPartition, priority and expiresMs.';

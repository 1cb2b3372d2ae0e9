/*
 * Takes a definition out of the ranking. If no other is active, the newest lapsed one returns.
 *
 * Locks:     the queue row FOR NO KEY UPDATE, its task_definitions, and then the group's limits if they change. Waits up to
 *            5 s for each.
 * Isolation: READ COMMITTED only.
 * Bounds:    one queue with its definitions. A new limit on concurrency also reads the group's cursors.
 * Raises:    QN404; QN409 if no other definition is left; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.retire_definition_v1(
    p_queue text,
    p_number integer,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_queue queen.queues := queen._find_queue(p_queue, queen._tenant(p_tenant_id));
BEGIN
    PERFORM queen._require_read_committed();
    SELECT q.* INTO r_queue FROM queen.queues q WHERE q.id = r_queue.id AND q.records_completions FOR NO KEY UPDATE;
    UPDATE queen.task_definitions t SET state = 'retired', retired_at = now()
    WHERE t.tenant_id = r_queue.tenant_id AND t.queue = r_queue.name AND t.number = p_number;
    IF NOT FOUND THEN
        PERFORM queen._raise('QN404', format('queue %s has no definition %s', to_json(p_queue), p_number), 'number');
    END IF;
    -- The next definition takes over, with its limits.
    UPDATE queen.task_definitions t SET state = 'active', may_change_limits = true
    WHERE t.tenant_id = r_queue.tenant_id AND t.queue = r_queue.name AND t.number = coalesce(
        (SELECT f.number FROM queen._definition_in_force(r_queue.tenant_id, r_queue.name) f),
        (SELECT max(x.number) FROM queen.task_definitions x
         WHERE x.tenant_id = r_queue.tenant_id AND x.queue = r_queue.name AND x.state = 'lapsed'));
    IF NOT FOUND THEN
        PERFORM queen._raise('QN409', format('queue %s has no other definition than %s; configure the queue instead',
            to_json(p_queue), p_number), 'number');
    END IF;
    PERFORM queen._enforce_definition(r_queue);
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN queen.list_definitions_v1(p_queue, p_tenant_id);
END $$;
COMMENT ON FUNCTION queen.retire_definition_v1(text, integer, uuid) IS
'Stops using a definition of a task at once, applies the next one with its limits, and returns the list of definitions. It '
'stays retired until it has had no worker for five minutes, or a worker that has started since has it while no other '
'definition has a worker.';

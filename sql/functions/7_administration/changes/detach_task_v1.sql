/*
 * Makes a task a log. A running worker would subscribe the group again and repeat every job, so none may be running.
 *
 * Locks:     the group's Kafka row, if it has one; the (tenant, group) advisory lock; the queue row FOR NO KEY UPDATE; the
 *            definition and its schedules; the group's advisory locks on the queue, its registration, and its cursors in
 *            partition id order. Waits up to 5 s for each.
 * Isolation: READ COMMITTED only.
 * Bounds:    the queue's partitions, timers, schedules, groups, cancellations and expiries; the tenant's workers.
 * Raises:    QN404; QN409 if the task has a worker; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.detach_task_v1(
    p_queue text,
    p_dry_run boolean DEFAULT false,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_group text := queen._group_or_default(p_group => NULL, p_queue => p_queue, p_tenant_id => v_tenant);
    r_queue queen.queues;
    v_result json;
BEGIN
    IF p_dry_run IS NOT TRUE THEN
        -- The deletion of the group needs these two locks, which come before that of the queue.
        PERFORM queen._kafka_lock_group(v_tenant, v_group), pg_advisory_xact_lock(queen._tenant_group_lock(v_tenant, v_group));
    END IF;
    r_queue := queen._lock_for_kind(p_queue, v_tenant, p_dry_run);
    v_result := queen._kind_change(r_queue, p_changes => r_queue.kind = 'task', p_dry_run => p_dry_run);
    PERFORM queen._raise('QN409', format('task %s has a running worker, %s; stop its workers and producers first',
        to_json(r_queue.name), to_json(w.name)), 'queue')
    FROM queen.workers w
    WHERE r_queue.kind = 'task' AND w.tenant_id = v_tenant AND w.reported_at > now() - queen._worker_timeout()
      AND w.definition_hashes ? r_queue.name;
    IF r_queue.kind = 'task' AND p_dry_run IS NOT TRUE THEN
        UPDATE queen.queues q SET kind = 'log', records_completions = false WHERE q.id = r_queue.id;
        DELETE FROM queen.queue_definitions d WHERE d.tenant_id = v_tenant AND d.queue = r_queue.name;
        PERFORM queen._apply_task_schedules(r_queue, p_schedules => NULL), queen._forget_expiries(r_queue.id);
        PERFORM queen.delete_consumer_group_v1(v_result ->> 'consumerGroup', r_queue.name,
            p_delete_metadata => true, p_tenant_id => v_tenant);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN v_result;
END $$;
COMMENT ON FUNCTION queen.detach_task_v1(text, boolean, uuid) IS
'Makes the queue of a task a log. Deletes the task''s definitions, the schedules that they declare, and its group with the '
'record of which jobs have run. Messages, timers, options and other groups stay. It is refused while the task has a worker. '
'Returns the same as adopt_task_v1.';

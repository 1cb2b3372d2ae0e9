/*
 * Records the definition of a starting worker, and applies the one that is then in force.
 *
 * Locks:     the queue row FOR NO KEY UPDATE; then as _rank_definition and _apply_definition. Waits up to 5 s for each.
 * Isolation: READ COMMITTED only.
 * Bounds:    one queue with its definitions. A new limit on concurrency also reads the group's cursors.
 * Raises:    QN400 with the member as detail; QN409 if the definition needs order and the queue stays unordered, if
 *            conflation changes, or as ensure_job_queue_v1, set_group_controls_v1 and _check_plain_schedules; 55P03; 40001 if the queue is
 *            being deleted.
 */
CREATE OR REPLACE FUNCTION queen.define_job_queue_v1(
    p_queue text,
    p_definition jsonb DEFAULT '{}',
    p_change_limits boolean DEFAULT true,
    p_tenant_id uuid DEFAULT NULL,
    p_reports boolean DEFAULT false
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_wanted jsonb := queen._parse_definition(p_definition);
    v_may_change_limits boolean := coalesce(p_change_limits, true);
    v_created boolean;
    r_queue queen.queues;
    v_applied jsonb;
    r_own queen.task_definitions;
    v_result jsonb;
    v_reason text;
BEGIN
    PERFORM queen._require_read_committed();
    v_created := queen.ensure_job_queue_v1(p_queue, v_wanted, p_tenant_id, v_may_change_limits);
    SELECT q.* INTO r_queue
    FROM queen.queues q
    WHERE q.tenant_id = queen._tenant(p_tenant_id) AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL
      AND q.records_completions -- a task has defined it
    FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        PERFORM queen._raise('40001', format('queue %s is being deleted and created at the same time', to_json(p_queue)));
    END IF;
    PERFORM queen._check_plain_schedules(r_queue, v_wanted -> 'schedules');
    PERFORM queen._check_unambiguous(r_queue.tenant_id, r_queue.name, s.name, s.cron, s.timezone)
    FROM jsonb_to_recordset(v_wanted -> 'schedules') s (name text, cron text, timezone text);
    SELECT d.definition INTO v_applied
    FROM queen.queue_definitions d
    WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name AND d.queue_id = r_queue.id;
    IF v_applied -> 'conflation' <> v_wanted -> 'conflation' THEN
        -- Each worker chooses its group, so old and new workers would both run every job, also the completed ones.
        PERFORM queen._raise('QN409', format('one_run_per cannot be added to or removed from the existing task %s, because its jobs '
            'would run twice; give the changed task a new name, and keep the old one until its jobs have ended '
            '(docs/jobs/deployments.md#renaming-or-removing-a-task)', to_json(r_queue.name)), 'conflation');
    END IF;
    r_own := queen._rank_definition(r_queue, v_wanted, v_may_change_limits, coalesce(p_reports, false));
    v_result := queen._enforce_definition(r_queue);

    PERFORM queen._raise('QN409', format('queue %s is unordered, but its task needs order; set the queue''s option '
        'ordered to true, or give the task another name', to_json(q.name)), 'ordered')
    FROM queen.queues q WHERE q.id = r_queue.id AND NOT q.ordered AND v_wanted -> 'ordered' = 'true' AND r_own.state = 'active';
    -- Warn if the queue does not follow this worker's definition.
    SELECT CASE
        WHEN r_own.state = 'retired' THEN format('has the options of definition %s, because an operator has retired this worker''s; '
            'that returns when no other definition has a worker', f.number)
        WHEN f.number <> r_own.number THEN format('has the options of definition %s of its task instead of this worker''s, until '
            'that has had no worker for five minutes or is retired', f.number)
        WHEN f.definition -> 'ordered' <> v_wanted -> 'ordered'
            THEN 'stays ordered until the earlier definitions of its task have had no worker for five '
            'minutes or are retired' END
    INTO v_reason FROM queen._definition_in_force(r_queue.tenant_id, r_queue.name) f;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN json_build_object('created', v_created, 'changed', v_result -> 'changed', 'warnings', v_result -> 'warnings'
        || CASE WHEN v_reason IS NULL THEN '[]' ELSE jsonb_build_array(format('queue %s %s', to_json(r_queue.name), v_reason)) END);
END $$;
COMMENT ON FUNCTION queen.define_job_queue_v1(text, jsonb, boolean, uuid, boolean) IS
'Works like ensure_job_queue_v1, and gives an existing queue the members that differ from its previous definition. While '
'workers report themselves, which p_reports says of the caller, the newest definition is applied instead of the last. It '
'changes the limits only with p_change_limits. Returns created, the '
'changed members, and warnings about those in which the queue differs. The member schedules lists the task''s periodic jobs, each '
'with name, cron, timezone, payload, partition, priority, headers, unique or uniqueKey, and expiresMs.';

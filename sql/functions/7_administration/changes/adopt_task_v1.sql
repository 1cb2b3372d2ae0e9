/*
 * Makes a queue a task. A task that shares the log of another program gets the queue to itself.
 *
 * Locks:     the queue row FOR NO KEY UPDATE; then the task's definition, controls and subscription. Waits up to 5 s
 *            for each.
 * Isolation: READ COMMITTED only.
 * Bounds:    the queue's partitions, or a sample if they are many; its timers, schedules and groups.
 * Raises:    QN404; QN409 during a seek or deletion of queue mode; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.adopt_task_v1(
    p_queue text,
    p_dry_run boolean DEFAULT false,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_queue queen.queues := queen._lock_for_kind(p_queue, queen._tenant(p_tenant_id), p_dry_run);
    v_result json := queen._kind_change(r_queue, r_queue.kind <> 'task' OR queen._shares_log(r_queue), p_dry_run);
    v_definition jsonb;
BEGIN
    PERFORM queen._require_no_reset(r_queue.id, '__QUEUE_MODE__');
    IF p_dry_run THEN
        NULL;
    ELSIF r_queue.kind <> 'task' THEN
        PERFORM queen._make_task(r_queue);
    ELSE
        -- It is a task already. created_queue lets the task decide about order and retention. If it has been defined
        -- (records_completions), apply its definition again as the owner.
        UPDATE queen.queue_definitions d SET created_queue = true
        WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name AND d.queue_id = r_queue.id AND NOT d.created_queue
        RETURNING d.definition INTO v_definition;
        IF FOUND AND r_queue.records_completions THEN
            PERFORM queen._first_definition(r_queue, v_definition, p_owns => true);
        END IF;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN v_result;
END $$;
COMMENT ON FUNCTION queen.adopt_task_v1(text, boolean, uuid) IS
'Makes a log the queue of a task with the same name. The messages that consumers without a group have not finished become '
'its jobs, as do all later ones. The task then fills the options that nobody has set, including order and retention. Returns '
'the previous kind, the numbers of unfinished jobs, timers and schedules, and the other groups. p_dry_run changes nothing.';

-- Returns the queue whose kind is about to change, which it locks FOR NO KEY UPDATE unless that is a dry run. Raises QN404.
CREATE OR REPLACE FUNCTION queen._lock_for_kind(p_queue text, p_tenant_id uuid, p_dry_run boolean) RETURNS queen.queues
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM FROM queen.queues q
    WHERE q.tenant_id = p_tenant_id AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL AND p_dry_run IS NOT TRUE
    FOR NO KEY UPDATE;
    PERFORM queen._move_all_arrivals((queen._find_queue(p_queue, p_tenant_id)).id);
    RETURN queen._find_queue(p_queue, p_tenant_id);
END $$;

/*
 * Describes what a change of a queue's kind affects.
 *
 * Bounds:    the queue's partitions, or a sample if they are many; its timers, schedules and groups.
 */
CREATE OR REPLACE FUNCTION queen._kind_change(r_queue queen.queues, p_changes boolean, p_dry_run boolean) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_group text := coalesce(queen._task_group(r_queue.id), '__QUEUE_MODE__');
    v_unfinished json := queen._preview_seek(r_queue.id, v_group, p_since => NULL, p_partition => NULL,
        p_offset => NULL); -- what a seek to the end would skip
BEGIN
    RETURN json_build_object(
        'queue', r_queue.name,
        'previousKind', r_queue.kind,
        'changed', p_changes,
        'dryRun', p_dry_run IS TRUE,
        'consumerGroup', v_group,
        'jobs', coalesce((v_unfinished ->> 'skipped')::bigint, 0),
        'approximate', v_unfinished -> 'partial' IS NOT NULL,
        'timers', queen.count_timers_v1(r_queue.name, p_prefix => NULL, p_tenant_id => r_queue.tenant_id),
        'schedules', (SELECT count(*) FROM queen.schedules s WHERE s.tenant_id = r_queue.tenant_id AND s.queue = r_queue.name),
        'otherGroups', ARRAY(
            SELECT DISTINCT m.consumer_group COLLATE "C" FROM queen.consumer_groups_metadata m
            WHERE m.queue_id = r_queue.id AND m.consumer_group <> v_group ORDER BY 1 LIMIT 100));
END $$;

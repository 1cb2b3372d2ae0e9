-- Returns the earliest start of a worker that may have replaced those of a definition.
CREATE OR REPLACE FUNCTION queen._successors_from(r_definition queen.task_definitions) RETURNS timestamptz
LANGUAGE sql STABLE AS $$
    SELECT greatest(r_definition.reported_since, r_definition.last_seen_at - interval '1 hour')
$$;

/*
 * Lets the definitions of the periodic tasks lapse that a worker's program no longer has, which ends their schedules.
 * r_worker has the tasks p_queues, and has been reporting for _lapse_period. Returns a warning for each task.
 *
 * The absence of workers is not enough, because their program may be down or scaled to zero while others run. r_worker
 * must have replaced the task's last worker: it shares another task with it, and has started later, but at most an hour
 * before that one's end. worker_tasks leaves out the tasks that other programs had at that time, or a mere restart of one
 * of those would meet these conditions.
 *
 * Locks:     the queue rows, SKIP LOCKED; then their definitions and schedules. If one is unavailable for 50 ms, it
 *            changes nothing, and the next report tries again.
 * Bounds:    the tenant's definitions; changes 20 queues.
 */
CREATE OR REPLACE FUNCTION queen._lapse_removed_tasks(r_worker queen.workers, p_queues text[]) RETURNS text[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_since timestamptz := now() - queen._lapse_period();
    v_timeout text;
    v_warnings text[];
    r_queue queen.queues;
BEGIN
    v_timeout := queen._limit_lock_wait('50ms');
    -- A loop, because each task is checked again under the lock of its queue.
    FOR r_queue IN
        SELECT q.* FROM queen.task_definitions t, LATERAL (
            SELECT * FROM queen.queues x WHERE x.tenant_id = t.tenant_id AND x.name = t.queue AND x.deleted_at IS NULL
            FOR NO KEY UPDATE SKIP LOCKED) q
        WHERE t.tenant_id = r_worker.tenant_id AND t.state = 'active' AND t.last_seen_at < v_since AND t.worker_tasks && p_queues
          AND t.queue <> ALL (p_queues) AND r_worker.started_at >= queen._successors_from(t)
          -- The task may have moved to another program, which has not run for long enough to let this definition lapse.
          AND NOT EXISTS (
              SELECT FROM queen.task_definitions o
              WHERE o.tenant_id = t.tenant_id AND o.queue = t.queue AND o.state = 'active' AND o.worker_tasks <> '{}'
                AND NOT o.worker_tasks && p_queues OFFSET 0)
        LIMIT 20
    LOOP
        CONTINUE WHEN EXISTS (
            SELECT FROM queen.task_definitions t WHERE t.tenant_id = r_queue.tenant_id AND t.queue = r_queue.name AND t.last_seen_at >= v_since);
        UPDATE queen.task_definitions t SET state = 'lapsed'
        WHERE t.tenant_id = r_queue.tenant_id AND t.queue = r_queue.name AND t.state <> 'lapsed';
        CONTINUE WHEN NOT FOUND;
        PERFORM queen._end_task_schedules(r_queue);
        v_warnings := v_warnings || format('queue %s: the schedule of its task has ended, because this worker has replaced the last one '
            'with that task; it returns when a worker has the task again', to_json(r_queue.name));
    END LOOP;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN v_warnings;
EXCEPTION WHEN lock_not_available THEN
    RETURN NULL; -- the rollback also restores lock_timeout
END $$;

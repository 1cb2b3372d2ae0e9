-- The group of a task is the only record of which jobs have run. These functions refuse the calls that would move it
-- without running a job.

-- Reports whether a group runs the jobs of a task. The function is inlined, and other names cost no lookup.
CREATE OR REPLACE FUNCTION queen._is_task_group(p_queue_id uuid, p_group text) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_group IN ('__QUEUE_MODE__', 'tasks') THEN (queen._task_group(p_queue_id) = p_group) IS TRUE ELSE false END
$$;

-- Returns why an operation is refused in a group, or NULL unless the group is that of a task.
CREATE OR REPLACE FUNCTION queen._task_group_refusal(p_queue_id uuid, p_group text, p_operation text) RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
    c_remedies CONSTANT text := 'to end jobs that wait, use regent job cancel, and to repeat completed ones, regent job rerun';
    v_name text;
BEGIN
    IF NOT queen._is_task_group(p_queue_id, p_group) THEN
        RETURN NULL;
    END IF;
    v_name := (SELECT q.name FROM queen.queues q WHERE q.id = p_queue_id);
    RETURN format('group %s runs the jobs of task %s, so ', to_json(p_group), to_json(v_name)) || CASE p_operation
        WHEN 'delete' THEN format('deleting it would run the completed ones again; %s. To make the queue a log, use regent task detach',
            c_remedies)
        WHEN 'seek' THEN 'it cannot be moved; ' || c_remedies
        WHEN 'autoAck' THEN 'autoAck would complete jobs that have not run; pop with a lease, or with another consumer group'
        WHEN 'refuseJobs' THEN 'a handler of events would complete jobs that have not run; give the handler a consumer group of its own'
        WHEN 'kafka' THEN 'Kafka clients cannot use it; use another group' END;
END $$;

-- Raises QN409 with _task_group_refusal.
CREATE OR REPLACE FUNCTION queen._refuse_in_task_group(p_queue_id uuid, p_group text, p_operation text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_refusal text := queen._task_group_refusal(p_queue_id, p_group, p_operation);
BEGIN
    IF v_refusal IS NOT NULL THEN
        PERFORM queen._raise('QN409', v_refusal, 'consumerGroup');
    END IF;
END $$;

-- Reports whether a cursor belongs to the group of a task.
CREATE OR REPLACE FUNCTION queen._runs_jobs(r_cursor queen.log_consumers) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM queen._owner(r_cursor.partition_id) o WHERE queen._is_task_group(o.queue_id, r_cursor.consumer_group));
END $$;

-- Returns the group of a task's workers according to its definition, which can be NULL. The member conflation stands for the
-- option one_run_per. Such a task needs the named group "tasks", because queue mode cannot conflate.
CREATE OR REPLACE FUNCTION queen._definition_group(p_definition jsonb) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_definition -> 'conflation' = 'true' THEN 'tasks' ELSE '__QUEUE_MODE__' END
$$;

/*
 * Returns the group that runs the jobs of a queue, or NULL if the queue is no task. A task that has jobs but no definition yet is
 * run by queue mode.
 *
 * The result differs from _definition_group in one state, which only a database from release 8 or earlier can have: the definition
 * has one_run_per, but the group "tasks" has no subscription. Release 8 deleted that subscription if a consumer popped without a
 * group before any worker had popped with "tasks". That consumer has run the jobs since, so the result is queue mode until a pop
 * subscribes "tasks" again. Later releases refuse the first pop without a group instead (_register_unless_busy).
 */
CREATE OR REPLACE FUNCTION queen._task_group(p_queue_id uuid) RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_group text := (
        SELECT queen._definition_group((
            SELECT d.definition FROM queen.queue_definitions d WHERE d.tenant_id = q.tenant_id AND d.queue = q.name AND d.queue_id = q.id))
        FROM queen.queues q WHERE q.id = p_queue_id AND q.kind = 'task');
BEGIN
    -- The id is NULL if the group has no subscription, which is the state from release 8.
    RETURN CASE WHEN v_group = 'tasks' AND (queen._stored_subscription(p_queue_id, v_group)).id IS NULL
        THEN '__QUEUE_MODE__' ELSE v_group END;
END $$;

-- Returns the group that a call names, or else that of the queue's task, or else queue mode.
CREATE OR REPLACE FUNCTION queen._group_or_default(p_group text, p_queue text, p_tenant_id uuid) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce(p_group, (SELECT queen._task_group(q.id) FROM queen._named_queue(queen._tenant(p_tenant_id), p_queue) q),
        '__QUEUE_MODE__');
END $$;

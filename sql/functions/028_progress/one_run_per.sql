-- A task with one_run_per has the conflating group tasks, and a partition for each key. Unlike a plain conflating group, it
-- promises that a job is replaced only by a newer request with the same key. Besides pops, request_order.sql,
-- 080_dlq/replay_order.sql and 095_jobs/outdated_keys.sql keep that promise.

CREATE OR REPLACE FUNCTION queen._has_one_run_per(p_tenant_id uuid, p_queue text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM queen.queue_definitions d
        WHERE d.tenant_id = p_tenant_id AND d.queue = p_queue AND d.expires_at IS NULL AND d.definition -> 'conflation' = 'true');
END $$;

-- Reports whether a conflating group must receive every message of a partition, because they are jobs without a key.
CREATE OR REPLACE FUNCTION queen._runs_every_job(p_queue_id uuid, p_group text, p_partition text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_group <> 'tasks' OR NOT queen._is_default_or_spread(p_partition) THEN
        RETURN false;
    END IF;
    RETURN (SELECT queen._has_one_run_per(q.tenant_id, q.name) FROM queen.queues q WHERE q.id = p_queue_id);
END $$;

/*
 * Returns the batch of a conflating pop. If it has a job that replaces a failing or deleted one, the attempts begin again.
 *
 * Locks:     the caller holds the cursor.
 */
CREATE OR REPLACE FUNCTION queen._restart_attempts(r_pop queen._pop_request, r_batch queen._batch) RETURNS queen._batch
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tid tid;
BEGIN
    UPDATE queen.log_consumers c SET batch_retry_count = 0
    WHERE c.ctid = r_batch.cursor_tid AND r_pop.consumer_group = 'tasks'
      AND (c.batch_retry_count > 0 AND c.failed_offset < r_batch.last_offset OR c.attempt_end < r_batch.log_start)
      AND (SELECT queen._has_one_run_per(q.tenant_id, q.name) FROM queen.queues q WHERE q.id = r_pop.queue_id)
    RETURNING c.ctid INTO v_tid;
    IF FOUND THEN
        r_batch.cursor_tid := v_tid;
        r_batch.attempt_count := 0;
    END IF;
    RETURN r_batch;
END $$;

/*
 * Prepares for the first pop without a group, which is how workers in other languages take the jobs of any other task. If
 * the task's own group has never had a worker, it is unsubscribed until it has one. Queue mode then decides when a job has
 * ended, frees its unique key and lets retention delete it.
 *
 * Locks:     the subscription.
 * Bounds:    the queue's partitions, if the task's group has never popped.
 */
CREATE OR REPLACE FUNCTION queen._admit_queue_mode(p_queue_id uuid, p_queue text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RAISE WARNING 'queue % belongs to a task with one_run_per, but a pop without a group receives every job', to_json(p_queue)
        USING HINT = 'Pop and acknowledge with the consumer group tasks.';
    IF EXISTS (SELECT FROM queen.group_activity a WHERE a.queue_id = p_queue_id AND a.consumer_group = 'tasks' AND a.popped_at IS NOT NULL) THEN
        RETURN;
    END IF;
    DELETE FROM queen.consumer_groups_metadata m
    WHERE m.queue_id = p_queue_id AND m.consumer_group = 'tasks' AND NOT EXISTS (
        SELECT FROM queen.log_partitions p
        WHERE p.queue_id = p_queue_id AND (SELECT true FROM queen.log_consumers c WHERE c.partition_id = p.id AND c.consumer_group = 'tasks'));
END $$;

-- A task with one_run_per has a conflating group named "tasks", and a partition for each key. Unlike a plain conflating group, it
-- promises that a job is replaced only by a newer request with the same key. Besides pops, request_order.sql,
-- 3_jobs/dlq/replay_order.sql and 3_jobs/jobs/outdated_keys.sql keep that promise.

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
      AND ((c.batch_retry_count > 0 AND c.failed_offset < r_batch.last_offset) -- an earlier job has failed
          OR c.attempt_end < r_batch.log_start) -- retention has deleted the job that was tried
      AND (SELECT queen._has_one_run_per(q.tenant_id, q.name) FROM queen.queues q WHERE q.id = r_pop.queue_id)
    RETURNING c.ctid INTO v_tid;
    IF FOUND THEN
        r_batch.cursor_tid := v_tid;
        r_batch.attempt_count := 0;
    END IF;
    RETURN r_batch;
END $$;

-- Leaves an event of a task for the statistics refresh, which ignores it if the queue has no task.
CREATE OR REPLACE FUNCTION queen._record_task_event(p_queue_id uuid, p_event text, p_jobs bigint DEFAULT 0) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    INSERT INTO queen.ended_attempts (ended_at, nonce, outcomes, queue_id, event, jobs)
    VALUES (clock_timestamp(), queen._draw_nonce(), '{}', p_queue_id, p_event, p_jobs);
END $$;

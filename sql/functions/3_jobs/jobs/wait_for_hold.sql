-- Returns the hold that keeps a job from starting for longer than its own delay does, or NULL fields.
CREATE OR REPLACE FUNCTION queen._wait_for_hold(j queen.job_row_v2, p_queue_id uuid, p_group text, p_now timestamptz)
RETURNS queen.job_wait_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_task_until timestamptz := queen._group_held_until(p_queue_id, p_group);
    v_until timestamptz := greatest(v_task_until, queen._partition_held_until(j.partition_id, p_group));
BEGIN
    RETURN CASE WHEN v_until > greatest(p_now, j.run_at) THEN queen._job_wait('hold',
        format('A job has put its %s on hold until %%s.', CASE v_until WHEN v_task_until THEN 'task' ELSE 'key' END), v_until) END;
END $$;

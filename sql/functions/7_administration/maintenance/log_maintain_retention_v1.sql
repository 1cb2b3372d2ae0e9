/*
 * The phase of run_maintenance_v1 that deletes old messages, and then idle partitions and groups, metrics and traces.
 * It claims the task retention in the name of p_holder.
 *
 * Isolation: READ COMMITTED; commits after each step.
 * Bounds:    p_max_steps steps of each kind, and for each partition that is due.
 */
CREATE OR REPLACE PROCEDURE queen.log_maintain_retention_v1(p_max_steps integer, p_trace_days integer, p_holder text)
LANGUAGE plpgsql AS $$
DECLARE
    v_fence bigint;
    v_call text;
    v_done boolean;
BEGIN
    -- The claim allows one retention run at a time across servers and sessions. It expires if this session dies.
    PERFORM queen.log_register_task_v1('retention', 5000, p_keep => true);
    SELECT c.fence INTO v_fence FROM queen.log_claim_task_v1('retention', p_holder, p_force => true) c;
    COMMIT;
    IF v_fence IS NULL THEN
        RAISE NOTICE 'retention is running elsewhere, or paused: see queen.maintenance_leases';
        RETURN;
    END IF;
    CALL queen.log_maintain_messages_v1(p_max_steps, v_fence);
    FOREACH v_call IN ARRAY ARRAY['log_cleanup_partitions_step_v1(p_resume => true)', 'log_forget_groups_step_v1()',
        'log_purge_metrics_step_v1()', 'log_purge_traces_step_v1($1)'] LOOP
        FOR v_step IN 1 .. p_max_steps LOOP
            BEGIN
                EXECUTE pg_catalog.format('SELECT s.done FROM queen.%s s', v_call) INTO v_done USING p_trace_days;
            EXCEPTION WHEN disk_full THEN
                RAISE WARNING 'the disk is full: %', sqlerrm;
                v_done := true;
            END;
            COMMIT;
            EXIT WHEN v_done;
        END LOOP;
    END LOOP;
    PERFORM queen.log_repair_searches_step_v1(150); -- a server checks 1,500 once a minute
    COMMIT;
    PERFORM queen.log_release_task_v1('retention', v_fence, p_succeeded => true);
    COMMIT;
END $$;
COMMENT ON PROCEDURE queen.log_maintain_retention_v1(integer, integer, text) IS
'Claims and runs retention, for run_maintenance_v1.';

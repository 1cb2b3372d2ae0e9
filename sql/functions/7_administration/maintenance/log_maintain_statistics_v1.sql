/*
 * The phase of run_maintenance_v1 that counts and measures the queues. It claims both tasks in the name of p_holder,
 * and skips one that is running elsewhere or paused.
 *
 * Isolation: READ COMMITTED; commits after each step.
 * Bounds:    the queues that are due for a count, and every ten minutes the segment rows of those that have changed.
 */
CREATE OR REPLACE PROCEDURE queen.log_maintain_statistics_v1(p_holder text)
LANGUAGE plpgsql AS $$
DECLARE
    v_fence bigint;
    v_succeeded boolean;
BEGIN
    PERFORM queen.log_register_task_v1('stats_refresh', 10000, p_keep => true),
        queen.log_register_task_v1('retained_bytes', 600000, p_keep => true);
    -- Statistics are refreshed on every call. Sizes are measured only when due, because that reads segment rows.
    SELECT c.fence INTO v_fence FROM queen.log_claim_task_v1('stats_refresh', p_holder, p_force => true) c;
    COMMIT;
    IF v_fence IS NOT NULL THEN
        BEGIN
            PERFORM queen.log_refresh_all_stats_v1(p_due_only => true);
            v_succeeded := true;
        EXCEPTION WHEN OTHERS THEN
            v_succeeded := false;
            RAISE WARNING 'counting queues failed: %', sqlerrm; -- continue with the other tasks
        END;
        PERFORM queen.log_release_task_v1('stats_refresh', v_fence, v_succeeded);
        COMMIT;
    END IF;
    SELECT c.fence INTO v_fence FROM queen.log_claim_task_v1('retained_bytes', p_holder) c;
    COMMIT;
    IF v_fence IS NOT NULL THEN
        BEGIN
            PERFORM queen.log_refresh_retained_bytes_v1(p_changed_only => true);
            v_succeeded := true;
        EXCEPTION WHEN OTHERS THEN
            v_succeeded := false;
            RAISE WARNING 'measuring queues failed: %', sqlerrm; -- continue with the other tasks
        END;
        PERFORM queen.log_release_task_v1('retained_bytes', v_fence, v_succeeded);
        COMMIT;
    END IF;
END $$;
COMMENT ON PROCEDURE queen.log_maintain_statistics_v1(text) IS
'Refreshes the statistics and the sizes of queues, for run_maintenance_v1.';

/*
 * The phase of run_maintenance_v1 that repairs the watermarks of retention (each partition's oldest_live_at and
 * oldest_txn_at) once a day. It claims that task in the name of p_holder.
 *
 * Isolation: READ COMMITTED; commits after each step.
 * Bounds:    all partitions, because it stores no position to continue from.
 */
CREATE OR REPLACE PROCEDURE queen.log_maintain_watermarks_v1(p_holder text)
LANGUAGE plpgsql AS $$
DECLARE
    v_fence bigint;
    r_walk queen.walk_row;
BEGIN
    PERFORM queen.log_register_task_v1('retention_watermark', 86400000, p_keep => true);
    SELECT c.fence INTO v_fence FROM queen.log_claim_task_v1('retention_watermark', p_holder) c;
    COMMIT;
    IF v_fence IS NOT NULL THEN
        LOOP
            BEGIN
                SELECT s.* INTO r_walk FROM queen.log_walk_watermarks_step_v1(r_walk.last_id) s;
            EXCEPTION WHEN OTHERS THEN
                RAISE WARNING 'checking retention watermarks failed: %', sqlerrm; -- continue with the other tasks
                r_walk.done := true;
            END;
            COMMIT;
            EXIT WHEN r_walk.done;
            EXIT WHEN NOT queen.log_renew_task_v1('retention_watermark', v_fence);
            COMMIT;
        END LOOP;
        PERFORM queen.log_release_task_v1('retention_watermark', v_fence, r_walk.done);
        COMMIT;
    END IF;
END $$;
COMMENT ON PROCEDURE queen.log_maintain_watermarks_v1(text) IS
'Checks the retention watermarks of all partitions if that is due, for run_maintenance_v1.';

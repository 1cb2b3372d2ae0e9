/*
 * The phase of run_maintenance_v1 that repeats the steps which need neither arguments nor a claim.
 *
 * Isolation: READ COMMITTED; commits after each step.
 * Bounds:    p_max_steps steps of each kind.
 */
CREATE OR REPLACE PROCEDURE queen.log_maintain_tables_v1(p_max_steps integer)
LANGUAGE plpgsql AS $$
DECLARE
    v_function text;
    v_done boolean;
BEGIN
    FOREACH v_function IN ARRAY ARRAY[
        'log_check_jobs_step_v1', 'log_settle_heads_step_v1', 'log_fold_partition_events_step_v1',
        'log_purge_dead_letters_step_v1', 'log_expire_kv_step_v1', 'log_refresh_kv_usage_step_v1',
        'log_index_times_step_v1', 'log_reclaim_step_v1', 'log_expire_stream_state_step_v1',
        'log_advance_compaction_step_v1'
    ] LOOP
        FOR v_step IN 1 .. p_max_steps LOOP
            BEGIN
                -- Dynamic SQL, because these steps differ only in their names.
                EXECUTE pg_catalog.format('SELECT s.done FROM queen.%I() s', v_function) INTO v_done;
            EXCEPTION WHEN SQLSTATE 'QN503' OR disk_full THEN
                RAISE WARNING '%', sqlerrm; -- a reset has failed or the disk is full; continue with the other tasks
                v_done := true;
            END;
            COMMIT;
            EXIT WHEN v_done;
        END LOOP;
    END LOOP;
END $$;
COMMENT ON PROCEDURE queen.log_maintain_tables_v1(integer) IS
'Runs the maintenance steps that need neither arguments nor a claim, for run_maintenance_v1.';

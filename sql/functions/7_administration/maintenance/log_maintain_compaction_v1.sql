/*
 * The phase of run_maintenance_v1 that compacts the partitions that are due.
 *
 * Isolation: READ COMMITTED; commits after each step.
 * Bounds:    10,000 partitions, and p_max_steps steps for each in each of two passes.
 */
CREATE OR REPLACE PROCEDURE queen.log_maintain_compaction_v1(p_max_steps integer)
LANGUAGE plpgsql AS $$
DECLARE
    v_ids uuid[];
    v_id uuid;
    v_locked uuid[];
    v_wait boolean;
    v_done boolean;
BEGIN
    -- The first pass waits for no lock. The second returns to the locked partitions, until a wait fails.
    v_ids := ARRAY(SELECT d.partition_id FROM queen.log_compact_due_v1(10000) d);
    <<compaction>>
    FOREACH v_wait IN ARRAY ARRAY[false, true] LOOP
        FOREACH v_id IN ARRAY v_ids LOOP
            FOR v_step IN 1 .. p_max_steps LOOP
                -- A locked or corrupt partition must not stop other partitions or retention.
                BEGIN
                    SELECT s.done INTO v_done FROM queen.log_compact_step_v1(v_id, p_wait => v_wait) s;
                EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
                    EXIT compaction WHEN v_wait;
                    v_locked := pg_catalog.array_append(v_locked, v_id);
                    v_done := true;
                WHEN OTHERS THEN
                    RAISE WARNING 'compaction of partition % failed: %', v_id, sqlerrm;
                    v_done := true;
                END;
                COMMIT;
                EXIT WHEN v_done;
            END LOOP;
        END LOOP;
        v_ids := ARRAY(SELECT i FROM pg_catalog.unnest(v_locked) i ORDER BY pg_catalog.random());
    END LOOP;
END $$;
COMMENT ON PROCEDURE queen.log_maintain_compaction_v1(integer) IS
'Compacts the partitions that are due, for run_maintenance_v1.';

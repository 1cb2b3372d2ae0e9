/*
 * The part of log_maintain_retention_v1 that deletes messages and deduplication entries, in the three phases of
 * log_retention_due_v1. p_fence is the caller's claim of the task retention. It stops if that claim is lost.
 *
 * ../retention/README.md describes the phases and the states of a step. All steps use the time of the listing, r_due[1].at.
 *
 * Isolation: READ COMMITTED; commits after each step.
 * Bounds:    100,000 partitions in each phase, and p_max_steps steps for each.
 */
CREATE OR REPLACE PROCEDURE queen.log_maintain_messages_v1(p_max_steps integer, p_fence bigint)
LANGUAGE plpgsql AS $$
DECLARE
    r_due queen.retention_due_row[];
    r_batch record;
    r_left_of_batch queen.sweep_row[];
    r_left queen.sweep_row[]; -- the partitions that their batch has not finished
    r_step queen.sweep_row;
    v_state text;
    v_wait boolean := true;
BEGIN
    r_due := ARRAY(SELECT d FROM queen.log_retention_due_v1(100000, p_resume => true) d);
    FOR v_phase IN 1 .. 3 LOOP
        -- One call finishes most partitions, 50 of a queue at a time.
        FOR r_batch IN
            SELECT d.queue_id, pg_catalog.array_agg(d.partition_id) AS ids
            FROM (
                SELECT u.*, pg_catalog.row_number() OVER (PARTITION BY u.queue_id ORDER BY u.ordinality) AS place
                FROM pg_catalog.unnest(r_due) WITH ORDINALITY u WHERE u.phase = v_phase AND p_max_steps > 0
            ) d
            GROUP BY d.queue_id, (d.place - 1) / 50
            ORDER BY pg_catalog.min(d.ordinality)
        LOOP
            BEGIN
                r_left_of_batch := ARRAY(
                    SELECT s FROM queen.log_sweep_many_step_v1(v_phase, r_batch.queue_id, r_batch.ids, p_now => r_due[1].at) s
                    WHERE s.state <> 'done');
            EXCEPTION WHEN OTHERS THEN
                -- One by one, a partition that fails does not affect the others.
                r_left_of_batch := ARRAY(
                    SELECT ROW(v_phase, i, 0, 0, 'more', false)::queen.sweep_row -- phase, partition_id, segments, frames, state, unrecorded
                    FROM pg_catalog.unnest(r_batch.ids) i);
            END;
            r_left := pg_catalog.array_cat(r_left, r_left_of_batch);
            IF NOT queen.log_renew_task_v1('retention', p_fence) THEN
                RETURN;
            END IF;
            COMMIT;
        END LOOP;
        -- The others get steps of their own. Locked ones wait for the last phase, and the busy ones come first among
        -- them. After one wait has failed, no step waits.
        FOR r_step IN
            SELECT l.* FROM pg_catalog.unnest(r_left) l
            WHERE CASE l.state WHEN 'more' THEN l.phase ELSE 3 END = v_phase
            ORDER BY l.state <> 'more', l.state <> 'busy', pg_catalog.random()
        LOOP
            CONTINUE WHEN r_step.state <> 'more' AND NOT v_wait;
            FOR v_step IN 1 .. p_max_steps LOOP
                BEGIN
                    SELECT s.state INTO v_state
                    FROM queen.log_sweep_step_v1(r_step.phase, r_step.partition_id, v_wait, p_now => r_due[1].at) s;
                EXCEPTION WHEN OTHERS THEN
                    -- Continue with the other partitions; the next call retries this one.
                    RAISE WARNING 'retention of partition % of queue % failed: %', r_step.partition_id,
                        (SELECT d.queue FROM pg_catalog.unnest(r_due) d WHERE d.partition_id = r_step.partition_id LIMIT 1),
                        sqlerrm;
                    v_state := 'done';
                END;
                COMMIT;
                v_wait := v_wait AND v_state NOT IN ('busy', 'held');
                EXIT WHEN v_state NOT IN ('more', 'caught_up');
            END LOOP;
            IF NOT queen.log_renew_task_v1('retention', p_fence) THEN
                RETURN;
            END IF;
            COMMIT;
        END LOOP;
    END LOOP;
END $$;
COMMENT ON PROCEDURE queen.log_maintain_messages_v1(integer, bigint) IS
'Applies retention to the partitions that are due, for run_maintenance_v1.';

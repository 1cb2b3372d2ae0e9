/*
 * The phase of run_maintenance_v1 that stores what is due: arrivals, timers and schedules, and the messages of feeds.
 * It first sets a clock mark. That and the arrivals get one step even if p_max_steps is 0.
 *
 * Isolation: READ COMMITTED; commits after each step.
 * Bounds:    p_max_steps steps of each kind, and of each feed.
 */
CREATE OR REPLACE PROCEDURE queen.log_maintain_deliveries_v1(p_max_steps integer)
LANGUAGE plpgsql AS $$
DECLARE
    v_function text;
    v_done boolean;
    r_feed queen.feed_row;
    v_warnings text[];
    v_warning text;
BEGIN
    -- 1. The clock mark and the arrivals.
    FOREACH v_function IN ARRAY ARRAY['log_mark_clock_v1', 'log_move_arrivals_step_v1'] LOOP
        FOR v_step IN 1 .. greatest(p_max_steps, 1) LOOP
            BEGIN
                EXECUTE pg_catalog.format('SELECT s.done FROM queen.%I() s', v_function) INTO v_done;
            EXCEPTION WHEN disk_full THEN
                RAISE WARNING 'the disk is full: %', sqlerrm; -- continue, because retention may make room
                v_done := true;
            END;
            COMMIT;
            EXIT WHEN v_done;
        END LOOP;
    END LOOP;
    -- 2. The timers. The same step first turns the schedules that are due into timers.
    FOR v_step IN 1 .. p_max_steps LOOP
        BEGIN
            SELECT pg_catalog.bool_or(s.more) IS NOT TRUE INTO v_done FROM queen.log_fire_timers_step_v1() s;
        EXCEPTION WHEN disk_full THEN
            RAISE WARNING 'the disk is full: %', sqlerrm; -- continue, because retention may make room
            v_done := true;
        END;
        COMMIT;
        EXIT WHEN v_done;
    END LOOP;
    -- 3. The feeds, each of which copies one queue to another.
    FOR r_feed IN SELECT f.* FROM queen.log_list_feeds_v1() f LOOP
        FOR v_step IN 1 .. p_max_steps LOOP
            BEGIN
                SELECT s.done, s.warnings INTO v_done, v_warnings FROM queen.log_feed_step_v1(r_feed.queue_id) s;
            EXCEPTION WHEN OTHERS THEN
                v_done := true; -- continue with the other tasks
                v_warnings := ARRAY[sqlerrm];
            END;
            FOREACH v_warning IN ARRAY v_warnings LOOP
                RAISE WARNING 'feed of queue %: %', r_feed.queue, v_warning;
            END LOOP;
            COMMIT;
            EXIT WHEN v_done;
        END LOOP;
    END LOOP;
END $$;
COMMENT ON PROCEDURE queen.log_maintain_deliveries_v1(integer) IS
'Moves arrivals into the log, fires timers and runs feeds, for run_maintenance_v1.';

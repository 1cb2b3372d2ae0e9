-- The number of attempts and the delay between them are arguments of the firing step.
BEGIN;
DO $$
DECLARE
    v_delay interval;
    v_before timestamptz;
BEGIN
    PERFORM queen.schedule_v1('q', '1', now()), queen.configure_queue_v1('q');
    UPDATE queen.queues SET encryption_enabled = true WHERE name = 'q'; -- as if the timer had committed during the change
    FOREACH v_delay IN ARRAY '{1 hour, 2 hours, 3 hours}'::interval[] LOOP
        v_before := clock_timestamp();
        PERFORM queen.log_fire_timers_step_v1(10, 4, 3600000, 10800000);
        ASSERT (SELECT fire_at - v_delay BETWEEN v_before AND clock_timestamp() FROM queen.log_timers), v_delay;
        UPDATE queen.log_timers SET fire_at = now();
    END LOOP;
    ASSERT (SELECT dead_letters = 1 FROM queen.log_fire_timers_step_v1(10, 4, 3600000, 10800000));
END $$;
ROLLBACK;

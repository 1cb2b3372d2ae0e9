-- Recomputes the next time of the schedules that were set or advanced while the clock was ahead. They would otherwise
-- wait until the clock has caught up.
CREATE OR REPLACE FUNCTION queen._repair_schedule_times(p_now timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_schedule record;
    v_next timestamptz;
BEGIN
    -- A loop, so that a schedule with an unknown zone does not stop the repair.
    FOR r_schedule IN
        SELECT s.tenant_id, s.queue, s.name, s.rule FROM queen.schedules s
        WHERE greatest(s.updated_at, s.last_fired_at, s.last_missed_at) > p_now
        FOR UPDATE SKIP LOCKED
    LOOP
        BEGIN
            v_next := queen._next_time(r_schedule.rule, p_now);
        EXCEPTION WHEN data_exception THEN
            v_next := date_trunc('second', p_now, 'UTC');
        END;
        -- fire_at is NULL while a schedule is paused, and stays so.
        UPDATE queen.schedules s
        SET next_at = v_next, fire_at = CASE WHEN s.fire_at IS NOT NULL THEN v_next END,
            created_at = least(s.created_at, p_now), updated_at = least(s.updated_at, p_now),
            last_fired_at = CASE WHEN s.last_fired_at > p_now THEN p_now ELSE s.last_fired_at END,
            last_missed_at = CASE WHEN s.last_missed_at > p_now THEN p_now ELSE s.last_missed_at END
        WHERE s.tenant_id = r_schedule.tenant_id AND s.queue = r_schedule.queue AND s.name = r_schedule.name;
    END LOOP;
END $$;

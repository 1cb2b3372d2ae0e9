-- A backlog of due timers or schedules in one queue does not delay those of another.
BEGIN;
CREATE FUNCTION pg_temp.fired(p_max_rows integer) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(s.queue || ' ' || s.timers || CASE WHEN s.more THEN '+' ELSE '' END, ', ' ORDER BY s.queue)
    FROM (SELECT f.queue, sum(f.timers) AS timers, bool_or(f.more) AS more FROM queen.log_fire_timers_step_v1(p_max_rows) f GROUP BY 1) s
$$;
CREATE FUNCTION pg_temp.stored(p_queue text) RETURNS integer[] LANGUAGE sql AS $$
    SELECT array_agg(m.payload::text::integer ORDER BY m."offset") FROM queen.read_v1(p_queue, 'Default', 0, 1000) m
$$;

DO $$
DECLARE
    v_fired text;
BEGIN
    PERFORM queen.schedule_v1('flood', to_json(i), now() - interval '1 hour' + i * interval '1 ms') FROM generate_series(1, 260) i;
    PERFORM queen.schedule_v1('other', '1', now()), queen.schedule_v1('other', '2', now() + interval '1 day');
    PERFORM queen.set_schedule_v1('periodic', 'hourly', '0 * * * *', '1');
    UPDATE queen.schedules SET next_at = now(), fire_at = now();
    v_fired := pg_temp.fired(30);
    ASSERT v_fired = 'flood 10+, other 1+, periodic 1+', v_fired;
    v_fired := pg_temp.fired(100);
    ASSERT v_fired = 'flood 100+', 'alone, a queue has the whole step: ' || v_fired;
    PERFORM queen.schedule_v1('other', '3', now());
    v_fired := pg_temp.fired(200);
    ASSERT v_fired = 'flood 150, other 1', 'all that fit: ' || v_fired;
    ASSERT pg_temp.stored('flood') = ARRAY(SELECT generate_series(1, 260)), 'the order within a queue';

    PERFORM queen.set_schedule_v1('customers', 'c' || i, '0 * * * *', '1') FROM generate_series(1, 210) i;
    UPDATE queen.schedules SET next_at = now() - interval '2 s', fire_at = now() - interval '2 s' WHERE queue = 'customers';
    UPDATE queen.schedules SET next_at = now(), fire_at = now() WHERE queue = 'periodic';
    PERFORM queen.schedule_v1('other', '4', now());
    v_fired := pg_temp.fired(20);
    ASSERT v_fired = 'customers 10+, other 1+, periodic 1+', v_fired;
    v_fired := pg_temp.fired(1000);
    ASSERT v_fired = 'customers 200', v_fired;

    -- Large payloads fill a step before its number of timers does.
    PERFORM queen.schedule_v1('large', to_json(repeat('x', 3000000)), now() - interval '1 hour') FROM generate_series(1, 4);
    PERFORM queen.schedule_v1('other', '5', now());
    v_fired := pg_temp.fired(1000);
    ASSERT v_fired = 'large 2+, other 1+', v_fired;

    DELETE FROM queen.log_timers;
    PERFORM queen.schedule_v1('queue-' || i, '1', now()) FROM generate_series(1, 3) i;
    ASSERT pg_temp.fired(2) LIKE 'queue-_ 1+, queue-_ 1+' AND pg_temp.fired(2) LIKE 'queue-_ 1', 'more queues than rows';
END $$;
ROLLBACK;

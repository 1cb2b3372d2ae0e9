-- Declaring, changing and firing schedules.
BEGIN;

-- Replaces all schedules with one whose first time is midnight on January 1, 2020.
CREATE FUNCTION pg_temp.since_2020(p_cron text, p_catch_up text) RETURNS void LANGUAGE sql AS $$
    DELETE FROM queen.schedules;
    SELECT FROM queen.set_schedule_v1('q', 's', p_cron, '1', p_catch_up => p_catch_up);
    UPDATE queen.schedules SET next_at = '2020-01-01Z', fire_at = '2020-01-01Z';
$$;
-- Advances the schedules until that much later, and returns the number, first and last of the times that fired, in
-- seconds since then.
CREATE FUNCTION pg_temp.advance(p_seconds float8, p_limit integer DEFAULT 1000) RETURNS text LANGUAGE sql AS $$
    SELECT queen._advance_schedules(queen._current_tenant(), p_limit, timestamptz '2020-01-01Z' + p_seconds * interval '1 s');
    WITH taken AS (DELETE FROM queen.log_timers RETURNING extract(epoch FROM deliver_at - '2020-01-01Z')::bigint AS at)
    SELECT concat_ws(' ', count(*), min(at), max(at)) FROM taken;
$$;

DO $$
DECLARE
    r record;
    v_got text;
BEGIN
    FOR r IN SELECT * FROM (VALUES
        ('* * * * * *', 'latest', -0.001, '0', false),
        ('* * * * * *', 'latest', 0, '1 0 0', false),
        ('* * * * * *', 'latest', 5, '6 0 5', false),
        ('* * * * * *', 'none', 4.5, '5 0 4', false),
        ('* * * * * *', 'latest', 5.5, '1 5 5', true),
        ('* * * * * *', 'none', 5.5, '0', true),
        ('* * * * * *', 'all', 999, '1000 0 999', false),
        ('* * * * * *', 'all', 31536000, '1000 31535001 31536000', true),
        ('@every 1s', 'latest', 31536000.5, '1 31536000 31536000', true),
        ('* * 0 1 1 *', 'latest', 31536000, '1 3599 3599', true),
        ('* * 0 1 1 *', 'all', 31536000, '1000 2600 3599', true),
        ('@hourly', 'none', 60, '1 0 0', false),
        ('@hourly', 'none', 61, '0', true),
        ('@hourly', 'latest', 3599, '1 0 0', false),
        ('@hourly', 'latest', 10000, '1 7200 7200', true),
        ('@hourly', 'all', 10000, '3 0 7200', false)
    ) c (cron, catch_up, late, want, skipped)
    LOOP
        PERFORM pg_temp.since_2020(r.cron, r.catch_up);
        v_got := pg_temp.advance(r.late);
        ASSERT v_got = r.want, format('%s: %s', r, v_got);
        ASSERT pg_temp.advance(r.late) = '0', format('%s fired again', r);
        ASSERT (SELECT last_missed_at IS NOT NULL FROM queen.get_schedule_v1('q', 's')) = r.skipped, r::text;
    END LOOP;
    PERFORM pg_temp.since_2020('@hourly', 'all');
    ASSERT pg_temp.advance(10000, 2) = '2 0 3600', 'a step is bounded';
    ASSERT pg_temp.advance(10000, 2) = '1 7200 7200', 'and the next continues';
    DELETE FROM queen.schedules;
END $$;

-- The message, and what a broken schedule, the switch and the deletion of the queue do to it.
DO $$
BEGIN
    PERFORM queen.set_schedule_v1('m', n, '@yearly', '{"b": 1.0,  "a": 2}', 'UTC', n, '{"h": "v"}') FROM unnest('{bad,good}'::text[]) n;
    UPDATE queen.schedules SET next_at = date_trunc('year', now(), 'UTC'), fire_at = '2020-01-01Z';
    UPDATE queen.schedules SET rule.timezone = 'Gone/Zone' WHERE name = 'bad';
    PERFORM queen.schedule_v1('m', '1', now(), p_partition => 'timer'), queen.configure_queue_v1('m', '{}');
    PERFORM queen.delete_queue_v1('m'), queen.set_kv_switches_v1(p_timers_fire => false);
    ASSERT NOT EXISTS (SELECT FROM queen.log_fire_timers_step_v1());
    ASSERT (SELECT finding ~ '^2 schedules overdue.*switched off' FROM queen.doctor_v1(p_late_seconds => 0) WHERE check_name = 'schedules');
    PERFORM queen.set_kv_switches_v1(p_timers_fire => true);
    ASSERT ARRAY(SELECT partition FROM queen.log_fire_timers_step_v1() WHERE result = 'fired' ORDER BY 1) = '{good,timer}';
    ASSERT (SELECT (payload::text, transaction_id, headers::jsonb) = ('{"b": 1.0,  "a": 2}', 'good@' || due,
            jsonb_build_object('h', 'v', 'regent-schedule', 'good', 'regent-scheduled-at', due))
        FROM queen.read_v2('m', 'good', 0), to_char(now() AT TIME ZONE 'UTC', 'YYYY"-01-01T00:00:00Z"') due);
    ASSERT (SELECT last_error ~ 'Gone/Zone' AND next = '{}' FROM queen.list_schedules_v1('m', p_limit => 1));
    ASSERT (SELECT finding ~ '^1 schedule overdue.*Gone/Zone' FROM queen.doctor_v1() WHERE check_name = 'schedules');
    ASSERT (SELECT (active, paused, failing) = (1, 0, 1) FROM queen.get_schedule_backlog_v1());
    ASSERT (SELECT last_error IS NULL AND cardinality(next) = 5 FROM queen.set_schedule_v1('m', 'bad', '@yearly', '1', 'Asia/Tokyo'));

    PERFORM queen.pause_schedule_v1('m', 'good');
    PERFORM queen.fire_schedule_v1('m', 'good') FROM generate_series(1, 2);
    ASSERT (SELECT sum(timers) = 2 FROM queen.log_fire_timers_step_v1() WHERE result = 'fired');
    ASSERT (SELECT count(DISTINCT transaction_id) = 3 FROM queen.read_v1('m', 'good', 0));
    ASSERT queen.delete_schedule_v1('m', 'good');
    ASSERT NOT queen.delete_schedule_v1('m', 'good');
    DELETE FROM queen.schedules;
END $$;

-- Declaring a schedule again keeps its next time and its pause.
DO $$
DECLARE
    r queen.schedule_row := queen.set_schedule_v1('q', 's', '@every 1h', '1');
    v_row tid;
BEGIN
    ASSERT r.status = 'created' AND r.next[1] BETWEEN now() + '59 min' AND clock_timestamp() + '1 hour';
    UPDATE queen.schedules SET next_at = '2020-01-01Z', fire_at = '2020-01-01Z', rule.starts_at = '2020-01-01Z' RETURNING ctid INTO v_row;
    ASSERT (SELECT status = 'unchanged' FROM queen.set_schedule_v1('q', 's', '@every 1h', '1', p_headers => '{}', p_paused => false));
    ASSERT (SELECT ctid = v_row FROM queen.schedules), 'nothing is written';
    ASSERT (SELECT (status, next[1]) = ('updated', '2020-01-01Z') FROM queen.set_schedule_v1('q', 's', '@every 60m', '2'));
    PERFORM queen.pause_schedule_v1('q', 's');
    ASSERT pg_temp.advance(0) = '0';
    ASSERT (SELECT status = 'unchanged' AND paused FROM queen.set_schedule_v1('q', 's', '@every 60m', '2'));
    ASSERT (SELECT status = 'updated' AND paused AND next = '{}' FROM queen.set_schedule_v1('q', 's', '@every 1h', '3'));
    ASSERT (SELECT next[1] > now() AND next[1] = date_trunc('hour', next[1], 'UTC')
        FROM queen.set_schedule_v1('q', 's', '@every 1h', '3', p_paused => false)), 'times during a pause do not fire';
    ASSERT (SELECT next = queen.cron_times_v1('@yearly') FROM queen.set_schedule_v1('q', 's', '@yearly', '3'));

    -- A schedule that advanced while the clock was years ahead.
    UPDATE queen.schedules SET next_at = '2100-01-01Z', fire_at = '2100-01-01Z', last_fired_at = '2099-01-01Z';
    PERFORM queen._repair_schedule_times(clock_timestamp());
    ASSERT (SELECT next = queen.cron_times_v1('@yearly') FROM queen.get_schedule_v1('q', 's'));
    DELETE FROM queen.schedules;
END $$;

-- A tenant with many due schedules does not keep another waiting.
DO $$
BEGIN
    PERFORM queen.log_set_schedule_v1('many', i::text, '@yearly', '1') FROM generate_series(1, 210) i;
    PERFORM queen.log_set_schedule_v1('few', 's', '@yearly', '1', p_tenant_id => gen_random_uuid());
    UPDATE queen.schedules SET next_at = '2020-01-01Z', fire_at = CASE queue WHEN 'few' THEN now() ELSE '2020-01-01Z' END;
    ASSERT ARRAY(SELECT concat_ws(' ', queue, timers, more) FROM queen.log_fire_timers_step_v1(20) ORDER BY 1) = '{few 1 f,many 10 t}';
END $$;

ROLLBACK;

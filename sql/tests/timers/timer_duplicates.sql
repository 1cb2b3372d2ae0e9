-- With the header regent-deduplicate, a timer's message is deduplicated like a push.
BEGIN;
CREATE FUNCTION pg_temp.timer(p_queue text, p_key text, p_id text, p_headers jsonb DEFAULT '{"regent-deduplicate": "true"}')
RETURNS text LANGUAGE sql AS $$
    SELECT queen.reference_v1(p_queue, 'Default', t.transaction_id, p_deliver_at => t.deliver_at)
    FROM queen.schedule_v2(p_queue, to_json(p_key), clock_timestamp(), p_key, 'Default', p_id, p_headers) t
$$;
DO $$
DECLARE
    v_queue text;
    v_reference text;
BEGIN
    PERFORM queen.ensure_job_queue_v1('jobs');
    FOREACH v_queue IN ARRAY '{jobs,ordered}'::text[] LOOP
        PERFORM queen.push_v1(v_queue, '"pushed"', p_transaction_id => 'a');
        PERFORM pg_temp.timer(v_queue, 'fired', 'b');
        PERFORM pg_sleep(0.002), queen.log_fire_timers_step_v1();
        PERFORM pg_temp.timer(v_queue, 'after the push', 'a');
        PERFORM pg_temp.timer(v_queue, 'new', 'c', '{"regent-deduplicate": "true", "own": "1"}');
        v_reference := pg_temp.timer(v_queue, 'after the timer', 'b');
        PERFORM pg_sleep(0.002);
        ASSERT (SELECT sum(timers) FROM queen.log_fire_timers_step_v1() WHERE result = 'fired')
            = CASE v_queue WHEN 'jobs' THEN 1 ELSE 3 END, 'a task stores no timer for a duplicate';
        ASSERT NOT EXISTS (SELECT FROM queen.log_timers);
        ASSERT (SELECT state FROM queen.get_job_v1(v_reference)) = 'pending', 'the reference finds the original';
        ASSERT ARRAY(
            SELECT concat(m.payload #>> '{}', m.headers::jsonb)
            FROM generate_series(1, 4) i, queen.pop_v2(v_queue, 10 + i, 'all', p_auto_ack => true, p_subscription_mode => 'all') m ORDER BY 1
        ) = ARRAY['fired', 'new{"own": "1"}', 'pushed'], v_queue;
    END LOOP;

    PERFORM pg_temp.timer('mixed', i::text, CASE WHEN i IN (2, 5) THEN 'same' ELSE 'id' || i END,
        CASE WHEN i IN (1, 3, 4, 6) THEN '{"regent-deduplicate": "true"}'::jsonb END), pg_sleep(0.002)
    FROM generate_series(1, 6) i;
    PERFORM queen.log_fire_timers_step_v1();
    ASSERT (SELECT string_agg(payload #>> '{}', '' ORDER BY "offset") FROM queen.pop_v1('mixed', 10)) = '123456',
        'other timers are not deduplicated, and all keep their order';
END $$;

-- The partition is locked when the first timer's turn comes, and free for the others.
CREATE FUNCTION pg_temp.locked() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE lock_not_available; END $$;
CREATE TRIGGER locked BEFORE INSERT ON queen.log_segments FOR EACH ROW WHEN ('"a1"' = ANY (NEW.payloads))
    EXECUTE FUNCTION pg_temp.locked();
DO $$
BEGIN
    PERFORM queen.schedule_v2('busy', to_json(p || i), now() - (9 - i) * interval '1 s', NULL, p, p || i,
        CASE WHEN i = 2 THEN '{"regent-deduplicate": "true"}'::jsonb END)
    FROM unnest('{a,b}'::text[]) p, generate_series(1, 3) i;
    PERFORM queen.log_fire_timers_step_v1();
    ASSERT (SELECT count(*) FROM queen.log_timers WHERE partition = 'a') = 3, 'no timer overtakes one that waits';
    DROP TRIGGER locked ON queen.log_segments;
    PERFORM queen.log_fire_timers_step_v1();
    ASSERT (SELECT string_agg(payload #>> '{}', ' ' ORDER BY partition, "offset")
        FROM queen.pop_v1('busy', 10, p_max_partitions => 2)) = 'a1 a2 a3 b1 b2 b3';
END $$;
ROLLBACK;

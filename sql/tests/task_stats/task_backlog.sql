-- The lists and histories of queues and groups leave out the canceled and expired jobs that no pop has passed.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
\ir ../lib/job_search.sql
-- Ends the history's current step, and refreshes.
CREATE FUNCTION pg_temp.next_step() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    r_steps queen.stats_history[] := ARRAY(SELECT h FROM queen.stats_history h WHERE h.step_seconds = 10);
BEGIN
    DELETE FROM queen.stats_history;
    INSERT INTO queen.stats_history
    SELECT (jsonb_populate_record(h, jsonb_build_object('step_at', h.step_at - interval '1 min', 'counted_at', h.counted_at - interval '1 min'))).*
    FROM unnest(r_steps) h;
    PERFORM queen.log_refresh_all_stats_v1(true);
END $$;
CREATE FUNCTION pg_temp.history(p_queue text, p_group text DEFAULT NULL) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(p ->> 'pending', ' ') FROM json_array_elements(queen.get_stats_history_v1(p_queue, p_consumer_group => p_group) -> 'points') p
$$;
CREATE FUNCTION pg_temp.ranked(p_rows json) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(concat(r ->> 'name', r ->> 'queue', ' ', r ->> 'pending'), ', ') FROM json_array_elements(p_rows) r
$$;
SET CONSTRAINTS ALL IMMEDIATE; -- as if each cancellation committed

DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('mail', '{}'), queen.pop_v2('mail', 1), queen.configure_queue_v1('orders', '{}');
    PERFORM queen.pop_v2('orders', 1, 'billing');
    PERFORM pg_temp.enqueue('mail', 0, pg_temp.times(8, '{"partition": "p"}') || pg_temp.times(2, '{"partition": "p", "expiresMs": 60000}'));
    PERFORM queen.push_v1('orders', '1') FROM generate_series(1, 7);
    PERFORM pg_temp.next_step();
    PERFORM queen.cancel_job_v1(e.reference) FROM enqueued e WHERE e.n IN (3, 4, 5);
    PERFORM pg_temp.next_step(), pg_temp.pass('2 min'), pg_temp.next_step();
    PERFORM pg_temp.is(pg_temp.ranked(queen.list_queue_stats_v1(p_sort => 'pending') -> 'queues'), 'orders 7, mail 5', 'queues');
    PERFORM pg_temp.is(pg_temp.ranked(queen.list_group_stats_v1(p_sort => 'pending') -> 'groups'), 'orders 7, mail 5', 'groups');
    PERFORM pg_temp.run_all('mail'), pg_temp.next_step();
    PERFORM pg_temp.is(pg_temp.history('mail'), '10 7 5 0', 'the task');
    PERFORM pg_temp.is(pg_temp.history('mail', '__QUEUE_MODE__'), '10 7 5 0', 'its group');
    PERFORM pg_temp.is(pg_temp.history(NULL), '17 14 12 7', 'all queues');
END $$;
ROLLBACK;

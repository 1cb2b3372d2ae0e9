-- A seek that repeats finished jobs of a task leaves the earlier started ones alone, and every seek counts what it skips.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
-- Every queue is wide, and a step takes two partitions or open messages.
CREATE OR REPLACE FUNCTION queen._reset_step_size() RETURNS integer LANGUAGE sql AS 'SELECT 2';
CREATE OR REPLACE FUNCTION queen._is_wide(p_queue_id uuid, p_partitions integer DEFAULT 1024) RETURNS boolean LANGUAGE sql AS 'SELECT $2 = 1024';
-- No transaction keeps a seek from setting the group's watermark.
CREATE OR REPLACE FUNCTION queen._quiet_mark() RETURNS timestamptz LANGUAGE sql AS 'SELECT now()';
CREATE FUNCTION pg_temp.seek(p_queue text, p_since timestamptz, p_in_steps boolean) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_preview json := queen.seek_consumer_group_v1(p_queue, '__QUEUE_MODE__', p_since IS NULL, p_since::text, p_dry_run => true) -> 'preview';
    v_result json := queen.seek_consumer_group_v1(p_queue, '__QUEUE_MODE__', p_since IS NULL, p_since::text, p_in_steps => p_in_steps);
BEGIN
    ASSERT (v_result -> 'inProgress' IS NOT NULL) = p_in_steps, v_result;
    WHILE v_result -> 'inProgress' IS NOT NULL LOOP
        v_result := queen.continue_group_reset_v1(v_result);
    END LOOP;
    PERFORM pg_temp.is(v_result ->> 'skipped', v_preview ->> 'skipped', 'the result and the preview of ' || p_queue);
    RETURN format('skips %s, repeats %s, ends %s', v_result -> 'skipped', v_preview -> 'repeated', v_preview -> 'leasesEnded');
END $$;
-- Stores four started jobs, one that is canceled and one that has not started, all two hours ago.
CREATE FUNCTION pg_temp.start_jobs(q text, p_ordered boolean) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.define_job_queue_v1(q, jsonb_build_object('ordered', p_ordered));
    PERFORM pg_temp.enqueue(q, 1, '[{"partition": "a"}]'), pg_temp.take(q), pg_temp.postpone(q);
    PERFORM pg_temp.enqueue(q, 2, '[{"partition": "b"}, {"partition": "b"}, {"partition": "b"}]'), pg_temp.take(q), pg_temp.end_job(q, 2, 'failed');
    PERFORM pg_temp.enqueue(q, 5, '[{"partition": "c"}]'), pg_temp.take(q);
    PERFORM pg_temp.enqueue(q, 6, '[{"partition": "d"}, {"partition": "d"}]');
    PERFORM queen.cancel_job_v1((pg_temp.job(q, 7)).reference);
    UPDATE queen.log_segments SET created_at = created_at - interval '2 hours';
    UPDATE queen.log_partitions SET last_write_at = last_write_at - interval '2 hours', oldest_live_at = oldest_live_at - interval '2 hours';
END $$;

DO $$
DECLARE
    q text;
    v_ordered boolean;
    v_in_steps boolean;
    v_started text;
BEGIN
    FOR v_ordered, v_in_steps IN SELECT * FROM unnest('{f,t}'::boolean[]) a, unnest('{f,t}'::boolean[]) b LOOP
        q := format('back, ordered %s, in steps %s', v_ordered, v_in_steps);
        PERFORM pg_temp.start_jobs(q, v_ordered), pg_temp.enqueue(q, 8, '[{"partition": "e"}]');
        PERFORM queen.pop_v1(q, p_partition => 'e', p_auto_ack => true);
        v_started := CASE WHEN v_ordered THEN 'retrying retrying pending pending running' ELSE 'retrying retrying running running running' END;
        PERFORM pg_temp.is(pg_temp.job_states(q), v_started || ' pending canceled completed', q);
        PERFORM pg_temp.is(pg_temp.seek(q, now() - interval '1 hour', v_in_steps), 'skips 1, repeats 1, ends 0', q);
        PERFORM pg_temp.is(pg_temp.job_states(q), v_started || ' canceled canceled pending', q);
        PERFORM pg_temp.end_job(q, n) FROM generate_series(CASE WHEN v_ordered THEN 5 ELSE 3 END, 5) n;
        PERFORM pg_temp.pass('2 days'), pg_temp.is(pg_temp.run_all(q), CASE WHEN v_ordered THEN '1 2 3 4 8' ELSE '1 2 8' END, q);

        -- A seek that repeats nothing is a seek forward.
        q := replace(q, 'back', 'forward');
        PERFORM pg_temp.start_jobs(q, v_ordered);
        ASSERT pg_temp.seek(q, CASE WHEN v_ordered THEN now() - interval '1 hour' END, v_in_steps) LIKE 'skips 6, repeats 0,%', q;
        PERFORM pg_temp.is(pg_temp.job_states(q), btrim(repeat('canceled ', 7)), q);
    END LOOP;
END $$;

DO $$ -- a job that starts again, or that an operator makes a dead letter, does not count as canceled
BEGIN
    PERFORM queen.define_job_queue_v1('counted'), pg_temp.enqueue('counted', 1, '[{"partition": "p"}]'), pg_temp.take('counted');
    PERFORM queen.seek_consumer_group_v1('counted', '__QUEUE_MODE__', p_timestamp => '2000-01-01'), pg_temp.take('counted');
    PERFORM queen.dead_letter_message_v1('counted', '__QUEUE_MODE__', 'p', 0), queen.log_refresh_all_stats_v1(true);
    PERFORM pg_temp.is(t ->> 'canceled', '0', 'canceled'), pg_temp.is(t ->> 'failed', '1', 'failed')
    FROM (SELECT queen.get_task_history_v1('counted', 86400) -> 'total') h (t);
END $$;
ROLLBACK;

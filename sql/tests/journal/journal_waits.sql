-- How a wait ends.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
CREATE FUNCTION pg_temp.wait_entry(p_queue text) RETURNS json LANGUAGE sql AS $$
    SELECT queen.log_await_entry_v1(h.partition_id, h.at, h.lease_id, 'child_wait', 'parts') -> 'entry' FROM held h WHERE h.queue = p_queue
$$;

-- Only what comes before the deadline counts, although no worker looks until both have passed.
DO $$
DECLARE
    v_kind text;
    v_is_late boolean;
    v_ref text;
    q text;
BEGIN
    FOR v_kind, v_is_late IN SELECT * FROM unnest('{signal_wait,child_wait}'::text[]) k, unnest('{t,f}'::boolean[]) l LOOP
        q := v_kind || v_is_late;
        v_ref := pg_temp.start(q);
        PERFORM pg_temp.spawn(q, 'below ' || q, '{1}'), pg_temp.await(q, v_kind, 'parts', 60000), pg_temp.take('below ' || q);
        UPDATE queen.job_journal e SET until = clock_timestamp() WHERE e.state = 'waiting' AND v_is_late;
        PERFORM pg_sleep(0.002), queen.signal_job_v1(v_ref, 'parts'), pg_temp.end_job('below ' || q, 1);
        UPDATE queen.job_journal e SET until = clock_timestamp() WHERE e.state = 'waiting' AND NOT v_is_late;
        PERFORM pg_temp.run_checks(), pg_temp.pass('1 hour'), pg_temp.is(pg_temp.take(q), '0', q);
        PERFORM pg_temp.is(split_part(pg_temp.await(q, v_kind, 'parts'), ' ', 1), CASE WHEN v_is_late THEN 'timed_out' ELSE 'completed' END, q);
    END LOOP;
    PERFORM pg_temp.is(pg_temp.await(q, 'signal_wait', 'parts', 0, p_number => 1), 'completed null', 'a signal that has come before the wait');
END $$;

-- A wait names the task and the error of the first child that has failed.
DO $$
BEGIN
    PERFORM pg_temp.start('parent'), pg_temp.spawn('parent', 'pages', '{1,2,3}'), pg_temp.take('pages'), pg_temp.end_job('pages', 1);
    PERFORM queen.ack_v1(h.partition_id, ARRAY[h.id], h.lease_id, NULL, 'dlq', 'page ' || h.n || ' is torn') FROM held h
    WHERE h.queue = 'pages' AND h.n > 1 ORDER BY h.n DESC;
    PERFORM pg_temp.run_checks();
    PERFORM pg_temp.is(concat_ws(': ', e #>> '{value,task}', e ->> 'error'), 'pages: page 2 is torn', 'first') FROM pg_temp.wait_entry('parent') e;
    PERFORM pg_temp.is(pg_temp.wait_entry('parent') ->> 'error', 'page 2 is torn', 'in a replay');

    PERFORM pg_temp.start('plain'), pg_temp.spawn('plain', 'secret', '{1}'), pg_temp.take('secret');
    PERFORM queen.configure_queue_v1('secret', '{"encryptionEnabled": true}'), pg_temp.end_job('secret', 1, 'dlq'), pg_temp.run_checks();
    UPDATE queen.job_children c SET error = '[encrypted:abc]', encrypted = true WHERE c.error IS DISTINCT FROM 'page 2 is torn';
    PERFORM pg_temp.is(pg_temp.wait_entry('plain') ->> 'error', 'its error is encrypted', 'a parent that is not encrypted');
END $$;

-- Two jobs of an ordered task could each wait for a child that lies behind the other.
DO $$
BEGIN
    PERFORM pg_temp.start('ordered', '{"ordered": true}'), pg_temp.spawn('ordered', 'ordered', '{1}', '{"partition": "other"}');
    PERFORM pg_temp.is(left(pg_temp.refusal('SELECT pg_temp.wait_entry(''ordered'')'), 30), 'QN400 name the job cannot wait', 'ordered');
    PERFORM pg_temp.start('unordered'), pg_temp.spawn('unordered', 'unordered', '{1}');
    PERFORM pg_temp.is(pg_temp.wait_entry('unordered') ->> 'state', 'waiting', 'unordered');
END $$;

-- Jobs of two tasks each wait for a child that needs the other's key.
CREATE FUNCTION pg_temp.stuck(VARIADIC p_queues text[]) RETURNS boolean LANGUAGE sql AS $$
    SELECT queen.log_refresh_all_stats_v1();
    SELECT bool_or(s.health = 'stuck') FROM queen.task_status s WHERE s.task = ANY (p_queues)
$$;
DO $$
DECLARE
    r record;
    a text;
    b text;
    v_refs text[];
BEGIN
    FOR r IN SELECT * FROM (VALUES ('order', '{"ordered": true}', '{"partition": "k"}', NULL), ('key', '{}', '{"uniqueKey": "k"}', NULL),
        ('timeout', '{"ordered": true}', '{"partition": "k"}', 9000000)) t (name, definition, options, timeout)
    LOOP
        a := r.name || ' a';
        b := r.name || ' b';
        v_refs := ARRAY[pg_temp.start(a, r.definition::jsonb, r.options::jsonb), pg_temp.start(b, r.definition::jsonb, r.options::jsonb)];
        PERFORM pg_temp.spawn(a, b, '{1}', r.options::jsonb), pg_temp.spawn(b, a, '{1}', r.options::jsonb);
        PERFORM pg_temp.await(a, 'child_wait', 'parts', r.timeout), pg_temp.run_checks(), pg_temp.is(pg_temp.stuck(a, b), false, 'one is running');
        PERFORM pg_temp.await(b, 'child_wait', 'parts'), pg_temp.run_checks(), pg_temp.is(pg_temp.stuck(a, b), r.timeout IS NULL, r.name);
        PERFORM pg_temp.is((SELECT e.explanation LIKE '%It is stuck%' FROM queen.explain_job_v1(v_refs[2]) e), r.timeout IS NULL, r.name);
        PERFORM pg_temp.cancel_job(v_refs[1]);
        UPDATE queen.job_checks SET due_at = now() WHERE deadlocked_queue_id IS NOT NULL;
        PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.stuck(a, b), false, 'after a cancellation');
    END LOOP;
END $$;
ROLLBACK;

-- Entries are in the order in which the job's function has called them.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql

CREATE FUNCTION pg_temp.record(p_queue text, p_name text, p_call integer, p_error text DEFAULT NULL, p_value json DEFAULT 'null') RETURNS void
LANGUAGE sql AS $$
    SELECT queen.log_record_result_v1(h.partition_id, h.at, h.lease_id, p_name, p_value, p_error, p_may_retry => true, p_retry_limit => 5, p_call => p_call)
    FROM held h WHERE h.queue = p_queue
$$;
CREATE FUNCTION pg_temp.calls(p_entries json) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(concat(e ->> 'name', e ->> 'call'), ' ' ORDER BY e ->> 'name') FROM json_array_elements(p_entries) e
$$;

-- Three concurrent bookings end in the reverse order, one of them in a transaction. A rewind to the first forgets all.
DO $$
DECLARE
    v_ref text := pg_temp.start('trip');
    v_page json;
    v_names text[];
BEGIN
    PERFORM pg_temp.record('trip', 'quote', 1), queen.signal_job_v1(v_ref, 'early'), pg_temp.record('trip', 'car', 4);
    PERFORM queen.begin_step_v1(h.partition_id, h.at, h.lease_id, 'flight'), queen.finish_step_v2(h.partition_id, h.at, h.lease_id, 'flight', '1', 3)
    FROM held h WHERE h.queue = 'trip';
    PERFORM pg_temp.record('trip', 'hotel', 2), queen.signal_job_v1(v_ref, 'late'), queen.signal_job_v1(v_ref, 'later'), pg_temp.record('trip', 'undo', 5);
    PERFORM pg_temp.is(pg_temp.journal(v_ref), 'quote !early hotel flight car !late !later undo', 'list');
    LOOP
        v_page := queen.get_journal_v1(v_ref, v_page ->> 'next', 1);
        v_names := v_names || pg_temp.names(v_page -> 'entries');
        EXIT WHEN v_page ->> 'next' IS NULL;
    END LOOP;
    PERFORM pg_temp.is(v_names, '{quote,!early,hotel,flight,car,!late,!later,undo}', 'pages');
    PERFORM pg_temp.is(pg_temp.calls(pg_temp.open('trip') -> 'entries'), 'car4 flight3 hotel2 quote1 undo5', 'replay'), pg_temp.end_job('trip', 0, 'dlq');
    PERFORM pg_temp.is(pg_temp.rewind(v_ref, 'car', true), 'quote !early hotel flight|car !late !later undo', 'the last');
    PERFORM pg_temp.is(pg_temp.rewind(v_ref, 'hotel'), 'quote !early|hotel flight car !late !later undo', 'the first');
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.get_journal_v1(%L, %L)', v_ref, a)), 11), 'QN400 after', a) FROM unnest('{x,1.x,1.2.3}'::text[]) a;
END $$;

-- An entry keeps its first number through errors, and one without a number follows all others.
DO $$
DECLARE
    v_ref text := pg_temp.start('retry');
BEGIN
    PERFORM pg_temp.record('retry', 'b', 7), pg_temp.record('retry', 'a', 1, 'busy');
    PERFORM pg_temp.is(pg_temp.calls(o -> 'entries'), 'b7', 'ended'), pg_temp.is(pg_temp.calls(o -> 'retrying'), 'a1', 'retrying'),
        pg_temp.is(o #>> '{retrying,0,errors}', '1', 'errors')
    FROM pg_temp.open('retry') o;
    PERFORM pg_temp.record('retry', 'a', 8), pg_temp.step('retry', 'c'), queen.ensure_job_queue_v1('leaf');
    PERFORM queen.log_spawn_jobs_v1(h.partition_id, h.at, h.lease_id, 'd', 0, true, 'leaf', '{1}', '[{}]', '{1}', p_call => 3),
        queen.log_await_entry_v1(h.partition_id, h.at, h.lease_id, 'sleep', 'e', 0, 0, p_call => 2)
    FROM held h WHERE h.queue = 'retry';
    PERFORM pg_temp.is(pg_temp.calls(pg_temp.open('retry') -> 'entries'), 'a1 b7 c8 d3 e2', 'numbers');
    PERFORM pg_temp.is(pg_temp.refusal('SELECT pg_temp.record(''retry'', ''f'', -1)'), 'QN400 call call must be from 0 to 1000000', 'negative');
END $$;

-- A journal without numbers keeps its order, and the calls of a later run follow it.
DO $$
DECLARE
    v_ref text := pg_temp.start('stored');
    h held := (SELECT x FROM held x WHERE x.queue = 'stored');
BEGIN
    PERFORM pg_temp.step('stored', 'b'), pg_temp.step('stored', 'a'), queen.signal_job_v1(v_ref, 'x'), queen.signal_job_v1(v_ref, 'y');
    PERFORM queen.log_await_entry_v1(h.partition_id, h.at, h.lease_id, 'signal_wait', 'go');
    UPDATE queen.job_journal SET call_number = NULL WHERE partition_id = h.partition_id;
    PERFORM pg_temp.is(pg_temp.journal(v_ref), 'b a !x !y go', 'list'), pg_temp.is(pg_temp.calls(pg_temp.open('stored') -> 'entries'), 'a2 b1', 'replay');
    PERFORM queen.signal_job_v1(v_ref, 'go'), queen.log_await_entry_v1(h.partition_id, h.at, h.lease_id, 'signal_wait', 'go', p_call => 3);
    PERFORM pg_temp.record('stored', 'c', 4), pg_temp.end_job('stored', 0, 'dlq'), pg_temp.rewind(v_ref, 'c'), pg_temp.take('stored');
    PERFORM pg_temp.is(pg_temp.calls(pg_temp.open('stored') -> 'entries'), 'a2 b1 go3', 'the wait precedes the next step');
END $$;

-- Forgotten values do not count toward the size of the journal, although a kept step has ended after them.
DO $$
DECLARE
    v_ref text := pg_temp.start('large');
    v_value json := to_json(repeat('x', 1000000));
BEGIN
    PERFORM pg_temp.record('large', 's' || i, i, p_value => v_value) FROM generate_series(10, 1, -1) i;
    PERFORM pg_temp.end_job('large', 0, 'dlq'), pg_temp.rewind(v_ref, 's2'), pg_temp.take('large');
    PERFORM pg_temp.record('large', 's' || i, i, p_value => v_value) FROM generate_series(2, 10) i;
END $$;
ROLLBACK;

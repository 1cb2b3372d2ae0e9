-- A reader that applies the retractions has the values of the last run, wherever it has resumed.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql
\ir ../lib/emitted.sql

-- A job without steps, on each kind of queue.
DO $$
DECLARE
    r record;
    v_ref text;
    v_first text;
    v_second text;
BEGIN
    FOR r IN SELECT * FROM (VALUES ('unordered', '{}'::jsonb), ('ordered', '{"ordered": true}')) cases (queue, definition) LOOP
        v_ref := pg_temp.start(r.queue, r.definition);
        PERFORM pg_temp.is(pg_temp.emitted(v_ref), '', 'nothing yet');
        PERFORM pg_temp.is(pg_temp.emit(r.queue, '[1, null]'), 'true', r.queue);
        v_first := queen.read_emitted_v1(v_ref) #>> '{items,0,cursor}';
        PERFORM pg_temp.emit(r.queue, '[{"a":  null, "a": 1.50}]');
        PERFORM pg_temp.is(pg_temp.emitted(v_ref), '1 null {"a":  null, "a": 1.50}', 'values keep their text');
        PERFORM pg_temp.is(pg_temp.emitted(v_ref, v_first), 'null {"a":  null, "a": 1.50}', 'within a batch');

        PERFORM pg_temp.run_again(r.queue);
        PERFORM pg_temp.is(pg_temp.emitted(v_ref, v_first), '-', 'the new run need not emit');
        PERFORM pg_temp.is(pg_temp.emitted(v_ref), '', 'a new reader');
        PERFORM pg_temp.emit(r.queue, '[2]');
        PERFORM pg_temp.is(pg_temp.emitted(v_ref, v_first), '- 2', 'the retraction comes first');
        v_second := pg_temp.cursor(v_ref);

        PERFORM pg_temp.run_again(r.queue);
        PERFORM pg_temp.emit(r.queue, '[3]');
        PERFORM pg_temp.end_job(r.queue, 0);
        PERFORM pg_temp.is(pg_temp.emitted(v_ref, v_first), '- 3 .', 'one retraction for two runs');
        PERFORM pg_temp.is(pg_temp.emitted(v_ref, v_second), '- 3 .', 'from the second run');
        PERFORM pg_temp.is(pg_temp.emitted(v_ref), '3 .', 'after the end');
        PERFORM pg_temp.is(pg_temp.emitted(v_ref, pg_temp.cursor(v_ref)), '.', 'at the end');
    END LOOP;
END $$;

-- The values of a dead letter stay until its redrive runs. The delivery to another group changes nothing.
DO $$
DECLARE
    v_ref text := pg_temp.start('redriven');
    v_cursor text;
BEGIN
    PERFORM pg_temp.emit('redriven', '[1]');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v2('redriven', p_group => 'audit')), 1::bigint, 'another group');
    PERFORM pg_temp.end_job('redriven', 0, 'dlq');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref), '1 .', 'dead letter');
    v_cursor := pg_temp.cursor(v_ref);
    PERFORM pg_temp.redrive(v_ref);
    PERFORM pg_temp.is(pg_temp.take('redriven'), '0', 'taken');
    PERFORM pg_temp.emit('redriven', '[2]');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref, v_cursor), '- 2', 'after the redrive');
END $$;

-- Only the step that runs again loses its values. A rewind retracts those of the steps that it forgets.
DO $$
DECLARE
    v_ref text := pg_temp.start('steps');
    v_cursor text;
BEGIN
    PERFORM pg_temp.emit('steps', '[1]', 'a'), pg_temp.emit('steps', '[2]', 'b'), pg_temp.emit('steps', '[3]', 'a'), pg_temp.step('steps', 'a');
    PERFORM pg_temp.is(pg_temp.emit('steps', '[9]', 'a'), 'false', 'a recorded step');
    v_cursor := pg_temp.cursor(v_ref);
    PERFORM pg_temp.run_again('steps');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref), 'a:1 b:2 a:3', 'before the step runs');
    PERFORM pg_temp.is((pg_temp.open('steps') -> 'emitted')::text, '["b"]', 'the worker is told');
    PERFORM pg_temp.emit('steps', '[]', 'b');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref, v_cursor), 'b:-', 'an empty batch');
    PERFORM pg_temp.is(pg_temp.open('steps') ->> 'emitted', NULL, 'nothing is left to retract');
    PERFORM pg_temp.emit('steps', '[4]', 'b'), pg_temp.step('steps', 'b'), pg_temp.emit('steps', '[5]', 'c');
    PERFORM pg_temp.end_job('steps', 0, 'dlq');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref), 'a:1 a:3 b:4 c:5 .', 'dead letter');
    v_cursor := pg_temp.cursor(v_ref);
    PERFORM pg_temp.rewind(v_ref, 'b', p_dry_run => true);
    PERFORM pg_temp.is(pg_temp.emitted(v_ref, v_cursor), '.', 'dry run');
    PERFORM pg_temp.rewind(v_ref, 'b');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref, v_cursor), 'b:- c:-', 'rewound');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref), 'a:1 a:3', 'a new reader');
END $$;

-- A repeated batch is stored once. A new run under the same lease retracts, and a late batch of the old one is dropped.
DO $$
DECLARE
    v_ref text := pg_temp.start('numbered');
    v_cursor text;
BEGIN
    PERFORM pg_temp.is(pg_temp.batch('numbered', 1, n, json_build_array(n)), 'stored', 'batch ' || n) FROM unnest('{0,0,1,0,1}'::integer[]) n;
    PERFORM pg_temp.is(pg_temp.emitted(v_ref), '0 1', 'once');
    v_cursor := pg_temp.cursor(v_ref);
    PERFORM pg_temp.batch('numbered', 2, 0, '[7]'), pg_temp.batch('numbered', 2, 0, '[7]');
    PERFORM pg_temp.is(pg_temp.batch('numbered', 1, 2, '[2]'), 'dropped', 'late');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref, v_cursor), '- 7', 'the second run');
    PERFORM pg_temp.batch('numbered', 3, 0, '[]');
    PERFORM pg_temp.is(pg_temp.batch('numbered', 2, 0, '[7]'), 'dropped', 'late, after a run without values');
    PERFORM pg_temp.batch('numbered', 3, 1, '[8]');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref, v_cursor), '- 8', 'the third run');
END $$;

-- The first delivery of a redrive retracts, also on a pop's short path and in a queue that has had no values.
DO $$
DECLARE
    v_queue text;
    v_ref text;
BEGIN
    FOREACH v_queue IN ARRAY '{origin,destination}'::text[] LOOP
        PERFORM queen.define_job_queue_v1(v_queue);
        v_ref := pg_temp.start(CASE v_queue WHEN 'origin' THEN v_queue ELSE 'moved' END);
        PERFORM pg_temp.emit(j.queue, '[1]'), pg_temp.end_job(j.queue, 0, 'dlq') FROM queen.get_job_v2(v_ref) j;
        PERFORM FROM queen.get_job_v2(v_ref) j, queen.replay_dead_letter_v1(j.dead_letter_id, v_queue, p_only_group => false);
        PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v2(v_queue, p_partition => 'p')), 1::bigint, v_queue);
        PERFORM pg_temp.is(pg_temp.emitted(v_ref), '', 'redriven to ' || v_queue);
    END LOOP;
END $$;

-- A pop by labels retracts too.
DO $$
DECLARE
    v_ref text := pg_temp.start('labelled');
BEGIN
    PERFORM queen.configure_queue_v1('labelled', '{"namespace": "shop"}');
    PERFORM pg_temp.emit('labelled', '[1]'), pg_temp.end_job('labelled', 0, 'failed'), pg_temp.pass('1 day');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_discovery_v2('shop')), 1::bigint, 'delivered');
    PERFORM pg_temp.is(pg_temp.emitted(v_ref), '', 'by labels');
END $$;
ROLLBACK;

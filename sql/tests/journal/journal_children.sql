-- Each item has one child, and every way in which a child can end reaches its parent.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
CREATE FUNCTION pg_temp.delete_letter(p_reference text) RETURNS bigint LANGUAGE sql AS $$
    SELECT count(*) FROM queen.get_job_v2(p_reference) j, queen.delete_dead_letter_v1(j.dead_letter_id)
$$;
DO $$
DECLARE
    v_ref text := pg_temp.start('parent');
BEGIN
    PERFORM pg_temp.is(pg_temp.spawn('parent', 'child', '{1,1,2}', p_last => false), 3, 'first chunk');
    PERFORM pg_temp.is(pg_temp.spawn('parent', 'child', '{1,1,2}', p_last => false), 0, 'repeated chunk');
    PERFORM pg_temp.is(left(pg_temp.refusal('SELECT pg_temp.spawn(''parent'', ''child'', ''{9}'', p_position => 4)'), 14), 'QN400 position', 'gap');
    PERFORM pg_temp.end_job('parent', 0, 'failed'), pg_temp.pass('1 hour'), pg_temp.take('parent');
    PERFORM pg_temp.is(pg_temp.entries(pg_temp.open('parent')), '', 'an interrupted spawn is not replayed');
    PERFORM pg_temp.is(pg_temp.spawn('parent', 'child', '{3,1}', p_last => false), 1, 'second pass');
    PERFORM pg_temp.end_job('parent', 0, 'failed'), pg_temp.pass('1 hour'), pg_temp.take('parent');
    PERFORM pg_temp.is(pg_temp.spawn('parent', 'child', '{1,3}', p_last => false), 0, 'third pass');
    PERFORM pg_temp.is(pg_temp.spawn('parent', 'child', '{1,4,1}', p_position => 2), 2, 'a third equal item is new');
    PERFORM pg_temp.is(pg_temp.spawn('parent', 'child', '{5}', p_position => 5), 0, 'after the last chunk');
    PERFORM pg_temp.is((SELECT string_agg(j.payload::text, ' ' ORDER BY i) FROM generate_series(0, 5) i, queen.get_job_v2(pg_temp.child(v_ref, i)) s,
        queen.jobs j WHERE j.task = 'child' AND j.reference = s.reference), '1 1 2 3 4 1', 'order of enqueueing');
    PERFORM pg_temp.is(queen.describe_job_v1(pg_temp.child(v_ref)) ->> 'parent', v_ref, 'parent');
    PERFORM pg_temp.is(queen.list_children_v1(v_ref, 'parts', queen.list_children_v1(v_ref, 'parts', p_limit => 5) ->> 'next') #>> '{children,0,index}', '5', 'pages');

    -- The cancellation reaches the children, even if retention is quicker than the checks.
    PERFORM pg_temp.is(pg_temp.await('parent', 'child_wait', 'parts'), 'waiting', 'parent');
    PERFORM pg_temp.is((SELECT e.explanation FROM queen.explain_job_v1(v_ref) e), 'It waits for 6 of its 6 children "parts".', 'explanation');
    PERFORM pg_temp.cancel_job(v_ref);
    SET CONSTRAINTS ALL IMMEDIATE;
    PERFORM pg_temp.retain('parent'), pg_temp.run_checks(), pg_temp.is(pg_temp.take('child'), '', 'canceled children');
    PERFORM pg_temp.retain('parent'), pg_temp.run_checks(), pg_temp.is(pg_temp.journal_rows(), 0::bigint, 'deleted with the parent');
END $$;

DO $$
DECLARE
    r record;
    v_ref text;
BEGIN
    FOR r IN SELECT * FROM (VALUES
        ('completes', '{}', 'SELECT pg_temp.take($1), pg_temp.return($1, 7, ''[null]''), pg_temp.retain($1)', 'completed=[null]'),
        ('returns nothing', '{}', 'SELECT pg_temp.run_all($1)', 'completed=null'),
        ('is delayed', '{"delayMs": 60000}', 'SELECT pg_temp.pass(''1 hour''), pg_temp.run_checks(), pg_temp.run_all($1)', 'completed=null'),
        ('has an id', '{"transactionId": "i"}', 'SELECT pg_temp.run_all($1)', 'completed=null'),
        ('has a key', '{"partition": "k"}', 'SELECT pg_temp.run_all($1), pg_temp.retain($1)', 'completed=null'),
        ('fails', '{}', 'SELECT pg_temp.take($1), pg_temp.end_job($1, 7, ''dlq'')', 'dead_letter'),
        ('fails, and its dead letter is deleted', '{}', 'SELECT pg_temp.take($1), pg_temp.end_job($1, 7, ''dlq''), pg_temp.delete_letter($2)', 'dead_letter'),
        ('is skipped by a seek', '{}', 'SELECT pg_temp.old_seek($1)', 'canceled'),
        ('is canceled', '{}', 'SELECT pg_temp.cancel_job($2)', 'canceled'),
        ('is canceled as a timer', '{"delayMs": 9000000}', 'SELECT pg_temp.cancel_job($2)', 'canceled'),
        ('is canceled in bulk', '{}', 'SELECT queen.cancel_jobs_step_v1(jsonb_build_object(''task'', $1))', 'canceled'),
        ('expires', '{"expiresMs": 1000}', 'SELECT pg_temp.pass(''1 hour'')', 'canceled'),
        ('is deleted', '{}', 'SELECT pg_temp.retain($1, true)', 'unknown'),
        ('loses its queue', '{}', 'SELECT queen.delete_queue_v1($1)', 'unknown')
    ) t (way, options, action, outcome) LOOP
        v_ref := pg_temp.start(r.way);
        PERFORM pg_temp.spawn(r.way, 'child ' || r.way, '{7}', r.options::jsonb), pg_temp.await(r.way, 'child_wait', 'parts', 86400000), pg_temp.run_checks();
        PERFORM pg_temp.is(pg_temp.take(r.way), '', r.way || ' before');
        EXECUTE r.action USING 'child ' || r.way, pg_temp.child(v_ref);
        PERFORM queen.log_reclaim_step_v1() FROM generate_series(1, 5);
        PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.children(v_ref), r.outcome, r.way), pg_temp.is(pg_temp.take(r.way), '0', r.way);
        PERFORM pg_temp.is(pg_temp.await(r.way, 'child_wait', 'parts'), format('completed {"completed" : %s, "failed" : %s}',
            (r.outcome LIKE 'completed%')::integer, (r.outcome NOT LIKE 'completed%')::integer), r.way);
        PERFORM pg_temp.is(pg_temp.children(v_ref, true), CASE WHEN r.outcome NOT LIKE 'completed%' THEN r.outcome END, r.way || ' failed');
        PERFORM pg_temp.end_job(r.way, 0), pg_temp.run_checks(), pg_temp.retain(r.way), pg_temp.run_checks();
        PERFORM pg_temp.is(pg_temp.journal_rows(), 0::bigint, r.way || ' rows');
    END LOOP;
END $$;

-- One failure does not end the wait for the others, and a spawn without items needs no wait.
DO $$
DECLARE
    v_ref text := pg_temp.start('patient');
BEGIN
    PERFORM pg_temp.spawn('patient', 'sibling', '{}', p_name => 'none');
    PERFORM pg_temp.is(pg_temp.await('patient', 'child_wait', 'none'), 'completed {"completed" : 0, "failed" : 0}', 'no children');
    PERFORM pg_temp.spawn('patient', 'sibling', '{1,2}'), pg_temp.await('patient', 'child_wait', 'parts'), pg_temp.take('sibling');
    PERFORM pg_temp.end_job('sibling', 1, 'dlq'), pg_temp.run_checks(), pg_temp.is(pg_temp.take('patient'), '', 'one is running');
    PERFORM pg_temp.end_job('sibling', 2), pg_temp.run_checks(), pg_temp.is(pg_temp.take('patient'), '0', 'both have ended');
    PERFORM pg_temp.is(pg_temp.children(v_ref), 'dead_letter completed=null', 'siblings');
END $$;

-- A redriven child is unfinished at once, and a redriven parent's cancellation reaches it.
DO $$
DECLARE
    v_ref text := pg_temp.start('redriven');
BEGIN
    PERFORM pg_temp.spawn('redriven', 'flaky', '{1}'), pg_temp.take('flaky'), pg_temp.end_job('flaky', 1, 'dlq'), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.await('redriven', 'child_wait', 'parts'), 'completed {"completed" : 0, "failed" : 1}', 'failed');
    PERFORM queen.log_reopen_entry_v1(x.partition_id, x.at, x.lease_id, 'child_wait', 'parts') FROM held x WHERE x.queue = 'redriven';
    PERFORM pg_temp.end_job('redriven', 0, 'dlq'), pg_temp.run_checks(), pg_temp.retain('redriven'), pg_temp.retain('flaky');
    PERFORM pg_temp.redrive(pg_temp.child(v_ref)), pg_temp.redrive(v_ref), pg_temp.take('redriven');
    PERFORM pg_temp.is(pg_temp.await('redriven', 'child_wait', 'parts'), 'waiting', 'before any check');
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.children(v_ref), 'unfinished', 'redriven');
    PERFORM pg_temp.is((queen.get_journal_v1(v_ref) #> '{entries,0,children}')::jsonb,
        '{"task": "flaky", "total": 1, "completed": 0, "failed": 0, "unfinished": 1}', 'counts');
    PERFORM pg_temp.cancel_job(v_ref), pg_temp.run_checks(), pg_temp.is(pg_temp.children(v_ref), 'canceled', 'canceled');
END $$;

-- Children with one unique key are jobs of their own, which run one at a time after the job that has the key.
DO $$
DECLARE
    v_first text := pg_temp.start('one parent');
    v_second text := pg_temp.start('another parent');
    k jsonb := '{"uniqueKey": "k"}';
    v_runs text;
    v_got text;
BEGIN
    PERFORM queen.define_job_queue_v1('sole', '{}'), pg_temp.enqueue('sole', 0, jsonb_build_array(k)), pg_temp.take('sole');
    PERFORM pg_temp.is(pg_temp.spawn('another parent', 'sole', '{4}', k), 1, 'second'), pg_temp.await('another parent', 'child_wait', 'parts');
    PERFORM pg_temp.is(pg_temp.spawn('one parent', 'sole', '{1,2,3}', k), 3, 'first'), pg_temp.await('one parent', 'child_wait', 'parts');
    PERFORM pg_temp.pass('1 second'), pg_temp.is(pg_temp.take('sole'), '', 'the key is held');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.log_timers t WHERE t.queue = 'sole' AND t.fire_at < now() + interval '50 s'), 1, 'only one looks often');
    PERFORM pg_temp.cancel_job(v_second), pg_temp.run_checks(), pg_temp.end_job('sole', 0);
    PERFORM pg_temp.is(pg_temp.enqueue('sole', 9, jsonb_build_array(k)), '9=?', 'no other job overtakes them');
    FOR i IN 1..4 LOOP
        PERFORM pg_temp.pass('5 seconds'), pg_temp.pass('5 seconds');
        v_got := pg_temp.take('sole');
        v_runs := concat_ws('|', v_runs, v_got);
        PERFORM pg_temp.pass('5 seconds'), pg_temp.is(pg_temp.take('sole'), '', 'during a run');
        CONTINUE WHEN v_got = '';
        PERFORM pg_temp.return('sole', v_got::integer, v_got::json);
    END LOOP;
    PERFORM pg_temp.is(v_runs, '1|2|3|', 'the runs'), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.children(v_first) || ', ' || pg_temp.children(v_second), 'completed=1 completed=2 completed=3, canceled', 'the children');

    PERFORM pg_temp.start('free'), pg_temp.is(pg_temp.spawn('free', 'sole', '{5,6}', k), 2, 'a free key'), pg_temp.pass('5 seconds');
    PERFORM pg_temp.is(pg_temp.run_all('sole'), '5', 'the first'), pg_temp.pass('5 seconds'), pg_temp.is(pg_temp.run_all('sole'), '6', 'the next');
END $$;

-- An id counts only within its spawn. A child that could never run is refused.
DO $$
DECLARE
    v_first text := pg_temp.start('first');
    v_second text := pg_temp.start('second');
    q text;
BEGIN
    PERFORM queen.define_job_queue_v1('shared', '{}');
    PERFORM pg_temp.enqueue('shared', 0, '[{"transactionId": "x"}]');
    PERFORM pg_temp.is(pg_temp.spawn('first', 'shared', '{1,2}', '{"transactionId": "x"}'), 1, 'equal ids in one spawn');
    PERFORM pg_temp.is(pg_temp.spawn('first', 'shared', '{3}', '{"transactionId": "x"}', p_name => 'more'), 1, 'another spawn');
    PERFORM pg_temp.is(pg_temp.spawn('second', 'shared', '{4}', '{"transactionId": "x"}'), 1, 'another parent');
    PERFORM pg_temp.take('shared'), pg_temp.return('shared', 1, '1'), pg_temp.return('shared', 4, '4'), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.children(v_first) || ', ' || pg_temp.children(v_second), 'completed=1 completed=1, completed=4', 'own results');
    PERFORM pg_temp.spawn(p, 'debounced', '{1}', '{"debounceKey": "k", "delayMs": 60000}', p_name => 'late') FROM unnest('{first,second}'::text[]) p;
    PERFORM pg_temp.is((SELECT count(*) FROM queen.log_timers t WHERE t.queue = 'debounced'), 2, 'no child replaces another');

    PERFORM pg_temp.start('ordered', '{"ordered": true}'), pg_temp.start('unique', '{}', '{"uniqueKey": "k"}');
    FOREACH q IN ARRAY '{ordered,unique}'::text[] LOOP
        PERFORM pg_temp.spawn(q, 'below ' || q, '{1}'), pg_temp.await(q, 'child_wait', 'parts'), pg_temp.run_checks(), pg_temp.take('below ' || q);
        PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT pg_temp.spawn(%L, %L, ''{2}'', %L, p_n => 1)', 'below ' || q, q,
            CASE q WHEN 'ordered' THEN '{"partition": "p"}' ELSE '{"uniqueKey": "k"}' END)), 10), 'QN400 jobs', q);
        PERFORM pg_temp.is(pg_temp.spawn('below ' || q, q, '{2}', '{"partition": "other", "uniqueKey": "other"}', p_n => 1), 1, q);
    END LOOP;
END $$;

-- Priorities, and the limit on outputs.
DO $$
DECLARE
    v_ref text := pg_temp.start('urgent', '{}', '{"priority": "high"}');
    r record;
BEGIN
    PERFORM queen.define_job_queue_v1('in order', '{"ordered": true}');
    FOR r IN SELECT * FROM (VALUES ('a', '{}', 'high'), ('b', '{"priority": "low"}', 'low'), ('c', '{"partition": "k"}', NULL),
        ('d', '{"transactionId": "i"}', 'high'), ('e', '{"transactionId": "i", "generatedId": true}', 'high'), ('in order', '{}', NULL)) t (q, options, priority)
    LOOP
        PERFORM pg_temp.spawn('urgent', r.q, '{1}', r.options::jsonb, p_name => r.q), pg_temp.take(r.q);
        PERFORM pg_temp.is((SELECT h.headers ->> 'regent-priority' FROM held h WHERE h.queue = r.q), r.priority, r.q);
    END LOOP;
    PERFORM pg_temp.spawn('urgent', 'large', ARRAY(SELECT generate_series(1, 257))), pg_temp.take('large', 257);
    PERFORM pg_temp.return('large', n, to_json(repeat('x', 65534))) FROM generate_series(1, 257) n;
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.await('urgent', 'child_wait', 'parts'), 'completed {"completed" : 257, "failed" : 0}', 'large');
    PERFORM pg_temp.is((SELECT count(*) FROM string_to_table(pg_temp.children(v_ref), ' ') c WHERE c = 'completed=lost'), 1::bigint, 'beyond 16 MiB');
END $$;

-- A check that fails holds up no other, and is repeated.
DO $$
DECLARE
    v_broken text := pg_temp.start('broken');
    v_sound text := pg_temp.start('sound');
BEGIN
    PERFORM pg_temp.spawn('broken', 'x', '{1}'), pg_temp.await('broken', 'child_wait', 'parts'), pg_temp.await('sound', 'signal_wait', 'go');
    ALTER TABLE queen.job_child_counts ADD CONSTRAINT refuses CHECK (false) NOT VALID;
    SET LOCAL client_min_messages = error;
    PERFORM pg_temp.run_all('x'), queen.signal_job_v1(v_sound, 'go');
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.take('sound') || '/' || pg_temp.take('broken'), '0/', 'during the failure');
    ALTER TABLE queen.job_child_counts DROP CONSTRAINT refuses;
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.take('broken'), '0', 'afterward');
END $$;

-- Nothing watches a job before its first spawn, so that must notice an earlier cancellation.
DO $$
DECLARE
    v_ref text := pg_temp.start('late parent');
BEGIN
    PERFORM pg_temp.cancel_job(v_ref), pg_temp.run_checks(), pg_temp.spawn('late parent', 'late child', '{1}');
    PERFORM pg_temp.await('late parent', 'child_wait', 'parts'), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.children(v_ref), 'canceled', 'a child of a job that was already canceled');
END $$;
ROLLBACK;

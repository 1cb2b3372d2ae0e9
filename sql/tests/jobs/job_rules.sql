-- enqueue_v2 applies the stored rules of a task, unless its caller has the task's code.
BEGIN;
SET LOCAL client_min_messages = error;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
-- Enqueues job p_n, and reports whether it is a duplicate.
CREATE FUNCTION pg_temp.one(p_queue text, p_n integer, p_options jsonb DEFAULT NULL, p_definition jsonb DEFAULT NULL)
RETURNS boolean LANGUAGE sql AS $$
    WITH j AS (SELECT * FROM queen.enqueue_v2(p_queue, to_json(p_n), p_options, p_definition)),
    noted AS (INSERT INTO enqueued SELECT p_queue, p_n, reference FROM j ON CONFLICT (queue, n) DO UPDATE SET reference = excluded.reference)
    SELECT duplicate FROM j
$$;

DO $$
DECLARE
    r record;
BEGIN
    PERFORM queen.define_job_queue_v1('all', '{"jobs": {"unique": true, "priority": "low", "expiresMs": 60000, "needsPartition": false}}');
    ASSERT NOT pg_temp.one('all', 1) AND pg_temp.one('all', 1) AND pg_temp.one('all', 1, '{"unique": false}');
    ASSERT NOT pg_temp.one('all', 2, '{"priority": "high", "expiresMs": 9000000}') AND NOT pg_temp.one('all', 3, '{"expiresMs": 9000000}');
    ASSERT NOT pg_temp.one('all', 4, NULL, '{"jobs": {}}'), 'a caller whose code has no rules';
    PERFORM pg_temp.pass('2 minutes');
    PERFORM pg_temp.is(pg_temp.run_all('all'), '2|4|3', 'priorities');
    PERFORM pg_temp.is(pg_temp.job_states('all'), 'expired completed completed completed', 'expiry');
    PERFORM pg_temp.is(ARRAY(SELECT duplicate FROM queen.enqueue_many_v2('all', '{5,6,5}')), '{f,f,t}', 'many jobs');
    ASSERT queen.enqueue_v1('all', '5') = queen.enqueue_v1('all', '5'), 'enqueue_v1';
    PERFORM queen.delete_queue_v1('all');
    ASSERT NOT pg_temp.one('all', 7) AND pg_temp.one('all', 7), 'a deleted queue returns with its rules';
    PERFORM queen.define_job_queue_v1('all', '{"jobs": {}}');
    ASSERT NOT pg_temp.one('all', 7), 'a deployment has removed the rules';

    PERFORM queen.define_job_queue_v1('keyed', '{"ordered": true, "jobs": {"needsPartition": true, "needsUniqueKey": true, "priority": "high"}}');
    ASSERT pg_temp.refusal($q$SELECT queen.enqueue_v2('keyed', '1', '{"uniqueKey": "u"}')$q$) LIKE 'QN400 partition %';
    ASSERT pg_temp.refusal($q$SELECT queen.enqueue_many_v2('keyed', '{1}', '{"partition": "p", "unique": true}')$q$) LIKE 'QN400 jobs[0].uniqueKey %';
    ASSERT NOT pg_temp.one('keyed', 1, '{"partition": "p", "uniqueKey": "u"}');
    ASSERT NOT pg_temp.one('keyed', 2, '{"priority": "high"}', '{"jobs": {"priority": "high"}}'), 'the version without order is not refused';
    PERFORM pg_temp.is(pg_temp.run_all('keyed') || ' ' || pg_temp.job_states('keyed'), '1 2 completed completed', 'both versions');

    PERFORM queen.define_job_queue_v1('mixed', '{"jobs": {"unique": true}}', p_reports => true), queen.define_job_queue_v1('mixed', p_reports => true);
    ASSERT NOT pg_temp.one('mixed', 1) AND NOT pg_temp.one('mixed', 1), 'the newest definition has no rules';

    -- From the second job on, the short path must decline whatever is invalid.
    PERFORM pg_temp.one('new', n, NULL, '{"jobs": {}}') FROM generate_series(1, 3) n;
    FOR r IN SELECT * FROM (VALUES ('{"uniqe": null}', 'uniqe'), ('{"transactionId": 1}', 'transactionId'), ('{"transactionId": ""}', 'transactionId'),
        ('{"priority": "urgent"}', 'priority'), ('{"headers": [], "priority": "low"}', 'headers'), ('[{}]', 'options'),
        ('{"debounceKey": "k"}', 'debounceKey'), ('{"debounceKey": "", "delayMs": 1}', 'debounceKey')) v (options, field)
    LOOP
        ASSERT pg_temp.refusal(format($q$SELECT queen.enqueue_v2('new', '9', %L)$q$, r.options)) LIKE 'QN400 %' || r.field || ' %', r;
    END LOOP;
    PERFORM pg_temp.is(pg_temp.run_all('new') || ' ' || pg_temp.job_states('new'), '1 2 3 completed completed completed', 'a new task');
    PERFORM pg_temp.is(current_setting('lock_timeout'), (SELECT reset_val FROM pg_settings WHERE name = 'lock_timeout'), 'the caller''s timeout');
    FOR r IN SELECT * FROM jsonb_each('{"unique": 1, "priority": "urgent", "expiresMs": 0, "other": true}') LOOP
        ASSERT pg_temp.refusal(format($q$SELECT queen.define_job_queue_v1('new', '{"jobs": {"%s": %s}}')$q$, r.key, r.value))
            LIKE 'QN400 jobs.' || r.key || ' %', r;
    END LOOP;
END $$;

-- Debouncing.
DO $$
DECLARE
    c_later CONSTANT jsonb := '{"debounceKey": "k", "delayMs": 60000, "partition": "a"}';
BEGIN
    PERFORM queen.define_job_queue_v1('d', '{"ordered": true, "conflation": true, "jobs": {"needsPartition": true}}');
    ASSERT NOT pg_temp.one('d', 1, c_later) AND pg_temp.one('d', 2, c_later || '{"transactionId": "x"}');
    ASSERT NOT pg_temp.one('d', 3, c_later || '{"partition": "b"}');
    PERFORM pg_temp.pass('2 minutes');
    ASSERT NOT pg_temp.one('d', 4, c_later), 'the key is free once its job is due';
    PERFORM pg_temp.is(pg_temp.run_all('d'), '2 3', 'the last job of each key');
    ASSERT pg_temp.one('d', 5, c_later), 'the end of the earlier job does not free it again';
    PERFORM queen.cancel_job_v1(reference) FROM enqueued WHERE queue = 'd' AND n = 4;
    PERFORM pg_temp.is(pg_temp.job_states('d'), 'completed completed completed canceled canceled', 'references follow the replacement');
END $$;

-- A client repeats a request to debounce, because the response was lost.
DO $$
DECLARE
    v_requests jsonb[] := ARRAY(
        SELECT jsonb_build_object('debounceKey', 'k', 'delayMs', 60000, 'transactionId', queen._new_job_id('lost')) FROM generate_series(1, 3));
BEGIN
    PERFORM queen.define_job_queue_v1('lost', '{"jobs": {}}');
    PERFORM pg_temp.one('lost', n, v_requests[n]) FROM unnest('{1,2,3,2,1}'::integer[]) n;
    PERFORM pg_temp.pass('2 minutes');
    ASSERT pg_temp.one('lost', 3, v_requests[3]), 'a repetition after the job has become due';
    PERFORM pg_temp.pass('2 minutes');
    PERFORM pg_temp.is(pg_temp.run_all('lost'), '3', 'the last job runs once');
    PERFORM pg_temp.is(pg_temp.job_states('lost'), 'completed completed completed', 'references of the repetitions');
END $$;

-- A unique job is replaced by its id or its debounce key.
DO $$
DECLARE
    v_by text;
    v_late jsonb;
BEGIN
    FOREACH v_by IN ARRAY '{transactionId,debounceKey}'::text[] LOOP
        PERFORM queen.define_job_queue_v1(v_by, '{"jobs": {"unique": true}}');
        v_late := jsonb_build_object(v_by, 'x', 'delayMs', 9000000);
        ASSERT NOT pg_temp.one(v_by, 1, v_late) AND pg_temp.one(v_by, 1, v_late || '{"delayMs": 60000}') AND pg_temp.one(v_by, 1);
        PERFORM pg_temp.pass('2 minutes');
        PERFORM pg_temp.is(pg_temp.run_all(v_by), '1', 'the new time');

        v_late := v_late || jsonb_build_object(v_by, 'y');
        ASSERT NOT pg_temp.one(v_by, 2, v_late) AND pg_temp.one(v_by, 3, v_late);
        ASSERT NOT pg_temp.one(v_by, 2) AND pg_temp.one(v_by, 3), 'the job has exchanged its key';
        ASSERT pg_temp.one(v_by, 2, v_late);
        PERFORM pg_temp.is(pg_temp.job_states(v_by), 'completed pending canceled', 'a replacement that repeats another job');
    END LOOP;
END $$;
ROLLBACK;

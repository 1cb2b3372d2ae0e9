-- The id of a task's job counts for the same time and in the same scope wherever the job is stored.
BEGIN;
SET LOCAL client_min_messages = error;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
-- Enqueues job p_n with the id x, and returns it as pg_temp.enqueue does.
CREATE FUNCTION pg_temp.x(p_queue text, p_n integer, p_options jsonb DEFAULT '{}') RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.enqueue(p_queue, p_n, jsonb_build_array('{"transactionId": "x"}' || p_options))
$$;
-- Lets time pass for the ids of a queue.
CREATE FUNCTION pg_temp.age_ids(p_queue text, p_time interval) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.job_ids k SET stored_at = k.stored_at - p_time, checked_at = k.checked_at - p_time
    FROM queen.queues q WHERE q.name = p_queue AND k.queue_id = q.id;
    UPDATE queen.log_txns t SET created_at = t.created_at - p_time
    FROM queen.queues q, queen.log_partitions p WHERE q.name = p_queue AND p.queue_id = q.id AND t.partition_id = p.id;
    UPDATE queen.log_segments s SET created_at = s.created_at - p_time
    FROM queen.queues q, queen.log_partitions p WHERE q.name = p_queue AND p.queue_id = q.id AND s.partition_id = p.id;
    UPDATE queen.queues q SET ids_recorded_from = q.ids_recorded_from - p_time WHERE q.name = p_queue
$$;
CREATE FUNCTION pg_temp.recorded(p_queue text) RETURNS bigint LANGUAGE sql AS $$
    SELECT count(*) FROM queen.job_ids k JOIN queen.queues q ON q.id = k.queue_id WHERE q.name = p_queue
$$;
CREATE FUNCTION pg_temp.forget() RETURNS void LANGUAGE sql AS $$
    SELECT queen.log_forget_groups_step_v1()
$$;
-- Deletes all messages of a queue, as retention does.
CREATE FUNCTION pg_temp.delete_messages(p_queue text) RETURNS void LANGUAGE sql AS $$
    SELECT queen._retention_step(p.id, queen._retention_rules('infinity', NULL)) FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = p_queue
$$;

DO $$
DECLARE
    r record;
BEGIN
    PERFORM queen.define_job_queue_v1(q, '{}') FROM unnest('{scope,other,window,batch,reused,ordered,forget,gone,sealed}'::text[]) q;

    -- Each key, task and tenant has its own ids. A priority or the lack of a key separates none.
    PERFORM pg_temp.is(concat_ws(' ', pg_temp.x('scope', 1, '{"partition": "a"}'), pg_temp.x('scope', 2, '{"partition": "b"}'),
        pg_temp.x('scope', 3, '{"partition": "b", "unique": true}'), pg_temp.x('other', 4, '{"priority": "low"}')), '1 2 3=2 4', 'keys');
    ASSERT pg_temp.x('scope', 5) IN ('5=1', '5=2'), 'a job without a key';
    PERFORM pg_temp.is(concat_ws(' ', pg_temp.x('other', 11), pg_temp.x('other', 12, '{"priority": "high", "unique": true}'),
        pg_temp.x('other', 13, '{"priority": "high", "delayMs": 60000}'), pg_temp.x('other', 14, '{"partition": "a"}'),
        pg_temp.x('other', 15, '{"partition": "b", "delayMs": 60000}')), '11=4 12=4 13=4 14=4 15=4', 'priorities and a key');
    SELECT * INTO r FROM queen.log_push_v1('{other}', '{a}', '{1}', '{1}', '{x}');
    PERFORM pg_temp.is(queen.reference_v1('other', r.referenced_partition, 'x', r.item_offsets[1]), (pg_temp.job('other', 4)).reference, 'a server''s push');
    UPDATE queen.job_ids k SET scope = 6000 WHERE k.partition_id = r.partition_id;
    PERFORM pg_temp.is(concat_ws(' ', pg_temp.x('other', 16), pg_temp.x('other', 17, '{"partition": "a"}'), pg_temp.x('other', 18, '{"unique": true}')),
        '16=4 17=4 18=4', 'the row of release 8 for a low priority');
    PERFORM pg_temp.is(pg_temp.enqueue('other', 20, '[{"transactionId": "x"}, {"transactionId": "y", "priority": "high"}, {"transactionId": "y"},
        {"transactionId": "z"}, {"transactionId": "z", "partition": "a"}, {"transactionId": "w", "partition": "a"}, {"transactionId": "w", "partition": "b"}]')
        ~ '^20=4 21 22=21 (23 24=23|23=\? 24) 25 26$', true, 'one call');
    PERFORM pg_temp.is((pg_temp.job('other', 23)).reference, (pg_temp.job('other', 24)).reference, 'the original in the same call');
    PERFORM pg_temp.is(ARRAY(
        SELECT count(*) FILTER (WHERE p.status = 'queued') || ' ' || count(DISTINCT (p.partition, p."offset"))
        FROM queen.push_many_v2('other', '{30,31,32}', NULL, '{v,v,v}', NULL, ARRAY['{"regent-priority": "high"}', NULL, '{"regent-priority": "low"}']::jsonb[]) p),
        '{"1 1"}', 'one push');
    PERFORM queen.define_job_queue_v1('scope', '{}', true, '00000000-0000-0000-0000-000000000002');
    ASSERT (SELECT p.status FROM queen.log_push_v1('{scope}', '{Default}', '{1}', '{1}', '{x}', p_tenant_id => '00000000-0000-0000-0000-000000000002') p) = 'queued';
    PERFORM pg_temp.is(pg_temp.enqueue('scope', 20, (SELECT jsonb_agg(jsonb_build_object('transactionId', repeat('é', 32000) || c)) FROM unnest('{a,b,a}'::text[]) c)),
        '20 21 22=20', 'the longest ids');

    -- A duplicate does not extend the window, and a change of the window applies to earlier jobs.
    PERFORM pg_temp.x('window', 1), pg_temp.run_all('window'), pg_temp.age_ids('window', '59 minutes');
    PERFORM pg_temp.is(pg_temp.x('window', 2), '2=1', 'within the window');
    PERFORM pg_temp.age_ids('window', '2 minutes');
    PERFORM pg_temp.is(pg_temp.x('window', 3) || ' ' || pg_temp.x('window', 4), '3 4=3', 'after the window');
    PERFORM pg_temp.run_all('window'), pg_temp.age_ids('window', '2 hours'), queen.configure_queue_v1('window', '{"dedupWindowSeconds": 86400}');
    ASSERT pg_temp.x('window', 5) IN ('5=1', '5=3'), 'a longer window';
    PERFORM queen.configure_queue_v1('window', '{"dedupWindowSeconds": 0}');
    PERFORM pg_temp.is(pg_temp.x('window', 6) || ' ' || pg_temp.x('window', 7), '6 7=6', 'no window');
    PERFORM pg_temp.run_all('window'), pg_temp.is(pg_temp.enqueue('window', 8, '[{"transactionId": "x"}, {"transactionId": "x"}]'), '8 9=8', 'no window');

    -- One call has new ids, repeated ones, and duplicates of jobs in two partitions. Its duplicates shift the offsets of the rest.
    PERFORM pg_temp.enqueue('batch', 1, '[{"transactionId": "a"}, {"transactionId": "b", "delayMs": 0}]'), pg_temp.pass('1 second');
    PERFORM pg_temp.is(pg_temp.enqueue('batch', 3, (SELECT jsonb_agg(jsonb_build_object('transactionId', i)) FROM unnest('{b,c,a,c,d}'::text[]) i)),
        '3=? 4 5=1 6=4 7', 'a mixed call');
    PERFORM pg_temp.is(ARRAY(SELECT concat_ws(' ', p.status, right(p.partition, 4), p."offset") FROM queen.push_many_v2('batch', '{8,9,10,11,12}', NULL, '{d,e,e,f,c}') p),
        '{"duplicate 2400 2","queued 2400 3","duplicate 2400 3","queued 2400 4","duplicate 2400 1"}', 'a mixed push');
    PERFORM pg_temp.is(pg_temp.enqueue('batch', 13, '[{"transactionId": "d", "unique": true}, {"transactionId": "f", "unique": true}]'), '13=7 14=?', 'shifted jobs');
    ASSERT pg_temp.job_states('batch') ~ '^(pending ?){9}$' AND (pg_temp.job('batch', 14))."offset" = 4, 'the handles of duplicates';
    ASSERT (SELECT sum(s.frames) FROM queen.log_segments s, queen._owner(s.partition_id) o, queen.queues q WHERE q.id = o.queue_id AND q.name = 'batch') = 6;

    -- An id that is used again gets the same offset in another partition. Every kind of reference tells the two jobs apart.
    PERFORM queen.configure_queue_v1('reused', '{"spreadPartitions": 1024}');
    SELECT * INTO r FROM queen.log_push_v1('{reused}', '{Default}', '{1}', '{1}', '{x}');
    INSERT INTO enqueued VALUES ('reused', 1, queen.reference_v1('reused', r.referenced_partition, 'x', r.base_offset));
    PERFORM pg_temp.run_all('reused'), pg_temp.age_ids('reused', '2 hours'), pg_temp.x('reused', 2, '{"delayMs": 0}'), pg_temp.pass('1 second');
    SELECT * INTO r FROM queen.log_push_v1('{reused}', '{Default}', '{1}', '{3}', '{x}');
    ASSERT (r.status, r.item_offsets) = ('duplicate', '{0}'::bigint[]), r;
    INSERT INTO enqueued VALUES ('reused', 3, queen.reference_v1('reused', r.referenced_partition, 'x', 0)), ('reused', 4, queen.reference_v1('reused', 'Default', 'x'));
    PERFORM pg_temp.is(pg_temp.job_states('reused'), 'completed pending pending pending', 'references to a reused id');
    PERFORM pg_temp.run_all('reused'), pg_temp.age_ids('reused', '2 hours'), pg_temp.x('reused', 5);
    PERFORM pg_temp.is(pg_temp.job_states('reused'), 'completed completed completed pending pending', 'without a position, the newest');

    -- Ids outlast the task's first definition, and a change of order or of the number of partitions.
    PERFORM pg_temp.x('early', 1), pg_temp.enqueue('early', 2, '[{"transactionId": "y"}, {}]'), queen.define_job_queue_v1('early', '{}');
    PERFORM pg_temp.is(pg_temp.x('early', 4) || ' ' || pg_temp.x('early', 5, '{"transactionId": "y"}'), '4=1 5=2', 'jobs from before the definition');
    PERFORM pg_temp.x('ordered', 1), queen.configure_queue_v1('ordered', '{"ordered": true}');
    PERFORM pg_temp.is(pg_temp.x('ordered', 2) || ' ' || pg_temp.x('ordered', 3, '{"transactionId": "y"}'), '2=1 3', 'order is added');
    PERFORM queen.configure_queue_v1('ordered', '{"ordered": false, "spreadPartitions": 7}');
    PERFORM pg_temp.is(pg_temp.x('ordered', 4) || ' ' || pg_temp.x('ordered', 5, '{"transactionId": "y"}'), '4=1 5=3', 'order is removed');

    PERFORM queen.configure_queue_v1('sealed', '{"encryptionEnabled": true}');
    PERFORM pg_temp.is(ARRAY(
        SELECT j.duplicate FROM generate_series(1, 2) i,
            queen.log_enqueue_v2('sealed', ARRAY[format('{"encrypted":"%s","iv":"AAAAAAAAAAAAAAAAAAAAAA==","authTag":"AAAAAAAAAAAAAAAAAAAAAA==","kid":"k"}', repeat('AAAA', i))],
                '{"transactionId": "x"}', true, NULL, -1, NULL) j), '{f,t}', 'an encrypted task');
END $$;

-- An id is also taken until its job has ended.
DO $$
DECLARE
    q text;
    v_repeats jsonb := '[{"transactionId": "x", "unique": true}, {"transactionId": "x", "partition": "a", "delayMs": 86400000}]';
BEGIN
    FOREACH q IN ARRAY ARRAY['{}', '{"partition": "a"}'] LOOP
        PERFORM queen.define_job_queue_v1(q, '{}'), pg_temp.x(q, 1, q::jsonb), pg_temp.age_ids(q, '3 days'), pg_temp.forget();
        PERFORM pg_temp.is(pg_temp.x(q, 2) || ' ' || pg_temp.enqueue(q, 3, v_repeats), '2=1 3=1 4=1', 'waiting');
        PERFORM pg_temp.take(q), pg_temp.is(pg_temp.x(q, 5, '{"partition": "a"}'), '5=1', 'running');
        PERFORM pg_temp.end_job(q, 1, 'failed'), pg_temp.is(pg_temp.x(q, 6, '{"priority": "high"}'), '6=1', 'retrying');
        PERFORM pg_temp.pass('1 hour'), pg_temp.take(q), pg_temp.end_job(q, 1, 'dlq');
        PERFORM queen.redrive_dead_letters_step_v1(q);
        PERFORM pg_temp.is(pg_temp.x(q, 7), '7=1', 'redriven'), pg_temp.is(pg_temp.run_all(q), '1', q);
        PERFORM pg_temp.is(pg_temp.x(q, 8, q::jsonb) || ' ' || pg_temp.x(q, 9), '8 9=8', 'ended');
    END LOOP;
END $$;

-- A job without a time moves a scheduled one with its id to now, whatever their keys and options.
DO $$
DECLARE
    v_old jsonb;
    v_new jsonb;
    q text;
BEGIN
    FOR v_old, v_new IN
        SELECT o, n FROM jsonb_array_elements('[{}, {"partition": "a"}, {"uniqueKey": "k"}]') o,
            jsonb_array_elements('[{"priority": "high"}, {"partition": "a"}, {"uniqueKey": "k"}]') n
    LOOP
        q := concat(v_old, v_new);
        PERFORM queen.define_job_queue_v1(q, '{}'), pg_temp.x(q, 1, v_old || '{"delayMs": 86400000}'), pg_temp.is(pg_temp.x(q, 2, v_new), '2', q);
        PERFORM pg_temp.is(pg_temp.job_states(q), 'pending pending', q), pg_temp.is(pg_temp.run_all(q), '2', q), pg_temp.age_ids(q, '2 days');
        PERFORM pg_temp.pass('2 days'), pg_temp.is(pg_temp.run_all(q), '', q), pg_temp.is(pg_temp.job_states(q), 'completed completed', q);
    END LOOP;

    q := 'moved';
    PERFORM queen.define_job_queue_v1(q, '{}'), pg_temp.x(q, 1, '{"delayMs": 60000, "uniqueKey": "k"}');
    PERFORM pg_temp.is(pg_temp.x(q, 2, '{"delayMs": 60000, "partition": "a", "uniqueKey": "k"}'), '2=?', 'a time and a key');
    PERFORM pg_temp.is(pg_temp.x(q, 3, '{"delayMs": 60000, "partition": "b"}') || ' ' || pg_temp.x(q, 4, '{"partition": "c"}'), '3 4', 'other keys');
    DELETE FROM queen.job_ids k USING queen.queues x WHERE x.id = k.queue_id AND x.name = q AND k.scope = 0; -- as in release 8
    PERFORM queen.push_v1(q, '5', 'a', 'x'), pg_temp.is(pg_temp.job_states(q), 'canceled pending scheduled pending', 'a push');
    PERFORM pg_temp.is(pg_temp.enqueue(q, 6, '[{"uniqueKey": "k"}]'), '6', 'the unique key of the replaced job');
END $$;

-- The ids from before a queue was a task's, or from before the upgrade, have no row.
DO $$
BEGIN
    PERFORM queen.configure_queue_v1('adopted', '{"ordered": false}'), queen.push_v1('adopted', '0');
    PERFORM pg_temp.x('adopted', 1);
    PERFORM queen.adopt_task_v1('adopted'), queen.define_job_queue_v1('adopted', '{}'), queen.define_job_queue_v1('upgraded', '{}');
    UPDATE queen.queues SET kind = 'log', records_completions = false WHERE name = 'upgraded';
    PERFORM queen.push_v1('upgraded', '0');
    PERFORM pg_temp.x('upgraded', 1);
    UPDATE queen.queues SET kind = 'task', records_completions = true, ids_recorded_from = NULL WHERE name = 'upgraded';
    PERFORM pg_temp.is(pg_temp.recorded('adopted') + pg_temp.recorded('upgraded'), '0', 'rows of earlier ids');
    UPDATE queen.schema_functions SET applied_at = now();
END $$;
DO $$
DECLARE
    v_queue text;
BEGIN
    FOREACH v_queue IN ARRAY '{adopted,upgraded}'::text[] LOOP
        PERFORM pg_temp.age_ids(v_queue, '50 minutes');
        UPDATE queen.schema_functions SET applied_at = now() - interval '50 minutes';
        PERFORM pg_temp.is(concat_ws(' ', pg_temp.x(v_queue, 2), pg_temp.x(v_queue, 3, '{"unique": true}'), pg_temp.x(v_queue, 4, '{"transactionId": "y"}')),
            '2=1 3=1 4', v_queue);
        ASSERT (SELECT p.status FROM queen.push_v1(v_queue, '1', 'Default', 'x') p) = 'duplicate';
        PERFORM pg_temp.run_all(v_queue), pg_temp.age_ids(v_queue, '20 minutes');
        UPDATE queen.schema_functions SET applied_at = now() - interval '70 minutes';
        PERFORM pg_temp.is(pg_temp.x(v_queue, 5, '{"transactionId": "y"}') || ' ' || pg_temp.x(v_queue, 6), '5=4 6', v_queue || ', a window later');
        ASSERT (pg_temp.job(v_queue, 6)).partition = 'Default-2400';
    END LOOP;
END $$;

-- A row stays until both its job and its window are gone.
DO $$
BEGIN
    PERFORM pg_temp.enqueue('forget', 1, '[{"transactionId": "x"}, {"transactionId": "dead"}, {"transactionId": "redriven"}]');
    PERFORM pg_temp.age_ids('forget', '2 days'), pg_temp.forget();
    PERFORM pg_temp.is(pg_temp.recorded('forget'), '3', 'waiting jobs');
    PERFORM pg_temp.take('forget'), pg_temp.end_job('forget', 1), pg_temp.end_job('forget', 2, 'dlq'), pg_temp.end_job('forget', 3, 'dlq');
    PERFORM pg_temp.delete_messages('forget'), queen.redrive_dead_letters_step_v1('forget', p_transaction_id => 'redriven');
    PERFORM pg_temp.age_ids('forget', '3 days'), pg_temp.forget();
    PERFORM pg_temp.is(pg_temp.recorded('forget'), '2', 'a dead letter and a redriven job');
    PERFORM pg_temp.run_all('forget'), pg_temp.delete_messages('forget'), queen.delete_dead_letters_v1('forget');
    PERFORM pg_temp.age_ids('forget', '5 days'), pg_temp.forget();
    PERFORM pg_temp.is(pg_temp.recorded('forget'), '0', 'no job');

    PERFORM queen.configure_queue_v1('forget', '{"dedupWindowSeconds": 7776000}'), pg_temp.x('forget', 4, '{"transactionId": "y"}'), pg_temp.run_all('forget');
    PERFORM pg_temp.delete_messages('forget'), pg_temp.age_ids('forget', '89 days'), pg_temp.forget();
    PERFORM pg_temp.is(pg_temp.recorded('forget'), '1', 'a row within its window');
    ASSERT (SELECT j.duplicate FROM queen.enqueue_v2('forget', '5', '{"transactionId": "y"}') j), 'a window that outlasts the job';

    PERFORM pg_temp.x('gone', 1), queen.delete_queue_v1('gone'), pg_temp.forget();
    PERFORM pg_temp.is(pg_temp.recorded('gone'), '0', 'a deleted queue');
    PERFORM pg_temp.is(pg_temp.x('gone', 2), '2', 'its successor');
END $$;

-- An archive is restored before its task is defined. It names the partitions that the jobs were in.
DO $$
BEGIN
    PERFORM queen.log_restore_v1('restored', 'archive', 0, 1, '{Default-2,Default-2401,Default-high-2400}', '{1,1,1}', '{1,2,3}', '{x,y,z}', NULL, NULL, NULL);
    PERFORM queen.define_job_queue_v1('restored', '{}');
    PERFORM pg_temp.is(ARRAY(
        SELECT j.duplicate FROM queen.enqueue_many_v2('restored', '{4,5,6,7}',
            '[{"transactionId": "x"}, {"transactionId": "y"}, {"transactionId": "z"}, {"transactionId": "new"}]') j),
        '{t,t,t,f}', 'restored ids');
END $$;

-- The clock was ten years ahead. In that time, maintenance examined the row of an older job, and another job was stored.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('clock', '{}'), pg_temp.x('clock', 1);
    UPDATE queen.job_ids k SET checked_at = now() + interval '15 years' FROM queen.queues q WHERE q.name = 'clock' AND k.queue_id = q.id;
    PERFORM pg_temp.x('clock', 2, '{"transactionId": "y"}');
    UPDATE queen.job_ids k SET stored_at = now() + interval '10 years', checked_at = now() + interval '10 years'
    FROM queen.queues q WHERE q.name = 'clock' AND k.queue_id = q.id AND k."offset" = 1;
    PERFORM queen.repair_clock_v1();
    PERFORM pg_temp.is(pg_temp.x('clock', 3) || ' ' || pg_temp.x('clock', 4, '{"transactionId": "y"}'), '3=1 4=2', 'duplicates after the repair');
    PERFORM pg_temp.run_all('clock'), pg_temp.age_ids('clock', '2 hours');
    PERFORM pg_temp.is(pg_temp.x('clock', 5, '{"transactionId": "y"}'), '5', 'a window after the repair');
    PERFORM pg_temp.run_all('clock'), pg_temp.delete_messages('clock'), pg_temp.age_ids('clock', '2 days'), pg_temp.forget();
    PERFORM pg_temp.is(pg_temp.recorded('clock'), '0', 'rows after the repair');
END $$;

DO $$
DECLARE
    v_pool uuid[] := ARRAY(SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'batch');
BEGIN
    ASSERT NOT EXISTS (SELECT FROM queen.verify_partitions_v1(v_pool));
    DELETE FROM queen.job_ids k WHERE k.partition_id = ANY (v_pool) AND k."offset" = 2;
    PERFORM pg_temp.is(ARRAY(SELECT v.check_name || ' ' || v."offset" FROM queen.verify_partitions_v1(v_pool) v), '{"job id 2"}', 'a lost row');
END $$;
ROLLBACK;

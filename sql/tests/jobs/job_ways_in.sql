-- A task's rules apply to every way in, when the call is accepted.
BEGIN;
SET LOCAL client_min_messages = error;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
SELECT FROM queen.push_v2('streamed', '0');
-- Each way stores the payload %2$s in the queue %1$L, with the partition %3$L and the headers %4$L.
CREATE TEMP TABLE ways (name text, call text);
INSERT INTO ways VALUES
    ('push', $q$SELECT queen.push_v2(%1$L, '%2$s', %3$L, NULL, NULL, %4$L)$q$),
    ('push_many', $q$SELECT queen.push_many_v2(%1$L, '{%2$s,%2$s}', ARRAY[%3$L], '{i%2$s,i%2$s}', NULL, ARRAY[%4$L, %4$L]::jsonb[])$q$),
    ('server', $q$SELECT queen.log_push_v1(ARRAY[%1$L], ARRAY[%3$L], '{1}', '{%2$s}', p_headers => ARRAY[%4$L])$q$),
    ('shared_call', $q$SELECT queen.log_push_v1(ARRAY['log', %1$L], ARRAY['Default', %3$L], '{1,1}', '{0,%2$s}', p_nonces => '{1,2}',
        p_skip_locked => true, p_headers => ARRAY[NULL, %4$L])$q$),
    ('transaction', $q$SELECT queen.log_transaction_v2(ARRAY[%1$L], ARRAY[%3$L], '{1}', '{%2$s}', NULL, '{}', '{}', '{}', '{}', '{}', '{}',
        p_headers => ARRAY[%4$L])$q$),
    ('stream', $q$SELECT queen.log_stream_cycle_v1(s.query_id, pg_temp.partition_id('streamed', 'Default'), p_queues => ARRAY[%1$L],
        p_partitions => ARRAY[%3$L], p_counts => '{1}', p_payloads => '{%2$s}', p_headers => ARRAY[%4$L])
        FROM queen.register_stream_query_v1('s', 'streamed', 'v1') s$q$),
    ('timer', $q$SELECT queen.schedule_v2(%1$L, '%2$s', now(), NULL, %3$L, NULL, %4$L)$q$),
    ('server_timer', $q$SELECT queen.log_apply_timers_v1(json_build_array(json_build_object('queue', %1$L, 'timer_key', gen_random_uuid(),
        'partition', %3$L, 'payload', '%2$s', 'delay_ms', 0, 'headers', %4$L::text)))$q$),
    ('enqueue_v1', $q$SELECT queen.enqueue_v1(%1$L, '%2$s', %3$L, NULL, %4$L, p_unique_key => %4$L::jsonb ->> 'regent-unique-key')$q$),
    ('enqueue_many_v1', $q$SELECT queen.enqueue_many_v1(%1$L, '{%2$s}', jsonb_build_object('partition', nullif(%3$L, 'Default'),
        'headers', %4$L::jsonb, 'uniqueKey', %4$L::jsonb ->> 'regent-unique-key'))$q$);
CREATE FUNCTION pg_temp.send(p_way ways, p_queue text, p_n integer, p_partition text DEFAULT 'Default', p_headers text DEFAULT NULL)
RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.refusal(format(p_way.call, p_queue, p_n, p_partition, p_headers))
$$;

DO $$
DECLARE
    w ways;
    q text;
BEGIN
    FOR w IN SELECT * FROM ways LOOP
        q := w.name || '-unique';
        PERFORM queen.define_job_queue_v1(q, '{"jobs": {"unique": true}}'), queen.enqueue_v2(q, '1');
        PERFORM pg_temp.is(pg_temp.send(w, q, n), 'accepted', q) FROM unnest('{1,2,2}'::integer[]) n;
        ASSERT (SELECT j.duplicate FROM queen.enqueue_v2(q, '2') j), q;
        PERFORM pg_temp.pass('1 second');
        PERFORM pg_temp.is(pg_temp.run_all(q), '1 2', q);

        q := w.name || '-priority';
        PERFORM queen.define_job_queue_v1(q, '{"jobs": {"priority": "low"}}'), queen.enqueue_v2(q, '0', '{"priority": "normal"}');
        PERFORM pg_temp.send(w, q, 1), pg_temp.send(w, q, 2, 'Default', '{"regent-priority": "high"}'), pg_temp.pass('1 second');
        PERFORM pg_temp.is(pg_temp.run_all(q), '2|0|1', q);

        q := w.name || '-expires';
        PERFORM queen.define_job_queue_v1(q, '{"jobs": {"expiresMs": 60000}}'), pg_temp.send(w, q, 1), pg_temp.pass('2 minutes');
        PERFORM pg_temp.send(w, q, 2), pg_temp.pass('1 second');
        PERFORM pg_temp.is(pg_temp.run_all(q), '2', q);

        q := w.name || '-keys';
        PERFORM queen.define_job_queue_v1(q, '{"ordered": true, "jobs": {"needsPartition": true, "needsUniqueKey": true, "priority": "high"}}');
        ASSERT pg_temp.send(w, q, 1, 'Default', '{"regent-unique-key": "u"}') LIKE 'QN400 %partition is required%', q;
        ASSERT pg_temp.send(w, q, 2, 'anna') ~ '^QN400 .*(regent-unique-key|uniqueKey) is required', q;
        PERFORM pg_temp.is(pg_temp.send(w, q, n, 'anna', '{"regent-unique-key": "u"}'), 'accepted', q) FROM unnest('{3,4}'::integer[]) n;
        PERFORM pg_temp.pass('1 second');
        PERFORM pg_temp.is(pg_temp.run_all(q), '3', q);

        q := w.name || '-default';
        PERFORM queen.define_job_queue_v1(q, '{"partitionConcurrency": 1, "jobs": {"needsPartition": true}}');
        PERFORM pg_temp.send(w, q, 1, 'Default-2'), pg_temp.pass('1 second');
        PERFORM queen.enqueue_v2(q, '2', '{"partition": "Default-2"}'), queen.enqueue_v2(q, '3', '{"partition": "Default"}');
        PERFORM pg_temp.is(ARRAY(SELECT m.partition FROM queen.pop_v2(q, 10, p_max_partitions => 0) m ORDER BY 1),
            '{regent-key:Default,regent-key:Default-2,regent-key:Default-2}', q);
    END LOOP;
END $$;

-- The key Default, and the results of a push.
DO $$
DECLARE
    r_first queen.pushed_message;
    r queen.pushed_message;
    r_timer queen.timer_result_row;
BEGIN
    PERFORM queen.define_job_queue_v1('keyed', '{"partitionConcurrency": 1, "jobs": {"needsPartition": true}}');
    PERFORM queen.enqueue_v2('keyed', to_json(n), jsonb_build_object('partition', 'Default', 'transactionId', n::text)) FROM generate_series(1, 3) n;
    PERFORM pg_temp.is(pg_temp.take('keyed', 1) || '|' || pg_temp.take('keyed', 1), '1|', 'the key Default runs one job at a time');
    PERFORM pg_temp.is(ARRAY(SELECT DISTINCT j.key FROM queen.jobs j WHERE j.task = 'keyed'), '{Default}', 'the key in lists');

    PERFORM queen.define_job_queue_v1('results', '{"jobs": {"unique": true}}');
    r_first := queen.push_v2('results', '1', p_transaction_id => 'first', p_key => 'k');
    r := queen.push_v2('results', '1', p_transaction_id => 'second');
    r_first.status := 'duplicate';
    PERFORM pg_temp.is(r::text, r_first::text, 'a duplicate names the original');
    ASSERT (SELECT m.key = 'k' AND m.id = r.message_id FROM queen.read_v2('results', r.partition, r."offset", 1) m);
    r_timer := queen.schedule_v2('results', '1', now() + interval '1 hour');
    ASSERT (SELECT r_timer.status = 'duplicate' AND j."offset" = r."offset" AND j.state = 'pending'
        FROM queen.get_job_v2(queen.reference_v1('results', 'Default', r_timer.transaction_id, p_deliver_at => r_timer.deliver_at)) j);
    PERFORM queen.enqueue_v2('results', '2', '{"delayMs": 60000}');
    r := queen.push_v2('results', '2');
    PERFORM pg_temp.is(r.status || ' ' || (queen.get_job_v2(queen.reference_v1('results', r.partition, r.transaction_id, r."offset"))).state,
        'duplicate scheduled', 'the duplicate of a delayed job');
    PERFORM pg_temp.is(current_setting('lock_timeout'), (SELECT reset_val FROM pg_settings WHERE name = 'lock_timeout'), 'the caller''s timeout');
END $$;

-- A delayed job does not use an id again.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('ids', '{}'), queen.enqueue_v1('ids', '1', p_transaction_id => 'a');
    PERFORM queen.enqueue_v1('ids', '2', p_transaction_id => 'a', p_deliver_at => now());
    PERFORM queen.schedule_v2('ids', '3', now(), p_transaction_id => 'a');
    PERFORM queen.schedule_v2('ids', to_json(n), now(), p_transaction_id => 'b') FROM generate_series(4, 5) n;
    PERFORM pg_temp.pass('1 second');
    PERFORM pg_temp.is(pg_temp.run_all('ids'), '1 5', 'repeated timers');
END $$;

-- The task's own calls keep their options, and nothing that has been accepted is refused later.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('later', '{"jobs": {}}');
    PERFORM queen.schedule_v2('later', '1', now());
    PERFORM queen.set_schedule_v1('later', 's', '@yearly', '2');
    PERFORM queen.define_job_queue_v1('later', '{"ordered": true, "jobs": {"needsPartition": true, "needsUniqueKey": true}}');
    ASSERT pg_temp.refusal($q$SELECT queen.set_schedule_v1('later', 'new', '@yearly', '0')$q$) LIKE 'QN400 partition %';
    PERFORM queen.fire_schedule_v1('later', 's');
    PERFORM pg_temp.pass('1 second');
    PERFORM queen.log_push_v1('{later}', '{Default}', '{1}', '{3}', p_own_options => '{t}');
    PERFORM queen.log_push_v1('{later}', '{anna}', '{2}', '{4,5}', p_own_options => '{t,f}', p_headers => ARRAY[NULL, '{"regent-unique-key": "u"}']);
    PERFORM queen.log_replay_spool_v1(gen_random_uuid(), 1, 0, 1, '{later}', '{Default}', '{2}', '{6,7}', '{a,b}',
        p_headers => ARRAY['{"regent-priority": "high"}', '{"regent-unique-key": ""}']);
    PERFORM pg_temp.is(replace(pg_temp.run_all('later'), '|', ' '), '1 2 3 4 5 6 7', 'accepted jobs');

    PERFORM queen.define_job_queue_v1('spool', '{"jobs": {"unique": true, "expiresMs": 600000}}');
    PERFORM queen.log_replay_spool_v1(gen_random_uuid(), 1, 0, 1, '{spool,spool}', '{Default,Default}', '{2,2}', '{1,2,3,3}', '{a,b,c,d}',
        p_reference_times => ARRAY[date_trunc('second', now()) - interval '1 hour', date_trunc('second', now())], p_own_options => '{f,t,f,f}');
    PERFORM pg_temp.is(pg_temp.run_all('spool'), '2 3', 'the expiry of a spooled job counts from its push');
    PERFORM pg_temp.is((queen.get_job_v2(queen.reference_v1('spool', 'Default', 'd', p_deliver_at => date_trunc('second', now())))).state,
        'completed', 'the reference of a spooled duplicate');
END $$;

-- A dead letter of another queue needs the keys of a task, and an archive cannot be restored into a unique task.
DO $$
DECLARE
    v_replay text;
BEGIN
    PERFORM queen.define_job_queue_v1('to-unique', '{"jobs": {"unique": true}}');
    PERFORM queen.define_job_queue_v1('to-keyed', '{"ordered": true, "jobs": {"needsPartition": true}}');
    PERFORM queen.enqueue_v2('plain', '1'), queen.enqueue_v2('renamed', '2', '{"unique": true}');
    PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, NULL, 'dlq')
    FROM unnest('{plain,renamed}'::text[]) q, queen.pop_v2(q) m;
    SELECT format('SELECT queen.replay_dead_letter_v1(%L, %%L, %%L)', d.id) INTO v_replay FROM queen.log_dlq d
    WHERE d.queue_id = (SELECT q.id FROM queen.queues q WHERE q.name = 'plain');
    ASSERT pg_temp.refusal(format(v_replay, 'to-unique', NULL)) LIKE 'QN409 %has no unique key%';
    ASSERT pg_temp.refusal(format(v_replay, 'to-keyed', NULL)) LIKE 'QN409 %partition is required%';
    EXECUTE format(v_replay, 'to-keyed', 'anna');
    PERFORM queen.replay_dead_letter_v1(d.id, 'to-unique') FROM queen.log_dlq d
    WHERE d.queue_id = (SELECT q.id FROM queen.queues q WHERE q.name = 'renamed');
    ASSERT (SELECT j.duplicate FROM queen.enqueue_v2('to-unique', '2') j);
    ASSERT pg_temp.refusal($q$SELECT queen.log_restore_v1('to-unique', 'file', 0, 1, '{Default}', '{1}', '{2}', '{a}', NULL, NULL, NULL)$q$)
        LIKE 'QN409 %restore into another queue%';
    PERFORM pg_temp.is(pg_temp.run_all('to-keyed') || ' ' || pg_temp.run_all('to-unique'), '1 2', 'redriven jobs');

    PERFORM queen.delete_queue_v1('to-unique'), queen.configure_queue_v1('to-unique');
    PERFORM queen.push_v2('to-unique', '3') FROM generate_series(1, 3);
    PERFORM pg_temp.is(pg_temp.run_all('to-unique'), '3', 'the rules of a task that has been deleted and configured again');
END $$;

-- A task with numbered partitions receives the copies of a feed and the records of Kafka producers.
CREATE FUNCTION pg_temp.produce(p_topic text, p_n integer) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(r.error, r.status)
    FROM queen.log_produce_v1(ARRAY[p_topic], '{0}', '{1}', '{1}', '{-1}', '{-1}', '{-1}', '{f}', ARRAY[p_n::text], NULL, NULL, NULL) r
$$;
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('topic', '{"ordered": true, "jobs": {"needsPartition": true, "expiresMs": 60000}}');
    PERFORM queen.configure_queue_v1('topic', '{"numberedPartitions": 1}');
    PERFORM pg_temp.produce('topic', 1), pg_temp.pass('2 minutes'), pg_temp.produce('topic', 2);
    PERFORM pg_temp.is(pg_temp.run_all('topic'), '2', 'records expire');

    PERFORM queen.define_job_queue_v1('topic', '{"ordered": true, "jobs": {"unique": true}}');
    PERFORM pg_temp.is(pg_temp.produce('topic', 3), 'INVALID_RECORD', 'records cannot be unique');
    PERFORM queen.configure_queue_v1('source', '{"feedQueue": "topic"}');
    PERFORM queen.push_many_v1('source', '{4,5,4}');
    PERFORM queen.log_feed_step_v1(q.id) FROM queen.queues q WHERE q.name = 'source';
    PERFORM pg_temp.is(pg_temp.run_all('topic'), '4 5', 'copies are unique');
END $$;
ROLLBACK;

-- One call stores immediate and delayed jobs, and a duplicate by its id refers to the first.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('q');
    PERFORM pg_temp.is(pg_temp.enqueue('q', 0, '[{}, {"priority": "high", "headers": {"a": "b", "regent-unique-key": "forwarded"}},
        {"transactionId": "x"}, {"partition": "p", "transactionId": "w"}, {"delayMs": 60000}, {"transactionId": "x"}, null,
        {"delayMs": 60000, "transactionId": "y", "partition": "a/b"}, {"delayMs": 1, "transactionId": "y", "partition": "a/b"}]'),
        '0 1 2 3 4 5=2 6 7 8=7', 'a mixed call');
    PERFORM pg_temp.is(pg_temp.job_states('q'), 'pending pending pending pending scheduled pending pending scheduled scheduled', 'its states');
    PERFORM pg_temp.is((SELECT timer_key FROM queen.log_timers WHERE transaction_id = 'y'), 'a%2Fb/y', 'the key that clients give such a timer');
    PERFORM pg_temp.is(pg_temp.run_all('q'), '1|0 2 3 6', 'the immediate jobs');
    PERFORM pg_temp.is((SELECT headers FROM held WHERE n = 1), '{"a": "b", "regent-priority": "high"}', 'headers');

    PERFORM pg_temp.is(pg_temp.enqueue('q', 9, '[{"transactionId": "x"}, {"transactionId": "x", "delayMs": 60000}]'), '9=2 10=2', 'a known id');
    PERFORM pg_temp.is(pg_temp.enqueue('q', 11, '[{"transactionId": "x", "delayMs": 7200000}]'), '11', 'an id that will have left the window');
    PERFORM pg_temp.is(pg_temp.enqueue('q', 12, '[{"transactionId": "y", "partition": "a/b", "delayMs": 90000}]'), '12=?', 'a replaced timer');
    PERFORM pg_temp.pass('2 minutes');
    PERFORM pg_temp.is(pg_temp.run_all('q'), '4 12', 'the delayed jobs');
    PERFORM pg_temp.is((pg_temp.job('q', 7)).state || (pg_temp.job('q', 4)).state, 'completedcompleted', 'the references of timers');

    PERFORM queen.define_job_queue_v1('ordered', '{"ordered": true}');
    PERFORM pg_temp.is((SELECT count(DISTINCT j.reference) FROM queen.enqueue_many_v1('ordered',
        ARRAY(SELECT to_json(i) FROM generate_series(1, 1500) i), '{"partition": "p"}') j), 1500, 'more than one segment');
    PERFORM pg_temp.is(ARRAY(SELECT p.payload::text::integer FROM queen.pop_v2('ordered', 2000) p), ARRAY(SELECT generate_series(1, 1500)), 'order');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.enqueue_many_v1('q', '{}')), 0, 'no jobs');
END $$;

DO $$
DECLARE
    r record;
BEGIN
    FOR r IN SELECT * FROM (VALUES
        ('{"uniqe": true}', 'uniqe'), ('{"unique": "yes"}', 'unique'), ('{"uniqueKey": ""}', 'uniqueKey'), (E'{"uniqueKey": "a\\nb"}', 'uniqueKey'),
        ('{"transactionId": ""}', 'transactionId'), ('{"partition": ""}', 'partition'), ('{"priority": "urgent"}', 'priority'),
        ('{"priority": "high", "partition": "p"}', 'priority'), ('{"headers": {"a": 1}}', 'headers'), ('{"expiresMs": 0}', 'expiresMs'),
        ('{"delayMs": 1, "deliverAt": "2030-01-01T00:00:00Z"}', 'delayMs'), ('{"delayMs": 1e30}', 'delayMs'), ('7', 'options'),
        ('{"expiresAt": "2030-13-01T00:00:00Z"}', 'expiresAt'), ('{"deliverAt": "2030-01-01T00:00:00"}', 'deliverAt')) v (options, field)
    LOOP
        PERFORM pg_temp.is(split_part(pg_temp.refusal(format($q$SELECT queen.enqueue_many_v1('q', '{1,2}', '[{}, %s]')$q$, r.options)), ' jobs[1].', 2),
            r.field, r.options);
    END LOOP;
    ASSERT pg_temp.refusal($q$SELECT queen.enqueue_many_v1('q', '{1,2}', '[{}]')$q$) LIKE 'QN400 p_options %';
    ASSERT pg_temp.refusal($q$SELECT queen.enqueue_many_v1('q', ARRAY[NULL::json])$q$) LIKE 'QN400 jobs[0].payload %';
    ASSERT pg_temp.refusal($q$SELECT queen.enqueue_many_v1('', '{1}')$q$) LIKE 'QN400 queue %';
    ASSERT pg_temp.refusal($q$SELECT queen.enqueue_many_v1('q', array_fill('1'::json, '{100001}'))$q$) LIKE 'QN413 %';
    ASSERT pg_temp.refusal($q$SELECT queen.enqueue_many_v1('ordered', '{1}', '{"priority": "high"}')$q$) LIKE 'QN400 priority %';
    PERFORM queen.configure_queue_v1('secret', '{"encryptionEnabled": true}');
    ASSERT pg_temp.refusal($q$SELECT queen.enqueue_many_v1('secret', '{1}', '{"delayMs": 1}')$q$) LIKE 'QN409 %';
END $$;

-- Progress is separate from the output, needs the lease, and goes when the job starts again.
DO $$
DECLARE
    h held;
BEGIN
    PERFORM queen.define_job_queue_v1('slow'), pg_temp.enqueue('slow', 0, '[{}]'), pg_temp.take('slow');
    SELECT * INTO h FROM held WHERE queue = 'slow';
    PERFORM queen.set_progress_v1(h.partition_id, h.at, h.lease_id, '1'), queen.set_output_v1(h.partition_id, h.at, h.lease_id, '"done"'),
        queen.set_progress_v1(h.partition_id, h.at, h.lease_id, '{"b": 1,  "a": 2}'), pg_temp.end_job('slow', 0);
    PERFORM pg_temp.is(j.progress::text || j.output::text, '{"b": 1,  "a": 2}"done"', 'progress') FROM pg_temp.job('slow', 0) j;
    ASSERT pg_temp.refusal(format('SELECT queen.set_progress_v1(%L, %s, %L, ''2'')', h.partition_id, h.at, h.lease_id)) LIKE 'QN409 leaseId %';
    PERFORM pg_temp.old_seek('slow', '2000-01-01');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.kv), 0, 'rows after a seek back');
END $$;
ROLLBACK;

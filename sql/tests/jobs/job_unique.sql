-- A unique key is held until its job ends in any way, and is free at once afterward.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
DO $$
DECLARE
    q text;
    k jsonb := '{"uniqueKey": "k", "partition": "p"}';
    v_letter uuid;
BEGIN
    FOREACH q IN ARRAY ARRAY['{}', '{"ordered": true}', '{"ordered": true, "conflation": true}'] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb);
        PERFORM pg_temp.is(pg_temp.enqueue(q, 0, jsonb_build_array(k, k || '{"partition": "other", "delayMs": 1}')), '0 1=0', q);
        PERFORM pg_temp.take(q);
        -- With one_run_per, a request would follow the run; see job_last_request.sql.
        PERFORM pg_temp.is(pg_temp.enqueue(q, 2, jsonb_build_array(k)), '2=0', q || ' running') WHERE q NOT LIKE '%conflation%';
        PERFORM pg_temp.end_job(q, 0, 'failed'), pg_temp.is(pg_temp.enqueue(q, 3, jsonb_build_array(k)), '3=0', q || ' retrying');
        PERFORM pg_temp.pass('1 minute'), pg_temp.is(pg_temp.run_all(q), '0', q);
        PERFORM pg_temp.is(pg_temp.enqueue(q, 4, jsonb_build_array(k || '{"delayMs": 60000}')), '4', q || ' completed');
        PERFORM pg_temp.is(pg_temp.enqueue(q, 5, jsonb_build_array(k)), '5=4', q || ' scheduled');
        PERFORM pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.enqueue(q, 6, jsonb_build_array(k)), '6=4', q || ' fired');
        PERFORM pg_temp.take(q), queen.cancel_job_v1((pg_temp.job(q, 4)).reference);
        PERFORM pg_temp.end_job(q, 4, 'failed'), pg_temp.is(pg_temp.enqueue(q, 8, jsonb_build_array(k || '{"expiresMs": 60000}')), '8', q || ' canceled');
        PERFORM pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.enqueue(q, 9, jsonb_build_array(k || '{"expiresMs": 60000}')), '9', q || ' expired');
        PERFORM pg_temp.is(pg_temp.take(q), '9', q), pg_temp.end_job(q, 9, 'dlq');
        PERFORM pg_temp.is(pg_temp.enqueue(q, 10, jsonb_build_array(k)), '10', q || ' dead letter');
        PERFORM pg_temp.take(q), pg_temp.end_job(q, 10, 'dlq'), pg_temp.enqueue(q, 11, jsonb_build_array(k || '{"partition": "other"}'));

        v_letter := (pg_temp.job(q, 9)).dead_letter_id;
        PERFORM pg_temp.is((SELECT r.result || ': ' || r.error FROM queen.replay_dead_letter_v1(v_letter) r),
            'duplicate: an unfinished job has its unique key "k"; the dead letter is kept', q);
        PERFORM pg_temp.is(pg_temp.run_all(q), '11', q), pg_temp.pass('1 hour');
        PERFORM pg_temp.is((SELECT string_agg(r.result, ' ') FROM queen.redrive_dead_letters_step_v1(q) r), 'moved duplicate', q);
        PERFORM pg_temp.is(pg_temp.enqueue(q, 12, jsonb_build_array(k)), '12=?', q || ' redriven');
        PERFORM pg_temp.is(pg_temp.run_all(q), '9', q || ': a redriven job does not expire');
        PERFORM pg_temp.is((SELECT headers ? 'regent-expires-at' FROM held WHERE queue = q AND n = 9), false, q);

        -- A job that repeats an id takes no key, not even from the next job of the call.
        PERFORM pg_temp.enqueue(q, 13, jsonb_build_array(k || '{"transactionId": "x"}')), pg_temp.run_all(q);
        PERFORM pg_temp.is(pg_temp.enqueue(q, 14, jsonb_build_array(k || '{"transactionId": "x"}', k, k)), '14=13 15 16=15', q);
        PERFORM pg_temp.old_seek(q);
        PERFORM pg_temp.is(pg_temp.enqueue(q, 17, jsonb_build_array(k)), '17', q || ' skipped');
    END LOOP;

    PERFORM pg_temp.run_all('{}'), queen.delete_queue_v1('{"ordered": true}');
    UPDATE queen.unique_keys SET check_at = now() - interval '1 second';
    PERFORM queen.log_forget_groups_step_v1();
    PERFORM pg_temp.is((SELECT string_agg(queue, ' ') FROM queen.unique_keys WHERE check_at > now()), q, 'maintenance keeps the keys that are held');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.unique_keys), 1, 'and deletes the others');
END $$;

-- The clients cancel a job in the group of its task, which does not exist before the first worker has popped.
DO $$
DECLARE
    q text;
    k jsonb := '[{"uniqueKey": "k"}]';
BEGIN
    FOREACH q IN ARRAY '{"{\"retryLimit\": 1}", "{\"retryLimit\": 1, \"ordered\": true, \"conflation\": true}"}'::text[] LOOP
        PERFORM queen.ensure_job_queue_v1(q, q::jsonb);
        PERFORM pg_temp.is(pg_temp.enqueue(q, 0, k || k), '0 1=0', q);
        PERFORM pg_temp.is(pg_temp.enqueue(q, 2, k), '2=0', q || ' pending');
        PERFORM queen.cancel_job_v1((pg_temp.job(q, 0)).reference, coalesce(pg_temp.group_of(q), '__QUEUE_MODE__'));
        PERFORM pg_temp.is(pg_temp.job_states(q), 'canceled canceled canceled', q || ' without a group');
        PERFORM pg_temp.is(pg_temp.enqueue(q, 3, k), '3', q || ' canceled');
    END LOOP;
END $$;

-- An operator can also end a job by deleting its timer, its message or its queue.
DO $$
DECLARE
    k jsonb := '[{"uniqueKey": "k"}]';
BEGIN
    PERFORM pg_temp.enqueue('deleted', 0, '[{"uniqueKey": "k", "transactionId": "t", "delayMs": 60000}]');
    PERFORM queen.cancel_timer_v1('deleted', 't');
    PERFORM pg_temp.is(pg_temp.enqueue('deleted', 1, k), '1', 'the timer');
    PERFORM queen._retention_step((pg_temp.job('deleted', 1)).partition_id, queen._retention_rules(now() + interval '1 day'));
    PERFORM pg_temp.is(pg_temp.enqueue('deleted', 2, k), '2', 'the message'), queen.delete_queue_v1('deleted');
    PERFORM pg_temp.is(pg_temp.enqueue('deleted', 3, k), '3', 'the queue');
END $$;

-- A key stays with a timer that replaces another, and does not follow a redrive to another queue.
DO $$
DECLARE
    k jsonb := '[{"uniqueKey": "k"}]';
BEGIN
    PERFORM pg_temp.enqueue('replaced', 0, '[{"transactionId": "t", "delayMs": 60000}]');
    PERFORM pg_temp.enqueue('replaced', 1, '[{"transactionId": "t", "delayMs": 90000, "uniqueKey": "k"}]');
    PERFORM pg_temp.is(pg_temp.enqueue('replaced', 2, k), '2=1', 'a replaced timer');

    PERFORM pg_temp.enqueue('from', 0, k), pg_temp.take('from'), pg_temp.end_job('from', 0, 'dlq');
    PERFORM queen.replay_dead_letter_v1((pg_temp.job('from', 0)).dead_letter_id, 'to');
    PERFORM pg_temp.is(pg_temp.enqueue('from', 1, k), '1', 'the old queue'), pg_temp.is(pg_temp.enqueue('to', 1, k), '1=?', 'the new queue');
END $$;

-- The default key depends on the value of a payload, and not on how it is written.
DO $$
DECLARE
    v_payloads json[] := ARRAY['{"a": 1.50, "b": [10, null]}', E'{"b":[1e1,null],"\\u0061":1.5}', '{"a": 1.5, "b": [1, null]}', '"1.0"', '"1"', '1', '1.0',
        E'"\\u0000"', E'"\\\\u0000"', E'"\\u0001\\u0001"', E'"\\u0000"'];
BEGIN
    PERFORM pg_temp.is((SELECT array_agg(j.item) FILTER (WHERE j.duplicate) FROM queen.enqueue_many_v1('values', v_payloads, '{"unique": true}') j),
        '{1,6,10}', 'equal payloads');
    PERFORM pg_temp.is(queen.enqueue_v1('values', '1.00', p_unique => true), queen.enqueue_v1('values', '1', p_unique => true,
        p_deliver_at => now() + interval '1 day'), 'enqueue_v1');
    ASSERT NOT (SELECT j.duplicate FROM queen.enqueue_many_v1('other queue', '{1}', '{"unique": true}') j);
END $$;
ROLLBACK;

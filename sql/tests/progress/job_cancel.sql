-- After the answer canceled a group does not receive the message, and after canceling it is not retried or dead-lettered.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/jobs.sql
DO $$
DECLARE
    q text;
    o jsonb;
BEGIN
    FOREACH o IN ARRAY '{"{\"ordered\": true}", "{\"ordered\": false}"}'::jsonb[] LOOP
        q := 'pending ' || o::text;
        PERFORM pg_temp.jobs(q, 6, o);
        PERFORM queen.log_subscribe_v1(q, 'other', 'all');
        PERFORM pg_temp.is(pg_temp.cancel(q, i), 'canceled', q) FROM unnest('{0,2,3,5,2}'::integer[]) i;
        PERFORM pg_temp.is(pg_temp.states(q, 6), 'canceled pending canceled canceled pending canceled', q);
        PERFORM pg_temp.is(pg_temp.drain(q), '1 4', q);
        PERFORM pg_temp.is(pg_temp.states(q, 6), 'canceled completed canceled canceled completed canceled', q);
        PERFORM pg_temp.is(pg_temp.cancel(q, 1), 'completed', q || ': too late');
        PERFORM pg_temp.is(pg_temp.states(q, 2, 'other'), 'pending pending', q || ': another group');
        PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1(q, 10, 'other')), 6, q || ': another group');
        PERFORM queen.seek_consumer_group_v1(q, 'g', p_timestamp => '2000-01-01T00:00:00Z');
        PERFORM pg_temp.is(pg_temp.drain(q), '1 4', q || ': after a seek');

        q := 'later group ' || o::text;
        PERFORM queen.configure_queue_v1(q, o), pg_temp.push(q, 3);
        PERFORM pg_temp.is(pg_temp.cancel(q, 1, NULL), 'canceled', q);
        PERFORM pg_temp.is(pg_temp.states(q, 3, NULL), 'pending canceled pending', q);
        PERFORM pg_temp.is(pg_temp.drain(q), '0 2', q);
        PERFORM pg_temp.is(pg_temp.states(q, 3), 'completed canceled completed', q);
        PERFORM pg_temp.is((SELECT string_agg(m."offset"::text, ' ') FROM generate_series(1, 3) i,
            queen.pop_v1(q, i, 'acks itself', 'p', p_auto_ack => true) m), '0 2', q || ': autoAck');

        q := 'back-off ' || o::text;
        PERFORM pg_temp.jobs(q, 2, o || '{"retryBackoffMs": 3600000}');
        PERFORM pg_temp.pop(q, 1), pg_temp.finish(q, '0f');
        PERFORM pg_temp.is(pg_temp.cancel(q, 0), 'canceled', q);
        PERFORM pg_temp.is(pg_temp.drain(q), '1', q || ': the next message does not wait');
        PERFORM pg_temp.is((SELECT ROW(j.state, j.attempts, j.last_error)::text FROM queen.get_job_v1(pg_temp.ref(q, 0)) j),
            '(canceled,1,"why 0f")', q);

        q := 'leased ' || o::text;
        PERFORM pg_temp.jobs(q, 5, o || '{"retryLimit": 0, "retryBackoffMs": 3600000, "maxDeliveries": 1}');
        FOR i IN 0..3 LOOP
            PERFORM pg_temp.is(pg_temp.pop(q, 1), i::text, q);
            PERFORM pg_temp.is(pg_temp.cancel(q, i), 'canceling', q);
            PERFORM pg_temp.is(string_agg(c."offset"::text, ' '), i::text, q || ': its worker can see it')
            FROM queen.log_list_canceled_v1('g', ARRAY[pg_temp.partition_id(q)], ARRAY[i], '{9}') c;
            PERFORM CASE i WHEN 3 THEN pg_temp.elapse(q, '1 hour')::text ELSE pg_temp.finish(q, i || substr('fdc', i + 1, 1)) END;
        END LOOP;
        PERFORM pg_temp.is(pg_temp.drain(q), '4', q);
        PERFORM pg_temp.is(pg_temp.states(q, 5), 'canceled canceled completed canceled completed', q);
        PERFORM pg_temp.is(pg_temp.dead_letters(q), 0, q);

        q := 'batch ' || o::text;
        PERFORM pg_temp.jobs(q, 3, o || '{"retryLimit": 0}');
        PERFORM pg_temp.pop(q, 3);
        PERFORM pg_temp.is(pg_temp.cancel(q, 1), 'canceling', q);
        PERFORM pg_temp.finish(q, '0c 1f 2r');
        PERFORM pg_temp.is(left(pg_temp.drain(q), 1), '2', q);
        PERFORM pg_temp.is(pg_temp.states(q, 3), 'completed canceled completed', q);

        q := 'same transaction ' || o::text;
        PERFORM pg_temp.jobs(q, 3, o);
        PERFORM pg_temp.pop(q, 1), pg_temp.finish(q, '0c');
        SET CONSTRAINTS ALL DEFERRED;
        PERFORM queen.cancel_job_v1(pg_temp.ref(q, 1));
        PERFORM pg_temp.is(pg_temp.drain(q), '2', q);
    END LOOP;

    PERFORM queen.log_subscribe_v1('conflated', 'g', 'all', p_conflation => true);
    PERFORM pg_temp.push('conflated', 4);
    PERFORM pg_temp.cancel('conflated', 3), pg_temp.cancel('conflated', 2);
    PERFORM pg_temp.is(pg_temp.drain('conflated'), '1', 'the newest message that is not canceled');
    PERFORM pg_temp.is(pg_temp.states('conflated', 4), 'completed completed canceled canceled', 'conflated');

    PERFORM pg_temp.jobs('refusals', 1), queen.configure_queue_v1('topic', '{"numberedPartitions": 1}');
    ASSERT pg_temp.refusal($q$SELECT pg_temp.cancel('refusals', 0, 'misspelled')$q$) LIKE 'QN404 consumerGroup %';
    ASSERT pg_temp.refusal($q$SELECT queen.cancel_job_v1(queen.enqueue_v1('topic', '1'))$q$) LIKE 'QN409 consumerGroup Kafka%';
    PERFORM pg_temp.is((SELECT j.state FROM queen.cancel_job_v1(pg_temp.ref('refusals', 0), NULL, gen_random_uuid()) j),
        'unknown', 'another tenant');
    PERFORM pg_temp.is(pg_temp.drain('refusals'), '0', 'nothing was canceled');
END $$;

DO $$ -- an operator ends the lease of a canceled job whose handler hangs, and a redrive must not run it again
DECLARE
    q text;
    o jsonb;
BEGIN
    FOREACH o IN ARRAY '{"{\"ordered\": true}", "{\"ordered\": false}"}'::jsonb[] LOOP
        q := 'hanging ' || o::text;
        PERFORM pg_temp.jobs(q, 2, o), pg_temp.pop(q, 1), pg_temp.cancel(q, 0), queen.dead_letter_message_v1(q, 'g', 'p', 0);
        PERFORM pg_temp.is(pg_temp.states(q, 2), 'canceled pending', q);
        PERFORM pg_temp.is(pg_temp.dead_letters(q), 0, q || ': dead letters');
        PERFORM pg_temp.is(pg_temp.drain(q), '1', q);
    END LOOP;
END $$;

DO $$
BEGIN
    PERFORM pg_temp.jobs('not ours', 1), queen.log_subscribe_v1('not ours', 'other', 'all');
    PERFORM pg_temp.cancel('not ours', 0, 'other'), pg_temp.pop('not ours', 1), pg_temp.finish('not ours', '0d');
    PERFORM pg_temp.is(pg_temp.states('not ours', 1), 'dead_letter', 'a job that is canceled only for another group');
END $$;
ROLLBACK;

-- No attempt starts after the expiry. A job that has failed or is blamed for a crash becomes a dead letter instead, and any other is canceled.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql

CREATE FUNCTION pg_temp.fail(p_queue text, p_n integer, p_delay_ms integer) RETURNS boolean LANGUAGE sql AS $$
    SELECT a.dlq FROM held h, queen.nack_v1(h.partition_id, ARRAY[h.id], h.lease_id, pg_temp.group_of(h.queue), p_error => 'no signal', p_retry_after_ms => p_delay_ms) a
    WHERE h.queue = p_queue AND h.n = p_n
$$;

-- Returns what is delivered after a further job has been enqueued, and how the job before that has ended.
CREATE FUNCTION pg_temp.ending(p_queue text, p_n integer) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_ran text;
    r queen.job_row_v2;
BEGIN
    PERFORM pg_temp.enqueue(p_queue, p_n + 1, '[{"partition": "p"}]');
    v_ran := pg_temp.run_all(p_queue);
    r := pg_temp.job(p_queue, p_n);
    RETURN format('%s, %s after %s: %s', v_ran, CASE WHEN r.expired THEN 'expired' ELSE r.state END, r.attempts, r.last_error);
END $$;

DO $$
DECLARE
    q text;
    e jsonb := '[{"partition": "p", "expiresMs": 60000}]';
BEGIN
    FOREACH q IN ARRAY ARRAY['{}', '{"maxDeliveries": 0}', '{"ordered": true}', '{"ordered": true, "maxDeliveries": 0}',
        '{"ordered": true, "conflation": true}'] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb - 'maxDeliveries');
        PERFORM queen.configure_queue_v1(q, '{"maxDeliveries": 0}') WHERE q::jsonb ? 'maxDeliveries';

        PERFORM pg_temp.enqueue(q, 0, e), pg_temp.take(q);
        ASSERT NOT pg_temp.fail(q, 0, 20000), q;
        PERFORM pg_temp.pass('30 seconds'), pg_temp.is(pg_temp.take(q), '0', q || ' a retry in time');
        ASSERT pg_temp.fail(q, 0, 40000), q || ' the back-off would end too late';
        PERFORM pg_temp.is(pg_temp.ending(q, 0), '1, dead_letter after 2: no signal', q);

        PERFORM pg_temp.enqueue(q, 2, e), pg_temp.take(q), pg_temp.fail(q, 2, 20000), pg_temp.pass('2 minutes');
        PERFORM pg_temp.is(pg_temp.ending(q, 2), '3, dead_letter after 1: no signal', q || ' no worker in time');

        PERFORM pg_temp.enqueue(q, 4, e), pg_temp.take(q), pg_temp.elapse(q, '1 hour'), pg_temp.pass('1 hour');
        PERFORM pg_temp.is(pg_temp.ending(q, 4), '5, dead_letter after 1: the lease expired', q || ' a lost delivery');

        PERFORM pg_temp.enqueue(q, 6, e), pg_temp.take(q), pg_temp.end_job(q, 6, 'retry'), pg_temp.pass('2 minutes');
        PERFORM pg_temp.is(pg_temp.ending(q, 6), '7, expired after 1: the job expired before its next attempt', q || ' interrupted');
        PERFORM pg_temp.is((SELECT j.last_error FROM queen.jobs j WHERE j.task = q AND j.state = 'canceled'),
            'the job expired before its next attempt', q || ' in the view');
        PERFORM pg_temp.is(queen.list_jobs_v1(q, 'canceled') #>> '{jobs,0,expired}', 'true', q || ' in the list');

        DELETE FROM held;
        PERFORM pg_temp.enqueue(q, 8, e), pg_temp.take(q), pg_temp.fail(q, 8, 0), pg_temp.take(q), pg_temp.postpone(q), pg_temp.pass('2 minutes');
        PERFORM pg_temp.is(pg_temp.ending(q, 8), '9, dead_letter after 1: no signal', q || ' postponed after a failure');

        -- An attempt that has begun in time can complete, and a redrive has no expiry.
        PERFORM pg_temp.enqueue(q, 10, e), pg_temp.take(q), pg_temp.pass('2 minutes'), pg_temp.end_job(q, 10);
        PERFORM pg_temp.is((pg_temp.job(q, 10)).state, 'completed', q);
        PERFORM queen.replay_dead_letter_v1((pg_temp.job(q, 8)).dead_letter_id);
        PERFORM pg_temp.is(pg_temp.run_all(q), '8', q || ' redriven');

        PERFORM pg_temp.enqueue(q, 11, e), pg_temp.take(q);
        PERFORM queen.log_open_journal_v1(h.partition_id, h.at, h.lease_id, pg_temp.group_of(h.queue)) FROM held h WHERE h.queue = q AND h.n = 11;
        ASSERT NOT pg_temp.fail(q, 11, 90000), q;
        PERFORM pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.run_all(q), '11', q || ' with a journal');
    END LOOP;
END $$;

-- A crash is no reason for a dead letter unless the job can have caused it.
DO $$
DECLARE
    r record;
    q text;
BEGIN
    FOR r IN
        SELECT * FROM unnest('{"{}", "{\"ordered\": true}"}'::jsonb[]) definition, (VALUES
            ('fetched ahead', 'lease_ahead = true', 'expired'),
            ('beside others', 'lease_shared = true', 'expired'),
            ('killed during a stop', 'stopping_lease_id = $1', 'expired'),
            ('maybe cut off by an outage', 'awaited_lease_id = $1', 'expired'),
            ('past its timeout', 'lease_shared = true, lease_timed_out = true', 'dead_letter'),
            ('after a failure', 'lease_ahead = true', 'dead_letter')) c (name, lease, ending)
    LOOP
        q := concat_ws(' ', r.name, r.definition);
        PERFORM queen.define_job_queue_v1(q, r.definition), queen.define_job_queue_v1(q || '.on_failure');
        PERFORM pg_temp.enqueue(q, 0, '[{"partition": "p", "expiresMs": 60000}]'), pg_temp.take(q);
        PERFORM pg_temp.fail(q, 0, 0), pg_temp.take(q) WHERE r.name = 'after a failure';
        EXECUTE format('UPDATE queen.log_open_messages SET %1$s WHERE lease_id = $1; UPDATE queen.log_consumers SET %1$s WHERE worker_id = $1',
            r.lease) USING (SELECT h.lease_id FROM held h WHERE h.queue = q);
        PERFORM pg_temp.elapse(q, '1 hour'), pg_temp.pass('1 hour');
        PERFORM pg_temp.is(split_part(pg_temp.ending(q, 0), ' after', 1), '1, ' || r.ending, q);
        PERFORM pg_temp.pass('1 second');
        PERFORM pg_temp.is(pg_temp.take(q || '.on_failure'), CASE r.ending WHEN 'dead_letter' THEN '0' ELSE '' END, q);
    END LOOP;
END $$;
ROLLBACK;

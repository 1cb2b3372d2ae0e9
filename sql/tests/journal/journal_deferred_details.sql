-- Rules of deferred cancellations that the usual order of events would satisfy by chance.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql
\ir ../lib/cancellation.sql

-- A cancellation for another group that reads the task leaves the job alone.
DO $$
DECLARE
    v_ref text := pg_temp.start('read', pg_temp.with_hook('read'));
BEGIN
    PERFORM queen.pop_v1('read', 1, 'audit', p_subscription_mode => 'all');
    PERFORM queen.cancel_job_v2(v_ref, p_group => 'audit');
    PERFORM pg_temp.is(pg_temp.told('read'), 'nothing', 'its worker'), pg_temp.end_job('read', 0, 'failed');
    PERFORM pg_temp.is(pg_temp.hooks('read'), '', 'its hook'), pg_temp.is(pg_temp.phase(v_ref), 'retrying', 'read');
END $$;

-- The hook waits for a child that is a dead letter, even if the check that cancels that child is late.
DO $$
DECLARE
    v_ref text := pg_temp.start('trip', pg_temp.with_hook('trip'));
BEGIN
    PERFORM pg_temp.with_hook('seat'), pg_temp.spawn('trip', 'seat', '{1}'), pg_temp.take('seat'), pg_temp.end_job('seat', 1, 'dlq');
    PERFORM pg_temp.settle(), pg_temp.cancel_job(v_ref), pg_temp.end_job('trip', 0, 'failed');
    FOR i IN 1..5 LOOP
        PERFORM queen.log_check_jobs_step_v1();
        UPDATE queen.job_checks SET due_at = now() + interval '10 minutes' WHERE item > 0 AND cancels;
    END LOOP;
    PERFORM pg_temp.is(pg_temp.hooks('trip'), '', 'the child has not been canceled');
    UPDATE queen.job_checks SET due_at = now() WHERE item > 0 AND cancels;
    PERFORM pg_temp.is(pg_temp.hooks('seat'), '1', 'seat'), pg_temp.end_hook('seat', 1), pg_temp.is(pg_temp.hooks('trip'), '0', 'trip');
END $$;

-- Force also skips the hook of a child whose definition in force lacks it.
DO $$
DECLARE
    v_ref text := pg_temp.start('order', pg_temp.with_hook('order'));
BEGIN
    PERFORM queen.define_job_queue_v1('charge.on_cancel'), pg_temp.spawn('order', 'charge', '{1}'), pg_temp.take('charge');
    PERFORM pg_temp.end_job('charge', 1, 'failed'), pg_temp.end_job('order', 0, 'failed'), pg_temp.force(v_ref);
    PERFORM pg_temp.is(pg_temp.hooks('charge'), '', 'the hook'), pg_temp.is(pg_temp.children(v_ref), 'canceled', 'the child');
END $$;

-- A dead letter that is canceled takes its unique key again, also after another job has had it.
DO $$
DECLARE
    c_job CONSTANT jsonb := '[{"uniqueKey": "k"}]';
    v_ref text := pg_temp.start('key', pg_temp.with_hook('key'), c_job -> 0);
BEGIN
    PERFORM pg_temp.end_job('key', 0, 'dlq'), pg_temp.enqueue('key', 1, c_job), pg_temp.is(pg_temp.run_all('key'), '1', 'the other job');
    PERFORM pg_temp.cancel_job(v_ref), pg_temp.enqueue('key', 2, c_job), pg_temp.is(pg_temp.hooks('key'), '0', 'the hook');
    PERFORM pg_temp.is(pg_temp.run_all('key'), '', 'during the hook'), pg_temp.end_hook('key'), pg_temp.pass('2 minutes');
    PERFORM pg_temp.is(pg_temp.run_all('key'), '2', 'after it');
END $$;

-- A job that waits for its hook does not make its partition ready for every pop.
DO $$
DECLARE
    q text;
BEGIN
    FOREACH q IN ARRAY '{ordered,unordered}'::text[] LOOP
        PERFORM pg_temp.cancel_job(pg_temp.start(q, pg_temp.with_hook(q, jsonb_build_object('ordered', q = 'ordered'))));
        PERFORM pg_temp.end_job(q, 0, 'failed'), pg_temp.hooks(q), pg_temp.pass('2 hours'), pg_temp.is(pg_temp.take(q), '', q);
        PERFORM pg_temp.is(coalesce(c.next_due, c.retry_at) > clock_timestamp() + interval '1 minute', true, q),
            pg_temp.is(c.committed < 0, q = 'ordered', q || ': the cursor stays before it')
        FROM queen.log_consumers c WHERE c.partition_id = pg_temp.partition_id(q);
    END LOOP;
END $$;
ROLLBACK;

-- A job whose task has the hook on_cancel is canceling until its handler and its hook have ended, and keeps its keys until then.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql
\ir ../lib/cancellation.sql

DO $$
DECLARE
    r record;
    q text;
    v_ref text;
    v_job jsonb;
BEGIN
    FOR r IN
        SELECT * FROM unnest('{single,bulk}'::text[]) way, unnest('{ordered,unique}'::text[]) key,
            unnest('{running,crashed,retrying,waiting,postponed,redriven,dead}'::text[]) state
        WHERE way = 'single' OR key = 'ordered' AND state IN ('running', 'waiting') OR key = 'unique' AND state IN ('retrying', 'redriven')
    LOOP
        q := concat_ws(' ', r.way, r.key, r.state);
        v_job := CASE r.key WHEN 'ordered' THEN '{"partition": "p"}' ELSE '{"partition": "p", "uniqueKey": "seat"}' END;
        v_ref := pg_temp.start(q, pg_temp.with_hook(q, jsonb_build_object('ordered', r.key = 'ordered')), v_job);
        PERFORM pg_temp.await(q, 'signal_wait', 'go') WHERE r.state = 'waiting';
        PERFORM pg_temp.postpone(q) WHERE r.state = 'postponed';
        PERFORM pg_temp.end_job(q, 0, 'failed') WHERE r.state = 'retrying';
        PERFORM pg_temp.fail_step(q, 'car'), pg_temp.mark(q, 'step', 'car'), pg_temp.end_job(q, 0, 'dlq') WHERE r.state IN ('redriven', 'dead');
        PERFORM pg_temp.redrive(v_ref) WHERE r.state = 'redriven';
        PERFORM queen.pause_queue_v1(q) WHERE r.state = 'waiting';
        IF r.key = 'unique' THEN
            SET CONSTRAINTS ALL IMMEDIATE; -- as an application may have done
        END IF;
        IF r.way = 'single' THEN
            PERFORM pg_temp.is(pg_temp.cancel_job(v_ref), 'canceling', q);
        ELSE
            PERFORM pg_temp.is(queen.cancel_jobs_step_v1(jsonb_build_object('task', q)) ->> 'canceling', '1', q);
        END IF;
        PERFORM pg_temp.is(pg_temp.enqueue(q, 1, jsonb_build_array(v_job)), '1', q || ': the next job is no duplicate');
        IF r.state IN ('running', 'crashed') THEN
            PERFORM pg_temp.is(pg_temp.hooks(q), '', q), pg_temp.is(pg_temp.told(q), 'deferred', q);
            PERFORM pg_temp.is(pg_temp.phase(v_ref), 'canceling running', q), pg_temp.is(pg_temp.step(q, 'hotel', '7'), 'accepted', q);
            PERFORM pg_temp.end_job(q, 0, 'dlq') WHERE r.state = 'running';
            PERFORM pg_temp.elapse(q, '1 hour') WHERE r.state = 'crashed';
        END IF;
        PERFORM pg_temp.is(pg_temp.hooks(q), '0', q), pg_temp.is(pg_temp.phase(v_ref), 'canceling hook', q);
        PERFORM pg_temp.is(pg_temp.journal(v_ref), CASE WHEN r.state IN ('running', 'crashed') THEN 'hotel' WHEN r.state = 'waiting' THEN 'go'
            WHEN r.state = 'dead' THEN 'car' ELSE '' END, q);
        PERFORM pg_temp.is(left(pg_temp.step(q, 'late'), 5), 'QN409', q || ': the hook has read the journal');

        -- Nothing brings the job back, or frees its key: not time, a signal, a retry, a second cancellation or retention.
        PERFORM queen.resume_queue_v1(q), queen.signal_job_v1(v_ref, 'go'), pg_temp.retry_job(v_ref), pg_temp.cancel_job(v_ref);
        PERFORM pg_temp.settle(), pg_temp.pass('2 hours'), pg_temp.retain(q);
        PERFORM pg_temp.is(pg_temp.run_all(q), '', q), pg_temp.is(pg_temp.hooks(q), '', q), pg_temp.is(pg_temp.phase(v_ref), 'canceling hook', q);
        PERFORM pg_temp.is(queen.count_jobs_v1(q) ->> 'canceled', '0', q);

        PERFORM pg_temp.end_hook(q), pg_temp.is(pg_temp.phase(v_ref), 'canceled', q), pg_temp.pass('2 minutes');
        PERFORM pg_temp.is(pg_temp.run_all(q), '1', q || ': the next job'), pg_temp.is(pg_temp.hooks(q), '', q);
        PERFORM pg_temp.is(pg_temp.cancel_job(v_ref), 'canceled', q), pg_temp.is(pg_temp.hooks(q), '', q);
        PERFORM pg_temp.is((SELECT count(*) FROM queen.job_checks), 0::bigint, q || ' checks');
    END LOOP;
    PERFORM pg_temp.is((SELECT count(*) FROM queen.log_dlq), 0::bigint, 'dead letters');
END $$;

-- A job that has never been delivered ends at once, and one whose handler completes it has no hook. Other jobs and groups go on.
DO $$
DECLARE
    v_ref text := pg_temp.start('q', pg_temp.with_hook('q'));
BEGIN
    PERFORM pg_temp.enqueue('q', 1, '[{"partition": "p"}, {"partition": "p"}]');
    PERFORM pg_temp.is(pg_temp.cancel_job((pg_temp.job('q', 1)).reference), 'canceled', 'pending');
    PERFORM pg_temp.cancel_job(v_ref), pg_temp.end_job('q', 0);
    PERFORM pg_temp.is(pg_temp.hooks('q'), '', 'no hook'), pg_temp.is(pg_temp.take('q'), '2', 'the third');
    PERFORM pg_temp.cancel_job((pg_temp.job('q', 2)).reference), pg_temp.end_job('q', 2, 'failed');
    PERFORM pg_temp.enqueue('q', 3, '[{"partition": "p"}]'), pg_temp.is(pg_temp.hooks('q'), '2', 'its hook');
    PERFORM pg_temp.is(pg_temp.run_all('q'), '3', 'an independent job'), pg_temp.is(pg_temp.job_states('q'), 'completed canceled canceling completed', 'q');
    PERFORM pg_temp.is((SELECT string_agg(p.payload::text, ' ') FROM queen.pop_v1('q', 10, 'audit', p_subscription_mode => 'all') p), '3', 'audit');
    PERFORM pg_temp.end_hook('q', 2);
END $$;

-- While the hook is a dead letter, the job is canceling and its task is stuck.
DO $$
DECLARE
    q text;
    v_ref text;
    v_hook text;
BEGIN
    FOREACH q IN ARRAY '{redrive,cancel,delete,force,remove}'::text[] LOOP
        v_ref := pg_temp.start(q, pg_temp.with_hook(q, '{"ordered": true}'));
        PERFORM pg_temp.enqueue(q, 1, '[{"partition": "p"}]'), pg_temp.cancel_job(v_ref), pg_temp.end_job(q, 0, 'failed');
        PERFORM pg_temp.hooks(q), pg_temp.end_hook(q, 0, 'dlq');
        SELECT w.blocked_by INTO STRICT v_hook FROM queen.explain_job_v1(v_ref) w WHERE w.explanation LIKE '%is a dead letter%';
        PERFORM queen.log_refresh_all_stats_v1();
        PERFORM pg_temp.is((SELECT concat_ws(' ', t.health, t.running, t.postponed) FROM queen.task_status t WHERE t.task = q), 'stuck 1 0', q);
        PERFORM pg_temp.is(pg_temp.run_all(q), '', q);
        PERFORM pg_temp.redrive(v_hook), pg_temp.settle(), pg_temp.is(pg_temp.phase(v_ref), 'canceling hook', q),
            pg_temp.run_all(q || '.on_cancel') WHERE q = 'redrive';
        PERFORM pg_temp.cancel_job(v_hook) WHERE q = 'cancel';
        PERFORM pg_temp.force(v_ref) WHERE q = 'force';
        PERFORM queen.delete_dead_letter_v1(j.dead_letter_id) FROM queen.get_job_v2(v_hook) j WHERE q = 'delete';
        PERFORM queen.define_job_queue_v1(q, '{"ordered": true, "jobs": {}}') WHERE q = 'remove';
        UPDATE queen.job_checks SET due_at = now() WHERE q IN ('delete', 'remove'); -- a minute later
        PERFORM pg_temp.settle(), pg_temp.is(pg_temp.phase(v_ref), 'canceled', q), pg_temp.is(pg_temp.run_all(q), '1', q);
        PERFORM pg_temp.is((SELECT j.dead_letter_id IS NOT NULL FROM queen.get_job_v2(v_hook) j), q = 'remove', q || ': the dead letter');
        PERFORM pg_temp.is((SELECT count(*) FROM queen.job_checks k WHERE k.deadlocked_queue_id IS NOT NULL), 0::bigint, q);
    END LOOP;
END $$;

-- The job also ends when the handler of its canceled hook has stopped, although no pop has passed that yet.
DO $$
DECLARE
    v_ref text := pg_temp.start('stopped', pg_temp.with_hook('stopped'));
BEGIN
    PERFORM pg_temp.cancel_job(v_ref), pg_temp.end_job('stopped', 0, 'failed'), pg_temp.hooks('stopped');
    PERFORM pg_temp.cancel_job(w.blocked_by), pg_temp.settle() FROM queen.explain_job_v1(v_ref) w;
    PERFORM pg_temp.is(pg_temp.phase(v_ref), 'canceling hook', 'its handler is running');
    PERFORM pg_temp.end_hook('stopped', 0, 'retry'), pg_temp.is(pg_temp.phase(v_ref), 'canceled', 'stopped');
END $$;

-- A forced cancellation interrupts the handler, and skips the hook.
DO $$
DECLARE
    q text;
    v_ref text;
BEGIN
    FOREACH q IN ARRAY '{first,second,dead}'::text[] LOOP
        v_ref := pg_temp.start(q, pg_temp.with_hook(q, '{"ordered": true}'));
        PERFORM pg_temp.cancel_job(v_ref), pg_temp.settle() WHERE q = 'second';
        PERFORM pg_temp.end_job(q, 0, 'dlq') WHERE q = 'dead';
        PERFORM pg_temp.is(pg_temp.force(v_ref), CASE q WHEN 'dead' THEN 'canceled' ELSE 'canceling' END, q);
        PERFORM pg_temp.is(pg_temp.told(q), 'interrupt', q), pg_temp.settle(), pg_temp.end_job(q, 0, 'failed') WHERE q <> 'dead';
        PERFORM pg_temp.enqueue(q, 1, '[{"partition": "p"}]'), pg_temp.is(pg_temp.hooks(q), '', q);
        PERFORM pg_temp.is(pg_temp.phase(v_ref), 'canceled', q), pg_temp.is(pg_temp.run_all(q), '1', q);
    END LOOP;
END $$;

-- A dead letter is canceled even if another job has its unique key, which that job keeps. One of a task without the hook stays.
DO $$
DECLARE
    v_ref text := pg_temp.start('taken', pg_temp.with_hook('taken'), '{"uniqueKey": "seat"}');
BEGIN
    PERFORM pg_temp.end_job('taken', 0, 'dlq'), pg_temp.enqueue('taken', 1, '[{"uniqueKey": "seat"}]');
    PERFORM pg_temp.is(pg_temp.cancel_job(v_ref), 'canceling', 'taken'), pg_temp.is(pg_temp.hooks('taken'), '0', 'taken');
    PERFORM pg_temp.is(pg_temp.enqueue('taken', 2, '[{"uniqueKey": "seat"}]'), '2=1', 'the holder');
    PERFORM pg_temp.end_hook('taken'), pg_temp.is(pg_temp.job_states('taken'), 'canceled pending pending', 'taken');

    v_ref := pg_temp.start('plain');
    PERFORM pg_temp.end_job('plain', 0, 'dlq'), pg_temp.is(pg_temp.cancel_job(v_ref), 'dead_letter', 'plain');
END $$;

-- A job that expires after a delivery has a hook too, and an operator who gives up on a canceled job does not skip it.
DO $$
DECLARE
    r record;
    q text;
BEGIN
    FOR r IN SELECT * FROM unnest('{true,false}'::boolean[]) ordered, unnest('{postponed,interrupted,given_up}'::text[]) state LOOP
        q := concat_ws(' ', r.state, r.ordered);
        PERFORM pg_temp.start(q, pg_temp.with_hook(q, jsonb_build_object('ordered', r.ordered)), '{"partition": "p", "expiresMs": 60000}');
        PERFORM pg_temp.postpone(q) WHERE r.state = 'postponed';
        PERFORM pg_temp.end_job(q, 0, 'retry') WHERE r.state = 'interrupted';
        PERFORM pg_temp.cancel_job((pg_temp.job(q, 0)).reference), queen.dead_letter_message_v1(q, '__QUEUE_MODE__', 'p', 0) WHERE r.state = 'given_up';
        PERFORM pg_temp.enqueue(q, 1, '[{"partition": "p", "expiresMs": 60000}]'), pg_temp.pass('2 minutes');
        PERFORM pg_temp.is(pg_temp.job_states(q), CASE r.state WHEN 'interrupted' THEN 'retrying' ELSE 'canceling' END || ' expired', q);
        PERFORM pg_temp.is(pg_temp.run_all(q), '', q), pg_temp.is(pg_temp.hooks(q), '0', q), pg_temp.is(pg_temp.job_states(q), 'canceling expired', q);
        PERFORM pg_temp.end_hook(q);
        UPDATE queen.job_checks SET due_at = now() WHERE r.state = 'given_up'; -- a minute later
        PERFORM pg_temp.settle();
        PERFORM pg_temp.is(pg_temp.job_states(q), CASE r.state WHEN 'given_up' THEN 'canceled' ELSE 'expired' END || ' expired', q);
    END LOOP;
END $$;

-- Another group's redrive neither hides the job from its hook, nor changes or shares its journal.
DO $$
DECLARE
    v_ref text := pg_temp.start('read', pg_temp.with_hook('read'));
BEGIN
    PERFORM pg_temp.step('read', 'hotel'), pg_temp.fail_step('read', 'car', p_may_retry => true);
    PERFORM queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, 'audit', 'dlq')
    FROM queen.pop_v1('read', 1, 'audit', p_subscription_mode => 'all') p;
    PERFORM pg_temp.is(x.result, 'moved', 'redrive') FROM queen.get_job_v2(v_ref, 'audit') j,
        queen.replay_dead_letter_v1(j.dead_letter_id, p_only_group => false) x;
    PERFORM pg_temp.is(pg_temp.journal(v_ref), 'hotel car', 'the journal');
    PERFORM queen.cancel_job_v2(v_ref, p_group => '__QUEUE_MODE__');
    PERFORM pg_temp.end_job('read', 0, 'failed');
    PERFORM pg_temp.is(pg_temp.hooks('read'), '0', 'the hook'), pg_temp.end_hook('read'), pg_temp.is(pg_temp.phase(v_ref), 'canceled', 'read');
    PERFORM pg_temp.is(pg_temp.take('read'), '0', 'the copy'), pg_temp.is(pg_temp.entries(pg_temp.open('read')), '', 'its journal');
END $$;
ROLLBACK;

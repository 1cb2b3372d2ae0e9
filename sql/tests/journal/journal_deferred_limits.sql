-- A deferred cancellation still runs its hook, and can still be forced, when it meets batches, expiries, deletions or a backlog.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql
\ir ../lib/cancellation.sql

-- A worker that has crashed may have started any job of its batch, even if only the first has been delivered again.
DO $$
DECLARE
    q CONSTANT text := 'crashed';
BEGIN
    PERFORM pg_temp.with_hook(q, '{"ordered": true}'), pg_temp.enqueue(q, 0, '[{"partition": "p"}, {"partition": "p"}, {"partition": "p"}]');
    PERFORM pg_temp.is(pg_temp.take(q, 2), '0 1', q), pg_temp.elapse(q, '1 hour'), pg_temp.is(pg_temp.take(q, 1), '0', q);
    PERFORM pg_temp.is(pg_temp.cancel_job((pg_temp.job(q, 1)).reference), 'canceling', 'a job of the batch');
    PERFORM pg_temp.is(pg_temp.cancel_job((pg_temp.job(q, 2)).reference), 'canceled', 'the job after it');
    PERFORM pg_temp.end_job(q, 0), pg_temp.is(pg_temp.hooks(q), '1', q), pg_temp.end_hook(q, 1);
END $$;

-- Force also ends a job of a batch that its cursor no longer remembers.
DO $$
DECLARE
    q CONSTANT text := 'forgotten';
    v_ref text;
BEGIN
    PERFORM pg_temp.with_hook(q, '{"ordered": true}'), pg_temp.enqueue(q, 0, '[{"partition": "p"}, {"partition": "p"}]'), pg_temp.take(q);
    v_ref := (pg_temp.job(q, 1)).reference;
    PERFORM pg_temp.cancel_job(v_ref), pg_temp.end_job(q, 0, 'failed'), pg_temp.is(pg_temp.hooks(q), '1', q), pg_temp.end_hook(q, 1, 'dlq');
    PERFORM pg_temp.pass('1 hour'), pg_temp.is(pg_temp.take(q), '0', q), pg_temp.is(pg_temp.force(v_ref), 'canceled', q);
END $$;

-- No pop finds the expiry of a paused task's job, so a request must be able to begin its cancellation.
DO $$
DECLARE
    q text;
    v_ref text;
BEGIN
    FOREACH q IN ARRAY '{canceled,forced}'::text[] LOOP
        v_ref := pg_temp.start(q, pg_temp.with_hook(q), '{"expiresMs": 60000}');
        PERFORM pg_temp.postpone(q), queen.pause_queue_v1(q), pg_temp.pass('2 minutes');
        ASSERT (SELECT w.explanation LIKE 'It has expired%' FROM queen.explain_job_v1(v_ref) w), q;
        PERFORM pg_temp.is(pg_temp.force(v_ref), 'canceled', q), pg_temp.is(pg_temp.hooks(q), '', q) WHERE q = 'forced';
        PERFORM pg_temp.cancel_job(v_ref), pg_temp.is(pg_temp.hooks(q), '0', q), pg_temp.end_hook(q) WHERE q = 'canceled';
        PERFORM pg_temp.is(pg_temp.job_states(q), 'expired', q);
    END LOOP;
END $$;

-- The child of a canceled hook could still undo the work of the next job.
DO $$
DECLARE
    q CONSTANT text := 'undoing';
    v_ref text := pg_temp.start(q, pg_temp.with_hook(q));
BEGIN
    PERFORM pg_temp.cancel_job(v_ref), pg_temp.end_job(q, 0, 'failed'), pg_temp.hooks(q);
    PERFORM pg_temp.spawn(q || '.on_cancel', 'refund', '{1}'), pg_temp.take('refund'), pg_temp.await(q || '.on_cancel', 'child_wait', 'parts');
    PERFORM pg_temp.cancel_job(w.blocked_by), pg_temp.settle() FROM queen.explain_job_v1(v_ref) w;
    PERFORM pg_temp.is(pg_temp.phase(v_ref), 'canceling hook', 'the refund is running');
    PERFORM pg_temp.end_job('refund', 1), pg_temp.settle(), pg_temp.is(pg_temp.phase(v_ref), 'canceled', q);
END $$;

-- The cancellation reaches the children even if the job's queue is deleted before its handler has ended.
DO $$
DECLARE
    v_ref text := pg_temp.start('deleted', pg_temp.with_hook('deleted'));
BEGIN
    PERFORM pg_temp.spawn('deleted', 'orphan', '{1}'), pg_temp.cancel_job(v_ref), pg_temp.settle();
    PERFORM queen.delete_queue_v1('deleted'), pg_temp.settle(), pg_temp.is(pg_temp.take('orphan'), '', 'the child');
END $$;

-- While a job waits for its running children, the end of one does not read those that have been canceled.
DO $$
DECLARE
    v_ref text := pg_temp.start('wide', pg_temp.with_hook('wide'));
    v_read bigint;
BEGIN
    PERFORM pg_temp.spawn('wide', 'item', ARRAY(SELECT generate_series(1, 50))), pg_temp.take('item', 2);
    PERFORM pg_temp.cancel_job(v_ref), pg_temp.end_job('wide', 0, 'failed'), pg_temp.settle();
    v_read := pg_stat_get_xact_tuples_returned('queen.job_children_failed_idx'::regclass);
    PERFORM pg_temp.end_job('item', min(h.n)), pg_temp.settle() FROM held h WHERE h.queue = 'item';
    PERFORM pg_temp.is(pg_stat_get_xact_tuples_returned('queen.job_children_failed_idx'::regclass), v_read, 'failed children read');
    PERFORM pg_temp.is(pg_temp.phase(v_ref), 'canceling children', 'wide');
END $$;

-- A signal does not wait behind the cancellations that are due.
DO $$
DECLARE
    v_ref text := pg_temp.start('signaled');
BEGIN
    PERFORM pg_temp.await('signaled', 'signal_wait', 'go'), pg_temp.with_hook('many');
    PERFORM pg_temp.enqueue('many', 0, '[{}, {}, {}]'), pg_temp.take('many'), pg_temp.settle();
    PERFORM queen.cancel_jobs_step_v1('{"task": "many"}'), queen.signal_job_v1(v_ref, 'go'), queen.log_check_jobs_step_v1(1);
    PERFORM pg_temp.is((pg_temp.job('signaled', 0)).run_at, NULL, 'woken');
END $$;
ROLLBACK;

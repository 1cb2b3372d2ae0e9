-- No accepted signal is lost, whatever the job is doing when it arrives.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
DO $$
DECLARE
    q text;
    v_ref text;
    h held;
BEGIN
    FOREACH q IN ARRAY ARRAY['{}', '{"ordered": true}'] LOOP
        v_ref := pg_temp.start(q, q::jsonb);
        PERFORM pg_temp.is(ARRAY[queen.signal_job_v1(v_ref, 'early', '1'), queen.signal_job_v1(v_ref, 'early', '2')], '{f,t}', q);
        PERFORM pg_temp.is(pg_temp.await(q, 'signal_wait', 'early'), 'completed 1', q);
        PERFORM pg_temp.is(pg_temp.await(q, 'signal_wait', 'go %s'), 'waiting', q);
        PERFORM pg_temp.is((SELECT e.explanation FROM queen.explain_job_v1(v_ref) e), 'It waits for the signal "go %s".', q);
        PERFORM pg_temp.is(queen.describe_job_v1(v_ref) #>> '{awaiting,name}', 'go %s', q);
        PERFORM queen.signal_job_v1(v_ref, 'other'), pg_temp.run_checks(), pg_temp.is(pg_temp.take(q), '', 'another name does not wake it');
        PERFORM queen.signal_job_v1(v_ref, 'go %s', '3'), pg_temp.run_checks(), pg_temp.is(pg_temp.take(q), '0', q);
        PERFORM pg_temp.is(pg_temp.await(q, 'signal_wait', 'go %s'), 'completed 3', q);

        -- The signal and its check come between the worker's question and its postponement.
        SELECT * INTO h FROM held x WHERE x.queue = q;
        PERFORM queen.log_await_entry_v1(h.partition_id, h.at, h.lease_id, 'signal_wait', 'race');
        PERFORM queen.signal_job_v1(v_ref, 'race'), pg_temp.run_checks(), pg_temp.postpone(q), pg_temp.run_checks();
        PERFORM pg_temp.is(pg_temp.take(q), '0', q || ' race');

        -- A timeout is recorded, and only a redrive of the reopened wait repeats it.
        PERFORM pg_temp.is(pg_temp.await(q, 'signal_wait', 'late', 0), 'timed_out', q), queen.signal_job_v1(v_ref, 'late', '4');
        PERFORM pg_temp.is(pg_temp.await(q, 'signal_wait', 'late', 0), 'timed_out', q);
        PERFORM pg_temp.is(pg_temp.await(q, 'signal_wait', 'late', 0, 1), 'completed 4', q);
        PERFORM pg_temp.is(pg_temp.await(q, 'signal_wait', 'never', 0), 'timed_out', q);
        PERFORM queen.log_reopen_entry_v1(x.partition_id, x.at, x.lease_id, 'signal_wait', 'never') FROM held x WHERE x.queue = q;
        PERFORM pg_temp.end_job(q, 0, 'dlq'), pg_temp.retain(q), queen.signal_job_v1(v_ref, 'dead', '5'), pg_temp.run_checks();
        PERFORM pg_temp.redrive(v_ref), pg_temp.take(q), pg_temp.is(pg_temp.await(q, 'signal_wait', 'dead'), 'completed 5', q);
        PERFORM pg_temp.is(pg_temp.entries(pg_temp.open(q)) LIKE '%never%', false, q);
        PERFORM pg_temp.is(pg_temp.await(q, 'signal_wait', 'never', 60000), 'waiting', q);
        PERFORM queen.signal_job_v1(v_ref, 'never'), pg_temp.run_checks(), pg_temp.is(pg_temp.take(q), '0', q), pg_temp.end_job(q, 0);

        PERFORM pg_temp.is(queen.signal_job_v1(v_ref, 'early'), true, 'a duplicate after the end');
        PERFORM pg_temp.is(pg_temp.refusal(format('SELECT queen.signal_job_v1(%L, ''new'')', v_ref)),
            'QN409 reference the job is completed, so it takes no further signal', q);
        PERFORM pg_temp.retain(q), pg_temp.is(left(pg_temp.refusal(format('SELECT queen.signal_job_v1(%L, ''new'')', v_ref)), 5), 'QN404', q);
    END LOOP;
END $$;

-- Delayed jobs.
DO $$
DECLARE
    k jsonb := '[{"delayMs": 60000, "transactionId": "a"}]';
    v_ref text;
BEGIN
    PERFORM queen.define_job_queue_v1('later', '{}'), pg_temp.enqueue('later', 0, k);
    v_ref := (pg_temp.job('later', 0)).reference;
    PERFORM queen.signal_job_v1(v_ref, 'go', '"dropped"'), pg_temp.cancel_job(v_ref);
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.signal_job_v1(%L, ''new'')', v_ref)), 5), 'QN409', 'canceled');
    PERFORM pg_temp.enqueue('later', 1, k);
    v_ref := (pg_temp.job('later', 1)).reference;
    PERFORM pg_temp.is(ARRAY[queen.signal_job_v1(v_ref, 'go', '1'), queen.signal_job_v1(v_ref, 'go', '2')], '{f,t}', 'scheduled');
    UPDATE queen.job_checks SET due_at = now();
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.entries(queen.get_journal_v1(v_ref)), 'go:completed=1', 'kept while scheduled');
    PERFORM pg_temp.pass('1 hour'), pg_temp.is(queen.signal_job_v1(v_ref, 'go', '3'), true, 'fired'), pg_temp.take('later');
    PERFORM pg_temp.is(pg_temp.await('later', 'signal_wait', 'go', p_n => 1), 'completed 1', 'fired'), pg_temp.end_job('later', 1);

    -- Two timers of one partition cannot be stored, and become dead letters.
    PERFORM pg_temp.enqueue('later', 2, '[{"delayMs": 1, "partition": "p"}, {"delayMs": 1, "partition": "p"}]');
    PERFORM queen.signal_job_v1((pg_temp.job('later', n)).reference, 'go', to_json(n)) FROM generate_series(2, 3) n;
    ALTER TABLE queen.log_segments ADD CONSTRAINT refuses CHECK (false) NOT VALID;
    UPDATE queen.log_timers SET fire_at = now();
    PERFORM queen.log_fire_timers_step_v1(p_max_attempts => 1);
    ALTER TABLE queen.log_segments DROP CONSTRAINT refuses;
    PERFORM pg_temp.is(pg_temp.job_states('later'), 'canceled completed dead_letter dead_letter', 'failed timers');
    v_ref := (pg_temp.job('later', 3)).reference;
    PERFORM pg_temp.is(ARRAY[queen.signal_job_v1(v_ref, 'go'), queen.signal_job_v1(v_ref, 'more', '4')], '{t,f}', 'dead letter');
    PERFORM pg_temp.redrive(v_ref), pg_temp.take('later');
    PERFORM pg_temp.is(pg_temp.entries(queen.get_journal_v1(v_ref)), 'go:completed=3 more:completed=4', 'redriven');
    PERFORM pg_temp.is(pg_temp.await('later', 'signal_wait', 'go', p_n => 3), 'completed 3', 'redriven'), pg_temp.end_job('later', 3);
    PERFORM queen.delete_dead_letter_v1((pg_temp.job('later', 2)).dead_letter_id);
    PERFORM pg_temp.retain('later');

    -- The signals of a timer that another has replaced are deleted.
    v_ref := (SELECT queen.reference_v1('later', 'Default', t.transaction_id, p_deliver_at => t.deliver_at)
        FROM queen.schedule_v2('later', '1', now() + interval '1 day', 'key') t);
    PERFORM queen.signal_job_v1(v_ref, 'go');
    PERFORM queen.schedule_v2('later', '2', now() + interval '1 day', 'key');
    UPDATE queen.job_checks SET due_at = now();
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.journal_rows(), 0::bigint, 'rows at the end');

    v_ref := (SELECT queen.reference_v1('plain', 'Default', t.transaction_id, p_deliver_at => t.deliver_at)
        FROM queen.schedule_v2('plain', '1', now() + interval '1 day') t);
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.signal_job_v1(%L, ''go'')', v_ref)), 5), 'QN409', 'not a job');
END $$;
ROLLBACK;

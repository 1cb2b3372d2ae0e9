-- What a check must wait for, what it must leave alone, and who may use a journal.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql

-- A child that is canceled in bulk behind another job has no outcome yet.
DO $$
DECLARE
    v_ref text := pg_temp.start('bulk');
BEGIN
    PERFORM queen.ensure_job_queue_v1('behind'), pg_temp.enqueue('behind', 0, '[{"partition": "p"}]');
    PERFORM pg_temp.spawn('bulk', 'behind', '{1}', '{"partition": "p"}');
    PERFORM queen.cancel_jobs_step_v1('{"task": "behind", "match": 1}');
    PERFORM pg_temp.is(pg_temp.job_states('behind'), 'pending', 'the other job');
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.children(v_ref), 'canceled', 'in bulk');
END $$;

-- A child has completed in its own transaction, and its output follows.
DO $$
DECLARE
    v_ref text := pg_temp.start('reserved');
BEGIN
    PERFORM pg_temp.spawn('reserved', 'slow', '{1}'), pg_temp.take('slow');
    PERFORM queen.log_reserve_output_v1(h.partition_id, h.at, h.lease_id) FROM held h WHERE h.queue = 'slow';
    PERFORM pg_temp.end_job('slow', 1), pg_temp.run_checks(), pg_temp.is(pg_temp.children(v_ref), 'unfinished', 'pending output');
    PERFORM queen.set_output_v1(h.partition_id, h.at, h.lease_id, '5') FROM held h WHERE h.queue = 'slow';
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.children(v_ref), 'completed=5', 'with its output');
END $$;

-- A signal does not end the back-off after a failure.
DO $$
DECLARE
    v_ref text := pg_temp.start('failing', '{"retryBackoffMs": 600000}');
BEGIN
    PERFORM queen.log_await_entry_v1(h.partition_id, h.at, h.lease_id, 'signal_wait', 'go') FROM held h WHERE h.queue = 'failing';
    PERFORM pg_temp.end_job('failing', 0, 'failed'), queen.signal_job_v1(v_ref, 'go'), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.take('failing'), '', 'back-off');
END $$;

-- Another tenant finds neither the lease nor the job.
DO $$
DECLARE
    v_ref text := pg_temp.start('private');
    h held := (SELECT x FROM held x WHERE x.queue = 'private');
    v_other uuid := gen_random_uuid();
    v_call text;
BEGIN
    PERFORM pg_temp.spawn('private', 'private child', '{1}');
    PERFORM pg_temp.is(pg_temp.refusal(format('SELECT queen.log_open_journal_v1(%L, %s, %L, p_tenant_id => %L)', h.partition_id, h.at, h.lease_id, v_other)),
        'QN409 leaseId invalid or expired lease', 'lease');
    FOREACH v_call IN ARRAY ARRAY['get_journal_v1(%L', 'list_children_v1(%L, ''parts''', 'signal_job_v1(%L, ''go'''] LOOP
        PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.' || v_call || ', p_tenant_id => %L)', v_ref, v_other)), 15), 'QN404 reference', v_call);
    END LOOP;
END $$;
ROLLBACK;

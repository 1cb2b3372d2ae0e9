-- A job with a journal keeps working wherever a redrive or a seek puts it.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
-- Makes a dead letter of job 0, and redrives it to the partition "other" of a task.
CREATE FUNCTION pg_temp.move(p_from text, p_to text) RETURNS text LANGUAGE sql AS $$
    SELECT queen.ensure_job_queue_v1(p_to), pg_temp.end_job(p_from, 0, 'dlq');
    SELECT queen.reference_v1(r.queue, r.partition, 'dlq:' || r.dlq_id, r."offset")
    FROM queen.replay_dead_letter_v1((pg_temp.job(p_from, 0)).dead_letter_id, p_to, 'other') r
$$;

-- The partition under which the journal is stored has been deleted.
DO $$
DECLARE
    r record;
    v_ref text;
BEGIN
    FOR r IN SELECT * FROM (VALUES
        ('old', 'new', 'SELECT queen.delete_queue_v1($1); SELECT queen.log_reclaim_step_v1() FROM generate_series(1, 5)'),
        ('idle', 'idle', 'SELECT pg_temp.retain($1); SELECT queen.log_cleanup_partitions_step_v1(p_now => now() + ''1 year'')')
    ) t (source, target, action) LOOP
        PERFORM pg_temp.start(r.source), pg_temp.spawn(r.source, 'child of ' || r.source, '{1}');
        v_ref := pg_temp.move(r.source, r.target);
        PERFORM pg_temp.run_checks();
        EXECUTE r.action USING r.source;
        PERFORM pg_temp.is((SELECT count(*) FROM queen.log_partitions p WHERE p.name = 'p'), 0::bigint, r.source || ' is deleted');
        PERFORM pg_temp.take(r.target), pg_temp.is(pg_temp.await(r.target, 'signal_wait', 'go'), 'waiting', r.source);
        PERFORM queen.signal_job_v1(v_ref, 'go'), pg_temp.run_checks(), pg_temp.is(pg_temp.take(r.target), '0', r.source || ' signal');
        PERFORM pg_temp.await(r.target, 'signal_wait', 'go'), pg_temp.is(pg_temp.await(r.target, 'child_wait', 'parts'), 'waiting', r.source);
        PERFORM pg_temp.run_all('child of ' || r.source), pg_temp.run_checks(), pg_temp.is(pg_temp.take(r.target), '0', r.source || ' children');
        PERFORM pg_temp.end_job(r.target, 0), pg_temp.run_checks(), pg_temp.retain(r.target), pg_temp.run_checks();
        PERFORM pg_temp.is(pg_temp.journal_rows(), 0::bigint, r.source || ' rows');
    END LOOP;
END $$;

-- The first delivery on another queue shows the journal.
DO $$
BEGIN
    PERFORM pg_temp.start('with steps'), pg_temp.step('with steps', 'a'), pg_temp.move('with steps', 'without');
    PERFORM pg_temp.is((SELECT cardinality(s.journaled) FROM queen.log_claim_v1('without', '__QUEUE_MODE__') s), 1, 'hasJournal');
END $$;

-- The encryption of that queue also applies to a signal to the first reference.
DO $$
DECLARE
    v_ref text := pg_temp.start('plain');
BEGIN
    PERFORM pg_temp.move('plain', 'secret'), queen.configure_queue_v1('secret', '{"encryptionEnabled": true}');
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.signal_job_v1(%L, ''go'', ''1'')', v_ref)), 11), 'QN409 value', 'plaintext');
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.check_unencrypted_v1(''signal'', %L)', v_ref)), 5), 'QN409', 'the clients'' check');
END $$;

-- It applies to the outputs of children too. One waits for a server, and outlasts a change of the option.
DO $$
DECLARE
    v_ref text := pg_temp.start('open');
    v_envelope text := '{"encrypted":"a","iv":"b","authTag":"c","kid":"d"}';
BEGIN
    PERFORM pg_temp.spawn('open', 'lookup', '{1}'), pg_temp.move('open', 'closed'), queen.configure_queue_v1('closed', '{"encryptionEnabled": true}');
    PERFORM pg_temp.take('lookup'), pg_temp.return('lookup', 1, '"plain"'), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.children(v_ref), 'unfinished', 'before a server has encrypted it');
    PERFORM queen.log_store_child_output_v1(o.partition_id, o."offset", o.name, o.item, v_envelope::json)
    FROM queen.log_list_child_outputs_v1() o WHERE o.output = '"plain"';
    PERFORM pg_temp.is(pg_temp.children(v_ref), 'unfinished', 'before its check');
    PERFORM queen.configure_queue_v1('closed', '{"encryptionEnabled": false}'), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.children(v_ref), 'completed=' || v_envelope, 'after its check');
END $$;

-- After a seek, the first message runs beside its redrive. A signal wakes both.
DO $$
DECLARE
    v_ref text := pg_temp.start('sought');
BEGIN
    PERFORM pg_temp.move('sought', 'beside'), pg_temp.take('beside'), pg_temp.await('beside', 'signal_wait', 'go');
    PERFORM pg_temp.old_seek('sought', '2000-01-01');
    PERFORM pg_temp.is(pg_temp.take('sought'), '0', 'seek'), pg_temp.await('sought', 'signal_wait', 'go');
    PERFORM queen.signal_job_v1(v_ref, 'go'), pg_temp.run_checks(), pg_temp.is(pg_temp.take('sought') || pg_temp.take('beside'), '00', 'both');
END $$;
ROLLBACK;

-- Journals and their checks under a wrong clock, a full disk, compaction and retention.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
SET LOCAL client_min_messages = error;
CREATE FUNCTION pg_temp.fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE disk_full; END $$;

-- Retention is the way out of a full disk, so it also deletes a parent and a watched child then.
DO $$
DECLARE
    v_ref text := pg_temp.start('full');
    v_child text;
BEGIN
    PERFORM pg_temp.spawn('full', 'full child', '{1}'), pg_temp.end_job('full', 0), pg_temp.run_checks();
    v_child := pg_temp.child(v_ref);
    CREATE TRIGGER fail BEFORE INSERT OR UPDATE ON queen.job_checks FOR EACH ROW EXECUTE FUNCTION pg_temp.fail();
    PERFORM pg_temp.retain('full child', true), pg_temp.retain('full', true);
    DROP TRIGGER fail ON queen.job_checks;
    PERFORM pg_temp.is((SELECT string_agg(j.state, ' ') FROM unnest(ARRAY[v_ref, v_child]) r, queen.get_job_v2(r) j), 'unknown unknown', 'deleted');
    PERFORM pg_temp.is(pg_temp.journal_rows(), 0::bigint, 'rows');
END $$;

-- Compaction deletes the signals of a message with it.
DO $$
DECLARE
    v_id uuid;
BEGIN
    PERFORM queen.configure_queue_v1('compacted', '{"cleanupPolicy": "compact"}');
    PERFORM queen.push_v1('compacted', '1', 'p', n::text, p_key => least(n, 1)::text) FROM generate_series(0, 3) n;
    PERFORM queen.signal_job_v1(queen.reference_v1('compacted', 'p', '1', 1), 'go'), pg_temp.run_checks();
    PERFORM queen.log_compact_step_v1(pg_temp.partition_id('compacted'), p_now => now() + interval '1 year') FROM generate_series(1, 5);
    PERFORM pg_temp.is((SELECT count(*) FROM queen.read_v1('compacted', 'p')), 2::bigint, 'compacted');
    PERFORM pg_temp.is(pg_temp.journal_rows(), 0::bigint, 'rows');
END $$;

-- A signal has arrived while the clock was a day ahead.
DO $$
DECLARE
    v_ref text := pg_temp.start('clock');
BEGIN
    PERFORM pg_temp.await('clock', 'signal_wait', 'go'), queen.signal_job_v1(v_ref, 'go');
    UPDATE queen.job_checks SET due_at = due_at + interval '1 day', since = since + interval '1 day';
    SET CONSTRAINTS ALL IMMEDIATE;
    PERFORM queen.repair_clock_v1(), pg_temp.run_checks(), pg_temp.is(pg_temp.take('clock'), '0', 'after the repair');
END $$;

-- A child is not debounced, so a later request does not replace it.
DO $$
DECLARE
    v_ref text := pg_temp.start('debounces');
BEGIN
    PERFORM queen.define_job_queue_v1('one', '{"ordered": true, "conflation": true}');
    PERFORM pg_temp.spawn('debounces', 'one', '{1}', '{"partition": "k", "debounceKey": "d", "delayMs": 60000}');
    PERFORM pg_temp.enqueue('one', 2, '[{"partition": "k"}]'), pg_temp.pass('1 hour'), pg_temp.is(pg_temp.run_all('one'), '2|1', 'both run');
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.children(v_ref), 'completed=null', 'debounced');
END $$;

-- Behind a job that waits, retention empties finished segments, but not before a check has read the result.
DO $$
DECLARE
    v_ref text := pg_temp.start('patient');
BEGIN
    PERFORM pg_temp.start('busy'), pg_temp.postpone('busy'), pg_temp.spawn('patient', 'busy', '{1}', '{"partition": "p"}');
    PERFORM pg_temp.enqueue('busy', n, '[{"partition": "p"}]') FROM generate_series(2, 3) n;
    PERFORM pg_temp.take('busy'), pg_temp.return('busy', n, '5') FROM generate_series(1, 3) n;
    PERFORM pg_temp.retain('busy'), pg_temp.is((pg_temp.job('busy', 2)).state, 'unknown', 'a job without a parent');
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.children(v_ref), 'completed=5', 'a child');
END $$;
ROLLBACK;

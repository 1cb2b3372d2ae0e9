-- What log_follow_jobs_v1 returns for a job that keeps emitting.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/emitted.sql

-- A follower that has just seen its job running gets new items without a status, but only those of its own tenant.
DO $$
DECLARE
    v_ref text := pg_temp.start('followed');
    v_follower jsonb := (
        SELECT jsonb_build_object('reference', v_ref, 'wants_values', true, 'is_due', true, 'running_version', 'seen',
            'journal_id', h.partition_id, 'journal_offset', h.at)
        FROM held h WHERE h.queue = 'followed');
    r queen.job_news_row;
BEGIN
    PERFORM pg_temp.emit('followed', '[1, 2]');
    SELECT * INTO r FROM queen.log_follow_jobs_v1(json_build_array(v_follower));
    PERFORM pg_temp.is(r.version, 'seen', 'version');
    PERFORM pg_temp.is(r.page::text, queen.read_emitted_v1(v_ref)::text, 'the same page as with a status');
    ASSERT r.journal_id IS NULL, 'the server tells by the key whether a status was read';

    SELECT * INTO r FROM queen.log_follow_jobs_v1(json_build_array(v_follower || jsonb_build_object('tenant_id', gen_random_uuid())));
    PERFORM pg_temp.is(concat(r.page ->> 'state', r.page ->> 'items'), 'unknown[]', 'another tenant');

    PERFORM pg_temp.end_job('followed', 0);
    SELECT * INTO r FROM queen.log_follow_jobs_v1(json_build_array(v_follower || '{"after": "2"}'));
    PERFORM pg_temp.is(r.page ->> 'ended', 'true', 'without new items');
END $$;
ROLLBACK;

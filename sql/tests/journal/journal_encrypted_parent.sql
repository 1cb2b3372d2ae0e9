-- An encrypted job gets no new child in plaintext. Those that it has continue.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
DO $$
DECLARE
    v_ref text := pg_temp.start('order');
BEGIN
    PERFORM pg_temp.spawn('order', 'lookup', '{1}', p_last => false), queen.configure_queue_v1('order', '{"encryptionEnabled": true}');
    UPDATE queen.job_spawns SET lease_id = 'earlier';
    PERFORM pg_temp.is(pg_temp.refusal($q$SELECT pg_temp.spawn('order', 'lookup', '{1,2}')$q$),
        'QN400 queue task "order" is encrypted, so spawn "parts" cannot have children of task "lookup", which is not; '
        'run: regent queue configure lookup --encryption-enabled, and redrive this job', 'a new child');
    PERFORM pg_temp.is(pg_temp.spawn('order', 'lookup', '{1}'), 0, 'a spawn whose children exist');
    PERFORM pg_temp.is(pg_temp.take('lookup'), '1', 'the child continues'), pg_temp.is(pg_temp.children(v_ref), 'unfinished', 'children');

    PERFORM queen.configure_queue_v1('lookup', '{"encryptionEnabled": true}');
    PERFORM pg_temp.is(queen.log_spawn_jobs_v1(h.partition_id, h.at, h.lease_id, 'more', 0, true, 'lookup',
        ARRAY['{"encrypted":"a","iv":"b","authTag":"c","kid":"d"}'], '[{}]', '{2}', p_sealed => true) ->> 'pushed', '1', 'after the remedy')
    FROM held h WHERE h.queue = 'order';
END $$;
ROLLBACK;

-- A delivery that no handler saw is no start, even if its worker can say so only after the lease has expired.
BEGIN;

\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql

DO $$
DECLARE
    r record;
BEGIN
    FOR r IN SELECT * FROM (VALUES ('plain', '{}'::jsonb), ('ordered', '{"ordered": true}'),
        ('latest', '{"ordered": true, "conflation": true}')) v (queue, definition)
    LOOP
        PERFORM queen.define_job_queue_v1(r.queue, r.definition);
        PERFORM pg_temp.enqueue(r.queue, 1, '[{"partition": "p", "expiresMs": 600000}]');
        PERFORM pg_temp.is(pg_temp.take(r.queue), '1', r.queue);
        PERFORM pg_temp.elapse(r.queue, '1 hour'), pg_temp.pass('1 hour');
        ASSERT (SELECT NOT a.success FROM held h, queen.ack_v1(h.partition_id, ARRAY[h.id], h.lease_id, pg_temp.group_of(r.queue), 'retry') a
            WHERE h.queue = r.queue), 'any other late ack is refused';
        PERFORM pg_temp.end_job(r.queue, 1, 'unstarted');
        PERFORM pg_temp.is(pg_temp.run_all(r.queue), '', r.queue);
        PERFORM pg_temp.is(pg_temp.job_states(r.queue), 'expired', r.queue);
    END LOOP;
END $$;

ROLLBACK;

-- A job that a worker does not understand waits for ten minutes from its first refusal, or from that of its key.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/jobs.sql
CREATE FUNCTION pg_temp.task(p_queue text, p_count integer, p_ordered boolean) RETURNS void LANGUAGE sql AS $$
    SELECT queen.define_job_queue_v1(p_queue, jsonb_build_object('ordered', p_ordered));
    SELECT pg_temp.jobs(p_queue, p_count, jsonb_build_object('ordered', p_ordered));
$$;
-- Does what an old worker does with the next job, and returns its offset and whether it waits or is dead.
CREATE FUNCTION pg_temp.refuse(p_queue text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_offset bigint := split_part(pg_temp.pop(p_queue, 1), '#', 1);
    v_lease text := pg_temp.lease_of(p_queue, v_offset);
    v_waits boolean := queen.refuse_job_v1(pg_temp.partition_id(p_queue), v_offset, v_lease, 'no such task', p_group => 'g') > 0;
BEGIN
    PERFORM queen.log_ack_v2(ARRAY[pg_temp.partition_id(p_queue)], '{g}', ARRAY[v_lease], '{1}', ARRAY[v_offset::text],
        ARRAY[CASE WHEN v_waits THEN 'unstarted' ELSE 'dlq' END]);
    RETURN v_offset || CASE WHEN v_waits THEN ' waits' ELSE ' dead' END;
END $$;
CREATE FUNCTION pg_temp.pass(p_queue text, p_time interval) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.log_open_messages m SET refused_at = m.refused_at - p_time WHERE m.partition_id = pg_temp.partition_id(p_queue);
    UPDATE queen.log_consumers c SET refused_at = c.refused_at - p_time WHERE c.partition_id = pg_temp.partition_id(p_queue);
    SELECT pg_temp.elapse(p_queue, p_time);
$$;

DO $$
DECLARE
    q text;
BEGIN
    FOREACH q IN ARRAY '{ordered,unordered}'::text[] LOOP
        PERFORM pg_temp.task(q, CASE q WHEN 'ordered' THEN 3 ELSE 1 END, q = 'ordered');
        PERFORM pg_temp.is(pg_temp.refuse(q), '0 waits', q);
        PERFORM pg_temp.is(ROW(j.state, j.attempts, j.last_error LIKE '%: no such task')::text, '(retrying,0,t)', q || ' status')
        FROM queen.get_job_v2(pg_temp.ref(q, 0), 'g') j;
        PERFORM pg_temp.is(pg_temp.refusal(format($q$SELECT queen.refuse_job_v1(%L, 0, %L, 'x', p_group => 'g')$q$,
            pg_temp.partition_id(q), pg_temp.lease_of(q, 0))), 'QN409 leaseId invalid or expired lease', q);
        PERFORM pg_temp.pop(q, 1), pg_temp.pass(q, '9 minutes'); -- a worker crashes with it
        PERFORM pg_temp.is(pg_temp.refuse(q), '0 waits', q || ' after nine minutes');
        PERFORM pg_temp.pass(q, '1 minute');
        PERFORM pg_temp.is(pg_temp.refuse(q), '0 dead', q || ' after ten');
    END LOOP;
    PERFORM queen.push_v2('unordered', '1', 'p', p_transaction_id => '1');
    PERFORM pg_temp.is(pg_temp.refuse('unordered'), '1 waits', 'each independent job has its own time');
    PERFORM pg_temp.is(pg_temp.refuse('ordered'), '1 dead', 'those of a key share theirs');
    PERFORM pg_temp.is(pg_temp.refuse('ordered'), '2 dead', 'all of them');
    PERFORM queen.push_v2('ordered', '1', 'p', p_transaction_id => i::text) FROM generate_series(3, 4) i;
    PERFORM pg_temp.is(pg_temp.refuse('ordered'), '3 waits', 'the next deployment');
    PERFORM pg_temp.pass('ordered', '1 hour');
    PERFORM pg_temp.pop('ordered', 1), pg_temp.finish('ordered', '3c');
    PERFORM pg_temp.is(pg_temp.refuse('ordered'), '4 waits', 'a new worker has completed the job before it');
END $$;
ROLLBACK;

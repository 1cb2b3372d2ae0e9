-- What a move stores for jobs that keep the time of their enqueue.
BEGIN;
-- Enqueues a job as if that had happened some time ago, and returns its row.
CREATE FUNCTION pg_temp.arrive(p_queue text, p_at timestamptz, p_options jsonb DEFAULT NULL) RETURNS queen.arrivals LANGUAGE plpgsql AS $$
DECLARE
    v_id uuid := (SELECT j.transaction_id FROM queen.enqueue_v2(p_queue, '1', p_options) j);
    r_arrival queen.arrivals;
BEGIN
    UPDATE queen.arrivals a SET began_at = p_at, enqueued_at = p_at, id = queen._arrival_id(p_at, a.position)
    WHERE a.id = v_id RETURNING * INTO r_arrival;
    RETURN r_arrival;
END $$;
CREATE FUNCTION pg_temp.stored_at(p_queue text, r_arrival queen.arrivals) RETURNS timestamptz
RETURN (
    SELECT s.created_at FROM queen.get_job_v2(queen._arrival_reference(p_queue, r_arrival)) j
    JOIN queen.log_segments s ON s.partition_id = j.partition_id AND s.base_offset = j."offset");

-- The log stays valid if a job is older than the head of its key, and its id lies within the range of an earlier segment.
DO $$
DECLARE
    c_key CONSTANT jsonb := '{"partition": "k"}';
    r_late queen.arrivals;
BEGIN
    PERFORM queen.define_job_queue_v1('valid', '{}');
    PERFORM queen.push_many_v1('valid', '{1,2}', '{k,k}',
        ARRAY[queen._arrival_id(now() - interval '2 s', 0), queen._arrival_id(now(), 0)]::text[]);
    FOR i IN 1..2 LOOP
        r_late := pg_temp.arrive('valid', now() - interval '1 s', c_key);
        PERFORM pg_temp.arrive('valid', now() - interval '3 s', c_key), pg_temp.arrive('valid', now(), '{"headers": {"a": "b"}}'),
            pg_temp.arrive('valid', now()), queen.enqueue_v2('valid', '1', c_key);
        PERFORM queen.log_move_arrivals_step_v1();
        ASSERT NOT EXISTS (SELECT FROM queen.verify_v1('valid')), (SELECT v::text FROM queen.verify_v1('valid') v LIMIT 1);
        ASSERT pg_temp.stored_at('valid', r_late) > now();
    END LOOP;
    ASSERT EXISTS (SELECT FROM queen.log_txns t WHERE t.lo = r_late.id::text AND t.out_of_order), 'the ranges did not overlap';
END $$;

-- A job from a cluster with higher transaction ids gets the present time, because the safe time may have passed its own.
DO $$
DECLARE
    r_restored queen.arrivals;
BEGIN
    PERFORM queen.define_job_queue_v1('restored', '{}');
    r_restored := pg_temp.arrive('restored', now() - interval '1 hour');
    UPDATE queen.arrivals a SET xid = '4000000000000', position = queen._first_position('4000000000000');
    PERFORM queen.log_move_arrivals_step_v1();
    ASSERT pg_temp.stored_at('restored', r_restored) >= now();
END $$;

-- So does a restored job that the bounds have hidden. A repair that finds none changes no time.
DO $$
DECLARE
    r_arrival queen.arrivals;
BEGIN
    PERFORM queen.define_job_queue_v1('hidden', '{}'), queen._narrow_positions(true);
    r_arrival := pg_temp.arrive('hidden', now() - interval '2 hours');
    PERFORM queen.repair_sequences_v1(), queen.log_move_arrivals_step_v1(), queen._narrow_positions(true);
    ASSERT pg_temp.stored_at('hidden', r_arrival) = r_arrival.enqueued_at;
    r_arrival := pg_temp.arrive('hidden', now() - interval '1 hour');
    UPDATE queen.arrivals a SET xid = '3', position = queen._first_position('3');
    PERFORM queen.repair_sequences_v1(), queen.log_move_arrivals_step_v1();
    ASSERT pg_temp.stored_at('hidden', r_arrival) >= now();
END $$;

-- A job that was enqueued before the clock was repaired is not stored in the future.
DO $$
DECLARE
    r_ahead queen.arrivals;
BEGIN
    PERFORM queen.define_job_queue_v1('ahead', '{}');
    r_ahead := pg_temp.arrive('ahead', now() + interval '1 day');
    PERFORM queen.log_move_arrivals_step_v1();
    ASSERT pg_temp.stored_at('ahead', r_ahead) < now() + interval '1 hour';
END $$;

-- A late job adds a partition to the pool, and the jobs that follow go to the one that was written last.
DO $$
DECLARE
    v_seconds_ago integer;
    r_arrival queen.arrivals;
    v_partitions text[];
BEGIN
    PERFORM queen.define_job_queue_v1('pool', '{}');
    FOREACH v_seconds_ago IN ARRAY '{50,60,40,55,30}'::integer[] LOOP
        r_arrival := pg_temp.arrive('pool', now() - v_seconds_ago * interval '1 s');
        PERFORM queen.log_move_arrivals_step_v1();
        ASSERT pg_temp.stored_at('pool', r_arrival) = r_arrival.enqueued_at;
        v_partitions := v_partitions || (SELECT right(j.partition, 4) FROM queen.get_job_v2(queen._arrival_reference('pool', r_arrival)) j);
    END LOOP;
    ASSERT v_partitions = '{2000,2001,2000,2001,2000}', v_partitions;
END $$;
ROLLBACK;

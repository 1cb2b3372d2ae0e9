-- No function completes a lease that has expired, alone or beside one that is active, in either kind of queue.
BEGIN;

\ir ../lib/ack.sql
\ir ../lib/unordered.sql
-- Leases the only message of a new queue.
CREATE FUNCTION pg_temp.leased(p_queue text, p_ordered boolean) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_temp.jobs(p_queue, 1, jsonb_build_object('ordered', p_ordered, 'leaseTime', 600));
    PERFORM pg_temp.is(pg_temp.claim(p_queue, 1), '0', p_queue || ' is leased');
    RETURN pg_temp.lease_of(p_queue, 0);
END $$;

DO $$
DECLARE
    r record;
    v_queues text[];
    v_leases text[];
    v_ids uuid[];
    v_errors text[];
BEGIN
    FOR r IN
        SELECT * FROM unnest('{true,false}'::boolean[]) ordered, generate_series(1, 2) leases, (VALUES
            ('log_complete_v1', $q$SELECT error FROM queen.log_complete_v1($1, $2, $3, $4) ORDER BY item$q$),
            ('log_complete_v1, skip locked', $q$SELECT error FROM queen.log_complete_v1($1, $2, $3, $4, true) ORDER BY item$q$),
            ('log_ack_upto_v1', $q$SELECT error FROM queen.log_ack_upto_v1($1, $2, $3, $4) ORDER BY item$q$),
            ('log_ack_v2', $q$SELECT error FROM queen.log_ack_v2($1, $2, $3, ('{1,1}'::int[])[:cardinality($1)], $4::text[],
                ('{completed,completed}'::text[])[:cardinality($1)]) ORDER BY item$q$),
            ('ack_v1', $q$SELECT a.error FROM unnest($1, $3) u (id, lease), queen.ack_v1(u.id, '{0}', u.lease, 'g') a$q$),
            ('ack_lease_v1', $q$SELECT a.error FROM unnest($3) lease, queen.ack_lease_v1(lease, 'g') a$q$)
        ) c (name, query)
    LOOP
        -- The first queue's lease expires.
        v_queues := ARRAY(SELECT format('%s, ordered %s, %s of %s', r.name, r.ordered, i, r.leases) FROM generate_series(1, r.leases) i);
        v_leases := ARRAY(SELECT pg_temp.leased(q, r.ordered) FROM unnest(v_queues) q);
        v_ids := ARRAY(SELECT pg_temp.partition_id(q) FROM unnest(v_queues) q);
        PERFORM pg_temp.elapse(v_queues[1], '601 s');

        EXECUTE format('SELECT ARRAY(%s)', r.query) INTO v_errors
        USING v_ids, array_fill('g'::text, ARRAY[r.leases]), v_leases, array_fill(0::bigint, ARRAY[r.leases]);
        PERFORM pg_temp.is(v_errors, ('{invalid or expired lease,NULL}'::text[])[:r.leases], v_queues[1]);
        PERFORM pg_temp.is(pg_temp.pop(v_queues[1], 1), '0#2', v_queues[1] || ' is delivered again');
    END LOOP;
END $$;

ROLLBACK;

-- Without a leased batch, an ack completes messages, but its rejected items change nothing.
BEGIN;
\ir ../lib/ack.sql

DO $$
DECLARE
    v_status text;
    v_lease text;
    v_id uuid;
BEGIN
    FOREACH v_status IN ARRAY '{retry,unstarted,failed,dlq}'::text[] LOOP
        PERFORM pg_temp.push(v_status, 3);
        v_id := pg_temp.partition_id(v_status);
        v_lease := pg_temp.lease(v_status, 3);
        PERFORM queen.log_ack_upto_v1(ARRAY[v_id], '{g}', ARRAY[v_lease], '{2}', p_ok => false);
        ASSERT ARRAY(
            SELECT coalesce(a.error, 'ok')
            FROM queen.log_ack_v2(ARRAY[v_id], '{g}', '{NULL}', '{2}', '{0,1}', ARRAY['completed', v_status],
                '{NULL,rejected}') a
            ORDER BY a.item) = '{ok,no leased batch}', v_status;
        ASSERT (SELECT c.last_error IS NULL FROM queen.log_consumers c WHERE c.partition_id = v_id),
            v_status || ' records no error';
        ASSERT (SELECT (m."offset", m.delivery_attempt) = (1, 2) FROM queen.pop_v1(v_status, 1, 'g', 'p') m),
            v_status || ': the message has been delivered before';
    END LOOP;
END $$;

ROLLBACK;

-- Generated ids select partitions that no other id does.
BEGIN;

\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql

DO $$
DECLARE
    v_id text := '01900000-0000-8000-9000-0000000008e3'; -- the SHA-256 of q begins with 8e3
BEGIN
    PERFORM queen.define_job_queue_v1('q', '{}'), queen.define_job_queue_v1('other', '{}');
    PERFORM pg_temp.is((queen.push_v1('q', '1', p_transaction_id => v_id)).partition, 'Default-1997', 'a generated id');
    PERFORM pg_temp.is((SELECT p.status FROM queen.push_many_v1('q', '{1,2}', p_transaction_ids => ARRAY[v_id, 'own']) p
        WHERE p.transaction_id = v_id), 'duplicate', 'repeated together with another');
    ASSERT (queen.push_v1('other', '1', p_transaction_id => v_id)).partition = 'Default-2400', 'in another queue';
    ASSERT (queen.push_v1('q', '1', p_transaction_id => v_id, p_key => 'k')).partition ~ '^Default-[0-3]$', 'with a key';
    PERFORM pg_temp.enqueue('q', 1, jsonb_build_array(jsonb_build_object('transactionId', v_id, 'priority', 'low')));
    PERFORM pg_temp.is((pg_temp.job('q', 1)).partition, 'Default-low-1997', 'with a priority');

    -- Before an upgrade, its first attempt has gone by its hash.
    v_id := replace(v_id, '-9000-', '-a000-');
    UPDATE queen.queues SET ids_recorded_from = now();
    PERFORM queen.push_v1('q', '1', 'Default-' || queen._spread_number(v_id, 4), v_id), setval('queen.reserved_ids_from', x'019000000001'::bigint);
    PERFORM pg_temp.is((queen.push_v1('q', '1', p_transaction_id => v_id)).status, 'duplicate', 'repeated across an upgrade');
    PERFORM setval('queen.reserved_ids_from', 0, false);
END $$;

ROLLBACK;

-- ack_lease_v1 and repeated acks.
BEGIN;
\ir ../lib/ack.sql

DO $$
DECLARE
    v text;
BEGIN
    PERFORM queen.push_many_v1('q', '{1,2,3}', '{p,p,r}');
    SELECT min(lease_id) INTO v FROM queen.pop_v1('q', 9, 'g', p_max_partitions => 0);
    ASSERT ARRAY(SELECT success FROM queen.ack_lease_v1(v, 'other')) = '{f,f}', 'another group';
    UPDATE queen.queues SET tenant_id = gen_random_uuid() WHERE name = 'q';
    ASSERT ARRAY(SELECT success FROM queen.ack_lease_v1(v, 'g')) = '{f}', 'another tenant';
    UPDATE queen.queues SET tenant_id = DEFAULT WHERE name = 'q';
    ASSERT ARRAY(SELECT success AND lease_released AND NOT noop FROM queen.ack_lease_v1(v, 'g')) = '{t,t}';
    ASSERT ARRAY(SELECT success AND noop FROM queen.ack_lease_v1(v, 'g')) = '{t,t}', 'repeated';
    ASSERT pg_temp.row('q') = '1 - - 0 - 0 2' AND NOT EXISTS (SELECT FROM queen.pop_v1('q', 9, 'g'));

    SELECT lease_id INTO v FROM queen.pop_v1('q', 9, 'latest', 'p', p_conflation => true);
    ASSERT (SELECT conflated = 1 FROM queen.ack_lease_v1(v, 'latest'));

    PERFORM pg_temp.push('q', 1);
    v := pg_temp.lease('q', 1);
    PERFORM pg_temp.expire('q');
    FOREACH v IN ARRAY ARRAY[v, NULL, '', 'nonsense', gen_random_uuid()::text] LOOP
        ASSERT ARRAY(SELECT error FROM queen.ack_lease_v1(v, 'g')) = '{invalid or expired lease}', v;
    END LOOP;
    ASSERT pg_temp.row('q') LIKE '1 2 L%';
END $$;

-- Only the lease that completed a message may repeat the ack, and not in a transaction.
DO $$
DECLARE
    v_expired text;
    v text;
BEGIN
    PERFORM pg_temp.push('twice', 2);
    v_expired := pg_temp.lease('twice', 1);
    PERFORM pg_temp.expire('twice');
    v := pg_temp.lease('twice', 1);
    ASSERT (SELECT success FROM queen.ack_v1(pg_temp.partition_id('twice'), '{0}', v, 'g', 'COMPLETED'));
    PERFORM pg_temp.lease('twice', 1);
    ASSERT pg_temp.ack('twice', v, '0c') = 'n' AND pg_temp.ack('twice', v_expired, '0c') = 'invalid';
    ASSERT pg_temp.ack('twice', v, '0f') = 'invalid' AND pg_temp.ack('twice', v, '1c') = 'invalid';
    ASSERT pg_temp.row('twice') = '0 1 L 0 1 1 1', 'the next lease is untouched';
    PERFORM queen.log_transaction_v2('{}', '{}', '{}', '{}', '{}', ARRAY[pg_temp.partition_id('twice')], '{g}', ARRAY[v], '{1}', '{0}', '{completed}');
    ASSERT false, 'the transaction was accepted';
EXCEPTION WHEN SQLSTATE 'QN409' THEN
    ASSERT SQLERRM = 'QTXN: invalid or expired lease';
END $$;

ROLLBACK;

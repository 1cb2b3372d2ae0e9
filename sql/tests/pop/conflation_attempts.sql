-- A conflating group's attempts follow its cursor, even if a newer message replaces the one that it was given.
BEGIN;

DO $$
BEGIN
    PERFORM queen.push_many_v1('q', '{1,2,3}');
    ASSERT (SELECT m.delivery_attempt FROM queen.pop_v1('q', 1, 'g', p_conflation => true) m) = 1;
    UPDATE queen.log_consumers SET lease_expires_at = now() - interval '1 s';
    ASSERT (SELECT m.delivery_attempt FROM queen.pop_v1('q', 1, 'g', p_conflation => true) m) = 2;
    UPDATE queen.log_consumers SET committed = 0, lease_expires_at = now() - interval '1 s';
    PERFORM queen.push_v1('q', '4');
    ASSERT (SELECT m.delivery_attempt FROM queen.pop_v1('q', 1, 'g', p_conflation => true) m) = 2,
        'the earlier lease covered the message after the cursor';
END $$;

-- A pop of one partition does not subscribe a group, which can therefore begin to conflate after a delivery.
DO $$
BEGIN
    PERFORM queen.push_v1('r', '1');
    PERFORM queen.pop_v1('r', 1, 'g', p_partition => 'Default', p_auto_ack => true);
    PERFORM queen.push_v1('r', '2'), queen.push_v1('r', '3');
    PERFORM queen._move_log_start(p.id, 2) FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'r';
    FOR i IN 1..2 LOOP
        ASSERT (SELECT (m.payload::text, m.delivery_attempt) = ('3', i) FROM queen.pop_v1('r', 1, 'g', p_partition => 'Default') m);
        UPDATE queen.log_consumers SET lease_expires_at = now() - interval '1 s';
    END LOOP;
    PERFORM queen.log_subscribe_v1('r', 'g', 'all', p_conflation => true);
END $$;

SAVEPOINT delivered_twice;
DO $$
BEGIN
    ASSERT (SELECT (m.payload::text, m.delivery_attempt) = ('3', 3) FROM queen.pop_v1('r', 1, 'g') m),
        'the count continues although retention has deleted the message after the cursor';
END $$;

ROLLBACK TO delivered_twice;
DO $$
BEGIN
    PERFORM queen.pop_v1('r', 1, 'g', p_auto_ack => true);
    ASSERT (SELECT max(o.attempts) FROM queen.log_outcomes o) = 3, 'autoAck records the same count';
END $$;

DO $$
DECLARE
    v_name text;
BEGIN
    FOREACH v_name IN ARRAY '{Default-0,key}'::text[] LOOP
        PERFORM queen.ensure_job_queue_v1(v_name, '{"conflation":true,"ordered":true}');
        PERFORM queen.push_v1(v_name, '1', v_name);
        PERFORM queen.pop_v1(v_name, 1, 'tasks');
        UPDATE queen.log_consumers SET lease_expires_at = now() - interval '1 s' WHERE worker_id IS NOT NULL;
        PERFORM queen.push_v1(v_name, '2', v_name);
        PERFORM queen._move_log_start(p.id, 1) FROM queen.log_partitions p WHERE p.name = v_name;
        FOR i IN 1..2 LOOP
            ASSERT (SELECT (m.payload::text, m.delivery_attempt) = ('2', i) FROM queen.pop_v1(v_name, 1, 'tasks') m),
                'with one_run_per, a job does not inherit the attempts of one that retention has deleted';
            UPDATE queen.log_consumers SET lease_expires_at = now() - interval '1 s' WHERE worker_id IS NOT NULL;
        END LOOP;
    END LOOP;
END $$;

ROLLBACK;

-- What the leases of workers record: who holds them, which message may be blamed for a crash, and why one is stuck.
BEGIN;
\ir ../lib/ack.sql
CREATE FUNCTION pg_temp.queue(p_queue text, p_options jsonb, p_messages integer) RETURNS void LANGUAGE sql AS $$
    SELECT queen.configure_queue_v1(p_queue, p_options), pg_temp.push(p_queue, p_messages);
    SELECT queen.log_subscribe_v1(p_queue, 'g', 'all');
$$;
-- Pops as a worker does, and returns the offsets of the batch and its handling.
CREATE FUNCTION pg_temp.claim(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT concat_ws(' ', min(s.first_offset) || '-' || max(s.last_offset), min(s.handling))
    FROM queen.log_claim_v1(p_queue, 'g', p_lease_mode => 'ahead', p_workers => '{"app:1"}',
        p_isolate_crashes => true) s
$$;
CREATE FUNCTION pg_temp.held(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT c.worker_id FROM queen.log_consumers c WHERE c.partition_id = pg_temp.partition_id(p_queue)
$$;
CREATE FUNCTION pg_temp.extend(p_queue text, p_alone boolean DEFAULT false, p_timed_out boolean DEFAULT NULL)
RETURNS void LANGUAGE sql AS $$
    SELECT queen.log_extend_leases_v1(ARRAY[pg_temp.held(p_queue)], p_alone => p_alone, p_timed_out => p_timed_out)
$$;
CREATE FUNCTION pg_temp.answer(p_queue text, p_id text, p_status text) RETURNS void LANGUAGE sql AS $$
    SELECT queen.ack_v1(pg_temp.partition_id(p_queue), ARRAY[p_id], pg_temp.held(p_queue), 'g', p_status)
$$;
CREATE FUNCTION pg_temp.fail(p_queue text, p_id text, p_stack text DEFAULT NULL) RETURNS void LANGUAGE sql AS $$
    SELECT queen.nack_v1(pg_temp.partition_id(p_queue), ARRAY[p_id], pg_temp.held(p_queue), 'g', p_error => 'no',
        p_retry_after_ms => 0, p_stack => p_stack)
$$;
CREATE FUNCTION pg_temp.letters(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(concat_ws(' ', d."offset", queen.get_dead_letter_stack_v1(d.id)), ', '
        ORDER BY d."offset"), '')
    FROM queen.log_dlq d WHERE d.partition_id = pg_temp.partition_id(p_queue)
$$;
-- Returns what the group, its partition and the doctor each say.
CREATE FUNCTION pg_temp.state(p_queue text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_group json := queen.get_consumer_group_v1('g') -> p_queue -> 'partitions' -> 0;
    v_partition json := queen.list_partitions_v1(p_queue, 'g') -> 'partitions' -> 0;
    v_state text := (SELECT s.group_state FROM queen.list_group_status_v1(p_queue) s);
BEGIN
    ASSERT (v_group ->> 'worker', v_group ->> 'stuckReason')
        IS NOT DISTINCT FROM (v_partition ->> 'worker', v_partition ->> 'stuckReason');
    ASSERT (v_partition ->> 'stuck')::boolean = (v_state = 'stuck');
    RETURN concat_ws(', ', v_state, v_group ->> 'worker', v_group ->> 'stuckReason', v_group ->> 'stuckOffset', (
        SELECT string_agg(d.check_name, ', ') FROM queen.doctor_v1() d
        WHERE d.object LIKE '%partition p of queue ' || p_queue AND d.finding LIKE '%worker "app:1"%'));
END $$;
CREATE FUNCTION pg_temp.pass(p_time interval) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.log_consumers
    SET lease_acquired_at = lease_acquired_at - p_time, stalled_since = stalled_since - p_time
$$;

DO $$
BEGIN
    -- However often a shared lease expires, its message is dead-lettered only after it has run alone.
    PERFORM pg_temp.queue('crash', '{"maxDeliveries": 3}', 3);
    ASSERT pg_temp.claim('crash') = '0-2';
    PERFORM pg_temp.expire('crash');
    ASSERT pg_temp.claim('crash') = '0-0', 'one expiry does not stop the other handlers';
    FOR i IN 1..4 LOOP
        PERFORM pg_temp.extend('crash'), pg_temp.expire('crash');
        ASSERT pg_temp.claim('crash') = '0-0 alone';
    END LOOP;
    PERFORM pg_temp.answer('crash', '0', 'unstarted');
    ASSERT pg_temp.claim('crash') = '0-0 alone';
    PERFORM pg_temp.fail('crash', '0', 'trace');
    ASSERT pg_temp.claim('crash') = '0-0', 'an ordinary retry does not run alone';
    PERFORM pg_temp.expire('crash');
    ASSERT pg_temp.claim('crash') = '0-0 alone';
    ASSERT pg_temp.letters('crash') = '';
    PERFORM pg_temp.extend('crash', p_alone => true), pg_temp.extend('crash'), pg_temp.expire('crash');
    ASSERT pg_temp.claim('crash') = '1-1';
    ASSERT pg_temp.letters('crash') = '0 trace';

    -- An expiry after a timeout is a failure, even if the message ran alone.
    PERFORM pg_temp.queue('hang', '{"maxDeliveries": 1, "retryLimit": 2}', 1);
    FOR i IN 1..3 LOOP
        ASSERT pg_temp.claim('hang') LIKE '0-0%';
        PERFORM pg_temp.extend('hang', p_alone => true), pg_temp.extend('hang', p_timed_out => true),
            pg_temp.expire('hang');
    END LOOP;
    ASSERT pg_temp.claim('hang') = '';
    ASSERT (SELECT d.error FROM queen.list_dead_letters_v1('hang') d) LIKE '%timed out%';
END $$;

-- The expiry of a last attempt is a crash only if its consumer stays silent after a pop has found it.
CREATE FUNCTION pg_temp.last_attempt(p_queue text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_lease text := (SELECT s.lease_id FROM queen.log_claim_v1(p_queue, 'g', p_batch => 1, p_lease_mode => 'separate',
        p_isolate_crashes => true) s WHERE s.first_offset = 0);
BEGIN
    ASSERT pg_temp.alive(v_lease) = 1;
    PERFORM pg_temp.expire_all();
    RETURN v_lease;
END $$;
CREATE FUNCTION pg_temp.alive(p_lease text, p_tenant uuid DEFAULT NULL) RETURNS integer LANGUAGE sql AS $$
    SELECT e.renewed FROM queen.log_extend_leases_v1(ARRAY[p_lease], 60, p_tenant, p_alone => true, p_alive => true) e
$$;
CREATE FUNCTION pg_temp.expire_all() RETURNS void LANGUAGE sql AS $$
    UPDATE queen.log_open_messages SET due_at = now() - interval '1 s' WHERE lease_id IS NOT NULL;
    UPDATE queen.log_consumers SET next_due = '2000-01-01' WHERE next_due IS NOT NULL;
    UPDATE queen.log_consumers SET lease_expires_at = now() - interval '1 s' WHERE worker_id IS NOT NULL;
$$;
DO $$
DECLARE
    q text;
    v_first text;
    v_lease text;
BEGIN
    FOREACH q IN ARRAY '{ordered,unordered}'::text[] LOOP
        PERFORM pg_temp.queue(q, jsonb_build_object('maxDeliveries', 1, 'ordered', q = 'ordered'), 1);
        v_first := pg_temp.last_attempt(q);
        ASSERT pg_temp.alive(v_first) = 0, 'an expired lease stays expired';
        v_lease := pg_temp.last_attempt(q); -- at once, since the consumer has reported before the pop
        ASSERT pg_temp.claim(q) = '' AND pg_temp.claim(q) = '' AND pg_temp.letters(q) = '', 'a pop starts the wait';
        ASSERT pg_temp.ack(q, v_lease, '0c') = 'invalid' AND pg_temp.alive(v_lease) = 0, 'the wait revives nothing';
        PERFORM pg_temp.expire_all();
        v_lease := pg_temp.last_attempt(q);
        ASSERT NOT EXISTS (SELECT FROM queen.pop_v1(q, 1, 'g')) AND pg_temp.letters(q) = '', 'a plain pop waits too';
        PERFORM pg_temp.alive(v_first), pg_temp.alive(v_lease, gen_random_uuid()), pg_temp.expire_all();
        ASSERT pg_temp.claim(q) = '';
        ASSERT pg_temp.letters(q) = '0', 'neither an earlier lease nor another tenant speaks for the consumer';
    END LOOP;

    PERFORM pg_temp.queue('switched', '{"maxDeliveries": 1}', 1), pg_temp.last_attempt('switched');
    PERFORM queen.configure_queue_v1('switched', '{"ordered": false}');
    ASSERT pg_temp.claim('switched') = '0-0 alone', 'a message that leaves the order has another last attempt';
END $$;

-- Only a run that is alone at the crash is blamed. After a crash in a shared one, the next must be alone throughout.
CREATE FUNCTION pg_temp.crash(p_queue text, p_run text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_lease text := (SELECT s.lease_id FROM queen.log_claim_v1(p_queue, 'g', p_lease_mode => 'separate', p_isolate_crashes => true) s);
    v_exclusive boolean;
BEGIN
    SELECT e.exclusive INTO v_exclusive FROM queen.log_extend_leases_v1(ARRAY[v_lease], p_alone => true, p_alive => true) e
    WHERE p_run IN ('alone', 'shared');
    PERFORM queen.log_extend_leases_v1(ARRAY[v_lease], p_shared => true, p_alive => true) WHERE p_run = 'shared';
    PERFORM pg_temp.expire_all();
    RETURN CASE WHEN v_lease IS NULL THEN 'not delivered' WHEN v_exclusive THEN 'exclusive' ELSE 'ordinary' END;
END $$;
DO $$
DECLARE
    q text;
BEGIN
    FOREACH q IN ARRAY '{slow ordered,slow unordered}'::text[] LOOP
        PERFORM pg_temp.queue(q, jsonb_build_object('maxDeliveries', 3, 'ordered', q = 'slow ordered'), 1);
        PERFORM pg_temp.crash(q, 'unconfirmed') FROM generate_series(1, 4); -- the last two while it waits for its turn
        ASSERT pg_temp.crash(q, 'shared') = 'ordinary', q;
        ASSERT pg_temp.crash(q, 'alone') = 'exclusive' AND pg_temp.letters(q) = '', q;
        PERFORM pg_temp.claim(q), pg_temp.expire_all(); -- the wait for its consumer
        ASSERT pg_temp.claim(q) = '';
        ASSERT pg_temp.letters(q) = '0', q;
    END LOOP;
END $$;

-- A kill during a stop is no crash, however often it happens, and the doctor reports the job.
CREATE FUNCTION pg_temp.kill(p_queue text, p_stopping boolean) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    r queen.slice_row;
BEGIN
    PERFORM pg_temp.expire_all();
    SELECT * INTO STRICT r FROM queen.log_claim_v1(p_queue, '__QUEUE_MODE__', p_lease_mode => 'separate', p_isolate_crashes => true);
    PERFORM queen.log_extend_leases_v1(ARRAY[r.lease_id], p_alone => r.handling = 'alone', p_alive => p_stopping AND r.handling = 'alone',
        p_stopping => p_stopping);
    RETURN coalesce(r.handling, 'shared');
END $$;
DO $$
DECLARE
    q text;
    v_job text;
BEGIN
    FOREACH q IN ARRAY ARRAY['{"ordered": true}', '{}'] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb), queen.log_subscribe_v1(q, '__QUEUE_MODE__', 'all');
        v_job := (SELECT e.reference FROM queen.enqueue_many_v1(q, ARRAY['1'::json], '[{"partition": "p", "transactionId": "export"}]') e);
        ASSERT ARRAY(SELECT pg_temp.kill(q, true) FROM generate_series(1, 4)) = '{shared,shared,shared,shared}';
        ASSERT (SELECT j.last_error FROM queen.get_job_v2(v_job) j) LIKE '%killed during a stop';
        ASSERT (SELECT d.finding FROM queen.doctor_v1() d WHERE d.check_name = 'interrupted job') LIKE 'job "export" has been interrupted 3 times%';
        ASSERT ARRAY(SELECT pg_temp.kill(q, s) FROM unnest('{f,f,t,f}'::boolean[]) s) = '{shared,shared,alone,alone}', 'crashes still count';
        PERFORM pg_temp.expire_all(), queen.pop_v1(q);
        ASSERT pg_temp.letters(q) = '0';
    END LOOP;
END $$;

DO $$
BEGIN
    -- A split batch stays split across leases, until the responsible message is known.
    PERFORM pg_temp.queue('split', '{"retryLimit": 0}', 4);
    PERFORM pg_temp.claim('split'), pg_temp.answer('split', '0', 'split');
    ASSERT pg_temp.claim('split') = '0-3 singly';
    ASSERT (queen.list_partitions_v1('split', 'g') -> 'partitions' -> 0 ->> 'deliveries') = '1';
    PERFORM pg_temp.answer('split', '0', 'completed'), pg_temp.answer('split', '1', 'unstarted');
    ASSERT pg_temp.claim('split') = '1-3 singly';
    PERFORM pg_temp.fail('split', '1');
    ASSERT pg_temp.claim('split') = '2-3';

    -- The messages behind one that has failed and is then canceled have not been attempted.
    PERFORM pg_temp.queue('canceled', '{}', 2), pg_temp.claim('canceled'), pg_temp.fail('canceled', '0');
    PERFORM queen.cancel_job_v1(queen.reference_v1('canceled', 'p', '0'), 'g');
    SET CONSTRAINTS ALL IMMEDIATE;
    ASSERT (SELECT m."offset" || ' ' || m.delivery_attempt FROM queen.pop_v1('canceled', 1, 'g') m) = '1 1';

    -- A message does not inherit the failures or the stack trace of one that an earlier lease has completed.
    PERFORM pg_temp.queue('own', '{"retryLimit": 1}', 3);
    PERFORM pg_temp.claim('own'), pg_temp.fail('own', '0', 'first');
    PERFORM pg_temp.claim('own'), pg_temp.answer('own', '0', 'completed'), pg_temp.answer('own', '1', 'unstarted');
    PERFORM pg_temp.claim('own'), pg_temp.fail('own', '1', 'second');
    ASSERT pg_temp.letters('own') = '';
    PERFORM queen.dead_letter_message_v1('own', 'g', 'p', 1), queen.dead_letter_message_v1('own', 'g', 'p', 2);
    ASSERT pg_temp.letters('own') = '1 second, 2';
    PERFORM pg_temp.push('own', 1), pg_temp.claim('own'), pg_temp.fail('own', '3', 'third');
    PERFORM pg_temp.claim('own'), pg_temp.fail('own', '3', repeat('x', 20000));
    ASSERT pg_temp.letters('own') = '1 second, 2, 3 ' || repeat('x', 16000);
END $$;

DO $$
BEGIN
    PERFORM pg_temp.queue('stuck', '{}', 3), queen.set_group_controls_v1('stuck', 'g', '{"maxConcurrency": 1}');
    PERFORM pg_temp.claim('stuck'), pg_temp.pass('6 minutes');
    ASSERT pg_temp.state('stuck') = 'limited, app:1', 'a long lease that is not renewed ends by itself';
    PERFORM pg_temp.extend('stuck', p_timed_out => false);
    ASSERT pg_temp.state('stuck') = 'limited, app:1', 'the handler is within its timeout';
    PERFORM pg_temp.extend('stuck');
    ASSERT pg_temp.state('stuck') = 'stuck, app:1, no_progress, 0, stuck partition';
    PERFORM queen.log_refresh_all_stats_v1();
    ASSERT (SELECT sum(g.stuck_partitions) FROM queen.group_stats g) = 1;
    PERFORM queen.ack_offset_v1(pg_temp.partition_id('stuck'), 0, pg_temp.held('stuck'), 'g'), pg_temp.extend('stuck');
    PERFORM pg_temp.pass('4 minutes');
    ASSERT pg_temp.state('stuck') = 'limited, app:1';
    PERFORM pg_temp.extend('stuck', p_timed_out => true);
    ASSERT pg_temp.state('stuck') = 'stuck, app:1, timeout, 1, stuck partition';
    EXECUTE (SELECT d.statement FROM queen.doctor_v1() d WHERE d.check_name = 'stuck partition');
    ASSERT pg_temp.letters('stuck') = '1';
    ASSERT pg_temp.state('stuck') = 'limited';
    PERFORM pg_temp.claim('stuck'), pg_temp.pass('2 minutes');
    ASSERT pg_temp.state('stuck') = 'limited, app:1', 'a new lease starts afresh';

    PERFORM queen.log_extend_lease_v1(pg_temp.held('stuck'), 1000000000);
    ASSERT pg_temp.state('stuck') = 'limited, app:1, long lease';
    EXECUTE (SELECT d.statement FROM queen.doctor_v1() d WHERE d.check_name = 'long lease');
    SET LOCAL application_name = 'reports';
    ASSERT (SELECT m."offset" FROM queen.pop_v1('stuck', 1, 'g') m) = 2;
    ASSERT pg_temp.state('stuck') = 'limited, reports backend ' || pg_backend_pid();
END $$;

-- A call for several workers names each lease, also if a partition before it has nothing readable.
DO $$
BEGIN
    PERFORM queen.push_v1('names', '1', p) FROM unnest('{a,b,c,d}'::text[]) p;
    PERFORM queen.log_subscribe_v1('names', 'g', 'all');
    DELETE FROM queen.log_segments s WHERE s.partition_id = pg_temp.partition_id('names', 'b');
    UPDATE queen.log_partitions SET settled = true, last_offset = 0 WHERE id = pg_temp.partition_id('names', 'b');
    PERFORM queen.log_claim_v1('names', 'g',
        ARRAY(SELECT pg_temp.partition_id('names', p) FROM unnest('{a,b,c,d}'::text[]) p), p_max_partitions => 4,
        p_lease_mode => 'separate', p_workers => '{one,"",three,four}');
    ASSERT (SELECT string_agg(concat(p ->> 'partition', '=', p ->> 'worker'), ' ')
        FROM json_array_elements(queen.get_consumer_group_v1('g') -> 'names' -> 'partitions') p) = 'a=one b= c= d=three';
END $$;
ROLLBACK;

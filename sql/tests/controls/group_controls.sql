-- Pause, maxConcurrency and rateLimit apply to every kind of pop of a group.
BEGIN;
CREATE FUNCTION pg_temp.fill(p_queue text, p_partitions integer, p_each integer) RETURNS void LANGUAGE sql AS $$
    SELECT queen.push_many_v1(p_queue, array_fill('1'::json, ARRAY[p_each]), ARRAY['p' || i])
    FROM generate_series(1, p_partitions) i
$$;
CREATE FUNCTION pg_temp.pop(p_queue text, p_batch integer, p_group text DEFAULT 'g') RETURNS bigint LANGUAGE sql AS $$
    SELECT count(*) FROM queen.pop_v1(p_queue, p_batch, p_group, p_max_partitions => 100)
$$;
CREATE FUNCTION pg_temp.leases(p_queue text) RETURNS SETOF queen.log_consumers LANGUAGE sql AS $$
    SELECT c.* FROM queen.log_consumers c JOIN queen.log_partitions p ON p.id = c.partition_id
    JOIN queen.queues q ON q.id = p.queue_id
    WHERE q.name = p_queue AND c.consumer_group = 'g' AND c.lease_expires_at > clock_timestamp()
    ORDER BY c.lease_acquired_at, p.name
$$;
CREATE FUNCTION pg_temp.complete(p_queue text, p_leases integer) RETURNS void LANGUAGE sql AS $$
    SELECT queen.log_ack_upto_v1(ARRAY[l.partition_id], '{g}', ARRAY[l.worker_id], ARRAY[l.batch_end])
    FROM (SELECT * FROM pg_temp.leases(p_queue) LIMIT p_leases) l
$$;
CREATE FUNCTION pg_temp.state(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT s.group_state FROM queen.list_group_status_v1(p_queue) s WHERE s.consumer_group = 'g'
$$;
CREATE FUNCTION pg_temp.pass(p_seconds numeric) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.group_buckets SET counted_at = counted_at - p_seconds * interval '1 s';
    UPDATE queen.group_slots SET leased_at = leased_at - p_seconds * interval '1 s';
$$;

DO $$
BEGIN
    PERFORM pg_temp.fill('a.pause', 3, 2);
    ASSERT pg_temp.pop('a.pause', 1) = 1;
    PERFORM queen.set_group_controls_v1('a.pause', 'g', '{"paused": true}');
    ASSERT pg_temp.pop('a.pause', 10) = 0;
    ASSERT NOT EXISTS (SELECT FROM queen.pop_v1('a.pause', 1, 'g', 'p3'));
    ASSERT NOT EXISTS (SELECT FROM queen.pop_v1('a.pause', 1, 'g', p_auto_ack => true));
    ASSERT NOT EXISTS (SELECT FROM queen.pop_discovery_v1('a', p_group => 'g'));
    ASSERT NOT EXISTS (SELECT FROM queen.log_claim_v1('a.pause', 'g', ARRAY(SELECT id FROM queen.log_partitions)));
    ASSERT NOT EXISTS (SELECT FROM queen.log_seconds_until_ready_v1('{a.pause,a.pause}', ARRAY[NULL, 'p3'], '{NULL,NULL}', '{NULL,NULL}', '{g,g}',
        ARRAY[NULL, NULL]::uuid[]) s WHERE s <= 0);
    ASSERT pg_temp.pop('a.pause', 10, 'other') = 6, 'another group is not paused';
    PERFORM pg_temp.complete('a.pause', 1);
    ASSERT (SELECT s.pending FROM queen.list_group_status_v1('a.pause') s WHERE s.consumer_group = 'g') = 5;
    ASSERT pg_temp.state('a.pause') = 'paused';

    -- The two pauses are independent, and that of the queue covers new groups and queue mode.
    PERFORM queen.pause_queue_v1('a.pause');
    ASSERT pg_temp.pop('a.pause', 10, 'new') + pg_temp.pop('a.pause', 10, NULL) = 0;
    ASSERT (SELECT count(*) FROM queen.doctor_v1() d WHERE d.check_name = 'paused') = 2;
    ASSERT (queen.resume_queue_v1('a.pause') -> 'pausedGroups')::text = '["g"]';
    ASSERT pg_temp.pop('a.pause', 10) = 0 AND pg_temp.pop('a.pause', 10, NULL) = 6;
    PERFORM queen.set_group_controls_v1('a.pause', 'g', '{"paused": null}');
    ASSERT pg_temp.pop('a.pause', 10) = 5;
    ASSERT NOT (SELECT q.has_controls FROM queen.queues q WHERE q.name = 'a.pause');

    -- A group that starts at new messages of one partition while it is paused receives those pushed during the pause.
    PERFORM queen.set_group_controls_v1('a.pause', 'late', '{"paused": true}');
    PERFORM queen.pop_v1('a.pause', 10, 'late', 'p1', p_subscription_mode => 'new');
    PERFORM queen.push_v1('a.pause', '"during"', 'p1');
    PERFORM queen.set_group_controls_v1('a.pause', 'late', '{"paused": false}');
    ASSERT (SELECT m.payload::text FROM queen.pop_v1('a.pause', 10, 'late', 'p1', p_subscription_mode => 'new') m)
        = '"during"';
END $$;

-- A limit that is set during a backlog leaves no slots above it, which every later pop would have to examine.
DO $$
DECLARE
    v_queue_id uuid;
BEGIN
    PERFORM pg_temp.fill('surplus', 30, 1);
    v_queue_id := (SELECT q.id FROM queen.queues q WHERE q.name = 'surplus');
    ASSERT pg_temp.pop('surplus', 20) = 20;
    PERFORM queen.set_group_controls_v1('surplus', 'g', '{"maxConcurrency": 3}');
    PERFORM queen.log_ack_upto_v1(ARRAY[l.partition_id], '{g}', ARRAY[l.worker_id], ARRAY[l.batch_end])
    FROM pg_temp.leases('surplus') l JOIN queen.group_slots s USING (partition_id) WHERE s.slot <> 10;
    ASSERT pg_temp.pop('surplus', 10) = 2;
    ASSERT ARRAY(SELECT s.slot FROM queen.group_slots s WHERE s.queue_id = v_queue_id AND s.slot > 3) = '{10}';
    ASSERT pg_temp.pop('surplus', 10) = 0, 'the lease above the limit still counts';
    PERFORM queen.set_group_controls_v1('surplus', 'g', '{"maxConcurrency": 10}');
    ASSERT pg_temp.pop('surplus', 10) = 7, 'deleted slots can be used again';
END $$;

DO $$
BEGIN
    PERFORM pg_temp.fill('b.slots', 30, 1);
    ASSERT pg_temp.pop('b.slots', 2) = 2;
    PERFORM queen.set_group_controls_v1('b.slots', 'g', '{"maxConcurrency": 5}');
    ASSERT pg_temp.state('b.slots') = 'behind', 'the limit is not reached';
    ASSERT pg_temp.pop('b.slots', 10) = 3, 'leases from before the limit count';
    ASSERT pg_temp.state('b.slots') = 'limited';
    ASSERT NOT EXISTS (SELECT FROM queen.pop_v1('b.slots', 1, 'g', 'p30'));
    ASSERT NOT EXISTS (SELECT FROM queen.pop_discovery_v1('b', p_group => 'g'));
    ASSERT (SELECT count(*) FROM queen.pop_v1('b.slots', 1, 'g', p_auto_ack => true)) = 1, 'autoAck takes no lease';
    PERFORM pg_temp.complete('b.slots', 2);
    ASSERT (SELECT count(*) FROM queen.log_claim_v1('b.slots', 'g', p_max_partitions => 9, p_lease_mode => 'separate')) = 2;

    -- After the limit is lowered, nothing new starts until the group is below it, whichever leases end.
    PERFORM queen.set_group_controls_v1('b.slots', 'g', '{"maxConcurrency": 3}');
    FOR i IN 1..2 LOOP
        PERFORM pg_temp.complete('b.slots', 1);
        ASSERT pg_temp.pop('b.slots', 10) = 0;
    END LOOP;
    FOR i IN 1..4 LOOP
        PERFORM pg_temp.complete('b.slots', 1);
        ASSERT pg_temp.pop('b.slots', 10) = 1;
    END LOOP;
    UPDATE queen.log_consumers SET lease_expires_at = now() - interval '2 min' WHERE worker_id IS NOT NULL;
    PERFORM pg_temp.pass(120);
    ASSERT pg_temp.state('b.slots') = 'behind', 'consumers that have stopped are not hidden by the limit';
    ASSERT pg_temp.pop('b.slots', 10) = 3, 'an expired lease frees its slot';
    PERFORM queen.set_group_controls_v1('b.slots', 'g', '{"maxConcurrency": null}');
    ASSERT pg_temp.pop('b.slots', 10) = 10;
END $$;

-- A pop that rolls back leaves its slots without rows, below those of a concurrent pop. They stay available.
DO $$
BEGIN
    PERFORM pg_temp.fill('gaps', 10, 1);
    PERFORM queen.set_group_controls_v1('gaps', 'g', '{"maxConcurrency": 6}');
    ASSERT pg_temp.pop('gaps', 2) = 2;
    UPDATE queen.group_slots s SET slot = s.slot * 2 + 1 FROM queen.queues q WHERE q.id = s.queue_id AND q.name = 'gaps';
    ASSERT pg_temp.pop('gaps', 10) = 4, 'slots 1, 2, 4 and 6';
    ASSERT pg_temp.pop('gaps', 10) = 0;
END $$;

DO $$
BEGIN
    PERFORM pg_temp.fill('c.rate', 30, 4);
    PERFORM queen.set_group_controls_v1('c.rate', 'g', '{"rateLimit": {"messages": 10, "perSeconds": 10000}}');
    ASSERT pg_temp.pop('c.rate', 3) = 3 AND pg_temp.pop('c.rate', 100) = 7 AND pg_temp.pop('c.rate', 100) = 0;
    ASSERT (SELECT c.seconds FROM queen.log_check_controls_v2('c.rate', 'g') c) BETWEEN 900 AND 1000 AND pg_temp.state('c.rate') = 'limited';
    PERFORM pg_temp.pass(2500);
    ASSERT (SELECT count(*) FROM queen.pop_discovery_v1('c', NULL, 100, 'g', p_auto_ack => true)) = 2;
    PERFORM pg_temp.pass(500);
    PERFORM queen.push_many_v1('c.rate', '{1,2}', '{unleased}'); -- the pops above may have taken any other partition
    ASSERT (SELECT count(*) FROM queen.pop_v1('c.rate', 100, 'g', 'unleased')) = 1, 'fractions of a token are kept';
    PERFORM pg_temp.pass(1000000);
    ASSERT (SELECT sum(cardinality(s.payloads))
        FROM queen.log_claim_v1('c.rate', 'g', p_max_partitions => 9, p_lease_mode => 'separate') s) = 10;
    PERFORM queen.set_group_controls_v1('c.rate', 'g', '{"rateLimit": {"messages": 20, "perSeconds": 20000}}');
    ASSERT pg_temp.pop('c.rate', 100) = 0, 'changing the limit does not refill the bucket';

    -- After the clock has stepped back, the bucket refills from now on.
    PERFORM pg_temp.pass(-86400);
    ASSERT pg_temp.pop('c.rate', 100) = 0;
    PERFORM pg_temp.pass(1000);
    ASSERT pg_temp.pop('c.rate', 100) = 1;
    PERFORM queen.delete_consumer_group_v1('g', 'c.rate');
    ASSERT pg_temp.pop('c.rate', 100) = 100, 'a deleted group starts again without limits';
END $$;

DO $$
DECLARE
    r record;
    v_field text;
    v_before text;
BEGIN
    PERFORM queen.configure_queue_v1('d', '{"groupIdleSeconds": 300}');
    PERFORM queen.set_group_controls_v1('d', NULL, '{"maxConcurrency": 2, "rateLimit": {"messages": 1, "perSeconds": 2}}');
    v_before := queen.set_group_controls_v1('d', NULL, '{"paused": true}');
    ASSERT v_before::jsonb @> '{"consumerGroup": "__QUEUE_MODE__", "paused": true, "maxConcurrency": 2,
        "rateLimit": {"messages": 1, "perSeconds": 2}, "subscribed": false}';
    ASSERT queen.set_group_controls_v1('d', NULL, v_before::jsonb)::text = v_before, 'a result can be sent back';
    FOR r IN SELECT * FROM (VALUES
        ('[]', 'controls'), (NULL, 'controls'), ('{"paused": 1}', 'paused'), ('{"maxConcurency": 1}', 'maxConcurency'),
        ('{"paused": false, "maxConcurrency": 0}', 'maxConcurrency'), ('{"maxConcurrency": 1.5}', 'maxConcurrency'),
        ('{"maxConcurrency": "2"}', 'maxConcurrency'), ('{"maxConcurrency": 1e99}', 'maxConcurrency'),
        ('{"rateLimit": 5}', 'rateLimit'), ('{"rateLimit": {"messages": 5}}', 'rateLimit.perSeconds'),
        ('{"rateLimit": {"messages": -1, "perSeconds": 1}}', 'rateLimit.messages'),
        ('{"rateLimit": {"messages": 1, "perSeconds": 1, "burst": 2}}', 'rateLimit.burst')) v (controls, field)
    LOOP
        BEGIN
            PERFORM queen.set_group_controls_v1('d', NULL, r.controls::jsonb);
            ASSERT false, 'accepted ' || r::text;
        EXCEPTION WHEN SQLSTATE 'QN400' THEN
            GET STACKED DIAGNOSTICS v_field = PG_EXCEPTION_DETAIL;
            ASSERT v_field = r.field, r::text;
        END;
    END LOOP;

    -- A paused group keeps its messages however long it is inactive, and has its full idle time after the pause.
    PERFORM queen.configure_queue_v1('e', '{"retentionEnabled": true, "completedRetentionSeconds": 1,
        "groupIdleSeconds": 300}');
    PERFORM pg_temp.pop('e', 1), pg_temp.pop('e', 1, 'other');
    PERFORM queen.set_group_controls_v1('e', 'g', '{"paused": true}');
    PERFORM pg_temp.fill('e', 1, 3);
    PERFORM queen.pop_v1('e', 3, 'other', p_auto_ack => true);
    UPDATE queen.log_segments SET created_at = created_at - interval '1 day';
    UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - interval '1 day';
    UPDATE queen.group_activity SET last_active_at = now() - interval '1 day', leased_until = now() - interval '1 day'
    WHERE consumer_group = 'g';
    FOR i IN 1..2 LOOP
        PERFORM queen._retention_step(d.partition_id, queen._retention_rules(d.age_before, d.completed_before, d.max_bytes,
            d.max_messages, d.idle_groups, d.idle_before))
        FROM queen.log_retention_due_v1(100) d WHERE d.phase = 1;
        ASSERT NOT EXISTS (SELECT FROM queen.doctor_v1(p_stuck_seconds => 60) d WHERE d.check_name = 'stuck group');
        ASSERT (SELECT s.held_by FROM queen.list_queue_status_v1() s WHERE s.queue = 'e') = 'g';
        PERFORM queen.set_group_controls_v1('e', 'g', '{"paused": false}');
    END LOOP;
    ASSERT pg_temp.pop('e', 10) = 3;
END $$;
ROLLBACK;

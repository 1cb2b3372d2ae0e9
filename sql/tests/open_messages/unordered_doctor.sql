-- Stuck messages, the doctor, verify and the repair of the clock on an unordered queue.
BEGIN;

\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/open_messages.sql

-- Returns the state of group g, with the reason, offset and deliveries on which both of its reports must agree.
CREATE FUNCTION pg_temp.stuck(p_queue text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    p json := pg_temp.partition_row(p_queue);
    g json := queen.get_consumer_group_v1('g') -> p_queue #> '{partitions,0}';
    v_state text := (SELECT s.group_state FROM queen.list_group_status_v1(p_queue) s);
    v_details text := concat_ws(' ', g ->> 'stuckReason', g ->> 'stuckOffset', g ->> 'stuckDeliveries');
BEGIN
    PERFORM pg_temp.is(concat_ws(' ', p ->> 'stuckReason', p ->> 'stuckOffset', CASE WHEN p ->> 'stuck' = 'true' THEN p ->> 'deliveries' END),
        v_details, 'the partition');
    PERFORM queen.log_refresh_all_stats_v1();
    PERFORM pg_temp.is((SELECT s.stuck_partitions > 0 FROM queen.group_stats s JOIN queen.queues q ON q.id = s.queue_id WHERE q.name = p_queue),
        v_state = 'stuck', 'the stored counts');
    RETURN concat_ws(' ', v_state, nullif(v_details, ''));
END $$;
-- Checks that the doctor has one finding about a queue's messages, and runs its statements.
CREATE FUNCTION pg_temp.follow(p_queue text, p_check text, p_finding text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    r queen.doctor_row;
BEGIN
    SELECT * INTO STRICT r FROM queen.doctor_v1() d WHERE d.object LIKE 'group g on %queue ' || p_queue AND d.severity = 'warning';
    ASSERT r.check_name = p_check AND r.finding LIKE p_finding, r::text;
    EXECUTE r.statement;
END $$;

DO $$
BEGIN
    PERFORM pg_temp.known_state('hung');
    PERFORM queen.log_extend_leases_v1(ARRAY[pg_temp.lease_of('hung', 3)], p_timed_out => false);
    PERFORM queen.log_extend_leases_v1(ARRAY[pg_temp.lease_of('hung', 58)]);
    PERFORM pg_temp.is(pg_temp.stuck('hung'), 'behind', 'handlers at work');
    PERFORM queen.log_extend_leases_v1(ARRAY[pg_temp.lease_of('hung', 57)], p_timed_out => true);
    PERFORM pg_temp.is(pg_temp.stuck('hung'), 'stuck timeout 57 1', 'a handler after its timeout');
    PERFORM pg_temp.follow('hung', 'stuck message', '%offset 57 is still running after its timeout%');
    PERFORM pg_temp.is(pg_temp.stuck('hung'), 'behind', 'after the remedy');
    UPDATE queen.log_open_messages SET stalled_since = stalled_since - interval '6 min';
    PERFORM pg_temp.is(pg_temp.stuck('hung'), 'stuck no_progress 58 1', 'a handler without a timeout');
    PERFORM pg_temp.elapse('hung', '10 min');
    PERFORM pg_temp.is(pg_temp.stuck('hung'), 'behind', 'its lease has expired');

    PERFORM pg_temp.jobs('failing', 3, '{"retryLimit": 10, "retryBackoffMs": 0}'), pg_temp.claim('failing', 1);
    FOR i IN 1..5 LOOP
        PERFORM pg_temp.is(pg_temp.stuck('failing'), 'behind', 'before the fifth delivery');
        PERFORM pg_temp.claim('failing', 5), pg_temp.finish('failing', '1f'), pg_temp.finish('failing', '2f');
    END LOOP;
    PERFORM pg_temp.is(pg_temp.stuck('failing'), 'stuck deliveries 1 5', 'two messages keep failing');
    PERFORM pg_temp.follow('failing', 'stuck message', '2 messages have been delivered five times or more. Other messages are not held up. '
        'The message at offset 1 of partition p was delivered 5 times.% Its last error was "why 1f".%');
    PERFORM queen.configure_queue_v1('failing', '{"ordered": true}');
    PERFORM pg_temp.follow('failing', 'stuck message', '1 message has been delivered five times or more. The queue is ordered again%offset 2%');
    PERFORM pg_temp.is(pg_temp.stuck('failing'), 'behind', 'after the remedies');

    PERFORM pg_temp.known_state('long');
    PERFORM queen.log_extend_lease_v1(pg_temp.lease_of('long', 58), 86400);
    PERFORM pg_temp.follow('long', 'long lease', '%does not expire before%');
    PERFORM pg_temp.is(pg_temp.pop('long', 4), '58#2 59#2 60 61', 'only the messages of the long lease come again');
END $$;

-- A lease that began while the clock was a day ahead begins again now.
DO $$
BEGIN
    PERFORM pg_temp.jobs('clock', 1, '{"leaseTime": 60}'), pg_temp.pop('clock', 1), pg_temp.elapse('clock', '-1 day');
    UPDATE queen.log_open_messages SET leased_at = leased_at + interval '1 day' WHERE partition_id = pg_temp.partition_id('clock');
    PERFORM queen.repair_clock_v1();
    PERFORM pg_temp.elapse('clock', '30 s');
    PERFORM pg_temp.is(pg_temp.pop('clock', 1), '', 'the lease does not end early');
    PERFORM pg_temp.elapse('clock', '31 s');
    PERFORM pg_temp.is(pg_temp.pop('clock', 1), '0#2', 'nor a day late');
END $$;

DO $$
DECLARE
    r record;
BEGIN
    PERFORM pg_temp.known_state('damaged');
    FOR r IN SELECT * FROM (VALUES
        ('UPDATE queen.log_consumers SET next_due = NULL', '%5 open messages that pops do not find%'),
        ('UPDATE queen.log_consumers SET next_due = next_due + interval ''10 min''', '%4 open messages that pops do not find%'),
        ('UPDATE queen.log_consumers SET committed = 57', '%2 open messages beyond its cursor at 57'),
        ('UPDATE queen.log_open_messages SET consumer_group = ''h''', '%group h has 5 open messages but no cursor'),
        ('UPDATE queen.log_open_messages SET attempts = -1', '%with a negative counter'),
        ('UPDATE queen.log_open_messages SET lease_id = ''x''', '%with an invalid lease'),
        ('UPDATE queen.log_open_messages SET "offset" = "offset" - 3', '%with the lease of other offsets')) d (damage, finding)
    LOOP
        BEGIN
            EXECUTE r.damage || ' WHERE partition_id = pg_temp.partition_id(''damaged'')';
            ASSERT (SELECT count(*) = 1 AND bool_and(v.finding LIKE r.finding) FROM queen.verify_v1('damaged') v WHERE v.check_name = 'open message'), r.damage;
            RAISE EXCEPTION USING ERRCODE = 'transaction_rollback';
        EXCEPTION WHEN transaction_rollback THEN
        END;
    END LOOP;
    UPDATE queen.log_open_messages SET partition_id = gen_random_uuid() WHERE partition_id = pg_temp.partition_id('damaged') AND "offset" = 3;
    ASSERT (SELECT v.finding LIKE '%open messages of a partition that does not exist' FROM queen.verify_orphans_v1() v);
END $$;

ROLLBACK;

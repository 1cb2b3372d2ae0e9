-- Unordered queues: what pops deliver, and what acks, expiries and controls do to single messages.
BEGIN;

\ir ../lib/ack.sql
\ir ../lib/refusal.sql
\ir ../lib/unordered.sql

-- No message waits for another, and each has its own attempts and back-off.
DO $$
BEGIN
    PERFORM pg_temp.jobs('jobs', 8, '{"retryLimit": 1, "retryBackoffMs": 10000}');
    PERFORM pg_temp.is(pg_temp.pop('jobs', 3), '0 1 2', 'oldest first');
    PERFORM pg_temp.is(pg_temp.pop('jobs', 2), '3 4', 'a lease does not block its partition');
    PERFORM pg_temp.is(pg_temp.finish('jobs', '2c'), '+', 'one message of a lease');
    PERFORM pg_temp.is(pg_temp.finish('jobs', '0f'), '+', 'a failure leaves the others leased');
    PERFORM pg_temp.is(pg_temp.finish('jobs', '1c'), '+R', 'the last message ends the lease');
    PERFORM pg_temp.is(pg_temp.pop('jobs', 1), '5', 'a back-off delays no other message');
    PERFORM pg_temp.is(pg_temp.finish('jobs', '3r 4d'), '+R +RD', 'each item stands alone');
    PERFORM pg_temp.elapse('jobs', '13 s');
    PERFORM pg_temp.is(pg_temp.pop('jobs', 10), '0#2 3#2 6 7', 'due and new messages');
    PERFORM pg_temp.is(pg_temp.lease_of('jobs', 0), pg_temp.lease_of('jobs', 7), 'a plain pop has one lease');
    PERFORM pg_temp.is((SELECT renewed FROM queen.log_extend_lease_v1(pg_temp.lease_of('jobs', 0), 1000)), 1, 'extension');
    PERFORM pg_temp.is(pg_temp.finish('jobs', '0f 3f'), '+D +', 'failures are counted by message');
    PERFORM pg_temp.elapse('jobs', '400 s');
    PERFORM pg_temp.is(pg_temp.pop('jobs', 10), '3#3 5#2', 'an expired lease, but not an extended one');
    PERFORM pg_temp.is((SELECT success AND lease_released FROM queen.ack_lease_v1(pg_temp.lease_of('jobs', 6), 'g')), true, 'rest of a lease');
    PERFORM pg_temp.is(queen.ack_offset_v1(pg_temp.partition_id('jobs'), 5, pg_temp.lease_of('jobs', 5), 'g'), true, 'up to an offset');
    PERFORM pg_temp.elapse('jobs', '1 day');
    PERFORM pg_temp.is(pg_temp.pop('jobs', 10), '', 'all are finished');
    PERFORM pg_temp.is((SELECT string_agg(concat_ws(' ', transaction_id, error, retry_count), ', ' ORDER BY "offset") FROM queen.log_dlq),
        '0 why 0f 1, 4 why 4d 0', 'dead letters');
END $$;

-- A consumer that has lost its lease cannot commit its work.
DO $$
DECLARE
    v_id uuid;
    v_stale text;
BEGIN
    PERFORM pg_temp.jobs('stale', 2), pg_temp.claim('stale', 1);
    v_id := pg_temp.partition_id('stale');
    v_stale := pg_temp.lease_of('stale', 0);
    PERFORM pg_temp.elapse('stale', '1 hour');
    PERFORM pg_temp.is(pg_temp.ack('stale', v_stale, '0c'), 'invalid', 'expired');
    PERFORM pg_temp.is((SELECT renewed FROM queen.log_extend_lease_v1(v_stale)), 0, 'an extension does not revive it');
    PERFORM pg_temp.is(pg_temp.claim('stale', 2), '0#2|1', 'redelivered');
    PERFORM pg_temp.is(pg_temp.ack('stale', v_stale, '0c'), 'invalid', 'leased to another');
    PERFORM pg_temp.is(pg_temp.ack('stale', NULL, '0c'), 'an', 'without a lease');
    PERFORM pg_temp.is(pg_temp.ack('stale', pg_temp.lease_of('stale', 1), '0c'), 'unresolvable', 'the lease of another message');
    PERFORM pg_temp.is(pg_temp.finish('stale', '0c'), '+R', 'completed by the other');
    PERFORM pg_temp.is(pg_temp.ack('stale', v_stale, '0c'), 'n', 'a plain completion is a no-op');
    PERFORM pg_temp.is((SELECT noop FROM queen.log_complete_v1(ARRAY[v_id], '{g}', ARRAY[v_stale], '{0}')), true, 'also by offset');
    PERFORM pg_temp.is(pg_temp.ack('stale', v_stale, '0c', p_group => 'typo'), 'consumer', 'but not for another group');
    PERFORM pg_temp.is(pg_temp.ack('stale', v_stale, '0f'), 'invalid', 'a failure is not');
    PERFORM pg_temp.is((SELECT success FROM queen.ack_v1(v_id, '{0}', v_stale, 'g')), false, 'ack_v1');
    PERFORM pg_temp.is((SELECT success FROM queen.ack_lease_v1(v_stale, 'g')), false, 'ack_lease_v1');
    PERFORM pg_temp.is((SELECT success FROM queen.log_ack_upto_v1(ARRAY[v_id], '{g}', ARRAY[v_stale], '{0}')), false, 'log_ack_upto_v1');
    ASSERT starts_with(pg_temp.refusal(format('SELECT queen.ack_offset_v1(%L, 0, %L, $g$g$g$)', v_id, v_stale)), 'QN409 '), 'ack_offset_v1';
    ASSERT starts_with(pg_temp.refusal(format($s$SELECT queen.log_transaction_v2('{}', '{}', '{}', '{}', '{}', ARRAY[%L::uuid], '{g}',
        ARRAY[%L], '{1}', '{0}', '{completed}')$s$, v_id, v_stale)), 'QN409 p_ack_transaction_ids[0] '), 'a transaction';
    PERFORM pg_temp.is(pg_temp.ack('stale', 'zzzzzzzz-zzzz-8zzz-zzzz-zzzzzzzzzzzz', '1c'), 'invalid', 'a malformed lease id');
END $$;

-- Leases for workers.
DO $$
BEGIN
    PERFORM pg_temp.jobs('work', 0), pg_temp.push('work', 40, 20);
    PERFORM pg_temp.is(pg_temp.claim('work', 5, NULL), '0', 'an earlier worker gets one message of a partition');
    PERFORM pg_temp.is(pg_temp.claim('work', 3), '1|2|3', 'a lease for each message');
    PERFORM pg_temp.is(pg_temp.claim('work', 2, 3), '4 5 6|7 8 9', 'batches');
    PERFORM pg_temp.is((SELECT string_agg(completed::text, ' ' ORDER BY item) FROM queen.log_complete_v1(array_fill(pg_temp.partition_id('work'), '{3}'), '{g,g,g}',
        ARRAY[pg_temp.lease_of('work', 3), pg_temp.lease_of('work', 8), pg_temp.lease_of('work', 0)], '{3,8,0}')), '1 2 1', 'up to an offset, within each lease');
    PERFORM pg_temp.elapse('work', '1 hour');
    PERFORM pg_temp.is(regexp_replace(pg_temp.claim('work', 4), '\d#2', 'due', 'g'), 'due|due|10|11', 'retries and new messages get half each');
    PERFORM queen.push_v1('work', '1', 'z');
    PERFORM pg_temp.is(regexp_replace(pg_temp.claim('work', 4), '\d#2', 'due', 'g'), 'due|12|0', 'partitions take turns');
END $$;

-- An id can occur twice in a lease.
DO $$
BEGIN
    PERFORM pg_temp.jobs('twice', 0, '{"dedupWindowSeconds": 0}');
    PERFORM queen.push_v1('twice', '1', 'p', '0') FROM generate_series(1, 2);
    PERFORM pg_temp.pop('twice', 2);
    PERFORM pg_temp.is(pg_temp.finish('twice', '0c'), '+', 'the first');
    PERFORM pg_temp.is(pg_temp.finish('twice', '0c'), '+R', 'the second');
END $$;

-- A crash is blamed only on a message that was alone.
DO $$
BEGIN
    PERFORM pg_temp.jobs('crash', 2, '{"maxDeliveries": 2}'), pg_temp.pop('crash', 2), pg_temp.elapse('crash', '1 hour');
    PERFORM pg_temp.is(pg_temp.pop('crash', 5) ~ '^[01]#2$' AND pg_temp.pop('crash', 5) ~ '^[01]#2$', true, 'isolated');
    PERFORM pg_temp.finish('crash', '0c'), pg_temp.elapse('crash', '1 hour');
    PERFORM pg_temp.is(pg_temp.pop('crash', 5), '', 'at the limit');
    PERFORM pg_temp.is((SELECT string_agg(transaction_id, ' ') FROM queen.log_dlq WHERE partition_id = pg_temp.partition_id('crash')), '1', 'dead letter');

    PERFORM pg_temp.jobs('windowed', 2, '{"maxDeliveries": 2}'), pg_temp.pop('windowed', 2), pg_temp.elapse('windowed', '1 hour');
    PERFORM queen.configure_queue_v1('windowed', '{"windowBuffer": 1}');
    PERFORM pg_temp.is(pg_temp.pop('windowed', 5) IN ('0#2', '1#2'), true, 'isolation also applies with a window or delay');

    PERFORM pg_temp.jobs('once', 1, '{"maxDeliveries": 1}'), pg_temp.pop('once', 1), pg_temp.elapse('once', '1 hour');
    PERFORM pg_temp.is(pg_temp.pop('once', 1, true), '0', 'autoAck cannot crash on it again');

    PERFORM pg_temp.jobs('shared', 1, '{"maxDeliveries": 1}'), pg_temp.claim('shared', 1, 1, true), pg_temp.elapse('shared', '1 hour');
    PERFORM pg_temp.is(pg_temp.claim('shared', 1, 1, true), '0#2:alone', 'a shared lease proves nothing');
    PERFORM queen.log_extend_leases_v1(ARRAY[pg_temp.lease_of('shared', 0)], 10, p_alone => true), pg_temp.elapse('shared', '1 hour');
    PERFORM pg_temp.is(pg_temp.claim('shared', 1, 1, true), '', 'a message that ran alone does');
END $$;

-- Controls count each lease and each message.
DO $$
BEGIN
    PERFORM pg_temp.jobs('slots', 9), pg_temp.claim('slots', 2), queen.set_group_controls_v1('slots', 'g', '{"maxConcurrency": 3}');
    PERFORM pg_temp.is(pg_temp.claim('slots', 5), '2', 'earlier leases have slots');
    PERFORM pg_temp.is(pg_temp.claim('slots', 5), '', 'full');
    PERFORM pg_temp.finish('slots', '0c'), pg_temp.finish('slots', '2d');
    PERFORM pg_temp.is(pg_temp.claim('slots', 5), '3|4', 'two are free');
    PERFORM pg_temp.is(pg_temp.claim('slots', 5), '', 'full again');

    PERFORM pg_temp.jobs('rate', 9), queen.set_group_controls_v1('rate', 'g', '{"rateLimit": {"messages": 3, "perSeconds": 86400}}');
    PERFORM pg_temp.is(pg_temp.claim('rate', 5), '0|1|2', 'three tokens');
    PERFORM queen.ack_v1(pg_temp.partition_id('rate'), ARRAY[i::text], pg_temp.lease_of('rate', i), 'g', 'unstarted') FROM generate_series(1, 2) i;
    PERFORM pg_temp.is(pg_temp.claim('rate', 5) ~ '^[12]\|3$', true, 'each unstarted message returns its token, and counts no attempt');
END $$;

-- One ack writes the cursor a few times, however many leases it ends.
DO $$
DECLARE
    v_status text;
    v_updates bigint;
BEGIN
    FOREACH v_status IN ARRAY '{unstarted,retry,failed,dlq}'::text[] LOOP
        PERFORM pg_temp.jobs(v_status || ' many', 30, '{"retryBackoffMs": 0}'), pg_temp.claim(v_status || ' many', 30);
        v_updates := pg_stat_get_xact_tuples_updated('queen.log_consumers'::regclass);
        PERFORM pg_temp.is(count(*) FILTER (WHERE a.success AND a.lease_released AND a.dlq = (v_status = 'dlq')), 30, v_status)
        FROM (SELECT array_agg(partition_id) AS ids, array_agg(lease_id) AS leases, array_agg(id) AS items FROM received WHERE queue = v_status || ' many') r,
            queen.log_ack_v2(r.ids, array_fill('g'::text, '{30}'), r.leases, array_fill(1, '{30}'), r.items, array_fill(v_status, '{30}')) a;
        ASSERT pg_stat_get_xact_tuples_updated('queen.log_consumers'::regclass) - v_updates <= 2, v_status;
    END LOOP;
END $$;

-- Delays, autoAck, seeks and retention.
DO $$
BEGIN
    PERFORM pg_temp.jobs('delay', 1), pg_temp.pop('delay', 1), pg_temp.finish('delay', '0r');
    PERFORM queen.configure_queue_v1('delay', '{"delayedProcessing": 1000}'), pg_temp.push('delay', 1);
    PERFORM pg_temp.is(pg_temp.pop('delay', 5), '0#2', 'a delayed message holds back no retry');

    PERFORM pg_temp.jobs('auto', 4), pg_temp.pop('auto', 2), pg_temp.finish('auto', '1r');
    PERFORM pg_temp.is(pg_temp.pop('auto', 5, true), '1 2 3', 'autoAck');
    PERFORM pg_temp.elapse('auto', '1 hour');
    PERFORM pg_temp.is(pg_temp.pop('auto', 5), '0#2', 'only the leased message returns');
    PERFORM queen.seek_consumer_group_v1('auto', 'g', p_partition => 'p', p_offset => 3), pg_temp.elapse('auto', '1 hour');
    PERFORM pg_temp.is(pg_temp.pop('auto', 5), '3', 'a seek ends open messages');

    PERFORM pg_temp.jobs('gone', 4), pg_temp.pop('gone', 2), pg_temp.elapse('gone', '1 hour');
    UPDATE queen.log_partitions SET log_start = 3 WHERE id = pg_temp.partition_id('gone');
    PERFORM pg_temp.is((SELECT first_offset || ' ' || skipped FROM queen.log_pop_v2('gone', 'p', 'g')), '3 3', 'deleted open messages are skipped');
END $$;

ROLLBACK;

-- log_pop_v2: what one claim delivers, leases and leaves behind.
BEGIN;

\ir ../lib/pop.sql
CREATE FUNCTION pg_temp.partition_id(p_queue text, p_partition text DEFAULT 'p') RETURNS uuid LANGUAGE sql AS $$
    SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = p_queue AND p.name = p_partition
$$;
-- p_calls segments of p_count frames each; payload = offset.
CREATE FUNCTION pg_temp.push(p_queue text, p_calls integer DEFAULT 1, p_count integer DEFAULT 1, p_partition text DEFAULT 'p') RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_head bigint;
BEGIN
    FOR i IN 1..p_calls LOOP
        SELECT h.head_offset INTO v_head FROM queen.partition_head h WHERE h.id = pg_temp.partition_id(p_queue, p_partition);
        PERFORM queen.log_push_v1(ARRAY[p_queue], ARRAY[p_partition], ARRAY[p_count], ARRAY(SELECT (coalesce(v_head, -1) + k)::text FROM generate_series(1, p_count) k));
    END LOOP;
END $$;
CREATE FUNCTION pg_temp.shape(r queen.pop_row_v2[]) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(v.partition || ':' || v.first_offset || '-' || v.last_offset, ' ' ORDER BY v.partition COLLATE "C", v.first_offset), '') FROM unnest(r) v
$$;
CREATE FUNCTION pg_temp.pop(p_queue text, p_batch integer, p_group text DEFAULT 'g', p_lease integer DEFAULT NULL, p_auto boolean DEFAULT false, p_partition text DEFAULT 'p', p_max integer DEFAULT 1)
RETURNS queen.pop_row_v2[] LANGUAGE sql AS $$
    SELECT coalesce(array_agg(r), '{}') FROM queen.log_pop_v2(p_queue, p_partition, p_group, p_batch, p_max, p_lease, p_auto, 'all') r
    WHERE r.partition_id IS NOT NULL
$$;
-- Claims from the given partitions, each under its own lease.
CREATE FUNCTION pg_temp.claim(r_queue queen.queues, p_batch integer, p_max integer, p_ids uuid[]) RETURNS SETOF queen.slice_row LANGUAGE sql AS $$
    INSERT INTO queen.consumer_groups_metadata (consumer_group, queue_id, subscription_mode, subscription_timestamp)
    VALUES ('g', r_queue.id, 'all', 'epoch') ON CONFLICT DO NOTHING;
    SELECT * FROM queen.log_claim_v1(r_queue.name, 'g', p_ids, NULL, p_batch, p_max, 'separate', 30)
$$;
CREATE FUNCTION pg_temp.cursor(p_queue text, p_group text DEFAULT 'g', p_partition text DEFAULT 'p') RETURNS queen.log_consumers LANGUAGE sql AS $$
    SELECT * FROM queen.log_consumers c WHERE c.partition_id = pg_temp.partition_id(p_queue, p_partition) AND c.consumer_group = p_group
$$;
CREATE FUNCTION pg_temp.expire(p_queue text) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.log_consumers c SET lease_expires_at = clock_timestamp() FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id
    WHERE p.id = c.partition_id AND q.name = p_queue AND c.worker_id IS NOT NULL
$$;
CREATE FUNCTION pg_temp.ack(p_queue text, p_upto bigint, p_lease text) RETURNS boolean LANGUAGE sql AS $$
    SELECT a.success FROM queen.log_ack_upto_v1(ARRAY[pg_temp.partition_id(p_queue)], '{g}', ARRAY[p_lease], ARRAY[p_upto]) a
$$;

-- Batch, cut inside a segment, resume mid-segment; every column of every slice.
DO $$
DECLARE
    r queen.pop_row_v2[];
    c queen.log_consumers;
    v_seg queen.log_segments;
BEGIN
    PERFORM queen.log_push_v1('{cut}', '{p}', '{4}', '{0,1,2,3}', '{t0,NULL,t2,t3}', '{k0,k1,NULL,k3}', NULL, false, NULL,
        ARRAY[NULL, NULL, '0192f3a4-0000-7000-8000-000000000002', NULL], '{s0,s1,s2,s3}');
    PERFORM pg_temp.push('cut', 2, 3);
    r := pg_temp.pop('cut', 3);
    c := pg_temp.cursor('cut');
    SELECT * INTO v_seg FROM queen.log_segments s WHERE s.partition_id = pg_temp.partition_id('cut') AND s.base_offset = 0;
    ASSERT pg_temp.shape(r) = 'p:0-2', 'the budget cuts inside a segment: ' || r::text;
    ASSERT (r[1].partition_id, r[1].created_at, r[1].id_base, r[1].segment_base) = (v_seg.partition_id, v_seg.created_at, v_seg.id_base, 0), 'the segment';
    ASSERT (r[1].payloads, r[1].transaction_ids, r[1].keys, r[1].trace_ids, r[1].producer_subs) = ('{0,1,2}'::text[], '{t0,NULL,t2}'::text[], '{k0,k1,NULL}'::text[],
        ARRAY[NULL, NULL, '0192f3a4-0000-7000-8000-000000000002'], '{s0,s1,s2}'::text[]), 'the columns are cut alike: ' || r::text;
    ASSERT (c.committed, c.batch_end, c.worker_id, c.lease_expires_at, c.attempt_offset, c.attempt_count, c.total_consumed) = (-1, 2, r[1].lease_id, r[1].lease_expires_at, 0, 1, 0), 'got ' || c::text;
    ASSERT c.lease_acquired_at BETWEEN now() AND clock_timestamp() AND c.lease_expires_at BETWEEN c.lease_acquired_at + interval '59 s' AND clock_timestamp() + interval '60 s', 'queue lease, 60 s';
    ASSERT r[1].delivery_attempt = 1 AND r[1].lease_id::uuid IS NOT NULL;
    ASSERT pg_temp.pop('cut', 100) = '{}', 'leased, nothing';
    ASSERT pg_temp.shape(pg_temp.pop('cut', 100, 'other')) = 'p:0-3 p:4-6 p:7-9', 'another group has its own lease';

    ASSERT pg_temp.ack('cut', 2, r[1].lease_id), 'acked';
    r := pg_temp.pop('cut', 3);
    ASSERT pg_temp.shape(r) = 'p:3-3 p:4-5', 'resume inside a segment, go on in the next: ' || pg_temp.shape(r);
    ASSERT (r[1].payloads, r[1].transaction_ids, r[1].segment_base, r[2].segment_base) = ('{3}'::text[], '{t3}'::text[], 0, 4) AND r[2].payloads = '{4,5}' AND r[2].transaction_ids IS NULL, 'got ' || r::text;
    ASSERT r[1].lease_id = r[2].lease_id AND (SELECT (x.batch_end, x.attempt_offset) = (5, 3) FROM pg_temp.cursor('cut') x), 'start and end of the batch';
    ASSERT pg_temp.ack('cut', 4, r[1].lease_id) AND (SELECT x.batch_end = 5 FROM pg_temp.cursor('cut') x), 'partial';
    PERFORM pg_temp.expire('cut');
    ASSERT pg_temp.shape(pg_temp.pop('cut', 0)) = 'p:5-5', 'batch below 1 acts as 1';
    PERFORM pg_temp.expire('cut');
    ASSERT pg_temp.shape(pg_temp.pop('cut', NULL)) = 'p:5-5', 'and so does none';
    PERFORM pg_temp.expire('cut');
    ASSERT pg_temp.shape(pg_temp.pop('cut', 2147483647)) = 'p:5-6 p:7-9', 'the largest batch';
END $$;

-- Attempts count deliveries of the same start; an expired lease is taken over.
DO $$
DECLARE
    r queen.pop_row_v2[];
    v_lease text;
BEGIN
    PERFORM pg_temp.push('try', 5);
    v_lease := (pg_temp.pop('try', 2))[1].lease_id;
    PERFORM pg_temp.expire('try');
    r := pg_temp.pop('try', 3);
    ASSERT pg_temp.shape(r) = 'p:0-0 p:1-1 p:2-2' AND (SELECT bool_and(v.delivery_attempt = 2) FROM unnest(r) v) AND r[1].lease_id <> v_lease, 'taken over, second attempt of one start';
    ASSERT (SELECT (c.batch_retry_count, c.attempt_count, c.committed) = (0, 2, -1) FROM pg_temp.cursor('try') c), 'expiry charges nothing';
    ASSERT NOT pg_temp.ack('try', 1, v_lease), 'the late one is refused';
    ASSERT pg_temp.ack('try', 0, r[1].lease_id), 'partial';
    PERFORM pg_temp.expire('try');
    ASSERT (pg_temp.pop('try', 3))[1].delivery_attempt = 2, 'the rest of a batch has been delivered before';
    PERFORM pg_temp.expire('try');
    r := pg_temp.pop('try', 3, p_auto => true);
    ASSERT pg_temp.shape(r) = 'p:1-1 p:2-2 p:3-3' AND r[1].delivery_attempt = 1, 'always 1 with autoAck';
END $$;

-- autoAck commits within the pop and leaves no lease, even after an expired one.
DO $$
DECLARE
    r queen.pop_row_v2[];
    c queen.log_consumers;
BEGIN
    PERFORM pg_temp.push('auto', 2, 3);
    r := pg_temp.pop('auto', 4, p_auto => true);
    c := pg_temp.cursor('auto');
    ASSERT pg_temp.shape(r) = 'p:0-2 p:3-3' AND r[1].lease_id = '' AND r[1].lease_expires_at IS NULL, 'no lease: ' || r::text;
    ASSERT (c.committed, c.total_consumed, c.attempt_count) = (3, 4, 0) AND (c.batch_end, c.worker_id, c.lease_expires_at, c.lease_acquired_at, c.attempt_offset) IS NOT DISTINCT FROM (NULL::bigint, NULL::text, NULL::timestamptz, NULL::timestamptz, NULL::bigint),
        'got ' || c::text;
    PERFORM pg_temp.pop('auto', 1);
    PERFORM pg_temp.expire('auto');
    PERFORM pg_temp.pop('auto', 10, p_auto => true);
    c := pg_temp.cursor('auto');
    ASSERT (c.committed, c.total_consumed) = (5, 6) AND (c.batch_end, c.worker_id, c.lease_expires_at) IS NOT DISTINCT FROM (NULL::bigint, NULL::text, NULL::timestamptz), 'over an expired lease';
    ASSERT pg_temp.pop('auto', 10, p_auto => true) = '{}' AND (SELECT x.committed = 5 FROM pg_temp.cursor('auto') x), 'empty moves nothing';
END $$;

-- Lease length: the request's, else the queue's, else 60 s; zero and less count as absent.
DO $$
DECLARE
    r record;
    v_before timestamptz;
    v_end timestamptz;
BEGIN
    PERFORM queen.configure_queue_v1('len', '{"leaseTime": 7}');
    PERFORM pg_temp.push('len');
    FOR r IN SELECT * FROM (VALUES (NULL, 7), (0, 7), (-5, 7), (1, 1), (3600, 3600), (2147483647, 2147483647)) v (asked, got) LOOP
        v_before := clock_timestamp();
        v_end := (pg_temp.pop('len', 1, p_lease => r.asked))[1].lease_expires_at;
        ASSERT v_end - make_interval(secs => r.got) BETWEEN v_before AND clock_timestamp(), format('lease %s gives %s', r.asked, v_end - v_before);
        PERFORM pg_temp.expire('len');
    END LOOP;
    UPDATE queen.queues SET lease_time = 0 WHERE name = 'len';
    v_before := clock_timestamp();
    v_end := (pg_temp.pop('len', 1))[1].lease_expires_at;
    ASSERT v_end - interval '60 s' BETWEEN v_before AND clock_timestamp(), 'no usable queue lease, 60 s';
END $$;

-- Several partitions share one budget and one lease id; caps; members of the lease.
DO $$
DECLARE
    r queen.pop_row_v2[];
    v_parts uuid[];
BEGIN
    PERFORM pg_temp.push('multi', 1, 3, part) FROM unnest('{a,b,c,d}'::text[]) part;
    r := pg_temp.pop('multi', 100, p_partition => NULL, p_max => 2);
    ASSERT cardinality(r) = 2 AND r[1].partition <> r[2].partition AND r[1].lease_id = r[2].lease_id, 'two partitions, one lease: ' || pg_temp.shape(r);
    ASSERT (SELECT m.partition_ids @> ARRAY[r[1].partition_id, r[2].partition_id] AND cardinality(m.partition_ids) = 2 AND m.expires_at >= r[1].lease_expires_at FROM queen.log_lease_members m WHERE m.lease_id = r[1].lease_id),
        'its members';
    r := pg_temp.pop('multi', 4, p_partition => NULL, p_max => 0);
    ASSERT (SELECT sum(cardinality(v.payloads)) = 4 AND count(DISTINCT v.partition) = 2 FROM unnest(r) v), 'the budget is shared: ' || pg_temp.shape(r);
    ASSERT (SELECT count(*) = 4 FROM queen.log_consumers c WHERE c.consumer_group = 'g' AND c.partition_id IN (SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'multi') AND c.batch_end IS NOT NULL), 'all leased';
    ASSERT pg_temp.pop('multi', 4, p_partition => NULL, p_max => 0) = '{}', 'nothing left';
    PERFORM pg_temp.expire('multi');
    r := pg_temp.pop('multi', 100, p_partition => NULL, p_max => -3);
    ASSERT pg_temp.shape(r) = 'a:0-2 b:0-2 c:0-2 d:0-2', 'zero or negative is no cap';
    ASSERT (SELECT bool_and(c.worker_id = r[1].lease_id) FROM queen.log_consumers c WHERE c.partition_id = ANY (SELECT v.partition_id FROM unnest(r) v) AND c.consumer_group = 'g');
    SELECT m.partition_ids INTO v_parts FROM queen.log_lease_members m WHERE m.lease_id = r[1].lease_id;
    ASSERT cardinality(v_parts) = 4, 'four members';
    PERFORM pg_temp.expire('multi');
    r := pg_temp.pop('multi', 100, p_partition => NULL, p_auto => true, p_max => 0);
    ASSERT pg_temp.shape(r) = 'a:0-2 b:0-2 c:0-2 d:0-2' AND (SELECT bool_and(v.lease_id = '') FROM unnest(r) v), 'many, autoAck';
    ASSERT (SELECT count(*) = 3 FROM queen.log_lease_members), 'autoAck has no members, a lease on one partition neither';
    -- A lease that is made of one partition can be found by its id alone.
    PERFORM pg_temp.push('multi', 1, 1, 'a');
    r := pg_temp.pop('multi', 100, p_partition => NULL);
    ASSERT right(r[1].lease_id, 10) = left(replace(r[1].partition_id::text, '-', ''), 10), 'the tail of the id names the partition';
    ASSERT (SELECT count(*) = 3 FROM queen.log_lease_members), 'and needs no row';
END $$;

-- delayedProcessing hides the young suffix, and never more.
DO $$
DECLARE
    v_id uuid;
    v_before timestamptz;
BEGIN
    PERFORM queen.configure_queue_v1('delay', '{"delayedProcessing": 100}');
    PERFORM pg_temp.push('delay', 3, 2);
    v_id := pg_temp.partition_id('delay');
    ASSERT pg_temp.pop('delay', 10) = '{}', 'too young';
    ASSERT (SELECT c.committed = -1 AND c.batch_end IS NULL AND c.worker_id IS NULL FROM pg_temp.cursor('delay') c), 'no lease, no seal';
    v_before := clock_timestamp();
    UPDATE queen.log_segments SET created_at = v_before - interval '99.5 s' WHERE partition_id = v_id AND base_offset <= 2;
    ASSERT pg_temp.pop('delay', 10) = '{}' OR clock_timestamp() >= v_before + interval '0.5 s', '99.5 s are not 100';
    PERFORM pg_temp.expire('delay');
    UPDATE queen.log_segments SET created_at = clock_timestamp() - interval '100 s' WHERE partition_id = v_id AND base_offset <= 2;
    ASSERT pg_temp.shape(pg_temp.pop('delay', 10)) = 'p:0-1 p:2-3', 'what is old enough';
    PERFORM pg_temp.expire('delay');
    ASSERT pg_temp.shape(pg_temp.pop('delay', 10, p_auto => true)) = 'p:0-1 p:2-3' AND pg_temp.pop('delay', 10, p_auto => true) = '{}', 'never bypassed';
    UPDATE queen.queues SET delayed_processing = -5 WHERE name = 'delay';
    ASSERT pg_temp.shape(pg_temp.pop('delay', 10)) = 'p:4-5', 'a gate below zero is open';
    PERFORM pg_temp.expire('delay');
    UPDATE queen.queues SET delayed_processing = 2147483647, window_buffer = -2147483648 WHERE name = 'delay';
    ASSERT pg_temp.pop('delay', 10) = '{}', 'an absurd one does not fail';
    -- Without a delay, messages with future timestamps are delivered.
    UPDATE queen.queues SET delayed_processing = 0, window_buffer = 0 WHERE name = 'delay';
    UPDATE queen.log_segments SET created_at = clock_timestamp() + interval '1 hour' WHERE partition_id = v_id AND base_offset = 4;
    ASSERT pg_temp.shape(pg_temp.pop('delay', 10)) = 'p:4-5', 'a gate of zero is not evaluated';
END $$;

-- windowBuffer waits for a pause in writes, unless the oldest unread message is older than the window. A timestamp more
-- than 5 s ahead counts as old.
DO $$
DECLARE
    v_id uuid;
    r record;
    v_before timestamptz;
BEGIN
    PERFORM queen.configure_queue_v1('window', '{"windowBuffer": 30}');
    PERFORM pg_temp.push('window', 3);
    v_id := pg_temp.partition_id('window');
    -- Each result holds until the clock carries a timestamp across a limit.
    FOR r IN SELECT * FROM (VALUES
        ('29 s ago', false, interval '0.8 s'), ('30 s ago', true, '1 h'), ('1 day ago', true, '1 h'),
        ('-4 s ago', false, '33.8 s'), ('-6 s ago', true, '1 s'), ('-1 day ago', true, '1 h')) v (age, open, holds_for)
    LOOP
        v_before := clock_timestamp();
        UPDATE queen.log_segments SET created_at = v_before - replace(r.age, ' ago', '')::interval - make_interval(secs => 0.1 * (2 - base_offset))
        WHERE partition_id = v_id;
        UPDATE queen.log_partitions SET settled = false, last_stamp = NULL WHERE id = v_id;
        ASSERT (pg_temp.pop('window', 10) <> '{}') = r.open OR clock_timestamp() >= v_before + r.holds_for, 'newest timestamp ' || r.age;
        PERFORM pg_temp.expire('window');
    END LOOP;
    -- Continuous writes: the oldest unread message is older than the window.
    UPDATE queen.log_segments SET created_at = clock_timestamp() - interval '1 s' WHERE partition_id = v_id;
    v_before := clock_timestamp();
    UPDATE queen.log_segments SET created_at = v_before - interval '29 s' WHERE partition_id = v_id AND base_offset = 0;
    ASSERT pg_temp.pop('window', 10) = '{}' OR clock_timestamp() >= v_before + interval '1 s', 'not yet';
    PERFORM pg_temp.expire('window');
    UPDATE queen.log_segments SET created_at = clock_timestamp() - interval '31 s' WHERE partition_id = v_id AND base_offset = 0;
    ASSERT EXISTS (SELECT FROM queen.log_seconds_until_ready_v1('{window}', '{p}', '{NULL}', '{NULL}', '{g}', ARRAY[NULL::uuid]) s WHERE s <= 0), 'the watcher sees it';
    ASSERT pg_temp.shape(pg_temp.pop('window', 1)) = 'p:0-0', 'it does not starve';
    ASSERT pg_temp.ack('window', 0, (pg_temp.cursor('window')).worker_id), 'acked';
    ASSERT pg_temp.pop('window', 10) = '{}', 'what is left is young';
    UPDATE queen.log_consumers SET committed = -1 WHERE partition_id = v_id;
    -- Settled: the timestamp of the row decides.
    UPDATE queen.log_segments SET created_at = clock_timestamp() - interval '10 s' WHERE partition_id = v_id;
    UPDATE queen.log_partitions SET settled = true, last_offset = 2, last_stamp = clock_timestamp() - interval '10 s' WHERE id = v_id;
    ASSERT pg_temp.pop('window', 10) = '{}', 'settled, young';
    UPDATE queen.log_partitions SET last_stamp = clock_timestamp() - interval '31 s' WHERE id = v_id;
    ASSERT pg_temp.shape(pg_temp.pop('window', 10)) = 'p:0-0 p:1-1 p:2-2', 'settled, quiet; all of it';
    -- Another partition of the queue has its own window.
    PERFORM pg_temp.push('window', 1, 1, 'busy');
    PERFORM pg_temp.expire('window');
    ASSERT pg_temp.shape(pg_temp.pop('window', 10, p_partition => NULL, p_max => 0)) = 'p:0-0 p:1-1 p:2-2', 'per partition';
    UPDATE queen.queues SET window_buffer = 2147483647 WHERE name = 'window';
    PERFORM pg_temp.expire('window');
    ASSERT pg_temp.pop('window', 10) = '{}', 'an absurd window does not fail';
END $$;

-- After retention, delivery starts at the log start, whether or not the rows below it have been deleted.
DO $$
DECLARE
    v_id uuid;
    v_lease text;
BEGIN
    PERFORM pg_temp.push('gap', 5, 2);
    v_id := pg_temp.partition_id('gap');
    v_lease := (pg_temp.pop('gap', 1))[1].lease_id;
    ASSERT pg_temp.ack('gap', 0, v_lease), 'offset 0 done';
    PERFORM queen._move_log_start(v_id, 4);
    ASSERT pg_temp.shape(pg_temp.pop('gap', 3)) = 'p:4-5 p:6-6', 'from the start though older rows are there';
    PERFORM pg_temp.expire('gap');
    PERFORM queen._reclaim_prefix(v_id, 10);
    ASSERT pg_temp.shape(pg_temp.pop('gap', 3)) = 'p:4-5 p:6-6', 'and when they are gone';
    ASSERT (SELECT (c.committed, c.attempt_offset, c.attempt_count) = (0, 4, 2) FROM pg_temp.cursor('gap') c);
    -- If everything is deleted during a lease that then expires, the cursor advances to the head.
    PERFORM queen._move_log_start(v_id, 100);
    ASSERT pg_temp.pop('gap', 3) = '{}' AND (SELECT c.committed = 0 FROM pg_temp.cursor('gap') c), 'a live lease is left alone';
    PERFORM pg_temp.expire('gap');
    ASSERT pg_temp.pop('gap', 3) = '{}', 'nothing there';
    ASSERT (SELECT (c.committed, c.attempt_offset, c.attempt_count) = (9, 4, 2) AND c.lease_expires_at <= clock_timestamp() FROM pg_temp.cursor('gap') c), 'sealed at the head, lease and attempt fields stay: ' || (pg_temp.cursor('gap'))::text;
    PERFORM pg_temp.push('gap', 1, 2);
    ASSERT pg_temp.shape(pg_temp.pop('gap', 3)) = 'p:10-11', 'the next message is delivered at once';
    ASSERT pg_temp.shape(pg_temp.pop('gap', 9, 'fresh')) = 'p:10-11', 'a new group starts at the log start';
END $$;

-- Manually deleted rows are skipped. The cursor of a partition whose messages are only delayed does not advance.
DO $$
DECLARE
    v_id uuid;
BEGIN
    PERFORM pg_temp.push('hole', 4, 2);
    v_id := pg_temp.partition_id('hole');
    DELETE FROM queen.log_segments WHERE partition_id = v_id AND base_offset IN (0, 4);
    ASSERT pg_temp.shape(pg_temp.pop('hole', 10)) = 'p:2-3 p:6-7', 'no error, no stall';
    ASSERT (SELECT c.batch_end = 7 FROM pg_temp.cursor('hole') c);
    PERFORM pg_temp.push('seal', 2);
    UPDATE queen.queues SET delayed_processing = 100 WHERE name = 'seal';
    ASSERT pg_temp.pop('seal', 10) = '{}' AND (SELECT c.committed = -1 FROM pg_temp.cursor('seal') c), 'not sealed while segments are hidden';
END $$;

-- A leased partition is skipped and does not affect the others.
DO $$
BEGIN
    PERFORM pg_temp.push('spread', 1, 1, i::text) FROM generate_series(1, 70) i;
    FOR i IN 1..70 LOOP
        ASSERT cardinality(pg_temp.pop('spread', 10, p_partition => NULL)) = 1, 'pop ' || i || ' finds a free partition';
    END LOOP;
    ASSERT pg_temp.pop('spread', 10, p_partition => NULL) = '{}', 'one batch in flight a partition';
END $$;

-- With separate leases, each partition gets its own lease and budget.
DO $$
DECLARE
    r queen.slice_row[];
BEGIN
    PERFORM pg_temp.push('apart', 2, 3, i::text) FROM generate_series(1, 7) i;
    SELECT array_agg(v ORDER BY v.partition, v.first_offset) INTO r FROM pg_temp.claim_separately('apart', 'g', 4, 5) v;
    ASSERT (SELECT count(DISTINCT v.partition_id) = 5 AND count(DISTINCT v.lease_id) = 5 AND count(DISTINCT (v.partition_id, v.lease_id)) = 5 FROM unnest(r) v), 'a lease for each';
    ASSERT (SELECT bool_and(x.frames = 4) FROM (SELECT sum(cardinality(v.payloads)) AS frames FROM unnest(r) v GROUP BY v.partition_id) x), 'a budget for each';
    ASSERT NOT EXISTS (SELECT FROM queen.log_lease_members m WHERE m.lease_id IN (SELECT v.lease_id FROM unnest(r) v)), 'a lease on one partition has no members';
    ASSERT (SELECT bool_and(e.expires_at > clock_timestamp() + interval '50 seconds')
            FROM unnest(r) v CROSS JOIN LATERAL queen.log_extend_lease_v1(v.lease_id, 60) e), 'each is extended by itself';
    SELECT array_agg(v) INTO r FROM pg_temp.claim_separately('apart', 'g', 4, 5) v;
    ASSERT (SELECT count(DISTINCT v.partition_id) = 2 FROM unnest(r) v), 'the two that are left';
    ASSERT NOT EXISTS (
        SELECT FROM queen.queues q
        CROSS JOIN LATERAL pg_temp.claim(q, 4, 50, ARRAY(SELECT p.id FROM queen.log_partitions p WHERE p.queue_id = q.id))
        WHERE q.name = 'apart'), 'what is leased is not claimed, whoever proposes it';
END $$;

-- A partition listed twice is delivered once. Consumed partitions and compacted or lost frames are skipped.
DO $$
DECLARE
    r_queue queen.queues;
    v_ids uuid[];
    v_empty uuid[];
    v_full uuid;
BEGIN
    PERFORM pg_temp.push('twice', 1, 3, i::text) FROM generate_series(1, 4) i;
    SELECT q.* INTO r_queue FROM queen.queues q WHERE q.name = 'twice';
    v_ids := ARRAY(SELECT p.id FROM queen.log_partitions p WHERE p.queue_id = r_queue.id ORDER BY p.name);
    ASSERT (SELECT count(*) = 1 AND min(v.first_offset) = 0 FROM pg_temp.claim(r_queue, 1, 9, v_ids[1:1] || v_ids[1:1] || v_ids[1:1]) v), 'first contact';
    PERFORM pg_temp.pop('twice', 1, p_auto => true, p_partition => i::text) FROM generate_series(2, 4) i;
    ASSERT (SELECT count(*) = 2 AND count(DISTINCT v.partition_id) = 2 AND bool_and(v.first_offset = 1)
            FROM pg_temp.claim(r_queue, 1, 9, v_ids[2:3] || v_ids[2:3] || v_ids[2:2]) v), 'one batch in flight a partition';
    ASSERT (SELECT bool_and(c.batch_end = 1) FROM queen.log_consumers c WHERE c.partition_id = ANY (v_ids[2:3]));
    v_full := v_ids[4];

    PERFORM pg_temp.push('emptied', 1, 1, i::text) FROM generate_series(1, 3) i;
    v_empty := ARRAY(SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'emptied');
    PERFORM pg_temp.pop('emptied', 1, p_auto => true, p_partition => i::text) FROM generate_series(1, 3) i;
    ASSERT (SELECT count(*) = 1 AND min(v.partition_id::text) = v_full::text FROM pg_temp.claim(r_queue, 1, 1, v_empty || v_full) v);

    PERFORM pg_temp.push('gone', 2, 2);
    v_ids := ARRAY[pg_temp.partition_id('gone')];
    SELECT q.* INTO r_queue FROM queen.queues q WHERE q.name = 'gone';
    PERFORM pg_temp.pop('gone', 1, p_auto => true);
    UPDATE queen.log_segments s SET payloads = '{0}', offsets = '{0}', frames = 1 WHERE s.partition_id = v_ids[1] AND s.base_offset = 0;
    ASSERT (SELECT count(*) = 1 AND min(v.first_offset) = 2 FROM pg_temp.claim(r_queue, 1, 1, v_ids) v), 'compacted behind the cursor';
    UPDATE queen.log_consumers c SET worker_id = NULL, lease_expires_at = NULL, batch_end = NULL WHERE c.partition_id = v_ids[1];
    UPDATE queen.log_segments s SET payloads = '{0,NULL}', offsets = NULL, frames = 2 WHERE s.partition_id = v_ids[1] AND s.base_offset = 0;
    ASSERT (SELECT count(*) = 1 AND min(v.first_offset) = 2 FROM pg_temp.claim(r_queue, 1, 1, v_ids) v), 'a lost frame';
END $$;

-- With p_apart, a call stops after 16 MiB.
DO $$
DECLARE
    r_queue queen.queues;
BEGIN
    PERFORM queen.push_v1('large', to_json(repeat('a', 1000000)), i::text) FROM generate_series(1, 24) i;
    SELECT q.* INTO r_queue FROM queen.queues q WHERE q.name = 'large';
    INSERT INTO queen.log_consumers (partition_id, consumer_group) SELECT p.id, 'g' FROM queen.log_partitions p WHERE p.queue_id = r_queue.id;
    ASSERT (SELECT count(*) = 17 FROM pg_temp.claim(r_queue, 1, 24, ARRAY(SELECT p.id FROM queen.log_partitions p WHERE p.queue_id = r_queue.id)));
    ASSERT (SELECT count(*) = 17 FROM queen.log_consumers c JOIN queen.log_partitions p ON p.id = c.partition_id WHERE p.queue_id = r_queue.id AND c.worker_id IS NOT NULL), 'and leased';
END $$;

-- The size limit covers the whole call, and no partition is delivered twice, also with autoAck or without a cap.
DO $$
DECLARE
    v_dealt text;
BEGIN
    PERFORM queen.push_v1('rounds', to_json(repeat('a', 9000000)), i::text) FROM generate_series(1, 4) i;
    PERFORM queen._register_unless_busy(queen._new_pop(NULL, 'g', p_subscription_mode => 'all'), 'rounds', false);
    INSERT INTO queen.consumer_watermarks (queue_id, consumer_group, held)
    SELECT q.id, 'g', ARRAY[pg_temp.partition_id('rounds', '1')] FROM queen.queues q WHERE q.name = 'rounds';
    FOR i IN 1 .. 6 LOOP
        ASSERT (SELECT count(*) = 2 FROM pg_temp.claim_separately('rounds', 'g', 1, 4)), 'two of 9 MB are over 16 MiB';
        PERFORM pg_temp.expire('rounds');
    END LOOP;

    FOR i IN -1 .. 0 LOOP
        ASSERT (SELECT count(*) = 7 AND count(DISTINCT v.partition_id) = 7 AND count(DISTINCT v.lease_id) = 7
                FROM pg_temp.claim_separately('apart', 'nobody' || i, 1, i) v), 'zero or negative is no cap: ' || i;
    END LOOP;
END $$;

-- A partition below the watermark is held only once, after any number of seeks and advances.
DO $$
DECLARE
    v_part uuid;
BEGIN
    PERFORM pg_temp.push('sought', 2, 2);
    v_part := pg_temp.partition_id('sought');
    PERFORM pg_temp.pop('sought', 1, p_auto => true);
    INSERT INTO queen.consumer_watermarks AS w (queue_id, consumer_group, last_empty_scan_at)
    SELECT p.queue_id, 'g', clock_timestamp() FROM queen.log_partitions p WHERE p.id = v_part
    ON CONFLICT (queue_id, consumer_group) DO UPDATE SET last_empty_scan_at = excluded.last_empty_scan_at;
    PERFORM queen.seek_consumer_group_v1('sought', 'g', p_timestamp => '2000-01-01T00:00:00Z', p_partition => 'p') FROM generate_series(1, 3);
    ASSERT (SELECT w.held = ARRAY[v_part] FROM queen.consumer_watermarks w JOIN queen.queues q ON q.id = w.queue_id WHERE q.name = 'sought');
    UPDATE queen.consumer_watermarks w SET last_empty_scan_at = 'epoch', updated_at = 'epoch' WHERE w.held = ARRAY[v_part];
    UPDATE queen.log_partitions p SET last_write_at = now() - interval '1 hour' WHERE p.id = v_part;
    INSERT INTO queen.clock_marks (marked_at, xid) VALUES (now() - interval '1 minute', '3');
    PERFORM queen._advance_watermark((SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = v_part), 'g');
    ASSERT (SELECT w.last_empty_scan_at > now() - interval '2 minutes' AND w.held = ARRAY[v_part] FROM queen.consumer_watermarks w JOIN queen.queues q ON q.id = w.queue_id WHERE q.name = 'sought'), 'passed by the watermark';
END $$;

-- A claim with separate leases equals one call per partition: within a segment, after an expired lease, after compaction, and
-- for new and emptied partitions.
CREATE FUNCTION pg_temp.apart(p_group text, p_together boolean) RETURNS SETOF queen.pop_row_v2 LANGUAGE sql AS $$
    SELECT false, false, r.* FROM pg_temp.claim_separately('twin', p_group, 3, 50) r WHERE p_together
    UNION ALL
    SELECT r.* FROM unnest(ARRAY(SELECT i::text FROM generate_series(1, 9) i)) p (name) CROSS JOIN LATERAL queen.log_pop_v2('twin', p.name, p_group, 3, 1, 30, false, 'all') r
    WHERE NOT p_together AND r.partition_id IS NOT NULL
$$;
DO $$
DECLARE
    v_rows text[] := '{}'; -- by one call for all, and by one for each partition
    v_cursors text[] := '{}';
    v_first boolean;
BEGIN
    PERFORM pg_temp.push('twin', 2, 2, i::text) FROM generate_series(1, 7) i;
    PERFORM queen.log_push_v1('{twin}', '{3}', '{2}', '{a,b}', '{ta,NULL}', '{k,NULL}', NULL, false, NULL, ARRAY[NULL, '0192f3a4-0000-7000-8000-000000000002'], '{s,NULL}');
    FOR v_round IN 1..4 LOOP
        FOREACH v_first IN ARRAY ARRAY[true, false] LOOP
            v_rows[1 + v_first::int] := array_to_string(ARRAY(SELECT concat_ws(' ', v.partition, v.delivery_attempt, v.created_at, v.id_base, v.segment_base, v.first_offset, v.last_offset, v.payloads,
                    coalesce(v.transaction_ids::text, '-'), coalesce(v.keys::text, '-'), coalesce(v.trace_ids::text, '-'), coalesce(v.producer_subs::text, '-'), coalesce(v.offsets::text, '-'))
                FROM pg_temp.apart(CASE WHEN v_first THEN 'one' ELSE 'each' END, v_first) v ORDER BY v.partition, v.first_offset), E'\n');
            v_cursors[1 + v_first::int] := array_to_string(ARRAY(SELECT concat_ws(' ', p.name, c.committed, coalesce(c.batch_end::text, '-'), c.worker_id IS NULL, c.lease_expires_at > clock_timestamp() + interval '20 s', c.lease_acquired_at > now(),
                    c.batch_retry_count, coalesce(c.attempt_offset::text, '-'), c.attempt_count, c.total_consumed)
            FROM queen.log_consumers c JOIN queen.log_partitions p ON p.id = c.partition_id JOIN queen.queues q ON q.id = p.queue_id
            WHERE q.name = 'twin' AND c.consumer_group = CASE WHEN v_first THEN 'one' ELSE 'each' END ORDER BY p.name), E'\n');
        END LOOP;
        ASSERT v_rows[1] = v_rows[2] AND v_rows[2] <> '', format(E'round %s:\n%s\n%s', v_round, v_rows[1], v_rows[2]);
        ASSERT v_cursors[1] = v_cursors[2], format(E'round %s:\n%s\n%s', v_round, v_cursors[1], v_cursors[2]);
        IF v_round = 1 THEN -- acknowledge in the middle of a segment, here and there; let the other leases end
            UPDATE queen.log_consumers c SET committed = CASE WHEN p.name IN ('1', '3', '5') THEN 0 ELSE c.committed END, lease_expires_at = clock_timestamp()
            FROM queen.log_partitions p WHERE p.id = c.partition_id AND p.queue_id = (SELECT q.id FROM queen.queues q WHERE q.name = 'twin');
            PERFORM pg_temp.push('twin', 2, 2, '8');
        ELSIF v_round = 2 THEN -- compaction took the first frame of one and all of another's first segment, retention the whole of a third
            UPDATE queen.log_segments s SET payloads = s.payloads[2 : 2], offsets = ARRAY[s.base_offset + 1], frames = 1 WHERE s.partition_id = pg_temp.partition_id('twin', '2') AND s.base_offset = 0;
            UPDATE queen.log_segments s SET payloads = '{}', offsets = '{}', frames = 0 WHERE s.partition_id = pg_temp.partition_id('twin', '4') AND s.base_offset = 0;
            DELETE FROM queen.log_segments s WHERE s.partition_id = pg_temp.partition_id('twin', '6');
            UPDATE queen.log_partitions p SET log_start = 4, last_offset = 3, settled = true WHERE p.id = pg_temp.partition_id('twin', '6');
            UPDATE queen.log_partitions p SET log_start = 2 WHERE p.id = pg_temp.partition_id('twin', '7');
            UPDATE queen.log_consumers c SET lease_expires_at = clock_timestamp() WHERE c.worker_id IS NOT NULL;
        ELSIF v_round = 3 THEN
            PERFORM pg_temp.push('twin', 1, 1, '9');
            UPDATE queen.log_consumers c SET committed = c.batch_end, worker_id = NULL, lease_expires_at = NULL, batch_end = NULL WHERE c.worker_id IS NOT NULL;
        END IF;
    END LOOP;
END $$;

-- Successive queue-wide pops from one partition.
CREATE FUNCTION pg_temp.again(p_queue text, p_budget integer, p_auto boolean DEFAULT false) RETURNS queen.pop_row_v2 LANGUAGE sql AS $$
    SELECT (pg_temp.pop(p_queue, p_budget, p_auto => p_auto, p_partition => NULL))[1]
$$;
DO $$
DECLARE
    r queen.pop_row_v2;
    first queen.pop_row_v2;
    c queen.log_consumers;
    v_part uuid;
    v_queue uuid;
    v_before timestamptz;
BEGIN
    PERFORM queen.log_push_v1('{again}', '{p}', '{4}', '{0,1,2,3}', '{t0,NULL,t2,t3}', '{k0,k1,NULL,k3}', NULL, false, NULL,
        ARRAY[NULL, NULL, '0192f3a4-0000-7000-8000-000000000002', NULL], '{s0,s1,s2,s3}');
    PERFORM pg_temp.push('again', 5, 4);
    v_part := pg_temp.partition_id('again');
    SELECT q.id INTO v_queue FROM queen.queues q WHERE q.name = 'again';
    first := (pg_temp.pop('again', 1, p_partition => NULL))[1];
    ASSERT first.first_offset = 0, 'one segment gave all';
    r := pg_temp.again('again', 2);
    ASSERT r IS NULL, 'leased; and not again';
    ASSERT pg_temp.ack('again', 0, first.lease_id);

    v_before := clock_timestamp();
    r := pg_temp.again('again', 2);
    c := pg_temp.cursor('again');
    ASSERT (r.partition_id, r.partition, r.created_at, r.id_base, r.segment_base, r.first_offset, r.last_offset, r.delivery_attempt)
         = (v_part, 'p', first.created_at, first.id_base, 0, 1, 2, 1), 'got ' || r::text;
    ASSERT (r.payloads, r.transaction_ids, r.keys, r.trace_ids, r.producer_subs) = ('{1,2}'::text[], '{NULL,t2}'::text[], '{k1,NULL}'::text[],
        ARRAY[NULL, '0192f3a4-0000-7000-8000-000000000002'], '{s1,s2}'::text[]) AND r.offsets IS NULL, 'got ' || r::text;
    ASSERT (c.committed, c.batch_end, c.worker_id, c.lease_expires_at, c.attempt_offset, c.attempt_count, c.total_consumed, c.lease_conflated)
         = (0, 2, r.lease_id, r.lease_expires_at, 1, 1, 1, false), 'got ' || c::text;
    ASSERT c.lease_acquired_at BETWEEN now() AND clock_timestamp() AND c.lease_expires_at BETWEEN c.lease_acquired_at + interval '59 s' AND clock_timestamp() + interval '60 s', 'queue lease, 60 s';
    ASSERT EXISTS (SELECT FROM queen.group_activity a WHERE a.queue_id = v_queue AND a.consumer_group = 'g' AND a.leased_until >= v_before + interval '59 s'), 'active';
    PERFORM pg_temp.expire('again');
    ASSERT (pg_temp.again('again', 3)).delivery_attempt = 2, 'the same start, again';
    PERFORM pg_temp.expire('again');
    UPDATE queen.group_activity a SET last_active_at = 'epoch', leased_until = 'epoch' WHERE a.queue_id = v_queue;
    r := (pg_temp.pop('again', 3, p_auto => true, p_partition => NULL))[1];
    c := pg_temp.cursor('again');
    ASSERT r.lease_id = '' AND r.lease_expires_at IS NULL AND r.delivery_attempt = 1 AND r.last_offset = 3, 'got ' || r::text;
    ASSERT (c.committed, c.total_consumed, c.lease_conflated) = (3, 4, false) AND num_nulls(c.batch_end, c.worker_id, c.lease_expires_at, c.lease_acquired_at) = 4, 'got ' || c::text;
    ASSERT (SELECT a.last_active_at > now() AND a.leased_until <= clock_timestamp() FROM queen.group_activity a WHERE a.queue_id = v_queue AND a.consumer_group = 'g'), 'active, without a lease';

    -- Rows below log_start are invisible: the cursor goes on at the start.
    UPDATE queen.log_partitions p SET log_start = 8 WHERE p.id = v_part;
    r := pg_temp.again('again', 4, true);
    ASSERT (r.segment_base, r.first_offset, r.last_offset) = (8, 8, 11), 'got ' || r::text;
    -- Conflation, a delay, a window and minPopWaitTime take effect at once.
    UPDATE queen.consumer_groups_metadata m SET conflation = true WHERE m.queue_id = v_queue AND m.consumer_group = 'g';
    ASSERT (SELECT array_agg(x.payloads) FROM unnest(pg_temp.pop('again', 4, p_partition => NULL)) x WHERE x.lease_id <> '') = '{{23}}', 'a group that conflates';
    UPDATE queen.consumer_groups_metadata m SET conflation = false WHERE m.queue_id = v_queue AND m.consumer_group = 'g';
    UPDATE queen.log_consumers x SET worker_id = NULL, batch_end = NULL, lease_expires_at = NULL, attempt_offset = NULL, attempt_count = 0, lease_conflated = false WHERE x.partition_id = v_part;
    UPDATE queen.queues q SET delayed_processing = 3600 WHERE q.id = v_queue;
    ASSERT pg_temp.pop('again', 4, p_partition => NULL) = '{}';
    UPDATE queen.queues q SET delayed_processing = 0, window_buffer = 3600 WHERE q.id = v_queue;
    ASSERT pg_temp.pop('again', 4, p_partition => NULL) = '{}';
    UPDATE queen.queues q SET window_buffer = 0, min_pop_wait_time = 1 WHERE q.id = v_queue;
    ASSERT NOT EXISTS (SELECT FROM queen.log_claim_v1('again', 'g', p_batch => 4, p_may_wait => true));
    UPDATE queen.queues q SET min_pop_wait_time = 0 WHERE q.id = v_queue;
    ASSERT (pg_temp.cursor('again')).worker_id IS NULL AND (pg_temp.cursor('again')).committed = 11, 'none of them leased';
    -- Completing a batch requires its active lease and an existing queue.
    r := pg_temp.again('again', 2);
    ASSERT NOT pg_temp.ack('again', 13, queen._draw_lease_id(v_part, now())) AND NOT pg_temp.ack('again', 13, NULL), 'not under another lease, nor none';
    UPDATE queen.queues q SET deleted_at = now() WHERE q.id = v_queue;
    ASSERT NOT (SELECT a.success FROM queen.log_ack_upto_v1(ARRAY[v_part], '{g}', ARRAY[r.lease_id], '{13}') a), 'nothing is acked in a deleted queue';
    ASSERT (SELECT (x.committed, x.worker_id, x.batch_end) = (11, r.lease_id, 13) FROM queen.log_consumers x WHERE x.partition_id = v_part AND x.consumer_group = 'g'), 'untouched';
    PERFORM pg_temp.expire('again');
    ASSERT (SELECT count(partition_id) FROM queen.log_pop_v2('again', NULL, 'g', 2, p_waited_ms => 1)) = 0, 'nor delivered';
    UPDATE queen.queues q SET deleted_at = NULL WHERE q.id = v_queue;
    r := pg_temp.again('again', 2);
    ASSERT r.delivery_attempt = 2 AND pg_temp.ack('again', 13, r.lease_id) AND NOT pg_temp.ack('again', 13, r.lease_id), 'once';
    -- The last segment may hold less than the batch.
    UPDATE queen.log_consumers x SET committed = 21 WHERE x.partition_id = v_part AND x.consumer_group = 'g';
    r := pg_temp.again('again', 2147483647);
    ASSERT (r.payloads, r.first_offset, r.last_offset) = ('{22,23}'::text[], 22, 23), 'got ' || r::text;
    ASSERT (pg_temp.cursor('again')).batch_end = 23 AND pg_temp.ack('again', 23, r.lease_id), 'the tail';
    ASSERT pg_temp.again('again', 2) IS NULL AND (pg_temp.cursor('again')).worker_id IS NULL, 'nothing is pending';
END $$;

-- A queue-wide pop skips leased and consumed partitions, and advances the cursors of emptied ones.
DO $$
DECLARE
    v_queue uuid;
    v_parts uuid[];
BEGIN
    PERFORM pg_temp.push('around', 2, 2, i::text) FROM generate_series(1, 4) i;
    PERFORM queen.configure_queue_v1('around', '{}');
    SELECT q.id INTO v_queue FROM queen.queues q WHERE q.name = 'around';
    PERFORM pg_temp.pop('around', 4, p_auto => true, p_partition => '4');
    PERFORM pg_temp.pop('around', 1, p_auto => true, p_partition => i::text) FROM generate_series(1, 3) i;
    ASSERT pg_temp.partition_id('around', '1') IS NOT NULL AND (pg_temp.pop('around', 1, p_partition => '1'))[1].lease_id <> '', 'one is leased, and 4 owes nothing';
    v_parts := ARRAY[pg_temp.partition_id('around', '2'), pg_temp.partition_id('around', '3')];
    ASSERT pg_temp.shape(pg_temp.pop('around', 1, p_auto => true, p_partition => NULL)) ~ '^[23]:1-1$';
    PERFORM pg_temp.pop('around', 1, p_auto => true, p_partition => i::text) FROM generate_series(2, 3) i WHERE (pg_temp.cursor('around', 'g', i::text)).committed = 0;
    PERFORM pg_temp.push('around', 1, 2, i::text) FROM generate_series(2, 3) i;
    ASSERT pg_temp.shape(pg_temp.pop('around', 4, p_partition => NULL)) ~ '^([23]):2-3 \1:4-5$', 'over segments';
    ASSERT pg_temp.shape(pg_temp.pop('around', 5, p_partition => NULL)) ~ '^([23]):2-3 \1:4-5$', 'no budget was filled';
    ASSERT pg_temp.pop('around', 5, p_partition => NULL) = '{}', 'all are leased';
    PERFORM pg_temp.expire('around');
    UPDATE queen.log_consumers c SET committed = 3 FROM queen.log_partitions p WHERE p.id = c.partition_id AND p.queue_id = v_queue AND p.name = '1';
    UPDATE queen.log_partitions p SET log_start = 6, last_offset = 5, settled = true WHERE p.id = ANY (v_parts);
    DELETE FROM queen.log_segments s WHERE s.partition_id = ANY (v_parts);
    FOR i IN 1..3 LOOP
        ASSERT pg_temp.pop('around', 5, p_partition => NULL) = '{}', 'nothing is there';
    END LOOP;
    ASSERT (pg_temp.cursor('around', 'g', '2')).committed = 5 AND (pg_temp.cursor('around', 'g', '3')).committed = 5, 'sealed';
END $$;

-- pop_v1 returns the same, one row per message.
DO $$
DECLARE
    r queen.popped_message[];
BEGIN
    SELECT array_agg(m) INTO r FROM queen.pop_v1('cut', 100, 'human', p_lease_seconds => 5) m;
    ASSERT (SELECT array_agg(v."offset") = ARRAY(SELECT generate_series(0, 9)::bigint) AND bool_and(v.payload::text = v."offset"::text) FROM unnest(r) v), 'in order: ' || r::text;
    ASSERT r[1].transaction_id = 't0' AND r[2].transaction_id = r[2].id::text AND r[4].key = 'k3' AND r[5].key IS NULL, 'ids and keys';
    ASSERT (SELECT bool_and(v.id = queen._frame_id(s.id_base, v."offset" - s.base_offset) AND v.created_at = s.created_at) AND count(*) = 10
            FROM unnest(r) v JOIN queen.log_segments s ON s.partition_id = v.partition_id AND v."offset" BETWEEN s.base_offset AND s.end_offset), 'id_base + k';
    ASSERT (SELECT count(DISTINCT v.lease_id) = 1 AND min(v.lease_expires_at) > clock_timestamp() AND bool_and(v.delivery_attempt = 1 AND v.partition = 'p') FROM unnest(r) v);
END $$;

-- A delivery is limited in bytes but has at least one message. Lost frames at its end are not leased.
DO $$
DECLARE
    v_part uuid;
BEGIN
    FOR i IN 1 .. 4 LOOP
        PERFORM queen.push_v1('wide', to_json(repeat('x', 9000000)), 'p');
    END LOOP;
    ASSERT (SELECT count(*) FROM queen.pop_v1('wide', 100, 'a', 'p', p_auto_ack => true)) = 1, 'two of 9 MB are over 16 MiB';
    ASSERT (SELECT min("offset") || '-' || max("offset") FROM queen.pop_v1('wide', 100, 'a', 'p')) = '1-1', 'the next one follows';
    PERFORM queen.push_v1('torn', '1', 'p'), queen.push_v1('torn', '2', 'p');
    SELECT p.id INTO v_part FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'torn';
    UPDATE queen.log_segments SET payloads = ARRAY[NULL::text] WHERE partition_id = v_part AND base_offset = 1;
    ASSERT (SELECT count(*) FROM queen.pop_v1('torn', 100, 'a', 'p')) = 1, 'the lost one is passed over';
    ASSERT (SELECT batch_end FROM queen.log_consumers WHERE partition_id = v_part) = 0, 'the lease ends with what was delivered';
END $$;

-- A budget that ends in a segment with lost frames: the next pop goes on there, and not in the next segment.
DO $$
DECLARE
    v_seen text;
    r record;
BEGIN
    PERFORM queen.push_many_v1('holes', (SELECT array_agg(to_json(i)) FROM generate_series(0, 9) i), ARRAY['p']),
        queen.push_many_v1('holes', '{10,11}', ARRAY['p']), queen.push_v1('holes', '-1', 'q');
    UPDATE queen.log_segments s SET payloads = ARRAY['0', NULL, NULL, '3', '4', NULL, '6', '7', '8', NULL]
    FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id
    WHERE q.name = 'holes' AND p.name = 'p' AND s.partition_id = p.id AND s.base_offset = 0;
    PERFORM queen.log_pop_v2('holes', NULL, g, 1, 1, 1, false, 'all') FROM unnest('{one,wide,named,apart}'::text[]) g;
    FOR r IN SELECT g, budget FROM unnest('{one,wide,named,apart}'::text[]) g, generate_series(1, 5) budget LOOP
        UPDATE queen.log_consumers c SET committed = -1, worker_id = NULL, lease_expires_at = NULL, batch_end = NULL WHERE c.consumer_group = r.g;
        v_seen := '';
        FOR i IN 1 .. 12 LOOP
            v_seen := v_seen || coalesce((
                SELECT string_agg(array_to_string(x.payloads, ' '), ' ' ORDER BY x.first_offset) || ' '
                FROM (
                    SELECT s.partition, s.first_offset, s.payloads
                    FROM queen.log_pop_v2('holes', CASE WHEN r.g = 'named' THEN 'p' END, r.g, r.budget, CASE WHEN r.g = 'wide' THEN 9 ELSE 1 END, 1,
                        r.g <> 'wide', 'all') s
                    WHERE r.g <> 'apart'
                    UNION ALL
                    SELECT s.partition, s.first_offset, s.payloads FROM pg_temp.claim_separately('holes', r.g, r.budget, 9, 1) s WHERE r.g = 'apart'
                ) x
                WHERE x.partition = 'p'), '');
            UPDATE queen.log_consumers c SET committed = coalesce(c.batch_end, c.committed), worker_id = NULL, lease_expires_at = NULL, batch_end = NULL WHERE c.consumer_group = r.g;
        END LOOP;
        ASSERT v_seen = '0 3 4 6 7 8 10 11 ', format('%s by %s at a time got %s', r.g, r.budget, v_seen);
    END LOOP;
    SELECT string_agg(array_to_string(x.payloads, ' '), ' ') INTO v_seen
    FROM queen.log_fetch_v2('{holes}', '{p}', '{1}') x;
    ASSERT btrim(v_seen) = '3 4 6 7 8 10 11', 'a fetch, too: ' || v_seen;
END $$;

ROLLBACK;
BEGIN ISOLATION LEVEL SERIALIZABLE;
DO $$
DECLARE
    v_field text;
    v_text text;
BEGIN
    PERFORM queen.pop_v1('q');
    ASSERT false, 'refused above READ COMMITTED';
EXCEPTION WHEN SQLSTATE 'QN400' THEN
    GET STACKED DIAGNOSTICS v_field = COLUMN_NAME, v_text = MESSAGE_TEXT;
    ASSERT v_field = 'transaction_isolation' AND v_text LIKE '%SERIALIZABLE%', 'naming the level';
END $$;
ROLLBACK;

-- Reading across the gaps that compaction leaves: pop, ack, dead letters, fetch, seek, depth, browse, deduplication and
-- retention.
BEGIN;
\ir ../lib/compaction.sql

-- What a pop of group g delivers: 'offset:key=payload' of each.
CREATE FUNCTION pg_temp.pop(p_queue text, p_batch integer, p_auto boolean DEFAULT true, p_group text DEFAULT 'g') RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(m."offset" || ':' || coalesce(m.key, '') || '=' || m.payload::text, ' ' ORDER BY m."offset"), '')
    FROM queen.pop_v1(p_queue, p_batch, p_group, 'p', 60, p_auto) m
$$;
CREATE FUNCTION pg_temp.pending(p_queue text, p_group text DEFAULT 'g') RETURNS text LANGUAGE sql AS $$
    SELECT (queen.log_queue_depth_v1(p_queue, p_group)->>'pending') || ' ' || (queen.log_queue_depth_v1(p_queue, p_group)->>'processing')
$$;
CREATE FUNCTION pg_temp.cursor(p_queue text, p_group text DEFAULT 'g') RETURNS bigint LANGUAGE sql AS $$
    SELECT c.committed FROM queen.log_consumers c WHERE c.partition_id = pg_temp.partition_id(p_queue) AND c.consumer_group = p_group
$$;

-- Pending equals what will be delivered at every position, and the group reaches the head.
DO $$
BEGIN
    PERFORM pg_temp.queue('pending_count', 0);
    PERFORM pg_temp.pop('pending_count', 1);
    FOR i IN 0 .. 9 LOOP
        PERFORM pg_temp.segment('pending_count', (SELECT string_agg('k' || k || '=' || i, ' ' ORDER BY k) FROM generate_series(0, 9) k));
    END LOOP;
    PERFORM pg_temp.segment('pending_count', 'k0=10 k9=null');
    ASSERT pg_temp.pending('pending_count') = '102 0', pg_temp.pending('pending_count');
    ASSERT pg_temp.compact('pending_count') = '100 8', pg_temp.compact('pending_count');
    ASSERT pg_temp.pending('pending_count') = '10 0', 'at the start: ' || pg_temp.pending('pending_count');
    ASSERT (SELECT h.head_offset - h.log_start + 1 - h.removed_frames FROM queen.partition_head h WHERE h.id = pg_temp.partition_id('pending_count')) = 10, 'total';
    ASSERT pg_temp.pop('pending_count', 3) = '91:k1=9 92:k2=9 93:k3=9', 'over nine emptied segments';
    ASSERT pg_temp.cursor('pending_count') = 93 AND pg_temp.pending('pending_count') = '7 0', 'got ' || pg_temp.pending('pending_count');
    PERFORM queen.log_refresh_all_stats_v1();
    ASSERT (SELECT (c.total_messages, c.pending_messages) = (10, 7) FROM queen.stats c JOIN queen.queues q ON q.id = c.queue_id WHERE q.name = 'pending_count'), 'as the reconciler counts';
    ASSERT pg_temp.pop('pending_count', 100, false) = '94:k4=9 95:k5=9 96:k6=9 97:k7=9 98:k8=9 100:k0=10 101:k9=null', 'the rest';
    ASSERT pg_temp.pending('pending_count') = '7 7', 'processing: ' || pg_temp.pending('pending_count');
    PERFORM queen.ack_v1(pg_temp.partition_id('pending_count'), ARRAY(SELECT m.transaction_id FROM queen.read_v1('pending_count', 'p', 94) m), NULL, 'g');
    ASSERT pg_temp.cursor('pending_count') = 101 AND pg_temp.pending('pending_count') = '0 0', 'nothing is pending at the head';
    -- The group still reaches the head after a tombstone that was the newest message is removed.
    PERFORM pg_temp.segment('pending_count', '=x');
    ASSERT pg_temp.compact('pending_count') = '2 1' AND pg_temp.pending('pending_count') = '1 0', pg_temp.pending('pending_count');
    PERFORM queen.seek_consumer_group_v1('pending_count', 'g', p_timestamp => '2000-01-01T00:00:00Z');
    ASSERT pg_temp.pending('pending_count') = '10 0' AND pg_temp.pop('pending_count', 100) LIKE '91:%102:="x"', 'after a seek to the start';
    ASSERT pg_temp.pending('pending_count') = '0 0' AND pg_temp.pop('pending_count', 1) = '', 'and the head again';
END $$;

-- Leased messages are not rewritten until the lease ends, and can be acknowledged. A slow group misses unread obsolete
-- values unless minCompactionLagSeconds gives it time.
DO $$
DECLARE
    v_lease text;
BEGIN
    PERFORM pg_temp.queue('leased_range');
    PERFORM pg_temp.segment('leased_range', 'a=0 a=1 a=2 a=3 a=4');
    PERFORM queen.pop_v1('leased_range', 1, 'late', 'p', 60, true);
    v_lease := (SELECT max(m.lease_id) FROM queen.pop_v1('leased_range', 5, 'g', 'p', 60) m);
    PERFORM pg_temp.segment('leased_range', 'a=5');
    ASSERT pg_temp.compact('leased_range') = '0 0', 'leased: ' || pg_temp.log('leased_range');
    ASSERT pg_temp.log('leased_range') LIKE '0:a=0 1:a=1%', 'nothing was removed';
    ASSERT (SELECT bool_and(a.success AND a.lease_released) FROM queen.ack_v1(pg_temp.partition_id('leased_range'),
        ARRAY(SELECT m.transaction_id FROM queen.read_v1('leased_range', 'p', 0) m WHERE m."offset" < 5), v_lease, 'g') a), 'the ack works';
    ASSERT pg_temp.compact('leased_range') = '5 0' AND pg_temp.log('leased_range') = '5:a=5', 'after the lease';
    ASSERT pg_temp.pop('leased_range', 9) = '5:a=5' AND pg_temp.pop('leased_range', 9, true, 'late') = '5:a=5', 'the new message is delivered';
    -- An expired lease protects nothing. Acknowledging a removed message still moves the cursor.
    PERFORM pg_temp.segment('leased_range', 'b=0 b=1'), pg_temp.segment('leased_range', 'b=2');
    v_lease := (SELECT max(m.lease_id) FROM queen.pop_v1('leased_range', 2, 'g', 'p', 60) m);
    UPDATE queen.log_consumers c SET lease_expires_at = clock_timestamp() - interval '1 s' WHERE c.worker_id = v_lease;
    ASSERT pg_temp.compact('leased_range') = '3 1' AND pg_temp.log('leased_range') = '5:a=5 8:b=2', pg_temp.log('leased_range');
    ASSERT (SELECT string_agg(a.success::text, ' ') FROM queen.ack_v1(pg_temp.partition_id('leased_range'),
        ARRAY(SELECT queen._frame_id(s.id_base, 1)::text FROM queen.log_segments s WHERE s.partition_id = pg_temp.partition_id('leased_range') AND s.base_offset = 6), NULL, 'g') a) = 'true', 'ack of a removed message';
    ASSERT pg_temp.cursor('leased_range') = 7 AND pg_temp.pop('leased_range', 9) = '8:b=2', 'delivery continues after the gap';
END $$;

-- A lease keeps the old value where it is, so the tombstone above it stays too, however old.
DO $$
BEGIN
    PERFORM pg_temp.queue('deleted_key', 0);
    PERFORM pg_temp.segment('deleted_key', 'a=1'), pg_temp.segment('deleted_key', 'b=1 b=2'), pg_temp.segment('deleted_key', 'a=null'), pg_temp.segment('deleted_key', 'z=1');
    ASSERT pg_temp.pop('deleted_key', 1, false) = '0:a=1', 'leased';
    ASSERT pg_temp.compact('deleted_key') = '2 1' AND pg_temp.log('deleted_key') = '0:a=1 2:b=2 3:a=null 4:z=1', 'got ' || pg_temp.log('deleted_key');
    PERFORM queen.ack_v1(c.partition_id, ARRAY(SELECT m.transaction_id FROM queen.read_v1('deleted_key', 'p', 0, 1) m), c.worker_id, 'g')
    FROM queen.log_consumers c WHERE c.partition_id = pg_temp.partition_id('deleted_key');
    ASSERT pg_temp.compact('deleted_key') = '2 0' AND pg_temp.log('deleted_key') = '2:b=2 4:z=1', 'afterwards both are removed: ' || pg_temp.log('deleted_key');
END $$;

-- An ack of a repeated id refers to the occurrence that compaction kept. Dead letters keep their key when replayed.
DO $$
DECLARE
    v_lease text;
BEGIN
    PERFORM pg_temp.queue('ids');
    UPDATE queen.queues SET dedup_window_seconds = 0, retry_limit = 0 WHERE name = 'ids';
    PERFORM queen.push_many_v1('ids', ARRAY['0', '1']::json[], ARRAY['p'], ARRAY['x', 'y'], ARRAY['a', 'b']);
    PERFORM queen.push_many_v1('ids', ARRAY['2', '3']::json[], ARRAY['p'], ARRAY['x', 'z'], ARRAY['a', 'c']);
    PERFORM pg_temp.segment('ids', 'n=1');
    ASSERT pg_temp.compact('ids') = '4 3' AND pg_temp.pop('ids', 3, false) = '1:b=1 2:a=2 3:c=3', 'delivered';
    v_lease := (SELECT c.worker_id FROM queen.log_consumers c WHERE c.partition_id = pg_temp.partition_id('ids') AND c.consumer_group = 'g');
    PERFORM queen.ack_v1(pg_temp.partition_id('ids'), ARRAY['y', 'x'], v_lease, 'g');
    ASSERT pg_temp.cursor('ids') = 2, 'x resolves to offset 2, not to the removed message: ' || pg_temp.cursor('ids');
    ASSERT (SELECT a.dlq FROM queen.ack_v1(pg_temp.partition_id('ids'), '{z}', v_lease, 'g', 'failed') a), 'filed';
    ASSERT (SELECT concat_ws(' ', d."offset", d.key, d.payload, d.transaction_id) FROM queen.log_dlq d WHERE d.partition_id = pg_temp.partition_id('ids')) = '3 c 3 z', 'with its key';
    ASSERT (SELECT max(r.result) FROM queen.log_dlq d CROSS JOIN LATERAL queen.redrive_dead_letters_step_v1('ids', p_only_group => false) r) = 'moved', 'moved';
    ASSERT pg_temp.log('ids') = '1:b=1 2:a=2 3:c=3 4:n=1 5:c=3', 'a replayed dead letter keeps its key: ' || pg_temp.log('ids');
    ASSERT pg_temp.compact('ids') = '3 2' AND pg_temp.log('ids') = '1:b=1 2:a=2 4:n=1 5:c=3', 'and supersedes: ' || pg_temp.log('ids');
END $$;

-- The id of a removed message is still a duplicate. Reading its offset returns the next message.
DO $$
DECLARE
    r record;
BEGIN
    PERFORM pg_temp.queue('removed_id');
    PERFORM queen.push_v1('removed_id', '1', 'p', 'X', 'a');
    PERFORM queen.push_v1('removed_id', '2', 'p', 'Y', 'a');
    PERFORM queen.push_v1('removed_id', '3', 'p', 'Z', 'z');
    ASSERT pg_temp.compact('removed_id') = '2 1' AND pg_temp.log('removed_id') = '1:a=2 2:z=3', pg_temp.log('removed_id');
    SELECT * INTO r FROM queen.push_v1('removed_id', '9', 'p', 'X', 'a');
    ASSERT r.status = 'duplicate' AND r."offset" = 0 AND r.message_id = (SELECT s.id_base FROM queen.log_segments s WHERE s.partition_id = pg_temp.partition_id('removed_id') AND s.base_offset = 0), 'got ' || r::text;
    ASSERT (SELECT string_agg(concat_ws(' ', f.error, f.high_watermark, f.log_start, f.first_offset, f.offsets, f.keys, f.payloads), '; ')
            FROM queen.log_fetch_v2('{removed_id}', '{p}', '{0}') f) = '3 0 0 {}; 3 0 1 {a} {2}; 3 0 2 {z} {3}', 'a fetch of the named offset';
    ASSERT NOT EXISTS (SELECT FROM queen.get_message_v1(pg_temp.partition_id('removed_id'), 'X')) AND EXISTS (SELECT FROM queen.get_message_v1(pg_temp.partition_id('removed_id'), 'Y')), 'detail';
    ASSERT (SELECT string_agg(m.transaction_id, ' ' ORDER BY m."offset") FROM queen.list_messages_v1('removed_id') m) = 'Y Z', 'browse';
END $$;

-- Conflation, the oldest pending message, the probe of a delayed queue and tail reads all skip emptied segments.
DO $$
BEGIN
    PERFORM pg_temp.queue('read', 0);
    PERFORM pg_temp.segment('read', 'a=1', 500), pg_temp.segment('read', '=e f=1', 400), pg_temp.segment('read', 'f=2 f=3', 300), pg_temp.segment('read', 'a=2 f=4', 1);
    ASSERT pg_temp.compact('read') = '5 1' AND pg_temp.log('read') = '1:="e" 5:a=2 6:f=4', pg_temp.log('read');
    ASSERT (SELECT string_agg(m."offset"::text, ' ') FROM queen.read_v1('read', 'p', NULL, 2) m) = '5 6', 'the last two';
    ASSERT (SELECT string_agg(m."offset"::text, ' ') FROM queen.read_v1('read', 'p', NULL, 3) m) = '1 5 6', 'the last three';
    ASSERT (SELECT string_agg(m."offset"::text, ' ') FROM queen.read_v1('read', 'p', NULL, 4) m) = '1 5 6', 'fewer than four remain';
    ASSERT queen._oldest_pending_at(pg_temp.partition_id('read'), 0, 0) = (SELECT s.created_at FROM queen.log_segments s
        WHERE s.partition_id = pg_temp.partition_id('read') AND s.base_offset = 1),
        'oldest from 0';
    ASSERT queen._oldest_pending_at(pg_temp.partition_id('read'), 0, 2) = (SELECT s.created_at FROM queen.log_segments s
        WHERE s.partition_id = pg_temp.partition_id('read') AND s.base_offset = 5),
        'oldest from 2, where its segment has nothing any more';
    -- At 200 s all visible messages after offset 1 are compacted, so nothing is reported, delivered or leased.
    UPDATE queen.queues SET delayed_processing = 200 WHERE name = 'read';
    ASSERT pg_temp.pop('read', 9) = '1:="e"' AND pg_temp.pop('read', 9) = '' AND pg_temp.cursor('read') = 1, 'delayed';
    ASSERT NOT EXISTS (SELECT FROM queen.log_seconds_until_ready_v1('{read}', '{p}', '{NULL}', '{NULL}', '{g}', ARRAY[NULL]::uuid[]) s WHERE s <= 0), 'the probe agrees';
    ASSERT (SELECT count(*) FROM queen.pop_v1('read', 1, 'c', 'p', 60, false, NULL, 'all', NULL, true) m WHERE m."offset" = 1) = 1, 'the last visible value is the one at 1';
    UPDATE queen.queues SET delayed_processing = 0 WHERE name = 'read';
    ASSERT EXISTS (SELECT FROM queen.log_seconds_until_ready_v1('{read}', '{p}', '{NULL}', '{NULL}', '{g}', ARRAY[NULL]::uuid[]) s WHERE s <= 0) AND pg_temp.pop('read', 9) = '5:a=2 6:f=4', 'not delayed';
END $$;

-- Looking up a push with an unknown commit outcome after some of its messages were removed.
DO $$
BEGIN
    PERFORM pg_temp.queue('lookup', 0);
    PERFORM queen.log_push_v1('{lookup}', '{p}', '{4}', '{0,1,2,3}', ARRAY['i', NULL, NULL, 'k'], ARRAY['a', 'b', 'c', 'd'], '{77}');
    PERFORM pg_temp.segment('lookup', 'a=9 b=9');
    ASSERT pg_temp.compact('lookup') = '4 2', 'compacted';
    ASSERT (SELECT concat_ws(' ', f.frames, f.transaction_ids[1] = E'\x01', f.transaction_ids[2:4]) FROM queen.log_find_pushes_v2('{lookup}', '{p}', '{77}', 60) f) = '4 t {NULL,NULL,k}', 'each offset is found';
END $$;

-- Prefix deletion adjusts the removed counters. Keys below the log start are ignored and pruned.
DO $$
DECLARE
    v_id uuid;
BEGIN
    PERFORM pg_temp.queue('prefix', 0, 0, 'compact,delete');
    PERFORM pg_temp.segment('prefix', 'a=1 b=1 c=1'), pg_temp.segment('prefix', 'a=2 d=1'), pg_temp.segment('prefix', 'a=3 e=1'), pg_temp.segment('prefix', 'z=1');
    v_id := pg_temp.partition_id('prefix');
    ASSERT pg_temp.compact('prefix') = '7 5' AND pg_temp.log('prefix') = '1:b=1 2:c=1 4:d=1 5:a=3 6:e=1 7:z=1', pg_temp.log('prefix');
    PERFORM queen._move_log_start(v_id, 3);
    PERFORM pg_temp.sound('prefix');
    ASSERT (SELECT (p.log_start, p.removed_frames) = (3, 1) FROM queen.log_partitions p WHERE p.id = v_id), 'the removed counters are adjusted';
    ASSERT pg_temp.pop('prefix', 1) = '4:d=1', 'from the start of the log';
    PERFORM queen._move_log_start(v_id, 5);
    PERFORM pg_temp.sound('prefix');
    ASSERT (SELECT (p.log_start, p.removed_frames, p.removed_bytes) = (5, 0, 0) FROM queen.log_partitions p WHERE p.id = v_id), 'nothing of it is left';
    ASSERT EXISTS (SELECT FROM queen.log_compact_due_v1() d WHERE d.partition_id = v_id), 'due: keys below the start';
    ASSERT pg_temp.compact('prefix') = '0 0', 'nothing to compact below the log start';
    ASSERT (SELECT array_agg(k.key ORDER BY k.key) FROM queen.log_keys k WHERE k.partition_id = v_id) = '{a,e,z}', 'pruned';
    ASSERT NOT EXISTS (SELECT FROM queen.log_compact_due_v1() d WHERE d.partition_id = v_id), 'idle afterwards';
    -- A key is pushed again after retention deleted its only message.
    PERFORM pg_temp.segment('prefix', 'b=2');
    ASSERT pg_temp.compact('prefix') = '1 1' AND pg_temp.log('prefix') = '5:a=3 6:e=1 7:z=1 8:b=2', pg_temp.log('prefix');
    PERFORM queen._move_log_start(v_id, 100);
    PERFORM pg_temp.sound('prefix');
    ASSERT (SELECT (p.log_start, p.last_offset, p.removed_frames, p.removed_bytes) = (9, 8, 0, 0) FROM queen.log_partitions p WHERE p.id = v_id), 'emptied';
    ASSERT pg_temp.compact('prefix') = '0 0', 'nothing to compact';
    ASSERT NOT EXISTS (SELECT FROM queen.log_keys k WHERE k.partition_id = v_id), 'no key is left';
    ASSERT pg_temp.pop('prefix', 9) = '', 'an empty pop';
    PERFORM pg_temp.segment('prefix', 'a=1');
    ASSERT pg_temp.pop('prefix', 9) = '9:a=1' AND pg_temp.compact('prefix') = '0 0', 'the next message comes at once';
    -- Stale rows in the key index are harmless.
    INSERT INTO queen.log_keys VALUES (v_id, 'b', 8, 8), (v_id, 'q', 3, 3);
    PERFORM pg_temp.segment('prefix', 'b=3 q=1'), pg_temp.segment('prefix', 'z=2');
    ASSERT pg_temp.compact('prefix') = '3 3' AND pg_temp.log('prefix') = '9:a=1 10:b=3 11:q=1 12:z=2', pg_temp.log('prefix');
    -- Deleting the queue leaves no rows behind.
    PERFORM queen.delete_queue_v1('prefix');
END $$;
ROLLBACK;

-- A deleted key stays deleted after spreadPartitions has changed, and other tombstones still expire.
BEGIN;
-- Adds a segment to each partition, because the newest is not compacted. Then compacts those that match the pattern.
CREATE FUNCTION pg_temp.compact(p_queue text, p_pattern text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    r record;
BEGIN
    FOR r IN
        SELECT p.id, p.name FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id
        WHERE q.name = p_queue AND p.name ~ p_pattern
    LOOP
        PERFORM queen.push_v1(p_queue, '0', r.name);
        PERFORM queen.log_compact_step_v1(r.id, p_now => now() + interval '9 days') FROM generate_series(1, 4);
        ASSERT (SELECT d.due IS NOT TRUE FROM queen._compaction_due(r.id, 0, 86400, now() + interval '9 days') d),
            'a tombstone that stays causes no further work';
    END LOOP;
END $$;

DO $$
DECLARE
    r record;
    v_keys text[] := ARRAY(SELECT 'k' || i FROM generate_series(1, 12) i);
BEGIN
    FOR r IN
        SELECT concat_ws(' ', w.before, w.after, i.indexed) AS queue, w.*, i.*
        FROM (VALUES (0, 4), (4, 3), (4, 0)) w (before, after), (VALUES (true), (false)) i (indexed)
    LOOP
        PERFORM queen.configure_queue_v1(r.queue,
            jsonb_build_object('cleanupPolicy', 'compact', 'spreadPartitions', r.before));
        PERFORM queen.push_many_v1(r.queue, array_fill('1'::json, '{12}'), p_keys => v_keys);
        IF r.indexed THEN
            PERFORM pg_temp.compact(r.queue, '');
        END IF;
        PERFORM queen.configure_queue_v1(r.queue, jsonb_build_object('spreadPartitions', r.after));
        PERFORM queen.push_v1(r.queue, '1', p_key => 'new');
        PERFORM queen.push_many_v1(r.queue, array_fill('null'::json, '{13}'), p_keys => v_keys || 'new'::text);
        PERFORM pg_temp.compact(r.queue, CASE r.after WHEN 0 THEN '^Default$' ELSE '-[0-' || r.after - 1 || ']$' END);
        ASSERT NOT EXISTS (SELECT FROM unnest(v_keys) k, queen.get_latest_v1(r.queue, k)), 'a key is back: ' || r.queue;
        ASSERT NOT EXISTS (SELECT FROM queen.list_partition_status_v1(r.queue) p, queen.read_v1(r.queue, p.partition, 0) m
            WHERE m.key = 'new'), 'a key that was in one partition is removed: ' || r.queue;
    END LOOP;

    -- Spreading would leave the old value of every key behind.
    PERFORM queen.configure_queue_v1('state', '{"cleanupPolicy": "compact"}');
    PERFORM queen.push_many_v1('state', array_fill('1'::json, '{12}'), p_keys => v_keys), queen.pop_v1('state');
    ASSERT NOT EXISTS (SELECT FROM queen.doctor_v1() d WHERE d.check_name = 'single partition'), 'no suggestion';
END $$;
ROLLBACK;

-- The partition scan of a queue-wide pop, and its watermark.
BEGIN;

\ir ../lib/pop.sql
-- A queue of p_count partitions that group g has read to its end, all last written p_age ago.
CREATE FUNCTION pg_temp.make(p_queue text, p_count integer, p_age interval) RETURNS uuid LANGUAGE plpgsql AS $$
DECLARE
    v_queue uuid;
BEGIN
    PERFORM queen.log_push_v1(array_fill(p_queue, ARRAY[p_count]), ARRAY(SELECT i::text FROM generate_series(1, p_count) i), array_fill(1, ARRAY[p_count]), array_fill('1'::text, ARRAY[p_count]));
    PERFORM queen._register_unless_busy(queen._new_pop(NULL, 'g', p_subscription_mode => 'all'), p_queue, false);
    SELECT q.id INTO v_queue FROM queen.queues q WHERE q.name = p_queue;
    INSERT INTO queen.log_consumers (partition_id, consumer_group, committed) SELECT p.id, 'g', 0 FROM queen.log_partitions p WHERE p.queue_id = v_queue
    ON CONFLICT (partition_id, consumer_group) DO UPDATE SET committed = 0;
    DELETE FROM queen.consumer_watermarks w WHERE w.queue_id = v_queue;
    UPDATE queen.log_partitions p SET settled = false, last_write_at = date_trunc('second', now()) - p_age WHERE p.queue_id = v_queue;
    RETURN v_queue;
END $$;
-- Pushes one message to each partition and backdates its last write by p_age.
CREATE FUNCTION pg_temp.write(p_queue text, p_age interval, VARIADIC p_partitions text[]) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.log_partitions p SET last_write_at = p.last_write_at - interval '1 minute'
    FROM queen.queues q WHERE q.id = p.queue_id AND q.name = p_queue AND p.name = ANY (p_partitions);
    SELECT queen.push_v1(p_queue, '2', u.name) FROM unnest(p_partitions) u (name);
    UPDATE queen.log_partitions p SET last_write_at = date_trunc('second', now()) - p_age
    FROM queen.queues q WHERE q.id = p.queue_id AND q.name = p_queue AND p.name = ANY (p_partitions)
$$;
CREATE FUNCTION pg_temp.pop(p_queue text, p_cap integer) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(r.partition, ' ' ORDER BY r.partition::integer), '') FROM pg_temp.claim_separately(p_queue, 'g', 1, p_cap, 60) r
$$;
CREATE FUNCTION pg_temp.free(p_queue text) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.log_consumers c SET worker_id = NULL, lease_expires_at = NULL, batch_end = NULL
    FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE p.id = c.partition_id AND q.name = p_queue
$$;

-- A few pending partitions are found among many, whether they are the newest or the oldest.
DO $$
DECLARE
    v_turns integer := 0;
BEGIN
    PERFORM pg_temp.make('sparse', 1500, '0');
    FOREACH v_turns IN ARRAY ARRAY[3, 10, 200] LOOP
        PERFORM pg_temp.write('sparse', '0', '700', '701');
        ASSERT pg_temp.pop('sparse', v_turns) = '700 701', 'the newest second, cap ' || v_turns;
        PERFORM pg_temp.free('sparse');
    END LOOP;
    UPDATE queen.log_consumers c SET committed = 1000 FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE p.id = c.partition_id AND q.name = 'sparse';
    UPDATE queen.log_partitions p SET last_write_at = p.last_write_at - make_interval(secs => p.name::integer % 10) FROM queen.queues q WHERE q.id = p.queue_id AND q.name = 'sparse';
    PERFORM pg_temp.write('sparse', '20 s', '7');
    UPDATE queen.log_consumers c SET committed = 0 FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE p.id = c.partition_id AND q.name = 'sparse' AND p.name = '7';
    FOR i IN 1..3 LOOP
        ASSERT pg_temp.pop('sparse', i) = '7', 'the oldest, and the only one, cap ' || i;
        PERFORM pg_temp.free('sparse');
    END LOOP;
    ASSERT pg_temp.pop('sparse', 1) = '7' AND pg_temp.pop('sparse', 1) = '' AND pg_temp.pop('sparse', 5) = '', 'leased: nothing';
    PERFORM pg_temp.free('sparse');
    PERFORM pg_temp.write('sparse', '0', '8');
    UPDATE queen.log_consumers c SET committed = 0 FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE p.id = c.partition_id AND q.name = 'sparse' AND p.name = '8';
    v_turns := 0;
    LOOP
        EXIT WHEN pg_temp.pop('sparse', 10) LIKE '%7%';
        PERFORM pg_temp.free('sparse');
        v_turns := v_turns + 1;
        ASSERT v_turns < 500, 'the oldest never had its turn';
    END LOOP;
END $$;

-- One pop finds the only due partition among many, whether it is idle, busy or held.
DO $$
DECLARE
    v_queue uuid := (SELECT q.id FROM queen.queues q WHERE q.name = 'sparse');
    v_due uuid := (SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'sparse' AND p.name = '7');
    v_place text;
    v_gate integer;
    v_cap integer;
BEGIN
    PERFORM pg_temp.free('sparse');
    UPDATE queen.log_consumers c SET committed = -1 FROM queen.log_partitions p WHERE p.id = c.partition_id AND p.queue_id = v_queue;
    UPDATE queen.log_segments s SET created_at = s.created_at - interval '2 h' WHERE s.partition_id = v_due;
    FOREACH v_place IN ARRAY ARRAY['cold', 'hot', 'held'] LOOP
        UPDATE queen.log_partitions p SET last_write_at = date_trunc('second', now()) - CASE v_place WHEN 'cold' THEN interval '2 h' ELSE '3 s' END WHERE p.id = v_due;
        DELETE FROM queen.consumer_watermarks w WHERE w.queue_id = v_queue;
        INSERT INTO queen.consumer_watermarks (queue_id, consumer_group, last_empty_scan_at, held)
        SELECT v_queue, 'g', now() + interval '1 minute', array_agg(h.id)
        FROM (SELECT p.id FROM queen.log_partitions p WHERE p.queue_id = v_queue ORDER BY p.id <> v_due LIMIT 1000) h
        HAVING v_place = 'held';
        FOR v_gate IN 1..2 LOOP
            UPDATE queen.queues q SET delayed_processing = CASE v_gate WHEN 1 THEN 3600 ELSE 0 END, window_buffer = CASE v_gate WHEN 2 THEN 3600 ELSE 0 END WHERE q.id = v_queue;
            v_cap := CASE v_gate WHEN 1 THEN 1 ELSE 10 END;
            ASSERT pg_temp.pop('sparse', v_cap) = '7', format('%s, gate %s, cap %s', v_place, v_gate, v_cap);
            ASSERT v_gate = 2 OR NOT EXISTS (SELECT FROM queen.log_seconds_until_ready_v1('{sparse}', '{NULL}', '{NULL}', '{NULL}', '{g}', '{NULL}') s WHERE s <= 0), 'the others, to the probe';
            UPDATE queen.log_consumers c SET worker_id = NULL, lease_expires_at = NULL, batch_end = NULL WHERE c.partition_id = v_due;
            ASSERT v_gate = 2 OR EXISTS (SELECT FROM queen.log_seconds_until_ready_v1('{sparse}', '{NULL}', '{NULL}', '{NULL}', '{g}', '{NULL}') s WHERE s <= 0), 'it, to the probe';
        END LOOP;
    END LOOP;
    ASSERT pg_temp.pop('sparse', 10) = '7' AND pg_temp.pop('sparse', 10) = '', 'the others are not due';
    UPDATE queen.queues q SET delayed_processing = 0, window_buffer = 0 WHERE q.id = v_queue;
    DELETE FROM queen.consumer_watermarks w WHERE w.queue_id = v_queue;
END $$;

-- A pop creates the cursor of a delayed partition, so that retention waits for the group.
DO $$
DECLARE
    v_group text;
BEGIN
    PERFORM queen.configure_queue_v1('shut', '{"delayedProcessing": 3600}');
    PERFORM count(*) FROM unnest('{g,h}'::text[]) g, LATERAL queen.log_pop_v2('shut', NULL, g, 5);
    PERFORM queen.push_many_v1('shut', '{1,2,3}', '{p}');
    FOREACH v_group IN ARRAY '{g,h}'::text[] LOOP
        ASSERT NOT EXISTS (SELECT FROM queen.log_pop_v2('shut', NULL, v_group, 5) WHERE partition_id IS NOT NULL), 'not due';
        ASSERT (SELECT c.committed FROM queen.log_consumers c JOIN queen.log_partitions p ON p.id = c.partition_id JOIN queen.queues q ON q.id = p.queue_id
                WHERE q.name = 'shut' AND c.consumer_group = v_group) = -1, 'the cursor of ' || v_group;
    END LOOP;
END $$;

-- A pop takes as many partitions as its cap and batch allow.
DO $$
BEGIN
    PERFORM queen.log_push_v1(array_fill('whole'::text, ARRAY[500]), ARRAY(SELECT i::text FROM generate_series(1, 500) i), array_fill(1, ARRAY[500]), array_fill('1'::text, ARRAY[500]));
    PERFORM queen._register_unless_busy(queen._new_pop(NULL, 'g', p_subscription_mode => 'all'), 'whole', false);
    ASSERT (SELECT count(partition_id) FROM queen.log_pop_v2('whole', NULL, 'g', 200, 100, 60, false, 'all')) = 100, 'the cap';
    ASSERT (SELECT count(partition_id) FROM queen.log_pop_v2('whole', NULL, 'g', 10000, 0, 60, false, 'all')) = 400, 'all that is left';
END $$;

-- The watermark can stop within a second and resume there. At each step, pops and the probe find all pending
-- partitions.
DO $$
DECLARE
    v_queue uuid := pg_temp.make('stops', 40, '10 s');
    r_mark queen.consumer_watermarks;
    v_steps integer := 0;
    v_lost text;
BEGIN
    PERFORM pg_temp.write('stops', '10 s', VARIADIC ARRAY(SELECT i::text FROM generate_series(1, 40, 7) i));
    INSERT INTO queen.clock_marks (marked_at, xid) VALUES (now(), '3') ON CONFLICT DO NOTHING;
    LOOP
        PERFORM queen._advance_watermark(v_queue, 'g', 7);
        v_steps := v_steps + 1;
        SELECT * INTO r_mark FROM queen.consumer_watermarks w WHERE w.queue_id = v_queue;
        SELECT string_agg(s.name, ' ') INTO v_lost FROM queen._partition_states('g') s
        WHERE s.queue_id = v_queue AND s.head_offset > s.committed AND s.id <> ALL (r_mark.held)
          AND (s.last_write_at, s.id) <= (queen._watermark_bound(r_mark.last_empty_scan_at), r_mark.last_empty_scan_id);
        ASSERT v_lost IS NULL, format('step %s lost %s', v_steps, v_lost);
        ASSERT pg_temp.pop('stops', 50) = '1 8 15 22 29 36', 'all are found, step ' || v_steps;
        PERFORM pg_temp.free('stops');
        ASSERT EXISTS (SELECT FROM queen.log_seconds_until_ready_v1('{stops}', '{NULL}', '{NULL}', '{NULL}', '{g}', '{NULL}') s WHERE s <= 0);
        EXIT WHEN r_mark.last_empty_scan_at = now() OR v_steps > 20; -- the mark
    END LOOP;
    -- Seven a step: the last one has only five, and so does not stop.
    ASSERT v_steps = 6 AND cardinality(r_mark.held) = 6, format('%s steps, %s held', v_steps, cardinality(r_mark.held));
    ASSERT r_mark.last_empty_scan_id = '00000000-0000-0000-0000-000000000000', 'at the mark';
    -- Consumed partitions leave the held list.
    UPDATE queen.log_consumers c SET committed = 1 FROM queen.log_partitions p WHERE p.id = c.partition_id AND p.queue_id = v_queue AND p.name <> '8';
    UPDATE queen.consumer_watermarks w SET updated_at = 'epoch' WHERE w.queue_id = v_queue;
    PERFORM queen._advance_watermark(v_queue, 'g', 7);
    ASSERT (SELECT w.held = ARRAY[p.id] FROM queen.consumer_watermarks w JOIN queen.log_partitions p ON p.queue_id = w.queue_id WHERE w.queue_id = v_queue AND p.name = '8'), 'pruned';
    ASSERT pg_temp.pop('stops', 50) = '8';
END $$;

-- A step of the watermark reads only its share of the partitions, even if none of them is pending.
DO $$
DECLARE
    v_queue uuid := pg_temp.make('drained', 500, '10 s');
    v_read bigint := pg_stat_get_xact_tuples_fetched('queen.log_consumers_pkey'::regclass);
BEGIN
    SET LOCAL enable_seqscan = off;
    SET LOCAL enable_sort = off;
    PERFORM queen._advance_watermark(v_queue, 'g', 10);
    v_read := pg_stat_get_xact_tuples_fetched('queen.log_consumers_pkey'::regclass) - v_read;
    ASSERT v_read BETWEEN 10 AND 20, format('%s cursors were read', v_read);
    RESET enable_seqscan;
    RESET enable_sort;
END $$;

-- To resume by id, the watermark and its repair sort only the seconds in which they start and stop.
DO $$
DECLARE
    v_queue uuid := pg_temp.make('seconds', 500, '10 s');
    v_read bigint;
BEGIN
    UPDATE queen.log_partitions p SET last_write_at = p.last_write_at - p.name::integer / 5 * interval '1 s' WHERE p.queue_id = v_queue;
    INSERT INTO queen.consumer_watermarks (queue_id, consumer_group, last_empty_scan_at, updated_at) VALUES (v_queue, 'g', now() - interval '1 minute', 'epoch');
    SET LOCAL enable_seqscan = off;
    SET LOCAL enable_sort = off;
    v_read := pg_stat_get_xact_tuples_fetched('queen.log_partitions_scan_idx'::regclass);
    PERFORM queen._advance_watermark(v_queue, 'g', 10);
    v_read := pg_stat_get_xact_tuples_fetched('queen.log_partitions_scan_idx'::regclass) - v_read;
    ASSERT v_read BETWEEN 10 AND 100, format('the watermark read %s partitions', v_read);
    RESET enable_seqscan;
    RESET enable_sort;
    DELETE FROM queen.consumer_watermarks w WHERE w.queue_id <> v_queue;
    FOR i IN 1..3 LOOP
        v_read := pg_stat_get_xact_tuples_fetched('queen.log_partitions_scan_idx'::regclass);
        PERFORM queen.log_repair_searches_step_v1(120);
        v_read := pg_stat_get_xact_tuples_fetched('queen.log_partitions_scan_idx'::regclass) - v_read;
        ASSERT v_read BETWEEN 120 AND 200, format('step %s of the repair read %s partitions', i, v_read);
    END LOOP;
END $$;

-- A partition gets its turn beside a backlog, even if retention keeps deleting all but its newest message. The group
-- may or may not have a cursor there.
DO $$
DECLARE
    v_queue text;
    v_served text[];
BEGIN
    FOREACH v_queue IN ARRAY '{with_cursor,without_cursor}'::text[] LOOP
        v_served := '{}';
        PERFORM queen.push_many_v1(v_queue, array_fill('1'::json, '{20}'), '{backlog}');
        PERFORM queen.push_v1(v_queue, '0', 'p') WHERE v_queue = 'with_cursor';
        ASSERT (SELECT m.partition FROM queen.pop_v1(v_queue, 1, 'g', p_auto_ack => true) m) IS NOT NULL;
        FOR i IN 1..4 LOOP
            PERFORM queen.push_v1(v_queue, '1', 'p') FROM generate_series(1, 2);
            PERFORM queen._move_log_start(h.id, h.head_offset)
            FROM queen.partition_head h JOIN queen.queues q ON q.id = h.queue_id WHERE q.name = v_queue AND h.name = 'p';
            v_served := v_served || ARRAY(SELECT m.partition FROM queen.pop_v1(v_queue, 1, 'g', p_auto_ack => true) m);
        END LOOP;
        ASSERT 'p' = ANY (v_served), format('%s: two partitions are served within four pops: %s', v_queue, v_served);
    END LOOP;
END $$;

-- A pop of a queue with a delay does not read the segments that the group has completed.
DO $$
DECLARE
    v_read bigint;
BEGIN
    PERFORM queen.push_v1('delayed.long', '1', 'p') FROM generate_series(1, 300);
    ASSERT (SELECT count(*) FROM queen.pop_v1('delayed.long', 299, 'g', p_auto_ack => true)) = 299;
    PERFORM queen.configure_queue_v1('delayed.long', '{"delayedProcessing": 3600}');
    v_read := pg_stat_get_xact_tuples_fetched('queen.log_segments_pkey'::regclass);
    ASSERT NOT EXISTS (SELECT FROM queen.pop_v1('delayed.long', 1, 'g'));
    v_read := pg_stat_get_xact_tuples_fetched('queen.log_segments_pkey'::regclass) - v_read;
    ASSERT v_read BETWEEN 1 AND 20, format('%s segments were read', v_read);
END $$;

-- When the held list is full, the watermark stops before the next pending partition.
DO $$
DECLARE
    v_queue uuid := pg_temp.make('full', 3, '10 s');
    v_next uuid;
BEGIN
    PERFORM pg_temp.write('full', '10 s', '1', '2', '3');
    INSERT INTO queen.consumer_watermarks (queue_id, consumer_group, held, updated_at)
    SELECT v_queue, 'g', array_agg(p.id), 'epoch' FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'sparse' AND p.name::integer <= 998;
    UPDATE queen.log_consumers c SET committed = -1 FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE p.id = c.partition_id AND q.name = 'sparse' AND p.name::integer <= 998;
    PERFORM queen._advance_watermark(v_queue, 'g');
    ASSERT (SELECT cardinality(w.held) = 1000 FROM queen.consumer_watermarks w WHERE w.queue_id = v_queue);
    SELECT p.id INTO v_next FROM queen.log_partitions p WHERE p.queue_id = v_queue ORDER BY p.id LIMIT 1 OFFSET 1;
    ASSERT (SELECT (w.last_empty_scan_id, queen._watermark_bound(w.last_empty_scan_at)) = (v_next, date_trunc('second', now()) - interval '10 s') FROM queen.consumer_watermarks w WHERE w.queue_id = v_queue),
        'the third one is above it';
END $$;

-- However many partitions wait in a back-off, a pop does not visit those that were finished after them, and none is missed.
DO $$
DECLARE
    v_queue uuid := pg_temp.make('outage', 1400, '10 s');
    v_read bigint;
BEGIN
    WITH failed AS (
        UPDATE queen.log_partitions p SET last_write_at = p.last_write_at - interval '1 hour'
        WHERE p.queue_id = v_queue AND p.name::integer <= 1100 RETURNING p.id, p.name)
    UPDATE queen.log_consumers c SET committed = -1, retry_at = now() + interval '1 day' FROM failed f WHERE c.partition_id = f.id;
    ASSERT pg_temp.pop('outage', 10) = '';
    v_read := pg_stat_get_xact_numscans('queen.log_consumers_pkey'::regclass);
    PERFORM queen.log_seconds_until_ready_v1('{outage}', '{NULL}', '{NULL}', '{NULL}', '{g}', '{NULL}');
    v_read := pg_stat_get_xact_numscans('queen.log_consumers_pkey'::regclass) - v_read;
    ASSERT v_read BETWEEN 1100 AND 1110, format('%s cursors were read', v_read);

    PERFORM pg_temp.write('outage', '5 s', '5', '1050', '1300');
    UPDATE queen.consumer_watermarks w SET updated_at = 'epoch', last_empty_scan_at = now() - interval '7 s' WHERE w.queue_id = v_queue;
    ASSERT (SELECT (count(*), count(DISTINCT l.partition_id)) = (1101, 1101)
            FROM queen.log_list_pending_v2('{outage}', '{g}', '{true}', 5000, '{NULL}') l);
    UPDATE queen.log_consumers c SET retry_at = NULL FROM queen.log_partitions p WHERE p.id = c.partition_id AND p.queue_id = v_queue;
    ASSERT (SELECT count(*) FROM generate_series(1, 2) i, queen.pop_v1('outage', 5000 + i, 'g', p_auto_ack => true, p_max_partitions => 1000)) = 1103;
END $$;

-- _partition_states agrees with the partition head: settled or not, within a segment, below the log start, without a cursor,
-- leased.
DO $$
DECLARE
    v_queue uuid := pg_temp.make('short', 12, '10 s'); -- so old that the next push writes the row
BEGIN
    PERFORM queen.log_push_v1('{short,short,short}', '{1,2,3}', '{3,3,3}', '{1,2,3,1,2,3,1,2,3}');
    UPDATE queen.log_partitions p SET settled = false, last_write_at = clock_timestamp() + interval '1 minute' WHERE p.queue_id = v_queue AND p.name IN ('1', '2', '3', '4', '5', '6', '12');
    PERFORM queen.log_push_v1('{short,short,short,short,short}', '{1,2,3,4,12}', '{2,2,2,2,1}', '{1,2,1,2,1,2,1,2,1}'); -- leaves the rows alone
    ASSERT (SELECT count(*) FROM queen.log_partitions p WHERE p.queue_id = v_queue AND NOT p.settled AND p.last_offset = 3) = 3, 'three rows are behind their heads';
    UPDATE queen.log_consumers c SET committed = v.at FROM queen.log_partitions p, (VALUES ('1', 5), ('2', 4), ('3', 3), ('4', 1), ('5', 7), ('6', 0), ('12', 1)) v (name, at)
    WHERE p.id = c.partition_id AND p.queue_id = v_queue AND p.name = v.name;
    DELETE FROM queen.log_consumers c USING queen.log_partitions p WHERE p.id = c.partition_id AND p.queue_id = v_queue AND p.name = '7';
    PERFORM queen._move_log_start(p.id, 100) FROM queen.log_partitions p WHERE p.queue_id = v_queue AND p.name IN ('2', '8');
    UPDATE queen.log_partitions p SET settled = true, last_offset = 0 WHERE p.queue_id = v_queue AND p.name IN ('9', '10');
    UPDATE queen.log_consumers c SET committed = -1, worker_id = 'w', lease_expires_at = now() + interval '1 h' FROM queen.log_partitions p WHERE p.id = c.partition_id AND p.queue_id = v_queue AND p.name IN ('10', '11');
    ASSERT (SELECT count(*) = 12 AND count(*) FILTER (WHERE o.head_offset > coalesce(o.committed, -1)) BETWEEN 4 AND 8 FROM queen._partition_states('g') o WHERE o.queue_id = v_queue), 'some are, some are not';
    ASSERT NOT EXISTS (
        SELECT FROM queen._partition_states('g') o JOIN queen.partition_head h USING (id)
        LEFT JOIN queen.log_consumers c ON c.partition_id = o.id AND c.consumer_group = 'g'
        WHERE o.head_offset <> h.head_offset
           OR (o.blocked_until, o.committed) IS DISTINCT FROM (c.lease_expires_at, c.committed));
END $$;

-- A watermark still advances once a second after the clock has stepped back.
DO $$
DECLARE
    v_at timestamptz;
BEGIN
    ASSERT queen._watermark_is_due(clock_timestamp() + interval '1 hour', NULL) AND queen._watermark_is_due(NULL, NULL) AND queen._watermark_is_due(clock_timestamp() - interval '2 s', NULL), 'due';
    v_at := clock_timestamp() - interval '1 ms';
    ASSERT NOT queen._watermark_is_due(v_at, NULL) OR clock_timestamp() > v_at + interval '200 ms', 'not twice in a row';
END $$;

-- A pop of listed partitions creates no cursors for a deleted group.
DO $$
DECLARE
    v_queue uuid := pg_temp.make('gone', 2, '0');
    v_ids uuid[] := ARRAY(SELECT p.id FROM queen.log_partitions p WHERE p.queue_id = v_queue);
BEGIN
    PERFORM queen.delete_consumer_group_v1('g');
    ASSERT NOT EXISTS (SELECT FROM queen.log_claim_v1('gone', 'g', v_ids)), 'nothing is delivered';
    ASSERT NOT EXISTS (SELECT FROM queen.log_consumers c WHERE c.partition_id = ANY (v_ids)), 'no cursor is made';
END $$;

ROLLBACK;

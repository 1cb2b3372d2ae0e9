-- Settling heads and moving the log start keep the partition row consistent with the segments.
BEGIN;

CREATE FUNCTION pg_temp.partition_id(p_queue text, p_partition text DEFAULT 'p') RETURNS uuid LANGUAGE sql AS $$
    SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = p_queue AND p.name = p_partition
$$;
CREATE FUNCTION pg_temp.push(p_queue text, p_count integer DEFAULT 1, p_partition text DEFAULT 'p') RETURNS bigint LANGUAGE sql AS $$
    SELECT min(x.base_offset) FROM queen.log_push_v1(ARRAY[p_queue], ARRAY[p_partition], ARRAY[p_count], array_fill('12345'::text, ARRAY[p_count])) x
$$;
CREATE FUNCTION pg_temp.settle() RETURNS integer LANGUAGE sql AS $$
    SELECT s.worked FROM queen.log_settle_heads_step_v1(500, 3, clock_timestamp() + interval '1 minute') s
$$;

-- A first push and an occasional later one leave nothing to settle, and one call settles many partitions.
SAVEPOINT many;
DO $$
BEGIN
    PERFORM pg_temp.push('many', n, n::text) FROM generate_series(1, 3) n;
    ASSERT pg_temp.settle() = 0, 'a first push leaves the row current';
    PERFORM pg_temp.push('many', n, n::text) FROM generate_series(1, 3) n;
    PERFORM pg_temp.settle();
    ASSERT (SELECT array_agg(p.last_offset ORDER BY p.name) FROM queen.log_partitions p WHERE p.settled) = '{1,3,5}';
    UPDATE queen.log_partitions SET last_stamp = clock_timestamp() - interval '0.3 s';
    PERFORM pg_temp.push('many', 1, '1');
    ASSERT pg_temp.settle() = 0, 'pushes 0.3 s apart keep the row current';
END $$;
ROLLBACK TO many;

DO $$
DECLARE
    v_id uuid;
    v_head queen.partition_head;
    v_again queen.partition_head;
    v_row text;
    r queen.step_row;
BEGIN
    PERFORM pg_temp.push('s', 2500);
    v_id := pg_temp.partition_id('s');
    UPDATE queen.log_partitions SET settled = false, last_write_at = clock_timestamp() + interval '1 minute' WHERE id = v_id;
    FOR i IN 1..10 LOOP PERFORM pg_temp.push('s', 3); END LOOP;
    ASSERT (SELECT NOT p.settled AND p.last_offset = 2499 FROM queen.log_partitions p WHERE p.id = v_id), 'ten pushes left the row alone';
    SELECT * INTO v_head FROM queen.partition_head h WHERE h.id = v_id;
    ASSERT v_head.head_offset = 2529 AND v_head.head_cum = 2530 * 5, 'the head is the tail: ' || v_head::text;

    -- Not yet quiet.
    SELECT * INTO r FROM queen.log_settle_heads_step_v1();
    ASSERT (r.worked, r.done) = (0, true), 'only partitions quiet for 3 s';
    UPDATE queen.log_partitions SET last_write_at = now() - interval '2 s' WHERE id = v_id;
    ASSERT (SELECT s.worked FROM queen.log_settle_heads_step_v1(p_now => now()) s) = 0, '2 s of inactivity is not enough';
    UPDATE queen.log_partitions SET last_write_at = clock_timestamp() - interval '4 s' WHERE id = v_id;
    SELECT * INTO r FROM queen.log_settle_heads_step_v1();
    ASSERT (r.worked, r.done) = (1, true), 'quiet';

    ASSERT (SELECT (p.settled, p.last_offset, p.last_stamp, p.last_cum) = (true, 2529, v_head.head_stamp, v_head.head_cum) FROM queen.log_partitions p WHERE p.id = v_id), 'the row equals the tail';
    SELECT * INTO v_again FROM queen.partition_head h WHERE h.id = v_id;
    ASSERT (v_again.head_offset, v_again.head_stamp, v_again.head_cum) = (v_head.head_offset, v_head.head_stamp, v_head.head_cum), 'the head is the same before and after';
    SELECT p.ctid::text INTO v_row FROM queen.log_partitions p WHERE p.id = v_id;
    ASSERT pg_temp.settle() = 0, 'a settled row is skipped';
    ASSERT (SELECT p.ctid::text FROM queen.log_partitions p WHERE p.id = v_id) = v_row, 'settling again writes nothing';
    PERFORM queen._settle_heads(ARRAY[v_id]);
    SELECT * INTO v_again FROM queen.partition_head h WHERE h.id = v_id;
    ASSERT (v_again.head_offset, v_again.head_stamp, v_again.head_cum, v_again.settled) = (v_head.head_offset, v_head.head_stamp, v_head.head_cum, true), 'idempotent';

    -- Push in the same second after a settle: the row must become unsettled at once. The times lie ahead, so the
    -- push follows them immediately however late it runs.
    UPDATE queen.log_partitions SET last_write_at = clock_timestamp() + interval '30 s', last_stamp = clock_timestamp() + interval '30 s' WHERE id = v_id;
    ASSERT pg_temp.push('s', 2) = 2530, 'goes on at the head';
    ASSERT (SELECT NOT p.settled FROM queen.log_partitions p WHERE p.id = v_id), 'a push after a settle unsettles, in the same second too';
    ASSERT pg_temp.push('s') = 2532, 'and the next one sees it';
    ASSERT (SELECT h.head_offset FROM queen.partition_head h WHERE h.id = v_id) = 2532, 'and so do readers';
END $$;

-- Bounded: p_max_rows, at most 500; done tells whether to call again.
DO $$
DECLARE
    r queen.step_row;
BEGIN
    PERFORM pg_temp.settle();
    PERFORM queen.log_push_v1(array_fill('many'::text, '{620}'), ARRAY(SELECT i::text FROM generate_series(1, 620) i), array_fill(1, '{620}'), array_fill('1'::text, '{620}'));
    UPDATE queen.log_partitions SET settled = false, last_offset = -1 WHERE name ~ '^[0-9]+$';
    SELECT * INTO r FROM queen.log_settle_heads_step_v1(20, 3, clock_timestamp() + interval '1 minute');
    ASSERT (r.worked, r.done) = (20, false), 'as many as asked';
    SELECT * INTO r FROM queen.log_settle_heads_step_v1(100000, 3, clock_timestamp() + interval '1 minute');
    ASSERT (r.worked, r.done) = (500, false), 'at most 500';
    SELECT * INTO r FROM queen.log_settle_heads_step_v1(500, 3, clock_timestamp() + interval '1 minute');
    ASSERT (r.worked, r.done) = (100, true), 'done';
    ASSERT NOT EXISTS (SELECT FROM queen.log_partitions p WHERE NOT p.settled), 'all are settled';
    ASSERT (SELECT bool_and(p.last_offset = 0) FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'many'), 'all heads are correct';
END $$;

-- Offsets and running sums continue after a partial and a full deletion.
DO $$
DECLARE
    v_id uuid;
    v_head queen.partition_head;
BEGIN
    PERFORM pg_temp.push('pre', 10) FROM generate_series(1, 10);
    v_id := pg_temp.partition_id('pre');
    UPDATE queen.log_partitions SET settled = false WHERE id = v_id; -- slow pushes leave it settled
    ASSERT queen._move_log_start(v_id, 34) = 30, 'a start inside a segment is its base';
    ASSERT (SELECT p.log_start = 30 AND p.oldest_live_at = s.created_at AND NOT p.settled FROM queen.log_partitions p
            JOIN queen.log_segments s ON s.partition_id = p.id AND s.base_offset = 30 WHERE p.id = v_id), 'first live segment';
    ASSERT queen._move_log_start(v_id, 20) = 30, 'the start never moves back';
    ASSERT queen._move_log_start(v_id, 31) = 30 AND queen._move_log_start(v_id, 30) = 30, 'idempotent';
    ASSERT (SELECT count(*) = 10 FROM queen.log_segments WHERE partition_id = v_id), 'rows are deleted later';
    ASSERT queen._reclaim_prefix(v_id, 2) = 2, 'bounded';
    ASSERT (SELECT p.reclaimed_to BETWEEN 11 AND 20 FROM queen.log_partitions p WHERE p.id = v_id), 'progress is recorded';
    ASSERT queen._reclaim_prefix(v_id, 100) = 1 AND queen._reclaim_prefix(v_id, 100) = 0, 'only below the start';
    ASSERT (SELECT count(*) = 7 AND min(s.base_offset) = 30 FROM queen.log_segments s WHERE s.partition_id = v_id), 'the rest is there';
    ASSERT pg_temp.push('pre', 1) = 100, 'offsets go on';

    SELECT * INTO v_head FROM queen.partition_head h WHERE h.id = v_id;
    ASSERT queen._move_log_start(v_id, 101) = 101, 'after a full deletion log_start = head + 1';
    ASSERT (SELECT p.settled AND p.last_offset = 100 AND p.log_start = 101 AND p.oldest_live_at IS NULL AND p.last_stamp = v_head.head_stamp AND p.last_cum = v_head.head_cum
            FROM queen.log_partitions p WHERE p.id = v_id), 'deleting the last segment settles the row';
    ASSERT (SELECT h.head_offset = 100 AND h.head_cum = 101 * 5 FROM queen.partition_head h WHERE h.id = v_id), 'the head survives the segments';
    -- Hidden rows below the log start must not be mistaken for the tail.
    ASSERT pg_temp.push('pre', 2) = 101, 'offsets go on over an empty log';
    ASSERT (SELECT (s.end_offset, s.cum_bytes) = (102, 103 * 5) AND s.created_at > v_head.head_stamp FROM queen.log_segments s WHERE s.partition_id = v_id AND s.base_offset = 101), 'sums and timestamps too';
    ASSERT (SELECT p.settled = (s.created_at > v_head.head_stamp + interval '0.2 s') AND p.oldest_live_at = s.created_at AND h.head_offset = 102 FROM queen.log_partitions p JOIN queen.partition_head h USING (id)
            JOIN queen.log_segments s ON s.partition_id = p.id AND s.base_offset = 101 WHERE p.id = v_id), 'an emptied log accepts pushes';
    ASSERT queen._reclaim_prefix(v_id, 100) = 8 AND pg_temp.push('pre') = 103, 'offsets continue after reclaim';

    -- A full deletion while the partition row is far behind the tail.
    PERFORM pg_temp.settle();
    PERFORM pg_temp.push('pre');
    UPDATE queen.log_partitions SET settled = false, last_write_at = clock_timestamp() + interval '1 minute' WHERE id = v_id;
    FOR i IN 1..5 LOOP PERFORM pg_temp.push('pre'); END LOOP;
    ASSERT (SELECT p.last_offset = 104 FROM queen.log_partitions p WHERE p.id = v_id), 'five pushes left the row alone';
    ASSERT queen._move_log_start(v_id, 9223372036854775807) = 110, 'a start past the head is the head + 1';
    PERFORM queen._reclaim_prefix(v_id, 100);
    ASSERT NOT EXISTS (SELECT FROM queen.log_segments WHERE partition_id = v_id) AND pg_temp.push('pre') = 110, 'no offset is used twice';
    ASSERT queen._move_log_start(pg_temp.partition_id('many', '7'), 0) = 0, 'nothing to do';
END $$;

-- Another isolation level is rejected by name.
-- An occasional push leaves the row settled, through both push cores.
DO $$
BEGIN
    PERFORM queen.push_many_v1('rare', '{1,1,1}', '{a,b,c}');
    PERFORM pg_temp.settle();
    UPDATE queen.log_partitions SET last_stamp = last_stamp - interval '3 s',
        last_write_at = last_write_at - interval '3 s', settled = name <> 'c'
    WHERE queue_id = (SELECT id FROM queen.queues WHERE name = 'rare');
    PERFORM queen.push_v1('rare', '2', 'a'), queen.push_many_v1('rare', '{2,2}', '{b,c}');
    ASSERT (SELECT count(*) FROM queen.partition_head h JOIN queen.queues q ON q.id = h.queue_id
            WHERE q.name = 'rare' AND h.settled AND h.head_offset = 1 AND h.head_cum = 2) = 3, 'settled at the new head';
    PERFORM queen.push_many_v1('rare', '{3,3,3}', '{a,b,c}');
    ASSERT (SELECT count(*) FROM queen.pop_v1('rare', 20, p_max_partitions => 3)) = 9, 'the next push is visible too';
END $$;

ROLLBACK;
BEGIN ISOLATION LEVEL REPEATABLE READ;
DO $$
DECLARE
    v_text text;
BEGIN
    PERFORM queen.log_settle_heads_step_v1();
    ASSERT false, 'rejected above READ COMMITTED';
EXCEPTION WHEN SQLSTATE 'QN400' THEN
    GET STACKED DIAGNOSTICS v_text = MESSAGE_TEXT;
    ASSERT v_text LIKE '%REPEATABLE READ%', 'naming the level';
END $$;
ROLLBACK;

-- Which messages keyed compaction keeps and removes.
BEGIN;
\ir ../lib/compaction.sql

-- A basic example with known output.
DO $$
BEGIN
    PERFORM pg_temp.queue('v');
    PERFORM pg_temp.segment('v', 'a=1 b=x'), pg_temp.segment('v', 'a=2 =event'), pg_temp.segment('v', 'active=keep');
    ASSERT EXISTS (SELECT FROM queen.log_compact_due_v1() d WHERE d.partition_id = pg_temp.partition_id('v')), 'due: keys to index';
    PERFORM queen.log_compact_step_v1(pg_temp.partition_id('v'));
    ASSERT EXISTS (SELECT FROM queen.log_compact_due_v1() d WHERE d.partition_id = pg_temp.partition_id('v')), 'due: keys are indexed but no segment was scanned';
    ASSERT pg_temp.compact('v') = '4 3', 'closed records';
    ASSERT pg_temp.log('v') = '1:b="x" 2:a=2 3:="event" 4:active="keep"', 'got ' || pg_temp.log('v');
    ASSERT pg_temp.compact('v') = '0 0', 'nothing to compact again';
    ASSERT pg_temp.log('v') = '1:b="x" 2:a=2 3:="event" 4:active="keep"';
    ASSERT (SELECT string_agg(concat_ws(' ', s.base_offset, s.end_offset, s.frames, s.offsets), '; ' ORDER BY s.base_offset) FROM queen.log_segments s
            WHERE s.partition_id = pg_temp.partition_id('v')) = '0 1 1 {1}; 2 3 2; 4 4 1', 'ranges are kept, and unchanged segments are not rewritten';
    ASSERT (SELECT array_agg(concat_ws(' ', r.retention_type, r.messages_deleted, r.rows_deleted, r.first_offset, r.last_offset)) FROM queen.retention_history r
            WHERE r.partition_id = pg_temp.partition_id('v')) = ARRAY['compaction 1 0 0 1'], 'everything removed is accounted for';
END $$;

-- Obsolete frames are recorded individually. Rows from an older release lack that detail, so the key index is used.
DO $$
DECLARE
    v_queue text;
BEGIN
    PERFORM pg_temp.queue('bits'), pg_temp.queue('old');
    FOR v_queue IN SELECT unnest('{bits,old}'::text[]) LOOP
        PERFORM pg_temp.segment(v_queue, 'a=1 b=1 a=2 =x'), pg_temp.segment(v_queue, 'b=null c=1'), pg_temp.segment(v_queue, 'd=1'), pg_temp.segment(v_queue, 'd=2');
        PERFORM queen.log_compact_step_v1(pg_temp.partition_id(v_queue));
        ASSERT (SELECT string_agg(concat_ws(' ', d.base_offset, d.obsolete, d.tombstones, d.gone), ', ' ORDER BY d.base_offset) FROM queen.log_dirty d
                WHERE d.partition_id = pg_temp.partition_id(v_queue)) = '0 t f 1100, 4 f t 00, 6 t f 1', v_queue;
        UPDATE queen.log_dirty d SET gone = NULL WHERE d.partition_id = pg_temp.partition_id(v_queue) AND v_queue = 'old';
        ASSERT pg_temp.compact(v_queue) = '7 4' AND pg_temp.log(v_queue) = '2:a=2 3:="x" 4:b=null 5:c=1 7:d=2', v_queue || ': ' || pg_temp.log(v_queue);
        PERFORM pg_temp.segment(v_queue, 'a=3'), pg_temp.segment(v_queue, 'z=1');
        ASSERT pg_temp.compact(v_queue) = '4 3' AND pg_temp.log(v_queue) = '3:="x" 4:b=null 5:c=1 7:d=2 8:a=3 9:z=1', v_queue || ': ' || pg_temp.log(v_queue);
    END LOOP;
END $$;

-- Edge cases: a single segment, a key twice in one push, a tombstone in the newest segment.
DO $$
BEGIN
    PERFORM pg_temp.queue('n', 0);
    PERFORM pg_temp.segment('n', 'a=1 a=2 b=1');
    ASSERT pg_temp.compact('n') = '0 0' AND pg_temp.log('n') = '0:a=1 1:a=2 2:b=1', 'the newest segment is not touched';
    PERFORM pg_temp.segment('n', 'a=null');
    ASSERT pg_temp.compact('n') = '3 1' AND pg_temp.log('n') = '2:b=1 3:a=null', 'got ' || pg_temp.log('n');
    PERFORM pg_temp.segment('n', 'c=1');
    ASSERT pg_temp.compact('n') = '1 0' AND pg_temp.log('n') = '2:b=1 4:c=1', 'without a grace period, a tombstone outside the newest segment is removed';
    ASSERT (SELECT array_agg(k.key ORDER BY k.key) FROM queen.log_keys k WHERE k.partition_id = pg_temp.partition_id('n')) = '{b,c}', 'its key is forgotten';
    PERFORM pg_temp.segment('n', 'a=3');
    ASSERT pg_temp.compact('n') = '1 1' AND pg_temp.log('n') = '2:b=1 4:c=1 5:a=3', 'the key may come back';
END $$;

-- a=1 at time 0, a tombstone at 100, a grace period of 1000: the tombstone is kept at 500 and removed at 2000.
DO $$
DECLARE
    v_seen text;
BEGIN
    PERFORM pg_temp.queue('x');
    PERFORM pg_temp.segment('x', 'a=1 a=null', 400), pg_temp.segment('x', 'z=1');
    ASSERT pg_temp.compact('x') = '2 1' AND pg_temp.log('x') = '1:a=null 2:z=1', 'at 500';
    ASSERT pg_temp.compact('x', 590) = '0 0', 'not yet';
    ASSERT pg_temp.compact('x', 1500) = '1 0' AND pg_temp.log('x') = '2:z=1', 'at 2000: ' || pg_temp.log('x');
    ASSERT (SELECT concat_ws(' ', s.frames, s.bytes, s.payloads, s.offsets, s.end_offset) FROM queen.log_segments s
            WHERE s.partition_id = pg_temp.partition_id('x') AND s.base_offset = 0) = '0 0 {} {} 1', 'an emptied segment is kept';
    ASSERT (SELECT (h.log_start, h.head_offset) = (0, 2) FROM queen.partition_head h WHERE h.id = pg_temp.partition_id('x')), 'start and head';
    PERFORM pg_temp.queue('grace_period');
    PERFORM pg_temp.segment('grace_period', 'a=1 a=null', 1900), pg_temp.segment('grace_period', 'z=1');
    ASSERT pg_temp.compact('grace_period') = '2 0' AND pg_temp.log('grace_period') = '2:z=1', 'in a fresh log';
    -- A tombstone is kept exactly at the limit and removed a microsecond later.
    PERFORM pg_temp.queue('past_limit');
    PERFORM pg_temp.segment('past_limit', 'a=null'), pg_temp.segment('past_limit', 'z=1');
    PERFORM queen.log_compact_step_v1(pg_temp.partition_id('past_limit'));
    FOR v_seen IN
        SELECT pg_temp.log('past_limit') FROM queen.log_segments s
        CROSS JOIN (VALUES (interval '0'), (interval '1 microsecond')) d (more)
        CROSS JOIN LATERAL queen.log_compact_step_v1(s.partition_id, 20000, s.created_at + interval '1000 s' + d.more) c
        WHERE s.partition_id = pg_temp.partition_id('past_limit') AND s.base_offset = 0 ORDER BY d.more
    LOOP
        NULL;
    END LOOP;
    ASSERT pg_temp.log('past_limit') = '1:z=1', 'older than the limit: ' || pg_temp.log('past_limit');
    PERFORM pg_temp.queue('at_limit');
    PERFORM pg_temp.segment('at_limit', 'a=null'), pg_temp.segment('at_limit', 'z=1');
    PERFORM queen.log_compact_step_v1(pg_temp.partition_id('at_limit'));
    PERFORM queen.log_compact_step_v1(pg_temp.partition_id('at_limit'), 20000, (SELECT s.created_at + interval '1000 s' FROM queen.log_segments s WHERE s.partition_id = pg_temp.partition_id('at_limit') AND s.base_offset = 0));
    ASSERT pg_temp.log('at_limit') = '0:a=null 1:z=1', 'at the limit it stays';
    PERFORM pg_temp.queue('revived_key');
    PERFORM pg_temp.segment('revived_key', 'a=1'), pg_temp.segment('revived_key', 'a=null'), pg_temp.segment('revived_key', 'a=2'), pg_temp.segment('revived_key', 'z=1');
    ASSERT pg_temp.compact('revived_key') = '3 1' AND pg_temp.log('revived_key') = '2:a=2 3:z=1';
END $$;

-- Only a JSON null with a key is a tombstone. In a plain queue null is an ordinary payload.
DO $$
BEGIN
    PERFORM pg_temp.queue('t', 0), pg_temp.queue('plain', 0, 0, 'delete');
    PERFORM queen.push_many_v1(q, ARRAY['null', ' null ', '{}', '""', '"null"', '[]', 'null', '0', 'false']::json[], ARRAY['p'], NULL,
        ARRAY['a', 'b', 'c', 'd', 'e', 'f', NULL, 'g', 'h']) FROM unnest(ARRAY['t', 'plain']) q;
    PERFORM pg_temp.segment(q, 'z=1') FROM unnest(ARRAY['t', 'plain']) q;
    ASSERT pg_temp.compact('t') = '9 7' AND pg_temp.log('t') = '2:c={} 3:d="" 4:e="null" 5:f=[] 6:=null 7:g=0 8:h=false 9:z=1', pg_temp.log('t');
    ASSERT pg_temp.compact('plain') = '0 0' AND pg_temp.log('plain') = '0:a=null 1:b= null  2:c={} 3:d="" 4:e="null" 5:f=[] 6:=null 7:g=0 8:h=false 9:z=1', pg_temp.log('plain');
    ASSERT NOT EXISTS (SELECT FROM queen.log_compaction c WHERE c.partition_id = pg_temp.partition_id('plain')), 'a plain queue is left alone';
END $$;

-- minCompactionLagSeconds: what is younger is not touched, and an obsolete frame waits until it is old enough.
DO $$
BEGIN
    PERFORM pg_temp.queue('lag', 0, 100);
    PERFORM pg_temp.segment('lag', 'a=1', 150), pg_temp.segment('lag', 'a=2', 50), pg_temp.segment('lag', 'a=null', 20), pg_temp.segment('lag', 'z=1');
    ASSERT pg_temp.compact('lag') = '1 0' AND pg_temp.log('lag') = '1:a=2 2:a=null 3:z=1', pg_temp.log('lag');
    ASSERT NOT EXISTS (SELECT FROM queen.log_compact_due_v1() d WHERE d.partition_id = pg_temp.partition_id('lag')), 'not due';
    ASSERT EXISTS (SELECT FROM queen.log_compact_due_v1(p_now => clock_timestamp() + interval '51 s') d WHERE d.partition_id = pg_temp.partition_id('lag')), 'due';
    ASSERT pg_temp.compact('lag', 51) = '1 0' AND pg_temp.log('lag') = '2:a=null 3:z=1', pg_temp.log('lag');
    ASSERT pg_temp.compact('lag', 81) = '1 0' AND pg_temp.log('lag') = '3:z=1', 'the tombstone waits for the lag too';
    -- An extreme stored value raises nothing.
    UPDATE queen.queues SET min_compaction_lag_seconds = 2147483647, delete_retention_seconds = -2147483648 WHERE name = 'lag';
    PERFORM pg_temp.segment('lag', 'z=2');
    ASSERT pg_temp.compact('lag') = '0 0', 'a lag of 68 years';
    UPDATE queen.queues SET min_compaction_lag_seconds = -5, delete_retention_seconds = 2147483647 WHERE name = 'lag';
    ASSERT EXISTS (SELECT FROM queen.log_compact_due_v1() d WHERE d.partition_id = pg_temp.partition_id('lag')), 'due: the options changed';
    ASSERT pg_temp.compact('lag') = '1 0' AND pg_temp.log('lag') = '4:z=2', pg_temp.log('lag');
END $$;

-- With more keys than fit in a step, each step makes progress and only the newest value of each key remains.
DO $$
DECLARE
    r queen.compact_row;
    v_steps integer := 0;
    v_upto text := '';
    v_now text;
    v_read bigint := 0;
BEGIN
    PERFORM pg_temp.queue('many_keys', 0);
    FOR v_round IN 1..2
    LOOP
        FOR v_call IN 0..2
        LOOP
            PERFORM queen.push_many_v1('many_keys', array_agg(to_json(v_round)), '{p}', NULL, array_agg('key ' || v_call * 300 + k)) FROM generate_series(1, 300) k;
        END LOOP;
    END LOOP;
    PERFORM pg_temp.segment('many_keys', 'z=1');
    LOOP
        SELECT * INTO r FROM queen.log_compact_step_v1(pg_temp.partition_id('many_keys'), 10);
        EXIT WHEN r.done AND r.worked = 0;
        v_steps := v_steps + 1;
        v_read := v_read + r.frames_read;
        v_now := (SELECT concat_ws(' ', c.keyed_to, c.compacted_to, c.key_steps) FROM queen.log_compaction c WHERE c.partition_id = pg_temp.partition_id('many_keys'));
        ASSERT v_now <> v_upto AND v_steps < 50, format('step %s is at %s', v_steps, v_now);
        v_upto := v_now;
    END LOOP;
    ASSERT v_read BETWEEN 1800 AND 1801, format('each is read once: %s', v_read);
    ASSERT (SELECT sum(s.frames) = 901 AND count(*) FILTER (WHERE s.frames = 0) = 3 FROM queen.log_segments s WHERE s.partition_id = pg_temp.partition_id('many_keys')), 'the newest of each key';
    ASSERT (SELECT count(*) = 901 FROM queen.log_keys k WHERE k.partition_id = pg_temp.partition_id('many_keys')), 'keys';
END $$;

-- A reader between two small steps never sees a deleted value as the latest. Each step makes progress.
DO $$
DECLARE
    r queen.compact_row;
    v_last text;
    v_steps integer := 0;
BEGIN
    PERFORM pg_temp.queue('deleted_key', 0);
    PERFORM pg_temp.segment('deleted_key', 'a=1 b=1'), pg_temp.segment('deleted_key', 'c=1'), pg_temp.segment('deleted_key', 'a=null'), pg_temp.segment('deleted_key', 'b=2'), pg_temp.segment('deleted_key', 'z=1');
    LOOP
        SELECT * INTO r FROM queen.log_compact_step_v1(pg_temp.partition_id('deleted_key'), 1);
        v_steps := v_steps + 1;
        PERFORM pg_temp.sound('deleted_key');
        v_last := (SELECT m.payload::text FROM queen.read_v1('deleted_key', 'p', 0, 100) m WHERE m.key = 'a' ORDER BY m."offset" DESC LIMIT 1);
        ASSERT coalesce(v_last, 'null') = 'null', 'the deleted value came back: ' || pg_temp.log('deleted_key');
        EXIT WHEN r.done OR v_steps > 30;
    END LOOP;
    ASSERT pg_temp.log('deleted_key') = '2:c=1 4:b=2 5:z=1' AND v_steps BETWEEN 5 AND 12, pg_temp.log('deleted_key') || ' after ' || v_steps;
END $$;

-- All columns of a frame stay together; ids, timestamps and running sums never change.
DO $$
DECLARE
    v_before text;
    v_after text;
BEGIN
    PERFORM pg_temp.queue('cols');
    PERFORM queen.log_push_v1(ARRAY['cols'], '{p}', '{4}', '{"{\"n\":0}",1,2,3}', ARRAY['t0', NULL, 't2', NULL], ARRAY['a', 'a', NULL, 'b'],
        p_trace_ids => ARRAY['00000000-0000-7000-8000-000000000001', NULL, '00000000-0000-7000-8000-000000000003', NULL]);
    PERFORM pg_temp.segment('cols', 'b=9');
    v_before := (SELECT string_agg(concat_ws(',', m.id, m."offset", m.transaction_id, m.key, m.payload, m.created_at), ' ' ORDER BY m."offset")
                 FROM queen.read_v1('cols', 'p', 0) m WHERE m."offset" NOT IN (0, 3));
    ASSERT pg_temp.compact('cols') = '4 2', 'two of four are removed';
    v_after := (SELECT string_agg(concat_ws(',', m.id, m."offset", m.transaction_id, m.key, m.payload, m.created_at), ' ' ORDER BY m."offset") FROM queen.read_v1('cols', 'p', 0) m);
    ASSERT v_after = v_before, v_after || ' is not ' || v_before;
    ASSERT (SELECT concat_ws(' ', s.transaction_ids::text, s.keys::text, s.trace_ids::text, s.offsets, s.orig_bytes > s.bytes) FROM queen.log_segments s
            WHERE s.partition_id = pg_temp.partition_id('cols') AND s.base_offset = 0) = '{NULL,t2} {a,NULL} {NULL,00000000-0000-7000-8000-000000000003} {1,2} t', 'columns';
END $$;

-- The latest value of a key: before indexing, after indexing, after a rewrite, with tombstones and below the log start.
DO $$
DECLARE
    v_stage integer;
BEGIN
    PERFORM pg_temp.queue('latest');
    ASSERT NOT EXISTS (SELECT FROM queen.get_latest_v1('latest', 'a', 'p')), 'no partition';
    PERFORM pg_temp.segment('latest', 'a=1 b=1 a=2 =x'), pg_temp.segment('latest', 'b=null c=1 c=2'), pg_temp.segment('latest', 'd=1');
    FOR v_stage IN 0 .. 3 LOOP
        ASSERT (SELECT concat_ws(' ', l.key, l.payload, l."offset", l.partition, l.id::text = l.transaction_id) FROM queen.get_latest_v1('latest', 'a', 'p') l) = 'a 2 2 p t', 'stage ' || v_stage;
        ASSERT NOT EXISTS (SELECT FROM queen.get_latest_v1('latest', 'b', 'p')), 'deleted, stage ' || v_stage;
        ASSERT (SELECT concat_ws(' ', l.payload, l."offset", l.id = m.id, l.created_at = m.created_at) FROM queen.get_latest_v1('latest', 'c', 'p') l
                JOIN queen.read_v1('latest', 'p', 0) m ON m."offset" = 6) = '2 6 t t', 'stage ' || v_stage;
        ASSERT NOT EXISTS (SELECT FROM queen.get_latest_v1('latest', 'z', 'p')) AND NOT EXISTS (SELECT FROM queen.get_latest_v1('latest', 'a')), 'another key, another partition';
        PERFORM queen.log_compact_step_v1(pg_temp.partition_id('latest'), 4);
    END LOOP;
    ASSERT pg_temp.log('latest') LIKE '2:a=2 3:="x"%', 'rewritten';
    PERFORM pg_temp.compact('latest');
    ASSERT pg_temp.log('latest') = '2:a=2 3:="x" 4:b=null 6:c=2 7:d=1', pg_temp.log('latest');
    PERFORM pg_temp.segment('latest', 'a=3 a=4');
    ASSERT (SELECT l.payload::text || l."offset" FROM queen.get_latest_v1('latest', 'a', 'p') l) = '49', 'newer than the key index';
    PERFORM queen._move_log_start(pg_temp.partition_id('latest'), 7);
    ASSERT NOT EXISTS (SELECT FROM queen.get_latest_v1('latest', 'c', 'p')), 'deleted by retention';
    ASSERT (SELECT l.payload::text FROM queen.get_latest_v1('latest', 'd', 'p') l) = '1', 'not this one';
END $$;
-- A partition gets its turn beside a backlog, even if compaction keeps replacing its unread message with a newer one.
DO $$
DECLARE
    v_served text[];
BEGIN
    PERFORM pg_temp.queue('turns');
    PERFORM queen.push_many_v1('turns', array_fill('1'::json, '{20}'), '{backlog}');
    PERFORM pg_temp.segment('turns', 'other=1');
    ASSERT (SELECT count(*) FROM queen.pop_v1('turns', 1, 'g', 'p', p_auto_ack => true)) = 1;
    FOR i IN 1..4 LOOP
        PERFORM pg_temp.segment('turns', 'changing=' || i);
        PERFORM pg_temp.compact('turns');
        v_served := v_served || ARRAY(SELECT m.partition FROM queen.pop_v1('turns', 1, 'g', p_auto_ack => true) m);
    END LOOP;
    ASSERT 'p' = ANY (v_served), format('two partitions are served within four pops: %s', v_served);
END $$;

-- In a conflating group, a job keeps its output and progress even if the message that has replaced it is removed first.
DO $$
DECLARE
    q text := 'replaced';
    v_job text;
    r record;
BEGIN
    PERFORM pg_temp.queue(q), pg_temp.segment(q, 'a=0 b=1 c=2 d=3');
    v_job := (SELECT queen.reference_v1(q, 'p', m.transaction_id, 1) FROM queen.read_v1(q, 'p', 1, 1) m);
    SELECT * INTO r FROM queen.pop_v1(q, 1, 'g', p_conflation => true, p_subscription_mode => 'all');
    PERFORM queen.set_output_v1(r.partition_id, 3, r.lease_id, '7', 'g'), queen.set_progress_v1(r.partition_id, 3, r.lease_id, '100', 'g');
    PERFORM queen.ack_lease_v1(r.lease_id, 'g');
    FOR r IN VALUES ('a=4'), ('d=5'), ('c=6') LOOP
        PERFORM pg_temp.segment(q, r.column1), pg_temp.segment(q, '=event'), pg_temp.compact(q);
        ASSERT (SELECT concat_ws(' ', j.state, j.output, j.progress) FROM queen.get_job_v2(v_job, 'g') j) = 'completed 7 100', pg_temp.log(q);
    END LOOP;
    ASSERT pg_temp.log(q) LIKE '1:b=1 4:%', pg_temp.log(q);
    PERFORM pg_temp.segment(q, 'b=7'), pg_temp.segment(q, '=event'), pg_temp.compact(q);
    ASSERT NOT EXISTS (SELECT FROM queen.kv k WHERE k.namespace = 'regent.jobs'), 'they are deleted with the last of the jobs';
END $$;

-- Completes the newest message in the conflating group g, with its offset as the output.
CREATE FUNCTION pg_temp.run_newest(p_queue text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    r record;
BEGIN
    SELECT * INTO r FROM queen.pop_v1(p_queue, 1, 'g', p_conflation => true, p_subscription_mode => 'all');
    PERFORM queen.set_output_v1(r.partition_id, r."offset", r.lease_id, to_json(r."offset"), 'g');
    PERFORM queen.ack_lease_v1(r.lease_id, 'g');
END $$;
-- Pushes frames, compacts, and returns the outputs that are left.
CREATE FUNCTION pg_temp.outputs_after(p_queue text, p_frames text) RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.segment(p_queue, p_frames), pg_temp.segment(p_queue, '=event'), pg_temp.compact(p_queue);
    SELECT string_agg(k.value ->> 'output', ' ' ORDER BY k.key) FROM queen.kv k WHERE strpos(k.key, pg_temp.partition_id(p_queue)::text) > 0
$$;
DO $$
DECLARE
    q text := 'two runs';
BEGIN
    PERFORM pg_temp.queue(q), pg_temp.segment(q, 'a=0 b=1'), pg_temp.run_newest(q);
    PERFORM pg_temp.segment(q, 'c=2'), pg_temp.segment(q, 'd=3'), pg_temp.run_newest(q);
    ASSERT pg_temp.outputs_after(q, 'd=4') = '1 3';
    ASSERT pg_temp.outputs_after(q, 'b=5 c=6') = '1', 'a gap begins in a run that stays, and ends in one that goes';

    q := 'last stays';
    PERFORM pg_temp.queue(q), pg_temp.segment(q, 'a=0 b=1'), pg_temp.run_newest(q);
    ASSERT pg_temp.outputs_after(q, 'a=2') = '1', 'the job that ran keeps its output without those that it has replaced';

    q := 'run again';
    PERFORM pg_temp.queue(q), pg_temp.segment(q, 'a=0 b=1 c=2'), pg_temp.run_newest(q);
    PERFORM queen.seek_consumer_group_v1(q, 'g', p_partition => 'p', p_offset => 2), pg_temp.run_newest(q);
    ASSERT pg_temp.outputs_after(q, 'a=3 b=4') = '2', 'after a seek, the output is no longer shared';
END $$;

ROLLBACK;

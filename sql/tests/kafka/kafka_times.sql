-- A lookup by time reads as much in a long partition as in a short one.
BEGIN;
-- Segments of 100 records. Record n has the time 1000 * n, or 5000 less if n is odd.
CREATE FUNCTION pg_temp.fill(p_topic text, p_segments integer, p_produce boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_headers text[];
BEGIN
    PERFORM queen.configure_queue_v1(p_topic, '{"numberedPartitions": 1}');
    FOR i IN 0..p_segments - 1 LOOP
        v_headers := ARRAY(
            SELECT format('{"regent-timestamp":"%s"}', 1000 * n - n % 2 * 5000) FROM generate_series(100 * i, 100 * i + 99) n);
        -- An earlier server does not pass the times of its batches.
        PERFORM queen.log_produce_v1(ARRAY[p_topic], '{0}', '{100}', '{1}', '{-1}', '{-1}', '{-1}', '{false}',
            array_fill('1'::text, '{100}'), NULL, v_headers, NULL,
            p_max_times => CASE WHEN p_produce THEN ARRAY[1000 * (100 * i + 98)::bigint] END);
    END LOOP;
    WHILE NOT (SELECT s.done FROM queen.log_index_times_step_v1(7) s) LOOP
    END LOOP;
END $$;
CREATE FUNCTION pg_temp.rows_read() RETURNS bigint LANGUAGE sql AS $$
    SELECT sum(pg_stat_get_xact_tuples_returned(c.oid)) FROM pg_class c WHERE c.relname ~ '^log_(segments|times)'
$$;
CREATE FUNCTION pg_temp.look_up(p_topic text, p_ms bigint, p_offset bigint) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_before bigint := pg_temp.rows_read();
    v_found bigint := (SELECT o."offset" FROM queen.log_list_topic_offsets_v1(ARRAY[p_topic], '{0}', ARRAY[p_ms]) o);
BEGIN
    ASSERT v_found = p_offset, format('%s at %s: %s', p_topic, p_ms, v_found);
    ASSERT pg_temp.rows_read() - v_before < 25, format('%s at %s read %s rows', p_topic, p_ms, pg_temp.rows_read() - v_before);
END $$;

SELECT pg_temp.fill('current', 405, true), pg_temp.fill('earlier', 405, false);
SELECT pg_temp.look_up(t, c.ms, c.at)
FROM unnest('{current,earlier}'::text[]) t,
    (VALUES (0, 0), (20001000, 20002), (39997500, 39998), (40400000, 40400), (40499000, -1), (-3, 40498)) c (ms, at);

-- Nor does it read the segments that compaction has emptied.
SELECT queen.configure_queue_v1('compacted', '{"numberedPartitions": 1, "cleanupPolicy": "compact"}');
SELECT count(*) FROM generate_series(1, 61) i, queen.push_many_v2('compacted', array_fill(to_json(i), '{100}'), p_keys => array_fill('k'::text, '{100}'));
SELECT queen.log_index_times_step_v1();
SELECT count(*) FROM generate_series(1, 3) i, queen.log_compact_due_v1(i) d, queen.log_compact_step_v1(d.partition_id);
SELECT pg_temp.look_up('compacted', 0, 6000);
ROLLBACK;

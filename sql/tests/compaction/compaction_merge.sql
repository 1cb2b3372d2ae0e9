-- Empty segments are merged, and readers notice nothing.
BEGIN;

CREATE FUNCTION pg_temp.segments() RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(format('%s-%s', s.base_offset, s.end_offset), ' ' ORDER BY s.base_offset)
    FROM queen.log_segments s JOIN queen.log_partitions p ON p.id = s.partition_id WHERE s.base_offset >= p.log_start
$$;
CREATE FUNCTION pg_temp.push(p_key text, p_count integer) RETURNS void LANGUAGE sql AS $$
    SELECT FROM queen.push_many_v1('t', array_fill('1'::json, ARRAY[p_count]), '{Default-0}', NULL, array_fill(p_key, ARRAY[p_count]))
$$;
CREATE FUNCTION pg_temp.compact() RETURNS void LANGUAGE sql AS $$
    SELECT FROM queen.log_partitions p, generate_series(1, 8) i, queen.log_compact_step_v1(p.id, 20000 + i)
$$;

DO $$
DECLARE
    v_id uuid;
    v_got text;
BEGIN
    PERFORM queen.configure_queue_v1('t', '{"cleanupPolicy": "compact,delete", "numberedPartitions": 1}');
    PERFORM pg_temp.push('old', 1), pg_temp.push('hot', 3000), pg_temp.push('middle', 1), pg_temp.push('hot', 2000), pg_temp.push('hot', 1);
    v_id := (SELECT id FROM queen.log_partitions);
    PERFORM queen.pop_v1('t', 2500, 'g', p_auto_ack => true);
    PERFORM pg_temp.compact();
    ASSERT (SELECT count(*) = 8 FROM queen.log_segments), 'duplicates are confirmed against the segments of their window';

    PERFORM queen.log_purge_hashes_step_v1(v_id, 'infinity');
    PERFORM queen.log_index_times_step_v1(), pg_temp.compact();
    ASSERT pg_temp.segments() = '0-0 1-3000 3001-3001 3002-5001 5002-5002', pg_temp.segments();
    ASSERT (SELECT count(*) <= 3 FROM queen.log_times), 'the time index has no rows for empty segments';
    v_got := queen.log_queue_depth_v1('t', 'g') ->> 'pending';
    ASSERT v_got = '2', 'pending from within a merged segment: ' || v_got;

    PERFORM pg_temp.push('middle', 1), pg_temp.compact();
    ASSERT pg_temp.segments() = '0-0 1-5001 5002-5002 5003-5003', 'an old segment that has become empty: ' || pg_temp.segments();
    v_got := (SELECT string_agg(m."offset"::text, ' ') FROM queen.pop_v1('t', 10, 'g', p_auto_ack => true) m);
    ASSERT v_got = '5002 5003', v_got;

    ASSERT queen._move_log_start(v_id, 4000) = 1, 'the log does not start within a segment';
    ASSERT (SELECT d."offset" = 2500 FROM queen.log_delete_records_v1('t', 0, 2500) d);
    ASSERT pg_temp.segments() = '2500-5001 5002-5002 5003-5003', pg_temp.segments();
    ASSERT NOT EXISTS (SELECT FROM queen.verify_v1()), (SELECT min(v::text) FROM queen.verify_v1() v);
END $$;

ROLLBACK;

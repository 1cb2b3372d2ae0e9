-- Stream state: partial acks, partition cleanup, idle expiry and size reports.
BEGIN;

\ir ../lib/ack.sql
CREATE FUNCTION pg_temp.query(p_name text) RETURNS uuid LANGUAGE sql AS $$
    SELECT query_id FROM queen.register_stream_query_v1(p_name, 'q', 'v1')
$$;
-- Acknowledges p_count messages and keeps the lease. Returns the reported count and the cursor.
CREATE FUNCTION pg_temp.advance(p_queue text, p_lease text, p_count integer) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_result json := queen.log_stream_cycle_v1(pg_temp.query('s'), pg_temp.partition_id(p_queue),
        p_consumer_group => 'g', p_lease_id => p_lease, p_release_lease => false, p_ack_count => p_count);
BEGIN
    RETURN (v_result #>> '{ack_result,count}') || ' to ' || split_part(pg_temp.row(p_queue), ' ', 1);
END $$;

-- A partial ack counts delivered messages, not offsets.
DO $$
DECLARE
    v_lease text;
BEGIN
    PERFORM pg_temp.push('trimmed', 10);
    PERFORM pg_temp.ack('trimmed', pg_temp.lease('trimmed', 1), '0c');
    PERFORM queen._move_log_start(pg_temp.partition_id('trimmed'), 4);
    v_lease := pg_temp.lease('trimmed', 4);
    ASSERT pg_temp.advance('trimmed', v_lease, 0) = '0 to 0';
    ASSERT pg_temp.advance('trimmed', v_lease, 2) = '2 to 5';
    ASSERT pg_temp.advance('trimmed', v_lease, 99) = '2 to 7', 'the count stops at the end of the batch';

    PERFORM queen.configure_queue_v1('compacted', '{"cleanupPolicy": "compact"}');
    PERFORM queen.push_many_v1('compacted', '{0,1,2,3,4}', '{p}', p_keys => '{a,b,b,b,c}');
    PERFORM queen.push_v1('compacted', '5', 'p', p_key => 'd');
    PERFORM queen.log_compact_step_v1(pg_temp.partition_id('compacted'), p_now => now() + interval '9 days')
    FROM generate_series(1, 4);
    ASSERT pg_temp.advance('compacted', pg_temp.lease('compacted', 9), 2) = '2 to 3';
END $$;

-- State keeps an empty partition until it expires.
DO $$
DECLARE
    v_query uuid := pg_temp.query('idle');
    v_later timestamptz := now() + interval '60 days';
    v_partition uuid;
BEGIN
    INSERT INTO queen.log_partitions (queue_id, name) VALUES (queen._ensure_queue('empty', queen._tenant(NULL)), 'p')
    RETURNING id INTO v_partition;
    PERFORM queen.put_stream_state_v1(v_query, v_partition, k, '1') FROM unnest('{a,b,c}'::text[]) k;
    UPDATE queen_streams.state SET updated_at = now() - interval '40 days', indexed_at = now() - interval '40 days';
    PERFORM queen.put_stream_state_v1(v_query, v_partition, 'b', '2');
    ASSERT (SELECT worked = 0 FROM queen.log_expire_stream_state_step_v1(9, v_later)), 'expiry is off by default';
    ASSERT (SELECT worked = 0 FROM queen.log_cleanup_partitions_step_v1(p_now => v_later));

    ASSERT (queen.get_postgres_stats_v1() ->> 'streamStateBytes')::bigint > 0;
    ASSERT queen.get_postgres_stats_v1() ->> 'autovacuumStatus' LIKE '%"queen_streams.state"%';
    ASSERT (SELECT finding LIKE '%3 keys (12 bytes)%' FROM queen.doctor_v1() WHERE check_name = 'streams');
    EXECUTE (SELECT d.fix FROM queen.doctor_v1() d (check_name, severity, object, finding, fix)
        WHERE d.check_name = 'streams');
    PERFORM pg_temp.query('idle'); -- registering again keeps the expiry

    ASSERT (SELECT worked = 2 AND NOT done FROM queen.log_expire_stream_state_step_v1(2));
    ASSERT (SELECT worked = 1 AND done FROM queen.log_expire_stream_state_step_v1(2));
    ASSERT ARRAY(SELECT key FROM queen.get_stream_state_v1(v_query, v_partition)) = '{b}', 'a rewritten key stays';
    PERFORM queen.log_expire_stream_state_step_v1(9, v_later);
    ASSERT (SELECT worked = 1 FROM queen.log_cleanup_partitions_step_v1(p_now => v_later));
END $$;

-- Deleting a queue deletes the state of its partitions, also in small steps.
DO $$
BEGIN
    PERFORM queen.put_stream_state_v1(pg_temp.query('s'), pg_temp.partition_id(q), i::text, '1')
    FROM generate_series(1, 20) i, unnest('{trimmed,compacted}'::text[]) q;
    PERFORM queen.delete_queue_v1('trimmed');
    PERFORM queen.log_reclaim_step_v1(7) FROM generate_series(1, 20);
    ASSERT pg_temp.partition_id('trimmed') IS NULL;
    ASSERT (SELECT state_keys = 20 FROM queen.list_stream_queries_v1() WHERE name = 's');
END $$;

-- A transaction that is a cycle can require a key to be as it was read.
DO $$
DECLARE
    v_query uuid := pg_temp.query('s');
    v_partition uuid := pg_temp.partition_id('compacted');
    v_read timestamptz;
    v_stale timestamptz;
BEGIN
    PERFORM queen.put_stream_state_v1(v_query, v_partition, 'w', '1', '-infinity');
    v_read := (SELECT updated_at FROM queen.get_stream_state_v1(v_query, v_partition, '{w}'));
    PERFORM queen.put_stream_state_v1(v_query, v_partition, 'w', '2', v_read);
    FOREACH v_stale IN ARRAY ARRAY[v_read, '-infinity'] LOOP
        BEGIN
            PERFORM queen.put_stream_state_v1(v_query, v_partition, 'w', NULL, v_stale);
            RAISE 'a stale write was applied';
        EXCEPTION WHEN SQLSTATE 'QN409' THEN
            ASSERT (SELECT value::text = '2' FROM queen.get_stream_state_v1(v_query, v_partition, '{w}'));
        END;
    END LOOP;
END $$;

-- A page of partitions reads neither the state of other queries nor that of later pages.
DO $$
DECLARE
    v_before bigint;
BEGIN
    PERFORM queen.push_many_v1('wide', array_agg('1'::json), array_agg(n::text)) FROM generate_series(1, 500) n;
    INSERT INTO queen_streams.state (query_id, partition_id, key, value)
    SELECT q, p.id, 'k', '1' FROM pg_temp.query('wide') q, queen.log_partitions p;
    ANALYZE queen_streams.state;
    v_before := (SELECT idx_tup_fetch + seq_tup_read FROM pg_stat_xact_user_tables WHERE relname = 'state');
    ASSERT (SELECT count(*) = 5 FROM queen.list_stream_partitions_v1('wide', p_limit => 5));
    ASSERT (SELECT array_agg(state_keys) = '{21}' FROM queen.list_stream_partitions_v1('s'));
    ASSERT (SELECT idx_tup_fetch + seq_tup_read - v_before BETWEEN 26 AND 40
        FROM pg_stat_xact_user_tables WHERE relname = 'state');
END $$;

ROLLBACK;

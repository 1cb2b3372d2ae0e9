-- The counts of a large queue do not read its finished partitions again.
BEGIN;

CREATE FUNCTION pg_temp.partitions_read() RETURNS bigint LANGUAGE sql AS $$
    SELECT seq_tup_read + (
        SELECT sum(pg_stat_get_xact_tuples_returned(i.indexrelid)) FROM pg_index i WHERE i.indrelid = t.relid)
    FROM pg_stat_xact_user_tables t WHERE t.relid = 'queen.log_partitions'::regclass
$$;

DO $$
DECLARE
    v_call text;
    v_read bigint;
BEGIN
    PERFORM queen.configure_queue_v1('q', '{"namespace": "n"}'), queen.pop_v1('q', 1, 'g', p_subscription_mode => 'all');
    INSERT INTO queen.log_partitions (id, queue_id, name, last_write_at)
    SELECT lpad(i::text, 32, '0')::uuid, q.id, 'p' || i, now() - interval '1 day' FROM queen.queues q, generate_series(1, 12000) i;
    DELETE FROM queen.queue_changes;
    ANALYZE queen.log_partitions;
    PERFORM queen.log_refresh_all_stats_v1(), queen.log_refresh_all_stats_v1(), queen.log_refresh_retained_bytes_v1(true);
    PERFORM queen.push_v1('q', '1', 'p7');
    FOREACH v_call IN ARRAY ARRAY['list_consumer_groups_v1()', 'queue_status', 'group_status', 'list_queues_v1()',
        'list_namespaces_v1()', 'list_lagging_partitions_v1(0)', 'get_consumer_group_v1(''other'')', 'get_status_v1()',
        'list_partitions_v1(''q'')', '_doctor_leases(NULL)', '_doctor_deliveries(NULL)',
        'get_workload_v1()', 'list_lag_v1()', 'list_partitions_v1(''q'', p_sort => ''age'')',
        'list_limited_partitions_v1(''q'', ''g'')', 'retention_status', 'count_jobs_v1(''q'', ''g'')',
        'log_refresh_all_stats_v1(p_due_only => true)',
        'log_refresh_retained_bytes_v1(true)']
    LOOP
        v_read := pg_temp.partitions_read();
        EXECUTE 'SELECT * FROM queen.' || v_call;
        v_read := pg_temp.partitions_read() - v_read;
        ASSERT v_read < 6000, format('%s read %s partitions', v_call, v_read);
    END LOOP;
    ASSERT (SELECT (child_count, total_messages, pending_messages, segment_count) = (12000, 1, 1, 1) FROM queen.stats
        WHERE stat_type = 'queue');
    ASSERT queen.list_partitions_v1('q', p_sort => 'pending') #>> '{partitions,0,name}' = 'p7';

    UPDATE queen.counted_ranges SET finished = false;
    v_read := pg_temp.partitions_read();
    ASSERT queen.get_consumer_group_v1('other')::text = '{}';
    ASSERT pg_temp.partitions_read() = v_read, 'a group does not read the backlog of a queue that it has never used';
    PERFORM queen.pop_v1('q', 1, 'other', p_partition => 'p7', p_subscription_mode => 'all');
    ASSERT queen.get_consumer_group_v1('other') #>> '{q,partitions,0,partition}' = 'p7';
    PERFORM queen.delete_consumer_group_v1('other');
    DELETE FROM queen.queue_changes;

    -- A recount of all finished partitions is spread over several refreshes. The sizes stand for a much larger queue.
    FOREACH v_call IN ARRAY ARRAY['once', 'before each refresh'] LOOP
        UPDATE queen.counted_ranges SET size = 100000, finished = false;
        UPDATE queen.stats SET counted_at = clock_timestamp(), child_count = 11999 WHERE stat_type = 'queue';
        FOR i IN 1..6 LOOP
            UPDATE queen.counted_ranges SET finished = false, size = least(size, 1000) WHERE v_call <> 'once' AND size < 100000;
            UPDATE queen.counted_ranges SET size = 1000 WHERE received_by IS NULL OR i = 6; -- ends the wait for the budget
            v_read := pg_temp.partitions_read();
            PERFORM queen.log_refresh_all_stats_v1(p_due_only => true);
            v_read := pg_temp.partitions_read() - v_read;
            ASSERT v_read < 13000 OR i = 6 AND v_call <> 'once', format('refresh %s read %s partitions', i, v_read);
            ASSERT (SELECT child_count = CASE WHEN i = 6 THEN 12000 ELSE 11999 END FROM queen.stats WHERE stat_type = 'queue'),
                format('refresh %s, changed %s', i, v_call);
        END LOOP;
    END LOOP;
    DELETE FROM queen.counted_ranges WHERE first_id > lpad('0', 32, '0')::uuid;
    PERFORM queen._refresh_range(r, 'ffffffff-ffff-ffff-ffff-ffffffffffff', clock_timestamp(), 3000) FROM queen.counted_ranges r;
    ASSERT (SELECT (count(*), count(counts)) = (4, 3) FROM queen.counted_ranges), 'a first range is divided in steps';
    PERFORM queen.log_refresh_all_stats_v1(p_due_only => true);
    ASSERT (SELECT child_count FROM queen.stats WHERE stat_type = 'queue') = 12000;

    DELETE FROM queen.log_partitions WHERE id > lpad('9000', 32, '0')::uuid;
    FOR i IN 1..12 LOOP
        UPDATE queen.stats SET counted_at = counted_at - interval '1 hour'; -- an unchanged queue is rarely due
        PERFORM queen.log_refresh_all_stats_v1(p_due_only => true);
    END LOOP;
    ASSERT (SELECT child_count FROM queen.stats WHERE stat_type = 'queue') = 9000, 'the rotation corrects a manual edit';
    ASSERT (SELECT count(*) FROM queen.counted_ranges) = 9, 'empty ranges are deleted';
    PERFORM queen.delete_queue_v1('q'), queen.log_refresh_all_stats_v1(p_due_only => true);
    ASSERT NOT EXISTS (SELECT FROM queen.counted_ranges), 'and so are those of a deleted queue';
END $$;

ROLLBACK;

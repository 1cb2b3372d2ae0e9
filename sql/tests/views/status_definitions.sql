-- The edges of the definitions of states, sizes and holds.
BEGIN;

-- A group is lagging once its lag exceeds five minutes, and stuck takes precedence.
DO $$
DECLARE
    r_group queen.group_stats;
BEGIN
    r_group.lag := 1;
    r_group.stuck_partitions := 0;
    r_group.oldest_pending_at := '2020-01-01 10:00:00Z';
    ASSERT (SELECT state FROM queen._group_state(r_group, '2020-01-01 10:05:00.9Z')) = 'behind';
    ASSERT (SELECT state FROM queen._group_state(r_group, '2020-01-01 10:05:01Z')) = 'lagging';
    r_group.stuck_partitions := 1;
    ASSERT (SELECT state FROM queen._group_state(r_group, '2020-01-01 10:05:01Z')) = 'stuck';
END $$;

-- A message is pending for the queue while any named group needs it, even if another has dead-lettered it.
DO $$
DECLARE
    v_states CONSTANT text := 'SELECT array_agg(state ORDER BY "offset") FROM queen.list_messages_v1(''two'', p_group => $1)';
    v_found text[];
BEGIN
    PERFORM queen.push_many_v1('two', '{1,2,3}');
    PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'a', 'dlq') FROM queen.pop_v1('two', 1, 'a') m;
    PERFORM queen.pop_v1('two', 1, 'a');
    PERFORM queen.seek_consumer_group_v1('two', 'b', p_partition => 'Default', p_offset => 0);
    EXECUTE v_states INTO v_found USING NULL::text;
    ASSERT v_found = '{pending,processing,pending}', v_found::text;
    EXECUTE v_states INTO v_found USING 'a';
    ASSERT v_found = '{dead_letter,processing,pending}', v_found::text;
    PERFORM queen.pop_v1('two', 1, 'b', p_auto_ack => true);
    EXECUTE v_states INTO v_found USING NULL::text;
    ASSERT v_found = '{dead_letter,processing,pending}', v_found::text;
    EXECUTE v_states INTO v_found USING 'b';
    ASSERT v_found = '{completed,pending,pending}', v_found::text;
    ASSERT NOT EXISTS (SELECT FROM queen.list_messages_v1('two', p_group => 'b', p_state => 'dead_letter'));
    ASSERT (SELECT count(*) FROM queen.list_messages_v1('two', p_status => 'pending', p_state => 'processing')) = 1;
END $$;

-- A partition that a subscribed group has not started is pending in every order, beside one that it has finished.
DO $$
BEGIN
    PERFORM queen.push_v1('late', '1', 'first');
    PERFORM queen.pop_v1('late', 1, g, p_auto_ack => true) FROM unnest('{away,here}'::text[]) g;
    PERFORM queen.push_v1('late', '2', 'second');
    PERFORM queen.pop_v1('late', 1, 'here', p_auto_ack => true);
    ASSERT (SELECT bool_and(p.list ->> 'partitions' LIKE '%"second"%"away"%' AND json_array_length(p.list -> 'partitions') = 1)
        FROM unnest('{pending,lag,age}'::text[]) s, queen.list_partitions_v1('late', p_sort => s) p (list));
    ASSERT (SELECT total_groups = 2 AND consumed_by = 1 FROM queen.list_messages_v1('late', 'second'));
    ASSERT (SELECT bus_groups = 2 FROM queen.message_mode_v1('late', 'second'));
END $$;

-- A group holds data only while completedRetentionSeconds waits for it.
DO $$
BEGIN
    ASSERT (SELECT held_by IS NULL FROM queen.list_queue_status_v1('late')), 'no rule is set';
    PERFORM queen.configure_queue_v1('late',
        '{"retentionEnabled": true, "completedRetentionSeconds": 60, "groupIdleSeconds": 300}');
    ASSERT (SELECT held_by = 'away' AND held_messages = 1 FROM queen.list_queue_status_v1('late'));
    UPDATE queen.group_activity SET last_active_at = now() - interval '1 hour' WHERE consumer_group = 'away';
    ASSERT (SELECT held_by IS NULL AND pending = 1 FROM queen.list_queue_status_v1('late')), 'the group is idle';
    UPDATE queen.group_activity SET last_active_at = now() - interval '1 hour' WHERE consumer_group = 'here';
    ASSERT (SELECT held_by = 'away' FROM queen.list_queue_status_v1('late')), 'all groups are idle';
END $$;

-- Pages in the order of states visit every group once, worst first.
DO $$
DECLARE
    v_page json;
    v_states text[];
BEGIN
    PERFORM queen.log_refresh_all_stats_v1(true);
    LOOP
        v_page := queen.list_group_stats_v1(p_sort => 'state', p_limit => 1, p_after => v_page ->> 'next');
        v_states := v_states || (v_page #>> '{groups,0,groupState}');
        EXIT WHEN v_page ->> 'next' IS NULL;
    END LOOP;
    ASSERT v_states = '{behind,behind,behind,up_to_date}', v_states::text;
END $$;

-- After an upgrade, the next refresh adds the size of a queue that has not changed.
DO $$
BEGIN
    PERFORM queen.log_register_task_v1('stats_refresh', 3600000);
    INSERT INTO queen.log_partitions (queue_id, name)
    SELECT q.id, 'empty' || i FROM queen.queues q, generate_series(1, 1000) i WHERE q.name = 'late';
    UPDATE queen.log_partitions SET last_write_at = last_write_at - interval '1 hour';
    UPDATE queen.queue_changes SET changed_at = changed_at - interval '1 hour';
    PERFORM queen.log_refresh_all_stats_v1(true);
    UPDATE queen.stats SET size_bytes = NULL;
    PERFORM queen.log_refresh_all_stats_v1(p_due_only => true);
    ASSERT queen.list_queue_stats_v1('late') #>> '{queues,0,sizeBytes}' = '2';
END $$;

-- The doctor counts held messages as the lists do, without those that compaction has removed.
DO $$
BEGIN
    PERFORM queen.configure_queue_v1('keyed',
        '{"cleanupPolicy": "compact,delete", "retentionEnabled": true, "completedRetentionSeconds": 1}');
    PERFORM queen.pop_v1('keyed', 1, 'gone');
    PERFORM queen.push_v1('keyed', '1', p_key => k) FROM unnest('{a,b,b,b}'::text[]) k;
    PERFORM queen.log_compact_step_v1(p.partition_id) FROM queen.list_partition_status_v1('keyed') p, generate_series(1, 3);
    UPDATE queen.log_segments SET created_at = created_at - interval '1 minute';
    UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - interval '1 minute';
    UPDATE queen.group_activity SET last_active_at = now() - interval '2 hours', leased_until = now() - interval '2 hours';
    ASSERT (SELECT held_messages = 2 FROM queen.list_queue_status_v1('keyed'));
    ASSERT (SELECT finding LIKE '%keeps 2 messages of%' FROM queen.doctor_v1() WHERE object = 'group gone on queue keyed');
END $$;

ROLLBACK;

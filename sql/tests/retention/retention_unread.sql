-- A subscribed group holds the messages of a partition that it has not started, and every report counts them as unread.
BEGIN;

CREATE FUNCTION pg_temp.id(p_partition text) RETURNS uuid LANGUAGE sql AS $$
    SELECT id FROM queen.log_partitions WHERE name = p_partition
$$;
CREATE FUNCTION pg_temp.age(p_by interval) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.log_segments SET created_at = created_at - p_by;
    UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - p_by, last_write_at = last_write_at - p_by,
        last_stamp = last_stamp - p_by, created_at = created_at - p_by;
    UPDATE queen.log_consumers SET created_at = created_at - p_by;
    UPDATE queen.consumer_groups_metadata SET subscription_timestamp = subscription_timestamp - p_by;
    UPDATE queen.group_activity SET last_active_at = last_active_at - p_by, leased_until = leased_until - p_by;
$$;
-- Returns the payloads, each with the number of skipped messages that was reported with it.
CREATE FUNCTION pg_temp.pop(p_group text, p_mode text DEFAULT 'new') RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(array_to_string(payloads, ' ') || coalesce(' skipped ' || skipped, ''), ' '), '')
    FROM queen.log_pop_v2('q', NULL, p_group, 100, 100, p_auto_ack => true, p_subscription_mode => p_mode)
$$;
-- Applies the queue's rules to every partition, and returns the number of deleted messages.
CREATE FUNCTION pg_temp.sweep() RETURNS numeric LANGUAGE sql AS $$
    SELECT sum(s.frames)
    FROM queen.log_retention_cutoffs_v1() c, queen.log_partitions p, generate_series(1, 2) i,
        queen._retention_step(p.id, queen._retention_rules(c.age_before, c.completed_before, c.max_bytes, c.max_messages, c.idle_groups,
            c.idle_before), 100 + i) s
$$;
CREATE FUNCTION pg_temp.preview() RETURNS text LANGUAGE sql AS $$
    SELECT concat(t ->> 'messages', ' messages, ', t ->> 'unread', ' unread')
    FROM (SELECT queen.get_retention_preview_v1('q') -> 'totals') p (t)
$$;
-- Two groups subscribe. Then two messages go to a new partition, and only billing reads them. That was two hours ago.
CREATE FUNCTION pg_temp.arrange(p_options jsonb, p_mode text DEFAULT 'new') RETURNS void LANGUAGE sql AS $$
    DELETE FROM queen.queues;
    DELETE FROM queen.retention_history;
    SELECT queen.configure_queue_v1('q', p_options || '{"retentionEnabled": true}');
    SELECT pg_temp.pop('billing', p_mode), pg_temp.pop('audit', p_mode);
    SELECT queen.push_v1('q', '1', 'p'), queen.push_v1('q', '2', 'p');
    SELECT pg_temp.pop('billing');
    SELECT pg_temp.age('2 hours');
$$;

DO $$
DECLARE
    v_mode text;
BEGIN
    FOREACH v_mode IN ARRAY '{new,all}'::text[] LOOP
        PERFORM pg_temp.arrange('{"completedRetentionSeconds": 1}', v_mode);
        ASSERT pg_temp.preview() = '0 messages, 0 unread', pg_temp.preview();
        ASSERT pg_temp.sweep() = 0;
        ASSERT (SELECT array_agg((consumer_group, pinned_offset, behind, holds_back)::text) FROM queen.partition_pins)
            = '{"(audit,0,2,t)"}';
        PERFORM queen.log_refresh_all_stats_v1(true);
        ASSERT queen.list_group_pins_v1('q')::jsonb -> 'pins' @> '[{"consumerGroup": "audit", "partitions": 1, "messages": 2}]';
        ASSERT EXISTS (SELECT FROM queen.doctor_v1() WHERE check_name = 'stuck group' AND object = 'group audit on queue q');
        ASSERT pg_temp.pop('audit') = '1 2';
        ASSERT pg_temp.preview() = '2 messages, 0 unread' AND pg_temp.sweep() = 2;
    END LOOP;
END $$;

-- An age or size limit deletes them anyway. The preview, the history and the group's next pop give the same number.
DO $$
DECLARE
    r record;
BEGIN
    FOR r IN SELECT * FROM (VALUES
        ('{"retentionSeconds": 60}'::jsonb, 2, '3 skipped 2'), ('{"retentionMessages": 1}', 1, '2 skipped 1 3')) v (options, n, popped)
    LOOP
        PERFORM pg_temp.arrange(r.options);
        ASSERT pg_temp.preview() = format('%s messages, %s unread', r.n, r.n), pg_temp.preview();
        ASSERT pg_temp.sweep() = r.n;
        ASSERT (SELECT sum(unread_deleted) FROM queen.retention_history) = r.n;
        PERFORM queen.push_v1('q', '3', 'p');
        ASSERT pg_temp.pop('audit') = r.popped;
        ASSERT pg_temp.pop('billing') = '3';
        ASSERT pg_temp.pop('late', 'all') !~ 'skipped', 'a new group has missed nothing';
    END LOOP;
END $$;

-- The report survives the cleanup of the emptied partition, whether or not the group has seen it empty.
DO $$
DECLARE
    v_looks boolean;
BEGIN
    FOREACH v_looks IN ARRAY '{false,true}'::boolean[] LOOP
        PERFORM pg_temp.arrange('{"retentionSeconds": 60}'), pg_temp.sweep();
        PERFORM pg_temp.pop('audit') WHERE v_looks;
        PERFORM pg_temp.age('40 days');
        ASSERT (SELECT worked FROM queen.log_cleanup_partitions_step_v1()) = 1;
        PERFORM queen.push_v1('q', '3', 'p');
        ASSERT pg_temp.pop('audit') = '3 skipped 2' AND pg_temp.pop('billing') = '3';
        PERFORM queen.push_v1('q', '4', 'p');
        ASSERT pg_temp.pop('audit') = '4', 'it is reported once';
    END LOOP;
END $$;

-- Retention deletes the start of a batch after the pop has chosen it.
DO $$
DECLARE
    r_pop queen._pop_request;
    v_batches queen._batch[];
BEGIN
    PERFORM pg_temp.arrange('{"retentionMessages": 1}');
    r_pop := queen._load_queue(queen._new_pop(NULL, 'audit', 10, 1, 60, true), 'q');
    v_batches := (queen._choose_batches(r_pop, queen._scan_list(r_pop, ARRAY[pg_temp.id('p')]))).batches;
    ASSERT pg_temp.sweep() = 1;
    ASSERT ARRAY(SELECT (payloads, skipped)::text FROM unnest(queen._deliver(r_pop, v_batches))) = '{"({2},1)"}';
END $$;

-- The user's choices release the messages: groupIdleSeconds, a deletion or a later subscription time.
DO $$
BEGIN
    PERFORM pg_temp.arrange('{"completedRetentionSeconds": 1, "groupIdleSeconds": 300}');
    ASSERT pg_temp.sweep() = 0, 'all groups are idle, so all count';
    PERFORM pg_temp.pop('billing');
    ASSERT pg_temp.preview() = '2 messages, 2 unread' AND NOT EXISTS (SELECT FROM queen.partition_pins);
    ASSERT pg_temp.sweep() = 2;

    PERFORM pg_temp.arrange('{"completedRetentionSeconds": 1}');
    PERFORM queen.delete_consumer_group_v1('audit');
    ASSERT pg_temp.sweep() = 2;

    PERFORM pg_temp.arrange('{"completedRetentionSeconds": 1}');
    PERFORM queen.update_subscription_v1('audit', (SELECT max(created_at) FROM queen.log_segments)::text);
    PERFORM queen.log_refresh_all_stats_v1(true);
    ASSERT (SELECT lag FROM queen.group_stats WHERE consumer_group = 'audit') = 1;
    ASSERT (SELECT sum(lag) FROM queen._partition_lags(queen._tenant(NULL), 'audit')) = 1;
    ASSERT pg_temp.preview() = '1 messages, 0 unread' AND pg_temp.sweep() = 1;
    ASSERT pg_temp.pop('audit') = '2';
END $$;

-- A group whose cursors were deleted stays subscribed. It holds what it will receive again, until it is idle.
DO $$
BEGIN
    PERFORM pg_temp.arrange('{"retentionMessages": 1, "completedRetentionSeconds": 1}', 'all');
    PERFORM pg_temp.pop('audit'), queen.delete_consumer_group_v1('audit', p_delete_metadata => false);
    ASSERT pg_temp.sweep() = 1;
    PERFORM queen.delete_consumer_group_v1('audit', p_delete_metadata => false);
    ASSERT pg_temp.pop('audit') = '2', 'it has not missed what was deleted before it restarted';
    PERFORM queen.delete_consumer_group_v1('audit', p_delete_metadata => false), pg_temp.age('1 hour');
    PERFORM queen.configure_queue_v1('q', '{"groupIdleSeconds": 300}'), pg_temp.pop('billing');
    ASSERT pg_temp.sweep() = 1;
END $$;

ROLLBACK;

-- Beyond regent.max_counted_partitions, the reads of a whole queue use stored counts or a sample, and say so.
BEGIN;
SET LOCAL regent.max_counted_partitions = 20;
CREATE FUNCTION pg_temp.groups() RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(concat_ws(' ', g ->> 'queueName', g ->> 'name', g ->> 'totalLag', g ->> 'approximate'), ', ')
    FROM json_array_elements(queen.list_consumer_groups_v1()) g
$$;
CREATE FUNCTION pg_temp.depth(p_queue text, p_group text DEFAULT NULL) RETURNS text LANGUAGE sql AS $$
    SELECT concat_ws(' ', d ->> 'pending', d ->> 'partitionsPending', json_array_length(d -> 'partitions'), d ->> 'approximate')
    FROM queen.log_queue_depth_v1(p_queue, p_group, p_max_partitions => 10) d
$$;
CREATE FUNCTION pg_temp.preview(p_queue text) RETURNS jsonb LANGUAGE sql AS $$
    SELECT queen.seek_consumer_group_v1(p_queue, 'g', p_to_end => true, p_dry_run => true)::jsonb -> 'preview'
$$;

DO $$
BEGIN
    PERFORM queen.configure_queue_v1(q), queen.log_subscribe_v1(q, 'g', 'all') FROM unnest('{large,small}'::text[]) q;
    PERFORM queen.push_many_v2(q, array_agg('1'::json), array_agg('p' || i))
    FROM (VALUES ('large', 50), ('small', 5)) v (q, n), generate_series(1, n) i GROUP BY q;
    ASSERT pg_temp.groups() = 'large g 50 false, small g 5 false', 'there are no stored counts yet';
    PERFORM queen.log_refresh_all_stats_v1(true);
    PERFORM queen.push_v2(q, '1', 'p1') FROM unnest('{large,small}'::text[]) q;

    ASSERT pg_temp.groups() = 'large g 50 true, small g 6 false', pg_temp.groups();
    ASSERT pg_temp.depth('large') = '50 50 10 true' AND pg_temp.depth('large', 'g') = '50 50 10 true', pg_temp.depth('large');
    ASSERT pg_temp.depth('large', 'unknown') = '50 50 10 true' AND pg_temp.depth('small') = '6 5 5 false';
    ASSERT (SELECT string_agg(concat_ws(' ', q #>> '{messages,total}', q ->> 'approximate'), ', ' ORDER BY q ->> 'name')
        FROM json_array_elements(queen.list_queues_v1() -> 'queues') q) = '50 true, 6 false';
    ASSERT queen.count_jobs_v1('large', 'g')::jsonb @> '{"partial": true, "pending": 22}' AND NOT queen.count_jobs_v1('small', 'g')::jsonb ? 'partial';
    ASSERT queen.count_jobs_v1('large', 'g', p_max_partitions => 50) ->> 'pending' = '51', 'a caller can still have the exact count';
    ASSERT pg_temp.preview('large') @> '{"partial": true, "skipped": 22}', pg_temp.preview('large');
    ASSERT pg_temp.preview('small') = '{"partitions": 5, "skipped": 6, "repeated": 0, "leasesEnded": 0}';
    ASSERT (SELECT count(*) FROM queen.list_messages_v1('large', p_state => 'pending')) BETWEEN 20 AND 21;
    ASSERT (SELECT count(*) FROM queen.list_messages_v1('large', 'p1', p_state => 'pending')) = 2;
    ASSERT (SELECT pending FROM queen.queue_status WHERE queue = 'large') = 51, 'the views stay exact';

    PERFORM queen.configure_queue_v1('large', '{"retentionEnabled": true, "completedRetentionSeconds": 60}');
    UPDATE queen.group_stats SET oldest_pending_at = now() - interval '1 day';
    UPDATE queen.group_activity SET last_active_at = now() - interval '1 day', leased_until = now() - interval '1 day';
    ASSERT (SELECT d.finding FROM queen._doctor_groups(NULL, '1 hour') d) LIKE '%keeps about 50 messages of 50 partitions%';

    PERFORM queen.log_subscribe_v1('large', 'later', 'all'), queen.delete_consumer_group_v1('g');
    ASSERT pg_temp.groups() = 'large later 50 true', pg_temp.groups();

    -- A program may push, and then wait until nothing is pending.
    PERFORM queen.seek_consumer_group_v1('large', 'later', p_to_end => true), queen.log_refresh_all_stats_v1();
    PERFORM queen.push_many_v2('large', array_agg('1'::json), array_agg('q' || i)) FROM generate_series(1, 30) i;
    ASSERT pg_temp.depth('large') = '30 30 30 false', pg_temp.depth('large');
END $$;
ROLLBACK;

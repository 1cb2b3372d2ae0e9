-- Far beyond regent.max_counted_partitions, lists and scans read a part of a queue, and say so. The queue has four ranges.
BEGIN;
CREATE FUNCTION pg_temp.flags() RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(name, ' ') FILTER (WHERE flag = 'true'), '') FROM (VALUES
        ('queue', queen.get_queue_v1('q') ->> 'approximate'),
        ('progress', queen.get_queue_status_v1('q') ->> 'approximate'),
        ('group', queen.get_consumer_group_v1('g') #>> '{q,pendingOnly}'),
        ('lagging', queen.list_lagging_partitions_v1(0) #>> '{0,partial}'),
        ('status', queen.get_status_v1() ->> 'partial'),
        ('leased', queen.list_partitions_v1('q', 'g', p_sort => 'leased') ->> 'partial'),
        ('age', queen.list_partitions_v1('q', 'g', p_sort => 'age', p_limit => 1) ->> 'partial'),
        ('limited', queen.list_limited_partitions_v1('q', 'g') ->> 'partial'),
        ('retention', (SELECT approximate::text FROM queen.retention_status)),
        ('namespaces', queen.list_namespaces_v1() ->> 'approximate'),
        ('tasks', queen.list_tasks_v1() ->> 'approximate'),
        ('liveness', queen.get_partition_liveness_v1() #>> '{rows,0,partial}'),
        ('series', queen.get_message_series_v1() ->> 'partial'),
        ('doctor', (SELECT 'true' FROM queen._doctor_unscanned(NULL)))) v (name, flag)
$$;

DO $$
DECLARE
    v json;
BEGIN
    PERFORM queen.configure_queue_v1('q', '{"namespace": "n", "task": "t"}'), queen.log_subscribe_v1('q', 'g', 'all');
    INSERT INTO queen.log_partitions (id, queue_id, name, last_offset, last_stamp, last_write_at, oldest_live_at, last_cum)
    SELECT lpad(i::text, 32, '0')::uuid, q.id, 'p' || i, 0, at, at, at, 1
    FROM queen.queues q, generate_series(1, 4000) i, LATERAL (SELECT now() - interval '2 hours' + i * interval '1 s') t (at);
    INSERT INTO queen.log_segments (partition_id, base_offset, end_offset, created_at, id_base, frames, bytes, orig_bytes, cum_bytes, payloads)
    SELECT id, 0, 0, last_stamp, queen._draw_id_base(last_stamp), 1, 1, 1, 1, '{1}' FROM queen.log_partitions;
    -- Every second job of the newer half has failed, and half of those are still in their back-off.
    INSERT INTO queen.log_consumers (partition_id, consumer_group, committed, attempt_offset, attempt_count, retry_at)
    SELECT lpad(i::text, 32, '0')::uuid, 'g', -1, CASE WHEN failed THEN 0 END, failed::integer,
        CASE WHEN failed THEN now() + (i % 4 - 1) * interval '1 hour' END
    FROM generate_series(1, 4000) i, LATERAL (SELECT i > 2000 AND i % 2 = 0) f (failed);
    ANALYZE queen.log_partitions, queen.log_consumers, queen.log_segments;
    PERFORM queen.pop_v1('q', 1, 'g', p_partition => 'p1501', p_lease_seconds => 3600);
    DELETE FROM queen.queue_changes;
    PERFORM queen.log_refresh_all_stats_v1(true), queen.log_refresh_all_stats_v1(true);

    SET LOCAL regent.max_counted_partitions = 2000;
    v := queen.log_queue_depth_v1('q');
    ASSERT concat_ws(' ', v -> 'approximate', v -> 'pending', v -> 'retrying', v -> 'ready', json_array_length(v -> 'partitions'))
        = 'true 4000 1000 3499 1000', v::jsonb - 'partitions';

    SET LOCAL regent.max_counted_partitions = 400;
    ASSERT pg_temp.flags() = '', pg_temp.flags();
    SET LOCAL regent.max_counted_partitions = 40;
    ASSERT pg_temp.flags() = 'queue progress group lagging age', pg_temp.flags();
    ASSERT queen.get_queue_v1('q')::jsonb @> '{"partitionCount": 4000, "totals": {"pending": 4000}}';
    ASSERT json_array_length(queen.get_consumer_group_v1('g') #> '{q,partitions}') = 40;
    ASSERT queen.list_lagging_partitions_v1(0) #>> '{0,partition_name}' = 'p1', 'the oldest is in the sample';

    SET LOCAL regent.max_counted_partitions = 10;
    ASSERT pg_temp.flags() = 'queue progress group lagging status leased age limited retention namespaces tasks liveness series doctor',
        pg_temp.flags();
    ASSERT queen.get_status_v1() #>> '{leases,active}' = '1', 'the ranges that had leases are examined';
    ASSERT queen.list_partitions_v1('q', 'g', p_sort => 'leased') #>> '{partitions,0,name}' = 'p1501';
    ASSERT (SELECT messages FROM queen.retention_status) = 4000 AND queen.list_tasks_v1() #>> '{tasks,0,partitions}' = '4000';
    ASSERT (queen.get_partition_liveness_v1() #> '{rows,0}')::jsonb @> '{"partitions": 4000, "live24h": 100}';
    ASSERT (SELECT sum((p ->> 'messages')::integer) FROM json_array_elements(queen.get_message_series_v1() -> 'dataPoints') p) = 100;

    -- The running jobs are found without a walk through the partitions before them, also from page to page.
    RESET regent.max_counted_partitions;
    PERFORM queen.pop_v1('q', 1, 'g', p_partition => p, p_lease_seconds => 3600) FROM unnest('{p998,p999}'::text[]) p;
    v := queen.search_jobs_v1('{"state": "running"}', 2);
    ASSERT concat_ws(' ', v #>> '{jobs,0,partition}', v #>> '{jobs,1,partition}', json_array_length(v -> 'jobs')) = 'p1501 p998 2', v;
    v := queen.search_jobs_v1('{"state": "running"}', 2, v ->> 'next');
    ASSERT concat_ws(' ', v #>> '{jobs,0,partition}', json_array_length(v -> 'jobs'), v ->> 'next') = 'p999 1', v;

    -- The doctor names the 100 with the most deliveries, and none of a paused group.
    UPDATE queen.log_consumers SET attempt_count = CASE WHEN partition_id = lpad('3998', 32, '0')::uuid THEN 9 ELSE 5 END WHERE retry_at IS NOT NULL;
    ASSERT (SELECT (count(*), count(*) FILTER (WHERE d.object LIKE '% p3998 %')) = (100, 1) FROM queen._doctor_deliveries(NULL) d);
    PERFORM queen.set_group_controls_v1('q', 'g', '{"paused": true}');
    ASSERT NOT EXISTS (SELECT FROM queen._doctor_deliveries(NULL));
END $$;
ROLLBACK;

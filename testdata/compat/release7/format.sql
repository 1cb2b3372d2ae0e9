-- Runs only on release 7, just before the upgrade, and checks that before.sql has left the data in the intended form.
SELECT queen.log_refresh_all_stats_v1(p_wait => true);
DO $$
BEGIN
    ASSERT (SELECT max(version_id) FROM queen.schema_migrations) = 97 AND (SELECT max(release) FROM queen.schema_functions) = 7;

    ASSERT (SELECT count(*) FROM queen.task_definitions WHERE definition -> 'jobs' <> '{}' AND queue IN ('ruled', 'computed')) = 2, 'rules';
    ASSERT EXISTS (SELECT FROM queen.task_definitions WHERE queue = 'ranked' AND retired_at IS NOT NULL), 'a retired definition';
    ASSERT (SELECT 'remaining' = ANY (worker_tasks) FROM queen.task_definitions WHERE queue = 'removed later'), 'the tasks of a program';
    ASSERT (SELECT jsonb_array_length(ended_schedules) FROM queen.queue_definitions WHERE queue = 'removed') = 1, 'an ended schedule';
    ASSERT (SELECT count(*) FROM origins JOIN queen.queue_definitions USING (queue) JOIN queen.consumer_groups_metadata USING (queue_id)
        WHERE consumer_group = '__QUEUE_MODE__') = 4, 'the subscriptions of tasks';

    ASSERT (SELECT bool_and(j.partition ~ CASE p.kind WHEN 'generated' THEN '-199[6-9]$' WHEN 'none' THEN '-2\d{3}$' ELSE '-[0-3]$' END)
            AND count(DISTINCT j.partition) FILTER (WHERE p.kind = 'generated') = 12
        FROM placed p, LATERAL queen.get_job_v2(p.reference) j), 'the partitions of ids';
    ASSERT (SELECT ordered AND ordered_at IS NOT NULL FROM queen.queues WHERE name = 'sequenced'), 'added order';

    ASSERT ARRAY(
        SELECT string_agg(s.payloads::text, '' ORDER BY s.base_offset)
        FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id JOIN queen.log_segments s ON s.partition_id = p.id
        WHERE q.name IN (SELECT queue FROM gaps) AND p.last_gap = 7 AND p.examined_to = 8
          AND (SELECT count(*) FROM queen.log_kept_segments k WHERE k.partition_id = p.id) = 2
        GROUP BY q.name ORDER BY q.name) = ARRAY['{1}{}{}{}{}{6}{}{}{9}', '{1}{}{6}{}{9}'], 'gaps';

    ASSERT (SELECT count(*) FROM stopped WHERE lease_id IN (
        SELECT stopping_lease_id FROM queen.log_consumers UNION SELECT stopping_lease_id FROM queen.log_open_messages)) = 2, 'stopping leases';

    ASSERT queen.count_task_jobs_v1('counted') ->> 'countedAt' IS NOT NULL, 'stored counts';
    ASSERT EXISTS (SELECT FROM queen.task_counts WHERE functions ? 'shop.bill'), 'the counts of a Django task';
    ASSERT EXISTS (SELECT FROM queen.task_history WHERE function_name = 'shop.bill'), 'the history of a Django task';
END
$$;

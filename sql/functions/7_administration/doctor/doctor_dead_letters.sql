/*
 * Reports the tasks that have 1,000 dead letters, or one that is 30 days old and has no deadline. Each keeps its partition.
 *
 * Bounds:    one row and one index lookup for each task.
 */
CREATE OR REPLACE FUNCTION queen._doctor_dead_letters(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT 'dead letters', 'warning', queen._queue_label(task_queue),
        format('the task has %s, the oldest since %s. Redrive or delete them with regent dlq%s',
            queen._pluralize(stats.dead_letter_messages, 'dead letter'), queen._utc(oldest.failed_at),
            CASE WHEN kept.for_ever THEN ', or run the statement, after which those older than 30 days are deleted' END),
        CASE WHEN kept.for_ever THEN queen._configure_statement(task_queue, '{"deadLetterRetentionSeconds": 2592000}') END
    FROM queen.stats
    JOIN queen.queues task_queue ON task_queue.id = stats.queue_id
    CROSS JOIN LATERAL (SELECT coalesce(task_queue.dead_letter_retention_seconds, 0) <= 0) kept (for_ever)
    CROSS JOIN LATERAL (SELECT d.failed_at FROM queen.log_dlq d WHERE d.queue_id = task_queue.id ORDER BY d.failed_at LIMIT 1) oldest
    WHERE stats.stat_type = 'queue' AND stats.dead_letter_messages > 0
      AND task_queue.kind = 'task' AND task_queue.deleted_at IS NULL AND (p_tenant_id IS NULL OR task_queue.tenant_id = p_tenant_id)
      AND (stats.dead_letter_messages >= 1000 OR (kept.for_ever AND oldest.failed_at < clock_timestamp() - interval '30 days'))
$$;

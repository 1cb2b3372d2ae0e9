/*
 * Reports the tasks that have 1,000 dead letters, or one that is 30 days old and has no deadline. Each keeps its partition.
 *
 * Bounds:    one row and one index lookup for each task.
 */
CREATE OR REPLACE FUNCTION queen._doctor_dead_letters(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT 'dead letters', 'warning', queen._queue_label(q),
        format('the task has %s, the oldest since %s. Redrive or delete them with regent dlq%s',
            queen._pluralize(s.dead_letter_messages, 'dead letter'), queen._utc(l.failed_at),
            CASE WHEN k.for_ever THEN ', or run the statement, after which those older than 30 days are deleted' END),
        CASE WHEN k.for_ever THEN queen._configure_statement(q, '{"deadLetterRetentionSeconds": 2592000}') END
    FROM queen.stats s
    JOIN queen.queues q ON q.id = s.queue_id
    CROSS JOIN LATERAL (SELECT coalesce(q.dead_letter_retention_seconds, 0) <= 0) k (for_ever)
    CROSS JOIN LATERAL (SELECT d.failed_at FROM queen.log_dlq d WHERE d.queue_id = q.id ORDER BY d.failed_at LIMIT 1) l
    WHERE s.stat_type = 'queue' AND s.dead_letter_messages > 0
      AND q.kind = 'task' AND q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
      AND (s.dead_letter_messages >= 1000 OR k.for_ever AND l.failed_at < clock_timestamp() - interval '30 days')
$$;

/*
 * Names, for each task, the oldest job that has been delivered and is still unfinished after the retention period. It is why
 * the task's own group appears as held_by.
 *
 * Isolation: any; one statement.
 * Bounds:    a few index lookups in the 20 oldest partitions of each task.
 */
CREATE OR REPLACE FUNCTION queen._doctor_old_jobs(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT 'old job', 'note', queen._queue_label(task_queue),
        format('job %s has been unfinished since %s. %s Let it finish, or cancel it by its reference, %s', to_json(left(job.id, 100)),
            queen._utc(job.created_at), CASE WHEN queen._is_unordered(job.partition_id, job.consumer_group)
                THEN format('It keeps only its segment, which has %s.', queen._pluralize(job.frames, 'job'))
                ELSE format('It keeps %s of partition %s.', queen._pluralize(job.later, 'later job'), to_json(job.partition)) END,
            queen.reference_v1(task_queue.name, job.partition, job.id, job.at)),
        NULL
    FROM queen.queues task_queue
    CROSS JOIN LATERAL (
        SELECT clock_timestamp() - make_interval(secs => task_queue.completed_retention_seconds) OFFSET 0
    ) retention (cutoff)
    CROSS JOIN LATERAL (
        SELECT task_cursor.partition_id, task_cursor.consumer_group, head.name AS partition, unfinished.at,
            queen._id_at(head.id, head.log_start, unfinished.at) AS id, segment.created_at,
            segment.frames, queen._owed(head.id, head.log_start, head.head_offset, head.removed_frames, unfinished.at) AS later
        FROM (
            SELECT * FROM queen.partition_head x WHERE x.queue_id = task_queue.id AND x.oldest_live_at < retention.cutoff
            ORDER BY x.oldest_live_at LIMIT 20
        ) head
        CROSS JOIN LATERAL (SELECT * FROM queen.log_consumers x
            WHERE x.partition_id = head.id AND queen._is_task_group(task_queue.id, x.consumer_group) OFFSET 0) task_cursor
        CROSS JOIN LATERAL (
            -- The first open message, or in an ordered queue the message that has been attempted.
            SELECT coalesce(queen._first_open(head.id, task_cursor.consumer_group, task_cursor.next_due),
                CASE WHEN task_cursor.attempt_offset IS NOT NULL
                    THEN greatest(task_cursor.attempt_offset, task_cursor.committed + 1) END) OFFSET 0) unfinished (at)
        CROSS JOIN LATERAL queen._segment_at(head.id, unfinished.at) segment
        WHERE segment.created_at < retention.cutoff AND queen._id_at(head.id, head.log_start, unfinished.at) IS NOT NULL
        ORDER BY segment.created_at LIMIT 1
    ) job
    WHERE task_queue.deleted_at IS NULL AND (p_tenant_id IS NULL OR task_queue.tenant_id = p_tenant_id) AND task_queue.kind = 'task'
      AND queen._deletes_completed(task_queue)
$$;

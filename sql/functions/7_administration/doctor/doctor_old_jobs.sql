/*
 * Names, for each task, the oldest job that has been delivered and is still unfinished after the retention period. It is why
 * the task's own group appears as held_by.
 *
 * Isolation: any; one statement.
 * Bounds:    a few index lookups in the 20 oldest partitions of each task.
 */
CREATE OR REPLACE FUNCTION queen._doctor_old_jobs(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT 'old job', 'note', queen._queue_label(q),
        format('job %s has been unfinished since %s. %s Let it finish, or cancel it by its reference, %s', to_json(left(j.id, 100)),
            queen._utc(j.created_at), CASE WHEN queen._is_unordered(j.partition_id, j.consumer_group)
                THEN format('It keeps only its segment, which has %s.', queen._pluralize(j.frames, 'job'))
                ELSE format('It keeps %s of partition %s.', queen._pluralize(j.later, 'later job'), to_json(j.partition)) END,
            queen.reference_v1(q.name, j.partition, j.id, j.at)),
        NULL
    FROM queen.queues q
    CROSS JOIN LATERAL (SELECT clock_timestamp() - make_interval(secs => q.completed_retention_seconds) OFFSET 0) t (cutoff)
    CROSS JOIN LATERAL (
        SELECT c.partition_id, c.consumer_group, h.name AS partition, f.at, queen._id_at(h.id, h.log_start, f.at) AS id, s.created_at,
            s.frames, queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, f.at) AS later
        FROM (
            SELECT * FROM queen.partition_head x WHERE x.queue_id = q.id AND x.oldest_live_at < t.cutoff ORDER BY x.oldest_live_at LIMIT 20
        ) h
        CROSS JOIN LATERAL (SELECT * FROM queen.log_consumers x
            WHERE x.partition_id = h.id AND queen._is_task_group(q.id, x.consumer_group) OFFSET 0) c
        CROSS JOIN LATERAL (
            SELECT coalesce(queen._first_open(h.id, c.consumer_group, c.next_due),
                CASE WHEN c.attempt_offset IS NOT NULL THEN greatest(c.attempt_offset, c.committed + 1) END) OFFSET 0) f (at)
        CROSS JOIN LATERAL queen._segment_at(h.id, f.at) s
        WHERE s.created_at < t.cutoff AND queen._id_at(h.id, h.log_start, f.at) IS NOT NULL
        ORDER BY s.created_at LIMIT 1
    ) j
    WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id) AND q.kind = 'task'
      AND queen._deletes_completed(q)
$$;

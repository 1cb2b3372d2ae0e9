/*
 * Reports the groups in which hung jobs hold slots of maxConcurrency.
 *
 * Isolation: any; one statement.
 * Bounds:    the slots of all groups.
 */
CREATE OR REPLACE FUNCTION queen._doctor_hung_jobs(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        'hung jobs', queen._detail_severity(q, c.consumer_group), format('group %s on %s', c.consumer_group, queen._queue_label(q)),
        format('hung jobs count toward its maxConcurrency of %s, so fewer others can start, or none. %s Or run the statements, '
            'which end the jobs and free their places while the handlers go on', c.max_concurrency, h.explanation),
        h.statements
    FROM queen.group_controls c
    JOIN queen.queues q ON q.id = c.queue_id
    CROSS JOIN LATERAL queen._describe_hung_jobs(q, c.consumer_group, p_partition_id => NULL) h
    WHERE c.max_concurrency IS NOT NULL AND q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
    LIMIT 100
$$;

/*
 * Reports the running jobs of which two or more attempts have ended with neither a failure nor a crash. Stops end attempts
 * in that way, without a limit, so a job that takes longer than the time between deployments would otherwise go unnoticed.
 *
 * Isolation: any; one statement.
 * Bounds:    one scan of the open messages; if a task is ordered, also the cursors of all queues, except in finished
 *            ranges.
 */
CREATE OR REPLACE FUNCTION queen._doctor_interrupted_jobs(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    WITH tasks AS (
        SELECT q.id, q AS queue, d.consumer_group
        FROM queen._tasks() d JOIN queen.queues q ON q.id = d.queue_id
        WHERE q.max_deliveries > 0 AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
    ), running (partition_id, consumer_group, at, interruptions) AS (
        -- The interruptions are the attempts, minus the running one, the failures and the expired leases. An unordered queue has these
        -- counts in the open message, and an ordered one in the cursor.
        SELECT m.partition_id, m.consumer_group, m."offset", m.attempts - 1 - m.failures - m.expiries
        FROM queen.log_open_messages m WHERE m.lease_id IS NOT NULL
        UNION ALL
        SELECT c.partition_id, c.consumer_group, CASE WHEN c.lease_conflated THEN c.batch_end ELSE c.attempt_offset END,
            c.attempt_count - 1 - c.batch_retry_count - CASE WHEN c.expired_offset > c.committed THEN c.expired_count ELSE 0 END
        FROM queen._busy_cursors(statement_timestamp()) c
        WHERE EXISTS (SELECT FROM tasks t WHERE (t.queue).ordered) AND c.worker_id IS NOT NULL AND c.attempt_offset > c.committed
    )
    SELECT
        'interrupted job', 'warning', queen._queue_label(t.queue),
        format('job %s has been interrupted %s times, probably by stops of its worker, and begins again each time. Raise the '
            'grace period and the time until the process is killed, or divide the work into shorter jobs',
            to_json(left(queen._id_at(p.id, p.log_start, r.at), 100)), r.interruptions),
        NULL::text
    FROM running r
    CROSS JOIN LATERAL (SELECT * FROM queen.log_partitions x WHERE x.id = r.partition_id OFFSET 0) p
    JOIN tasks t ON t.id = p.queue_id AND t.consumer_group = r.consumer_group
    WHERE r.interruptions >= 2
    ORDER BY r.interruptions DESC, r.partition_id, r.at
    LIMIT 100
$$;

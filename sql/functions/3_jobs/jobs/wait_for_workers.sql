/*
 * Returns why none of a task's workers can start a job, or NULL fields if one can or none is listed. It names the worker
 * that will probably be the first to have room. A worker whose report gives no reason counts as free.
 *
 * Bounds:    the tenant's workers.
 */
CREATE OR REPLACE FUNCTION queen._wait_for_workers(r_queue queen.queues) RETURNS queen.job_wait_row
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT CASE WHEN r.cause IS NOT NULL THEN ROW(r.cause, concat(
            CASE WHEN count(*) OVER () > 1 THEN format('None of its %s workers can start it. Worker ', count(*) OVER ())
                ELSE 'Its worker ' END,
            to_json(w.name), ' ', r.explanation), NULL, NULL)::queen.job_wait_row END
        FROM queen.workers w
        -- waitsFor is the reason that a worker has reported for taking no job of a task.
        CROSS JOIN LATERAL jsonb_to_recordset(w.tasks) t (queue text, "waitsFor" text)
        LEFT JOIN (VALUES
            (1, 'concurrency', 'limit', 'runs as many jobs of this task as its concurrency allows.'),
            (2, 'maxRunning', 'limit', 'runs as many jobs as its maxRunning allows, and gives the next slot to the highest priority.'),
            (3, 'suspect', 'behind', 'runs a job alone to find the cause of a crash, for at most a lease time.'),
            (4, 'abandoned', 'limit', 'has reached its maxRunning, with handlers that ignore their timeout. Restart it to end them.'),
            (5, 'stop', 'no_worker', 'is stopping.'),
            (6, 'silent', 'no_worker', 'has missed its latest report, so it may have crashed or be blocked.')
        ) r (place, reason, cause, explanation)
            ON r.reason = CASE WHEN w.reported_at < now() - queen._worker_timeout() / 2 THEN 'silent' ELSE t."waitsFor" END
        WHERE w.tenant_id = r_queue.tenant_id AND w.reported_at > now() - queen._worker_timeout() AND t.queue = r_queue.name
        -- A free worker has no reason and so comes first, which makes the result NULL.
        ORDER BY r.place NULLS FIRST, w.name
        LIMIT 1);
END $$;

/*
 * Builds the response of GET /api/v1/stats/tasks.
 *
 * Bounds:    the stored counts, recent history and workers of each task, and about 120 steps for each task of the page,
 *            or of all when sorted by failures.
 * Raises:    QN400 for an invalid sort order, limit, cursor or range.
 */
CREATE OR REPLACE FUNCTION queen.list_task_stats_v1(
    p_queue text DEFAULT NULL,
    p_search text DEFAULT NULL,
    p_sort text DEFAULT 'name',
    p_seconds integer DEFAULT 900,
    p_limit integer DEFAULT 100,
    p_after text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_after record := queen._parse_page(p_sort, '{name,pending,failures,health}', p_limit, p_after);
    r_window record := queen._task_window(p_seconds);
BEGIN
    RETURN (
        WITH matching AS MATERIALIZED (
            -- Pages are in ascending order of rank, so counts are negated. A factor of 10^15 or 10^9 puts two sort keys into one
            -- number.
            SELECT t.*, CASE p_sort
                WHEN 'pending' THEN -t.pending - t.without_worker::integer * 1000000000000000
                WHEN 'health' THEN -least((t.health).affected, 999999999) * 1000000000 - least(t.pending, 999999999)
                WHEN 'failures' THEN -(
                    SELECT coalesce(sum(h.retried + h.failed), 0)::bigint FROM queen.task_history h
                    WHERE h.subject_id = t.queue_id AND h.step_seconds = r_window.step AND h.step_at >= r_window.since)
                ELSE 0 END AS rank
            FROM queen._judged_tasks(v_tenant, p_queue) t
            WHERE p_search IS NULL OR strpos(lower(t.queue), lower(p_search)) > 0 OR EXISTS (
                SELECT FROM queen._task_functions(t.queue_id, (t.counts).functions) f WHERE strpos(lower(f.name COLLATE "default"), lower(p_search)) > 0)
        )
        SELECT queen._page_document('tasks',
            array_agg(json_build_object(
                'queue', t.queue,
                'consumerGroup', t.consumer_group,
                'paused', t.paused,
                'workers', t.workers,
                'running', t.running,
                'withoutWorker', t.without_worker,
                'pending', t.pending,
                'lagSeconds', t.lag_seconds,
                'deadLetters', t.dead_letters,
                'countedAt', queen._utc_ms(t.counted_at),
                'recent', queen._task_activity(t.queue_id, r_window.step, r_window.since, r_window.until),
                'health', json_build_object('state', (t.health).state, 'affectedJobs', (t.health).affected, 'reason', (t.health).reason,
                    'delaySeconds', (t.health).delay_seconds),
                'unfinished', queen._unfinished_document(t.counts),
                'dueOrRunning', queen._due_or_running(t.counts, t.paused),
                'functions', ARRAY(
                    SELECT json_build_object('name', f.name, 'failingJobs', queen._failing_jobs(t.queue_id, f.subject_id, f.counts),
                        'unfinished', queen._unfinished_document(f.counts),
                        'recent', queen._task_activity(f.subject_id, r_window.step, r_window.since, r_window.until) - '{canceled,expired,deleted}'::text[])
                    FROM queen._task_functions(t.queue_id, (t.counts).functions) f))
                ORDER BY t.rank, t.queue COLLATE "C"),
            array_agg(queen._page_cursor(p_sort, t.rank, t.queue, '') ORDER BY t.rank, t.queue COLLATE "C"),
            p_limit, (SELECT count(*) FROM matching))
        FROM (
            SELECT * FROM matching m
            WHERE p_after IS NULL OR (m.rank, m.queue COLLATE "C") > (r_after.rank, r_after.name)
            ORDER BY m.rank, m.queue COLLATE "C"
            LIMIT p_limit + 1
        ) t);
END $$;
COMMENT ON FUNCTION queen.list_task_stats_v1(text, text, text, integer, integer, text, uuid) IS
'Returns a page of tasks with their health, their workers, their stored counts and what they have done in the last p_seconds. p_search '
'matches part of the name in any case. p_sort is name, pending (those without a worker first), failures or health '
'(the most affected jobs first). Pass the '
'result''s next as p_after to continue.';

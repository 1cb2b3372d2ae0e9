/*
 * Builds the response of GET /api/v1/stats/job-counts. The smallest tasks are counted now, so that the counts agree with
 * a short list. The others have those of the last statistics refresh.
 *
 * Bounds:    a few lookups for each task; 10,000 timers; as count_jobs_v1 for tasks that had 200 partitions or 2,000 jobs in all.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.count_task_jobs_v1(p_queue text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    c_max_timers CONSTANT integer := 10000;
    c_max_partitions CONSTANT integer := 200;
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    RETURN (
        -- The size of a task estimates the cost of a count in partitions: ten jobs cost as much as one, and the task itself five.
        -- The smallest tasks are counted now, as long as their sizes add up to at most c_max_partitions.
        WITH task AS MATERIALIZED (
            SELECT d.queue, d.queue_id, d.consumer_group, s.dead_letter_messages, s.last_computed_at,
                sum(z.size) OVER (ORDER BY z.size, d.queue) <= c_max_partitions AS is_small
            FROM queen._tasks() d
            LEFT JOIN LATERAL (SELECT * FROM queen.stats x WHERE x.queue_id = d.queue_id OFFSET 0) s ON true
            CROSS JOIN LATERAL (SELECT 5 + coalesce(s.child_count + (s.total_messages + s.dead_letter_messages) / 10, 0)) z (size)
            WHERE d.tenant_id = v_tenant AND (p_queue IS NULL OR d.queue = p_queue)
        ), scheduled AS MATERIALIZED (
            SELECT count(*) AS jobs FROM (
                SELECT FROM task t, LATERAL (SELECT FROM queen.log_timers x WHERE x.tenant_id = v_tenant AND x.queue = t.queue OFFSET 0) y
                LIMIT c_max_timers) z
        ), counted AS (
            -- n.counts is the fresh count, or NULL to use the stored one. In both, retrying includes postponed, which is subtracted
            -- below.
            SELECT CASE WHEN n.counts IS NULL THEN t.last_computed_at END AS at, coalesce(n.counts, (
                SELECT to_jsonb(c) || jsonb_build_object('retrying', c.retrying + c.postponed, 'dead_letter', t.dead_letter_messages, 'partial', c.approximate)
                FROM queen.task_counts c WHERE c.queue_id = t.queue_id), '{"partial": true}') AS counts
            FROM task t LEFT JOIN LATERAL (
                SELECT queen.count_jobs_v1(t.queue, t.consumer_group, v_tenant, c_max_partitions)::jsonb || jsonb_build_object('postponed',
                    (queen._count_unfinished_in(t.queue_id, t.consumer_group,
                        ARRAY(SELECT p.head FROM queen._task_partitions(t.queue_id, t.consumer_group, c_max_partitions) p), clock_timestamp())).postponed)
                WHERE t.is_small AND (SELECT s.jobs < c_max_timers FROM scheduled s) OFFSET 0) n (counts) ON true
        )
        SELECT json_build_object('scheduled', (SELECT s.jobs FROM scheduled s), 'moreScheduled', (SELECT s.jobs = c_max_timers FROM scheduled s),
            'pending', coalesce(sum(n.pending), 0), 'running', coalesce(sum(n.running), 0),
            'retrying', coalesce(sum(greatest(n.retrying - n.postponed, 0)), 0), 'postponed', coalesce(sum(n.postponed), 0),
            'deadLetters', coalesce(sum(n.dead_letter), 0), 'canceled', coalesce(sum(n.canceled), 0), 'completed', coalesce(sum(n.completed), 0),
            'canceledLastDay', (
                SELECT coalesce(sum(h.canceled + h.expired), 0) FROM queen.task_history h
                WHERE h.subject_id = CASE WHEN p_queue IS NULL THEN v_tenant ELSE (SELECT t.queue_id FROM task t) END AND h.step_seconds = 900),
            'approximate', bool_or(n.partial) IS TRUE, 'countedAt', queen._utc_ms(min(c.at)))
        FROM counted c, jsonb_to_record(c.counts)
            n (pending bigint, running bigint, retrying bigint, postponed bigint, dead_letter bigint, canceled bigint, completed bigint, partial boolean));
END $$;
COMMENT ON FUNCTION queen.count_task_jobs_v1(text, uuid) IS
'Counts the jobs of all tasks, or of one, by state. The counts of large tasks are those of the statistics refresh at countedAt. '
'It counts at most 10,000 scheduled jobs, and then sets moreScheduled. canceledLastDay includes the delayed jobs, which are no longer stored.';

/*
 * Counts the jobs of a queue by their state in a group.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    the queue's timers, and as _job_ranges for each partition. Pending and completed messages are not read.
 * Raises:    QN400 for an invalid name; QN404 for an unknown queue; QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.count_jobs_v1(p_queue text, p_group text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL)
RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET jit = off AS $$
DECLARE
    v_group text := coalesce(p_group, '__QUEUE_MODE__');
    v_queue_id uuid := queen._jobs_queue(p_queue, v_group, p_tenant_id);
    v_now timestamptz := clock_timestamp();
BEGIN
    RETURN (
        WITH counts AS (
            SELECT s.state, sum(CASE WHEN s.state = 'dead_letter' OR h.removed_frames = 0 THEN upper(u) - lower(u)
                ELSE queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, lower(u) - 1)
                    - queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, upper(u) - 1) END) AS jobs
            FROM queen.partition_head h, queen._job_ranges(h.id, v_group, v_now) s, unnest(s.offsets) u
            WHERE h.queue_id = v_queue_id
            GROUP BY 1)
        SELECT json_object_agg(n.state, CASE WHEN n.state = 'scheduled' THEN queen.count_timers_v1(p_queue, NULL, p_tenant_id)
            ELSE coalesce(c.jobs, 0) END ORDER BY n.ord)
        FROM unnest('{scheduled,pending,running,retrying,dead_letter,canceled,completed}'::text[]) WITH ORDINALITY n (state, ord)
        LEFT JOIN counts c USING (state));
END $$;
COMMENT ON FUNCTION queen.count_jobs_v1(text, text, uuid) IS
'Returns how many of a queue''s timers and stored messages are in each state for a consumer group, or for queue mode if '
'p_group is NULL. running includes canceling.';

-- What a dry run knows about the effects of an action on the runs that it has found.

/*
 * Counts the jobs of runs that an action would leave as they are. It cannot foresee duplicates, or a redrive that fails.
 *
 * Bounds:    the jobs.
 */
CREATE OR REPLACE FUNCTION queen._count_unaffected(p_action text, f queen._job_filter, p_runs queen._job_run[]) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_action = 'retry' THEN
        RETURN (SELECT sum(u.jobs - queen._count_backing_off(u, f.as_of)) FROM unnest(p_runs) u);
    ELSIF p_action = 'redrive' AND f.includes_caught IS NOT TRUE THEN
        RETURN queen._count_caught(ARRAY(
            SELECT d.id FROM unnest(p_runs) u CROSS JOIN LATERAL (
                SELECT x.id FROM queen.log_dlq x
                WHERE x.partition_id = u.partition_id AND x."offset" >= lower(u.offsets) AND x."offset" < upper(u.offsets)
                  AND x."offset" <@ u.offsets AND x.consumer_group = u.consumer_group
                  AND strpos(x.headers, 'regent-parent') > 0 OFFSET 0) d));
    ELSIF p_action = 'rerun' THEN -- under one run for each key, only a key's newest job runs again
        RETURN (
            SELECT sum(u.jobs - (SELECT h.head_offset <@ u.offsets FROM queen.partition_head h WHERE h.id = u.partition_id)::integer)
            FROM unnest(p_runs) u WHERE queen._job_key(u.name) IS NOT NULL AND queen._conflates(u.queue_id, u.consumer_group));
    END IF;
    RETURN 0;
END $$;

-- Counts the jobs of a run whose back-off _retry_runs would end.
CREATE OR REPLACE FUNCTION queen._count_backing_off(r queen._job_run, p_now timestamptz) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF (SELECT q.has_journals FROM queen.queues q WHERE q.id = r.queue_id) THEN
        r.offsets := r.offsets - queen._suspended_offsets(r, p_now);
    END IF;
    RETURN (
        SELECT count(*) FROM queen.log_open_messages m
        WHERE m.partition_id = r.partition_id AND m.consumer_group = r.consumer_group AND m."offset" >= lower(r.offsets)
          AND m."offset" < upper(r.offsets) AND m."offset" <@ r.offsets AND m.lease_id IS NULL AND m.due_at > p_now
    ) + coalesce((
        SELECT queen._count_offsets(r.offsets * queen._offsets(c.committed + 1, upper(r.offsets))) FROM queen.log_consumers c
        WHERE c.partition_id = r.partition_id AND c.consumer_group = r.consumer_group AND c.retry_at > p_now), 0);
END $$;

/*
 * Returns the spawns of the jobs of runs. Only a cancellation in the group of their task reaches the children.
 *
 * Bounds:    one lookup for each run; in a queue with journals, its spawns and redrives.
 */
CREATE OR REPLACE FUNCTION queen._spawns_of_runs(p_runs queen._job_run[]) RETURNS queen.job_spawns[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_queue_ids uuid[] := ARRAY(
        SELECT u.queue_id FROM (SELECT DISTINCT x.queue_id FROM unnest(p_runs) x) u
        WHERE (SELECT q.has_journals FROM queen.queues q WHERE q.id = u.queue_id));
BEGIN
    RETURN ARRAY(
        SELECT s.spawn FROM unnest(p_runs) u CROSS JOIN LATERAL (
            SELECT x FROM queen.job_spawns x
            WHERE x.partition_id = u.partition_id AND x."offset" >= lower(u.offsets) AND x."offset" < upper(u.offsets)
              AND x."offset" <@ u.offsets
            UNION ALL
            SELECT x.spawn FROM queen.log_redrives d, queen._journal_of(d.partition_id, d."offset") k, LATERAL (
                SELECT y FROM queen.job_spawns y WHERE y.partition_id = k.partition_id AND y."offset" = k."offset" OFFSET 0) x (spawn)
            WHERE d.partition_id = u.partition_id AND d."offset" >= lower(u.offsets) AND d."offset" < upper(u.offsets)
              AND d."offset" <@ u.offsets
        ) s (spawn)
        WHERE u.queue_id = ANY (v_queue_ids) AND (u.consumer_group <> queen._task_group(u.queue_id)) IS NOT TRUE);
END $$;

-- A job that waits keeps its ordered or unique key. If another parent's child needs that key, two parents can wait for each other.

/*
 * Returns the checks by which parents watch a message, or the children that cannot start before it has ended.
 *
 * Bounds:    100 checks of each kind.
 */
CREATE OR REPLACE FUNCTION queen._held_up_by(p_partition_id uuid, p_offset bigint) RETURNS SETOF queen.job_checks
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_queue queen.queues := (SELECT x FROM queen.queues x WHERE x.id = (SELECT o.queue_id FROM queen._owner(p_partition_id) o));
    v_key text := (SELECT queen._unique_key(s.headers[queen._frame_position(s, p_offset)])
        FROM queen._segment_at(p_partition_id, p_offset) s);
BEGIN
    RETURN QUERY
    -- The message itself, and in an ordered queue all later ones of its partition.
    (SELECT * FROM queen._watchers(p_partition_id, p_offset, CASE WHEN r_queue.ordered THEN 9223372036854775807 ELSE p_offset END) w
     WHERE w.item > 0 LIMIT 100)
    UNION ALL
    -- The children that are timers because they wait for its unique key.
    SELECT w.* FROM (
        SELECT queen._job_hash(t.tenant_id, t.queue, t.partition, t.transaction_id) AS hash FROM queen.log_timers t
        WHERE t.tenant_id = r_queue.tenant_id AND t.queue = r_queue.name AND t.unique_key = v_key
          AND t.key_role = 'awaits' LIMIT 100) t
    CROSS JOIN LATERAL queen._watchers(queen._timer_place(), t.hash, t.hash) w
    WHERE w.item > 0;
END $$;

/*
 * Reports whether the job that a check watches waits for itself, through children and their keys, and without a timeout. It searches
 * among the jobs that wait for this one, because those are few even if it has a million children.
 *
 * Bounds:    100 jobs.
 */
CREATE OR REPLACE FUNCTION queen._is_deadlocked(r_check queen.job_checks) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        -- is_start is true if the search has come back to the check's own job.
        WITH RECURSIVE waiting (partition_id, at, is_start) AS (
            SELECT r_check.watched_id, r_check.watched_offset, false
            UNION
            -- Add the parents that wait, without a timeout, for a child that this job holds up. own is the parent's own check.
            SELECT own.watched_id, own.watched_offset,
                (parent.partition_id, parent."offset") = (r_check.partition_id, r_check."offset")
            FROM waiting job
            CROSS JOIN LATERAL (
                SELECT DISTINCT c.partition_id, c."offset", c.name FROM queen._held_up_by(job.partition_id, job.at) c) parent
            LEFT JOIN LATERAL (
                SELECT x.watched_id, x.watched_offset FROM queen.job_checks x
                WHERE x.partition_id = parent.partition_id AND x."offset" = parent."offset" AND x.name = '' AND x.item = 0
                  AND num_nulls(x.watched_id) = 0 LIMIT 1) own ON true
            WHERE job.partition_id IS NOT NULL AND (
                SELECT true FROM queen.job_journal wait
                WHERE wait.partition_id = parent.partition_id AND wait."offset" = parent."offset" AND wait.state = 'waiting'
                  AND (wait.kind = 'child_wait' AND wait.name = parent.name AND wait.until IS NULL) IS TRUE LIMIT 1)
        )
        SELECT bool_or(job.is_start) FROM (SELECT * FROM waiting LIMIT 100) job);
END $$;

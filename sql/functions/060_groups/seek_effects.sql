-- A seek skips the unfinished messages before its target. But the jobs of a task end in any order, so a seek back to the last
-- hour would also end the older jobs that are still running, retrying or postponed, which nobody has asked for. A seek that repeats
-- a finished job of a task therefore leaves these alone. In an ordered partition, that includes the jobs that wait behind them.

/*
 * Reports whether a seek repeats a finished job of a task. A NULL p_partition means all partitions.
 *
 * Bounds:    the partitions written since p_since, up to the first with such a job.
 */
CREATE OR REPLACE FUNCTION queen._seek_keeps_started(p_queue_id uuid, p_group text, p_since timestamptz, p_partition text, p_offset bigint)
RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF num_nonnulls(p_since, p_offset) = 0 OR queen._task_group(p_queue_id) IS DISTINCT FROM p_group THEN
        RETURN false;
    END IF;
    RETURN EXISTS (
        SELECT
        FROM (
            SELECT p.id FROM queen._named_partition(p_queue_id, p_partition) p
            UNION ALL
            (SELECT p.id FROM queen.log_partitions p
             WHERE p_partition IS NULL AND p.queue_id = p_queue_id AND p.last_write_at >= queen._watermark_bound(date_trunc('second', p_since))
             ORDER BY p.last_write_at)
        ) u
        CROSS JOIN LATERAL (SELECT * FROM queen._partition_states(p_group) x WHERE x.id = u.id OFFSET 0) h
        CROSS JOIN LATERAL queen._position_before(h.id, h.log_start, h.head_offset, p_since, p_offset) t
        WHERE CASE WHEN h.committed > t.committed THEN EXISTS (
            SELECT FROM queen._states(h.id, p_group, greatest(t.committed + 1, h.log_start), h.committed, clock_timestamp()) s
            WHERE s.state IN ('completed', 'dead_letter', 'discarded', 'redriven', 'skipped')) END);
END $$;

/*
 * Defines what a seek does in each of the given partitions, for both the seek and its preview. target is the cursor's new
 * position, or NULL if it stays as it is. For a task, skipped leaves out the jobs that were canceled anyway.
 *
 * Bounds:    for each partition, as _position_before and _count_open; for a task, also as _states for the skipped offsets.
 */
CREATE OR REPLACE FUNCTION queen._seek_effects(
    p_queue_id uuid,
    p_group text,
    p_ids uuid[],
    p_since timestamptz,
    p_offset bigint,
    p_keeps_started boolean
) RETURNS TABLE (id uuid, target bigint, skipped bigint, repeated bigint, leases_ended bigint)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_is_task boolean := queen._task_group(p_queue_id) = p_group;
    r_subscription queen.consumer_groups_metadata := queen._stored_subscription(p_queue_id, p_group);
BEGIN
    RETURN QUERY
    SELECT x.id, CASE WHEN NOT k.stays THEN x.target END,
        CASE WHEN k.stays THEN 0
            ELSE coalesce(j.unfinished, greatest(x.distance, 0) + CASE WHEN p_keeps_started THEN 0 ELSE o.earlier END) END,
        greatest(-x.distance, 0) - o.later, -- an open message was pending anyway, so it is not repeated
        CASE WHEN k.stays THEN 0 ELSE (x.lease_expires_at > v_now IS TRUE)::integer + o.leases END
    FROM (
        SELECT h.id, h.log_start, f.committed, t.committed AS target, c.next_due, c.retry_at,
            CASE WHEN c.worker_id IS NOT NULL THEN c.lease_expires_at END AS lease_expires_at,
            queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, greatest(f.committed, h.log_start - 1))
                - queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, t.committed) AS distance
        FROM unnest(p_ids) u (id)
        CROSS JOIN LATERAL (SELECT * FROM queen.partition_head y WHERE y.id = u.id OFFSET 0) h
        LEFT JOIN LATERAL (
            SELECT * FROM queen.log_consumers y WHERE y.partition_id = h.id AND y.consumer_group = p_group
            OFFSET 0 -- one key lookup per partition
        ) c ON true
        CROSS JOIN LATERAL (SELECT coalesce(c.committed, queen._unstarted_position(r_subscription, h.id)) AS committed OFFSET 0) f
        CROSS JOIN LATERAL queen._position_before(h.id, h.log_start, h.head_offset, p_since, p_offset) t
        OFFSET 0
    ) x
    CROSS JOIN LATERAL (
        SELECT min(m."offset") AS first, count(*) FILTER (WHERE m."offset" BETWEEN x.log_start AND x.target) AS earlier,
            count(*) FILTER (WHERE m."offset" > greatest(x.target, x.log_start - 1)) AS later,
            count(DISTINCT m.lease_id) FILTER (WHERE m.due_at > v_now AND (m."offset" > x.target OR NOT p_keeps_started)) AS leases
        FROM queen.log_open_messages m WHERE x.next_due IS NOT NULL AND m.partition_id = x.id AND m.consumer_group = p_group
    ) o
    CROSS JOIN LATERAL (SELECT greatest(least(x.committed + 1, CASE WHEN NOT p_keeps_started THEN o.first END), x.log_start)) f (first)
    CROSS JOIN LATERAL (
        SELECT bool_or(s.state IN ('running', 'retrying', 'canceling')) AS has_started,
            CASE WHEN count(*) > 0 AND NOT queen._is_compacted(x.id)
                THEN coalesce(sum(queen._count_offsets(s.offsets)) FILTER (WHERE s.state IN ('pending', 'queued', 'running', 'retrying')), 0)::bigint
                END AS unfinished
        FROM queen._states(x.id, p_group, f.first, x.target, v_now) s WHERE v_is_task AND f.first <= x.target
    ) j
    CROSS JOIN LATERAL (SELECT (p_keeps_started AND x.committed < x.target AND (j.has_started OR x.retry_at IS NOT NULL)) IS TRUE) k (stays);
END $$;

-- Moves the cursors that _lock_cursors has locked as _seek_effects says. Locks as _move_cursors.
CREATE OR REPLACE FUNCTION queen._apply_seek(
    p_queue_id uuid,
    p_group text,
    p_ids uuid[],
    p_since timestamptz,
    p_offset bigint,
    p_keeps_started boolean,
    OUT cursors integer,
    OUT skipped bigint
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r record;
BEGIN
    p_ids := ARRAY(SELECT u.id FROM unnest(p_ids) u (id) ORDER BY u.id); -- the order of the locks
    -- A completion does not lock the cursor, and its message would count as skipped.
    PERFORM FROM unnest(p_ids) u (id) CROSS JOIN LATERAL (
        SELECT FROM queen.log_open_messages m WHERE m.partition_id = u.id AND m.consumer_group = p_group AND NOT p_keeps_started
        ORDER BY m."offset" FOR UPDATE) l;
    SELECT array_agg(e.id) FILTER (WHERE e.target IS NOT NULL) AS ids, array_agg(e.target) FILTER (WHERE e.target IS NOT NULL) AS targets,
        count(*) FILTER (WHERE e.target IS NULL) AS staying, coalesce(sum(e.skipped), 0) AS skipped
    INTO r FROM queen._seek_effects(p_queue_id, p_group, p_ids, p_since, p_offset, p_keeps_started) e;
    cursors := r.staying + queen._move_cursors(p_group, r.ids, r.targets, p_keeps_earlier_open => p_keeps_started);
    skipped := r.skipped;
END $$;

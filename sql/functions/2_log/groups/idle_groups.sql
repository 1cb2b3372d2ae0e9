/*
 * Returns the groups of a queue that have been inactive since p_before, hold no active lease, and have no controls. The
 * group of a task is never among them, because its jobs must outlast any outage of its workers.
 *
 * Isolation: READ COMMITTED.
 * Bounds:    the groups of the queue; its cursors for a group whose last lease may not have ended.
 */
CREATE OR REPLACE FUNCTION queen._idle_groups(
    p_queue_id uuid,
    p_before timestamptz,
    p_now timestamptz
) RETURNS text[]
LANGUAGE sql STABLE AS $$
    SELECT coalesce(array_agg(g.consumer_group ORDER BY g.consumer_group), '{}')
    FROM (
        SELECT a.consumer_group, max(a.leased_until) AS leased_until FROM queen.group_activity a
        WHERE a.queue_id = p_queue_id
        GROUP BY a.consumer_group
        HAVING max(a.last_active_at) < p_before AND NOT queen._has_controls(p_queue_id, a.consumer_group)
           AND a.consumer_group IS DISTINCT FROM (SELECT queen._task_group(p_queue_id))
    ) g
    -- No lease lasts beyond leased_until, so the cursors are read only before that time.
    WHERE g.leased_until <= p_now OR NOT EXISTS (
        SELECT FROM queen.log_partitions p
        CROSS JOIN LATERAL (
            SELECT * FROM queen.log_consumers x WHERE x.partition_id = p.id AND x.consumer_group = g.consumer_group OFFSET 0) c
        WHERE p.queue_id = p_queue_id AND ((c.worker_id IS NOT NULL AND c.lease_expires_at > p_now)
            OR queen._has_open_lease(c.partition_id, c.consumer_group, c.next_due, p_now)))
$$;

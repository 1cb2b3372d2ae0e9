/*
 * Returns the offset up to which completedRetentionSeconds may delete from a partition: the lowest of _read_positions,
 * or NULL if no group reads it. A group in p_idle_groups is ignored if it has been inactive since p_idle_before. If all
 * groups are idle, all count, so that unread messages are not treated as consumed. It is also NULL during a reset
 * of any group, whose cursors may yet move back.
 *
 * Locks:     the cursors and activity rows of idle groups, SKIP LOCKED; a locked row means that the group is active.
 *            None with p_no_lock.
 * Isolation: READ COMMITTED.
 * Bounds:    the partition's cursors and the queue's subscriptions.
 */
CREATE OR REPLACE FUNCTION queen._slowest_active(
    p_partition_id uuid,
    p_queue_id uuid,
    p_idle_groups text[],
    p_idle_before timestamptz,
    p_no_lock boolean
) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_idle text[]; -- at first the idle groups without a cursor here; in the end all that are ignored
    v_started text[]; -- the idle groups with a cursor here
BEGIN
    IF EXISTS (SELECT FROM queen.group_resets r WHERE r.queue_id = p_queue_id) THEN
        RETURN NULL;
    ELSIF coalesce(cardinality(p_idle_groups), 0) = 0 THEN
        RETURN (SELECT min(g.finished_to) FROM queen._read_positions(p_partition_id, p_queue_id) g);
    END IF;
    -- A group with a live lease, on its cursor (worker_id is the lease's id) or on an open message, is not idle.
    SELECT array_agg(g.consumer_group) FILTER (WHERE NOT g.has_cursor),
           array_agg(g.consumer_group) FILTER (WHERE g.has_cursor)
    INTO v_idle, v_started
    FROM queen._read_positions(p_partition_id, p_queue_id) g
    WHERE g.consumer_group = ANY (p_idle_groups)
      AND coalesce(g.worker_id IS NULL OR g.lease_expires_at <= clock_timestamp(), true)
      AND queen._has_open_lease(p_partition_id, g.consumer_group, g.next_due, clock_timestamp()) IS NOT TRUE;
    IF NOT p_no_lock AND v_started IS NOT NULL THEN
        v_started := ARRAY(
            SELECT l.consumer_group FROM queen.log_consumers l
            WHERE l.partition_id = p_partition_id AND l.consumer_group = ANY (v_started)
            FOR NO KEY UPDATE SKIP LOCKED);
    END IF;
    -- p_idle_groups was computed earlier, so check each group's activity again.
    v_idle := ARRAY(SELECT i.grp FROM unnest(v_idle || v_started) i (grp)
        WHERE queen._is_idle(p_queue_id, i.grp, p_idle_before, p_no_lock));
    RETURN (
        SELECT coalesce(min(g.finished_to) FILTER (WHERE g.consumer_group <> ALL (v_idle)), min(g.finished_to))
        FROM queen._read_positions(p_partition_id, p_queue_id) g);
END $$;

-- Returns _slowest_active, but calls it only if there are idle groups. The function is inlined.
CREATE OR REPLACE FUNCTION queen._consumed_to(p_partition_id uuid, p_queue_id uuid, p_idle_groups text[], p_idle_before timestamptz, p_no_lock boolean)
RETURNS TABLE (upto bigint)
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN EXISTS (SELECT FROM queen.group_resets r WHERE r.queue_id = p_queue_id) THEN NULL
        WHEN cardinality(p_idle_groups) > 0 THEN queen._slowest_active(p_partition_id, p_queue_id, p_idle_groups, p_idle_before, p_no_lock)
        ELSE (SELECT min(g.finished_to) FROM queen._read_positions(p_partition_id, p_queue_id) g) END
$$;

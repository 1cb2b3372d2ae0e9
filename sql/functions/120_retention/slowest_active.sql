/*
 * Returns the lowest committed offset among a partition's active groups, or NULL if it has no cursor. A group in
 * p_idle_groups is ignored if it has been inactive since p_idle_before. If all groups are idle, all count, so that
 * unread messages are not treated as consumed.
 *
 * Locks:     the cursors and activity rows of idle groups, SKIP LOCKED; a locked row means that the group is active.
 *            None with p_no_lock.
 * Isolation: READ COMMITTED.
 * Bounds:    the cursors of one partition.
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
    v_idle text[];
    v_slowest bigint;
BEGIN
    IF coalesce(cardinality(p_idle_groups), 0) = 0 THEN
        RETURN (SELECT min(c.committed) FROM queen.log_consumers c WHERE c.partition_id = p_partition_id);
    END IF;
    v_idle := ARRAY(
        SELECT l.consumer_group FROM queen.log_consumers l
        WHERE l.partition_id = p_partition_id AND l.consumer_group = ANY (p_idle_groups)
          AND coalesce(l.worker_id IS NULL OR l.lease_expires_at <= clock_timestamp(), true));
    IF NOT p_no_lock AND v_idle <> '{}' THEN
        v_idle := ARRAY(
            SELECT l.consumer_group FROM queen.log_consumers l
            WHERE l.partition_id = p_partition_id AND l.consumer_group = ANY (v_idle)
            FOR NO KEY UPDATE SKIP LOCKED);
    END IF;
    v_idle := ARRAY(SELECT i.grp FROM unnest(v_idle) i (grp)
        WHERE queen._is_idle(p_queue_id, i.grp, p_idle_before, p_no_lock));
    SELECT min(coalesce(c.committed, -1)) INTO v_slowest
    FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id AND c.consumer_group <> ALL (v_idle);
    RETURN coalesce(v_slowest,
        (SELECT min(coalesce(c.committed, -1)) FROM queen.log_consumers c WHERE c.partition_id = p_partition_id));
END $$;
REVOKE ALL ON FUNCTION queen._slowest_active(uuid, uuid, text[], timestamptz, boolean) FROM PUBLIC;

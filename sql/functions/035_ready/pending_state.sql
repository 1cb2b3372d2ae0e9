-- Returns the state of a partition for a group, or no row if the group has completed all its messages. The function is
-- inlined, and uses the clock reading p_now.
CREATE OR REPLACE FUNCTION queen._pending_state(p_partition_id uuid, p_group text, p_now timestamptz)
RETURNS TABLE (head_offset bigint, leased boolean, ready_in_seconds double precision)
LANGUAGE sql STABLE AS $$
    SELECT o.head_offset, (o.leased AND o.blocked_until > p_now) IS TRUE,
           date_part('epoch', CASE WHEN b.until > p_now THEN b.until
               ELSE least(coalesce(o.claimed_at, o.last_stamp), p_now) END - p_now)
    FROM (SELECT * FROM queen._group_partitions(p_group) x WHERE x.id = p_partition_id OFFSET 0) o
    CROSS JOIN LATERAL (
        SELECT greatest(o.blocked_until, CASE WHEN q.window_buffer > 0 OR q.delayed_processing > 0
            THEN queen._due_at(q.window_buffer, q.delayed_processing, o.id, o.log_start, o.committed) END) AS until,
            q.deleted_at
        FROM queen.queues q WHERE q.id = o.queue_id
        OFFSET 0
    ) b
    WHERE o.head_offset > coalesce(o.committed, -1) AND b.deleted_at IS NULL
$$;
REVOKE ALL ON FUNCTION queen._pending_state(uuid, text, timestamptz) FROM PUBLIC;

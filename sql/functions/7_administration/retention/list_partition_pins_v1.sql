/*
 * Returns the slowest groups of each partition that has pending messages, including ties. As in retention, idle
 * groups are ignored unless all groups are idle.
 *
 * Isolation: any; one statement.
 * Bounds:    partitions x groups of the tenant, or of the named queue.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_partition_pins_v1(
    p_queue text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.partition_pin_row
LANGUAGE sql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    WITH queue AS MATERIALIZED (
        SELECT q.id, q.name,
            queen._deletes_completed(q) AS completes,
            CASE WHEN q.group_idle_seconds > 0
                 THEN queen._idle_groups(q.id, clock_timestamp() - make_interval(secs => q.group_idle_seconds),
                     clock_timestamp())
                 ELSE '{}' END AS idle
        FROM queen.queues q
        WHERE q.tenant_id = (SELECT queen._tenant(p_tenant_id)) AND q.deleted_at IS NULL
          AND (p_queue IS NULL OR q.name = p_queue COLLATE "C")
    )
    SELECT q.name, h.name, c.consumer_group, d.done + 1, d.pending,
        (SELECT o.at FROM queen._oldest_pending_at(h.id, h.log_start, d.done + 1) o), a.last_active_at,
        CASE WHEN c.worker_id IS NOT NULL AND c.lease_expires_at > clock_timestamp() THEN c.lease_expires_at
            ELSE (queen._open_cursor(h.id, c.consumer_group, c.next_due, (c.open).lease_offset)).lease_expires_at END,
        q.completes, h.id, q.id
    FROM queue q
    JOIN queen.partition_head h ON h.queue_id = q.id
    CROSS JOIN LATERAL (
        SELECT l.*, coalesce(
            min(l.finished_to) FILTER (WHERE l.consumer_group <> ALL (q.idle)) OVER (),
            min(l.finished_to) OVER ()) AS slowest,
            bool_and(l.consumer_group = ANY (q.idle)) OVER () AS all_idle
        FROM queen._read_positions(h.id, q.id) l
    ) c
    CROSS JOIN LATERAL queen._unread(h.id, h.log_start, h.head_offset, h.removed_frames, c.committed, c.open) d
    LEFT JOIN LATERAL (
        SELECT max(x.last_active_at) AS last_active_at FROM queen.group_activity x
        WHERE x.queue_id = q.id AND x.consumer_group = c.consumer_group COLLATE "C"
    ) a ON true
    WHERE d.done = greatest(c.slowest, h.log_start - 1) AND (c.all_idle OR c.consumer_group <> ALL (q.idle))
      AND h.head_offset > d.done
    ORDER BY q.name, h.name COLLATE "C", c.consumer_group COLLATE "C"
$$;
COMMENT ON FUNCTION queen.list_partition_pins_v1(text, uuid) IS
'Returns the rows of partition_pins, optionally for one queue. They show which group prevents a partition''s messages '
'from counting as consumed.';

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
    -- unread.done is the offset up to which the group has finished everything.
    SELECT queue.name, head.name, reader.consumer_group, unread.done + 1 AS pinned_offset, unread.pending AS behind,
        (SELECT o.at FROM queen._oldest_pending_at(head.id, head.log_start, unread.done + 1) o) AS pinned_since,
        activity.last_active_at,
        -- The end of the lease on the cursor (worker_id is its id), or else of one on an open message.
        CASE WHEN reader.worker_id IS NOT NULL AND reader.lease_expires_at > clock_timestamp() THEN reader.lease_expires_at
            ELSE (queen._open_cursor(head.id, reader.consumer_group, reader.next_due,
                (reader.open).lease_offset)).lease_expires_at END AS leased_until,
        queue.completes AS holds_back, head.id, queue.id
    FROM queue
    JOIN queen.partition_head head ON head.queue_id = queue.id
    CROSS JOIN LATERAL (
        SELECT l.*, coalesce(
            min(l.finished_to) FILTER (WHERE l.consumer_group <> ALL (queue.idle)) OVER (),
            min(l.finished_to) OVER ()) AS slowest,
            bool_and(l.consumer_group = ANY (queue.idle)) OVER () AS all_idle
        FROM queen._read_positions(head.id, queue.id) l
    ) reader
    CROSS JOIN LATERAL queen._unread(head.id, head.log_start, head.head_offset, head.removed_frames, reader.committed,
        reader.open) unread
    LEFT JOIN LATERAL (
        SELECT max(x.last_active_at) AS last_active_at FROM queen.group_activity x
        WHERE x.queue_id = queue.id AND x.consumer_group = reader.consumer_group COLLATE "C"
    ) activity ON true
    WHERE unread.done = greatest(reader.slowest, head.log_start - 1) -- the group is one of the slowest
      AND (reader.all_idle OR reader.consumer_group <> ALL (queue.idle))
      AND head.head_offset > unread.done -- and has pending messages
    ORDER BY queue.name, head.name COLLATE "C", reader.consumer_group COLLATE "C"
$$;
COMMENT ON FUNCTION queen.list_partition_pins_v1(text, uuid) IS
'Returns the rows of partition_pins, optionally for one queue. They show which group prevents a partition''s messages '
'from counting as consumed.';

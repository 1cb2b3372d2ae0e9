/*
 * Counts the lag of every group that has a subscription or a cursor, for one tenant or, if p_tenant_id is NULL, for
 * all. The result agrees with _read_positions, but uses joins instead of a lookup per partition. The rate is 0.
 * Callers disable nested loops.
 *
 * Isolation: any; one statement.
 * Bounds:    partitions x groups, and the open messages; segment lookups only for unsettled partitions and lagging cursors.
 */
CREATE OR REPLACE FUNCTION queen._count_groups(
    p_tenant_id uuid,
    p_at timestamptz
) RETURNS SETOF queen.group_stats
LANGUAGE sql STABLE AS $$
    WITH live AS NOT MATERIALIZED (
        SELECT q.id FROM queen.queues q
        WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
    ),
    registered AS (
        SELECT m.queue_id, m.consumer_group, m AS subscription
        FROM queen.consumer_groups_metadata m
        JOIN live q ON q.id = m.queue_id
        WHERE m.partition_name = '' AND m.namespace = '' AND m.task = ''
    ),
    cursors AS (
        SELECT
            c.queue_id, c.consumer_group,
            count(*) AS partitions,
            count(*) FILTER (WHERE d.pending > 0) AS lagging,
            sum(d.pending)::bigint AS lag,
            min((SELECT s.at FROM queen._pending_since(
                c.id, c.log_start, c.head_offset, c.removed_frames, c.oldest_live_at, d.done) s))
                FILTER (WHERE c.head_offset > d.done) AS oldest,
            count(*) FILTER (WHERE c.stuck OR (c.open).stuck_offset IS NOT NULL) AS stuck,
            (count(*) FILTER (WHERE c.leased) + coalesce(sum((c.open).leases), 0))::bigint AS leases,
            sum(c.total_consumed - coalesce((c.open).unfinished, 0))::bigint AS consumed
        FROM (
            SELECT h.id, h.queue_id, h.log_start, h.head_offset, h.removed_frames, h.oldest_live_at, k.consumer_group,
                k.committed, k.total_consumed, k.worker_id IS NOT NULL AND k.lease_expires_at > p_at AS leased,
                queen._stuck_reason(k, greatest(k.committed, h.log_start - 1), p_at) IS NOT NULL AS stuck,
                queen._count_open(k.partition_id, k.consumer_group, k.next_due, p_at) AS open
            FROM queen.partition_head h
            JOIN live q ON q.id = h.queue_id
            JOIN queen.log_consumers k ON k.partition_id = h.id
            OFFSET 0 -- count the open messages once
        ) c
        CROSS JOIN LATERAL queen._unread(c.id, c.log_start, c.head_offset, c.removed_frames, c.committed, c.open) d
        GROUP BY c.queue_id, c.consumer_group
    ),
    unread AS (
        SELECT
            h.queue_id, r.consumer_group,
            count(*) AS lagging,
            sum(o.lag)::bigint AS lag,
            min((SELECT s.at FROM queen._pending_since(
                h.id, h.log_start, h.head_offset, h.removed_frames, h.oldest_live_at, d.done) s)) AS oldest
        FROM queen.partition_head h
        JOIN registered r ON r.queue_id = h.queue_id
            AND NOT queen._is_dormant(h.last_write_at, (r.subscription).passed_before)
        CROSS JOIN LATERAL (SELECT greatest(queen._unstarted_position(r.subscription, h.id), h.log_start - 1) AS done) d
        CROSS JOIN LATERAL (SELECT queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, d.done) AS lag) o
        WHERE o.lag > 0
          AND NOT EXISTS (
              SELECT FROM queen.log_consumers c WHERE c.partition_id = h.id AND c.consumer_group = r.consumer_group)
        GROUP BY h.queue_id, r.consumer_group
    )
    SELECT
        queue_id, consumer_group, r.queue_id IS NOT NULL, coalesce(c.partitions, 0),
        coalesce(c.lagging, 0) + coalesce(u.lagging, 0), coalesce(c.lag, 0) + coalesce(u.lag, 0),
        least(c.oldest, u.oldest),
        coalesce(c.stuck, 0), coalesce(c.leases, 0), coalesce(c.consumed, 0), 0::double precision
    FROM registered r
    LEFT JOIN unread u USING (queue_id, consumer_group)
    FULL JOIN cursors c USING (queue_id, consumer_group)
$$;

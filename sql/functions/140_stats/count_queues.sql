/*
 * Returns the timestamp of the oldest message after offset p_done, or NULL if there is none. STABLE allows inlining.
 *
 * Bounds:    two index lookups; none if nothing is pending, or if all of an uncompacted partition is.
 */
CREATE OR REPLACE FUNCTION queen._pending_since(
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_removed bigint,
    p_oldest_live_at timestamptz,
    p_done bigint
) RETURNS TABLE (at timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_head <= p_done THEN NULL
                WHEN p_done < p_log_start AND p_removed = 0 AND p_oldest_live_at IS NOT NULL THEN p_oldest_live_at
                ELSE (SELECT o.at FROM queen._oldest_pending_at(p_partition_id, p_log_start, p_done + 1) o) END
$$;

/*
 * Counts the given queues and their groups in one snapshot, with the same arithmetic as _backlog and _count_groups.
 * With p_scan it reads the cursors and dead letters of all queues in sequence, which is faster than a lookup per
 * partition if the given queues hold a large share of them. Callers disable nested loops, and use a
 * custom plan, in which the queue ids are hashed.
 *
 * Isolation: any; one statement.
 * Bounds:    partitions x groups rows and the dead letters; two segment lookups per unsettled partition and per
 *            partly consumed cursor, one per partition that retention has shortened but not emptied, and _frames_after
 *            for compacted ones. Never scans all segments.
 */
CREATE OR REPLACE FUNCTION queen._count_queues(p_queue_ids uuid[], p_scan boolean, p_at timestamptz)
RETURNS TABLE (queues queen.queue_count_row[], groups queen.group_stats[])
LANGUAGE sql STABLE AS $$
    WITH partitions AS MATERIALIZED (
        SELECT h.*, h.head - h.log_start + 1 - h.removed_frames AS total
        FROM (
            -- The view would start a segment lookup for every row, which costs more than the rest of the scan.
            SELECT p.id, p.queue_id, p.log_start, p.removed_frames, p.removed_bytes, p.oldest_live_at,
                CASE WHEN p.settled THEN p.last_offset
                     ELSE (SELECT v.head_offset FROM queen.partition_head v WHERE v.id = p.id) END AS head,
                CASE WHEN p.settled THEN p.last_cum
                     ELSE (SELECT v.head_cum FROM queen.partition_head v WHERE v.id = p.id) END AS head_cum
            FROM queen.log_partitions p
            WHERE p.queue_id = ANY (p_queue_ids)
            OFFSET 0
        ) h
    ),
    -- One row per cursor, and one without a group for each partition that has no cursor.
    cursors AS MATERIALIZED (
        SELECT p.id, p.queue_id, c.consumer_group, c.total_consumed, p.total > 0 AS has_messages,
            queen._owed(p.id, p.log_start, p.head, p.removed_frames, d.done) AS lag,
            CASE WHEN p.head > d.done THEN (SELECT s.at FROM queen._pending_since(
                p.id, p.log_start, p.head, p.removed_frames, p.oldest_live_at, d.done) s) END AS since,
            CASE WHEN c.lease_expires_at > p_at THEN
                CASE WHEN p.removed_frames = 0 THEN greatest(c.batch_end - d.done, 0)
                     ELSE queen._owed(p.id, p.log_start, p.head, p.removed_frames, d.done)
                        - queen._owed(p.id, p.log_start, p.head, p.removed_frames, c.batch_end) END END AS leased,
            c.worker_id IS NOT NULL AND c.lease_expires_at > p_at AS has_lease,
            queen._stuck_reason(c, d.done, p_at) IS NOT NULL AS stuck
        FROM partitions p
        LEFT JOIN (
            SELECT k.* FROM queen.log_consumers k WHERE p_scan
            UNION ALL
            SELECT k.* FROM partitions x
            CROSS JOIN LATERAL (SELECT * FROM queen.log_consumers y WHERE y.partition_id = x.id OFFSET 0) k
            WHERE NOT p_scan
        ) c ON c.partition_id = p.id
        CROSS JOIN LATERAL (SELECT greatest(c.committed, p.log_start - 1) AS done) d
    ),
    sizes AS MATERIALIZED (
        SELECT p.queue_id, count(*) AS partitions, count(*) FILTER (WHERE p.total > 0) AS with_messages,
            sum(p.total)::bigint AS total, sum(p.head + 1)::bigint AS pushed,
            sum((SELECT z.bytes FROM queen._partition_size(p.id, p.log_start, p.head_cum, p.removed_bytes) z))
                FILTER (WHERE p.total > 0)::bigint AS bytes
        FROM partitions p
        GROUP BY p.queue_id
    ),
    by_group AS MATERIALIZED (
        SELECT c.queue_id, c.consumer_group, count(*) AS partitions,
            count(*) FILTER (WHERE c.has_messages) AS with_messages, count(*) FILTER (WHERE c.lag > 0) AS lagging,
            sum(c.lag)::bigint AS lag, min(c.since) AS oldest, count(*) FILTER (WHERE c.stuck) AS stuck,
            count(*) FILTER (WHERE c.has_lease) AS leases, sum(c.total_consumed)::bigint AS consumed
        FROM cursors c
        WHERE c.consumer_group IS NOT NULL
        GROUP BY c.queue_id, c.consumer_group
    ),
    registered AS MATERIALIZED (
        SELECT m.queue_id, m.consumer_group, m AS subscription FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = ANY (p_queue_ids) AND m.partition_name = '' AND m.namespace = '' AND m.task = ''
    ),
    -- A registered group also lags in the partitions in which it has no cursor; see _group_positions.
    incomplete AS MATERIALIZED (
        SELECT r.* FROM registered r
        JOIN sizes s USING (queue_id)
        LEFT JOIN by_group g USING (queue_id, consumer_group)
        WHERE coalesce(g.with_messages, 0) < s.with_messages
    ),
    unstarted AS MATERIALIZED (
        SELECT p.id, p.queue_id, r.consumer_group, o.lag,
            (SELECT s.at FROM queen._pending_since(
                p.id, p.log_start, p.head, p.removed_frames, p.oldest_live_at, d.done) s) AS since
        FROM partitions p
        JOIN incomplete r ON r.queue_id = p.queue_id
        CROSS JOIN LATERAL (SELECT greatest(queen._unstarted_position(r.subscription, p.id), p.log_start - 1) AS done) d
        CROSS JOIN LATERAL (SELECT queen._owed(p.id, p.log_start, p.head, p.removed_frames, d.done) AS lag) o
        WHERE EXISTS (SELECT FROM incomplete) AND o.lag > 0
          AND NOT EXISTS (SELECT FROM cursors c WHERE c.id = p.id AND c.consumer_group = r.consumer_group)
    ),
    unread AS (
        SELECT u.queue_id, u.consumer_group, count(*) AS lagging, sum(u.lag)::bigint AS lag, min(u.since) AS oldest
        FROM unstarted u
        GROUP BY u.queue_id, u.consumer_group
    ),
    -- The partitions that are not fully consumed, or have dead letters.
    backlog AS (
        SELECT b.queue_id, max(b.lag) FILTER (WHERE b.counts) AS pending, min(b.since) FILTER (WHERE b.counts) AS since,
            sum(b.leased) AS leased, max(b.dead) AS dead, max(b.total) AS total
        FROM (
            -- Queue mode, or the lack of any cursor, counts only in partitions that no named group reads.
            SELECT c.id, c.queue_id, c.lag, c.since, c.leased, NULL::bigint AS dead, NULL::bigint AS total,
                (c.consumer_group <> '__QUEUE_MODE__') IS TRUE
                OR c.queue_id NOT IN (SELECT r.queue_id FROM registered r WHERE r.consumer_group <> '__QUEUE_MODE__')
                    AND (c.consumer_group IS NULL OR g.groups = 1
                        OR (SELECT count(*) FROM queen.log_consumers k WHERE k.partition_id = c.id) = 1) AS counts
            FROM cursors c
            LEFT JOIN (SELECT x.queue_id, count(*) AS groups FROM by_group x GROUP BY x.queue_id) g USING (queue_id)
            WHERE c.lag > 0 OR c.leased > 0
            UNION ALL
            SELECT u.id, u.queue_id, u.lag, u.since, NULL, NULL, NULL, true FROM unstarted u
            WHERE u.consumer_group <> '__QUEUE_MODE__'
            UNION ALL
            SELECT p.id, p.queue_id, NULL, NULL, NULL, d.dead, p.total, false
            FROM partitions p
            JOIN (
                SELECT l.partition_id, count(*) AS dead FROM queen.log_dlq l WHERE p_scan GROUP BY l.partition_id
                UNION ALL
                SELECT x.id, (SELECT count(*) FROM queen.log_dlq l WHERE l.partition_id = x.id)
                FROM partitions x WHERE NOT p_scan
            ) d ON d.partition_id = p.id AND d.dead > 0
        ) b
        GROUP BY b.queue_id, b.id
    )
    SELECT
        ARRAY(
            SELECT ROW(q.id, coalesce(s.partitions, 0), coalesce(s.total, 0), coalesce(b.pending, 0),
                coalesce(b.processing, 0), coalesce(s.total, 0) - coalesce(b.pending, 0) - coalesce(b.not_completed, 0),
                coalesce(b.dead, 0), b.oldest, coalesce(s.pushed, 0), coalesce(s.bytes, 0))::queen.queue_count_row
            FROM unnest(p_queue_ids) q (id)
            LEFT JOIN sizes s ON s.queue_id = q.id
            LEFT JOIN (
                SELECT x.queue_id, sum(x.pending) AS pending, sum(x.dead) AS dead, min(x.since) AS oldest,
                    sum(least(x.leased, coalesce(x.pending, 0))) FILTER (WHERE x.leased > 0) AS processing,
                    sum(least(x.dead, x.total - coalesce(x.pending, 0))) AS not_completed
                FROM backlog x
                GROUP BY x.queue_id
            ) b ON b.queue_id = q.id),
        ARRAY(
            SELECT ROW(queue_id, consumer_group, r.queue_id IS NOT NULL, coalesce(g.partitions, 0),
                coalesce(g.lagging, 0) + coalesce(u.lagging, 0), coalesce(g.lag, 0) + coalesce(u.lag, 0),
                least(g.oldest, u.oldest),
                coalesce(g.stuck, 0), coalesce(g.leases, 0), coalesce(g.consumed, 0), 0)::queen.group_stats
            FROM registered r
            LEFT JOIN unread u USING (queue_id, consumer_group)
            FULL JOIN by_group g USING (queue_id, consumer_group))
$$;

/*
 * Counts the given queues and their groups in one snapshot, with the same arithmetic as _backlog and _read_positions.
 * With p_scan it reads the partitions, cursors and dead letters of all queues from p_first_id to before p_next_id, which
 * is faster than a lookup per partition if the given queues hold a large share of them. Callers disable nested loops,
 * and with many queues use a custom plan, in which their ids are hashed.
 *
 * Isolation: any; one statement.
 * Bounds:    partitions x groups rows, the open messages and the dead letters; two segment lookups per unsettled
 *            partition and per partly consumed cursor, one per partition that retention has shortened but not emptied,
 *            and _frames_after for compacted ones. Never scans all segments.
 */
CREATE OR REPLACE FUNCTION queen._count_queues(
    p_queue_ids uuid[],
    p_scan boolean,
    p_at timestamptz,
    p_first_id uuid DEFAULT '00000000-0000-0000-0000-000000000000',
    p_next_id uuid DEFAULT 'ffffffff-ffff-ffff-ffff-ffffffffffff'
) RETURNS TABLE (queues queen.queue_count_row[], groups queen.group_stats[])
LANGUAGE sql STABLE AS $$
    WITH partitions AS MATERIALIZED (
        SELECT h.*, h.head - h.log_start + 1 - h.removed_frames AS total
        FROM (
            -- The view would start a segment lookup for every row, which costs more than the rest of the scan.
            SELECT p.id, p.queue_id, p.log_start, p.removed_frames, p.removed_bytes, p.oldest_live_at, p.last_write_at,
                p.created_at, p.first_offset,
                CASE WHEN p.settled THEN p.last_offset
                     ELSE (SELECT v.head_offset FROM queen.partition_head v WHERE v.id = p.id) END AS head,
                CASE WHEN p.settled THEN p.last_cum
                     ELSE (SELECT v.head_cum FROM queen.partition_head v WHERE v.id = p.id) END AS head_cum,
                CASE WHEN p.settled THEN p.last_stamp
                     ELSE (SELECT v.head_stamp FROM queen.partition_head v WHERE v.id = p.id) END AS head_stamp
            FROM queen.log_partitions p
            -- IS TRUE keeps the planner from the queue's index.
            WHERE p_scan AND p.id >= p_first_id AND p.id < p_next_id AND (p.queue_id = ANY (p_queue_ids)) IS TRUE
               OR NOT p_scan AND p.queue_id = ANY (p_queue_ids)
            OFFSET 0
        ) h
    ),
    -- One row per cursor, and one without a group for each partition that has no cursor.
    cursors AS MATERIALIZED (
        SELECT c.id, c.queue_id, c.consumer_group, c.total > 0 AS has_messages, c.open, d.pending AS lag,
            CASE WHEN c.head > d.done THEN (SELECT s.at FROM queen._pending_since(
                c.id, c.log_start, c.head, c.removed_frames, c.oldest_live_at, d.done) s) END AS since,
            queen._leased(c.id, c.log_start, c.head, c.removed_frames, c.committed, c.leased_to)
                + coalesce((c.open).processing, 0) AS leased,
            num_nonnulls(c.leased_to) + coalesce((c.open).leases, 0) AS leases,
            c.total_consumed - coalesce((c.open).unfinished, 0) AS consumed,
            c.stuck OR (c.open).stuck_offset IS NOT NULL AS stuck
        FROM (
            SELECT p.*, k.consumer_group, k.committed, k.total_consumed,
                CASE WHEN k.lease_expires_at > p_at THEN k.batch_end END AS leased_to,
                queen._stuck_reason(k, greatest(k.committed, p.log_start - 1), p_at) IS NOT NULL AS stuck,
                queen._count_open(p.id, k.consumer_group, k.next_due, p_at) AS open
            FROM partitions p
            LEFT JOIN (
                SELECT y.* FROM queen.log_consumers y
                WHERE p_scan AND y.partition_id >= p_first_id AND y.partition_id < p_next_id
                UNION ALL
                SELECT z.* FROM partitions x
                CROSS JOIN LATERAL (SELECT * FROM queen.log_consumers y WHERE y.partition_id = x.id OFFSET 0) z
                WHERE NOT p_scan
            ) k ON k.partition_id = p.id
            OFFSET 0 -- count the open messages once
        ) c
        CROSS JOIN LATERAL queen._unread(c.id, c.log_start, c.head, c.removed_frames, c.committed, c.open) d
    ),
    sizes AS MATERIALIZED (
        SELECT p.queue_id, count(*) AS partitions, count(*) FILTER (WHERE p.total > 0) AS with_messages,
            sum(p.total)::bigint AS total, sum(p.head + 1 - p.first_offset)::bigint AS pushed,
            sum((SELECT z.bytes FROM queen._partition_size(p.id, p.log_start, p.head_cum, p.removed_bytes) z))
                FILTER (WHERE p.total > 0)::bigint AS bytes,
            max(p.head_stamp) FILTER (WHERE p.head >= p.log_start) AS newest
        FROM partitions p
        GROUP BY p.queue_id
    ),
    by_group AS MATERIALIZED (
        SELECT c.queue_id, c.consumer_group, count(*) AS partitions,
            count(*) FILTER (WHERE c.has_messages) AS with_messages, count(*) FILTER (WHERE c.lag > 0) AS lagging,
            sum(c.lag)::bigint AS lag, min(c.since) AS oldest, count(*) FILTER (WHERE c.stuck) AS stuck,
            sum(c.leases)::bigint AS leases, sum(c.consumed)::bigint AS consumed, sum((c.open).unfinished) AS open
        FROM cursors c
        WHERE c.consumer_group IS NOT NULL
        GROUP BY c.queue_id, c.consumer_group
    ),
    registered AS MATERIALIZED (
        SELECT m.queue_id, m.consumer_group, m AS subscription FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = ANY (p_queue_ids) AND m.partition_name = '' AND m.namespace = '' AND m.task = ''
    ),
    -- A registered group also lags in the partitions in which it has no cursor; see _read_positions.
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
        JOIN incomplete r ON r.queue_id = p.queue_id AND p.total > 0
            AND NOT queen._is_dormant(p.last_write_at, (r.subscription).passed_before)
        CROSS JOIN LATERAL (
            -- A group that replays a wide queue has all of most partitions to read, which needs no lookup.
            SELECT greatest(p.log_start - 1, CASE
                WHEN (p.oldest_live_at >= (r.subscription).replay_from AND p.created_at < (r.subscription).created_at) IS NOT TRUE
                THEN queen._unstarted_position(r.subscription, p.id) END) AS done
            OFFSET 0 -- compute it once
        ) d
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
        SELECT b.queue_id, min(b.since) FILTER (WHERE b.counts) AS since,
            -- Groups can have different messages open, so the one with the most need not have all that are pending.
            CASE WHEN count(*) FILTER (WHERE b.counts) > 1 AND max(b.open) FILTER (WHERE b.counts) > 0
                THEN max(b.lag - coalesce(b.open, 0)) FILTER (WHERE b.counts)
                    + (queen._count_open_backlog(b.id, p_group => NULL, p_at => p_at)).pending
                ELSE max(b.lag) FILTER (WHERE b.counts) END AS pending,
            sum(b.leased) AS leased, max(b.dead) AS dead, max(b.total) AS total
        FROM (
            -- Queue mode, or the lack of any cursor, counts only in partitions that no named group reads.
            SELECT c.id, c.queue_id, c.lag, (c.open).pending AS open, c.since, c.leased, NULL::bigint AS dead,
                NULL::bigint AS total,
                (c.consumer_group <> '__QUEUE_MODE__') IS TRUE
                OR c.queue_id NOT IN (SELECT r.queue_id FROM registered r WHERE r.consumer_group <> '__QUEUE_MODE__')
                    AND (c.consumer_group IS NULL OR g.groups = 1
                        OR (SELECT count(*) FROM queen.log_consumers k WHERE k.partition_id = c.id) = 1) AS counts
            FROM cursors c
            LEFT JOIN (SELECT x.queue_id, count(*) AS groups FROM by_group x GROUP BY x.queue_id) g USING (queue_id)
            WHERE c.lag > 0 OR c.leased > 0
            UNION ALL
            SELECT u.id, u.queue_id, u.lag, NULL, u.since, NULL, NULL, NULL, true FROM unstarted u
            WHERE u.consumer_group <> '__QUEUE_MODE__'
            UNION ALL
            SELECT p.id, p.queue_id, NULL, NULL, NULL, NULL, d.dead, p.total, false
            FROM partitions p
            JOIN (
                SELECT l.partition_id, count(*) AS dead FROM queen.log_dlq l
                WHERE p_scan AND l.partition_id >= p_first_id AND l.partition_id < p_next_id GROUP BY l.partition_id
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
                coalesce(b.dead, 0), b.oldest, coalesce(s.pushed, 0), coalesce(s.bytes, 0),
                coalesce(o.open, 0), s.newest)::queen.queue_count_row
            FROM unnest(p_queue_ids) q (id)
            LEFT JOIN sizes s ON s.queue_id = q.id
            LEFT JOIN (SELECT g.queue_id, sum(g.open) AS open FROM by_group g GROUP BY g.queue_id) o ON o.queue_id = q.id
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

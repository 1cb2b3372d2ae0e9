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
REVOKE ALL ON FUNCTION queen._pending_since(uuid, bigint, bigint, bigint, timestamptz, bigint) FROM PUBLIC;

/*
 * Counts the messages of all live queues with the same arithmetic as _backlog. Settled partitions, normally almost
 * all, need one scan of the partitions and one of the cursors. Unsettled partitions and those with active leases or
 * dead letters are examined individually.
 *
 * Isolation: any; one statement.
 * Bounds:    partitions x groups rows and the dead letters; one segment lookup per unsettled partition, two per
 *            partly consumed one, and _frames_after for compacted ones. Never scans all segments.
 */
CREATE OR REPLACE FUNCTION queen._count_queues(p_at timestamptz) RETURNS SETOF queen.queue_count_row
LANGUAGE sql STABLE AS $$
    WITH settled AS (
        SELECT
            p.queue_id,
            count(*) AS partitions,
            sum(p.last_offset + 1)::bigint AS pushed,
            sum(p.last_offset - p.log_start + 1 - p.removed_frames)::bigint AS total,
            sum(queen._owed(p.id, p.log_start, p.last_offset, p.removed_frames, w.done))::bigint AS pending,
            min((SELECT o.at FROM queen._pending_since(
                p.id, p.log_start, p.last_offset, p.removed_frames, p.oldest_live_at, w.done) o)) AS oldest
        FROM queen.log_partitions p
        LEFT JOIN (
            -- Do not filter by lease: a partition whose leases have ended would appear unread.
            SELECT
                k.partition_id,
                coalesce(min(k.committed) FILTER (WHERE k.consumer_group <> '__QUEUE_MODE__'),
                    min(k.committed)) AS committed
            FROM queen.log_consumers k
            GROUP BY k.partition_id
        ) s ON s.partition_id = p.id
        CROSS JOIN LATERAL (
            SELECT greatest(s.committed, p.log_start - 1) AS done
        ) w
        WHERE p.settled
        GROUP BY p.queue_id
    ),
    unsettled AS (
        SELECT
            h.queue_id,
            count(*) AS partitions,
            sum(h.head_offset + 1)::bigint AS pushed,
            sum(h.head_offset - h.log_start + 1 - h.removed_frames)::bigint AS total,
            sum(queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, w.done))::bigint AS pending,
            min((SELECT o.at FROM queen._pending_since(
                h.id, h.log_start, h.head_offset, h.removed_frames, h.oldest_live_at, w.done) o)) AS oldest
        FROM queen.partition_head h
        CROSS JOIN LATERAL (
            SELECT greatest(coalesce(min(k.committed) FILTER (WHERE k.consumer_group <> '__QUEUE_MODE__'),
                min(k.committed)), h.log_start - 1) AS done
            FROM queen.log_consumers k
            WHERE k.partition_id = h.id
        ) w
        WHERE NOT h.settled
        GROUP BY h.queue_id
    ),
    special AS (
        SELECT
            h.queue_id,
            sum(least(w.leased, o.pending))::bigint AS processing,
            sum(x.dead)::bigint AS dead,
            sum(o.done - greatest(o.done - x.dead, 0))::bigint AS not_completed
        FROM (
            SELECT m.partition_id, sum(m.letters)::bigint AS dead
            FROM (
                SELECT d.partition_id, 1 AS letters FROM queen.log_dlq d
                UNION ALL
                SELECT k.partition_id, 0 FROM queen.log_consumers k WHERE k.lease_expires_at > p_at
            ) m
            GROUP BY m.partition_id
        ) x
        JOIN queen.partition_head h ON h.id = x.partition_id
        CROSS JOIN LATERAL (
            SELECT
                greatest(coalesce(min(k.committed) FILTER (WHERE k.consumer_group <> '__QUEUE_MODE__'),
                    min(k.committed)), h.log_start - 1) AS done,
                coalesce(sum(CASE
                    WHEN h.removed_frames = 0 THEN greatest(k.batch_end - greatest(k.committed, h.log_start - 1), 0)
                        ELSE queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames,
                            greatest(k.committed, h.log_start - 1))
                             - queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, k.batch_end) END)
                    FILTER (WHERE k.lease_expires_at > p_at), 0) AS leased
            FROM queen.log_consumers k
            WHERE k.partition_id = h.id
        ) w
        CROSS JOIN LATERAL (
            SELECT t.pending, h.head_offset - h.log_start + 1 - h.removed_frames - t.pending AS done
            FROM (SELECT queen._owed(h.id, h.log_start, h.head_offset, h.removed_frames, w.done) AS pending) t
        ) o
        GROUP BY h.queue_id
    )
    SELECT
        q.id,
        coalesce(a.partitions, 0) + coalesce(b.partitions, 0),
        coalesce(a.total, 0) + coalesce(b.total, 0),
        coalesce(a.pending, 0) + coalesce(b.pending, 0),
        coalesce(c.processing, 0),
        coalesce(a.total, 0) + coalesce(b.total, 0) - coalesce(a.pending, 0) - coalesce(b.pending, 0)
            - coalesce(c.not_completed, 0),
        coalesce(c.dead, 0),
        least(a.oldest, b.oldest),
        coalesce(a.pushed, 0) + coalesce(b.pushed, 0)
    FROM queen.queues q
    LEFT JOIN settled a ON a.queue_id = q.id
    LEFT JOIN unsettled b ON b.queue_id = q.id
    LEFT JOIN special c ON c.queue_id = q.id
    WHERE q.deleted_at IS NULL
$$;
REVOKE ALL ON FUNCTION queen._count_queues(timestamptz) FROM PUBLIC;

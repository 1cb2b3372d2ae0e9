/*
 * Returns the backlog of each partition of a queue for p_group. If that is NULL, the slowest named group decides, and queue mode
 * (the consumers without a group) only where no named group reads; _counted_positions defines this. With p_skip_finished it leaves
 * out the ranges of partitions that are known to have nothing pending (../counting/ranges.sql). With p_sample it has only that
 * many partitions, which _sample_partitions chooses.
 *
 * Isolation: any; one statement.
 * Bounds:    partitions x groups rows, the open messages, one segment lookup per unsettled partition, and
 *            _frames_after for compacted partitions.
 */
CREATE OR REPLACE FUNCTION queen._backlog(
    p_queue_id uuid,
    p_group text,
    p_skip_finished boolean DEFAULT false,
    p_sample integer DEFAULT NULL
) RETURNS SETOF queen.backlog_row
LANGUAGE sql STABLE AS $$
    WITH subscribed AS MATERIALIZED (
        SELECT queen._subscribed_groups(p_queue_id, p_group) AS groups
    )
    SELECT
        counted.id, counted.queue_id, counted.name, counted.created_at, counted.log_start, counted.head_offset, counted.head_stamp,
        greatest(counted.head_offset - counted.log_start + 1 - counted.removed_frames, 0) AS total,
        counted.done + 1 AS next_offset,
        counted.pending,
        least(counted.leased, counted.pending) AS processing
    FROM (
        SELECT
            head.*, cursors.leased + coalesce((slowest.open).processing, 0) AS leased, unread.done, unread.pending
        FROM (
            -- The arguments select one of the three branches.
            SELECT * FROM queen.partition_head x WHERE x.queue_id = p_queue_id AND NOT p_skip_finished AND p_sample IS NULL
            UNION ALL
            SELECT * FROM queen._unfinished_partitions(p_queue_id) WHERE p_skip_finished AND p_sample IS NULL
            UNION ALL
            (SELECT * FROM queen._sample_partitions(p_queue_id, p_group, '{}', p_sample) WHERE p_sample IS NOT NULL LIMIT p_sample)
        ) head
        -- The partition's cursors. committed is the lowest of the named groups, or else that of queue mode, or else -1 for nothing
        -- read. started counts the subscribed groups that have a cursor.
        CROSS JOIN LATERAL (
            SELECT
                coalesce(
                    min(c.committed) FILTER (WHERE p_group IS NOT NULL OR c.consumer_group <> '__QUEUE_MODE__'),
                    min(c.committed),
                    -1) AS committed,
                count(*) FILTER (WHERE c.consumer_group = ANY ((SELECT s.groups FROM subscribed s)::text[])) AS started,
                coalesce(sum(queen._leased(head.id, head.log_start, head.head_offset, head.removed_frames, c.committed, c.batch_end))
                    FILTER (WHERE c.lease_expires_at > statement_timestamp()), 0)::bigint AS leased,
                count(c.next_due) > 0 AS has_open
            FROM queen.log_consumers c
            WHERE c.partition_id = head.id
              AND (p_group IS NULL OR c.consumer_group = p_group COLLATE "C")
        ) cursors
        -- If a subscribed group has no cursor, the more expensive _counted_positions must tell where it would start.
        CROSS JOIN LATERAL (
            SELECT
                CASE WHEN cursors.started = (SELECT cardinality(s.groups) FROM subscribed s) THEN cursors.committed
                    ELSE (SELECT min(g.committed) FROM queen._counted_positions(head.id, head.queue_id, p_group) g)
                    END AS committed,
                CASE WHEN cursors.has_open THEN queen._count_open_backlog(head.id, p_group, statement_timestamp()) END AS open
            OFFSET 0 -- compute them once
        ) slowest
        CROSS JOIN LATERAL queen._unread(head.id, head.log_start, head.head_offset, head.removed_frames,
            slowest.committed, slowest.open) unread
        OFFSET 0 -- compute pending once
    ) counted
$$;

-- Returns the time of the first stored message at or after an offset, or NULL. The result is one row. A table function is inlined
-- into its caller; a scalar one would start an executor for each call.
CREATE OR REPLACE FUNCTION queen._oldest_pending_at(
    p_partition_id uuid,
    p_log_start bigint,
    p_offset bigint
) RETURNS TABLE (at timestamptz)
LANGUAGE sql STABLE AS $$
    -- Two index lookups: the segment that covers the offset, otherwise the next one. Frames removed by compaction are
    -- skipped.
    SELECT coalesce(
        (SELECT c.created_at
         FROM (
             SELECT s.created_at, queen._last_offset(s) AS last
             FROM queen.log_segments s
             WHERE s.partition_id = p_partition_id AND s.base_offset BETWEEN p_log_start AND p_offset
             ORDER BY s.base_offset DESC
             LIMIT 1
         ) c
         WHERE c.last >= p_offset),
        (SELECT s.created_at
         FROM queen.log_segments s
         WHERE s.partition_id = p_partition_id AND s.base_offset > p_offset AND s.base_offset >= p_log_start
           AND s.frames > 0
         ORDER BY s.base_offset
         LIMIT 1))
$$;
COMMENT ON FUNCTION queen._oldest_pending_at(uuid, bigint, bigint) IS
'Returns the timestamp of the first segment that holds a message at or after an offset.';

/*
 * Counts the messages after offset p_done. This is offset arithmetic unless compaction has removed frames. STABLE allows inlining.
 * p_removed is the partition's removed_frames: the messages between its log start and head that no longer exist.
 *
 * Bounds:    constant without compaction or if nothing was consumed; otherwise as _frames_after.
 */
CREATE OR REPLACE FUNCTION queen._owed(
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_removed bigint,
    p_done bigint
) RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_head <= p_done THEN 0
                WHEN p_removed = 0 THEN p_head - p_done
                WHEN p_done < p_log_start THEN p_head - p_log_start + 1 - p_removed
                ELSE queen._frames_after(p_partition_id, p_log_start, p_head, p_removed, p_done) END
$$;

/*
 * Counts the frames after an offset in a compacted partition. If more than 10000 segments follow, returns an upper
 * bound: the smaller of the distance to the head and the partition's total. If last_gap is known, only the segments up to
 * it are read, and the result is exact.
 * last_gap is an offset above which no message has been removed.
 *
 * Bounds:    10001 segment rows or those up to last_gap, and one array of offsets.
 */
CREATE OR REPLACE FUNCTION queen._frames_after(
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_removed bigint,
    p_done bigint
) RETURNS bigint
LANGUAGE sql STABLE COST 10000 AS $$
    WITH gap AS (SELECT p.last_gap FROM queen.log_partitions p WHERE p.id = p_partition_id)
    SELECT CASE WHEN count(*) <= 10000 OR (SELECT g.last_gap FROM gap g) IS NOT NULL THEN p_head - p_done - coalesce(sum(x.removed), 0)
                ELSE least(p_head - p_done, p_head - p_log_start + 1 - p_removed) END::bigint
    FROM (
        -- The frames after p_done that each segment has lost. offsets lists the remaining ones, and is NULL if it has lost none.
        SELECT CASE WHEN s.offsets IS NULL THEN 0
                    WHEN s.base_offset > p_done THEN s.end_offset - s.base_offset + 1 - s.frames
                    ELSE s.end_offset - p_done
                        - (SELECT count(*) FROM unnest(s.offsets) o WHERE o > p_done) END AS removed
        FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.end_offset > p_done AND s.base_offset >= greatest(p_log_start, (
            SELECT x.base_offset FROM queen.log_segments x
            WHERE x.partition_id = p_partition_id AND x.base_offset <= p_done
            ORDER BY x.base_offset DESC LIMIT 1))
          AND s.base_offset <= (SELECT coalesce(g.last_gap, p_head) FROM gap g)
        ORDER BY s.base_offset DESC
        LIMIT (SELECT 10001 FROM gap g WHERE g.last_gap IS NULL) -- NULL, and so no limit, if last_gap is known
    ) x
$$;

-- Returns the offset of a segment's last frame, or NULL if compaction emptied the segment.
CREATE OR REPLACE FUNCTION queen._last_offset(
    r_seg queen.log_segments
) RETURNS bigint
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN r_seg.offsets IS NULL THEN r_seg.end_offset ELSE r_seg.offsets[cardinality(r_seg.offsets)] END
$$;

-- Returns the number of visible segments in a partition, the stored size of their payloads, and their size as pushed.
CREATE OR REPLACE FUNCTION queen._stored(
    p_partition_id uuid,
    p_log_start bigint
) RETURNS SETOF queen.stored_row
LANGUAGE sql STABLE AS $$
    -- Aggregate directly over the scan: a sort or hash step would rewrite the arrays and change their size.
    SELECT count(*), coalesce(sum(pg_column_size(s.payloads) + coalesce(pg_column_size(s.headers), 0)), 0)::bigint,
           coalesce(sum(s.bytes), 0)::bigint
    FROM queen.log_segments s
    WHERE s.partition_id = p_partition_id AND s.base_offset >= p_log_start
$$;

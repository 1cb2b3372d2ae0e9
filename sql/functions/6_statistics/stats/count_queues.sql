-- The functions before _count_queues are parts of its statement, into which they are inlined. These terms describe a partition:
--
--   open     messages of an unordered queue that a group has received and not finished; the row type _open_counts counts them
--   done     the offset before a group's first unfinished message
--   lag      the number of messages that one group has not finished: those above its cursor, and its open ones
--   pending  the number of messages that any group has not finished; _counted_positions defines which groups count
--   since    the time at which the oldest of those messages was stored

-- Returns the partitions of the given queues, with their heads and their numbers of messages. With p_scan, it reads the
-- ids from p_first_id to before p_next_id, and otherwise it looks the partitions up by queue.
CREATE OR REPLACE FUNCTION queen._partitions_to_count(p_queue_ids uuid[], p_scan boolean, p_first_id uuid, p_next_id uuid)
RETURNS TABLE (id uuid, queue_id uuid, log_start bigint, removed_frames bigint, removed_bytes bigint, oldest_live_at timestamptz,
    last_write_at timestamptz, created_at timestamptz, first_offset bigint, head bigint, head_cum bigint, head_stamp timestamptz,
    total bigint)
LANGUAGE sql STABLE AS $$
    SELECT h.*, h.head - h.log_start + 1 - h.removed_frames AS total
    FROM (
        -- The row has the head only while it is settled. The view partition_head always has it, but would start a segment
        -- lookup for every row, which costs more than the rest of the scan.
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
        WHERE (p_scan AND p.id >= p_first_id AND p.id < p_next_id AND (p.queue_id = ANY (p_queue_ids)) IS TRUE)
           OR (NOT p_scan AND p.queue_id = ANY (p_queue_ids))
        OFFSET 0
    ) h
$$;

-- Returns the lag of a subscribed group in a partition in which it has no cursor, and the time of its oldest pending message.
CREATE OR REPLACE FUNCTION queen._unstarted_lag(
    r_subscription queen.consumer_groups_metadata,
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_removed_frames bigint,
    p_oldest_live_at timestamptz,
    p_created_at timestamptz
) RETURNS TABLE (lag bigint, since timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT queen._owed(p_partition_id, p_log_start, p_head, p_removed_frames, passed.done) AS lag, -- the messages after done
        (SELECT s.at
         FROM queen._pending_since(p_partition_id, p_log_start, p_head, p_removed_frames, p_oldest_live_at, passed.done) s) AS since
    FROM (
        -- _unstarted_position finds where the group would begin. That lookup is skipped if the partition is older than the
        -- subscription and even its oldest message is within the time that the group replays. The CASE is then NULL, and the
        -- group begins at the log start. This is true of most partitions when a group replays a wide queue.
        SELECT greatest(p_log_start - 1, CASE
            WHEN (p_oldest_live_at >= r_subscription.replay_from AND p_created_at < r_subscription.created_at) IS NOT TRUE
            THEN queen._unstarted_position(r_subscription, p_partition_id) END) AS done
        OFFSET 0 -- compute it once
    ) passed
$$;

/*
 * Counts the given queues and their groups in one snapshot, with the same arithmetic as _backlog and _read_positions.
 * With p_scan it reads the partitions, cursors and dead letters of all queues from p_first_id to before p_next_id, which
 * is faster than a lookup per partition if the given queues hold a large share of them. Callers disable nested loops,
 * and with many queues use a custom plan, in which their ids are hashed.
 *
 * It is one statement, so that each table is read once. Its parts are:
 *
 *   partitions  the partitions of the queues
 *   cursors     a row for each cursor, with its lag and leases; a partition without a cursor has one row with a NULL group
 *   sizes       the sums of partitions for each queue
 *   by_group    the sums of cursors for each group
 *   registered  the subscriptions to whole queues, which are those with an empty partition_name, namespace and task
 *   incomplete  those of them whose group lacks a cursor in some partition that has messages
 *   unstarted   their lag in such partitions, except in dormant ones, last written before the subscription's passed_before
 *   backlog     the pending messages and dead letters of each partition that has any
 *
 * backlog combines a partition's rows from cursors, from unstarted and from the dead letters. is_counted says whether a row's
 * lag is part of the queue's pending messages. That of a named group always is. That of queue mode, which is the group of pops
 * without a name, or of a partition without a cursor, is only if no named group is subscribed or has a cursor there.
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
        SELECT * FROM queen._partitions_to_count(p_queue_ids, p_scan, p_first_id, p_next_id)
    ), cursors AS MATERIALIZED (
        SELECT pair.id, pair.queue_id, pair.consumer_group, pair.total > 0 AS has_messages, pair.open, unread.pending AS lag,
            CASE WHEN pair.head > unread.done THEN (SELECT s.at FROM queen._pending_since(
                pair.id, pair.log_start, pair.head, pair.removed_frames, pair.oldest_live_at, unread.done) s) END AS since,
            queen._leased(pair.id, pair.log_start, pair.head, pair.removed_frames, pair.committed, pair.leased_to)
                + coalesce((pair.open).processing, 0) AS leased,
            num_nonnulls(pair.leased_to) + coalesce((pair.open).leases, 0) AS leases,
            pair.total_consumed - coalesce((pair.open).unfinished, 0) AS consumed,
            (pair.stuck OR (pair.open).stuck_offset IS NOT NULL) AS stuck
        FROM (
            SELECT part.*, reader.consumer_group, reader.committed, reader.total_consumed,
                CASE WHEN reader.lease_expires_at > p_at THEN reader.batch_end END AS leased_to,
                queen._stuck_reason(reader, greatest(reader.committed, part.log_start - 1), p_at) IS NOT NULL AS stuck,
                queen._count_open(part.id, reader.consumer_group, reader.next_due, p_at) AS open
            FROM partitions part
            LEFT JOIN (
                SELECT c.* FROM queen.log_consumers c WHERE p_scan AND c.partition_id >= p_first_id AND c.partition_id < p_next_id
                UNION ALL
                SELECT found.* FROM partitions p
                CROSS JOIN LATERAL (SELECT * FROM queen.log_consumers c WHERE c.partition_id = p.id OFFSET 0) found WHERE NOT p_scan
            ) reader ON reader.partition_id = part.id
            OFFSET 0 -- count the open messages once
        ) pair
        CROSS JOIN LATERAL queen._unread(pair.id, pair.log_start, pair.head, pair.removed_frames, pair.committed, pair.open) unread
    ), sizes AS MATERIALIZED (
        SELECT p.queue_id, count(*) AS partitions, count(*) FILTER (WHERE p.total > 0) AS with_messages,
            sum(p.total)::bigint AS total, sum(p.head + 1 - p.first_offset)::bigint AS pushed,
            sum((SELECT z.bytes FROM queen._partition_size(p.id, p.log_start, p.head_cum, p.removed_bytes) z))
                FILTER (WHERE p.total > 0)::bigint AS bytes,
            max(p.head_stamp) FILTER (WHERE p.head >= p.log_start) AS newest
        FROM partitions p GROUP BY p.queue_id
    ), by_group AS MATERIALIZED (
        SELECT c.queue_id, c.consumer_group, count(*) AS partitions,
            count(*) FILTER (WHERE c.has_messages) AS with_messages, count(*) FILTER (WHERE c.lag > 0) AS lagging,
            sum(c.lag)::bigint AS lag, min(c.since) AS oldest, count(*) FILTER (WHERE c.stuck) AS stuck,
            sum(c.leases)::bigint AS leases, sum(c.consumed)::bigint AS consumed, sum((c.open).unfinished) AS open
        FROM cursors c WHERE c.consumer_group IS NOT NULL GROUP BY c.queue_id, c.consumer_group
    ), registered AS MATERIALIZED (
        SELECT m.queue_id, m.consumer_group, m AS subscription FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = ANY (p_queue_ids) AND m.partition_name = '' AND m.namespace = '' AND m.task = ''
    ), incomplete AS MATERIALIZED (
        SELECT registered.* FROM registered JOIN sizes USING (queue_id) LEFT JOIN by_group USING (queue_id, consumer_group)
        WHERE coalesce(by_group.with_messages, 0) < sizes.with_messages
    ), unstarted AS MATERIALIZED (
        SELECT part.id, part.queue_id, incomplete.consumer_group, owed.lag, owed.since
        FROM partitions part
        JOIN incomplete ON incomplete.queue_id = part.queue_id AND part.total > 0
            AND NOT queen._is_dormant(part.last_write_at, (incomplete.subscription).passed_before)
        CROSS JOIN LATERAL queen._unstarted_lag(incomplete.subscription, part.id, part.log_start, part.head,
            part.removed_frames, part.oldest_live_at, part.created_at) owed
        WHERE EXISTS (SELECT FROM incomplete) AND owed.lag > 0 -- EXISTS skips the join if there are none
          AND NOT EXISTS (SELECT FROM cursors c WHERE c.id = part.id AND c.consumer_group = incomplete.consumer_group)
    ), backlog AS (
        SELECT share.queue_id, min(share.since) FILTER (WHERE share.is_counted) AS since,
            -- Groups can have different messages open, so the one with the most need not have all that are pending.
            CASE WHEN count(*) FILTER (WHERE share.is_counted) > 1 AND max(share.open) FILTER (WHERE share.is_counted) > 0
                THEN max(share.lag - coalesce(share.open, 0)) FILTER (WHERE share.is_counted)
                    + (queen._count_open_backlog(share.id, p_group => NULL, p_at => p_at)).pending
                ELSE max(share.lag) FILTER (WHERE share.is_counted) END AS pending,
            sum(share.leased) AS leased, max(share.dead) AS dead, max(share.total) AS total
        FROM (
            -- The cursors. In the row of a partition without one, the group is NULL and the lag is all of its messages.
            SELECT c.id, c.queue_id, c.lag, (c.open).pending AS open, c.since, c.leased, NULL::bigint AS dead, NULL::bigint AS total,
                (c.consumer_group <> '__QUEUE_MODE__') IS TRUE
                OR (c.queue_id NOT IN (SELECT r.queue_id FROM registered r WHERE r.consumer_group <> '__QUEUE_MODE__')
                    AND (c.consumer_group IS NULL OR readers.groups = 1 -- no cursor, or the queue has no other group
                        OR (SELECT count(*) FROM queen.log_consumers k WHERE k.partition_id = c.id) = 1)) -- or the partition has none
                AS is_counted
            FROM cursors c
            LEFT JOIN (SELECT x.queue_id, count(*) AS groups FROM by_group x GROUP BY x.queue_id) readers USING (queue_id)
            WHERE c.lag > 0 OR c.leased > 0
            UNION ALL
            SELECT u.id, u.queue_id, u.lag, NULL AS open, u.since, NULL AS leased, NULL AS dead, NULL AS total, true AS is_counted
            FROM unstarted u WHERE u.consumer_group <> '__QUEUE_MODE__'
            UNION ALL
            SELECT part.id, part.queue_id, NULL AS lag, NULL AS open, NULL AS since, NULL AS leased, letters.dead, part.total,
                false AS is_counted
            FROM partitions part
            JOIN (
                SELECT l.partition_id, count(*) AS dead FROM queen.log_dlq l
                WHERE p_scan AND l.partition_id >= p_first_id AND l.partition_id < p_next_id GROUP BY l.partition_id
                UNION ALL
                SELECT p.id, (SELECT count(*) FROM queen.log_dlq l WHERE l.partition_id = p.id) FROM partitions p WHERE NOT p_scan
            ) letters ON letters.partition_id = part.id AND letters.dead > 0
        ) share
        GROUP BY share.queue_id, share.id
    )
    SELECT
        ARRAY(
            SELECT ROW(queue.id, coalesce(sizes.partitions, 0), coalesce(sizes.total, 0), coalesce(unfinished.pending, 0),
                coalesce(unfinished.processing, 0),
                coalesce(sizes.total, 0) - coalesce(unfinished.pending, 0) - coalesce(unfinished.not_completed, 0), -- completed
                coalesce(unfinished.dead, 0), unfinished.oldest, coalesce(sizes.pushed, 0), coalesce(sizes.bytes, 0),
                coalesce(delivered.open, 0), sizes.newest)::queen.queue_count_row
            FROM unnest(p_queue_ids) queue (id)
            LEFT JOIN sizes ON sizes.queue_id = queue.id
            LEFT JOIN (SELECT g.queue_id, sum(g.open) AS open FROM by_group g GROUP BY g.queue_id) delivered
                ON delivered.queue_id = queue.id
            LEFT JOIN (
                SELECT b.queue_id, sum(b.pending) AS pending, sum(b.dead) AS dead, min(b.since) AS oldest,
                    sum(least(b.leased, coalesce(b.pending, 0))) FILTER (WHERE b.leased > 0) AS processing,
                    sum(least(b.dead, b.total - coalesce(b.pending, 0))) AS not_completed -- dead letters, up to the finished messages
                FROM backlog b GROUP BY b.queue_id
            ) unfinished ON unfinished.queue_id = queue.id),
        ARRAY(
            SELECT ROW(queue_id, consumer_group, /* registered */ registered.queue_id IS NOT NULL, coalesce(by_group.partitions, 0),
                coalesce(by_group.lagging, 0) + coalesce(unread.lagging, 0), coalesce(by_group.lag, 0) + coalesce(unread.lag, 0),
                least(by_group.oldest, unread.oldest), coalesce(by_group.stuck, 0), coalesce(by_group.leases, 0),
                coalesce(by_group.consumed, 0), /* consumed_per_second */ 0)::queen.group_stats
            FROM registered
            LEFT JOIN (
                SELECT u.queue_id, u.consumer_group, count(*) AS lagging, sum(u.lag)::bigint AS lag, min(u.since) AS oldest
                FROM unstarted u GROUP BY u.queue_id, u.consumer_group
            ) unread USING (queue_id, consumer_group)
            FULL JOIN by_group USING (queue_id, consumer_group))
$$;

/*
 * Describes a partition and the position of p_group in it, or of the group with the oldest pending message. Without
 * p_group, pending is that of the queue. _reported_cursor chooses among open messages.
 *
 * Bounds:    the partition's cursors, open messages and dead letters, and a few segment lookups.
 */
CREATE OR REPLACE FUNCTION queen._partition_state(
    p_partition_id uuid,
    p_group text
) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT json_build_object(
        'id', head.id,
        'name', head.name,
        'logStart', head.log_start,
        'headOffset', head.head_offset,
        'messages', head.head_offset - head.log_start + 1 - head.removed_frames,
        'sizeBytes', (SELECT s.bytes FROM queen._partition_size(head.id, head.log_start, head.head_cum, head.removed_bytes) s),
        'deadLetters', (
            SELECT count(*) FROM queen.log_dlq l
            WHERE l.partition_id = head.id AND (p_group IS NULL OR l.consumer_group = p_group)),
        'lastPushAt', queen._utc_ms(head.head_stamp),
        'consumerGroup', coalesce(p_group, slowest.consumer_group),
        'nextOffset', next_message.at,
        'lag', backlog.pending,
        'oldestPendingAt', queen._utc_ms(backlog.since),
        'deliveries', queen._deliveries(reported.cursor, blocking.at),
        'failures', coalesce((reported.cursor).batch_retry_count, 0),
        'leaseExpiresAt', CASE WHEN lease.active THEN queen._utc_ms((reported.cursor).lease_expires_at) END,
        'leasedAt', CASE WHEN lease.active THEN queen._utc_ms((reported.cursor).lease_acquired_at) END,
        'processing', coalesce((progress.open).processing, 0) + CASE
            WHEN (progress.cursor).lease_expires_at > statement_timestamp()
            THEN queen._leased(head.id, head.log_start, head.head_offset, head.removed_frames, (progress.cursor).committed,
                (progress.cursor).batch_end)
            ELSE 0 END,
        'retryAt', CASE WHEN (reported.cursor).retry_at > statement_timestamp() THEN queen._utc_ms((reported.cursor).retry_at) END,
        'pending', backlog.pending,
        'lagSeconds', queen._lag_seconds(backlog.since, statement_timestamp()),
        'lastError', queen._last_error(reported.cursor, greatest(slowest.finished_to, head.log_start - 1)),
        'stuck', lease.stuck_reason IS NOT NULL,
        'stuckReason', lease.stuck_reason,
        'worker', CASE WHEN lease.active THEN (reported.cursor).worker_name END,
        'stuckOffset', CASE WHEN lease.stuck_reason IS NOT NULL THEN blocking.at END,
        'unordered', coalesce((progress.open).pending, 0) > 0 OR (
            SELECT (NOT q.ordered OR q.ordered_at IS NOT NULL)
                AND queen._is_unordered(head.id, coalesce(p_group, slowest.consumer_group, ''))
            FROM queen.queues q WHERE q.id = head.queue_id))
    FROM queen.partition_head head
    -- The group to describe, which has finished all messages up to finished_to. open_groups may have open messages.
    LEFT JOIN LATERAL (
        SELECT x.*, min(x.committed) OVER () AS lowest_cursor, count(x.next_due) OVER () AS open_groups
        FROM queen._counted_positions(head.id, head.queue_id, p_group) x
        ORDER BY x.finished_to, x.consumer_group COLLATE "C" LIMIT 1
    ) slowest ON true
    -- Its cursor, if it has one, and the counts of its open messages.
    LEFT JOIN LATERAL (
        SELECT k AS cursor, queen._count_open(head.id, k.consumer_group, k.next_due, statement_timestamp()) AS open
        FROM queen.log_consumers k WHERE k.partition_id = head.id AND k.consumer_group = slowest.consumer_group
        OFFSET 0 -- one key lookup
    ) progress ON true
    -- The lease and error to show: those of one open message in the form of a cursor, or else the cursor's own.
    CROSS JOIN LATERAL (
        SELECT coalesce(queen._reported_cursor(progress.cursor, progress.open, statement_timestamp()), progress.cursor) OFFSET 0
    ) reported (cursor)
    CROSS JOIN LATERAL (
        SELECT (reported.cursor).worker_id IS NOT NULL AND (reported.cursor).lease_expires_at > statement_timestamp() AS active,
            queen._stuck_reason(reported.cursor, greatest(slowest.finished_to, head.log_start - 1), statement_timestamp())
                AS stuck_reason
    ) lease
    CROSS JOIN LATERAL queen._next_offset(head.id, head.log_start, head.head_offset, slowest.finished_to) next_message (at)
    -- The message whose deliveries are reported: a stuck open one, or else the next.
    CROSS JOIN LATERAL (SELECT coalesce((progress.open).stuck_offset, next_message.at)) blocking (at)
    CROSS JOIN LATERAL (
        SELECT u.pending, (SELECT x.at FROM queen._oldest_pending_at(head.id, head.log_start, next_message.at) x) AS since
        FROM (
            -- Without p_group, the open messages of all groups are pending.
            SELECT CASE WHEN slowest.open_groups = 0 OR p_group IS NOT NULL THEN progress.open
                ELSE queen._count_open_backlog(head.id, p_group => NULL, p_at => statement_timestamp()) END
            OFFSET 0
        ) a (open)
        CROSS JOIN LATERAL queen._unread(head.id, head.log_start, head.head_offset, head.removed_frames,
            slowest.lowest_cursor, a.open) u
        OFFSET 0 -- compute them once
    ) backlog
    WHERE head.id = p_partition_id
$$;

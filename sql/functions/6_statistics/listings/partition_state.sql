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
        'id', h.id,
        'name', h.name,
        'logStart', h.log_start,
        'headOffset', h.head_offset,
        'messages', h.head_offset - h.log_start + 1 - h.removed_frames,
        'sizeBytes', (SELECT s.bytes FROM queen._partition_size(h.id, h.log_start, h.head_cum, h.removed_bytes) s),
        'deadLetters', (
            SELECT count(*) FROM queen.log_dlq l
            WHERE l.partition_id = h.id AND (p_group IS NULL OR l.consumer_group = p_group)),
        'lastPushAt', queen._utc_ms(h.head_stamp),
        'consumerGroup', coalesce(p_group, g.consumer_group),
        'nextOffset', n.at,
        'lag', b.pending,
        'oldestPendingAt', queen._utc_ms(b.since),
        'deliveries', queen._deliveries(r.c, m.at),
        'failures', coalesce((r.c).batch_retry_count, 0),
        'leaseExpiresAt', CASE WHEN l.active THEN queen._utc_ms((r.c).lease_expires_at) END,
        'leasedAt', CASE WHEN l.active THEN queen._utc_ms((r.c).lease_acquired_at) END,
        'processing', coalesce((o.open).processing, 0) + CASE WHEN (o.c).lease_expires_at > statement_timestamp() THEN
            queen._leased(h.id, h.log_start, h.head_offset, h.removed_frames, (o.c).committed, (o.c).batch_end) ELSE 0 END,
        'retryAt', CASE WHEN (r.c).retry_at > statement_timestamp() THEN queen._utc_ms((r.c).retry_at) END,
        'pending', b.pending,
        'lagSeconds', queen._lag_seconds(b.since, statement_timestamp()),
        'lastError', queen._last_error(r.c, greatest(g.finished_to, h.log_start - 1)),
        'stuck', l.stuck_reason IS NOT NULL,
        'stuckReason', l.stuck_reason,
        'worker', CASE WHEN l.active THEN (r.c).worker_name END,
        'stuckOffset', CASE WHEN l.stuck_reason IS NOT NULL THEN m.at END,
        'unordered', coalesce((o.open).pending, 0) > 0 OR (
            SELECT (NOT q.ordered OR q.ordered_at IS NOT NULL) AND queen._is_unordered(h.id, coalesce(p_group, g.consumer_group, ''))
            FROM queen.queues q WHERE q.id = h.queue_id))
    FROM queen.partition_head h
    LEFT JOIN LATERAL (
        SELECT x.*, min(x.committed) OVER () AS lowest_cursor, count(x.next_due) OVER () AS open_groups
        FROM queen._counted_positions(h.id, h.queue_id, p_group) x
        ORDER BY x.finished_to, x.consumer_group COLLATE "C" LIMIT 1
    ) g ON true
    LEFT JOIN LATERAL (
        SELECT k AS c, queen._count_open(h.id, k.consumer_group, k.next_due, statement_timestamp()) AS open
        FROM queen.log_consumers k WHERE k.partition_id = h.id AND k.consumer_group = g.consumer_group
        OFFSET 0 -- one key lookup
    ) o ON true
    CROSS JOIN LATERAL (SELECT coalesce(queen._reported_cursor(o.c, o.open, statement_timestamp()), o.c) OFFSET 0) r (c)
    CROSS JOIN LATERAL (
        SELECT (r.c).worker_id IS NOT NULL AND (r.c).lease_expires_at > statement_timestamp() AS active,
            queen._stuck_reason(r.c, greatest(g.finished_to, h.log_start - 1), statement_timestamp()) AS stuck_reason
    ) l
    CROSS JOIN LATERAL queen._next_offset(h.id, h.log_start, h.head_offset, g.finished_to) n (at)
    CROSS JOIN LATERAL (SELECT coalesce((o.open).stuck_offset, n.at)) m (at)
    CROSS JOIN LATERAL (
        SELECT u.pending, (SELECT x.at FROM queen._oldest_pending_at(h.id, h.log_start, n.at) x) AS since
        FROM (
            SELECT CASE WHEN g.open_groups = 0 OR p_group IS NOT NULL THEN o.open
                ELSE queen._count_open_backlog(h.id, p_group => NULL, p_at => statement_timestamp()) END
            OFFSET 0
        ) a (open)
        CROSS JOIN LATERAL queen._unread(h.id, h.log_start, h.head_offset, h.removed_frames, g.lowest_cursor, a.open) u
        OFFSET 0 -- compute them once
    ) b
    WHERE h.id = p_partition_id
$$;

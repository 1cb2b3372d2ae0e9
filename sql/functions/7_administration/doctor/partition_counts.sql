/*
 * Computes the rows of partition_status.
 *
 * Isolation: any; one statement.
 * Bounds:    partitions x groups; five segment lookups per partition; the dead letters.
 */
CREATE OR REPLACE FUNCTION queen._partition_counts(
    p_tenant_id uuid,
    p_queue text
) RETURNS SETOF queen.partition_status_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        q.name, b.name, b.log_start, b.head_offset,
        b.total, b.pending, b.processing, b.pending - b.processing, greatest(b.total - b.pending - d.dead, 0), d.dead,
        o.oldest_at,
        queen._age_seconds(o.oldest_at),
        CASE WHEN b.head_offset >= b.log_start THEN b.head_stamp END,
        (SELECT s.bytes FROM queen._partition_size(h.id, h.log_start, h.head_cum, h.removed_bytes) s),
        queen._last_write(h.last_write_at, h.head_stamp), h.settled, h.created_at, q.id, h.id
    FROM queen.queues q
    CROSS JOIN LATERAL queen._backlog(q.id, p_group => NULL) b
    CROSS JOIN LATERAL (SELECT x.* FROM queen.partition_head x WHERE x.id = b.partition_id OFFSET 0) h
    CROSS JOIN LATERAL (SELECT count(*) AS dead FROM queen.log_dlq l WHERE l.partition_id = h.id) d
    CROSS JOIN LATERAL (
        SELECT (SELECT x.at FROM queen._oldest_pending_at(h.id, h.log_start, b.next_offset) x WHERE b.pending > 0)
        OFFSET 0
    ) o (oldest_at)
    WHERE q.tenant_id = p_tenant_id AND q.deleted_at IS NULL AND (p_queue IS NULL OR q.name = p_queue COLLATE "C")
$$;

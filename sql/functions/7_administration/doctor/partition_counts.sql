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
        queue.name AS queue, backlog.name AS partition, backlog.log_start, backlog.head_offset,
        backlog.total AS messages, backlog.pending, backlog.processing, backlog.pending - backlog.processing AS ready,
        greatest(backlog.total - backlog.pending - letters.dead, 0) AS completed, letters.dead AS dead_letters,
        waiting.oldest_at AS oldest_pending_at,
        queen._age_seconds(waiting.oldest_at) AS lag_seconds,
        CASE WHEN backlog.head_offset >= backlog.log_start THEN backlog.head_stamp END AS newest_message_at,
        (SELECT s.bytes FROM queen._partition_size(head.id, head.log_start, head.head_cum, head.removed_bytes) s) AS size_bytes,
        queen._last_write(head.last_write_at, head.head_stamp) AS last_write_at, head.settled, head.created_at,
        queue.id AS queue_id, head.id AS partition_id
    FROM queen.queues queue
    CROSS JOIN LATERAL queen._backlog(queue.id, p_group => NULL) backlog
    CROSS JOIN LATERAL (SELECT x.* FROM queen.partition_head x WHERE x.id = backlog.partition_id OFFSET 0) head
    CROSS JOIN LATERAL (SELECT count(*) AS dead FROM queen.log_dlq l WHERE l.partition_id = head.id) letters
    CROSS JOIN LATERAL (
        SELECT (SELECT x.at FROM queen._oldest_pending_at(head.id, head.log_start, backlog.next_offset) x
            WHERE backlog.pending > 0)
        OFFSET 0
    ) waiting (oldest_at)
    WHERE queue.tenant_id = p_tenant_id AND queue.deleted_at IS NULL AND (p_queue IS NULL OR queue.name = p_queue COLLATE "C")
$$;

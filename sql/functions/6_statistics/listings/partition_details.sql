/*
 * Returns the counts of each partition of a queue, with the formatted fields that get_queue_v1 and
 * get_queue_status_v1 share. The function is inlined; OFFSET 0 makes each value be computed once.
 *
 * Bounds:    partitions x groups rows, the open messages and the dead letters; two segment lookups per partition with
 *            pending messages.
 */
CREATE OR REPLACE FUNCTION queen._partition_details(p_queue_id uuid) RETURNS TABLE (
    id uuid,
    name text,
    log_start bigint,
    total bigint,
    pending bigint,
    processing bigint,
    dead bigint,
    stats json,
    created_at text,
    oldest_message text,
    newest_message text
)
LANGUAGE sql STABLE AS $$
    SELECT
        p.partition_id, p.name, p.log_start, p.total, p.pending, p.processing, p.dead,
        json_build_object(
            'total', p.total,
            'pending', p.pending,
            'processing', p.processing,
            'completed', greatest(p.total - p.pending - p.dead, 0),
            'failed', NULL,
            'deadLetter', p.dead),
        queen._utc_ms(p.created_at),
        queen._utc_ms(p.oldest_at),
        CASE WHEN p.head_offset >= p.log_start THEN queen._utc_ms(p.head_stamp) END
    FROM (
        SELECT
            b.*,
            (SELECT count(*) FROM queen.log_dlq d WHERE d.partition_id = b.partition_id) AS dead,
            (SELECT o.at FROM queen._oldest_pending_at(b.partition_id, b.log_start, b.next_offset) o
             WHERE b.pending > 0) AS oldest_at
        FROM queen._backlog(p_queue_id, p_group => NULL) b
        OFFSET 0
    ) p
    OFFSET 0
$$;

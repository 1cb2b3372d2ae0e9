-- Returns the tenant whose queues can be archived: the default tenant.
CREATE OR REPLACE FUNCTION queen._sink_tenant() RETURNS uuid
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT '00000000-0000-0000-0000-000000000001'::uuid
$$;

/*
 * Records the messages from p_from to below p_below that a sink has not committed. Call it before they go. The
 * pointer is read without a lock; it only advances, so the record may overstate but never omits.
 *
 * Locks:     the caller holds the partition row; one row of sink_losses per sink.
 * Bounds:    one index lookup; for an archived queue, the headers of the segments being hidden.
 */
CREATE OR REPLACE FUNCTION queen._record_sink_losses(
    p_partition_id uuid,
    p_below bigint,
    p_from bigint DEFAULT 0
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_sink record;
BEGIN
    FOR r_sink IN
        SELECT a.queue, a.sink, a.archived_until, p.name, p.log_start
        FROM queen.log_partitions p
        JOIN queen.queues q ON q.id = p.queue_id AND q.tenant_id = queen._sink_tenant()
        JOIN queen.sink_queues a ON a.queue = q.name
        WHERE p.id = p_partition_id
        ORDER BY a.sink
    LOOP
        INSERT INTO queen.sink_losses AS l
            (queue, sink, partition_id, partition, first_offset, last_offset, first_at, last_at, records)
        SELECT r_sink.queue, r_sink.sink, p_partition_id, r_sink.name, min(s.base_offset), max(s.end_offset),
               min(s.created_at), max(s.created_at), sum(s.frames)
        FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset >= greatest(r_sink.log_start, p_from) AND s.base_offset < p_below
          AND s.created_at >= r_sink.archived_until AND s.frames > 0
        HAVING count(*) > 0
        ON CONFLICT (queue, sink, partition_id, listed) DO UPDATE
        SET first_offset = least(l.first_offset, EXCLUDED.first_offset), first_at = least(l.first_at, EXCLUDED.first_at),
            last_offset = greatest(l.last_offset, EXCLUDED.last_offset), last_at = greatest(l.last_at, EXCLUDED.last_at),
            records = l.records + EXCLUDED.records;
    END LOOP;
END $$;

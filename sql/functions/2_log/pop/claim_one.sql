-- Reports whether a request takes a lease, and no option or control affects what it may take. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_plain(r_pop queen._pop_request) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT (r_pop.auto_ack OR r_pop.conflates OR r_pop.has_controls OR r_pop.by_priority
        OR greatest(r_pop.delay_seconds, r_pop.window_seconds) > 0) IS NOT TRUE
$$;

/*
 * The short path of _scan_list and _choose_batches for one ordered partition of a plain request. Returns its batch, whose
 * last_offset is NULL unless the partition is ready, its cursor is clean, and the batch is simply the offsets after the
 * cursor.
 *
 * A clean cursor has no lease, back-off or open message. p_listed_at is when the server found the partition ready.
 *
 * Locks:     the cursor, FOR UPDATE SKIP LOCKED, if it returns a batch.
 */
CREATE OR REPLACE FUNCTION queen._claim_one(r_pop queen._pop_request, p_id uuid, p_listed_at timestamptz)
RETURNS queen._batch
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_batch queen._batch;
BEGIN
    SELECT p_id, part.name, part.log_start, part.head_offset, locked.ctid, locked.committed, locked.committed + 1,
           CASE WHEN locked.committed IS NOT NULL THEN least(part.head_offset, locked.committed + r_pop.batch) END
    INTO r_batch.partition_id, r_batch.partition, r_batch.log_start, r_batch.head_offset, r_batch.cursor_tid, r_batch.committed,
        r_batch.first_offset, r_batch.last_offset
    FROM (
        -- Unless the partition row is settled, the newest segment has the head.
        SELECT p.name, p.log_start, p.restricted_to, p.last_gap, CASE WHEN p.settled THEN p.last_offset ELSE coalesce((
            SELECT s.end_offset FROM queen.log_segments s
            WHERE s.partition_id = p_id AND s.base_offset >= greatest(p.last_offset + 1, p.log_start)
            ORDER BY s.base_offset DESC LIMIT 1), p.last_offset) END AS head_offset
        FROM queen.log_partitions p
        -- IS TRUE rules out the indexes on queue_id. The last test leaves out a compacted partition, but not one with gaps.
        WHERE p.id = p_id AND (p.queue_id = r_pop.queue_id) IS TRUE AND (p.removed_frames = 0 OR p.last_gap IS NOT NULL)
        OFFSET 0
    ) part
    LEFT JOIN LATERAL (
        SELECT c.ctid, c.committed FROM queen.log_consumers c
        WHERE c.partition_id = p_id AND c.consumer_group = r_pop.consumer_group AND queen._is_clean(c, 'infinity')
          -- No message after the cursor may be deleted (log_start, last_gap) or be for a single group (restricted_to).
          AND c.committed >= greatest(part.log_start - 1, part.restricted_to, part.last_gap) AND c.committed < part.head_offset
          AND (c.claimed_at BETWEEN p_listed_at AND clock_timestamp()) IS NOT TRUE -- no other pop has served it since
        FOR UPDATE SKIP LOCKED
    ) locked ON true;
    RETURN r_batch;
END $$;

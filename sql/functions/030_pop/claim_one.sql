-- Reports whether a request takes a lease, and no option or control affects what it may take. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_plain(r_pop queen._pop_request) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT (r_pop.auto_ack OR r_pop.conflates OR r_pop.has_controls OR r_pop.by_priority
        OR greatest(r_pop.delay_seconds, r_pop.window_seconds) > 0) IS NOT TRUE
$$;

-- Reports whether a cursor is free and has delivered before, nothing is recorded about the messages after it, and no open
-- message is due before p_due_before. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_clean(r_cursor queen.log_consumers, p_due_before timestamptz) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT r_cursor.worker_id IS NULL AND r_cursor.retry_at IS NULL AND r_cursor.attempt_offset IS NULL
       AND r_cursor.claimed_at IS NOT NULL
       AND r_cursor.skipped IS NULL AND (r_cursor.next_due <= p_due_before) IS NOT TRUE
       AND (greatest(r_cursor.isolated_to, r_cursor.handling_to) > r_cursor.committed) IS NOT TRUE
$$;

/*
 * The short path of _scan_list and _choose_batches for one partition of a plain request. Returns its batch, whose
 * last_offset is NULL unless the partition is ready, its cursor is clean, and the batch is simply the offsets after the
 * cursor. messages is 0 if the group has received everything and no open message is due, and otherwise NULL.
 *
 * Locks:     the cursor, FOR UPDATE SKIP LOCKED, if it returns a batch.
 */
CREATE OR REPLACE FUNCTION queen._claim_one(r_pop queen._pop_request, p_id uuid, p_listed_at timestamptz)
RETURNS queen._batch
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r queen._batch;
    v_due_before timestamptz := CASE WHEN r_pop.unordered THEN clock_timestamp() ELSE 'infinity' END;
    -- In an unordered partition, it only matters whether the pop can take more than one message.
    v_most integer := CASE WHEN (r_pop.unordered AND r_pop.separate_leases) IS NOT TRUE THEN r_pop.batch
        WHEN r_pop.unordered_batch IS NULL THEN 1 ELSE greatest(r_pop.unordered_batch, r_pop.max_partitions) END;
BEGIN
    SELECT p_id, p.name, p.log_start, p.head_offset, c.ctid, c.committed, c.committed + 1,
           CASE WHEN c.committed IS NOT NULL THEN least(p.head_offset, c.committed + v_most) END
    INTO r.partition_id, r.partition, r.log_start, r.head_offset, r.cursor_tid, r.committed, r.first_offset,
        r.last_offset
    FROM (
        SELECT x.name, x.log_start, x.restricted_to, x.last_gap, CASE WHEN x.settled THEN x.last_offset ELSE coalesce((
            SELECT s.end_offset FROM queen.log_segments s
            WHERE s.partition_id = p_id AND s.base_offset >= greatest(x.last_offset + 1, x.log_start)
            ORDER BY s.base_offset DESC LIMIT 1), x.last_offset) END AS head_offset
        FROM queen.log_partitions x
        -- IS TRUE rules out the indexes on queue_id.
        WHERE x.id = p_id AND (x.queue_id = r_pop.queue_id) IS TRUE AND (x.removed_frames = 0 OR x.last_gap IS NOT NULL)
        OFFSET 0
    ) p
    LEFT JOIN LATERAL (
        SELECT x.ctid, x.committed FROM queen.log_consumers x
        WHERE x.partition_id = p_id AND x.consumer_group = r_pop.consumer_group AND queen._is_clean(x, v_due_before)
          AND x.committed >= greatest(p.log_start - 1, p.restricted_to, p.last_gap) AND x.committed < p.head_offset
          AND (x.claimed_at BETWEEN p_listed_at AND clock_timestamp()) IS NOT TRUE
        FOR UPDATE SKIP LOCKED
    ) c ON true;
    IF r.last_offset IS NULL THEN
        SELECT 0 INTO r.messages FROM queen.log_consumers x
        WHERE x.partition_id = p_id AND x.consumer_group = r_pop.consumer_group AND x.committed >= r.head_offset
          AND (x.next_due <= v_due_before) IS NOT TRUE;
    END IF;
    RETURN r;
END $$;

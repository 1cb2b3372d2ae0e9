/*
 * If order has been turned off for a cursor, makes its next message an open one, which keeps its attempts, back-off and
 * last error. The cursor must have no live lease.
 *
 * Locks:     the caller holds the cursor.
 */
CREATE OR REPLACE FUNCTION queen._leave_order(p_partition_id uuid, p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers;
    v_log_start bigint;
    v_offset bigint;
BEGIN
    IF NOT queen._is_unordered(p_partition_id, p_group) THEN
        RETURN;
    END IF;
    SELECT * INTO r_cursor FROM queen.log_consumers c WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group;
    IF r_cursor.worker_id IS NOT NULL THEN
        r_cursor := queen._expire_lease(r_cursor, (SELECT o.queue_id FROM queen._owner(p_partition_id) o),
            queen._is_single(r_cursor));
    END IF;
    -- If retention has passed the cursor, the next pop reports that. The cursor's counters then belong to a deleted
    -- message, unless its last batch began at a retained one.
    v_log_start := (SELECT p.log_start FROM queen.log_partitions p WHERE p.id = p_partition_id);
    IF r_cursor.attempt_offset >= v_log_start THEN
        r_cursor.skipped := queen._unreported(r_cursor, v_log_start);
        r_cursor.committed := greatest(r_cursor.committed, v_log_start - 1);
    END IF;
    -- The next message becomes open only if it has something to keep: a back-off, an attempt or an error.
    SELECT m.at INTO v_offset
    FROM queen._message_offsets(p_partition_id, p_group, r_cursor.committed + 1, 1) m
    WHERE v_log_start <= r_cursor.committed + 1
      AND (r_cursor.retry_at IS NOT NULL
          OR m.at <= greatest(r_cursor.attempt_offset, r_cursor.attempt_end, r_cursor.last_error_offset));
    IF FOUND THEN
        r_cursor.next_due := least(r_cursor.next_due, queen._store_open_message(r_cursor, v_offset));
        r_cursor.total_consumed := r_cursor.total_consumed + 1;
    END IF;
    r_cursor.attempt_offset := NULL;
    r_cursor.attempt_end := NULL;
    r_cursor.attempt_count := 0;
    r_cursor.isolated_to := NULL;
    r_cursor.handling := NULL;
    PERFORM queen._store_cursor(queen._after_offset(r_cursor, coalesce(v_offset, r_cursor.committed)));
END $$;

/*
 * Ends the back-off of a message, unless it is no longer the one that ends at p_until.
 *
 * Locks:     the cursor, then the open message.
 */
CREATE OR REPLACE FUNCTION queen._end_backoff(p_partition_id uuid, p_group text, p_offset bigint, p_until timestamptz)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers := queen._lock_cursor(p_partition_id, p_group);
    v_now timestamptz := clock_timestamp();
BEGIN
    UPDATE queen.log_open_messages m SET due_at = least(m.due_at, v_now)
    WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" = p_offset
      AND m.lease_id IS NULL AND m.due_at = p_until;
    r_cursor.next_due := least(r_cursor.next_due, CASE WHEN FOUND THEN v_now END);
    -- The delay of a task counts from retry_at, so it stays set.
    r_cursor.retry_at := least(r_cursor.retry_at, CASE WHEN r_cursor.retry_at = p_until THEN statement_timestamp() END);
    PERFORM queen._store_cursor(r_cursor), queen._record_lease_changes(ARRAY[p_partition_id], ARRAY[p_group]);
END $$;

-- Reports whether a cursor is free and has delivered before, nothing is recorded about the messages after it, and no open
-- message is due before p_due_before. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_clean(r_cursor queen.log_consumers, p_due_before timestamptz) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT r_cursor.worker_id IS NULL AND r_cursor.retry_at IS NULL AND r_cursor.attempt_offset IS NULL
       AND r_cursor.claimed_at IS NOT NULL
       AND r_cursor.skipped IS NULL AND (r_cursor.next_due <= p_due_before) IS NOT TRUE
       AND (greatest(r_cursor.isolated_to, r_cursor.handling_to) > r_cursor.committed) IS NOT TRUE
$$;

-- Reports whether a group has received a partition's messages up to p_head, and no open one is due before p_due_before.
CREATE OR REPLACE FUNCTION queen._has_nothing_due(p_partition_id uuid, p_group text, p_head bigint, p_due_before timestamptz)
RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group AND c.committed >= p_head
      AND (c.next_due <= p_due_before) IS NOT TRUE;
    RETURN FOUND;
END $$;

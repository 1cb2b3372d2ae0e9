-- Except for deliveries and batched completions, a function of this folder changes one cursor by reading it under its lock,
-- changing the row in memory, and passing the result to _store_cursor.

-- Locks a cursor FOR UPDATE and returns it, or NULL fields if there is none.
CREATE OR REPLACE FUNCTION queen._lock_cursor(p_partition_id uuid, p_group text) RETURNS queen.log_consumers
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers;
BEGIN
    SELECT * INTO r_cursor FROM queen.log_consumers c WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group FOR UPDATE;
    RETURN r_cursor;
END $$;

-- Writes a cursor that the caller has read under its lock. It cannot start a lease or change the state of the limits.
CREATE OR REPLACE FUNCTION queen._store_cursor(r_cursor queen.log_consumers) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.log_consumers c
    SET committed = r_cursor.committed, total_consumed = r_cursor.total_consumed, skipped = r_cursor.skipped, next_due = r_cursor.next_due,
        batch_end = r_cursor.batch_end, worker_id = r_cursor.worker_id, lease_expires_at = r_cursor.lease_expires_at,
        completed_lease_id = r_cursor.completed_lease_id, retry_at = r_cursor.retry_at,
        attempt_offset = r_cursor.attempt_offset, attempt_end = r_cursor.attempt_end, attempt_count = r_cursor.attempt_count,
        batch_retry_count = r_cursor.batch_retry_count, failed_offset = r_cursor.failed_offset, isolated_to = r_cursor.isolated_to,
        expired_offset = r_cursor.expired_offset, expired_count = r_cursor.expired_count, handling = r_cursor.handling,
        handling_to = r_cursor.handling_to, last_error = r_cursor.last_error, last_error_offset = r_cursor.last_error_offset,
        last_error_at = r_cursor.last_error_at, last_stack = r_cursor.last_stack, stalled_since = r_cursor.stalled_since
    WHERE c.partition_id = r_cursor.partition_id AND c.consumer_group = r_cursor.consumer_group;
END $$;

/*
 * Stores what a cursor without a lease says about one message in that message's row, or deletes the row if the cursor
 * has passed it. Returns when the message is due, or NULL if it is finished.
 *
 * Locks:     the caller holds the real cursor, whose next_due it must keep valid, and the row if there is one.
 */
CREATE OR REPLACE FUNCTION queen._store_open_message(r_cursor queen.log_consumers, p_offset bigint) RETURNS timestamptz
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_due timestamptz := coalesce(r_cursor.retry_at, clock_timestamp());
BEGIN
    DELETE FROM queen.log_open_messages m
    WHERE m.partition_id = r_cursor.partition_id AND m.consumer_group = r_cursor.consumer_group
      AND m."offset" = p_offset;
    IF r_cursor.committed >= p_offset THEN
        RETURN NULL;
    END IF;
    INSERT INTO queen.log_open_messages (partition_id, consumer_group, "offset", due_at, leased_at, worker_name,
        attempts, failures, expiries, handling, last_error, last_error_at, last_stack, refused_at)
    VALUES (r_cursor.partition_id, r_cursor.consumer_group, p_offset, v_due, r_cursor.lease_acquired_at,
        r_cursor.worker_name,
        -- Each counter and error of the cursor is copied only if it belongs to this message.
        CASE WHEN p_offset = r_cursor.attempt_offset THEN r_cursor.attempt_count
            WHEN p_offset BETWEEN r_cursor.attempt_offset AND r_cursor.attempt_end THEN 1 ELSE 0 END, -- attempts
        CASE WHEN r_cursor.failed_offset < p_offset THEN 0 ELSE r_cursor.batch_retry_count END, -- failures
        CASE WHEN p_offset = r_cursor.expired_offset THEN r_cursor.expired_count
            WHEN p_offset <= r_cursor.isolated_to THEN 1 ELSE 0 END, -- expiries
        CASE WHEN p_offset <= r_cursor.handling_to THEN r_cursor.handling END,
        CASE WHEN p_offset = r_cursor.last_error_offset THEN r_cursor.last_error END,
        CASE WHEN p_offset = r_cursor.last_error_offset THEN r_cursor.last_error_at END,
        CASE WHEN p_offset = r_cursor.failed_offset THEN r_cursor.last_stack END,
        CASE WHEN p_offset = r_cursor.refused_offset THEN r_cursor.refused_at END);
    RETURN v_due;
END $$;

-- Sets a locked cursor's next_due to its exact value, which is not before p_from, and counts open messages that retention
-- has deleted as skipped.
CREATE OR REPLACE FUNCTION queen._update_next_due(p_partition_id uuid, p_group text, p_from timestamptz, p_deleted bigint DEFAULT 0)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_due timestamptz := queen._first_due(p_partition_id, p_group, p_from);
BEGIN
    UPDATE queen.log_consumers c
    SET next_due = v_due, skipped = nullif(coalesce(c.skipped, 0) + p_deleted, 0), total_consumed = c.total_consumed - p_deleted
    WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group AND (c.next_due IS DISTINCT FROM v_due OR p_deleted > 0);
END $$;

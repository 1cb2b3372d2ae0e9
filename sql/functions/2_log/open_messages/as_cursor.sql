-- The rules for crashes and the reports are written for a cursor. An open message follows them as a cursor with a
-- batch of one, so both kinds of queue treat a single message alike.

-- Returns such a cursor, which stands just before the message. worker_id is the id of the lease. The columns that end in _offset or _to
-- tell which message a counter or an error belongs to, so all of them get this one's offset.
CREATE OR REPLACE FUNCTION queen._as_cursor(r_message queen.log_open_messages) RETURNS queen.log_consumers
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    r_cursor queen.log_consumers;
BEGIN
    r_cursor.partition_id := r_message.partition_id;
    r_cursor.consumer_group := r_message.consumer_group;
    r_cursor.committed := r_message."offset" - 1;
    IF r_message.lease_id IS NULL THEN
        r_cursor.retry_at := r_message.due_at;
    ELSE
        r_cursor.worker_id := r_message.lease_id;
        r_cursor.lease_expires_at := r_message.due_at;
        r_cursor.batch_end := r_message."offset";
    END IF;
    r_cursor.lease_acquired_at := r_message.leased_at;
    r_cursor.lease_conflated := false;
    r_cursor.lease_ahead := r_message.lease_ahead;
    r_cursor.lease_shared := r_message.lease_shared;
    r_cursor.awaited_lease_id := r_message.awaited_lease_id;
    r_cursor.stopping_lease_id := r_message.stopping_lease_id;
    r_cursor.lease_timed_out := r_message.lease_timed_out;
    r_cursor.worker_name := r_message.worker_name;
    r_cursor.token_position := r_message.token_position;
    r_cursor.stalled_since := r_message.stalled_since;
    r_cursor.attempt_offset := r_message."offset";
    r_cursor.attempt_count := r_message.attempts;
    r_cursor.failed_offset := r_message."offset";
    r_cursor.batch_retry_count := r_message.failures;
    r_cursor.expired_offset := r_message."offset";
    r_cursor.expired_count := r_message.expiries;
    r_cursor.isolated_to := CASE WHEN r_message.expiries > 0 THEN r_message."offset" END;
    r_cursor.handling := r_message.handling;
    r_cursor.handling_to := r_message."offset";
    r_cursor.last_error := r_message.last_error;
    r_cursor.last_error_offset := r_message."offset";
    r_cursor.last_error_at := r_message.last_error_at;
    r_cursor.last_stack := r_message.last_stack;
    r_cursor.refused_at := r_message.refused_at;
    r_cursor.refused_offset := r_message."offset";
    RETURN r_cursor;
END $$;

-- Returns when the first open message of a cursor is due, or NULL if it has none. p_from is its next_due. Starting there
-- passes over the index entries of finished messages that an old snapshot keeps. attempts >= 0 is always true; only a query that
-- has this condition can use the index on due_at.
CREATE OR REPLACE FUNCTION queen._first_due(p_partition_id uuid, p_group text, p_from timestamptz) RETURNS timestamptz
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN (
        SELECT m.due_at FROM queen.log_open_messages m
        WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m.attempts >= 0 AND m.due_at >= p_from
        ORDER BY m.due_at LIMIT 1);
END $$;

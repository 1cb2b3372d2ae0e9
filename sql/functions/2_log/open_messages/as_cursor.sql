-- The rules for crashes and the reports are written for a cursor. An open message follows them as a cursor with a
-- batch of one, so both kinds of queue treat a single message alike.

CREATE OR REPLACE FUNCTION queen._as_cursor(r_message queen.log_open_messages) RETURNS queen.log_consumers
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    r queen.log_consumers;
BEGIN
    r.partition_id := r_message.partition_id;
    r.consumer_group := r_message.consumer_group;
    r.committed := r_message."offset" - 1;
    IF r_message.lease_id IS NULL THEN
        r.retry_at := r_message.due_at;
    ELSE
        r.worker_id := r_message.lease_id;
        r.lease_expires_at := r_message.due_at;
        r.batch_end := r_message."offset";
    END IF;
    r.lease_acquired_at := r_message.leased_at;
    r.lease_conflated := false;
    r.lease_ahead := r_message.lease_ahead;
    r.lease_shared := r_message.lease_shared;
    r.awaited_lease_id := r_message.awaited_lease_id;
    r.stopping_lease_id := r_message.stopping_lease_id;
    r.lease_timed_out := r_message.lease_timed_out;
    r.worker_name := r_message.worker_name;
    r.token_position := r_message.token_position;
    r.stalled_since := r_message.stalled_since;
    r.attempt_offset := r_message."offset";
    r.attempt_count := r_message.attempts;
    r.failed_offset := r_message."offset";
    r.batch_retry_count := r_message.failures;
    r.expired_offset := r_message."offset";
    r.expired_count := r_message.expiries;
    r.isolated_to := CASE WHEN r_message.expiries > 0 THEN r_message."offset" END;
    r.handling := r_message.handling;
    r.handling_to := r_message."offset";
    r.last_error := r_message.last_error;
    r.last_error_offset := r_message."offset";
    r.last_error_at := r_message.last_error_at;
    r.last_stack := r_message.last_stack;
    r.refused_at := r_message.refused_at;
    r.refused_offset := r_message."offset";
    RETURN r;
END $$;

-- Returns when the first open message of a cursor is due, or NULL if it has none. p_from is its next_due. Starting there
-- passes over the index entries of finished messages that an old snapshot keeps.
CREATE OR REPLACE FUNCTION queen._first_due(p_partition_id uuid, p_group text, p_from timestamptz) RETURNS timestamptz
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN (
        SELECT m.due_at FROM queen.log_open_messages m
        WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m.attempts >= 0 AND m.due_at >= p_from
        ORDER BY m.due_at LIMIT 1);
END $$;

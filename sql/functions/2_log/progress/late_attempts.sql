-- No attempt starts after a job's expiry. The ack of a failure ends the job at once if its retry would be due too late. Any
-- other job that has started stays retrying until a pop finds that its expiry has passed. A journal deletes the expiry.

-- Reports whether a group may not start a message at a time.
CREATE OR REPLACE FUNCTION queen._is_too_late(p_partition_id uuid, p_group text, p_offset bigint, p_at timestamptz) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (queen._expiry_in(p_partition_id, p_group, p_offset) <= p_at) IS TRUE;
END $$;

/*
 * Reports whether a failure of the job that a cursor would deliver again has been reported, or its expired lease blames it for a
 * crash. As in _expire_lease, that lease must have had only this job, and its consumer must have started it and nothing else.
 */
CREATE OR REPLACE FUNCTION queen._has_failed(r_cursor queen.log_consumers) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- An unfinished message has a counted failure, or an error that its consumer has reported.
    IF (r_cursor.batch_retry_count > 0 AND r_cursor.failed_offset > r_cursor.committed)
       OR (r_cursor.last_error_offset > r_cursor.committed AND NOT starts_with(r_cursor.last_error, 'the lease expired')) THEN
        RETURN true;
    ELSIF r_cursor.worker_id IS NULL THEN
        RETURN false;
    END IF;
    RETURN r_cursor.lease_timed_out IS TRUE OR (
        -- The consumer had started the job, and was running nothing else.
        NOT r_cursor.lease_ahead AND r_cursor.lease_shared IS NOT TRUE
        -- It was not stopping, and had not promised to report the loss of the lease.
        AND (r_cursor.worker_id COLLATE "C" IN (r_cursor.stopping_lease_id, r_cursor.awaited_lease_id)) IS NOT TRUE
        -- The lease had only this job.
        AND CASE WHEN queen._is_open_lease(r_cursor.worker_id) THEN queen._lease_length(r_cursor.worker_id) = 1
            ELSE (r_cursor.lease_conflated OR r_cursor.attempt_offset = r_cursor.batch_end)
                AND NOT EXISTS (SELECT FROM queen.log_lease_members m WHERE m.lease_id = r_cursor.worker_id) END);
END $$;

/*
 * Ends the job that a cursor would deliver again, if its expiry has passed, and returns the cursor for the caller to store. A
 * job for which _has_failed holds becomes a dead letter. Any other gets a cancellation, which the caller must apply.
 *
 * Locks:     the caller holds the cursor, or the open message for which it stands. Its lease has ended or expired.
 */
CREATE OR REPLACE FUNCTION queen._end_late_job(r_cursor queen.log_consumers, p_queue_id uuid) RETURNS queen.log_consumers
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- The job is the first of the last batch, or the last that a conflated delivery has covered.
    v_offset bigint := CASE WHEN r_cursor.lease_conflated THEN greatest(r_cursor.attempt_offset, r_cursor.attempt_end)
        ELSE r_cursor.attempt_offset END;
    v_has_failed boolean;
BEGIN
    -- A loop, because a conflating group falls back on an earlier message if the latest one is canceled.
    WHILE r_cursor.attempt_count > 0 AND v_offset >= r_cursor.attempt_offset AND v_offset > r_cursor.committed LOOP
        IF NOT (queen._is_being_canceled(p_queue_id, r_cursor.partition_id, v_offset)
            OR queen._is_canceled(r_cursor.partition_id, r_cursor.consumer_group, v_offset)) THEN
            EXIT WHEN NOT queen._is_too_late(r_cursor.partition_id, r_cursor.consumer_group, v_offset, clock_timestamp());
            v_has_failed := coalesce(v_has_failed, queen._has_failed(r_cursor));
            IF r_cursor.worker_id IS NOT NULL THEN
                r_cursor := queen._expire_lease(r_cursor, p_queue_id, p_single => false); -- without blame, so that the job ends only once
            END IF;
            IF v_has_failed AND r_cursor.last_error IS NOT NULL AND r_cursor.last_error_offset > r_cursor.committed THEN
                PERFORM queen._record_failure(r_cursor, v_offset, r_cursor.last_error,
                    CASE WHEN r_cursor.failed_offset = v_offset THEN r_cursor.last_stack END,
                    p_keep => (SELECT queen._keeps_dead_letters(q) FROM queen.queues q WHERE q.id = p_queue_id));
                r_cursor.total_consumed := r_cursor.total_consumed + v_offset - r_cursor.committed;
                RETURN queen._after_offset(r_cursor, v_offset);
            END IF;
            PERFORM queen._cancel_late_job(p_queue_id, r_cursor.partition_id, r_cursor.consumer_group, v_offset);
        END IF;
        v_offset := v_offset - 1;
    END LOOP;
    RETURN r_cursor;
END $$;

-- Does the same for a locked open message whose expiry has passed, and deletes its row.
CREATE OR REPLACE FUNCTION queen._end_late_message(r_message queen.log_open_messages, p_queue_id uuid) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF (queen._end_late_job(queen._as_cursor(r_message), p_queue_id)).committed = r_message."offset" THEN
        PERFORM queen._forget_open_message(r_message.partition_id, r_message.consumer_group, r_message."offset");
    ELSIF queen._is_canceled(r_message.partition_id, r_message.consumer_group, r_message."offset") THEN
        PERFORM queen._drop_open_message(r_message);
    END IF;
END $$;

-- Does the same for a locked cursor, and stores and returns it.
CREATE OR REPLACE FUNCTION queen._end_late_batch(r_cursor queen.log_consumers, p_queue_id uuid, p_log_start bigint)
RETURNS queen.log_consumers
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- A job that retention has deleted is left alone.
    r_after queen.log_consumers := CASE WHEN greatest(r_cursor.attempt_offset,
        CASE WHEN r_cursor.lease_conflated THEN r_cursor.attempt_end END) >= p_log_start
        THEN queen._end_late_job(r_cursor, p_queue_id) ELSE r_cursor END;
BEGIN
    IF r_after.committed > r_cursor.committed THEN
        r_after.skipped := queen._unreported(r_cursor, p_log_start);
        PERFORM queen._store_cursor(r_after);
    END IF;
    RETURN r_after;
END $$;

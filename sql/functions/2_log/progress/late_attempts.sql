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
CREATE OR REPLACE FUNCTION queen._has_failed(r queen.log_consumers) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF r.batch_retry_count > 0 AND r.failed_offset > r.committed
       OR r.last_error_offset > r.committed AND NOT starts_with(r.last_error, 'the lease expired') THEN
        RETURN true;
    ELSIF r.worker_id IS NULL THEN
        RETURN false;
    END IF;
    RETURN r.lease_timed_out IS TRUE OR NOT r.lease_ahead AND r.lease_shared IS NOT TRUE
        AND (r.worker_id COLLATE "C" IN (r.stopping_lease_id, r.awaited_lease_id)) IS NOT TRUE
        AND CASE WHEN queen._is_open_lease(r.worker_id) THEN queen._lease_length(r.worker_id) = 1
            ELSE (r.lease_conflated OR r.attempt_offset = r.batch_end)
                AND NOT EXISTS (SELECT FROM queen.log_lease_members m WHERE m.lease_id = r.worker_id) END;
END $$;

/*
 * Ends the job that a cursor would deliver again, if its expiry has passed, and returns the cursor for the caller to store. A
 * job for which _has_failed holds becomes a dead letter. Any other gets a cancellation, which the caller must apply.
 *
 * Locks:     the caller holds the cursor, or the open message for which it stands. Its lease has ended or expired.
 */
CREATE OR REPLACE FUNCTION queen._end_late_job(r queen.log_consumers, p_queue_id uuid) RETURNS queen.log_consumers
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_offset bigint := CASE WHEN r.lease_conflated THEN greatest(r.attempt_offset, r.attempt_end) ELSE r.attempt_offset END;
    v_has_failed boolean;
BEGIN
    -- A loop, because a conflating group falls back on an earlier message if the latest one is canceled.
    WHILE r.attempt_count > 0 AND v_offset >= r.attempt_offset AND v_offset > r.committed LOOP
        IF NOT (queen._is_being_canceled(p_queue_id, r.partition_id, v_offset)
            OR queen._is_canceled(r.partition_id, r.consumer_group, v_offset)) THEN
            EXIT WHEN NOT queen._is_too_late(r.partition_id, r.consumer_group, v_offset, clock_timestamp());
            v_has_failed := coalesce(v_has_failed, queen._has_failed(r));
            IF r.worker_id IS NOT NULL THEN
                r := queen._expire_lease(r, p_queue_id, p_single => false); -- without blame, so that the job ends only once
            END IF;
            IF v_has_failed AND r.last_error IS NOT NULL AND r.last_error_offset > r.committed THEN
                PERFORM queen._record_failure(r, v_offset, r.last_error, CASE WHEN r.failed_offset = v_offset THEN r.last_stack END,
                    p_keep => (SELECT queen._keeps_dead_letters(q) FROM queen.queues q WHERE q.id = p_queue_id));
                r.total_consumed := r.total_consumed + v_offset - r.committed;
                RETURN queen._after_offset(r, v_offset);
            END IF;
            PERFORM queen._cancel_late_job(p_queue_id, r.partition_id, r.consumer_group, v_offset);
        END IF;
        v_offset := v_offset - 1;
    END LOOP;
    RETURN r;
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
    r queen.log_consumers := CASE WHEN greatest(r_cursor.attempt_offset,
        CASE WHEN r_cursor.lease_conflated THEN r_cursor.attempt_end END) >= p_log_start
        THEN queen._end_late_job(r_cursor, p_queue_id) ELSE r_cursor END;
BEGIN
    IF r.committed > r_cursor.committed THEN
        r.skipped := queen._unreported(r_cursor, p_log_start);
        PERFORM queen._store_cursor(r);
    END IF;
    RETURN r;
END $$;

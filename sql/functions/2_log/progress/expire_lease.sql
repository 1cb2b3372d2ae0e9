/*
 * Returns a cursor as it is without its expired lease, and files the dead letter if there is to be one. The caller holds
 * the cursor and stores the result. p_single tells whether the lease had only one message.
 *
 * On a queue with maxDeliveries, the unfinished messages become isolated: each is redelivered under a lease of its own.
 * A message that has reached the limit is dead-lettered only if nothing else can have been the cause. It must have been
 * alone in the lease, and the lease must be none of these:
 *
 * - Taken ahead and never extended, since its consumer may not have started it. Such a consumer extends the lease of a
 *   redelivered message before it starts, so only the first of these expiries counts.
 * - Shared, since another handler may have crashed the process. The delivery that could reach the limit therefore asks
 *   the consumer to run the message alone, which it confirms with an extension. A crash before that does not count. The
 *   consumer may share the lease again if the message takes long, unless _needs_whole_run says otherwise.
 * - Awaited, since its consumer may be alive. A pop first lets _await_consumer replace it.
 *
 * The expiry does not count at all if the consumer had reported that it was stopping, since a deployment has then killed it.
 *
 * If the handler had already outlived its timeout, the attempt had failed whatever ended the process. It then counts
 * toward retryLimit, which also stops a message that crashes the process only after its handler has been abandoned.
 */
CREATE OR REPLACE FUNCTION queen._expire_lease(r_cursor queen.log_consumers, p_queue_id uuid, p_single boolean)
RETURNS queen.log_consumers
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_after queen.log_consumers := queen._without_lease(r_cursor);
    r_queue queen.queues := queen._group_policy((SELECT q FROM queen.queues q WHERE q.id = p_queue_id), r_cursor.consumer_group);
    -- The message that the consumer was running, and how many of its leases have expired with this one. It is the only one that a
    -- conflated or single delivery had, and otherwise the first that has not been acknowledged.
    v_offset bigint := CASE WHEN r_cursor.lease_conflated OR r_cursor.attempt_offset = r_cursor.batch_end
        THEN r_cursor.batch_end ELSE r_cursor.committed + 1 END;
    v_expiries integer := CASE
        WHEN v_offset = r_cursor.expired_offset THEN r_cursor.expired_count + 1
        WHEN v_offset <= r_cursor.isolated_to THEN 2 -- it first expired as part of a batch
        ELSE 1 END;
    -- Its earlier failures. The cursor's count does not apply if it belongs to a message that is finished.
    v_failures integer := CASE WHEN r_cursor.failed_offset <= r_cursor.committed THEN 0
        ELSE r_cursor.batch_retry_count END;
    v_was_stopping boolean := r_cursor.stopping_lease_id = r_cursor.worker_id COLLATE "C" AND r_cursor.lease_timed_out IS NOT TRUE;
    -- The consumer had not yet confirmed that the message was running alone.
    v_waited_to_run_alone boolean := r_cursor.handling = 'alone' AND v_offset = r_cursor.expired_offset AND r_cursor.lease_shared
        AND r_cursor.awaited_lease_id IS DISTINCT FROM r_cursor.worker_id COLLATE "C" AND r_cursor.lease_timed_out IS NOT TRUE;
    v_error text; -- of the dead letter, if there is to be one
BEGIN
    r_after.last_error := 'the lease expired';
    r_after.last_error_at := least(r_cursor.lease_expires_at, clock_timestamp());
    r_after.last_error_offset := v_offset;

    -- Decide whether the expiry counts, and whether it ends the message.
    IF r_queue.max_deliveries = 0 THEN -- crashes have no limit
        RETURN r_after;
    ELSIF v_was_stopping THEN
        r_after.last_error := 'the lease expired, because its worker was killed during a stop';
    ELSIF (r_cursor.lease_ahead AND v_expiries > 1) OR v_waited_to_run_alone THEN -- it does not count
        v_offset := r_cursor.expired_offset;
        v_expiries := r_cursor.expired_count;
    ELSIF p_single AND NOT r_cursor.lease_ahead THEN
        IF r_cursor.lease_timed_out AND NOT queen._has_retries(r_queue, v_failures) THEN
            v_error := 'the handler timed out, and was still running when its lease expired';
        ELSIF r_cursor.lease_timed_out THEN
            r_after.batch_retry_count := v_failures + 1;
            r_after.failed_offset := v_offset;
            r_after.last_stack := NULL;
        ELSIF v_expiries >= r_queue.max_deliveries AND r_cursor.lease_shared IS NOT TRUE
            AND r_cursor.awaited_lease_id IS DISTINCT FROM r_cursor.worker_id COLLATE "C" THEN
            v_error := format('maxDeliveries reached: the lease expired on %s delivery attempt(s)', v_expiries);
        END IF;
    END IF;

    -- Record the failure or the retry.
    IF v_error IS NOT NULL AND NOT queen._is_canceled(r_after.partition_id, r_after.consumer_group, v_offset) THEN
        PERFORM queen._record_failure(r_cursor, v_offset, v_error, CASE WHEN r_cursor.failed_offset = v_offset THEN r_cursor.last_stack END,
            p_keep => queen._keeps_dead_letters(r_queue));
        r_after.total_consumed := r_cursor.total_consumed + v_offset - r_cursor.committed;
        r_after.committed := v_offset;
        r_after.batch_retry_count := 0;
        r_after.attempt_offset := NULL;
        r_after.attempt_count := 0;
        r_after.last_stack := NULL;
    ELSIF r_queue.records_completions THEN
        PERFORM queen._record_retries(ARRAY[
            queen._run_outcome(r_cursor, r_after.last_error_offset, r_after.last_error_offset, 'retrying')]);
    END IF;
    IF v_was_stopping THEN
        RETURN r_after;
    END IF;

    -- Isolate the unfinished messages.
    r_after.isolated_to := greatest(r_cursor.isolated_to, r_cursor.batch_end);
    r_after.expired_offset := v_offset;
    r_after.expired_count := v_expiries;
    -- If one more expiry would reach the limit, the next delivery must run alone.
    r_after.handling := CASE WHEN v_expiries + 1 >= r_queue.max_deliveries THEN 'alone' END;
    r_after.handling_to := v_offset;
    RETURN r_after;
END $$;

-- Reports whether a message must run alone to its end, given how often its leases have expired. It has then been interrupted in
-- a run that began as the one to find the cause, but was shared.
CREATE OR REPLACE FUNCTION queen._needs_whole_run(p_expiries integer, p_queue_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN p_expiries >= (SELECT greatest(q.max_deliveries, 3) FROM queen.queues q WHERE q.id = p_queue_id);
END $$;

-- Reports whether a cursor's lease is known to have had only one message, in all partitions together. The members of a
-- lease are known for an hour after it expires.
CREATE OR REPLACE FUNCTION queen._is_single(r_cursor queen.log_consumers) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- The batch has one message, and the lease had no other partition. An isolated message is always alone in its lease. For any other,
    -- a missing row in log_lease_members proves that only while the row cannot have been deleted.
    RETURN (r_cursor.lease_conflated OR r_cursor.attempt_offset = r_cursor.batch_end)
        AND (r_cursor.batch_end <= r_cursor.isolated_to
            OR r_cursor.lease_expires_at > clock_timestamp() - interval '59 minutes')
        AND NOT EXISTS (SELECT FROM queen.log_lease_members m WHERE m.lease_id = r_cursor.worker_id);
END $$;

-- Stores and returns the result of _expire_lease for a locked cursor.
CREATE OR REPLACE FUNCTION queen._expire_cursor_lease(r_cursor queen.log_consumers, p_queue_id uuid) RETURNS queen.log_consumers
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    r_cursor := queen._expire_lease(r_cursor, p_queue_id, queen._is_single(r_cursor));
    PERFORM queen._store_cursor(r_cursor);
    RETURN r_cursor;
END $$;

-- Does the same for a locked open message in the form of _as_cursor. It keeps its place among those that are due.
CREATE OR REPLACE FUNCTION queen._expire_open_lease(r_cursor queen.log_consumers, p_queue_id uuid) RETURNS queen.log_consumers
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_after queen.log_consumers := queen._expire_lease(r_cursor, p_queue_id, queen._lease_length(r_cursor.worker_id) = 1);
BEGIN
    r_after.retry_at := r_cursor.lease_expires_at;
    PERFORM queen._store_open_message(r_after, r_cursor.batch_end);
    RETURN r_after;
END $$;

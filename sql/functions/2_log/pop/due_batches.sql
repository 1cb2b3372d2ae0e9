/*
 * Returns a batch for each of up to p_limit open messages that are due. It clears expired leases, and deletes the rows
 * of messages that are canceled, have expired or that retention has deleted. Under a shared lease, an isolated message is
 * returned only by itself.
 *
 * Locks:     the caller holds the cursor. Then the rows, FOR UPDATE SKIP LOCKED.
 * Bounds:    1000 rows more than it returns.
 */
CREATE OR REPLACE FUNCTION queen._due_batches(r_pop queen._pop_request, r_batch queen._batch, p_limit integer)
RETURNS queen._batch[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_message queen.log_open_messages;
    r_cursor queen.log_consumers;
    v_now timestamptz := clock_timestamp();
    v_scan refcursor;
    v_runs queen._batch[] := '{}';
    v_deleted bigint := 0;
    v_skipped bigint := r_batch.skipped;
BEGIN
    OPEN v_scan NO SCROLL FOR
    SELECT * FROM queen.log_open_messages m
    WHERE m.partition_id = r_batch.partition_id AND m.consumer_group = r_pop.consumer_group
      AND m.attempts >= 0 AND m.due_at BETWEEN r_batch.next_due AND v_now -- the first test selects the index on due_at
    ORDER BY m.due_at LIMIT p_limit + 1000
    FOR UPDATE SKIP LOCKED;
    r_batch.kind := 'due';
    r_batch.messages := 1;
    r_batch.skipped := NULL;
    r_batch.leases := CASE WHEN r_pop.separate_leases THEN 1 ELSE 0 END;
    WHILE cardinality(v_runs) < p_limit LOOP
        FETCH v_scan INTO r_message;
        EXIT WHEN NOT FOUND;
        r_cursor := queen._as_cursor(r_message);
        -- Pass over a message that must not be delivered, and end it if possible.
        IF r_message."offset" < r_batch.log_start THEN
            v_deleted := v_deleted + 1;
            PERFORM queen._forget_open_message(r_batch.partition_id, r_pop.consumer_group, r_message."offset");
            CONTINUE;
        ELSIF queen._is_being_canceled(r_pop.queue_id, r_batch.partition_id, r_message."offset") THEN
            CONTINUE;
        ELSIF queen._is_canceled(r_batch.partition_id, r_pop.consumer_group, r_message."offset") THEN
            PERFORM queen._drop_open_message(r_message);
            CONTINUE;
        ELSIF r_message.attempts = 0 THEN -- a job that has not started may have passed its expiry
            IF queen._first_expired(r_batch.partition_id, r_pop.consumer_group, r_message."offset", r_message."offset",
                p_started => 'empty') IS NOT NULL THEN
                -- One that was delivered and postponed may need its hook first. undecided means that an open transaction may have
                -- canceled it, so it must stay.
                CONTINUE WHEN CASE WHEN r_message.leased_at IS NOT NULL
                    THEN queen._defer_expired(r_batch.partition_id, r_pop.consumer_group, r_message."offset") = 'undecided' END;
                PERFORM queen._drop_open_message(r_message);
                CONTINUE;
            END IF;
        ELSIF queen._is_too_late(r_batch.partition_id, r_pop.consumer_group, r_message."offset", clock_timestamp()) THEN
            -- The job has started before, but no further attempt may begin after its expiry.
            PERFORM queen._end_late_message(r_message, r_pop.queue_id);
            CONTINUE;
        ELSIF r_message.lease_id IS NOT NULL AND r_pop.auto_ack IS NOT TRUE THEN
            -- Its lease has expired. Wait for a consumer that may only be cut off, or else count the expiry.
            CONTINUE WHEN queen._await_consumer(r_pop, r_cursor);
            r_cursor := queen._expire_open_lease(r_cursor, r_pop.queue_id);
        END IF;
        CONTINUE WHEN r_cursor.committed = r_message."offset"; -- that expiry has made it fail for good

        -- Add its batch. Under maxDeliveries, a message with a counted expiry must be alone in its lease.
        r_batch.isolated := r_cursor.expired_count > 0 AND r_pop.max_deliveries > 0 AND r_pop.auto_ack IS NOT TRUE;
        EXIT WHEN r_batch.isolated AND r_pop.separate_leases IS NOT TRUE AND v_runs <> '{}';
        r_batch.committed := r_cursor.committed;
        r_batch.first_offset := r_message."offset";
        r_batch.last_offset := r_message."offset";
        r_batch.attempt_offset := r_message."offset";
        r_batch.attempt_count := r_message.attempts;
        r_batch.handling := r_cursor.handling;
        v_runs := array_append(v_runs, r_batch);
        EXIT WHEN r_batch.isolated AND r_pop.separate_leases IS NOT TRUE;
    END LOOP;
    CLOSE v_scan;

    -- Correct the cursor's next_due, and count the deleted messages as skipped.
    IF v_deleted > 0 OR v_runs = '{}' THEN
        v_skipped := nullif(coalesce(v_skipped, 0) + v_deleted, 0);
        PERFORM queen._update_next_due(r_batch.partition_id, r_pop.consumer_group, r_batch.next_due, v_deleted);
    END IF;
    IF v_runs <> '{}' THEN
        -- A consumer may complete its lease up to an offset, so it must get the messages in that order.
        v_runs := ARRAY(SELECT b FROM unnest(v_runs) b ORDER BY b.first_offset);
        -- The first batch reports the skipped messages, and counts the lease if that is shared.
        r_batch := v_runs[1];
        r_batch.skipped := v_skipped;
        r_batch.leases := 1;
        v_runs[1] := r_batch;
    END IF;
    RETURN v_runs;
END $$;

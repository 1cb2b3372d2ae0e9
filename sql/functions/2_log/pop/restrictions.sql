/*
 * Prepares a partition for _choose_batches if it may have canceled messages, or if the group has limits in each
 * partition. Creates a missing cursor, moves it past canceled and expired messages, and sets max_messages and max_leases.
 *
 * Locks:     the caller holds the cursor, or else it is created. Then the messages of its expired leases, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._restrict_batch(r_pop queen._pop_request, r_batch queen._batch) RETURNS queen._batch
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers;
BEGIN
    IF r_batch.committed IS NULL THEN
        r_batch := queen._create_cursor(r_pop, r_batch);
        IF r_batch.committed IS NULL OR NOT queen._is_due(r_pop.window_seconds, r_pop.delay_seconds,
            r_batch.partition_id, r_batch.log_start, r_batch.committed) THEN
            r_batch.max_messages := 0;
            RETURN r_batch;
        END IF;
    END IF;
    r_cursor := queen._lock_cursor(r_batch.partition_id, r_pop.consumer_group);
    IF r_batch.may_be_canceled THEN
        -- A job that has been tried must not start again after its expiry.
        IF r_cursor.attempt_count > 0 THEN
            r_cursor := queen._end_late_batch(r_cursor, r_pop.queue_id, r_batch.log_start);
        END IF;
        -- In an unordered partition, the cursor can pass a message whose cancellation has not committed, by making it an open one.
        -- An open message is due at once, so one that delayedProcessing or windowBuffer holds back must not become one.
        -- So p_open_before is NULL for none, a time for those stored before it, or infinity for all.
        PERFORM queen._pass_canceled(r_cursor, p_open_before => CASE WHEN r_pop.unordered
            AND queen._is_due(r_pop.window_seconds, 0 /* p_delay */, r_batch.partition_id, r_batch.log_start, r_cursor.committed)
            THEN CASE WHEN r_pop.delay_seconds > 0 THEN clock_timestamp() - make_interval(secs => r_pop.delay_seconds)
                ELSE 'infinity' END END);
    END IF;
    -- Apply partitionRate and partitionConcurrency. NULL means no limit.
    r_batch.max_messages := floor(queen._partition_tokens(r_pop.partition_controls, r_cursor, clock_timestamp()));
    IF r_cursor.rate_counted_at > clock_timestamp() THEN
        -- The clock has stepped back, and the bucket would otherwise stay as it is until the clock has caught up.
        PERFORM queen._spend_partition_tokens(r_pop.partition_controls, r_batch.partition_id, 0);
    END IF;
    IF r_pop.unordered AND (r_pop.partition_controls).concurrency IS NOT NULL THEN
        r_batch.max_leases := (r_pop.partition_controls).concurrency - cardinality(queen._live_leases(r_cursor));
    END IF;
    IF r_batch.max_leases <= 0 THEN
        r_batch.max_messages := 0;
    END IF;
    RETURN queen._reload_cursor(r_pop, r_batch);
END $$;

/*
 * Returns the offset before which a batch must end because of an expiry, or NULL. p_first is its first message. In an
 * ordered partition, a message with an expiry begins a lease of its own, because it could expire behind the others, and
 * after a crash nobody would know whether it had started. A conflated delivery must not cover an expired message.
 */
CREATE OR REPLACE FUNCTION queen._expiry_stop(r_pop queen._pop_request, r_batch queen._batch, p_first bigint) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_next bigint; -- the first message after p_first that has an expiry
BEGIN
    IF r_pop.conflates THEN
        p_first := greatest(r_batch.committed + 1, r_batch.log_start);
    ELSIF queen._is_ordered_batch(r_batch) AND r_pop.auto_ack IS NOT TRUE THEN
        v_next := queen._first_expiring(r_batch.partition_id, p_first + 1, r_batch.last_offset);
        IF v_next IS NOT NULL AND queen._ignores_expiry(r_batch.partition_id, r_pop.consumer_group) THEN
            RETURN NULL;
        END IF;
    END IF;
    RETURN coalesce(queen._first_expired(r_batch.partition_id, r_pop.consumer_group, p_first, coalesce(v_next - 1, r_batch.last_offset),
        queen._started(r_batch.attempt_offset, r_batch.attempt_end, r_batch.attempt_count)), v_next);
END $$;

-- Ends the batches of a partition at _expiry_stop, or before the first new message that is canceled, even by an open
-- transaction. A conflating group gets the newest message before it instead. _due_batches has checked the open messages.
CREATE OR REPLACE FUNCTION queen._without_canceled(r_pop queen._pop_request, p_runs queen._batch[]) RETURNS queen._batch[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_batch queen._batch;
    r_earlier queen._batch;
    v_runs queen._batch[] := '{}';
    v_offset bigint;
    v_deliverable integer; -- the leading messages of the batch that may be delivered
    v_stop bigint; -- the offset before which an expiry ends the batch
BEGIN
    FOREACH r_batch IN ARRAY p_runs LOOP
        v_deliverable := 0;
        -- The limit of 0 skips this loop for a due batch.
        FOR v_offset IN
            SELECT m.at FROM queen._message_offsets(r_batch.partition_id, r_pop.consumer_group, r_batch.first_offset,
                CASE WHEN r_batch.kind = 'due' THEN 0 ELSE coalesce(r_batch.messages, 0) END) m
            WHERE m.at <= r_batch.last_offset
        LOOP
            IF v_deliverable = 0 THEN
                v_stop := queen._expiry_stop(r_pop, r_batch, v_offset);
            END IF;
            -- Count the message and go on, unless an open or a committed transaction has canceled it. The tests are separate
            -- statements in this order, so that a cancellation that commits between them is found by the second.
            IF (v_offset >= v_stop) IS NOT TRUE AND NOT queen._is_being_canceled(r_pop.queue_id, r_batch.partition_id, v_offset) THEN
                v_deliverable := v_deliverable + 1;
                CONTINUE WHEN NOT queen._is_canceled(r_batch.partition_id, r_pop.consumer_group, v_offset);
                v_deliverable := v_deliverable - 1;
            END IF;
            -- This message must not be delivered.
            IF r_pop.conflates IS NOT TRUE THEN
                RETURN v_runs || queen._trim_batches(r_pop, ARRAY[r_batch], v_deliverable, p_leases => NULL);
            END IF;
            -- Go back to the newest message that may.
            r_earlier := r_batch;
            r_earlier.first_offset := r_batch.committed + 1;
            LOOP
                r_earlier.head_offset := least(r_batch.last_offset, v_stop) - 1;
                r_batch.last_offset := queen._latest_offset(r_earlier, p_visible => NULL, p_group => r_pop.consumer_group);
                r_batch.first_offset := r_batch.last_offset;
                IF r_batch.last_offset IS NULL THEN
                    RETURN NULL;
                ELSIF NOT queen._is_being_canceled(r_pop.queue_id, r_batch.partition_id, r_batch.last_offset) THEN
                    EXIT WHEN NOT queen._is_canceled(r_batch.partition_id, r_pop.consumer_group, r_batch.last_offset);
                END IF;
            END LOOP;
            RETURN ARRAY[r_batch];
        END LOOP;
        v_runs := array_append(v_runs, r_batch);
    END LOOP;
    RETURN v_runs;
END $$;

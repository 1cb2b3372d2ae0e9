/*
 * Decides what an ack does to a cursor. The ack stops at the lowest item that is not completed; at one offset, dlq
 * precedes failed, retry, split and unstarted, in this order. Completed items below it advance the cursor. Other
 * statuses have no effect without a leased batch.
 *
 * p_offsets and p_statuses have an element for each item, and an offset is NULL if the item is not in the batch. In the result,
 * committed and retries are the cursor's new position and count of failures. released means that the lease ends, and finished that the
 * whole batch is completed or the item at the stop has failed for good.
 */
CREATE OR REPLACE FUNCTION queen._decide_acks(
    r_cursor queen.log_consumers,
    p_offsets bigint[],
    p_statuses text[],
    r_ack queen._ack_request
) RETURNS queen._ack_decision
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_decision queen._ack_decision;
    r_queue queen.queues;
BEGIN
    r_decision.released := false;
    r_decision.finished := false;
    r_decision.dead_lettered := false;
    r_decision.retries := r_cursor.batch_retry_count;
    SELECT item.at, item.status, item.ord INTO r_decision.stop_offset, r_decision.stop_status, r_decision.stop_item
    FROM unnest(p_offsets, p_statuses) WITH ORDINALITY item (at, status, ord)
    WHERE item.status IN ('dlq', 'failed', 'retry', 'split', 'unstarted') AND item.at IS NOT NULL
    ORDER BY item.at, array_position(ARRAY['dlq', 'failed', 'retry', 'split', 'unstarted'], item.status), item.ord
    LIMIT 1;
    SELECT greatest(r_cursor.committed, max(item.at)) INTO r_decision.committed
    FROM unnest(p_offsets, p_statuses) item (at, status)
    WHERE item.status = 'completed' AND (r_decision.stop_offset IS NULL OR item.at < r_decision.stop_offset);

    IF r_cursor.batch_end IS NULL THEN
        r_decision.stop_status := NULL; -- the item is rejected, so it must not change the attempts or the last error
        RETURN r_decision;
    ELSIF r_decision.stop_offset IS NULL THEN -- all items are completed
        r_decision.finished := r_decision.committed >= r_cursor.batch_end;
        r_decision.released := r_decision.finished;
        r_decision.retries := CASE WHEN r_decision.finished THEN 0 ELSE r_decision.retries END;
        RETURN r_decision;
    END IF;
    r_decision.released := true;
    r_decision.canceled := queen._is_canceled(r_cursor.partition_id, r_cursor.consumer_group, r_decision.stop_offset);
    -- These count no failure. The next pop drops a canceled message.
    IF r_decision.stop_status IN ('retry', 'split', 'unstarted') OR r_decision.canceled THEN
        RETURN r_decision;
    ELSIF r_decision.stop_status = 'failed' THEN
        SELECT * INTO r_queue FROM queen.queues q
        WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = r_cursor.partition_id);
        r_queue := queen._group_policy(r_queue, r_cursor.consumer_group,
            p_has_delay => r_ack.default_retry_after_ms[r_decision.stop_item] >= 0);
        -- With a back-off, each message gets the whole schedule: failures of messages completed since are forgotten,
        -- also if an earlier lease completed them. Without one, the API defines the count per batch.
        IF (0 <= ANY (r_ack.retry_after_ms || r_ack.default_retry_after_ms) OR r_queue.retry_backoff_ms > 0)
           AND r_decision.committed >= least(r_cursor.attempt_offset, r_cursor.failed_offset) THEN
            r_decision.retries := 0;
        END IF;
        r_decision.backoff_ms := queen._backoff_ms(r_queue, r_decision.retries);
        -- Retry it, unless no retry is left or the retry would be due after the job's expiry.
        IF queen._has_retries(r_queue, r_decision.retries) AND NOT queen._is_too_late(r_cursor.partition_id, r_cursor.consumer_group,
            r_decision.stop_offset, coalesce(queen._retry_time(r_ack, r_decision.stop_item, r_decision.backoff_ms), clock_timestamp())) THEN
            r_decision.retries := r_decision.retries + 1;
            RETURN r_decision;
        END IF;
        r_decision.dead_lettered := queen._keeps_dead_letters(r_queue);
    ELSE -- the status is dlq
        r_decision.dead_lettered := true;
    END IF;
    -- The message has failed for good, so the cursor passes it.
    r_decision.committed := r_decision.stop_offset;
    r_decision.finished := true;
    r_decision.retries := 0;
    RETURN r_decision;
END $$;

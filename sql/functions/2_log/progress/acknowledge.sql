/*
 * Applies the ack that _decide_acks has decided on to a cursor that the caller holds, and returns the result. It also
 * refunds the tokens of unstarted messages and records the outcomes. p_offsets and p_statuses have an element for each item.
 *
 * The decision has the new position (committed) and count of failures (retries). Its stop_ fields describe the lowest item that is not
 * completed, and are NULL if all are. released means that the lease ends, and finished that the whole batch is completed or the item at
 * the stop has failed for good.
 */
CREATE OR REPLACE FUNCTION queen._acknowledge(
    r_cursor queen.log_consumers,
    r_ack queen._ack_request,
    r_decision queen._ack_decision,
    p_offsets bigint[],
    p_statuses text[]
) RETURNS queen.log_consumers
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_after queen.log_consumers := r_cursor; -- r_cursor keeps the state before the ack
    v_item integer := r_decision.stop_item;
    v_error text;
    v_stack text;
BEGIN
    IF r_decision.stop_status IN ('failed', 'dlq') THEN
        v_error := queen._text_of_item(r_ack.errors, v_item);
        v_stack := queen._clip_error(queen._text_of_item(r_ack.stacks, v_item), 16000);
    END IF;

    -- 1. Return tokens, and record the messages that end.
    IF r_cursor.token_position IS NOT NULL AND r_decision.stop_status IS NOT NULL THEN
        PERFORM queen._refund_tokens(r_cursor, p_offsets, p_statuses, r_ack.retry_after_ms);
    END IF;
    IF r_decision.finished AND r_decision.stop_status IS NOT NULL THEN
        -- An ack is cumulative, so the one that gives up on a message completes those before it, unless it replaces them.
        PERFORM queen._record_completion(r_cursor, r_decision.stop_offset - 1) WHERE NOT r_cursor.lease_conflated;
        PERFORM queen._record_failure(r_cursor, r_decision.stop_offset, v_error, v_stack, p_keep => r_decision.dead_lettered,
            p_transaction_id => r_ack.transaction_ids[v_item]);
    ELSE
        PERFORM queen._record_completion(r_cursor, r_decision.committed);
    END IF;

    -- 2. The position, the back-off and the lease.
    r_after.total_consumed := r_after.total_consumed + r_decision.committed - r_after.committed;
    r_after.committed := r_decision.committed;
    r_after.batch_retry_count := r_decision.retries;
    r_after.stalled_since := NULL;
    r_after.retry_at := CASE WHEN r_decision.released AND NOT r_decision.finished AND NOT r_decision.canceled
        THEN queen._retry_time(r_ack, v_item, r_decision.backoff_ms) END;
    IF r_after.retry_at IS NOT NULL THEN
        r_after.retry_at := queen._postponed_until(r_after.partition_id, r_after.consumer_group, r_decision.stop_offset,
            r_after.retry_at, clock_timestamp());
    END IF;
    IF r_decision.released THEN
        r_after := queen._without_lease(r_after);
    END IF;

    -- 3. The attempts. Consumers return unprocessed messages with retry, so those do not count as attempted. A conflated lease
    -- has only one.
    IF r_decision.stop_status IN ('split', 'unstarted') OR (r_decision.stop_status = 'retry' AND r_after.lease_conflated IS NOT TRUE) THEN
        -- The messages that an earlier conflated delivery has covered have started, and must not expire.
        IF r_after.lease_conflated AND r_after.last_error IS NOT NULL AND r_after.failed_offset > r_after.committed THEN
            r_after.attempt_count := greatest(r_after.attempt_count, 2); -- _restart_attempts has left that delivery out
        END IF;
        r_after.attempt_end := CASE WHEN r_after.lease_conflated AND r_after.attempt_count > 1 AND r_after.last_error IS NOT NULL
            THEN r_after.last_error_offset END;
    END IF;
    IF r_decision.finished THEN
        -- The id of a lease that was completed in full is kept, so that a repeated ack is recognized.
        r_after.completed_lease_id := CASE WHEN r_decision.stop_offset IS NULL THEN nullif(r_ack.lease_id, '')
            ELSE r_after.completed_lease_id END;
        r_after.attempt_offset := NULL;
        r_after.attempt_count := 0;
    ELSIF r_decision.stop_status IN ('split', 'unstarted') AND r_after.committed < r_after.attempt_offset THEN
        r_after.attempt_count := r_after.attempt_count - 1; -- this delivery of the batch's first message does not count
    END IF;
    IF r_decision.stop_status = 'unstarted' AND r_after.retry_at IS NOT NULL THEN -- the job is postponed
        IF r_after.lease_conflated AND r_after.last_error IS NULL THEN
            r_after.last_error_offset := r_decision.stop_offset; -- see _last_tried
        END IF;
        -- The statistics record a postponement only in a job's first attempt.
        PERFORM queen._record_retries(ARRAY[queen._postponement(queen._run_outcome(r_cursor, r_after.committed + 1,
            r_decision.stop_offset, p_state => NULL), r_after.retry_at)])
        WHERE queen._deliveries(r_cursor, r_after.committed + 1) <= 1;
    END IF;

    -- 4. The last error, and how the next delivery is to be handled.
    v_error := queen._reported_error(r_decision.stop_status, coalesce(v_error, r_ack.errors[v_item]));
    IF r_decision.finished OR v_error IS NOT NULL THEN
        r_after.last_error := CASE WHEN NOT r_decision.finished THEN v_error END;
        r_after.last_error_offset := CASE WHEN NOT r_decision.finished THEN r_decision.stop_offset END;
        r_after.last_error_at := CASE WHEN NOT r_decision.finished THEN clock_timestamp() END;
    END IF;
    IF r_decision.stop_status = 'failed' AND NOT r_decision.finished THEN
        -- The message will be retried. On the queue of a task, the failed attempt is recorded for the statistics.
        r_after.failed_offset := r_decision.stop_offset;
        r_after.last_stack := v_stack;
        PERFORM queen._record_retries(ARRAY[queen._run_outcome(r_cursor, CASE WHEN r_cursor.lease_conflated THEN r_cursor.committed + 1
            ELSE r_decision.stop_offset END, r_decision.stop_offset, 'retrying', p_conflated => r_cursor.lease_conflated)])
        FROM queen._owner(r_after.partition_id) o WHERE NOT r_decision.canceled AND queen._records_completions(o.queue_id);
    ELSIF r_decision.stop_status = 'retry' AND r_ack.stacks[v_item] <> '' AND NOT r_decision.finished THEN
        r_after.last_stack := queen._clip_error(r_ack.stacks[v_item], 16000);
    ELSIF r_after.committed >= r_after.failed_offset THEN
        r_after.last_stack := NULL;
    END IF;
    r_after.handling := queen._next_handling(r_after.handling, r_decision.stop_status, r_ack.retry_after_ms[v_item]);
    r_after.handling_to := CASE WHEN r_decision.stop_status = 'split' THEN r_cursor.batch_end ELSE r_after.handling_to END;
    PERFORM queen._store_cursor(r_after);
    RETURN r_after;
END $$;

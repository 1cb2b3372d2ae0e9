/*
 * Applies the ack that _decide_acks has decided on to a cursor that the caller holds, and returns the result. It also
 * refunds the tokens of unstarted messages and records the outcomes. p_offsets and p_statuses have an element for each item.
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
    r queen.log_consumers := r_cursor;
    v_item integer := r_decision.stop_item;
    v_error text;
    v_stack text;
BEGIN
    IF r_decision.stop_status IN ('failed', 'dlq') THEN
        v_error := queen._text_of_item(r_ack.errors, v_item);
        v_stack := queen._clip_error(queen._text_of_item(r_ack.stacks, v_item), 16000);
    END IF;
    IF r_cursor.token_position IS NOT NULL AND r_decision.stop_status IS NOT NULL THEN
        PERFORM queen._refund_tokens(r_cursor, p_offsets, p_statuses, r_ack.retry_after_ms);
    END IF;
    IF r_decision.finished AND r_decision.stop_status IS NOT NULL THEN
        -- An ack is cumulative, so the one that gives up on a message completes those before it, unless it replaces them.
        PERFORM queen._record_completion(r_cursor, r_decision.stop_offset - 1) WHERE NOT r_cursor.lease_conflated;
        PERFORM queen._record_failure(r_cursor, r_decision.stop_offset, v_error, v_stack, r_decision.dead_lettered,
            r_ack.transaction_ids[v_item]);
    ELSE
        PERFORM queen._record_completion(r_cursor, r_decision.committed);
    END IF;

    r.total_consumed := r.total_consumed + r_decision.committed - r.committed;
    r.committed := r_decision.committed;
    r.batch_retry_count := r_decision.retries;
    r.stalled_since := NULL;
    r.retry_at := CASE WHEN r_decision.released AND NOT r_decision.finished AND NOT r_decision.canceled
        THEN queen._retry_time(r_ack, v_item, r_decision.backoff_ms) END;
    IF r.retry_at IS NOT NULL THEN
        r.retry_at := queen._postponed_until(r.partition_id, r.consumer_group, r_decision.stop_offset, r.retry_at, clock_timestamp());
    END IF;
    IF r_decision.released THEN
        r := queen._without_lease(r);
    END IF;
    -- Consumers return unprocessed messages with retry, so those do not count as attempted. A conflated lease has only one.
    IF r_decision.stop_status IN ('split', 'unstarted') OR r_decision.stop_status = 'retry' AND r.lease_conflated IS NOT TRUE THEN
        -- The messages that an earlier conflated delivery has covered have started, and must not expire.
        IF r.lease_conflated AND r.last_error IS NOT NULL AND r.failed_offset > r.committed THEN
            r.attempt_count := greatest(r.attempt_count, 2); -- _restart_attempts has left that delivery out
        END IF;
        r.attempt_end := CASE WHEN r.lease_conflated AND r.attempt_count > 1 AND r.last_error IS NOT NULL THEN r.last_error_offset END;
    END IF;
    IF r_decision.finished THEN
        r.completed_lease_id := CASE WHEN r_decision.stop_offset IS NULL THEN nullif(r_ack.lease_id, '')
            ELSE r.completed_lease_id END;
        r.attempt_offset := NULL;
        r.attempt_count := 0;
    ELSIF r_decision.stop_status IN ('split', 'unstarted') AND r.committed < r.attempt_offset THEN
        r.attempt_count := r.attempt_count - 1;
    END IF;
    IF r_decision.stop_status = 'unstarted' AND r.retry_at IS NOT NULL THEN
        IF r.lease_conflated AND r.last_error IS NULL THEN
            r.last_error_offset := r_decision.stop_offset; -- see _last_tried
        END IF;
        PERFORM queen._record_retries(ARRAY[queen._postponement(queen._run_outcome(r_cursor, r.committed + 1,
            r_decision.stop_offset, p_state => NULL), r.retry_at)])
        WHERE queen._deliveries(r_cursor, r.committed + 1) <= 1;
    END IF;

    v_error := queen._reported_error(r_decision.stop_status, coalesce(v_error, r_ack.errors[v_item]));
    IF r_decision.finished OR v_error IS NOT NULL THEN
        r.last_error := CASE WHEN NOT r_decision.finished THEN v_error END;
        r.last_error_offset := CASE WHEN NOT r_decision.finished THEN r_decision.stop_offset END;
        r.last_error_at := CASE WHEN NOT r_decision.finished THEN clock_timestamp() END;
    END IF;
    IF r_decision.stop_status = 'failed' AND NOT r_decision.finished THEN
        r.failed_offset := r_decision.stop_offset;
        r.last_stack := v_stack;
        PERFORM queen._record_retries(ARRAY[queen._run_outcome(r_cursor, CASE WHEN r_cursor.lease_conflated THEN r_cursor.committed + 1
            ELSE r_decision.stop_offset END, r_decision.stop_offset, 'retrying', r_cursor.lease_conflated)])
        FROM queen._owner(r.partition_id) o WHERE NOT r_decision.canceled AND queen._records_completions(o.queue_id);
    ELSIF r_decision.stop_status = 'retry' AND r_ack.stacks[v_item] <> '' AND NOT r_decision.finished THEN
        r.last_stack := queen._clip_error(r_ack.stacks[v_item], 16000);
    ELSIF r.committed >= r.failed_offset THEN
        r.last_stack := NULL;
    END IF;
    r.handling := queen._next_handling(r.handling, r_decision.stop_status, r_ack.retry_after_ms[v_item]);
    r.handling_to := CASE WHEN r_decision.stop_status = 'split' THEN r_cursor.batch_end ELSE r.handling_to END;
    PERFORM queen._store_cursor(r);
    RETURN r;
END $$;

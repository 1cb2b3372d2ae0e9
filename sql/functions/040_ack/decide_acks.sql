/*
 * Decides what an ack does to a cursor. The ack stops at the lowest item that is not completed; at one offset, dlq
 * precedes failed, retry, split and unstarted, in this order. Completed items below it advance the cursor. Other
 * statuses have no effect without a leased batch.
 */
CREATE OR REPLACE FUNCTION queen._decide_acks(
    r_cursor queen.log_consumers,
    p_offsets bigint[],
    p_statuses text[],
    p_has_delay boolean
) RETURNS queen._ack_decision
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r queen._ack_decision;
    r_queue record;
BEGIN
    r.released := false;
    r.finished := false;
    r.dead_lettered := false;
    r.retries := r_cursor.batch_retry_count;
    SELECT u.at, u.status, u.ord INTO r.stop_offset, r.stop_status, r.stop_item
    FROM unnest(p_offsets, p_statuses) WITH ORDINALITY u (at, status, ord)
    WHERE u.status IN ('dlq', 'failed', 'retry', 'split', 'unstarted') AND u.at IS NOT NULL
    ORDER BY u.at, array_position(ARRAY['dlq', 'failed', 'retry', 'split', 'unstarted'], u.status), u.ord
    LIMIT 1;
    SELECT greatest(r_cursor.committed, max(u.at)) INTO r.committed
    FROM unnest(p_offsets, p_statuses) u (at, status)
    WHERE u.status = 'completed' AND (r.stop_offset IS NULL OR u.at < r.stop_offset);

    IF r_cursor.batch_end IS NULL THEN
        r.stop_status := NULL; -- the item is rejected, so it must not change the attempts or the last error
        RETURN r;
    ELSIF r.stop_offset IS NULL THEN
        r.finished := r.committed >= r_cursor.batch_end;
        r.released := r.finished;
        r.retries := CASE WHEN r.finished THEN 0 ELSE r.retries END;
        RETURN r;
    END IF;
    r.released := true;
    r.canceled := r_cursor.has_cancellations IS TRUE
        AND queen._is_canceled(r_cursor.partition_id, r_cursor.consumer_group, r.stop_offset);
    IF r.stop_status IN ('retry', 'split', 'unstarted') OR r.canceled THEN
        RETURN r;
    ELSIF r.stop_status = 'failed' THEN
        SELECT coalesce(q.retry_limit, 3) AS retry_limit, q.retry_backoff_ms,
               greatest(coalesce(nullif(q.retry_backoff_max_ms, 0), 2147483647), q.retry_backoff_ms) AS backoff_max_ms,
               coalesce(q.dead_letter_queue, true) OR coalesce(q.dlq_after_max_retries, true) AS keeps_dead_letters
        INTO r_queue
        FROM queen.queues q
        WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = r_cursor.partition_id);
        -- With a back-off, each message gets the whole schedule: failures of messages completed since are forgotten,
        -- also if an earlier lease completed them. Without one, the API defines the count per batch.
        IF (p_has_delay OR r_queue.retry_backoff_ms > 0)
           AND r.committed >= least(r_cursor.attempt_offset, r_cursor.failed_offset) THEN
            r.retries := 0;
        END IF;
        IF r.retries < r_queue.retry_limit THEN
            -- The jitter of up to 25% keeps partitions that failed together from retrying together.
            r.backoff_ms := least(greatest(r_queue.retry_backoff_ms, 0) * 2 ^ least(r.retries, 31) * (1 + random() / 4),
                r_queue.backoff_max_ms);
            r.retries := r.retries + 1;
            RETURN r;
        END IF;
        r.dead_lettered := r_queue.keeps_dead_letters;
    ELSE
        r.dead_lettered := true;
    END IF;
    -- A cancellation that has answered may not have committed yet. If it rolls back, the message gets one more attempt.
    IF (SELECT queen._is_being_canceled(o.queue_id, r_cursor.partition_id, r.stop_offset)
        FROM queen._owner(r_cursor.partition_id) o) THEN
        r.canceled := true;
        r.dead_lettered := false;
        RETURN r;
    END IF;
    r.committed := r.stop_offset;
    r.finished := true;
    r.retries := 0;
    RETURN r;
END $$;

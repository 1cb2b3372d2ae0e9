/*
 * Decides what an ack does to a cursor. The ack stops at the lowest item that is not completed; at one offset, dlq
 * precedes failed, retry, split and unstarted, in this order. Completed items below it advance the cursor. Other
 * statuses have no effect without a leased batch.
 */
CREATE OR REPLACE FUNCTION queen._decide_acks(
    r_cursor queen.log_consumers,
    p_offsets bigint[],
    p_statuses text[],
    r_ack queen._ack_request
) RETURNS queen._ack_decision
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r queen._ack_decision;
    r_queue queen.queues;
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
    r.canceled := queen._is_canceled(r_cursor.partition_id, r_cursor.consumer_group, r.stop_offset);
    IF r.stop_status IN ('retry', 'split', 'unstarted') OR r.canceled THEN
        RETURN r;
    ELSIF r.stop_status = 'failed' THEN
        SELECT * INTO r_queue FROM queen.queues q
        WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = r_cursor.partition_id);
        r_queue := queen._group_policy(r_queue, r_cursor.consumer_group, r_ack.default_retry_after_ms[r.stop_item] >= 0);
        -- With a back-off, each message gets the whole schedule: failures of messages completed since are forgotten,
        -- also if an earlier lease completed them. Without one, the API defines the count per batch.
        IF (0 <= ANY (r_ack.retry_after_ms || r_ack.default_retry_after_ms) OR r_queue.retry_backoff_ms > 0)
           AND r.committed >= least(r_cursor.attempt_offset, r_cursor.failed_offset) THEN
            r.retries := 0;
        END IF;
        r.backoff_ms := queen._backoff_ms(r_queue, r.retries);
        IF queen._has_retries(r_queue, r.retries) AND NOT queen._is_too_late(r_cursor.partition_id, r_cursor.consumer_group,
            r.stop_offset, coalesce(queen._retry_time(r_ack, r.stop_item, r.backoff_ms), clock_timestamp())) THEN
            r.retries := r.retries + 1;
            RETURN r;
        END IF;
        r.dead_lettered := queen._keeps_dead_letters(r_queue);
    ELSE
        r.dead_lettered := true;
    END IF;
    r.committed := r.stop_offset;
    r.finished := true;
    r.retries := 0;
    RETURN r;
END $$;

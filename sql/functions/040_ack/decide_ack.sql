/*
 * Decides what an ack does to a cursor. The ack stops at the lowest item that is not completed; at one offset, dlq
 * precedes failed, retry, split and unstarted, in this order. Completed items below it advance the cursor. Other
 * statuses have no effect without a leased batch.
 */
CREATE OR REPLACE FUNCTION queen._decide_ack(
    r_cursor queen.log_consumers,
    p_offsets bigint[],
    p_statuses text[],
    p_has_delay boolean,
    OUT committed bigint,
    OUT released boolean,      -- the lease ends
    OUT finished boolean,      -- the batch is complete or its failing message is disposed of, so the counters reset
    OUT retries integer,
    OUT dead_lettered boolean,
    OUT stop_offset bigint,    -- the item at which the ack stops, or NULL
    OUT stop_status text,
    OUT stop_item integer,     -- its position, from 1
    OUT backoff_ms integer     -- the queue's delay before the retry, which doubles with each failure, plus jitter
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue record;
BEGIN
    released := false;
    finished := false;
    dead_lettered := false;
    retries := r_cursor.batch_retry_count;
    SELECT u.at, u.status, u.ord INTO stop_offset, stop_status, stop_item
    FROM unnest(p_offsets, p_statuses) WITH ORDINALITY u (at, status, ord)
    WHERE u.status IN ('dlq', 'failed', 'retry', 'split', 'unstarted') AND u.at IS NOT NULL
    ORDER BY u.at, array_position(ARRAY['dlq', 'failed', 'retry', 'split', 'unstarted'], u.status), u.ord
    LIMIT 1;
    SELECT greatest(r_cursor.committed, max(u.at)) INTO committed
    FROM unnest(p_offsets, p_statuses) u (at, status)
    WHERE u.status = 'completed' AND (stop_offset IS NULL OR u.at < stop_offset);

    IF r_cursor.batch_end IS NULL THEN
        stop_status := NULL; -- the item is rejected, so it must not change the attempts or the last error
        RETURN;
    ELSIF stop_offset IS NULL THEN
        finished := committed >= r_cursor.batch_end;
        released := finished;
        retries := CASE WHEN finished THEN 0 ELSE retries END;
        RETURN;
    END IF;
    released := true;
    IF stop_status IN ('retry', 'split', 'unstarted') THEN
        RETURN;
    ELSIF stop_status = 'failed' THEN
        SELECT coalesce(q.retry_limit, 3) AS retry_limit, q.retry_backoff_ms,
               greatest(coalesce(nullif(q.retry_backoff_max_ms, 0), 2147483647), q.retry_backoff_ms) AS backoff_max_ms,
               coalesce(q.dead_letter_queue, true) OR coalesce(q.dlq_after_max_retries, true) AS keeps_dead_letters
        INTO r_queue
        FROM queen.queues q
        WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = r_cursor.partition_id);
        -- With a back-off, each message gets the whole schedule: failures of messages completed since are forgotten,
        -- also if an earlier lease completed them. Without one, the API defines the count per batch.
        IF (p_has_delay OR r_queue.retry_backoff_ms > 0)
           AND committed >= least(r_cursor.attempt_offset, r_cursor.failed_offset) THEN
            retries := 0;
        END IF;
        IF retries < r_queue.retry_limit THEN
            -- The jitter of up to 25% keeps partitions that failed together from retrying together.
            backoff_ms := least(greatest(r_queue.retry_backoff_ms, 0) * 2 ^ least(retries, 31) * (1 + random() / 4),
                r_queue.backoff_max_ms);
            retries := retries + 1;
            RETURN;
        END IF;
        dead_lettered := r_queue.keeps_dead_letters;
    ELSE
        dead_lettered := true;
    END IF;
    committed := stop_offset;
    finished := true;
    retries := 0;
END $$;

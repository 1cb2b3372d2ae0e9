/*
 * Decides what an ack does to a cursor. The lowest item that is not completed decides; at one offset, dlq precedes
 * failed, retry and unstarted, in this order. Completed items below it advance the cursor. Other statuses have no
 * effect without a leased batch.
 *
 * finished means that the batch is complete or its failing message is disposed of, so the counters reset. poison is
 * that message's offset and poison_item its position, from 1. backoff_ms is the queue's delay before the retry: it
 * doubles with each failure, plus up to 25% jitter.
 */
CREATE OR REPLACE FUNCTION queen._ack_decision(
    r_cur queen.log_consumers,
    p_at bigint[],
    p_statuses text[],
    p_has_delay boolean,
    OUT cursor bigint,
    OUT released boolean,
    OUT finished boolean,
    OUT retries integer,
    OUT dead_lettered boolean,
    OUT poison bigint,
    OUT poison_item integer,
    OUT backoff_ms integer
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_rule record;
    v_status text;
BEGIN
    released := false;
    finished := false;
    dead_lettered := false;
    retries := r_cur.batch_retry_count;
    SELECT u.at, u.status, u.ord INTO poison, v_status, poison_item
    FROM unnest(p_at, p_statuses) WITH ORDINALITY u (at, status, ord)
    WHERE u.status IN ('dlq', 'failed', 'retry', 'unstarted') AND u.at IS NOT NULL
    ORDER BY u.at, array_position(ARRAY['dlq', 'failed', 'retry', 'unstarted'], u.status), u.ord
    LIMIT 1;
    SELECT greatest(r_cur.committed, max(u.at)) INTO cursor
    FROM unnest(p_at, p_statuses) u (at, status)
    WHERE u.status = 'completed' AND (poison IS NULL OR u.at < poison);

    IF r_cur.batch_end IS NULL THEN
        RETURN;
    ELSIF poison IS NULL THEN
        finished := cursor >= r_cur.batch_end;
        released := finished;
        retries := CASE WHEN finished THEN 0 ELSE retries END;
        RETURN;
    END IF;
    released := true;
    IF v_status IN ('retry', 'unstarted') THEN
        RETURN;
    ELSIF v_status = 'failed' THEN
        SELECT coalesce(q.retry_limit, 3) AS budget, q.retry_backoff_ms AS base,
               greatest(coalesce(nullif(q.retry_backoff_max_ms, 0), 2147483647), q.retry_backoff_ms) AS most,
               coalesce(q.dead_letter_queue, true) OR coalesce(q.dlq_after_max_retries, true) AS files
        INTO r_rule
        FROM queen.queues q
        WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = r_cur.partition_id);
        -- With a back-off, each message gets the whole schedule: failures of messages completed since are forgotten.
        -- Without one, the API defines the count per batch.
        IF (p_has_delay OR r_rule.base > 0) AND cursor >= r_cur.attempt_offset THEN
            retries := 0;
        END IF;
        IF retries < r_rule.budget THEN
            backoff_ms := least(greatest(r_rule.base, 0) * 2 ^ least(retries, 31) * (1 + random() / 4), r_rule.most);
            retries := retries + 1;
            RETURN;
        END IF;
        dead_lettered := r_rule.files;
    ELSE
        dead_lettered := true;
    END IF;
    cursor := poison;
    finished := true;
    retries := 0;
END $$;
REVOKE ALL ON FUNCTION queen._ack_decision(queen.log_consumers, bigint[], text[], boolean) FROM PUBLIC;

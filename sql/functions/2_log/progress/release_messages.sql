/*
 * Ends the leases of distinct open messages that were not completed, with one statement, and returns a row for each one
 * that had its lease and was not locked. A canceled message is neither delayed nor dead-lettered; the next pop drops it.
 *
 * A release is one item of an ack, with its message, lease, status, error and delays. In the result, item is that of the release.
 *
 * Locks:     the caller holds the cursors. The messages, FOR UPDATE SKIP LOCKED.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._release_messages(p_releases queen._release[]) RETURNS TABLE (item integer, dead_lettered boolean)
LANGUAGE plpgsql VOLATILE STRICT AS $$
DECLARE
    r_released record;
    v_now timestamptz := clock_timestamp();
BEGIN
    -- Lock each message, and decide what becomes of it. is_final means that it fails for good, and due_at is otherwise the time of its
    -- next delivery.
    WITH decided AS MATERIALIZED (
        SELECT ack.*, locked.ctid, locked.message,
            ack.status = 'failed' AND NOT rules.canceled AS counts_failure,
            (rules.queue).records_completions AS is_job,
            -- A failure is final if no retry is left, or if the retry would be due after the job's expiry.
            NOT rules.canceled AND (ack.status = 'dlq' OR (ack.status = 'failed' AND (
                NOT queen._has_retries(rules.queue, (locked.message).failures)
                OR queen._is_too_late(ack.partition_id, ack.consumer_group, ack."offset", retry.due_at)))) AS is_final,
            ack.status = 'dlq' OR queen._keeps_dead_letters(rules.queue) AS keeps_letter,
            CASE WHEN ack.status = 'failed' THEN retry.due_at
                ELSE queen._postponed_until(ack.partition_id, ack.consumer_group, ack."offset", retry.due_at, v_now) END AS due_at
        FROM unnest(p_releases) ack
        CROSS JOIN LATERAL (
            SELECT m.ctid, m AS message FROM queen.log_open_messages m
            WHERE m.partition_id = ack.partition_id AND m.consumer_group = ack.consumer_group AND m."offset" = ack."offset"
              AND m.lease_id = ack.lease_id COLLATE "C"
              -- The lease must be live, unless the ack gives back a job with an expiry that no handler has seen.
              AND (m.due_at > v_now
                  OR queen._takes_back_start(ack.partition_id, ack."offset", ack."offset", ack.status, ack.retry_after_ms))
            FOR UPDATE SKIP LOCKED
        ) locked
        -- Only a failure needs the retry options of the queue.
        CROSS JOIN LATERAL (
            SELECT (SELECT true FROM queen.log_cancellations x
                    WHERE x.partition_id = ack.partition_id AND x."offset" = ack."offset" AND x.consumer_group IN ('', ack.consumer_group)
                    LIMIT 1) IS NOT NULL AS canceled,
                CASE WHEN ack.status = 'failed' THEN (
                    SELECT queen._group_policy(q, ack.consumer_group, p_has_delay => ack.default_retry_after_ms >= 0)
                    FROM queen.queues q WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = ack.partition_id))
                END AS queue
            OFFSET 0
        ) rules
        CROSS JOIN LATERAL (
            SELECT v_now + coalesce(CASE WHEN NOT rules.canceled THEN queen._retry_delay(ack.retry_after_seconds, ack.retry_after_ms,
                CASE WHEN ack.status = 'failed' THEN queen._backoff_ms(rules.queue, (locked.message).failures) END,
                ack.default_retry_after_ms) END, '0') AS due_at
            OFFSET 0 -- draws the jitter once
        ) retry
    ), released AS (
        -- The messages that will be delivered again lose their lease. After split or unstarted, this delivery does not count.
        UPDATE queen.log_open_messages m
        SET lease_id = NULL, due_at = d.due_at, lease_ahead = false, lease_shared = NULL, lease_timed_out = NULL, stalled_since = NULL,
            token_position = NULL, attempts = m.attempts - (d.status IN ('split', 'unstarted'))::integer,
            failures = m.failures + d.counts_failure::integer, handling = queen._next_handling(m.handling, d.status, d.retry_after_ms),
            last_error = coalesce(queen._reported_error(d.status, d.error), m.last_error),
            last_error_at = CASE WHEN queen._reported_error(d.status, d.error) IS NULL THEN m.last_error_at ELSE v_now END,
            last_stack = CASE WHEN d.status = 'failed' OR (d.status = 'retry' AND d.stack <> '') THEN queen._clip_error(d.stack, 16000)
                ELSE m.last_stack END
        FROM decided d WHERE m.ctid = d.ctid AND NOT d.is_final
    ), ended AS (
        DELETE FROM queen.log_open_messages m USING decided d WHERE m.ctid = d.ctid AND d.is_final
    ), cursors AS (
        SELECT d.partition_id, d.consumer_group, min(d.due_at) FILTER (WHERE NOT d.is_final) AS due_at FROM decided d GROUP BY 1, 2
    ), lowered AS (
        -- A cursor's next_due must remain a lower bound for its open messages.
        UPDATE queen.log_consumers c SET next_due = cursors.due_at
        FROM cursors
        WHERE c.ctid = (
            SELECT x.ctid FROM queen.log_consumers x
            WHERE x.partition_id = cursors.partition_id AND x.consumer_group = cursors.consumer_group AND x.next_due > cursors.due_at)
    )
    -- Collect what the statements below record: outcomes, attempts for the statistics, dead letters and tokens to return.
    SELECT array_agg(d.item) AS items, array_agg(d.is_final AND d.keeps_letter) AS dead_lettered,
        array_agg(queen._message_outcome(d.message, 'dead_letter', nullif(d.error, ''))) FILTER (WHERE d.is_final) AS outcomes,
        array_agg(queen._message_outcome(d.message, 'retrying')) FILTER (WHERE d.is_job AND d.counts_failure AND NOT d.is_final) AS retries,
        array_agg(queen._postponement(queen._message_outcome(d.message, p_state => NULL), d.due_at))
            FILTER (WHERE d.status = 'unstarted' AND d.retry_after_ms >= 0 AND (d.message).attempts = 1) AS postponements,
        array_agg(d.item) FILTER (WHERE d.is_final AND d.keeps_letter) AS letter_items,
        array_agg((d.message).failures) FILTER (WHERE d.is_final AND d.keeps_letter) AS letter_failures,
        array_agg(d.message) FILTER (WHERE d.status = 'unstarted' AND (d.retry_after_ms >= 0) IS NOT TRUE
            AND (d.message).token_position IS NOT NULL) AS refunded,
        ARRAY(SELECT c.partition_id FROM cursors c) AS partition_ids, ARRAY(SELECT c.consumer_group FROM cursors c) AS groups
    INTO r_released FROM decided d;
    IF r_released.items IS NULL THEN
        RETURN;
    END IF;

    PERFORM queen._record_outcomes(r_released.outcomes), queen._record_retries(r_released.retries),
        queen._record_retries(r_released.postponements), queen._record_lease_changes(r_released.partition_ids, r_released.groups);
    IF r_released.letter_items IS NOT NULL THEN
        PERFORM queen._file_dead_letter(ack.partition_id, ack.consumer_group, ack."offset", ack.transaction_id, ack.error,
            r_released.letter_failures[array_position(r_released.letter_items, ack.item)], queen._clip_error(ack.stack, 16000),
            p_has_outcome => true)
        FROM unnest(p_releases) ack WHERE ack.item = ANY (r_released.letter_items);
    END IF;
    IF r_released.refunded IS NOT NULL THEN
        PERFORM queen._refund_messages(r_released.refunded);
    END IF;
    RETURN QUERY SELECT unnest(r_released.items), unnest(r_released.dead_lettered);
END $$;

/*
 * Ends the leases of distinct open messages that were not completed, with one statement, and returns a row for each one
 * that had its lease and was not locked. A canceled message is neither delayed nor dead-lettered; the next pop drops it.
 *
 * Locks:     the caller holds the cursors. The messages, FOR UPDATE SKIP LOCKED.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._release_messages(p_releases queen._release[]) RETURNS TABLE (item integer, dead_lettered boolean)
LANGUAGE plpgsql VOLATILE STRICT AS $$
DECLARE
    r record;
    v_now timestamptz := clock_timestamp();
BEGIN
    WITH decided AS MATERIALIZED (
        SELECT u.*, m.ctid, m.message, u.status = 'failed' AND NOT x.canceled AS fails, (x.queue).records_completions AS of_task,
            NOT x.canceled AND (u.status = 'dlq' OR u.status = 'failed' AND (NOT queen._has_retries(x.queue, (m.message).failures)
                OR queen._is_too_late(u.partition_id, u.consumer_group, u."offset", w.due_at))) AS ends,
            u.status = 'dlq' OR queen._keeps_dead_letters(x.queue) AS keeps,
            CASE WHEN u.status = 'failed' THEN w.due_at
                ELSE queen._postponed_until(u.partition_id, u.consumer_group, u."offset", w.due_at, v_now) END AS due_at
        FROM unnest(p_releases) u
        CROSS JOIN LATERAL (
            SELECT y.ctid, y AS message FROM queen.log_open_messages y
            WHERE y.partition_id = u.partition_id AND y.consumer_group = u.consumer_group AND y."offset" = u."offset"
              AND y.lease_id = u.lease_id COLLATE "C"
              AND (y.due_at > v_now OR queen._takes_back_start(u.partition_id, u."offset", u."offset", u.status, u.retry_after_ms))
            FOR UPDATE SKIP LOCKED
        ) m
        CROSS JOIN LATERAL (
            SELECT (SELECT true FROM queen.log_cancellations k
                    WHERE k.partition_id = u.partition_id AND k."offset" = u."offset" AND k.consumer_group IN ('', u.consumer_group)
                    LIMIT 1) IS NOT NULL AS canceled,
                CASE WHEN u.status = 'failed' THEN (
                    SELECT queen._group_policy(q, u.consumer_group, u.default_retry_after_ms >= 0)
                    FROM queen.queues q WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = u.partition_id))
                END AS queue
            OFFSET 0
        ) x
        CROSS JOIN LATERAL (
            SELECT v_now + coalesce(CASE WHEN NOT x.canceled THEN queen._retry_delay(u.retry_after_seconds, u.retry_after_ms,
                CASE WHEN u.status = 'failed' THEN queen._backoff_ms(x.queue, (m.message).failures) END, u.default_retry_after_ms) END,
                '0') AS due_at
            OFFSET 0 -- draws the jitter once
        ) w
    ), released AS (
        UPDATE queen.log_open_messages m
        SET lease_id = NULL, due_at = d.due_at, lease_ahead = false, lease_shared = NULL, lease_timed_out = NULL, stalled_since = NULL,
            token_position = NULL, attempts = m.attempts - (d.status IN ('split', 'unstarted'))::integer,
            failures = m.failures + d.fails::integer, handling = queen._next_handling(m.handling, d.status, d.retry_after_ms),
            last_error = coalesce(queen._reported_error(d.status, d.error), m.last_error),
            last_error_at = CASE WHEN queen._reported_error(d.status, d.error) IS NULL THEN m.last_error_at ELSE v_now END,
            last_stack = CASE WHEN d.status = 'failed' OR d.status = 'retry' AND d.stack <> '' THEN queen._clip_error(d.stack, 16000)
                ELSE m.last_stack END
        FROM decided d WHERE m.ctid = d.ctid AND NOT d.ends
    ), ended AS (
        DELETE FROM queen.log_open_messages m USING decided d WHERE m.ctid = d.ctid AND d.ends
    ), cursors AS (
        SELECT d.partition_id, d.consumer_group, min(d.due_at) FILTER (WHERE NOT d.ends) AS due_at FROM decided d GROUP BY 1, 2
    ), lowered AS (
        UPDATE queen.log_consumers c SET next_due = k.due_at
        FROM cursors k
        WHERE c.ctid = (
            SELECT y.ctid FROM queen.log_consumers y
            WHERE y.partition_id = k.partition_id AND y.consumer_group = k.consumer_group AND y.next_due > k.due_at)
    )
    SELECT array_agg(d.item) AS items, array_agg(d.ends AND d.keeps) AS dead_lettered,
        array_agg(queen._message_outcome(d.message, 'dead_letter', nullif(d.error, ''))) FILTER (WHERE d.ends) AS outcomes,
        array_agg(queen._message_outcome(d.message, 'retrying')) FILTER (WHERE d.of_task AND d.fails AND NOT d.ends) AS retries,
        array_agg(queen._postponement(queen._message_outcome(d.message, p_state => NULL), d.due_at))
            FILTER (WHERE d.status = 'unstarted' AND d.retry_after_ms >= 0 AND (d.message).attempts = 1) AS postponements,
        array_agg(d.item) FILTER (WHERE d.ends AND d.keeps) AS kept_items,
            array_agg((d.message).failures) FILTER (WHERE d.ends AND d.keeps) AS failures,
        array_agg(d.message) FILTER (WHERE d.status = 'unstarted' AND (d.retry_after_ms >= 0) IS NOT TRUE
            AND (d.message).token_position IS NOT NULL) AS refunded,
        ARRAY(SELECT k.partition_id FROM cursors k) AS partition_ids, ARRAY(SELECT k.consumer_group FROM cursors k) AS groups
    INTO r FROM decided d;
    IF r.items IS NULL THEN
        RETURN;
    END IF;
    PERFORM queen._record_outcomes(r.outcomes), queen._record_retries(r.retries), queen._record_retries(r.postponements),
        queen._record_lease_changes(r.partition_ids, r.groups);
    IF r.kept_items IS NOT NULL THEN
        PERFORM queen._file_dead_letter(u.partition_id, u.consumer_group, u."offset", u.transaction_id, u.error,
            r.failures[array_position(r.kept_items, u.item)], queen._clip_error(u.stack, 16000), p_has_outcome => true)
        FROM unnest(p_releases) u WHERE u.item = ANY (r.kept_items);
    END IF;
    IF r.refunded IS NOT NULL THEN
        PERFORM queen._refund_messages(r.refunded);
    END IF;
    RETURN QUERY SELECT unnest(r.items), unnest(r.dead_lettered);
END $$;

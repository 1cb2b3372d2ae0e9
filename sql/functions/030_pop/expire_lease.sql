/*
 * Clears an expired lease on a queue with maxDeliveries. The unfinished messages become isolated: each is redelivered
 * under a lease of its own. A message that has reached the limit is dead-lettered only if nothing else can have been
 * the cause. It must have been alone in the lease, and the lease must be neither of these:
 *
 * - Taken ahead and never extended, since its consumer may not have started it. Such a consumer extends the lease of a
 *   redelivered message before it starts, so only the first of these expiries counts.
 * - Shared, since another handler may have crashed the process. The delivery that could reach the limit therefore asks
 *   the consumer to run the message alone, which it confirms with an extension.
 *
 * If the handler had already outlived its timeout, the attempt had failed whatever ended the process. It then counts
 * toward retryLimit, which also stops a message that crashes the process only after its handler has been abandoned.
 *
 * Locks:     the caller holds the cursor.
 */
CREATE OR REPLACE FUNCTION queen._expire_lease(r_cursor queen.log_consumers, p_queue_id uuid) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue queen.queues := (SELECT q FROM queen.queues q WHERE q.id = p_queue_id);
    v_single boolean := r_cursor.lease_conflated OR r_cursor.attempt_offset = r_cursor.batch_end;
    v_offset bigint := CASE WHEN v_single THEN r_cursor.batch_end ELSE r_cursor.committed + 1 END;
    v_count integer := CASE
        WHEN v_offset = r_cursor.expired_offset THEN r_cursor.expired_count + 1
        WHEN v_offset <= r_cursor.isolated_to THEN 2 -- it first expired as part of a batch
        ELSE 1 END;
    v_failures integer := CASE WHEN r_cursor.failed_offset <= r_cursor.committed THEN 0
        ELSE r_cursor.batch_retry_count END;
    v_error text; -- of the dead letter, if there is to be one
BEGIN
    IF r_cursor.lease_ahead AND v_count > 1 THEN
        v_offset := r_cursor.expired_offset;
        v_count := r_cursor.expired_count;
    -- The members of a lease are known for an hour after it expires.
    ELSIF v_single AND NOT r_cursor.lease_ahead
       AND (v_offset <= r_cursor.isolated_to OR r_cursor.lease_expires_at > clock_timestamp() - interval '59 minutes')
       AND NOT EXISTS (SELECT FROM queen.log_lease_members m WHERE m.lease_id = r_cursor.worker_id) THEN
        IF r_cursor.lease_timed_out AND v_failures >= coalesce(r_queue.retry_limit, 3) THEN
            v_error := 'the handler timed out, and was still running when its lease expired';
        ELSIF r_cursor.lease_timed_out THEN
            UPDATE queen.log_consumers c
            SET batch_retry_count = v_failures + 1, failed_offset = v_offset, last_stack = NULL
            WHERE c.partition_id = r_cursor.partition_id AND c.consumer_group = r_cursor.consumer_group;
        ELSIF v_count >= r_queue.max_deliveries AND r_cursor.lease_shared IS NOT TRUE THEN
            v_error := format('maxDeliveries reached: the lease expired on %s delivery attempt(s)', v_count);
        END IF;
    END IF;
    IF v_error IS NOT NULL THEN
        IF (r_queue.dead_letter_queue OR r_queue.dlq_after_max_retries) IS NOT FALSE THEN
            PERFORM queen._file_dead_letter(r_cursor.partition_id, r_cursor.consumer_group, v_offset, '', v_error,
                r_cursor.batch_retry_count, CASE WHEN r_cursor.failed_offset = v_offset THEN r_cursor.last_stack END);
        END IF;
        UPDATE queen.log_consumers c
        SET committed = v_offset, total_consumed = c.total_consumed + v_offset - c.committed,
            batch_retry_count = 0, attempt_offset = NULL, attempt_count = 0, last_stack = NULL
        WHERE c.partition_id = r_cursor.partition_id AND c.consumer_group = r_cursor.consumer_group;
    END IF;
    UPDATE queen.log_consumers c
    SET isolated_to = greatest(c.isolated_to, c.batch_end), expired_offset = v_offset, expired_count = v_count,
        handling = CASE WHEN v_count + 1 >= r_queue.max_deliveries THEN 'alone' END, handling_to = v_offset,
        last_error = 'the lease expired', last_error_at = least(c.lease_expires_at, clock_timestamp()),
        last_error_offset = CASE WHEN v_single THEN r_cursor.batch_end ELSE r_cursor.committed + 1 END,
        batch_end = NULL, worker_id = NULL, lease_expires_at = NULL
    WHERE c.partition_id = r_cursor.partition_id AND c.consumer_group = r_cursor.consumer_group;
END $$;

/*
 * Clears an expired lease on a queue with maxDeliveries. The unfinished messages become isolated: each is redelivered
 * under a lease of its own. A message that has reached the limit is dead-lettered only if it was alone in the expired
 * lease, because otherwise another message may have been the cause.
 *
 * The same holds for a lease that was taken ahead and never extended, since its consumer may not have started it. Such
 * a consumer extends the lease of a redelivered message before it starts, so only the first of these expiries counts.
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
BEGIN
    IF r_cursor.lease_ahead AND v_count > 1 THEN
        v_offset := r_cursor.expired_offset;
        v_count := r_cursor.expired_count;
    -- The members of a lease are known for an hour after it expires.
    ELSIF v_count >= r_queue.max_deliveries AND v_single AND NOT r_cursor.lease_ahead
       AND (v_offset <= r_cursor.isolated_to OR r_cursor.lease_expires_at > clock_timestamp() - interval '59 minutes')
       AND NOT EXISTS (SELECT FROM queen.log_lease_members m WHERE m.lease_id = r_cursor.worker_id) THEN
        IF (r_queue.dead_letter_queue OR r_queue.dlq_after_max_retries) IS NOT FALSE THEN
            PERFORM queen._file_dead_letter(r_cursor.partition_id, r_cursor.consumer_group, v_offset, '',
                format('maxDeliveries reached: the lease expired on %s delivery attempt(s)', v_count),
                r_cursor.batch_retry_count);
        END IF;
        UPDATE queen.log_consumers c
        SET committed = v_offset, total_consumed = c.total_consumed + v_offset - c.committed,
            batch_retry_count = 0, attempt_offset = NULL, attempt_count = 0
        WHERE c.partition_id = r_cursor.partition_id AND c.consumer_group = r_cursor.consumer_group;
    END IF;
    UPDATE queen.log_consumers c
    SET isolated_to = greatest(c.isolated_to, c.batch_end), expired_offset = v_offset, expired_count = v_count,
        last_error = 'the lease expired', last_error_at = least(c.lease_expires_at, clock_timestamp()),
        last_error_offset = CASE WHEN v_single THEN r_cursor.batch_end ELSE r_cursor.committed + 1 END,
        batch_end = NULL, worker_id = NULL, lease_expires_at = NULL
    WHERE c.partition_id = r_cursor.partition_id AND c.consumer_group = r_cursor.consumer_group;
END $$;
REVOKE ALL ON FUNCTION queen._expire_lease(queen.log_consumers, uuid) FROM PUBLIC;

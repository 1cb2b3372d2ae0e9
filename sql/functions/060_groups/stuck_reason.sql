/*
 * Returns why a cursor is stuck at time p_at, or NULL if it is not. p_done is the last offset that was consumed or
 * deleted. The function is inlined.
 *
 * timeout:     the holder of the lease has reported that its handler is still running after its timeout.
 * no_progress: the lease is being extended, but no message has been completed for five minutes.
 * deliveries:  the next message has been delivered five times, which is one more than the default retryLimit allows.
 */
CREATE OR REPLACE FUNCTION queen._stuck_reason(r_cursor queen.log_consumers, p_done bigint, p_at timestamptz)
RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT CASE
        WHEN r_cursor.lease_timed_out AND r_cursor.lease_expires_at > p_at THEN 'timeout'
        WHEN r_cursor.stalled_since <= p_at - interval '5 minutes' AND r_cursor.lease_expires_at > p_at
            THEN 'no_progress'
        WHEN r_cursor.attempt_count >= 5 AND r_cursor.attempt_offset > p_done THEN 'deliveries' END
$$;

/*
 * Returns why a message is stuck at time p_at, or NULL if it is not. All functions in this file but the last are inlined.
 *
 * timeout:     the holder of the lease has reported that its handler is still running after its timeout.
 * no_progress: the lease is being extended, but no message has been completed for five minutes. A job of a task may
 *              take any time, unless the task has a timeout.
 * deliveries:  the message has been delivered five times, which is one more than the default retryLimit allows.
 */
CREATE OR REPLACE FUNCTION queen._why_stuck(
    p_lease_expires_at timestamptz,
    p_timed_out boolean,
    p_stalled_since timestamptz,
    p_deliveries integer,
    p_at timestamptz
) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT CASE
        WHEN p_timed_out AND p_lease_expires_at > p_at THEN 'timeout'
        WHEN p_stalled_since <= p_at - interval '5 minutes' AND p_lease_expires_at > p_at THEN 'no_progress'
        WHEN p_deliveries >= 5 THEN 'deliveries' END
$$;

-- Applies _why_stuck to a cursor's next message. p_done is the last offset that was consumed or deleted.
CREATE OR REPLACE FUNCTION queen._stuck_reason(r_cursor queen.log_consumers, p_done bigint, p_at timestamptz)
RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT queen._why_stuck(r_cursor.lease_expires_at, r_cursor.lease_timed_out,
        queen._stalled_since(r_cursor.partition_id, r_cursor.consumer_group, r_cursor.stalled_since),
        CASE WHEN r_cursor.attempt_offset > p_done THEN r_cursor.attempt_count END, p_at)
$$;

-- Applies _why_stuck to an open message. _as_cursor would take too long for a million of them.
CREATE OR REPLACE FUNCTION queen._open_stuck_reason(r_message queen.log_open_messages, p_at timestamptz) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT queen._why_stuck(CASE WHEN r_message.lease_id IS NOT NULL THEN r_message.due_at END,
        r_message.lease_timed_out, queen._stalled_since(r_message.partition_id, r_message.consumer_group, r_message.stalled_since),
        r_message.attempts, p_at)
$$;

-- Returns p_since, or NULL for the workers of a task. It is STRICT, so it is called only for leases that have been extended.
CREATE OR REPLACE FUNCTION queen._stalled_since(p_partition_id uuid, p_group text, p_since timestamptz) RETURNS timestamptz
LANGUAGE plpgsql STABLE STRICT COST 1 AS $$
BEGIN
    RETURN CASE WHEN p_group IS DISTINCT FROM (
        SELECT (SELECT queen._definition_group(d.definition) FROM queen.queue_definitions d WHERE d.tenant_id = q.tenant_id AND d.queue = q.name)
        FROM queen.queues q WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = p_partition_id)) THEN p_since END;
END $$;

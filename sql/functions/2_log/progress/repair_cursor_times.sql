/*
 * Moves back the times of the leases, back-offs, cancellations and outcomes from after p_now; see repair_clock_v1.
 *
 * Locks:     the changed rows, SKIP LOCKED, because their holders may be waiting for this call.
 */
CREATE OR REPLACE FUNCTION queen._repair_cursor_times(p_now timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.log_consumers c
    -- All times move back by as much as the last delivery lies in the future.
    SET lease_expires_at = c.lease_expires_at - greatest(c.claimed_at - p_now, '0'),
        lease_acquired_at = c.lease_acquired_at - greatest(c.claimed_at - p_now, '0'),
        retry_at = c.retry_at - greatest(c.claimed_at - p_now, '0'),
        claimed_at = c.claimed_at - greatest(c.claimed_at - p_now, '0'),
        created_at = least(c.created_at, p_now), stalled_since = NULL
    WHERE c.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.log_consumers x WHERE greatest(x.claimed_at, x.created_at) > p_now
        FOR NO KEY UPDATE SKIP LOCKED));
    -- A pop under the corrected clock may have reset claimed_at, so it does not tell which cursors have such messages.
    WITH cursors AS (
        SELECT x.partition_id, x.consumer_group FROM queen.log_consumers x
        WHERE (x.partition_id, x.consumer_group) IN (
            SELECT y.partition_id, y.consumer_group FROM queen.log_open_messages y WHERE y.leased_at > p_now)
        FOR NO KEY UPDATE SKIP LOCKED
    ), repaired AS (
        UPDATE queen.log_open_messages m
        SET due_at = m.due_at - (m.leased_at - p_now), leased_at = p_now, stalled_since = NULL
        WHERE m.ctid = ANY (ARRAY(
            SELECT y.ctid FROM cursors x
            JOIN queen.log_open_messages y USING (partition_id, consumer_group)
            WHERE y.leased_at > p_now
            FOR NO KEY UPDATE OF y SKIP LOCKED))
        RETURNING m.partition_id, m.consumer_group, m.due_at
    )
    UPDATE queen.log_consumers c SET next_due = least(c.next_due, earliest.due_at)
    FROM (SELECT d.partition_id, d.consumer_group, min(d.due_at) AS due_at FROM repaired d GROUP BY 1, 2) earliest
    WHERE c.partition_id = earliest.partition_id AND c.consumer_group = earliest.consumer_group;
    UPDATE queen.log_outcomes o SET started_at = CASE WHEN o.started_at > p_now THEN p_now ELSE o.started_at END, finished_at = p_now
    WHERE o.ctid = ANY (ARRAY(SELECT x.ctid FROM queen.log_outcomes x WHERE x.finished_at > p_now FOR NO KEY UPDATE SKIP LOCKED));
    UPDATE queen.log_cancellations k SET canceled_at = p_now
    WHERE k.ctid = ANY (ARRAY(SELECT x.ctid FROM queen.log_cancellations x WHERE x.canceled_at > p_now FOR NO KEY UPDATE SKIP LOCKED));
END $$;

/*
 * Purpose:     write leases into cursors of a group: partition p_ids[i], each given once, has the offsets p_firsts[i] to p_lasts[i]
 *              under p_lease_ids[i]. No join, which a plan may make by a pass over all cursors.
 * Locks:       none more: the caller holds the consumer rows.
 * Isolation:   READ COMMITTED.  Volatility: VOLATILE: writes.
 * Bounds:      one row a partition given.  Idempotency: none: it counts an attempt.  Raises: nothing.
 * Source:      O-25..O-35, F191.
 */
CREATE OR REPLACE FUNCTION queen._note_leases(
    p_ids uuid[],
    p_group text,
    p_lease_ids text[],
    p_firsts bigint[],
    p_lasts bigint[],
    p_expires timestamptz
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.log_consumers c
    SET lease_expires_at = p_expires, lease_acquired_at = clock_timestamp(), lease_conflated = false,
        (worker_id, batch_end, attempt_offset, attempt_count) = (
            SELECT p_lease_ids[i], p_lasts[i], p_firsts[i], CASE WHEN c.attempt_offset = p_firsts[i] THEN c.attempt_count + 1 ELSE 1 END
            FROM (SELECT array_position(p_ids, c.partition_id) AS i OFFSET 0) place)
    WHERE c.partition_id = ANY (p_ids) AND c.consumer_group = p_group;
END $$;
REVOKE ALL ON FUNCTION queen._note_leases(uuid[], text, text[], bigint[], bigint[], timestamptz) FROM PUBLIC;

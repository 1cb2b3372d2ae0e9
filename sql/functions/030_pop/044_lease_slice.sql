/*
 * Purpose:     cut the next slice of a partition whose cursor is claimed, and lease it or commit it, where all is ordinary: the
 *              cursor is in a segment that alone fills the budget, or that is the last one. Else the answer has no payloads, and nothing
 *              was done: _pop_partition does it then. Statements of one table each: a join would cost more to set up than they all.
 * Locks:       none more: the caller holds the consumer row.
 * Isolation:   READ COMMITTED: it must see what committed before the claim.
 * Volatility:  VOLATILE: writes.
 * Bounds:      p_budget frames of one segment, which holds 1000 at most.
 * Idempotency: none.
 * Raises:      nothing.
 * Source:      O-25..O-35, design 3.4; perf 4 (take and ack, end to end).
 */
CREATE OR REPLACE FUNCTION queen._lease_slice(
    p_partition_id uuid,
    p_group text,
    p_committed bigint,
    p_budget integer,
    p_lease_seconds integer,
    p_auto_ack boolean DEFAULT false
) RETURNS queen.pop_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_part record;
    r_out queen.pop_row;
    v_lo bigint; -- less the base of a segment, these two are the places of the slice in its arrays
    v_hi bigint;
    v_attempt integer;
    v_now timestamptz := clock_timestamp();
BEGIN
    SELECT p.name, p.log_start, greatest(p_committed + 1, p.log_start) AS wanted INTO r_part
    FROM queen.log_partitions p WHERE p.id = p_partition_id;
    v_lo := r_part.wanted + 1;
    v_hi := r_part.wanted + least(p_budget, 1001);
    -- The answer is made here, whole: a row that is built or changed later is copied with its payloads, which costs more than to
    -- read them. For the same reason a whole segment is not sliced; appending nothing to it decompresses it, once.
    SELECT p_partition_id, r_part.name, CASE WHEN p_auto_ack THEN '' ELSE queen._draw_lease_id(p_partition_id, v_now) END,
           CASE WHEN NOT p_auto_ack THEN v_now + make_interval(secs => p_lease_seconds) END, 1,
           s.created_at, s.id_base, s.base_offset, r_part.wanted, least(s.end_offset, v_hi - 1),
           CASE WHEN s.offsets IS NOT NULL OR s.end_offset < r_part.wanted THEN NULL
                WHEN s.base_offset = r_part.wanted AND s.end_offset < v_hi THEN s.payloads || '{}'::text[]
                ELSE s.payloads[v_lo - s.base_offset : v_hi - s.base_offset] END,
           s.transaction_ids[v_lo - s.base_offset : v_hi - s.base_offset], s.keys[v_lo - s.base_offset : v_hi - s.base_offset],
           s.trace_ids[v_lo - s.base_offset : v_hi - s.base_offset]::text[], s.producer_subs[v_lo - s.base_offset : v_hi - s.base_offset],
           NULL::bigint[], NULL::boolean, NULL::boolean
    INTO r_out
    FROM queen.log_segments s
    WHERE s.partition_id = p_partition_id
      AND s.base_offset BETWEEN greatest(r_part.log_start, r_part.wanted - 999) AND r_part.wanted -- no segment spans more
    ORDER BY s.base_offset DESC
    LIMIT 1;
    IF NOT queen._is_ordinary(r_out.payloads, r_out.first_offset, r_out.last_offset) THEN
        RETURN NULL;
    ELSIF cardinality(r_out.payloads) < p_budget THEN
        PERFORM FROM queen.log_segments n WHERE n.partition_id = p_partition_id AND n.base_offset > r_out.segment_base LIMIT 1;
        IF FOUND THEN
            RETURN NULL;
        END IF;
    END IF;
    IF p_auto_ack THEN
        UPDATE queen.log_consumers c
        SET committed = greatest(c.committed, r_out.last_offset), batch_end = NULL, worker_id = NULL, lease_expires_at = NULL,
            lease_acquired_at = NULL, lease_conflated = false, total_consumed = c.total_consumed + cardinality(r_out.payloads)
        WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group;
    ELSE
        UPDATE queen.log_consumers c
        SET batch_end = r_out.last_offset, worker_id = r_out.lease_id, lease_expires_at = r_out.lease_expires_at, lease_acquired_at = v_now,
            lease_conflated = false, attempt_offset = r_out.first_offset,
            attempt_count = CASE WHEN c.attempt_offset = r_out.first_offset THEN c.attempt_count + 1 ELSE 1 END
        WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group
        RETURNING c.attempt_count INTO v_attempt;
        IF v_attempt > 1 THEN
            r_out.delivery_attempt := v_attempt;
        END IF;
    END IF;
    RETURN r_out;
END $$;
REVOKE ALL ON FUNCTION queen._lease_slice(uuid, text, bigint, integer, integer, boolean) FROM PUBLIC;

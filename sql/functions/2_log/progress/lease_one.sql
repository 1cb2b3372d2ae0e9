/*
 * The short path of _deliver for the next message of an ordered partition, in a plain request. Returns NULL, having
 * written nothing, unless the cursor is clean and the message lies in an intact segment for all groups.
 *
 * A plain request has no conflation, controls, priorities or delay, and a clean cursor has no lease, back-off or open message.
 *
 * Locks:     the caller must have locked the cursor in an earlier statement.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._lease_one(r_pop queen._pop_request, r_batch queen._batch) RETURNS queen.slice_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_slice queen.slice_row;
    v_now timestamptz := clock_timestamp();
    v_offset bigint := r_batch.committed + 1;
    v_frame integer;
    v_lease text := coalesce(r_pop.lease_id, queen._draw_lease_id(r_batch.partition_id, v_now));
BEGIN
    SELECT r_batch.partition_id, r_batch.partition, r_batch.head_offset, NULL::bigint AS skipped, v_lease,
           v_now + make_interval(secs => r_pop.lease_seconds) AS lease_expires_at, 1 AS delivery_attempt, s.created_at, s.id_base,
           s.base_offset, s.message_ids, v_offset AS first_offset, v_offset AS last_offset,
           CASE WHEN s.offsets IS NULL AND s.only_group IS NULL AND s.end_offset >= v_offset THEN s.payloads END AS payloads,
           s.transaction_ids, s.keys, s.trace_ids::text[], s.producer_subs, s.offsets, s.headers, NULL AS handling,
           NULL::double precision AS due_in_seconds, CASE WHEN r_pop.retry_limit <= 0 THEN v_offset END AS last_attempt_to,
           NULL::bigint[] AS journaled
    INTO r_slice
    FROM queen.log_segments s
    WHERE s.partition_id = r_batch.partition_id AND s.base_offset BETWEEN r_batch.log_start AND v_offset
    ORDER BY s.base_offset DESC LIMIT 1;
    -- The slice has the arrays of the whole segment so far.
    v_frame := v_offset - r_slice.segment_base + 1;
    r_slice.payloads := r_slice.payloads[v_frame : v_frame];
    r_slice.transaction_ids := r_slice.transaction_ids[v_frame : v_frame];
    IF r_slice.payloads[1] IS NULL THEN
        RETURN NULL;
    ELSIF coalesce(r_slice.keys, r_slice.trace_ids, r_slice.producer_subs, r_slice.headers) IS NOT NULL THEN
        r_slice.keys := r_slice.keys[v_frame : v_frame];
        r_slice.trace_ids := r_slice.trace_ids[v_frame : v_frame];
        r_slice.producer_subs := r_slice.producer_subs[v_frame : v_frame];
        r_slice.headers := r_slice.headers[v_frame : v_frame];
    END IF;
    UPDATE queen.log_consumers c
    SET worker_id = r_slice.lease_id, lease_expires_at = r_slice.lease_expires_at, batch_end = v_offset, lease_acquired_at = v_now,
        lease_conflated = false, lease_ahead = r_pop.lease_ahead IS TRUE, attempt_offset = v_offset,
        attempt_end = v_offset, attempt_count = 1, claimed_at = v_now, worker_name = nullif(r_pop.workers[1], ''),
        lease_shared = r_pop.lease_shared, lease_timed_out = NULL, stalled_since = NULL, token_position = NULL
    WHERE c.ctid = r_batch.cursor_tid AND c.committed = r_batch.committed AND queen._is_clean(c, 'infinity');
    RETURN CASE WHEN FOUND THEN ARRAY[r_slice] END;
END $$;

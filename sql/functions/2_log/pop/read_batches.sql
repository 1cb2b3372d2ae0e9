-- Opens a SQL cursor that returns a slice_row for each segment of each batch, with the lease that starts at p_now.
CREATE OR REPLACE FUNCTION queen._read_batches(r_pop queen._pop_request, p_batches queen._batch[], p_now timestamptz)
RETURNS refcursor
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_read refcursor;
    v_expires_at timestamptz := CASE WHEN r_pop.auto_ack IS NOT TRUE
        THEN p_now + make_interval(secs => r_pop.lease_seconds) END;
    v_shared_lease text := CASE WHEN r_pop.auto_ack THEN '' ELSE r_pop.lease_id END;
BEGIN
    -- The query draws a lease id for each batch, unless several batches must share one.
    IF v_shared_lease IS NULL AND r_pop.separate_leases IS NOT TRUE AND cardinality(p_batches) > 1 THEN
        v_shared_lease := CASE WHEN p_batches[1].kind IS NULL THEN queen._draw_lease_id(p_batches[1].partition_id, p_now)
            ELSE queen._draw_open_lease_id(p_batches[1].partition_id, 0, 0) END;
    END IF;
    OPEN v_read NO SCROLL FOR
    SELECT b.partition_id, b.partition, b.head_offset,
           CASE WHEN s.base_offset <= b.first_offset
               THEN nullif(coalesce(b.skipped, 0) + greatest(b.log_start - b.committed - 1, 0), 0) END AS skipped,
           b.lease_id, v_expires_at, b.attempt, s.created_at, s.id_base, s.base_offset, s.message_ids,
           coalesce(s.offsets[s.lo], s.base_offset + s.lo - 1) AS first_offset,
           coalesce(s.offsets[s.hi], s.base_offset + s.hi - 1) AS last_offset,
           -- If the offsets do not match the frames, an empty array makes _deliver treat the slice as damaged.
           CASE WHEN cardinality(s.offsets) <> s.frames THEN '{}' ELSE s.payloads[s.lo : s.hi] END AS payloads,
           s.transaction_ids[s.lo : s.hi], s.keys[s.lo : s.hi], s.trace_ids[s.lo : s.hi]::text[],
           s.producer_subs[s.lo : s.hi], s.offsets[s.lo : s.hi], s.headers[s.lo : s.hi], b.handling, b.due_in_seconds,
           CASE WHEN r_pop.retry_limit <= 0 THEN b.last_offset
                WHEN b.attempt > r_pop.retry_limit THEN CASE
                    WHEN queen._failures(b.partition_id, r_pop.consumer_group, b.first_offset) >= r_pop.retry_limit
                    THEN b.first_offset END END AS last_attempt_to, NULL::bigint[] AS journaled
    FROM (
        SELECT u.partition_id, u.partition, u.log_start, u.head_offset, u.first_offset, u.last_offset, u.committed,
               u.skipped, u.handling,
               CASE WHEN u.kind IS NOT NULL
                   THEN date_part('epoch', coalesce(least(u.next_due, v_expires_at), p_now) - p_now) END AS due_in_seconds,
               CASE WHEN v_shared_lease IS NOT NULL THEN v_shared_lease
                    WHEN u.kind IS NULL THEN queen._draw_lease_id(u.partition_id, p_now)
                    ELSE queen._draw_open_lease_id(u.partition_id, u.first_offset,
                        CASE WHEN u.leases = u.messages THEN 1 ELSE u.last_offset - u.first_offset + 1 END)
               END AS lease_id,
               CASE WHEN r_pop.auto_ack THEN 1
                    -- A conflating group may get a different message each time, so its attempts are counted by cursor.
                    WHEN CASE WHEN r_pop.conflates THEN u.attempt_offset > u.committed ELSE u.attempt_offset = u.first_offset END
                        THEN u.attempt_count + 1
                    -- The message was delivered before, behind others.
                    WHEN u.isolated OR CASE WHEN r_pop.conflates THEN u.committed + 1 ELSE u.first_offset END
                        BETWEEN u.attempt_offset AND u.attempt_end THEN 2
                    ELSE 1 END AS attempt
        FROM unnest(p_batches) u
    ) b
    CROSS JOIN LATERAL (
        -- The elements lo to hi of a segment's arrays belong to the batch.
        SELECT x.base_offset, x.created_at, x.id_base, x.frames, x.payloads, x.transaction_ids, x.keys, x.trace_ids,
               x.producer_subs, x.offsets, x.message_ids, x.headers,
               queen._frames_up_to(x.base_offset, x.offsets, b.first_offset - 1) + 1 AS lo,
               queen._frames_up_to(x.base_offset, x.offsets, least(b.last_offset, x.end_offset)) AS hi
        FROM queen.log_segments x
        WHERE x.partition_id = b.partition_id AND x.base_offset <= b.last_offset AND x.base_offset >= coalesce((
            SELECT y.base_offset FROM queen.log_segments y
            WHERE y.partition_id = b.partition_id AND y.base_offset BETWEEN b.log_start AND b.first_offset
            ORDER BY y.base_offset DESC LIMIT 1), b.first_offset)
          AND (x.only_group <> r_pop.consumer_group) IS NOT TRUE
        ORDER BY x.base_offset
        OFFSET 0 -- computes lo and hi once
    ) s
    WHERE s.lo <= s.hi;
    RETURN v_read;
END $$;

/*
 * Reads the messages of all batches with one query, and leases them with one update. Returns the slices in the order of
 * the batches, or NULL if there are none.
 *
 * Locks:     the caller must have locked the cursors in an earlier statement.
 * Isolation: READ COMMITTED.
 * Bounds:    16 MiB in total, which only the first slice of the last partition may exceed. Later batches are not
 *            leased.
 */
CREATE OR REPLACE FUNCTION queen._deliver(r_pop queen._pop_request, p_batches queen._batch[]) RETURNS queen.slice_row[]
LANGUAGE plpgsql VOLATILE STRICT AS $$
DECLARE
    r_slice queen.slice_row;
    v_slices queen.slice_row[];
    v_now timestamptz := clock_timestamp();
    v_read refcursor := queen._read_batches(r_pop, p_batches, v_now);
    v_batch integer := 1; -- the position in p_batches of the slice that was read last
    -- For each batch, the position of its last slice in v_slices. A lease ends there, even if the batch is longer.
    v_last_slices integer[] := array_fill(NULL::integer, ARRAY[cardinality(p_batches)]);
    v_bytes bigint := 0;
BEGIN
    -- Fetching row by row keeps the query from decompressing segments beyond the size limit.
    WHILE v_bytes <= 16777216 LOOP
        FETCH v_read INTO r_slice;
        EXIT WHEN NOT FOUND;
        IF queen._is_damaged(r_slice.payloads, r_slice.offsets, r_slice.last_offset - r_slice.first_offset + 1) THEN
            r_slice := queen._without_lost(r_slice);
            CONTINUE WHEN r_slice.payloads IS NULL;
        END IF;
        WHILE p_batches[v_batch].partition_id <> r_slice.partition_id LOOP
            IF v_last_slices[v_batch] IS NULL THEN
                -- This batch gets no lease, so its name passes to the next one.
                r_pop.workers := r_pop.workers[: v_batch] || r_pop.workers[v_batch :];
            END IF;
            v_batch := v_batch + 1;
        END LOOP;
        IF v_last_slices[v_batch] IS NULL AND r_slice.segment_base > p_batches[v_batch].first_offset THEN
            -- Retention has deleted the start of the batch since it was chosen.
            SELECT nullif(coalesce(p_batches[v_batch].skipped, 0)
                + greatest(least(p.log_start, r_slice.segment_base) - p_batches[v_batch].committed - 1, 0), 0)
            INTO r_slice.skipped
            FROM queen.log_partitions p WHERE p.id = r_slice.partition_id;
        END IF;
        v_bytes := v_bytes + pg_column_size(r_slice.payloads) + coalesce(pg_column_size(r_slice.headers), 0);
        EXIT WHEN v_bytes > 16777216 AND v_last_slices[v_batch] IS NOT NULL;
        v_slices := array_append(v_slices, r_slice);
        v_last_slices[v_batch] := cardinality(v_slices);
    END LOOP;
    CLOSE v_read;

    IF r_pop.auto_ack THEN
        UPDATE queen.log_consumers c
        SET committed = greatest(c.committed, v_slices[u.slice].last_offset),
            total_consumed = c.total_consumed + CASE WHEN r_pop.conflates THEN (u.batch).last_offset - c.committed
                ELSE least((u.batch).messages, v_slices[u.slice].last_offset - (u.batch).first_offset + 1) END,
            batch_end = NULL, worker_id = NULL, lease_expires_at = NULL, lease_acquired_at = NULL,
            lease_conflated = false, claimed_at = v_now, retry_at = NULL, skipped = NULL
        FROM (SELECT unnest(p_batches) AS batch, unnest(v_last_slices) AS slice) u
        WHERE c.ctid = (u.batch).cursor_tid AND u.slice IS NOT NULL;
    ELSE
        UPDATE queen.log_consumers c
        SET worker_id = v_slices[u.slice].lease_id, lease_expires_at = v_slices[u.slice].lease_expires_at,
            batch_end = v_slices[u.slice].last_offset, lease_acquired_at = v_now,
            lease_conflated = r_pop.conflates IS TRUE, lease_ahead = r_pop.lease_ahead IS TRUE,
            attempt_offset = CASE WHEN r_pop.conflates THEN c.committed + 1 ELSE (u.batch).first_offset END,
            attempt_end = v_slices[u.slice].last_offset, attempt_count = v_slices[u.slice].delivery_attempt,
            claimed_at = v_now, retry_at = NULL, skipped = NULL,
            worker_name = nullif(coalesce(u.worker, r_pop.workers[1]), ''), lease_shared = r_pop.lease_shared,
            lease_timed_out = NULL, stalled_since = NULL, token_position = r_pop.token_position,
            -- A free cursor that still has a lease id was never acknowledged.
            last_error = CASE WHEN c.worker_id IS NULL THEN c.last_error ELSE 'the lease expired' END,
            last_error_offset = CASE WHEN c.worker_id IS NULL THEN c.last_error_offset ELSE (u.batch).first_offset END,
            last_error_at = CASE WHEN c.worker_id IS NULL THEN c.last_error_at ELSE least(c.lease_expires_at, v_now) END
        FROM (SELECT unnest(p_batches) AS batch, unnest(v_last_slices) AS slice, unnest(r_pop.workers) AS worker) u
        WHERE c.ctid = (u.batch).cursor_tid AND u.slice IS NOT NULL;
    END IF;

    -- A batch without a slice is unreadable, unless the size limit ended the read before it.
    IF array_position(v_last_slices, NULL) IS NOT NULL THEN
        PERFORM queen._skip_unreadable(r_pop, p_batches[i])
        FROM unnest(array_positions(v_last_slices, NULL)) i
        WHERE i < v_batch OR v_bytes <= 16777216;
    END IF;
    RETURN v_slices;
END $$;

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
        v_shared_lease := queen._draw_lease_id(p_batches[1].partition_id, p_now);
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
           s.producer_subs[s.lo : s.hi], s.offsets[s.lo : s.hi], s.headers[s.lo : s.hi], b.handling
    FROM (
        SELECT u.partition_id, u.partition, u.log_start, u.head_offset, u.first_offset, u.last_offset, u.committed,
               u.skipped, u.handling,
               coalesce(v_shared_lease, queen._draw_lease_id(u.partition_id, p_now)) AS lease_id,
               CASE WHEN r_pop.auto_ack THEN 1
                    -- A conflating group may get a different message each time, so its attempts are counted by cursor.
                    WHEN u.attempt_offset = CASE WHEN r_pop.conflates THEN u.committed + 1 ELSE u.first_offset END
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

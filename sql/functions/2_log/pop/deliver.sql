/*
 * Reads the messages of all batches with one query, and leases them with _lease_batches or _open_messages. Returns
 * the slices in the order of the batches, or NULL if there are none.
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
    v_open_slices integer := 0; -- the number of slices with open messages
BEGIN
    -- Fetching row by row keeps the query from decompressing segments beyond the size limit.
    WHILE v_bytes <= queen._max_pop_bytes() LOOP
        FETCH v_read INTO r_slice;
        EXIT WHEN NOT FOUND;
        IF queen._is_damaged(r_slice.payloads, r_slice.offsets, r_slice.last_offset - r_slice.first_offset + 1) THEN
            -- Leave out the messages whose payload is missing.
            r_slice := queen._without_lost(r_slice);
            CONTINUE WHEN r_slice.payloads IS NULL;
        END IF;
        -- Advance to the batch of this slice.
        WHILE p_batches[v_batch].partition_id <> r_slice.partition_id
            OR p_batches[v_batch].last_offset < r_slice.first_offset LOOP
            IF v_last_slices[v_batch] IS NULL AND queen._is_ordered_batch(p_batches[v_batch]) THEN
                -- This batch gets no lease, so the worker's name that was meant for it passes to the next one.
                r_pop.workers := r_pop.workers[: v_batch] || r_pop.workers[v_batch :]; -- repeats the element v_batch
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
        -- A batch keeps its first slice even if that exceeds the limit.
        EXIT WHEN v_bytes > queen._max_pop_bytes() AND v_last_slices[v_batch] IS NOT NULL;
        v_slices := array_append(v_slices, r_slice);
        v_last_slices[v_batch] := cardinality(v_slices);
        v_open_slices := v_open_slices + num_nonnulls(r_slice.due_in_seconds); -- see _is_open_slice
    END LOOP;
    CLOSE v_read;
    -- With autoAck the messages are finished now. A task records that, and so does a conflating group for those that it replaces.
    IF r_pop.auto_ack AND (r_pop.records_completions OR r_pop.conflates) THEN
        PERFORM queen._record_auto_acks(r_pop, p_batches, ARRAY(SELECT v_slices[i].last_offset FROM unnest(v_last_slices) i));
    END IF;

    IF v_open_slices > 0 THEN
        PERFORM queen._open_messages(r_pop, p_batches, v_slices, v_last_slices, v_now);
    END IF;
    IF v_open_slices < cardinality(v_slices) THEN
        PERFORM queen._lease_batches(r_pop, p_batches, v_slices, v_last_slices, v_now);
    END IF;

    -- A batch without a slice is unreadable, unless the size limit ended the read before it.
    IF array_position(v_last_slices, NULL) IS NOT NULL THEN
        PERFORM queen._skip_unreadable(r_pop, p_batches[i])
        FROM unnest(array_positions(v_last_slices, NULL)) i
        WHERE i < v_batch OR v_bytes <= queen._max_pop_bytes();
    END IF;
    RETURN v_slices;
END $$;

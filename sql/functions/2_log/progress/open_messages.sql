/*
 * The last step of _deliver for the batches of _choose_runs: records the leases in log_open_messages, and moves the
 * cursors past the new messages. With autoAck, it deletes the rows of the due messages instead. p_last_slices has the
 * position in p_slices of each batch's last slice, or NULL.
 *
 * A batch of the kind due is one message that is already open, and has one slice. One of the kind new has messages above the cursor.
 *
 * Locks:     the caller holds the cursors, and the rows of the due messages.
 */
CREATE OR REPLACE FUNCTION queen._open_messages(
    r_pop queen._pop_request,
    p_batches queen._batch[],
    p_slices queen.slice_row[],
    p_last_slices integer[],
    p_now timestamptz
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_batch queen._batch;
    v_slice integer := 0;
    v_previous integer; -- the last slice of the earlier batches
    v_until timestamptz := p_slices[1].lease_expires_at;
    v_leases text[]; -- in the order of r_pop.workers, if that has a name for each
    v_due_slices integer[] := '{}';
    v_partitions integer := 0;
    -- These have an element for each partition.
    v_partition_ids uuid[];
    v_cursor_tids tid[]; -- only a new batch knows the cursor's current place
    v_last_offsets bigint[];
    v_new_counts bigint[];
BEGIN
    -- Sum up the batches for each partition.
    FOR i IN 1..cardinality(p_batches) LOOP
        CONTINUE WHEN p_last_slices[i] IS NULL;
        r_batch := p_batches[i];
        v_previous := v_slice;
        v_slice := p_last_slices[i];
        CONTINUE WHEN queen._is_ordered_batch(r_batch);
        IF r_batch.partition_id IS DISTINCT FROM v_partition_ids[v_partitions] THEN
            v_partitions := v_partitions + 1;
            v_partition_ids[v_partitions] := r_batch.partition_id;
            v_new_counts[v_partitions] := 0;
        END IF;
        IF r_batch.kind = 'due' THEN
            v_due_slices := array_append(v_due_slices, v_slice);
        ELSE
            v_cursor_tids[v_partitions] := r_batch.cursor_tid;
            v_last_offsets[v_partitions] := p_slices[v_slice].last_offset;
            FOR j IN v_previous + 1..v_slice LOOP -- a batch with gaps can have fewer messages than it says
                v_new_counts[v_partitions] := v_new_counts[v_partitions] + cardinality(p_slices[j].payloads);
            END LOOP;
        END IF;
    END LOOP;
    IF cardinality(r_pop.workers) > 1 THEN
        -- Each lease has its own worker. With a single name, v_leases stays NULL, and all get the first.
        v_leases := (queen._slice_leases(p_slices)).lease_ids;
    END IF;

    -- Lease the due messages, and then the new ones.
    IF v_due_slices <> '{}' AND r_pop.auto_ack THEN
        DELETE FROM queen.log_open_messages m
        USING unnest(v_due_slices) i
        WHERE m.partition_id = p_slices[i].partition_id AND m.consumer_group = r_pop.consumer_group
          AND m."offset" = p_slices[i].first_offset;
    ELSIF v_due_slices <> '{}' THEN
        UPDATE queen.log_open_messages m
        SET lease_id = p_slices[i].lease_id, due_at = v_until, leased_at = p_now, attempts = m.attempts + 1,
            lease_ahead = r_pop.lease_ahead IS TRUE, lease_shared = r_pop.lease_shared,
            token_position = r_pop.token_position,
            worker_name = nullif(r_pop.workers[coalesce(array_position(v_leases, p_slices[i].lease_id), 1)], '')
        FROM unnest(v_due_slices) i
        WHERE m.ctid = (
            SELECT x.ctid FROM queen.log_open_messages x
            WHERE x.partition_id = p_slices[i].partition_id AND x.consumer_group = r_pop.consumer_group
              AND x."offset" = p_slices[i].first_offset);
    END IF;
    IF v_last_offsets IS NOT NULL AND r_pop.auto_ack IS NOT TRUE THEN -- v_last_offsets is NULL if no batch is new
        INSERT INTO queen.log_open_messages (partition_id, consumer_group, "offset", lease_id, due_at, leased_at,
            lease_ahead, lease_shared, token_position, worker_name)
        SELECT m.partition_id, r_pop.consumer_group, m.at, m.lease_id, v_until, p_now, r_pop.lease_ahead IS TRUE,
               r_pop.lease_shared, r_pop.token_position,
               nullif(r_pop.workers[coalesce(array_position(v_leases, m.lease_id), 1)], '')
        FROM queen._slice_messages(p_slices) m
        WHERE m.is_open AND m.slice <> ALL (v_due_slices);
    END IF;

    -- Move the cursors. next_due must not stay in the past, or every pop would look for due messages.
    -- A partition with only due messages has NULL in v_last_offsets and v_cursor_tids, so its cursor is looked up and keeps its position.
    UPDATE queen.log_consumers c
    SET committed = greatest(c.committed, v_last_offsets[i]), total_consumed = c.total_consumed + v_new_counts[i], claimed_at = p_now,
        lease_acquired_at = CASE WHEN r_pop.auto_ack IS NOT TRUE THEN p_now END,
        skipped = NULL, next_due = CASE WHEN c.next_due <= p_now
            THEN queen._first_due(c.partition_id, c.consumer_group, c.next_due) ELSE least(c.next_due, v_until) END
    FROM (SELECT generate_series(1, v_partitions) AS i) n
    WHERE c.ctid = coalesce(v_cursor_tids[i], (
        SELECT x.ctid FROM queen.log_consumers x
        WHERE x.partition_id = v_partition_ids[i] AND x.consumer_group = r_pop.consumer_group));
END $$;

-- Returns the offset and lease of each message in slices. slice is the position of its slice. The function is inlined.
--
-- A slice lists its offsets (kept) only if its segment has lost messages. Otherwise they are counted from the first.
CREATE OR REPLACE FUNCTION queen._slice_messages(p_slices queen.slice_row[])
RETURNS TABLE (slice integer, partition_id uuid, at bigint, lease_id text, is_open boolean)
LANGUAGE sql IMMUTABLE AS $$
    SELECT m.slice, m.partition_id, coalesce(m.kept, m.counted), queen._message_lease(m.lease_id, coalesce(m.kept, m.counted)),
           m.is_open
    FROM (
        SELECT s.ordinality::integer AS slice, s.partition_id, s.lease_id, s.due_in_seconds IS NOT NULL AS is_open,
               unnest(s.offsets) AS kept,
               generate_series(s.first_offset, s.first_offset + cardinality(s.payloads) - 1) AS counted
        FROM unnest(p_slices) WITH ORDINALITY s
    ) m
$$;

-- Returns the leases of slices in order. One that covers several partitions appears once for each.
CREATE OR REPLACE FUNCTION queen._slice_leases(p_slices queen.slice_row[], OUT partition_ids uuid[], OUT lease_ids text[])
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    r_slice queen.slice_row;
    v_lease text;
BEGIN
    FOREACH r_slice IN ARRAY p_slices LOOP
        FOR i IN 1..CASE WHEN queen._is_open_slice(r_slice) THEN cardinality(r_slice.payloads) ELSE 1 END LOOP
            v_lease := queen._message_lease(r_slice.lease_id, coalesce(r_slice.offsets[i], r_slice.first_offset + i - 1));
            CONTINUE WHEN r_slice.partition_id = partition_ids[cardinality(partition_ids)]
                AND v_lease = lease_ids[cardinality(lease_ids)];
            partition_ids := array_append(partition_ids, r_slice.partition_id);
            lease_ids := array_append(lease_ids, v_lease);
        END LOOP;
    END LOOP;
END $$;

-- Deletes the locked row of an open message, and records no outcome.
CREATE OR REPLACE FUNCTION queen._forget_open_message(p_partition_id uuid, p_group text, p_offset bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM queen.log_open_messages m WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" = p_offset;
END $$;

-- Deletes up to p_max open messages of a deleted queue's partitions, and returns their number. Locks them SKIP LOCKED.
CREATE OR REPLACE FUNCTION queen._reclaim_open_messages(p_ids uuid[], p_max integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rows integer;
BEGIN
    DELETE FROM queen.log_open_messages m WHERE m.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.log_open_messages x WHERE x.partition_id = ANY (p_ids) LIMIT p_max FOR UPDATE SKIP LOCKED));
    GET DIAGNOSTICS v_rows = ROW_COUNT;
    RETURN v_rows;
END $$;

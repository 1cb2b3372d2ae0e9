/*
 * Delivers from one partition: reads the next segments, then leases or commits them. frames is the number of messages,
 * or NULL if the cursor is unavailable. isolated means that the next message needs a lease of its own (see
 * _expire_lease), so nothing is delivered if p_lease_id is given.
 *
 * Locks:     the caller holds the cursor r_cur. If it is NULL, as _claim_first_contact.
 * Isolation: READ COMMITTED: the segments must be read after the lock.
 * Bounds:    p_budget frames from 16 MiB of segments, or from one larger segment.
 */
CREATE OR REPLACE FUNCTION queen._pop_partition(
    p_partition_id uuid,
    p_name text,
    p_log_start bigint,
    r_cur queen.log_consumers,
    r_queue queen.queues,
    p_group text,
    p_budget integer,
    p_lease_id text,
    p_lease_seconds integer,
    p_auto_ack boolean,
    p_mode text,
    p_from text,
    p_conflation boolean,
    OUT slices queen.pop_row[],
    OUT frames integer,
    OUT isolated boolean
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_seg queen.log_segments;
    r_out queen.pop_row;
    v_later refcursor;
    v_wanted bigint;
    v_first bigint;
    v_last bigint;
    v_bytes bigint;
    v_visible timestamptz;
    v_now timestamptz := clock_timestamp();
BEGIN
    IF r_cur.partition_id IS NULL THEN
        SELECT * INTO r_cur FROM queen._claim_first_contact(p_partition_id, r_queue.id, p_group, p_mode, p_from);
        IF NOT FOUND THEN
            RETURN;
        END IF;
        v_now := clock_timestamp();
    END IF;
    frames := 0;
    IF r_queue.max_deliveries > 0 AND NOT p_auto_ack THEN
        IF r_cur.worker_id IS NOT NULL AND r_cur.batch_end >= greatest(r_cur.committed + 1, p_log_start) THEN
            r_cur := queen._expire_lease(r_cur, r_queue);
        END IF;
        isolated := r_cur.isolated_to >= greatest(r_cur.committed + 1, p_log_start);
        IF isolated AND p_lease_id IS NOT NULL THEN
            RETURN;
        ELSIF isolated THEN
            p_budget := 1;
        END IF;
    END IF;
    v_wanted := greatest(r_cur.committed + 1, p_log_start);
    IF greatest(r_queue.window_buffer, r_queue.delayed_processing) > 0 THEN
        IF NOT queen._is_due(r_queue.window_buffer, 0, p_partition_id, p_log_start, r_cur.committed) THEN
            RETURN;
        END IF;
        v_visible := CASE WHEN r_queue.delayed_processing > 0 THEN queen._seconds_ago(r_queue.delayed_processing) END;
    END IF;
    IF p_conflation THEN
        v_wanted := queen._latest_offset(p_partition_id, v_wanted, v_visible);
        p_budget := 1;
    END IF;

    r_out := ROW(p_partition_id, p_name,
        CASE WHEN p_auto_ack THEN '' ELSE coalesce(p_lease_id, queen._draw_lease_id(p_partition_id, v_now)) END,
        CASE WHEN NOT p_auto_ack THEN v_now + make_interval(secs => p_lease_seconds) END, 1,
        NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL,
        nullif(coalesce(r_cur.skipped, 0) + greatest(p_log_start - r_cur.committed - 1, 0), 0))::queen.pop_row;
    SELECT * INTO r_seg FROM queen.log_segments s
    WHERE s.partition_id = p_partition_id AND s.base_offset BETWEEN p_log_start AND v_wanted
    ORDER BY s.base_offset DESC LIMIT 1;
    LOOP
        IF (r_seg.end_offset >= v_wanted) IS NOT TRUE THEN
            IF v_later IS NULL THEN
                OPEN v_later NO SCROLL FOR
                SELECT * FROM queen.log_segments s
                WHERE s.partition_id = p_partition_id AND s.base_offset >= v_wanted AND s.frames > 0
                ORDER BY s.base_offset;
            END IF;
            FETCH v_later INTO r_seg;
            EXIT WHEN NOT FOUND;
        END IF;
        EXIT WHEN r_seg.created_at > v_visible OR v_bytes + r_seg.bytes > 16777216;
        r_out := queen._slice(r_out, r_seg, v_wanted, p_budget - frames);
        v_wanted := r_seg.end_offset + 1;
        CONTINUE WHEN r_out.payloads IS NULL;
        IF v_first IS NULL THEN
            -- A conflating group may get a different message each time, so its attempts are counted by cursor.
            v_first := CASE WHEN p_conflation THEN r_cur.committed + 1 ELSE r_out.first_offset END;
            IF NOT p_auto_ack AND v_first = r_cur.attempt_offset THEN
                r_out.delivery_attempt := r_cur.attempt_count + 1;
            ELSIF isolated OR NOT p_auto_ack AND v_first BETWEEN r_cur.attempt_offset AND r_cur.attempt_end THEN
                r_out.delivery_attempt := 2; -- delivered before, behind other messages
            END IF;
        END IF;
        IF r_seg.message_ids IS NULL THEN
            slices := slices || r_out;
        ELSE
            slices := slices || queen._split_slice(r_out, r_seg.message_ids);
        END IF;
        v_last := r_out.last_offset;
        frames := frames + cardinality(r_out.payloads);
        EXIT WHEN frames = p_budget;
        v_bytes := coalesce(v_bytes, 0) + r_seg.bytes;
        r_out.skipped := NULL;
    END LOOP;
    IF v_later IS NOT NULL THEN
        CLOSE v_later;
    END IF;

    IF v_first IS NULL THEN
        -- If retention emptied the partition, advance the cursor, so that it no longer counts as pending.
        UPDATE queen.log_consumers c SET committed = p_log_start - 1, skipped = r_out.skipped
        WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group AND c.committed < p_log_start - 1
          AND (SELECT h.head_offset FROM queen.partition_head h WHERE h.id = p_partition_id) < p_log_start;
    ELSIF p_auto_ack THEN
        UPDATE queen.log_consumers c
        SET committed = greatest(c.committed, v_last), batch_end = NULL, worker_id = NULL, lease_expires_at = NULL,
            lease_acquired_at = NULL, lease_conflated = false, claimed_at = v_now, retry_at = NULL, skipped = NULL,
            total_consumed = c.total_consumed + CASE WHEN p_conflation THEN v_last - c.committed ELSE frames END
        WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group;
    ELSE
        UPDATE queen.log_consumers c
        SET batch_end = v_last, worker_id = r_out.lease_id, lease_expires_at = r_out.lease_expires_at,
            lease_acquired_at = v_now, lease_conflated = p_conflation, claimed_at = v_now, retry_at = NULL,
            skipped = NULL, attempt_offset = v_first, attempt_end = v_last, attempt_count = r_out.delivery_attempt
        WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group;
    END IF;
END $$;
REVOKE ALL ON FUNCTION queen._pop_partition(uuid, text, bigint, queen.log_consumers, queen.queues, text, integer, text,
    integer, boolean, text, text, boolean) FROM PUBLIC;

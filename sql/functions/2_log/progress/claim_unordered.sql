/*
 * The short path of _scan_list, _choose_batches and _deliver for one unordered partition, in a plain request. It leases
 * the message after the cursor, or a few if each gets a lease of its own. Returns an empty array if the group has received
 * everything and no open message is due. Returns NULL, having leased nothing, unless the cursor is clean, nothing may be
 * canceled, and the messages lie in intact segments for all groups.
 *
 * PostgreSQL prepares each expression that a transaction reaches, so what a single message does not need is in branches.
 *
 * A plain request has no conflation, controls, priorities or delay, and a clean cursor has no lease, back-off or due message.
 * p_listed_at is when the server found the partition ready; if another pop has served it since, this one declines. With an
 * unordered_batch of 1, each message gets its own lease, and max_partitions is the number of leases.
 *
 * Locks:     the cursor, FOR UPDATE SKIP LOCKED.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._claim_unordered(r_pop queen._pop_request, p_id uuid, p_listed_at timestamptz)
RETURNS queen.slice_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_max_messages CONSTANT integer := 10; -- for more, the general code is cheaper
    r_segment queen.log_segments;
    v_slices queen.slice_row[];
    v_now timestamptz := clock_timestamp();
    v_until timestamptz := v_now + r_pop.lease_seconds * interval '1 second';
    v_partition text;
    v_log_start bigint;
    v_irregular_to bigint; -- up to here, messages may be missing or for a single group
    v_head bigint;
    v_cursor_tid tid;
    v_committed bigint;
    v_next_due timestamptz;
    v_lease text;
    v_worker text := r_pop.workers[1];
    v_first bigint; -- the messages from v_first to v_last are leased
    v_last bigint;
    v_offset bigint;
    v_end bigint;
    v_low integer; -- the elements v_low to v_high of a segment's arrays have the offsets v_offset to v_end
    v_high integer;
    v_payloads text[];
BEGIN
    -- Read the partition, and lock the cursor.
    SELECT p.name, p.log_start, greatest(p.restricted_to, p.last_gap), p.last_offset
    INTO v_partition, v_log_start, v_irregular_to, v_head
    FROM queen.log_partitions p
    -- IS TRUE rules out the indexes on queue_id. The last test leaves out a compacted partition, but not one with gaps.
    WHERE p.id = p_id AND (p.queue_id = r_pop.queue_id) IS TRUE AND (p.removed_frames = 0 OR p.last_gap IS NOT NULL);
    -- The newest segment has the head, and usually the message too.
    SELECT * INTO r_segment FROM queen.log_segments s
    WHERE s.partition_id = p_id AND s.base_offset >= greatest(v_head, v_log_start) ORDER BY s.base_offset DESC LIMIT 1;
    v_head := coalesce(r_segment.end_offset, v_head);
    SELECT c.ctid, c.committed, least(c.next_due, v_until) INTO v_cursor_tid, v_committed, v_next_due
    FROM queen.log_consumers c
    WHERE c.partition_id = p_id AND c.consumer_group = r_pop.consumer_group AND queen._is_clean(c, v_now)
      AND c.committed < v_head AND (c.claimed_at >= p_listed_at) IS NOT TRUE
    FOR UPDATE SKIP LOCKED;
    IF NOT FOUND THEN
        -- Either there is nothing to deliver, or the result is NULL and the general code must decide.
        RETURN CASE WHEN queen._has_nothing_due(p_id, r_pop.consumer_group, v_head, v_now) THEN '{}'::queen.slice_row[] END;
    END IF;

    -- Decide how many messages to take, or decline.
    v_first := v_committed + 1;
    v_last := v_first;
    IF v_head > v_first THEN
        IF r_pop.separate_leases AND r_pop.unordered_batch = 1 THEN
            v_last := least(v_head, v_committed + r_pop.max_partitions);
        END IF;
        -- Decline too many messages, and a lease that could have more than one.
        IF v_last - v_committed > c_max_messages
           OR (CASE WHEN r_pop.separate_leases THEN r_pop.unordered_batch ELSE r_pop.batch END) > 1 THEN
            RETURN NULL;
        END IF;
    END IF;
    IF r_pop.lease_id IS NOT NULL -- a pop by labels continues a lease from another queue
       OR v_first < v_log_start -- retention has passed the cursor
       OR v_first <= v_irregular_to
       OR queen._may_be_canceled(r_pop.queue_id, p_id, v_committed) THEN
        RETURN NULL;
    END IF;

    -- Read them.
    v_lease := queen._draw_open_lease_id(p_id, v_first, 1);
    v_end := v_last;
    LOOP -- backward, because the newest segment has been read
        IF (r_segment.base_offset <= v_end) IS NOT TRUE THEN -- r_segment begins after v_end, or none has been read
            SELECT * INTO r_segment FROM queen.log_segments s
            WHERE s.partition_id = p_id AND s.base_offset BETWEEN v_log_start AND v_end ORDER BY s.base_offset DESC LIMIT 1;
        END IF;
        v_offset := greatest(v_first, r_segment.base_offset);
        v_low := v_offset - r_segment.base_offset + 1;
        v_high := v_end - r_segment.base_offset + 1;
        v_payloads := r_segment.payloads[v_low : v_high];
        -- Decline a segment that has lost messages, is for one group only, ends too early or lacks the payload.
        IF r_segment.offsets IS NOT NULL OR r_segment.only_group IS NOT NULL OR r_segment.end_offset < v_end OR v_payloads[1] IS NULL THEN
            RETURN NULL;
        ELSIF v_last > v_first THEN
            -- Segments of up to 1 MiB cannot reach the size limit of _deliver.
            IF r_segment.bytes > 1048576 OR queen._is_damaged(v_payloads, p_offsets => NULL, p_span => v_high - v_low + 1) THEN
                RETURN NULL;
            END IF;
        END IF;
        v_slices := array_prepend(ROW(p_id, v_partition, v_head, NULL, -- partition_id, partition, head_offset, skipped
            v_lease, v_until, 1, -- lease_id, lease_expires_at, delivery_attempt
            r_segment.created_at, r_segment.id_base, r_segment.base_offset /* segment_base */, r_segment.message_ids,
            v_offset, v_end, v_payloads, -- first_offset, last_offset, payloads
            r_segment.transaction_ids[v_low : v_high], r_segment.keys[v_low : v_high], r_segment.trace_ids[v_low : v_high],
            r_segment.producer_subs[v_low : v_high], r_segment.offsets, r_segment.headers[v_low : v_high], NULL /* handling */,
            date_part('epoch', v_next_due - v_now) /* due_in_seconds */,
            CASE WHEN r_pop.retry_limit <= 0 THEN v_last END /* last_attempt_to */, NULL /* journaled */
        )::queen.slice_row, v_slices);
        EXIT WHEN v_offset = v_first;
        v_end := v_offset - 1;
    END LOOP;

    -- Move the cursor past them, and give each an open row with its lease. v_offset is v_first again.
    UPDATE queen.log_consumers c
    SET committed = v_last, total_consumed = c.total_consumed + v_last - v_committed, claimed_at = v_now,
        lease_acquired_at = v_now, next_due = v_next_due
    WHERE c.ctid = v_cursor_tid;
    LOOP -- for so few rows, this is cheaper than one statement
        INSERT INTO queen.log_open_messages (partition_id, consumer_group, "offset", lease_id, due_at, leased_at,
            lease_ahead, lease_shared, worker_name)
        VALUES (p_id, r_pop.consumer_group, v_offset, v_lease, v_until, v_now, r_pop.lease_ahead IS TRUE,
            r_pop.lease_shared, nullif(v_worker, ''));
        EXIT WHEN v_offset = v_last;
        v_offset := v_offset + 1;
        v_lease := queen._message_lease(v_lease, v_offset);
        IF cardinality(r_pop.workers) > 1 THEN
            v_worker := r_pop.workers[v_offset - v_committed];
        END IF;
    END LOOP;
    RETURN v_slices;
END $$;

/*
 * Makes a group's next message in a partition a dead letter, whether or not it is leased. A conflating group receives
 * only the newest message, so for such a group p_offset can be any pending message, and earlier ones are skipped. Any
 * open message can also be dead-lettered. A new one after the next cannot, because the cursor would pass the others.
 *
 * Locks:     as seek_consumer_group_v1; for an open message, only the cursor and then its row.
 * Isolation: READ COMMITTED only.
 * Bounds:    one cursor and one segment.
 * Raises:    QN400 for an invalid argument; QN404 for an unknown queue, or if the group has not read the partition;
 *            QN409 if the group has moved; 55P03 if the cursor stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.dead_letter_message_v1(
    p_queue text,
    p_group text,
    p_partition text,
    p_offset bigint,
    p_reason text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_bitmapscan = off
SET jit = off AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_queue_id uuid := (queen._find_queue(p_queue, v_tenant)).id;
    r_cursor queen.log_consumers;
    r record;
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_name(p_group, 'consumerGroup'), queen._check_name(p_partition, 'partition');
    SELECT c AS cursor, h.id, h.log_start, h.head_offset, n.at AS next_offset,
        (SELECT m.at FROM queen._message_offsets(h.id, p_group, n.at, 1) m) AS next_message,
        (SELECT m.at = p_offset FROM queen._message_offsets(h.id, p_group, p_offset, 1) m) AS is_message,
        queen._first_open(h.id, p_group, c.next_due) IS NOT NULL OR queen._is_unordered(h.id, p_group) AS unordered
    INTO r
    FROM queen.partition_head h
    JOIN queen.log_consumers c ON c.partition_id = h.id AND c.consumer_group = p_group
    CROSS JOIN LATERAL queen._next_offset(h.id, h.log_start, h.head_offset, c.committed) n
    WHERE h.id = (SELECT p.id FROM queen._named_partition(v_queue_id, p_partition) p);
    IF NOT FOUND THEN
        PERFORM queen._raise('QN404', 'the group has not read this partition');
    ELSIF (p_offset BETWEEN 0 AND r.head_offset) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'offset must be that of a stored message', 'offset');
    ELSIF char_length(p_reason) > 1000 THEN
        PERFORM queen._raise('QN400', 'reason is longer than 1000 characters', 'reason');
    ELSIF (p_offset >= r.next_offset AND r.is_message IS NOT TRUE) OR (r.unordered AND p_offset < r.log_start) THEN
        PERFORM queen._raise('QN409', format('the group has no message at offset %s', p_offset));
    ELSIF p_offset > r.next_message AND NOT queen._conflates(v_queue_id, p_group) THEN
        PERFORM queen._raise('QN409', format('the group must first %s or dead-letter the message at offset %s',
            CASE WHEN r.unordered THEN 'receive' ELSE 'complete' END, r.next_message));
    END IF;
    IF r.unordered AND p_offset < r.next_offset THEN
        r_cursor := queen._take_open_message(r.id, p_group, p_offset);
    ELSE
        r_cursor := r.cursor;
        PERFORM queen._kafka_evict(v_tenant, p_group, p_queue);
        -- The seek compares the position again under the cursor's lock, so a concurrent ack makes this call fail.
        PERFORM queen._seek(v_queue_id, p_group, NULL, p_partition, p_offset + 1, p_keep_open => true,
            p_expected_offset => CASE WHEN p_offset = r.next_message OR queen._conflates(v_queue_id, p_group)
                THEN least(r.next_offset, p_offset) ELSE p_offset END);
    END IF;
    PERFORM queen._touch_group(v_queue_id, p_group), queen._record_outcome(r_cursor, p_offset, 'dead_letter', p_reason);
    PERFORM queen._file_dead_letter(r.id, p_group, p_offset, '',
        concat(coalesce(nullif(p_reason, ''), 'dead-lettered by an operator'), '; last error: ' || CASE
            WHEN r_cursor.lease_timed_out AND r_cursor.lease_expires_at > clock_timestamp()
                THEN 'the handler has timed out'
            WHEN r_cursor.last_error_offset = p_offset THEN r_cursor.last_error END),
        r_cursor.batch_retry_count, CASE WHEN r_cursor.failed_offset = p_offset THEN r_cursor.last_stack END);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.dead_letter_message_v1(text, text, text, bigint, text, uuid) IS
'Makes the message at p_offset a dead letter of the group and ends its lease, so that the group continues with the '
'following message. Fails unless it is the group''s next message in the partition or, on an unordered queue, one that '
'the group has received and not finished. Other groups are not affected. '
'The dead letter''s error is p_reason, followed by the last error of the message.';

-- Deletes the row of an open message, and returns it as _as_cursor does. Raises QN409 if the message is finished.
CREATE OR REPLACE FUNCTION queen._take_open_message(p_partition_id uuid, p_group text, p_offset bigint)
RETURNS queen.log_consumers
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers;
BEGIN
    SELECT * INTO r_cursor FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group FOR UPDATE;
    r_cursor := queen._open_cursor(p_partition_id, p_group, r_cursor.next_due, p_offset);
    IF queen._delete_open(p_partition_id, p_group, p_offset, p_offset) = 0 THEN
        PERFORM queen._raise('QN409', format('the group has already finished the message at offset %s', p_offset));
    END IF;
    -- This can free a slot, or the new messages of a queue that is ordered again.
    PERFORM queen._record_lease_changes(ARRAY[p_partition_id], ARRAY[p_group]);
    RETURN r_cursor;
END $$;

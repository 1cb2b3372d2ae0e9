/*
 * Makes a group's next message in a partition a dead letter, whether or not it is leased. A conflating group receives
 * only the newest message, so for such a group p_offset can be any pending message, and earlier ones are skipped. Any
 * open message can also be dead-lettered. A new one after the next cannot, because the cursor would pass the others.
 *
 * Locks:     the Kafka group's row, if the queue is a topic (see _kafka_evict); the cursor, and then the row of an open
 *            message.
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
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_queue_id uuid := (queen._find_queue(p_queue, v_tenant)).id;
    r_cursor queen.log_consumers;
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_name(p_group, 'consumerGroup'), queen._check_name(p_partition, 'partition');
    PERFORM queen._kafka_evict(v_tenant, p_group, p_queue);
    r_cursor := queen._lock_cursor((SELECT p.id FROM queen._named_partition(v_queue_id, p_partition) p), p_group);
    -- In this copy of the cursor, the flag says whether the message stands for the earlier ones too, even without a lease.
    r_cursor.lease_conflated := queen._conflates(v_queue_id, p_group) AND NOT queen._runs_every_job(v_queue_id, p_group, p_partition);
    PERFORM queen._check_dead_letter(r_cursor, p_offset, p_reason);
    IF p_offset <= r_cursor.committed THEN -- it can only be an open message, whose row is removed
        r_cursor := queen._cursor_at(r_cursor, p_offset);
        -- With -1, it does not end as skipped, because its failure is recorded below.
        IF queen._skip_open(r_cursor.partition_id, p_group, p_offset, p_offset, p_skipped_to => -1) = 0 THEN
            PERFORM queen._raise('QN409', format('the group has already finished the message at offset %s', p_offset));
        END IF;
    ELSE -- the cursor moves past it, unless a seek or deletion of the group is in progress
        PERFORM queen._require_no_reset(v_queue_id, p_group), queen._pass_given_up(r_cursor, p_offset);
    END IF;
    -- A canceled job gets no dead letter, whose redrive would run it, unless the messages that it replaces need one.
    PERFORM queen._record_failure(r_cursor, p_offset,
        concat(coalesce(nullif(p_reason, ''), 'dead-lettered by an operator'), '; last error: ' || CASE
            WHEN r_cursor.lease_timed_out AND r_cursor.lease_expires_at > clock_timestamp() THEN 'the handler has timed out'
            WHEN r_cursor.last_error_offset = p_offset THEN r_cursor.last_error END),
        CASE WHEN r_cursor.failed_offset = p_offset THEN r_cursor.last_stack END,
        p_keep => (r_cursor.lease_conflated AND p_offset > r_cursor.committed + 1)
            OR NOT queen._is_canceled(r_cursor.partition_id, p_group, p_offset));
    -- This can end a lease or a back-off that other messages have waited for.
    PERFORM queen._touch_group(v_queue_id, p_group), queen._record_queue_changes(ARRAY[v_queue_id], r_cursor.partition_id),
        queen._record_lease_changes(ARRAY[r_cursor.partition_id], ARRAY[p_group]);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.dead_letter_message_v1(text, text, text, bigint, text, uuid) IS
'Makes the message at p_offset a dead letter of the group and ends its lease, so that the group continues with the '
'following message. Fails unless it is the group''s next message in the partition or, on an unordered queue, one that '
'the group has received and not finished. Other groups are not affected. '
'The dead letter''s error is p_reason, followed by the last error of the message.';

-- Raises the errors of dead_letter_message_v1, except that for an open message which has been finished.
CREATE OR REPLACE FUNCTION queen._check_dead_letter(r_cursor queen.log_consumers, p_offset bigint, p_reason text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_position record;
BEGIN
    -- next_offset is that of the first stored message after the cursor, and next_message that of the first which is for this group.
    SELECT h.log_start, h.head_offset, n.at AS next_offset,
           (SELECT m.at FROM queen._message_offsets(h.id, r_cursor.consumer_group, n.at, 1) m) AS next_message,
           (SELECT m.at = p_offset FROM queen._message_offsets(h.id, r_cursor.consumer_group, p_offset, 1) m) AS is_message,
           queen._first_open(h.id, r_cursor.consumer_group, r_cursor.next_due) IS NOT NULL
               OR queen._is_unordered(h.id, r_cursor.consumer_group) AS unordered
    INTO r_position
    FROM queen.partition_head h CROSS JOIN LATERAL queen._next_offset(h.id, h.log_start, h.head_offset, r_cursor.committed) n
    WHERE h.id = r_cursor.partition_id;
    IF NOT FOUND THEN
        PERFORM queen._raise('QN404', 'the group has not read this partition');
    ELSIF (p_offset BETWEEN 0 AND r_position.head_offset) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'offset must be that of a stored message', 'offset');
    ELSIF char_length(p_reason) > 1000 THEN
        PERFORM queen._raise('QN400', 'reason is longer than 1000 characters', 'reason');
    ELSIF p_offset < r_position.next_offset AND NOT r_position.unordered THEN
        PERFORM queen._raise('QN409', format('the group is now at offset %s, not %s', r_position.next_offset, p_offset));
    ELSIF (p_offset > r_cursor.committed AND r_position.is_message IS NOT TRUE) OR p_offset < r_position.log_start THEN
        PERFORM queen._raise('QN409', format('the group has no message at offset %s', p_offset));
    ELSIF p_offset > r_position.next_message AND NOT r_cursor.lease_conflated THEN
        PERFORM queen._raise('QN409', format('the group must first %s or dead-letter the message at offset %s',
            CASE WHEN r_position.unordered THEN 'receive' ELSE 'complete' END, r_position.next_message));
    END IF;
END $$;

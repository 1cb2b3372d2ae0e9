/*
 * Makes a group's next message in a partition a dead letter, whether or not it is leased. A conflating group receives
 * only the newest message, so for such a group p_offset can be any pending message, and earlier ones are skipped.
 *
 * Locks:     as seek_consumer_group_v1.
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
SET jit = off AS $$
DECLARE
    v_queue_id uuid := (queen._find_queue(p_queue, queen._tenant(p_tenant_id))).id;
    r_cursor record;
BEGIN
    PERFORM queen._check_name(p_group, 'consumerGroup'), queen._check_name(p_partition, 'partition');
    SELECT c.partition_id, c.batch_retry_count, h.head_offset, n.at AS next_offset,
        CASE WHEN c.lease_timed_out AND c.lease_expires_at > clock_timestamp() THEN 'the handler has timed out'
             WHEN c.last_error_offset = p_offset THEN c.last_error END AS last_error,
        CASE WHEN c.failed_offset = p_offset THEN c.last_stack END AS last_stack,
        (SELECT m.at FROM queen._message_offsets(h.id, p_group, n.at, 1) m) AS next_message,
        (SELECT m.at = p_offset FROM queen._message_offsets(h.id, p_group, p_offset, 1) m) AS is_message
    INTO r_cursor
    FROM queen.partition_head h
    JOIN queen.log_consumers c ON c.partition_id = h.id AND c.consumer_group = p_group
    CROSS JOIN LATERAL queen._next_offset(h.id, h.log_start, h.head_offset, c.committed) n
    WHERE h.id = (SELECT p.id FROM queen._named_partition(v_queue_id, p_partition) p);
    IF NOT FOUND THEN
        PERFORM queen._raise('QN404', 'the group has not read this partition');
    ELSIF (p_offset BETWEEN 0 AND r_cursor.head_offset) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'offset must be that of a stored message', 'offset');
    ELSIF char_length(p_reason) > 1000 THEN
        PERFORM queen._raise('QN400', 'reason is longer than 1000 characters', 'reason');
    ELSIF p_offset >= r_cursor.next_offset AND r_cursor.is_message IS NOT TRUE THEN
        PERFORM queen._raise('QN409', format('the group has no message at offset %s', p_offset));
    ELSIF p_offset > r_cursor.next_message AND NOT queen._conflates(v_queue_id, p_group) THEN
        PERFORM queen._raise('QN409', format('the group must first complete or dead-letter the message at offset %s',
            r_cursor.next_message));
    END IF;
    -- The seek compares the position again under the cursor's lock, so a concurrent ack makes this call fail.
    PERFORM queen.seek_consumer_group_v1(p_queue, p_group, p_partition => p_partition, p_tenant_id => p_tenant_id,
        p_offset => p_offset + 1,
        p_expected_offset => CASE WHEN p_offset = r_cursor.next_message OR queen._conflates(v_queue_id, p_group)
            THEN least(r_cursor.next_offset, p_offset) ELSE p_offset END);
    PERFORM queen._file_dead_letter(r_cursor.partition_id, p_group, p_offset, '',
        concat(coalesce(nullif(p_reason, ''), 'dead-lettered by an operator'), '; last error: ' || r_cursor.last_error),
        r_cursor.batch_retry_count, r_cursor.last_stack);
END $$;
COMMENT ON FUNCTION queen.dead_letter_message_v1(text, text, text, bigint, text, uuid) IS
'Makes the message at p_offset a dead letter of the group and ends its lease, so that the group continues with the '
'following message. Fails unless it is the group''s next message in the partition. Other groups are not affected. '
'The dead letter''s error is p_reason, followed by the last error of the message.';

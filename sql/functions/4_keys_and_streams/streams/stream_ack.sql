/*
 * Applies the ack of a stream cycle and returns its ack_result. With p_ok false it only releases the lease. Otherwise
 * it completes the whole batch, or with p_release false the messages up to p_transaction_id, which makes a repeated
 * call fail. p_count selects among equal ids, and is the number of messages if no id is given.
 *
 * Locks:     the cursor, FOR UPDATE.
 * Bounds:    the leased batch.
 * Raises:    QN409 without a live lease, or if p_transaction_id is not in the rest of the batch.
 */
CREATE OR REPLACE FUNCTION queen._stream_ack(
    p_partition_id uuid,
    p_group text,
    p_lease_id text,
    p_ok boolean,
    p_release boolean,
    p_count integer,
    p_transaction_id text
) RETURNS json
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers;
    r_ack queen.ack_row;
    v_hash bigint := (queen._id_hashes(p_partition_id, ARRAY[nullif(p_transaction_id, '')]))[1];
    v_upto bigint; -- the last offset to complete; NULL for none
    v_count bigint; -- the number of messages that this completes
BEGIN
    IF queen._is_open_lease(p_lease_id) THEN
        PERFORM queen._raise('QN409', 'the lease is from an unordered queue, and a stream query needs the order');
    END IF;
    SELECT * INTO r_cursor FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group
    FOR UPDATE;
    IF (r_cursor.worker_id = p_lease_id AND r_cursor.lease_expires_at > clock_timestamp()) IS NOT TRUE THEN -- worker_id is the lease's id
        PERFORM queen._raise('QN409', 'invalid or expired lease');
    END IF;
    IF p_ok THEN
        SELECT m.at, m.n INTO v_upto, v_count
        FROM (
            -- Number the messages of the batch as the client has received them. gone marks the offsets that it has not.
            SELECT o.*, count(*) FILTER (WHERE NOT o.gone) OVER (ORDER BY o.at) AS n
            -- A conflated lease delivers only its last message. Others start at attempt_offset, which is past any
            -- messages that retention deleted.
            FROM queen._span_occurrences(p_partition_id,
                CASE WHEN r_cursor.lease_conflated THEN r_cursor.batch_end - 1
                    ELSE greatest(r_cursor.committed, r_cursor.attempt_offset - 1) END,
                r_cursor.batch_end, p_group) o
        ) m
        -- With p_release, take the last message. Otherwise take the one with the id whose number is nearest to p_count, or without an id
        -- the last of the first p_count.
        WHERE p_release OR coalesce(m.hash = v_hash, m.n <= p_count)
        ORDER BY CASE WHEN p_release THEN -m.n ELSE abs(m.n - p_count) END, m.at
        LIMIT 1;
        IF p_release THEN
            v_upto := r_cursor.batch_end;
        ELSIF NOT FOUND AND v_hash IS NOT NULL THEN
            PERFORM queen._raise('QN409', 'ack.transactionId is already acknowledged or not in the leased batch');
        END IF;
    END IF;
    SELECT * INTO r_ack FROM queen.log_ack_upto_v1(ARRAY[p_partition_id], ARRAY[p_group], ARRAY[p_lease_id],
        ARRAY[coalesce(v_upto, r_cursor.committed)], p_ok);
    IF NOT r_ack.success THEN
        PERFORM queen._raise('QN409', r_ack.error);
    END IF;
    RETURN json_build_object('success', true, 'count', coalesce(v_count, 0), 'lease_released', r_ack.lease_released,
        'dlq', false);
END $$;

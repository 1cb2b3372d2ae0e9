-- Under a rate limit, each delivered message takes a token from the group's bucket (tokens.sql). The bucket's column taken counts all
-- tokens that pops have taken. A lease's token_position is that count after its pop, so the difference is what later pops have taken. A
-- group without a bucket gets no row in group_refunds, and _refund_partition returns the tokens of partitionRate at once.

-- A message that is released unstarted returns its token. An ack only records the refund, and the next pop applies it.
-- Acks therefore never wait for the bucket, and one in an open transaction does not keep it from the pops.

/*
 * Records the refund for an ack that ends a lease. The refund covers the batch from the first unstarted item that
 * follows all other items. An unstarted item with a delay postpones a message whose handler has run, so it does not
 * count. A message that the ack does not reach this way may have been started, and keeps its token.
 *
 * Locks:     the caller holds the cursor.
 * Bounds:    the segments of the batch.
 */
CREATE OR REPLACE FUNCTION queen._refund_tokens(
    r_cursor queen.log_consumers,
    p_offsets bigint[],
    p_statuses text[],
    p_retry_after_ms integer[]
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_from bigint;
    v_tokens bigint;
BEGIN
    WITH items AS (
        -- at is the item's offset. A delay of NULL or -1 means none.
        SELECT u.at, u.status = 'unstarted' AND (u.delay >= 0) IS NOT TRUE AS unstarted
        FROM unnest(p_offsets, p_statuses, p_retry_after_ms) u (at, status, delay)
    )
    SELECT min(i.at) INTO v_from FROM items i
    WHERE i.unstarted AND i.at > (SELECT coalesce(max(x.at), -1) FROM items x WHERE NOT x.unstarted);
    IF v_from IS NULL OR r_cursor.lease_expires_at <= clock_timestamp() THEN
        RETURN;
    END IF;
    SELECT count(*) INTO v_tokens
    FROM queen._message_offsets(r_cursor.partition_id, r_cursor.consumer_group, v_from, r_cursor.batch_end - v_from + 1) m
    WHERE m.at <= r_cursor.batch_end;
    PERFORM queen._refund_partition(r_cursor, v_tokens);
    INSERT INTO queen.group_refunds (queue_id, consumer_group, token_position, partition_id, "offset", tokens)
    SELECT b.queue_id, b.consumer_group, r_cursor.token_position, r_cursor.partition_id, r_cursor.batch_end, v_tokens
    FROM queen._owner(r_cursor.partition_id) o
    JOIN queen.group_buckets b ON b.queue_id = o.queue_id AND b.consumer_group = r_cursor.consumer_group
    ON CONFLICT DO NOTHING; -- positions repeat if the limit has been removed and set again
    PERFORM queen._record_lease_changes(ARRAY[r_cursor.partition_id], ARRAY[r_cursor.consumer_group]);
END $$;

-- Works like _refund_tokens for open messages that were not started, each of which has one token.
CREATE OR REPLACE FUNCTION queen._refund_messages(p_messages queen.log_open_messages[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._refund_partition(queen._as_cursor(m), 1) FROM unnest(p_messages) m
    WHERE (SELECT l.rate_messages IS NOT NULL FROM queen._owner(m.partition_id) o
           JOIN queen.partition_controls l ON l.queue_id = o.queue_id AND l.consumer_group = m.consumer_group);
    INSERT INTO queen.group_refunds (queue_id, consumer_group, token_position, partition_id, "offset", tokens)
    SELECT b.queue_id, b.consumer_group, m.token_position, m.partition_id, min(m."offset"), count(*)
    FROM unnest(p_messages) m
    CROSS JOIN LATERAL queen._owner(m.partition_id) o
    JOIN queen.group_buckets b ON b.queue_id = o.queue_id AND b.consumer_group = m.consumer_group
    GROUP BY 1, 2, 3, 4
    ON CONFLICT DO NOTHING;
END $$;

/*
 * Records the refund for the last messages of a lease that goes on, because they wait behind a slow handler. The first
 * unacknowledged message keeps its token, unless p_messages shows that the handler has acknowledged its own. The lease
 * gets no further refund.
 *
 * p_messages is the number of messages at the end of the batch that the consumer will not start.
 *
 * Locks:     the caller holds the cursor.
 * Bounds:    the segments of the batch.
 */
CREATE OR REPLACE FUNCTION queen._refund_waiting(r_cursor queen.log_consumers, p_queue_id uuid, p_messages integer)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tokens bigint;
BEGIN
    -- count(*) is the number of unacknowledged messages. A cursor that has reached attempt_offset has had an ack in this lease.
    SELECT CASE WHEN p_messages = count(*) AND r_cursor.committed >= r_cursor.attempt_offset THEN p_messages
        ELSE least(p_messages, greatest(count(*) - 1, 0)) END
    INTO v_tokens
    FROM queen._message_offsets(r_cursor.partition_id, r_cursor.consumer_group, r_cursor.committed + 1,
        r_cursor.batch_end - r_cursor.committed) m
    WHERE m.at <= r_cursor.batch_end;
    PERFORM queen._refund_partition(r_cursor, v_tokens);
    INSERT INTO queen.group_refunds (queue_id, consumer_group, token_position, partition_id, tokens)
    SELECT b.queue_id, b.consumer_group, r_cursor.token_position, r_cursor.partition_id, v_tokens
    FROM queen.group_buckets b
    WHERE b.queue_id = p_queue_id AND b.consumer_group = r_cursor.consumer_group
    ON CONFLICT DO NOTHING;
    UPDATE queen.log_consumers c SET token_position = NULL
    WHERE c.partition_id = r_cursor.partition_id AND c.consumer_group = r_cursor.consumer_group;
    PERFORM queen._record_lease_changes(ARRAY[r_cursor.partition_id], ARRAY[r_cursor.consumer_group]);
END $$;

/*
 * Adds the recorded refunds to a bucket.
 *
 * A refund fills the bucket no further than its size minus the tokens that later pops have taken and not returned.
 * Without that rule, a consumer could hold a whole bucket until it has refilled and been emptied again, and then return
 * it for a second burst. Applied refunds are kept for this calculation. Forgetting one only makes others smaller.
 *
 * For example, a bucket of 100 gave 100 tokens to one pop and, after a refill, 70 to later ones. If the first pop now returns all of
 * its tokens, the bucket is filled up to 30.
 *
 * Locks:     the caller holds the bucket's lock.
 * Bounds:    the new refunds, and 1000 applied ones for each pop that they belong to.
 */
CREATE OR REPLACE FUNCTION queen._apply_refunds(r_controls queen.group_controls) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_refund record;
BEGIN
    PERFORM queen._spend_tokens(r_controls, 0); -- adds the refill
    FOR r_refund IN
        WITH pending AS (
            UPDATE queen.group_refunds f SET applied = true
            WHERE f.queue_id = r_controls.queue_id AND f.consumer_group = r_controls.consumer_group AND NOT f.applied
            RETURNING f.token_position, f.tokens
        )
        SELECT p.token_position, sum(p.tokens) AS tokens, (
            SELECT coalesce(sum(f.tokens), 0) FROM queen.group_refunds f
            WHERE f.queue_id = r_controls.queue_id AND f.consumer_group = r_controls.consumer_group
              AND f.token_position > p.token_position) AS returned_later
        FROM pending p
        GROUP BY p.token_position
        ORDER BY p.token_position -- the oldest has the lowest limit
    LOOP
        UPDATE queen.group_buckets b
        SET tokens = greatest(b.tokens, least(b.tokens + r_refund.tokens,
            r_controls.rate_messages - greatest(b.taken - r_refund.token_position - r_refund.returned_later, 0)))
        WHERE b.queue_id = r_controls.queue_id AND b.consumer_group = r_controls.consumer_group;
    END LOOP;
    -- Keep the newest 1,000 applied refunds at most.
    DELETE FROM queen.group_refunds f
    WHERE f.queue_id = r_controls.queue_id AND f.consumer_group = r_controls.consumer_group AND f.applied
      AND f.token_position <= (
        SELECT x.token_position FROM queen.group_refunds x
        WHERE x.queue_id = r_controls.queue_id AND x.consumer_group = r_controls.consumer_group AND x.applied
        ORDER BY x.token_position DESC
        OFFSET 1000 LIMIT 1);
END $$;

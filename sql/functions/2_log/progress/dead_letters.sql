-- Copies one message to the dead letters. It may read below the log start. If the message has been deleted, the payload
-- is NULL and the error says so. The caller holds the cursor.
--
-- p_transaction_id is used only for a deleted message, whose message id is the nil UUID. p_has_outcome tells whether the failure is
-- also recorded in log_outcomes.
CREATE OR REPLACE FUNCTION queen._file_dead_letter(
    p_partition_id uuid,
    p_group text,
    p_offset bigint,
    p_transaction_id text,
    p_error text,
    p_retry_count integer,
    p_stack text DEFAULT NULL,
    p_has_outcome boolean DEFAULT false
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_segment queen.log_segments;
    v_frame integer;
    v_payload text;
    r_letter queen.log_dlq;
    v_error text := coalesce(nullif(p_error, ''), 'Retries exhausted');
BEGIN
    SELECT * INTO r_segment FROM queen.log_segments s
    WHERE s.partition_id = p_partition_id AND s.base_offset <= p_offset
    ORDER BY s.base_offset DESC
    LIMIT 1;
    -- Find the message's position in the segment's arrays. A segment has offsets only if it has lost some of its messages.
    v_frame := CASE WHEN r_segment.end_offset >= p_offset THEN
        CASE WHEN r_segment.offsets IS NULL THEN p_offset - r_segment.base_offset + 1
            ELSE array_position(r_segment.offsets, p_offset) END END;
    v_payload := r_segment.payloads[v_frame];
    IF v_payload IS NULL THEN
        v_error := v_error || ' (the message was already deleted, its payload is lost)';
    END IF;
    INSERT INTO queen.log_dlq (partition_id, consumer_group, "offset", message_id, transaction_id, payload, error,
        retry_count, key, trace_id, producer_sub, headers, stack, has_outcome, queue_id)
    VALUES (
        p_partition_id, p_group, p_offset,
        CASE WHEN v_payload IS NULL THEN '00000000-0000-0000-0000-000000000000'
             ELSE queen._message_id(r_segment.id_base, r_segment.message_ids, p_offset - r_segment.base_offset) END,
        -- A message without a stored transaction id has its generated id as one.
        coalesce(r_segment.transaction_ids[v_frame],
                 CASE WHEN v_payload IS NOT NULL THEN queen._frame_id(r_segment.id_base,
                     p_offset - r_segment.base_offset)::text END,
                 p_transaction_id),
        v_payload, v_error, p_retry_count, r_segment.keys[v_frame], r_segment.trace_ids[v_frame],
        r_segment.producer_subs[v_frame], r_segment.headers[v_frame], p_stack, p_has_outcome,
        (SELECT o.queue_id FROM queen._owner(p_partition_id) o))
    RETURNING * INTO r_letter;
    PERFORM queen._notify_failure(r_letter);
END $$;

/*
 * Deletes dead letters that have been stored as new messages, and makes their jobs follow those messages.
 *
 * p_ids are the dead letters, and the other two arrays tell where each has been stored.
 *
 * Locks:     the caller holds the dead letters. Their outcomes, SKIP LOCKED, because a holder is about to delete them.
 */
CREATE OR REPLACE FUNCTION queen._record_redrives(p_ids uuid[], p_partition_ids uuid[], p_offsets bigint[]) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    PERFORM queen._follow_redrives(p_ids, p_partition_ids, p_offsets);
    WITH letters AS MATERIALIZED (
        SELECT d.*, u.destination, u.at FROM unnest(p_ids, p_partition_ids, p_offsets) u (id, destination, at) CROSS JOIN LATERAL (
            SELECT x.ctid AS tid, x.partition_id, x."offset", x.transaction_id, x.consumer_group
            FROM queen.log_dlq x WHERE x.id = u.id OFFSET 0) d
    ), moved AS (
        DELETE FROM queen.log_dlq d WHERE d.ctid = ANY (ARRAY(SELECT l.tid FROM letters l))
    ), marked AS (
        UPDATE queen.log_outcomes o SET state = 'redriven'
        WHERE o.ctid = ANY (ARRAY(
            SELECT x.ctid FROM letters d CROSS JOIN LATERAL (
                SELECT y.ctid FROM queen.log_outcomes y
                WHERE y.partition_id = d.partition_id AND y.consumer_group = d.consumer_group AND y."offset" = d."offset"
                  AND y.state = 'dead_letter'
                FOR UPDATE SKIP LOCKED) x))
    )
    INSERT INTO queen.log_redrives (partition_id, "offset", origin_partition_id, origin_offset, origin_hash, consumer_group)
    SELECT d.destination, d.at, d.partition_id, d."offset", hashtextextended(d.transaction_id, 0), d.consumer_group FROM letters d;
END $$;

/*
 * Returns the ids of a message's dead letters, newest first.
 *
 * Bounds:    one index lookup.
 */
CREATE OR REPLACE FUNCTION queen._dead_letter_ids(
    p_partition_id uuid,
    p_transaction_id text,
    p_tenant_id uuid
) RETURNS SETOF uuid
LANGUAGE sql STABLE AS $$
    SELECT d.id
    FROM queen.log_dlq d
    JOIN queen.log_partitions p ON p.id = d.partition_id
    JOIN queen.queues q ON q.id = p.queue_id
    WHERE d.partition_id = p_partition_id
      AND hashtextextended(d.transaction_id, 0) = hashtextextended(p_transaction_id COLLATE "C", 0)
      AND d.transaction_id = p_transaction_id
      AND q.tenant_id = p_tenant_id AND q.deleted_at IS NULL
    ORDER BY d.failed_at DESC, d.id DESC
$$;

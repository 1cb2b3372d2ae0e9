/*
 * Moves the cursors and returns their number, or NULL if no partition matches. A NULL p_partition means all
 * partitions. Open messages end like leases,
 * unless p_keep_open is set; p_expected_offset is then that of the next new message.
 *
 * Locks:     as seek_consumer_group_v1.
 * Isolation: READ COMMITTED.
 * Bounds:    as seek_consumer_group_v1.
 * Raises:    55P03, and as _check_seek_offsets.
 */
CREATE OR REPLACE FUNCTION queen._seek(
    p_queue_id uuid,
    p_group text,
    p_since timestamptz,
    p_partition text,
    p_offset bigint,
    p_expected_offset bigint,
    p_keep_open boolean
) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_mark timestamptz := queen._quiet_mark();
    r_subscription queen.consumer_groups_metadata;
    r_scope record;
    v_ids uuid[];
    v_count integer;
BEGIN
    PERFORM pg_advisory_xact_lock_shared(queen._group_lock(p_queue_id, p_group));
    PERFORM pg_advisory_xact_lock(queen._watermark_lock(p_queue_id, p_group));
    PERFORM pg_advisory_xact_lock(queen._cursors_lock(p_queue_id, p_group));
    PERFORM FROM queen.queues q WHERE q.id = p_queue_id FOR KEY SHARE;
    -- The old watermark was a quiet mark too, and may be the only one left.
    SELECT greatest(v_mark, max(w.last_empty_scan_at)) INTO v_mark FROM queen.consumer_watermarks w
    WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group AND w.last_empty_scan_at <= clock_timestamp();
    r_scope := queen._seek_partitions(p_queue_id, p_group, p_since, p_partition, v_mark);
    v_ids := r_scope.ids;
    IF v_ids IS NULL THEN
        RETURN NULL;
    END IF;
    r_subscription := queen._stored_subscription(p_queue_id, p_group);
    -- Create missing cursors under the partition lock, so that they cannot outlive the partition.
    INSERT INTO queen.log_consumers (partition_id, consumer_group, committed)
    SELECT l.id, p_group, queen._unstarted_position(r_subscription, l.id)
    FROM (
        SELECT p.id FROM queen.log_partitions p
        WHERE p.id = ANY (v_ids)
          AND NOT EXISTS (SELECT FROM queen.log_consumers c WHERE c.partition_id = p.id AND c.consumer_group = p_group)
        ORDER BY p.id
        FOR KEY SHARE
    ) l
    ON CONFLICT (partition_id, consumer_group) DO NOTHING;
    PERFORM FROM queen.log_consumers c
    WHERE c.partition_id = ANY (v_ids) AND c.consumer_group = p_group
    ORDER BY c.partition_id
    FOR UPDATE;
    PERFORM queen._check_seek_offsets(p_queue_id, p_group, p_partition, p_offset, p_expected_offset, p_keep_open);
    IF NOT p_keep_open THEN
        PERFORM queen._delete_open(c.partition_id, p_group, -1, 9223372036854775807)
        FROM unnest(v_ids) c (partition_id)
        WHERE (SELECT true FROM queen.log_open_messages m
               WHERE m.partition_id = c.partition_id AND m.consumer_group = p_group LIMIT 1);
    END IF;
    UPDATE queen.log_consumers c
    SET (committed, sought_past) = (
            SELECT t.committed, queen._sought_past(c.sought_past, h.log_start, c.committed, t.committed)
            FROM queen._position_before(h.id, h.log_start, h.head_offset, p_since, p_offset) t),
        batch_end = NULL, worker_id = NULL, lease_expires_at = NULL, lease_acquired_at = NULL, lease_conflated = false,
        batch_retry_count = 0, attempt_offset = NULL, attempt_count = 0, retry_at = NULL, completed_lease_id = NULL,
        isolated_to = NULL, expired_offset = NULL, skipped = NULL, last_error = NULL, last_stack = NULL,
        handling = NULL, kafka_metadata = NULL, next_due = CASE WHEN p_keep_open THEN c.next_due END,
        has_cancellations = (SELECT true FROM queen.log_cancellations x WHERE x.partition_id = c.partition_id LIMIT 1)
    FROM queen.partition_head h
    WHERE h.id = ANY (v_ids) AND c.partition_id = h.id AND c.consumer_group = p_group;
    GET DIAGNOSTICS v_count = ROW_COUNT;
    -- Messages that are pending again may be below the scan watermark, so reset it, or add the single partition to
    -- its held list. After a seek to the end, only messages that were not visible when the heads were read are
    -- pending.
    IF p_partition IS NOT NULL THEN
        UPDATE queen.consumer_watermarks w SET held = ARRAY(SELECT DISTINCT x.id FROM unnest(w.held || v_ids) x (id))
        WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group;
    ELSE
        DELETE FROM queen.consumer_watermarks w WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group;
        PERFORM queen._start_watermark(p_queue_id, p_group, r_scope.watermark, r_scope.held) WHERE v_mark IS NOT NULL;
    END IF;
    PERFORM queen._record_queue_changes(ARRAY[p_queue_id]);
    RETURN v_count;
END $$;

/*
 * Deletes a cursor's open messages in a range of offsets on an operator's behalf, and returns their number. They count as
 * sought past and not as consumed.
 *
 * Locks:     the caller holds the cursor. Then the rows.
 */
CREATE OR REPLACE FUNCTION queen._delete_open(p_partition_id uuid, p_group text, p_from bigint, p_to bigint)
RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_count bigint;
    v_offsets int8multirange;
BEGIN
    WITH deleted AS (
        DELETE FROM queen.log_open_messages m
        WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" BETWEEN p_from AND p_to
        RETURNING m."offset"
    )
    SELECT count(*), range_agg(int8range(d."offset", d."offset" + 1)) INTO v_count, v_offsets FROM deleted d;
    UPDATE queen.log_consumers c
    SET total_consumed = c.total_consumed - v_count, sought_past = coalesce(c.sought_past, '{}') + v_offsets
    WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group AND v_count > 0;
    RETURN v_count;
END $$;

-- Returns a cursor's sought_past after a seek from p_from to p_to, without the offsets that are deleted or pending again.
CREATE OR REPLACE FUNCTION queen._sought_past(p_before int8multirange, p_log_start bigint, p_from bigint, p_to bigint)
RETURNS int8multirange
LANGUAGE sql IMMUTABLE AS $$
    SELECT nullif((coalesce(p_before, '{}') + int8multirange(int8range(least(p_from, p_to), p_to, '(]')))
        * int8multirange(int8range(least(p_log_start - 1, p_to), p_to, '(]')), '{}')
$$;

-- Raises QN409 if the group is not at p_expected_offset, and QN400 if p_offset is outside the log.
CREATE OR REPLACE FUNCTION queen._check_seek_offsets(
    p_queue_id uuid,
    p_group text,
    p_partition text,
    p_offset bigint,
    p_expected_offset bigint,
    p_keep_open boolean
) RETURNS void
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r record;
BEGIN
    SELECT h.log_start, h.head_offset + 1 AS log_end, n.at INTO r
    FROM queen.partition_head h
    LEFT JOIN LATERAL queen._read_positions(h.id, p_queue_id) c ON c.consumer_group = p_group
    CROSS JOIN LATERAL queen._next_offset(h.id, h.log_start, h.head_offset, least(c.committed,
        CASE WHEN NOT p_keep_open THEN queen._first_open(h.id, p_group, c.next_due) - 1 END)) n
    WHERE h.id = (SELECT p.id FROM queen._named_partition(p_queue_id, p_partition) p);
    IF p_expected_offset <> r.at THEN
        PERFORM queen._raise('QN409', format('the group is now at offset %s, not %s', r.at, p_expected_offset));
    ELSIF p_offset NOT BETWEEN r.log_start AND r.log_end THEN
        PERFORM queen._raise('QN400', format('offset must be from %s to %s', r.log_start, r.log_end), 'offset');
    END IF;
END $$;

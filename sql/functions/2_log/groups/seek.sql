/*
 * Moves the cursors. Returns their number and that of the skipped messages, or NULLs if no partition matches. A NULL
 * p_partition means all partitions.
 *
 * The target is p_offset, or else the first message since p_since, or else the end. With p_expected_offset, the seek fails unless the
 * group is there. With p_in_steps, a seek of very many partitions only begins a reset (resets.sql), and returns zeros.
 *
 * Locks:     the group's advisory locks on the queue, and the queue row; then the cursors and their open messages.
 * Isolation: READ COMMITTED.
 * Bounds:    a few lookups for each partition that _seek_partitions returns; for a time, also a binary search in each.
 * Raises:    55P03, and as _require_no_reset and _check_seek_offsets.
 */
CREATE OR REPLACE FUNCTION queen._seek_group(
    p_queue_id uuid,
    p_group text,
    p_since timestamptz,
    p_partition text,
    p_offset bigint,
    p_expected_offset bigint,
    p_in_steps boolean,
    OUT cursors integer,
    OUT skipped bigint
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_mark timestamptz := queen._quiet_mark(); -- no message with an earlier time can still appear
    v_watermark timestamptz;
    r_scope record; -- the partitions to change, and the group's next watermark
    v_ids uuid[];
BEGIN
    PERFORM queen._lock_group_cursors(p_queue_id, p_group);
    PERFORM queen._require_no_reset(p_queue_id, p_group);
    SELECT w.last_empty_scan_at INTO v_watermark FROM queen.consumer_watermarks w
    WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group AND w.last_empty_scan_at <= clock_timestamp();
    v_mark := greatest(v_mark, v_watermark); -- the old watermark was a quiet mark too, and may be the only one left
    -- Use steps if too many partitions were written since the old watermark or the new one, whichever is earlier. The steps must
    -- not skip what is pushed from now on, so they take the present time as the end. That fails while the clock is behind an
    -- earlier reading, unless the target is in the past.
    IF p_in_steps AND p_partition IS NULL
        AND (p_since < clock_timestamp() OR coalesce(queen._latest_clock() <= clock_timestamp(), true))
        AND queen._needs_steps(p_queue_id, least(coalesce(v_watermark, '-infinity'),
            (SELECT s.watermark FROM queen._watermark_since(p_queue_id, p_since, p_mark => NULL) s WHERE p_since IS NOT NULL))) THEN
        PERFORM queen._begin_reset(p_queue_id, p_group, coalesce(p_since, 'infinity'), v_mark);
        SELECT 0, 0 INTO cursors, skipped;
        RETURN;
    END IF;
    r_scope := queen._seek_partitions(p_queue_id, p_group, p_since, p_partition, v_mark);
    v_ids := r_scope.ids;
    IF v_ids IS NULL THEN
        RETURN;
    END IF;
    -- A cursor that does not exist yet is compared where the group would start, and not where the seek creates it.
    PERFORM queen._lock_cursor(v_ids[1], p_group) WHERE p_partition IS NOT NULL;
    PERFORM queen._check_seek_offsets(p_queue_id, p_group, p_partition, p_offset, p_expected_offset);
    PERFORM queen._lock_cursors(p_queue_id, p_group, v_ids, p_since, p_offset);
    SELECT * INTO cursors, skipped FROM queen._apply_seek(p_queue_id, p_group, v_ids, p_since, p_offset);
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
    PERFORM queen._record_queue_changes(ARRAY[p_queue_id], CASE WHEN p_partition IS NOT NULL THEN v_ids[1] END);
END $$;

-- Raises QN409 while a seek or deletion of the group is carried out in steps, which would undo another seek.
CREATE OR REPLACE FUNCTION queen._require_no_reset(p_queue_id uuid, p_group text) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF queen._has_reset(p_queue_id, p_group) THEN
        PERFORM queen._raise('QN409', 'an earlier seek or deletion of the group is still in progress');
    END IF;
END $$;

-- Raises QN409 if the group is not at p_expected_offset, and QN400 if p_offset is outside the log.
CREATE OR REPLACE FUNCTION queen._check_seek_offsets(
    p_queue_id uuid,
    p_group text,
    p_partition text,
    p_offset bigint,
    p_expected_offset bigint
) RETURNS void
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_position record;
BEGIN
    SELECT h.log_start, h.head_offset + 1 AS log_end, n.at INTO r_position
    FROM queen.partition_head h
    LEFT JOIN LATERAL queen._read_positions(h.id, p_queue_id) c ON c.consumer_group = p_group
    CROSS JOIN LATERAL queen._next_offset(h.id, h.log_start, h.head_offset, c.finished_to) n
    WHERE h.id = (SELECT p.id FROM queen._named_partition(p_queue_id, p_partition) p);
    IF p_expected_offset <> r_position.at THEN
        PERFORM queen._raise('QN409', format('the group is now at offset %s, not %s', r_position.at, p_expected_offset));
    ELSIF p_offset NOT BETWEEN r_position.log_start AND r_position.log_end THEN
        PERFORM queen._raise('QN400', format('offset must be from %s to %s', r_position.log_start, r_position.log_end), 'offset');
    END IF;
END $$;

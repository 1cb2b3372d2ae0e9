-- A group's watermark lets its searches skip finished partitions. In consumer_watermarks, last_empty_scan_at is its time, and
-- last_empty_scan_id orders the partitions that have the same last_write_at. held lists those below it that are still pending. A search
-- starts a second earlier (_watermark_bound), so the stored time is a second after the position that was reached.

/*
 * Advances a group's scan watermark to the newest clock mark that precedes every running transaction. A push that is
 * still invisible has a later timestamp, so its partition stays above the watermark. Partitions below it with pending
 * messages are listed in the column held. The watermark stops after p_rows partitions, or at a pending one if that list
 * has 1,000 entries. A partition that cannot be served yet, as in a back-off, may stop it for hours, during which every
 * search would visit all that were finished since. For those the limit is 20,000.
 *
 * Locks:     the newest clock marks; the group's shared lock and its watermark lock, which a seek also takes; then the watermark
 *            row, or the queue row if there is none. Never waits.
 * Isolation: READ COMMITTED: the mark is chosen first, and everything else is read after the lock.
 * Bounds:    runs as often as _watermark_is_due allows, or at once if it stopped after p_rows. Also reads the other
 *            partitions that were last written in the seconds in which it starts and stops.
 */
CREATE OR REPLACE FUNCTION queen._advance_watermark(p_queue_id uuid, p_group text, p_rows integer DEFAULT NULL)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_lowest_id CONSTANT uuid := '00000000-0000-0000-0000-000000000000';
    r_old queen.consumer_watermarks;
    r_partition record;
    v_mark timestamptz := queen._quiet_mark(p_queue_id); -- first, while this transaction may still have no id
    v_now timestamptz := clock_timestamp();
    -- The position in the order of (last_write_at, id) up to which the partitions have been examined.
    v_reached_at timestamptz;
    v_reached_id uuid;
    v_still_pending uuid[]; -- the new value of held
    v_is_full boolean := false; -- it has stopped because the list is full
    v_has_more boolean := false; -- it has stopped after p_rows
BEGIN
    IF NOT pg_try_advisory_xact_lock_shared(queen._group_lock(p_queue_id, p_group))
       OR NOT pg_try_advisory_xact_lock(queen._watermark_lock(p_queue_id, p_group)) THEN
        RETURN;
    END IF;
    -- Another transaction may be deleting the watermark or, if there is none yet, the queue.
    SELECT * INTO r_old FROM queen.consumer_watermarks w WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group
    FOR NO KEY UPDATE SKIP LOCKED;
    IF NOT FOUND THEN
        PERFORM FROM queen.queues q WHERE q.id = p_queue_id AND NOT EXISTS (
            SELECT FROM queen.consumer_watermarks w WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group)
        FOR KEY SHARE SKIP LOCKED;
    END IF;
    IF NOT FOUND OR NOT queen._watermark_is_due(r_old.updated_at, r_old.held) THEN
        RETURN;
    END IF;
    v_reached_at := queen._watermark_bound(r_old.last_empty_scan_at);
    v_reached_id := coalesce(r_old.last_empty_scan_id, c_lowest_id);
    v_mark := queen._watermark_bound(greatest(r_old.last_empty_scan_at, v_mark, 'epoch'));
    -- Remove the finished partitions from the list, and then add the pending ones between the old position and the mark.
    v_still_pending := ARRAY(
        SELECT u.id FROM unnest(r_old.held) u (id)
        WHERE (SELECT queen._is_pending(s.id, p_group, s.log_start, s.head_offset, s.committed, s.next_due)
               FROM queen._partition_states(p_group) s WHERE s.id = u.id));
    -- A loop, so that it can stop when the list is full.
    FOR r_partition IN
        SELECT * FROM (
            -- The partitions of each second must be sorted, so the cursors are read afterwards.
            SELECT p.id, p.last_write_at, (
                       -- The size up to which the list takes this partition. It is larger if the partition has only open messages
                       -- that are not due, or is blocked. That is a second lookup, so that the limits of finished ones are not evaluated.
                       SELECT CASE WHEN (s.head_offset <= s.committed AND s.next_due > v_now)
                           OR (SELECT b.blocked_until FROM queen._partition_states(p_group) b WHERE b.id = p.id) > v_now
                           THEN 20000 ELSE 1000 END
                       FROM queen._partition_states(p_group) s
                       WHERE s.id = p.id AND queen._is_pending(s.id, p_group, s.log_start, s.head_offset, s.committed, s.next_due)
                         AND s.id NOT IN (SELECT unnest(v_still_pending))
                   ) AS max_listed, -- NULL unless the partition must be added to the list
                   (row_number() OVER (ORDER BY p.last_write_at, p.id ROWS CURRENT ROW) = p_rows) IS TRUE AS is_last
            FROM queen.log_partitions p
            WHERE p.queue_id = p_queue_id AND (p.last_write_at, p.id) > (v_reached_at, v_reached_id) AND p.last_write_at < v_mark
            ORDER BY p.last_write_at, p.id LIMIT p_rows
        ) passed
        WHERE passed.max_listed IS NOT NULL OR passed.is_last
    LOOP
        IF r_partition.max_listed IS NOT NULL THEN
            v_is_full := cardinality(v_still_pending) >= r_partition.max_listed;
            EXIT WHEN v_is_full;
            v_still_pending := v_still_pending || r_partition.id;
        END IF;
        v_reached_at := r_partition.last_write_at;
        v_reached_id := r_partition.id;
        v_has_more := r_partition.is_last;
    END LOOP;
    IF NOT (v_is_full OR v_has_more) THEN -- it has examined everything before the mark
        v_reached_at := v_mark;
        v_reached_id := c_lowest_id;
    END IF;
    INSERT INTO queen.consumer_watermarks AS w (queue_id, consumer_group, last_empty_scan_at, last_empty_scan_id, held,
        updated_at)
    VALUES (p_queue_id, p_group, v_reached_at + interval '1 second', v_reached_id, v_still_pending,
        clock_timestamp() - make_interval(mins => v_has_more::integer)) -- an earlier time makes the next advance due at once
    ON CONFLICT (queue_id, consumer_group) DO UPDATE
    SET last_empty_scan_at = excluded.last_empty_scan_at, last_empty_scan_id = excluded.last_empty_scan_id,
        held = CASE WHEN w.held = excluded.held THEN w.held ELSE excluded.held END, -- avoids a TOAST rewrite
        updated_at = excluded.updated_at;
END $$;

-- Sets the first watermark of a group that has nothing pending below it, except in p_held. The caller holds the group's
-- watermark lock. p_watermark must not be after a _quiet_mark that it took before it set the cursors.
CREATE OR REPLACE FUNCTION queen._start_watermark(
    p_queue_id uuid,
    p_group text,
    p_watermark timestamptz,
    p_held uuid[] DEFAULT '{}'
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.consumer_watermarks (queue_id, consumer_group, last_empty_scan_at, held)
    SELECT p_queue_id, p_group, p_watermark, p_held
    WHERE p_watermark IS NOT NULL
    ON CONFLICT (queue_id, consumer_group) DO NOTHING;
END $$;

-- Returns the newest clock mark that precedes every running transaction and the arrivals of a queue, or by default those of all
-- queues. Returns NULL if there is none. Also calls _mark_clock, unless this transaction already has an id.
CREATE OR REPLACE FUNCTION queen._quiet_mark(p_queue_id uuid DEFAULT NULL) RETURNS timestamptz
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_mark timestamptz;
BEGIN
    SELECT m.marked_at INTO v_mark FROM queen.clock_marks m
    WHERE m.xid < pg_snapshot_xmin(pg_current_snapshot())
      AND m.marked_at <= (SELECT coalesce(queen._arrivals_since(p_queue_id), 'infinity'))
    ORDER BY m.marked_at DESC
    LIMIT 1;
    IF pg_current_xact_id_if_assigned() IS NULL THEN
        PERFORM queen._mark_clock(p_by_search => true);
    END IF;
    RETURN v_mark;
END $$;

-- Returns the last_write_at where a scan starts. That column can be up to a second older than the partition's last
-- push.
CREATE OR REPLACE FUNCTION queen._watermark_bound(p_watermark timestamptz) RETURNS timestamptz
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT coalesce(p_watermark - interval '1 second', '-infinity'::timestamptz)
$$;

-- Reports whether a watermark may advance again: after 200 ms for each 1,000 listed partitions, which an advance reads and
-- may write, or if the clock has stepped back.
CREATE OR REPLACE FUNCTION queen._watermark_is_due(p_updated_at timestamptz, p_listed uuid[]) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT coalesce(p_updated_at NOT BETWEEN
        clock_timestamp() - interval '200 us' * greatest(cardinality(p_listed), 1000) AND clock_timestamp(), true)
$$;

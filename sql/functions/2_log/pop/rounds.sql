-- A round first visits the pending partitions below the watermark, which its column held lists, and then the others in the order of
-- (last_write_at, last_stamp). In a _round, list_position counts the listed ones that were visited, and is NULL after the last;
-- write_at and stamp are the position among the others. started_at is NULL in a new round. The position is saved in one of the group's
-- rows of group_activity, of which the highest version counts. The watermark's time is in last_empty_scan_at.

/*
 * Returns what remains of a group's current round. With p_restart, or without a saved position, returns a new round.
 *
 * The watermark advances only between rounds, because it moves partitions to the start of the scan order. A scan of up
 * to 64 partitions is cheaper than maintaining it.
 *
 * Locks:     the group's watermark and advisory locks, if the watermark is due to advance. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._load_round(r_pop queen._pop_request, p_restart boolean) RETURNS queen._round
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_round queen._round;
    v_watermark timestamptz;
    v_updated_at timestamptz;
BEGIN
    IF NOT p_restart THEN
        SELECT a.scan_version, a.round_started_at, a.scan_held, a.scan_write_at, a.scan_stamp
        INTO r_round.version, r_round.started_at, r_round.list_position, r_round.write_at, r_round.stamp
        FROM queen.group_activity a WHERE a.queue_id = r_pop.queue_id AND a.consumer_group = r_pop.consumer_group
        ORDER BY a.scan_version DESC LIMIT 1;
    END IF;
    IF r_round.started_at IS NULL THEN
        r_round.list_position := 0;
    END IF;
    -- The watermark is read a second time if this call has advanced it.
    FOR v_read IN 1..2 LOOP
        SELECT w.last_empty_scan_at, w.updated_at, w.held[r_round.list_position + 1 :]
        INTO v_watermark, v_updated_at, r_round.still_pending
        FROM queen.consumer_watermarks w WHERE w.queue_id = r_pop.queue_id AND w.consumer_group = r_pop.consumer_group;
        v_watermark := queen._watermark_bound(v_watermark);
        EXIT WHEN r_round.started_at IS NOT NULL OR v_read = 2;
        EXIT WHEN NOT queen._watermark_is_due(v_updated_at, r_round.still_pending);
        -- Leave the watermark alone if there are at most 64 partitions in its list, and at most 64 above it.
        IF coalesce(cardinality(r_round.still_pending), 0) <= 64 THEN
            PERFORM FROM queen.log_partitions p WHERE p.queue_id = r_pop.queue_id AND p.last_write_at >= v_watermark
            ORDER BY p.last_write_at OFFSET 64 LIMIT 1;
            EXIT WHEN NOT FOUND;
        END IF;
        EXIT WHEN NOT queen._count_lock(16); -- after 16 advisory locks, a pop by labels leaves further queues to later pops
        PERFORM queen._advance_watermark(r_pop.queue_id, r_pop.consumer_group, p_rows => 50000);
    END LOOP;
    -- Scans compare (last_write_at, last_stamp) with this pair, so they include everything from the watermark on.
    IF r_round.write_at IS NULL OR r_round.write_at < v_watermark THEN
        r_round.write_at := v_watermark - interval '1 microsecond';
        r_round.stamp := 'infinity';
    END IF;
    RETURN r_round;
END $$;

-- Reports whether a pop that ended at r_last should call _save_round. Within a round, passing a few served partitions
-- again is cheaper than saving the position on every pop. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_worth_saving(r_saved queen._round, r_last queen._batch) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT r_last.round_started_at IS NULL -- the pop has begun a new round
        OR r_last.visited > 8 -- it had to pass more than a few partitions
        OR (r_saved.still_pending <> '{}' AND r_last.last_write_at IS NOT NULL) -- it has reached the end of the watermark's list
$$;

/*
 * Saves that the next pop continues at r_last, which this pop found after loading r_saved. A NULL r_last ends the
 * round. The position affects only the order of delivery among partitions.
 *
 * Locks:     one of the group's activity rows. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._save_round(
    r_pop queen._pop_request,
    r_saved queen._round,
    r_last queen._batch,
    p_started_at timestamptz
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tid tid := queen._lock_activity_row(r_pop.queue_id, r_pop.consumer_group);
BEGIN
    UPDATE queen.group_activity a
    SET scan_version = coalesce(r_saved.version, 0) + 1, round_started_at = p_started_at,
        scan_write_at = r_last.last_write_at, scan_stamp = r_last.last_stamp,
        scan_held = CASE
            WHEN r_last.last_write_at IS NOT NULL THEN NULL -- the round has passed the partitions below the watermark
            WHEN r_last.round_started_at IS NULL THEN r_last.visited - 1 -- a new round began at the start of the list
            ELSE r_saved.list_position + r_last.visited - 1 END
    WHERE a.ctid = v_tid;
END $$;

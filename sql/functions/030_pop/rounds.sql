/*
 * Returns the part of a group's current round that remains: the partitions still_pending below the scan watermark, of
 * which list_position have been visited, and then the partitions from (write_at, stamp) on. With p_restart, or without
 * a saved position, returns a whole new round, whose started_at is NULL.
 *
 * The watermark advances only between rounds, because it moves partitions to the start of the scan order. A scan of up
 * to 64 partitions is cheaper than maintaining it.
 *
 * Locks:     as _advance_watermark.
 */
CREATE OR REPLACE FUNCTION queen._round_position(
    p_queue_id uuid,
    p_group text,
    p_restart boolean,
    OUT version bigint,
    OUT started_at timestamptz,
    OUT list_position integer,
    OUT still_pending uuid[],
    OUT write_at timestamptz,
    OUT stamp timestamptz
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_low timestamptz;
    v_updated_at timestamptz;
BEGIN
    IF NOT p_restart THEN
        SELECT a.scan_version, a.round_started_at, a.scan_held, a.scan_write_at, a.scan_stamp
        INTO version, started_at, list_position, write_at, stamp
        FROM queen.group_activity a WHERE a.queue_id = p_queue_id AND a.consumer_group = p_group
        ORDER BY a.scan_version DESC LIMIT 1;
    END IF;
    IF started_at IS NULL THEN
        list_position := 0;
    END IF;
    FOR v_read IN 1..2 LOOP
        SELECT w.last_empty_scan_at, w.updated_at, w.held[list_position + 1 :] INTO v_low, v_updated_at, still_pending
        FROM queen.consumer_watermarks w WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group;
        v_low := queen._watermark_bound(v_low);
        EXIT WHEN started_at IS NOT NULL OR v_read = 2;
        EXIT WHEN NOT queen._watermark_is_due(v_updated_at);
        IF coalesce(cardinality(still_pending), 0) <= 64 THEN
            PERFORM FROM queen.log_partitions p WHERE p.queue_id = p_queue_id AND p.last_write_at >= v_low
            ORDER BY p.last_write_at OFFSET 64 LIMIT 1;
            EXIT WHEN NOT FOUND;
        END IF;
        PERFORM queen._advance_watermark(p_queue_id, p_group, 50000);
    END LOOP;
    IF write_at IS NULL OR write_at < v_low THEN
        write_at := v_low - interval '1 microsecond';
        stamp := 'infinity';
    END IF;
END $$;
REVOKE ALL ON FUNCTION queen._round_position(uuid, text, boolean) FROM PUBLIC;

/*
 * Saves a group's round and position. They affect only the order of delivery among partitions. p_list_position is NULL
 * once the round has passed the partitions below the watermark.
 *
 * Locks:     one unlocked activity row of the group, or a new row if there is none. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._save_round_position(
    r_pop queen._pop_request,
    p_version bigint,
    p_started_at timestamptz,
    p_list_position integer,
    p_write_at timestamptz,
    p_stamp timestamptz
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.group_activity a
    SET scan_version = p_version, round_started_at = p_started_at, scan_held = p_list_position,
        scan_write_at = p_write_at, scan_stamp = p_stamp
    WHERE a.queue_id = r_pop.queue_id AND a.consumer_group = r_pop.consumer_group AND a.slot = (
        SELECT x.slot FROM queen.group_activity x
        WHERE x.queue_id = r_pop.queue_id AND x.consumer_group = r_pop.consumer_group
        LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED);
    IF NOT FOUND THEN
        INSERT INTO queen.group_activity (
            queue_id, consumer_group, slot, last_active_at, leased_until,
            scan_version, round_started_at, scan_held, scan_write_at, scan_stamp)
        VALUES (r_pop.queue_id, r_pop.consumer_group, queen._draw_nonce(), now(), now(),
            p_version, p_started_at, p_list_position, p_write_at, p_stamp);
    END IF;
END $$;
REVOKE ALL ON FUNCTION queen._save_round_position(queen._pop_request, bigint, timestamptz, integer, timestamptz,
    timestamptz) FROM PUBLIC;

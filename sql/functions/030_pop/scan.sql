/*
 * Returns the part of a group's current round that remains: the held partitions after the first held_done, then the
 * partitions from (write_at, stamp) on. With p_restart, or without a saved position, returns a whole new round.
 *
 * The watermark advances only between rounds, because it moves partitions to the start of the scan order. A scan of up
 * to 64 partitions is cheaper than maintaining it.
 *
 * Locks:     as _advance_watermark.
 */
CREATE OR REPLACE FUNCTION queen._scan_position(
    p_queue_id uuid,
    p_group text,
    p_restart boolean,
    OUT version bigint,
    OUT round timestamptz,
    OUT held_done integer,
    OUT held uuid[],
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
        INTO version, round, held_done, write_at, stamp
        FROM queen.group_activity a WHERE a.queue_id = p_queue_id AND a.consumer_group = p_group
        ORDER BY a.scan_version DESC;
    END IF;
    IF round IS NULL THEN
        held_done := 0;
    END IF;
    FOR v_read IN 1..2 LOOP
        SELECT w.last_empty_scan_at, w.updated_at, w.held[held_done + 1 :] INTO v_low, v_updated_at, held
        FROM queen.consumer_watermarks w WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group;
        v_low := queen._watermark_bound(v_low);
        EXIT WHEN round IS NOT NULL OR v_read = 2;
        EXIT WHEN NOT queen._watermark_is_due(v_updated_at);
        IF coalesce(cardinality(held), 0) <= 64 THEN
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
REVOKE ALL ON FUNCTION queen._scan_position(uuid, text, boolean) FROM PUBLIC;

/*
 * Saves a group's round and position. They affect only the order of delivery among partitions.
 *
 * Locks:     one unlocked activity row of the group, or a new row if there is none. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._save_scan_position(
    p_queue_id uuid,
    p_group text,
    p_version bigint,
    p_round timestamptz,
    p_held integer,
    p_write_at timestamptz,
    p_stamp timestamptz
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.group_activity a
    SET scan_version = p_version, round_started_at = p_round, scan_held = p_held, scan_write_at = p_write_at,
        scan_stamp = p_stamp
    WHERE a.queue_id = p_queue_id AND a.consumer_group = p_group AND a.slot = (
        SELECT x.slot FROM queen.group_activity x WHERE x.queue_id = p_queue_id AND x.consumer_group = p_group
        LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED);
    IF NOT FOUND THEN
        INSERT INTO queen.group_activity (
            queue_id, consumer_group, slot, last_active_at, leased_until,
            scan_version, round_started_at, scan_held, scan_write_at, scan_stamp)
        VALUES (p_queue_id, p_group, queen._draw_nonce(), now(), now(), p_version, p_round, p_held, p_write_at,
            p_stamp);
    END IF;
END $$;
REVOKE ALL ON FUNCTION queen._save_scan_position(uuid, text, bigint, timestamptz, integer, timestamptz, timestamptz)
    FROM PUBLIC;

/*
 * Opens a SQL cursor over the partitions that are ready for a group: those in p_ids, or else those from (p_write_at,
 * p_stamp) on. It leaves out partitions that were served or became pending since p_round. Each row has the partition,
 * the group's cursor in it (NULL if there is none yet), the number of partitions visited so far, the position and the
 * previous locker. Only what the caller fetches is read and locked.
 *
 * Locks:     the cursors returned, FOR UPDATE SKIP LOCKED.
 * Bounds:    two to four index lookups per partition visited.
 */
CREATE OR REPLACE FUNCTION queen._open_scan(
    r_queue queen.queues,
    p_group text,
    p_round timestamptz,
    p_ids uuid[],
    p_write_at timestamptz,
    p_stamp timestamptz
) RETURNS refcursor
LANGUAGE plpgsql VOLATILE
SET enable_incremental_sort = off
AS $$
DECLARE
    v_scan refcursor;
    v_now timestamptz := clock_timestamp();
    v_queue_id uuid := r_queue.id;
    v_window integer := r_queue.window_buffer;
    v_delay integer := r_queue.delayed_processing;
BEGIN
    IF p_ids IS NOT NULL THEN
        OPEN v_scan NO SCROLL FOR
        SELECT s.id, s.name, s.log_start, l.cur, u.visited, NULL::timestamptz AS write_at, NULL::timestamptz AS stamp,
               s.locker
        FROM (SELECT unnest(p_ids) AS id, generate_series(1, cardinality(p_ids))::bigint AS visited) u
        CROSS JOIN LATERAL (
            SELECT o.id, o.name, o.log_start, o.committed, o.locker,
                   o.queue_id = v_queue_id
                   AND (o.blocked_until > v_now OR o.claimed_at BETWEEN p_round AND v_now) IS NOT TRUE AND o.pending
                   AND (greatest(v_window, v_delay) <= 0
                        OR queen._is_due(v_window, v_delay, o.id, o.log_start, o.committed)) AS ready
            FROM queen._pending(p_group) o WHERE o.id = u.id
            OFFSET 0
        ) s
        LEFT JOIN LATERAL (
            SELECT c AS cur, true AS locked FROM queen.log_consumers c
            WHERE c.partition_id = s.id AND c.consumer_group = p_group
              AND queen._is_free(c.worker_id, c.lease_expires_at, c.retry_at, v_now)
            FOR UPDATE SKIP LOCKED
        ) l ON true
        WHERE s.ready AND (l.locked OR s.committed IS NULL);
    ELSE
        OPEN v_scan NO SCROLL FOR
        SELECT s.id, s.name, s.log_start, l.cur, s.visited, s.last_write_at AS write_at, s.last_stamp AS stamp,
               s.locker
        FROM (
            SELECT o.id, o.name, o.log_start, o.committed, o.locker, o.last_write_at, o.last_stamp,
                   row_number() OVER (ORDER BY o.last_write_at, o.last_stamp ROWS CURRENT ROW) AS visited,
                   (o.blocked_until > v_now OR o.claimed_at BETWEEN p_round AND v_now) IS NOT TRUE AND o.pending
                   AND CASE WHEN o.last_write_at >= queen._watermark_bound(p_round) AND p_round <= v_now
                       THEN queen._first_unread_at(o.id, o.log_start, o.committed) <@ tstzrange(p_round, v_now)
                       END IS NOT TRUE
                   AND (greatest(v_window, v_delay) <= 0
                        OR queen._is_due(v_window, v_delay, o.id, o.log_start, o.committed)) AS ready
            FROM queen._pending(p_group) o
            WHERE o.queue_id = v_queue_id AND (o.last_write_at, o.last_stamp) >= (p_write_at, p_stamp)
        ) s
        LEFT JOIN LATERAL (
            SELECT c AS cur, true AS locked FROM queen.log_consumers c
            WHERE c.partition_id = s.id AND c.consumer_group = p_group
              AND queen._is_free(c.worker_id, c.lease_expires_at, c.retry_at, v_now)
            FOR UPDATE SKIP LOCKED
        ) l ON true
        WHERE s.ready AND (l.locked OR s.committed IS NULL);
    END IF;
    RETURN v_scan;
END $$;
REVOKE ALL ON FUNCTION queen._open_scan(queen.queues, text, timestamptz, uuid[], timestamptz, timestamptz) FROM PUBLIC;

/*
 * Looks for _hidden_partitions, and deletes the scan watermark of each group that has any, so that its next pop searches
 * the whole queue. Pushes and pops never hide a partition, but rows that were edited by hand, a restore or an earlier
 * release can.
 *
 * Queues with a watermark take turns. Each is read from its newest write to its oldest, and then again. A watermark
 * that is ahead of the clock would hide every new message, so it is deleted without waiting for its turn.
 *
 * Locks:     the positions of the queues, and without waiting the watermarks that it resets.
 * Isolation: READ COMMITTED only.
 * Bounds:    one scan of the watermarks; 15 queues, and about p_max_rows pairs of a partition and a group. Also
 *            reads the other partitions that were last written in the seconds in which it starts and stops.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 at another isolation level.
 */
CREATE OR REPLACE FUNCTION queen.log_repair_searches_step_v1(p_max_rows integer DEFAULT 1500)
RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.step_row := ROW(0, true);
    r_queue record;
    v_latest timestamptz;
    v_rows integer;
    v_ids uuid[];
    v_times timestamptz[];
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    -- 1. Reset the watermarks that are over a minute ahead of the clock. FILTER calls the function, and counts its successes.
    v_latest := greatest(clock_timestamp(), queen._latest_clock()) + interval '1 minute';
    SELECT count(*) FILTER (WHERE queen._reset_watermark(a.queue_id, a.consumer_group)) INTO r_out.worked
    FROM (SELECT * FROM queen.consumer_watermarks w WHERE w.last_empty_scan_at > v_latest LIMIT 100) a;
    -- 2. Take the 15 queues whose last turn (started_at) is the longest ago. Those without one, or with one in the future, come first.
    FOR r_queue IN
        SELECT t.*, count(*) OVER () AS queues
        FROM (
            SELECT w.queue_id, w.groups, s.scanned_id, nullif(s.scanned_to, '-infinity') AS scanned_to
            FROM (SELECT x.queue_id, count(*) AS groups FROM queen.consumer_watermarks x GROUP BY x.queue_id) w
            CROSS JOIN LATERAL (SELECT * FROM queen._maintenance_position('searches', w.queue_id) OFFSET 0) s
            ORDER BY s.started_at <= v_latest NULLS FIRST, s.started_at
            LIMIT 15
        ) t
        ORDER BY t.queue_id
    LOOP
        -- The queues share p_max_rows equally, and a partition counts once for each group.
        v_rows := greatest(least(coalesce(p_max_rows, 1500), 100000) / r_queue.queues / r_queue.groups, 1);
        SELECT array_agg(n.id ORDER BY n.last_write_at DESC, n.id DESC),
               array_agg(n.last_write_at ORDER BY n.last_write_at DESC, n.id DESC)
        INTO v_ids, v_times
        FROM (
            SELECT p.id, p.last_write_at FROM queen.log_partitions p
            WHERE p.queue_id = r_queue.queue_id
              AND (p.last_write_at, p.id) < (coalesce(r_queue.scanned_to, 'infinity'), r_queue.scanned_id)
            ORDER BY p.last_write_at DESC, p.id DESC
            LIMIT v_rows
        ) n;
        SELECT r_out.worked + count(*) FILTER (WHERE queen._reset_watermark(r_queue.queue_id, g.consumer_group))
        INTO r_out.worked
        FROM (SELECT DISTINCT h.consumer_group FROM queen._hidden_partitions(v_ids) h LIMIT 100) g;
        -- After a batch that is not full, the last element is NULL, and the next turn starts again at the newest write.
        PERFORM queen._store_maintenance_position('searches', r_queue.queue_id, '', coalesce(v_times[v_rows], '-infinity'),
            v_ids[v_rows], clock_timestamp());
    END LOOP;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_repair_searches_step_v1(integer) IS
'Checks the next batch of partitions for pending messages that the pops of a group would not find, and repairs that. '
'Returns the number of repaired groups. Call it periodically; done is always true.';

/*
 * Returns those of the given partitions in which a group has pending messages that its search does not visit, because
 * they lie below its scan watermark and are not listed there. Groups in a reset are left out, because its last step
 * replaces the watermark. So are cursors that only have deleted messages to pass, which they can do after the next push.
 * The function is inlined.
 *
 * Isolation: any; one statement.
 * Bounds:    a few index lookups per partition and watermark of its queue; the list of a watermark is read at most once.
 */
CREATE OR REPLACE FUNCTION queen._hidden_partitions(p_partition_ids uuid[])
RETURNS TABLE (partition_id uuid, queue_id uuid, consumer_group text, last_write_at timestamptz, watermark timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT h.id, b.queue_id, b.consumer_group, (SELECT x.last_write_at FROM queen.log_partitions x WHERE x.id = h.id),
        b.last_empty_scan_at
    FROM (
        SELECT p.queue_id, w.consumer_group, w.last_empty_scan_at, array_agg(p.id) AS pending_ids
        FROM unnest(p_partition_ids) u (id)
        CROSS JOIN LATERAL (SELECT * FROM queen.log_partitions x WHERE x.id = u.id OFFSET 0) p
        CROSS JOIN LATERAL (SELECT * FROM queen.consumer_watermarks x WHERE x.queue_id = p.queue_id OFFSET 0) w
        -- Only a partition below the watermark is examined. The group's position is its cursor, or without one the head of a dormant
        -- partition (see dormant_partitions.sql), and at least just before the log start.
        WHERE CASE WHEN p.last_write_at < queen._watermark_bound(w.last_empty_scan_at) THEN (
            SELECT queen._is_pending(o.id, w.consumer_group, o.log_start, o.head_offset, greatest(coalesce(o.committed, CASE
                WHEN queen._is_dormant(p.last_write_at, queen._passed_before(p.queue_id, w.consumer_group))
                THEN o.head_offset END), o.log_start - 1), o.next_due)
            FROM queen._partition_states(w.consumer_group) o
            WHERE o.id = p.id) END
        GROUP BY p.queue_id, w.consumer_group, w.last_empty_scan_at
    ) b
    CROSS JOIN LATERAL (
        -- held lists the partitions below the watermark that the search visits anyway.
        SELECT unnest(b.pending_ids)
        EXCEPT
        SELECT unnest(x.held) FROM queen.consumer_watermarks x
        WHERE x.queue_id = b.queue_id AND x.consumer_group = b.consumer_group
    ) h (id)
    WHERE NOT queen._has_reset(b.queue_id, b.consumer_group)
$$;

/*
 * Deletes a group's scan watermark, and tells the servers to list its partitions again. Returns false if the watermark
 * is in use, or the transaction has dealt with 30 already; a later pass finds it again.
 *
 * Locks:     the group's advisory lock in shared mode and its watermark lock, then the watermark row. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._reset_watermark(p_queue_id uuid, p_group text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF NOT (queen._count_lock(30) AND pg_try_advisory_xact_lock_shared(queen._group_lock(p_queue_id, p_group))
            AND pg_try_advisory_xact_lock(queen._watermark_lock(p_queue_id, p_group))) THEN
        RETURN false;
    END IF;
    DELETE FROM queen.consumer_watermarks w WHERE w.ctid = (
        SELECT x.ctid FROM queen.consumer_watermarks x WHERE x.queue_id = p_queue_id AND x.consumer_group = p_group
        FOR UPDATE SKIP LOCKED);
    IF NOT FOUND THEN
        RETURN false;
    END IF;
    PERFORM queen._record_queue_changes(ARRAY[p_queue_id]);
    RETURN true;
END $$;

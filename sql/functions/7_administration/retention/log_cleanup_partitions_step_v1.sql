/*
 * Deletes partitions that have no segments, dead letters or stream state, and no write, new cursor or lease in the last
 * p_days days (at least 1). Records each in retention_history. A later push to the name creates a new partition, in
 * which each group is told how many messages it has missed. On the queue of a task, it begins after used_offsets.
 *
 * Empty partitions that must be kept would be examined again by every call. With p_resume, a call examines only
 * p_max_rows partitions, after those of the previous call, and starts again when it has reached the end.
 *
 * Locks:     tries advisory lock 737001 in shared mode (an exclusive holder stops this step); the partitions FOR
 *            UPDATE SKIP LOCKED; then their cursors SKIP LOCKED. Never waits, except for the stored position and
 *            used_offsets.
 * Isolation: READ COMMITTED only: the conditions are rechecked under the locks.
 * Bounds:    p_max_rows partitions (1 to 1000).
 * Raises:    QN403 unless the session may act for the default tenant; QN400 for p_max_rows below 1.
 */
CREATE OR REPLACE FUNCTION queen.log_cleanup_partitions_step_v1(
    p_days integer DEFAULT 30,
    p_max_rows integer DEFAULT 1000,
    p_now timestamptz DEFAULT NULL,
    p_resume boolean DEFAULT false
) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.step_row;
    v_now timestamptz := coalesce(p_now, clock_timestamp());
    v_before timestamptz := v_now - make_interval(hours => 24 * least(greatest(coalesce(p_days, 30), 1), 100000));
    v_max integer := least(p_max_rows, 1000);
    v_candidates uuid[]; -- with p_resume, the partitions examined
    v_ids uuid[]; -- the abandoned partitions that this call has locked
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._require_read_committed();
    IF coalesce(p_max_rows, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be at least 1', 'p_max_rows');
    END IF;
    IF NOT pg_try_advisory_xact_lock_shared(queen._lock_id('retention')) THEN
        -- Retention is stopped, so nothing is examined.
        v_candidates := '{}';
    ELSIF p_resume THEN
        v_candidates := queen._take_empty_partitions(v_before, v_max);
        v_ids := ARRAY(
            SELECT p.id FROM queen.log_partitions p
            WHERE p.id = ANY (v_candidates) AND queen._is_abandoned(p.id, v_before, v_now)
            FOR UPDATE SKIP LOCKED);
    ELSE
        v_ids := ARRAY(
            SELECT p.id FROM queen.log_partitions p
            WHERE p.oldest_live_at IS NULL AND p.last_write_at < v_before
              AND queen._is_abandoned(p.id, v_before, v_now)
            ORDER BY p.last_write_at
            LIMIT v_max
            FOR UPDATE SKIP LOCKED);
    END IF;
    r_out.worked := queen._delete_abandoned(v_ids, v_before, v_now);
    r_out.done := r_out.worked = 0 OR cardinality(coalesce(v_candidates, v_ids)) < v_max;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_cleanup_partitions_step_v1(integer, integer, timestamptz, boolean) IS
'Deletes empty partitions that have been unused for the given number of days. Processes one batch and returns its '
'size; repeat until done is true. With p_resume, it continues after the partitions that the previous call examined.';

/*
 * Deletes those of the partitions that are still abandoned and whose cursors nobody holds, and returns their number.
 *
 * Locks:     the caller holds the partition rows FOR UPDATE. Their cursors, SKIP LOCKED; used_offsets by queue id.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._delete_abandoned(p_ids uuid[], p_before timestamptz, p_now timestamptz) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- Lock the cursors. A partition is left out if one of its cursors is not among those that this call holds.
    v_held tid[] := ARRAY(SELECT c.ctid FROM queen.log_consumers c WHERE c.partition_id = ANY (p_ids) FOR UPDATE SKIP LOCKED);
    v_ids uuid[] := ARRAY(
        SELECT u.id FROM unnest(p_ids) u (id) WHERE queen._is_abandoned(u.id, p_before, p_now)
        EXCEPT
        SELECT c.partition_id FROM queen.log_consumers c WHERE c.partition_id = ANY (p_ids) AND c.ctid NOT IN (SELECT unnest(v_held)));
BEGIN
    IF v_ids = '{}' THEN
        RETURN 0;
    END IF;
    -- The history gets a cut without offsets or messages for each partition.
    PERFORM queen._record_cuts(p.queue_id, array_agg(p.id),
        array_agg(ROW('__partition_deleted__', NULL, NULL, 0, 0, 0, 0, false)::queen.retention_cut_row))
    FROM queen.log_partitions p WHERE p.id = ANY (v_ids) GROUP BY p.queue_id;
    -- The cursors are about to go, so save what each group has missed: the skips not yet reported to it, the messages between its cursor
    -- and the log start, and its unfinished open messages.
    INSERT INTO queen.unreported_skips (queue_id, consumer_group, partition, partition_id, skipped)
    SELECT p.queue_id, g.consumer_group, p.name, p.id, n.skipped
    FROM queen.log_partitions p
    CROSS JOIN LATERAL queen._read_positions(p.id, p.queue_id) g
    CROSS JOIN LATERAL (
        SELECT coalesce(g.skipped, 0) + p.log_start - greatest(g.committed + 1, p.first_offset)
            + coalesce((g.open).unfinished, 0) AS skipped
    ) n
    WHERE p.id = ANY (v_ids) AND n.skipped > 0;
    -- In the queue of a task, later partitions begin after these offsets.
    INSERT INTO queen.used_offsets AS u (queue_id, next_offset)
    SELECT p.queue_id, max(p.log_start) FROM queen.log_partitions p WHERE p.id = ANY (v_ids)
    GROUP BY p.queue_id HAVING queen._records_completions(p.queue_id)
    ORDER BY p.queue_id
    ON CONFLICT (queue_id) DO UPDATE SET next_offset = excluded.next_offset WHERE u.next_offset < excluded.next_offset;
    PERFORM queen._forget_jobs(v_ids, p_from => NULL, p_below => NULL, p_max => NULL);
    DELETE FROM queen.log_partitions p WHERE p.id = ANY (v_ids);
    RETURN cardinality(v_ids);
END $$;

/*
 * Returns the next p_max_rows empty partitions that were last written before p_before, and stores the position.
 *
 * Locks:     the position's row.
 */
CREATE OR REPLACE FUNCTION queen._take_empty_partitions(p_before timestamptz, p_max_rows integer) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_at record;
    v_ids uuid[];
    v_times timestamptz[];
BEGIN
    SELECT * INTO r_at FROM queen._maintenance_position('partition_cleanup', p_queue_id => NULL);
    SELECT array_agg(e.id ORDER BY e.last_write_at, e.id), array_agg(e.last_write_at ORDER BY e.last_write_at, e.id)
    INTO v_ids, v_times
    FROM (
        SELECT p.id, p.last_write_at FROM queen.log_partitions p
        WHERE p.oldest_live_at IS NULL AND p.last_write_at < p_before
          AND (p.last_write_at, p.id) > (r_at.scanned_to, r_at.scanned_id)
        ORDER BY p.last_write_at, p.id
        LIMIT p_max_rows
    ) e;
    -- After a batch that is not full, the last element is NULL, and the next call starts from the beginning.
    PERFORM queen._store_maintenance_position('partition_cleanup', p_queue_id => NULL, p_settings => '',
        p_scanned_to => coalesce(v_times[p_max_rows], '-infinity'),
        p_scanned_id => v_ids[p_max_rows]);
    RETURN coalesce(v_ids, '{}');
END $$;

/*
 * Reports whether a partition is empty and unused since p_before; traces do not count. Returns false for a deleted
 * queue, which log_reclaim_step_v1 handles, for a numbered one, whose offsets must not restart, and while the partition
 * has ids within the deduplication window. VOLATILE, so that the recheck gets a new snapshot.
 *
 * Isolation: READ COMMITTED.
 * Bounds:    a few index lookups and the cursors of the partition.
 */
CREATE OR REPLACE FUNCTION queen._is_abandoned(
    p_partition_id uuid,
    p_before timestamptz,
    p_now timestamptz
) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN EXISTS (
            SELECT FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id AND q.deleted_at IS NULL
            WHERE p.id = p_partition_id AND p.created_at < p_before AND p.last_write_at < p_before
              AND q.numbered_partitions = 0
              -- last_write_at is truncated to the second and can lag the newest write by another.
              AND p.last_write_at + interval '2 seconds' < p_now - make_interval(secs => q.dedup_window_seconds))
        AND NOT EXISTS (SELECT FROM queen.log_segments s WHERE s.partition_id = p_partition_id)
        AND NOT EXISTS (SELECT FROM queen.log_dlq d WHERE d.partition_id = p_partition_id)
        AND NOT EXISTS (SELECT FROM queen_streams.state s WHERE s.partition_id = p_partition_id)
        AND NOT EXISTS (
            -- A cursor is in use if it has a leased batch, or was created or has had a lease since p_before.
            SELECT FROM queen.log_consumers c
            WHERE c.partition_id = p_partition_id
              AND ((c.batch_end IS NOT NULL AND coalesce(c.lease_expires_at > p_now, true))
                   OR c.created_at >= p_before OR c.lease_acquired_at >= p_before OR c.lease_expires_at >= p_before
                   OR queen._has_open_lease(c.partition_id, c.consumer_group, c.next_due, p_before)));
END $$;

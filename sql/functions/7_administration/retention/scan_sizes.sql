/*
 * Returns partitions that exceed a size limit, and continues where the previous call stopped. Only a push or a new
 * limit can put a partition over its limit, so each queue is scanned in the order of the last write, and from the
 * beginning only when its limits change. At the end, the scan returns to the first partition that it found, whose step
 * may have failed or which waits for the archive.
 *
 * In a queue's position, scanned_to is the last_write_at from which the scan continues. return_to is set while a scan is unfinished,
 * and is where the next one begins: at the first partition found, or at the latest at p_horizon.
 *
 * Locks:     the positions of the scanned queues.
 * Isolation: READ COMMITTED.
 * Bounds:    two index lookups per queue with a limit, and the sizes of the partitions that were written up to
 *            _written_range_end.
 */
CREATE OR REPLACE FUNCTION queen._scan_sizes(
    r_rules queen.retention_cutoff_row[],
    p_horizon timestamptz
) RETURNS TABLE (queue_id uuid, id uuid, oldest_live_at timestamptz)
LANGUAGE plpgsql VOLATILE
SET enable_hashjoin = off
SET enable_mergejoin = off AS $$
DECLARE
    r_queue record;
    r_part record;
    v_before timestamptz;
BEGIN
    FOR r_queue IN
        SELECT rules.queue_id, rules.max_bytes, rules.max_messages, rules.archive_before, limits.settings,
            scan.scanned_to, scan.return_to
        FROM unnest(r_rules) rules
        CROSS JOIN LATERAL (SELECT concat(rules.max_bytes, ' ', rules.max_messages) AS settings) limits
        CROSS JOIN LATERAL (
            SELECT * FROM queen._maintenance_position('retention_size', rules.queue_id, limits.settings) OFFSET 0
        ) scan
        WHERE (rules.max_bytes > 0 OR rules.max_messages > 0)
          AND (scan.return_to IS NOT NULL OR (SELECT w.written FROM queen._written_since(rules.queue_id, scan.scanned_to) w))
    LOOP
        v_before := queen._written_range_end(r_queue.queue_id, r_queue.scanned_to);
        r_queue.return_to := least(r_queue.return_to, p_horizon);
        FOR r_part IN
            SELECT * FROM queen._over_size(r_queue.queue_id, r_queue.max_bytes, r_queue.max_messages,
                r_queue.scanned_to, v_before)
        LOOP
            r_queue.return_to := least(r_queue.return_to, r_part.last_write_at);
            -- Nothing can be deleted while the archive needs the first segment.
            RETURN QUERY SELECT r_queue.queue_id, r_part.id, r_part.oldest_live_at
            WHERE (r_part.oldest_live_at >= r_queue.archive_before) IS NOT TRUE;
        END LOOP;
        -- infinity means that the range has included the latest write, so the scan is finished.
        IF v_before = 'infinity' THEN
            PERFORM queen._store_maintenance_position('retention_size', r_queue.queue_id, r_queue.settings, r_queue.return_to);
        ELSE
            PERFORM queen._store_maintenance_position('retention_size', r_queue.queue_id, r_queue.settings, v_before,
                p_return_to => r_queue.return_to);
        END IF;
    END LOOP;
END $$;

/*
 * Returns a queue's partitions that exceed a size limit, among those last written from p_from to before p_before. A
 * partition with a single segment never qualifies. PL/pgSQL prevents inlining, which would produce a join over all
 * partitions.
 *
 * Isolation: READ COMMITTED.
 * Bounds:    up to two index lookups per partition checked.
 */
CREATE OR REPLACE FUNCTION queen._over_size(
    p_queue_id uuid,
    p_max_bytes bigint,
    p_max_messages bigint,
    p_from timestamptz,
    p_before timestamptz
) RETURNS TABLE (id uuid, oldest_live_at timestamptz, last_write_at timestamptz)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY
    SELECT h.id, h.oldest_live_at, h.last_write_at
    FROM (
        -- The first segment is looked up only if everything ever pushed would exceed a limit.
        SELECT v.* FROM queen.partition_head v
        WHERE v.queue_id = p_queue_id AND v.last_write_at >= p_from AND v.last_write_at < p_before
          AND (v.head_offset - v.log_start + 1 - v.removed_frames > nullif(p_max_messages, 0)
               OR v.head_cum - v.removed_bytes > nullif(p_max_bytes, 0))
        ORDER BY v.last_write_at
    ) h
    CROSS JOIN LATERAL (
        SELECT s.end_offset, s.cum_bytes - s.orig_bytes AS before FROM queen.log_segments s
        WHERE s.partition_id = h.id AND s.base_offset >= h.log_start
        ORDER BY s.base_offset LIMIT 1
    ) f
    WHERE f.end_offset < h.head_offset
      AND (h.head_offset - h.log_start + 1 - h.removed_frames > nullif(p_max_messages, 0)
           OR h.head_cum - f.before - h.removed_bytes > nullif(p_max_bytes, 0));
END $$;

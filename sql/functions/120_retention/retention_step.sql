/*
 * Runs one atomic retention step. First deletes the rows hidden by earlier steps, without the partition lock. Then
 * locks the partition, advances the log start and records the hidden range in retention_history. Those rows are left
 * for the next step, so that no push waits for a DELETE. If the log start cannot move, it calls _empty_finished.
 *
 * Locks:     tries advisory lock 737001 in shared mode (an exclusive holder stops this step); the hidden segment
 *            rows; then the partition row. After deleting rows it uses SKIP LOCKED, because a session that deletes
 *            the partition holds that row while it waits for them. Then as _keep_passed_positions.
 * Isolation: READ COMMITTED only: the range is computed after the lock.
 * Bounds:    p_max_rows (1 to 10000) segments hidden, and as many rows deleted.
 * Raises:    QN400 at another isolation level; 55P03 after the caller's lock_timeout.
 */
CREATE OR REPLACE FUNCTION queen._retention_step(
    p_partition_id uuid,
    p_age_before timestamptz,
    p_completed_before timestamptz,
    p_max_bytes bigint,
    p_max_messages bigint,
    p_idle_groups text[],
    p_idle_before timestamptz,
    p_max_rows integer,
    p_age_rule text
) RETURNS queen.retention_step_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_out queen.retention_step_row;
    r_part queen.log_partitions;
    r_cut queen.retention_cut_row;
    v_boundary bigint;
    v_reclaimed_to bigint := (SELECT p.reclaimed_to FROM queen.log_partitions p WHERE p.id = p_partition_id);
    v_rows integer := least(greatest(coalesce(p_max_rows, 1000), 1), 10000);
BEGIN
    PERFORM queen._require_read_committed();
    r_out := ROW(0, 0, 0, 0, 0, NULL, true);
    IF NOT pg_try_advisory_xact_lock_shared(queen._lock_id('retention')) THEN
        RETURN r_out;
    END IF;
    r_out.reclaimed := queen._reclaim_prefix(p_partition_id, v_rows);
    IF r_out.reclaimed > 0 THEN
        PERFORM queen._forget_jobs(p.id, v_reclaimed_to, coalesce((
            SELECT s.base_offset FROM queen.log_segments s WHERE s.partition_id = p.id AND s.base_offset >= v_reclaimed_to
            ORDER BY s.base_offset LIMIT 1), p.log_start), NULL)
        FROM queen.log_partitions p WHERE p.id = p_partition_id;
        SELECT * INTO r_part FROM queen.log_partitions p WHERE p.id = p_partition_id FOR NO KEY UPDATE SKIP LOCKED;
        IF r_part.id IS NULL THEN
            r_out.done := false;
            RETURN r_out;
        END IF;
    ELSE
        SELECT * INTO r_part FROM queen.log_partitions p WHERE p.id = p_partition_id FOR NO KEY UPDATE;
        IF r_part.id IS NULL THEN
            RETURN r_out;
        END IF;
    END IF;
    FOR r_cut IN
        SELECT * FROM queen._retention_cut(p_partition_id, p_age_before, p_completed_before, p_max_bytes,
            p_max_messages, p_idle_groups, p_idle_before, v_rows, p_age_rule)
    LOOP
        EXIT WHEN NOT queen._keep_passed_positions(p_partition_id, r_part.queue_id, r_cut.boundary); -- until the next run
        v_boundary := r_cut.boundary;
        PERFORM queen._record_cut(r_part.queue_id, p_partition_id, r_cut);
        r_out.segments := r_out.segments + r_cut.segments;
        r_out.frames := r_out.frames + r_cut.frames;
        r_out.bytes := r_out.bytes + r_cut.bytes;
        r_out.unread := r_out.unread + r_cut.unread;
    END LOOP;
    r_out.log_start := r_part.log_start;
    IF r_out.segments > 0 THEN
        r_out.log_start := queen._apply_cut(p_partition_id, v_boundary);
    END IF;
    r_out.done := r_out.segments = 0 AND r_out.reclaimed < v_rows;
    IF r_out.segments = 0 AND r_part.oldest_live_at < p_completed_before AND queen._has_segments_to_empty(p_partition_id, p_completed_before) THEN
        r_out := queen._empty_finished(r_part, p_completed_before, v_rows, r_out);
    END IF;
    RETURN r_out;
END $$;

CREATE OR REPLACE FUNCTION queen._record_cut(p_queue_id uuid, p_partition_id uuid, r_cut queen.retention_cut_row)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.retention_history (tenant_id, queue_id, partition_id, retention_type, messages_deleted,
        unread_deleted, bytes_deleted, rows_deleted, first_offset, last_offset)
    SELECT q.tenant_id, q.id, p_partition_id, r_cut.rule, r_cut.frames, r_cut.unread,
        r_cut.bytes, r_cut.segments, r_cut.first_offset, r_cut.boundary - 1
    FROM queen.queues q WHERE q.id = p_queue_id;
END $$;

-- Hides the segments below p_boundary in a partition that the caller has locked, and returns the new log start.
CREATE OR REPLACE FUNCTION queen._apply_cut(p_partition_id uuid, p_boundary bigint) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._record_sink_losses(p_partition_id, p_boundary);
    p_boundary := queen._move_log_start(p_partition_id, p_boundary);
    PERFORM queen._schedule_pruning(p_partition_id);
    DELETE FROM queen.log_times t WHERE t.partition_id = p_partition_id AND t.next_offset <= p_boundary;
    DELETE FROM queen.log_kept_segments k WHERE k.partition_id = p_partition_id AND k.base_offset < p_boundary;
    RETURN p_boundary;
END $$;

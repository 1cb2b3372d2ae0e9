/*
 * Runs one atomic retention step. First deletes the rows hidden by earlier steps, without the partition lock. Then
 * locks the partition, advances the log start and records the hidden range in retention_history. Those rows are left
 * for the next step, so that no push waits for a DELETE. If the log start cannot move, it calls _empty_finished.
 *
 * r_rules has the cutoffs and limits; see retention_cutoff_row. p_age_rule is the name under which retention_history records
 * the deletions by age_before.
 *
 * Locks:     tries advisory lock 737001 in shared mode (an exclusive holder stops this step); the hidden segment
 *            rows; then the partition row. After deleting rows it uses SKIP LOCKED, because a session that deletes
 *            the partition holds that row while it waits for them. To create the cursor of a group whose unread
 *            messages it deletes, then that row FOR UPDATE and the subscriptions FOR SHARE, without waiting.
 * Isolation: READ COMMITTED only: the range is computed after the lock.
 * Bounds:    p_max_rows (1 to 10000) segments hidden, and as many rows deleted; of a task, 20,000 jobs.
 * Raises:    QN400 at another isolation level; 55P03 after the caller's lock_timeout.
 */
CREATE OR REPLACE FUNCTION queen._retention_step(
    p_partition_id uuid,
    r_rules queen.retention_cutoff_row,
    p_max_rows integer DEFAULT 1000,
    p_age_rule text DEFAULT 'retention'
) RETURNS queen.retention_step_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_max_jobs CONSTANT integer := 20000;
    r_out queen.retention_step_row := ROW(0, 0, 0, 0, 0, NULL, true); -- all counts 0, no log_start, done
    r_part queen.log_partitions;
    r_cuts queen.retention_cut_row[];
    v_rows integer := least(greatest(coalesce(p_max_rows, 1000), 1), 10000);
BEGIN
    PERFORM queen._require_read_committed();
    IF NOT pg_try_advisory_xact_lock_shared(queen._lock_id('retention')) THEN
        RETURN r_out;
    END IF;
    r_out.reclaimed := queen._reclaim_prefix(p_partition_id, v_rows);
    IF r_out.reclaimed > 0 THEN
        SELECT * INTO r_part FROM queen.log_partitions p WHERE p.id = p_partition_id FOR NO KEY UPDATE SKIP LOCKED;
    ELSE
        SELECT * INTO r_part FROM queen.log_partitions p WHERE p.id = p_partition_id FOR NO KEY UPDATE;
    END IF;
    -- The partition is gone, or was locked and skipped.
    IF r_part.id IS NULL THEN
        r_out.done := r_out.reclaimed = 0;
        RETURN r_out;
    END IF;
    r_rules.queue_id := r_part.queue_id;
    r_cuts := ARRAY(SELECT c.cut FROM queen._retention_cuts(ARRAY[p_partition_id], r_rules, p_age_rule, v_rows, c_max_jobs,
        p_no_lock => false) c);
    r_out.log_start := r_part.log_start;
    IF r_cuts <> '{}' AND queen._keep_passed_positions(p_partition_id, r_part.queue_id, r_cuts[cardinality(r_cuts)].boundary) THEN
        PERFORM queen._apply_cuts(r_part.queue_id, array_fill(p_partition_id, ARRAY[cardinality(r_cuts)]), r_cuts, p_delete => false);
        SELECT sum(c.segments), sum(c.frames), sum(c.bytes), sum(c.unread), max(c.boundary)
        INTO r_out.segments, r_out.frames, r_out.bytes, r_out.unread, r_out.log_start
        FROM unnest(r_cuts) c;
    END IF;
    r_out.done := r_out.segments = 0 AND r_out.reclaimed < v_rows;
    IF r_out.segments = 0 AND (r_part.oldest_live_at < r_rules.completed_before) IS TRUE
       AND queen._has_segments_to_empty(p_partition_id, r_rules.completed_before) THEN
        r_out := queen._empty_finished(r_part, r_rules.completed_before, v_rows, r_out);
    END IF;
    RETURN r_out;
END $$;

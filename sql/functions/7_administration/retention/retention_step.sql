/*
 * Runs one atomic retention step. First deletes the rows hidden by earlier steps, without the partition lock. Then
 * locks the partition, advances the log start and records the hidden range in retention_history. Those rows are left
 * for the next step, so that no push waits for a DELETE. If the log start cannot move, it calls _empty_finished.
 *
 * A NULL cutoff or limit disables its rule. p_age_before applies to all messages. p_completed_before applies to those that
 * every group has consumed, ignoring the groups in p_idle_groups that have been inactive since p_idle_before. p_max_bytes
 * and p_max_messages delete segments until the rest fits, but never the newest, and none from p_archive_before on.
 *
 * Locks:     tries advisory lock 737001 in shared mode (an exclusive holder stops this step); the hidden segment
 *            rows; then the partition row. After deleting rows it uses SKIP LOCKED, because a session that deletes
 *            the partition holds that row while it waits for them. Then as _keep_passed_positions.
 * Isolation: READ COMMITTED only: the range is computed after the lock.
 * Bounds:    p_max_rows (1 to 10000) segments hidden, and as many rows deleted; of a task, 20,000 jobs.
 * Raises:    QN400 at another isolation level; 55P03 after the caller's lock_timeout.
 */
CREATE OR REPLACE FUNCTION queen._retention_step(
    p_partition_id uuid,
    p_age_before timestamptz DEFAULT NULL,
    p_completed_before timestamptz DEFAULT NULL,
    p_max_bytes bigint DEFAULT NULL,
    p_max_messages bigint DEFAULT NULL,
    p_idle_groups text[] DEFAULT NULL,
    p_idle_before timestamptz DEFAULT NULL,
    p_max_rows integer DEFAULT 1000,
    p_age_rule text DEFAULT 'retention',
    p_archive_before timestamptz DEFAULT NULL
) RETURNS queen.retention_step_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_max_jobs CONSTANT integer := 20000;
    r_out queen.retention_step_row := ROW(0, 0, 0, 0, 0, NULL, true);
    r_part queen.log_partitions;
    r_rules queen.retention_cutoff_row;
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
    IF r_part.id IS NULL THEN
        r_out.done := r_out.reclaimed = 0;
        RETURN r_out;
    END IF;
    SELECT r_part.queue_id, p_age_before, p_completed_before, p_max_bytes, p_max_messages, p_idle_groups, p_idle_before,
        p_archive_before
    INTO r_rules.queue_id, r_rules.age_before, r_rules.completed_before, r_rules.max_bytes, r_rules.max_messages,
        r_rules.idle_groups, r_rules.idle_before, r_rules.archive_before;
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
    IF r_out.segments = 0 AND (r_part.oldest_live_at < p_completed_before) IS TRUE
       AND queen._has_segments_to_empty(p_partition_id, p_completed_before) THEN
        r_out := queen._empty_finished(r_part, p_completed_before, v_rows, r_out);
    END IF;
    RETURN r_out;
END $$;

/*
 * Removes the rows of one partition of a deleted queue and returns their number. If an ack in progress holds a
 * cursor, that cursor and the partition are left for a later step.
 *
 * Locks:     the caller must have locked the partition row FOR UPDATE in an earlier statement, which excludes pushes,
 *            cursor creation and seeks. Then open messages, cursors, dead letters and stream state, SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    p_max rows.
 */
CREATE OR REPLACE FUNCTION queen._reclaim_partition(
    p_partition_id uuid,
    p_max integer
) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_left integer := p_max;
    v_rows integer;
BEGIN
    v_left := v_left - queen._reclaim_segments(p_partition_id, v_left);
    v_left := v_left - queen._reclaim_txns(p_partition_id, v_left);
    -- A compaction step holds this row while it indexes keys.
    DELETE FROM queen.log_compaction k WHERE k.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.log_compaction x WHERE x.partition_id = p_partition_id FOR UPDATE SKIP LOCKED));
    IF EXISTS (SELECT FROM queen.log_compaction k WHERE k.partition_id = p_partition_id) THEN
        RETURN p_max - v_left;
    END IF;
    DELETE FROM queen.log_keys k WHERE k.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.log_keys x WHERE x.partition_id = p_partition_id LIMIT v_left FOR UPDATE SKIP LOCKED));
    GET DIAGNOSTICS v_rows = ROW_COUNT;
    v_left := v_left - v_rows;
    DELETE FROM queen.log_dirty k WHERE k.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.log_dirty x WHERE x.partition_id = p_partition_id LIMIT v_left
        FOR UPDATE SKIP LOCKED));
    GET DIAGNOSTICS v_rows = ROW_COUNT;
    v_left := v_left - v_rows;
    DELETE FROM queen.log_kept_segments k WHERE k.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.log_kept_segments x WHERE x.partition_id = p_partition_id LIMIT v_left));
    GET DIAGNOSTICS v_rows = ROW_COUNT;
    v_left := v_left - v_rows;
    -- A cursor would take all its open messages with it, however many there are.
    v_left := v_left - queen._reclaim_open_messages(p_partition_id, v_left);
    -- _delete_cursors has no limit on outcomes, and would miss one whose cursor an earlier release has deleted.
    v_left := v_left - queen._forget_jobs(p_partition_id, 0, NULL, v_left);
    DELETE FROM queen.log_outcomes o WHERE o.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.log_outcomes x WHERE x.partition_id = p_partition_id LIMIT greatest(v_left, 0) FOR UPDATE SKIP LOCKED));
    GET DIAGNOSTICS v_rows = ROW_COUNT;
    v_left := v_left - v_rows;
    IF v_left <= 0 OR EXISTS (SELECT FROM queen.log_open_messages m WHERE m.partition_id = p_partition_id)
       OR EXISTS (SELECT FROM queen.log_outcomes o WHERE o.partition_id = p_partition_id) THEN
        RETURN p_max - greatest(v_left, 0);
    END IF;
    -- Delete cursors first: an ack holds its cursor while it writes a dead letter.
    v_left := v_left - (
        SELECT coalesce(sum(queen._delete_cursors(ARRAY[p_partition_id], c.consumer_group)), 0)
        FROM (SELECT x.consumer_group FROM queen.log_consumers x WHERE x.partition_id = p_partition_id LIMIT v_left FOR UPDATE SKIP LOCKED) c);
    IF EXISTS (SELECT FROM queen.log_consumers c WHERE c.partition_id = p_partition_id) THEN
        RETURN p_max - v_left;
    END IF;
    DELETE FROM queen.log_dlq d WHERE d.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.log_dlq x WHERE x.partition_id = p_partition_id LIMIT v_left FOR UPDATE SKIP LOCKED));
    GET DIAGNOSTICS v_rows = ROW_COUNT;
    v_left := v_left - v_rows;
    DELETE FROM queen_streams.state s WHERE s.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen_streams.state x WHERE x.partition_id = p_partition_id LIMIT v_left
        FOR UPDATE SKIP LOCKED));
    GET DIAGNOSTICS v_rows = ROW_COUNT;
    v_left := v_left - v_rows;
    v_left := v_left - queen._forget_jobs(p_partition_id, 0, NULL, greatest(v_left, 0)); -- what the dead letters have kept
    IF v_left <= 0
       OR EXISTS (SELECT FROM queen_streams.state s WHERE s.partition_id = p_partition_id)
       OR EXISTS (SELECT FROM queen.log_dlq d WHERE d.partition_id = p_partition_id)
       OR EXISTS (SELECT FROM queen.log_segments s WHERE s.partition_id = p_partition_id)
       OR EXISTS (SELECT FROM queen.log_txns x WHERE x.partition_id = p_partition_id)
       OR EXISTS (SELECT FROM queen.log_keys k WHERE k.partition_id = p_partition_id)
       OR EXISTS (SELECT FROM queen.log_dirty k WHERE k.partition_id = p_partition_id) THEN
        RETURN p_max - v_left;
    END IF;
    DELETE FROM queen.log_partitions p WHERE p.id = p_partition_id;
    RETURN p_max - v_left + 1;
END $$;

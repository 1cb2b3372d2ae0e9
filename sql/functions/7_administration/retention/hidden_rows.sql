-- A step that deletes much from one partition only hides the rows while it holds the partition, and the next step deletes
-- them before it takes that lock. These functions then record their progress in the partition row, but do not wait for
-- it, because a session that deletes the partition holds that row while it waits for the others. A later call catches up.

/*
 * Deletes the oldest segments below log_start with the records of their jobs, and returns their number.
 *
 * Locks:     the deleted segments; then the records of their jobs and the partition row, SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    p_max_rows segments.
 */
CREATE OR REPLACE FUNCTION queen._reclaim_prefix(p_partition_id uuid, p_max_rows integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_from bigint;
    v_to bigint;
    v_rows integer;
BEGIN
    SELECT p.reclaimed_to, coalesce((
        SELECT s.base_offset FROM queen.log_segments s
        WHERE s.partition_id = p.id AND s.base_offset >= p.reclaimed_to AND s.base_offset < p.log_start
        ORDER BY s.base_offset OFFSET p_max_rows LIMIT 1), p.log_start)
    INTO v_from, v_to
    FROM queen.log_partitions p WHERE p.id = p_partition_id;
    IF (v_from < v_to) IS NOT TRUE THEN
        RETURN 0;
    END IF;
    DELETE FROM queen.log_segments s WHERE s.partition_id = p_partition_id AND s.base_offset >= v_from AND s.base_offset < v_to;
    GET DIAGNOSTICS v_rows = ROW_COUNT;
    PERFORM queen._forget_jobs(ARRAY[p_partition_id], ARRAY[v_from], ARRAY[v_to], p_max => NULL) WHERE v_rows > 0;
    UPDATE queen.log_partitions p SET reclaimed_to = greatest(p.reclaimed_to, v_to)
    WHERE p.id = (SELECT l.id FROM queen.log_partitions l WHERE l.id = p_partition_id FOR NO KEY UPDATE SKIP LOCKED);
    RETURN v_rows;
END $$;

/*
 * Deletes the oldest hash rows below txns_start, and returns their number.
 *
 * Locks:     the deleted rows, then the partition row SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    p_max_rows rows.
 */
CREATE OR REPLACE FUNCTION queen._reclaim_hashes(p_partition_id uuid, p_max_rows integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_from bigint;
    v_to bigint;
    v_rows integer;
BEGIN
    SELECT p.txns_reclaimed_to, coalesce((
        SELECT t.base_offset FROM queen.log_txns t
        WHERE t.partition_id = p.id AND t.base_offset >= p.txns_reclaimed_to AND t.base_offset < p.txns_start
        ORDER BY t.base_offset OFFSET p_max_rows LIMIT 1), p.txns_start)
    INTO v_from, v_to
    FROM queen.log_partitions p WHERE p.id = p_partition_id;
    IF (v_from < v_to) IS NOT TRUE THEN
        RETURN 0;
    END IF;
    DELETE FROM queen.log_txns t WHERE t.partition_id = p_partition_id AND t.base_offset >= v_from AND t.base_offset < v_to;
    GET DIAGNOSTICS v_rows = ROW_COUNT;
    UPDATE queen.log_partitions p SET txns_reclaimed_to = greatest(p.txns_reclaimed_to, v_to)
    WHERE p.id = (SELECT l.id FROM queen.log_partitions l WHERE l.id = p_partition_id FOR NO KEY UPDATE SKIP LOCKED);
    RETURN v_rows;
END $$;

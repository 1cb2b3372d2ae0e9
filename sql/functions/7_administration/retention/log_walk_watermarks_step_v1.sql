/*
 * Checks oldest_live_at and oldest_txn_at against the stored rows, in partition id order. Retention finds due
 * partitions by these columns, so a wrong value would otherwise go unnoticed. Writes only rows that still differ
 * under the lock. The first step of this daily check also calls _reserve_pages.
 *
 * The watermarks in its name are those two columns, and not the watermarks of groups. worked counts the partitions examined, and
 * mended those repaired.
 *
 * Locks:     the differing partition rows in id order, FOR NO KEY UPDATE SKIP LOCKED.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows partitions (1 to 5000); two index lookups each.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 for p_max_rows below 1.
 */
CREATE OR REPLACE FUNCTION queen.log_walk_watermarks_step_v1(
    p_after uuid DEFAULT NULL,
    p_max_rows integer DEFAULT 5000
) RETURNS SETOF queen.walk_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.walk_row;
    v_max integer := least(p_max_rows, 5000);
    r_part record;
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._require_read_committed();
    IF coalesce(p_max_rows, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be at least 1', 'p_max_rows');
    END IF;
    PERFORM queen._reserve_pages() WHERE p_after IS NULL OR p_after = '00000000-0000-0000-0000-000000000000';
    r_out.worked := 0;
    r_out.mended := 0;
    FOR r_part IN
        SELECT p.id, p.oldest_live_at, p.oldest_txn_at, w.live_at, w.txn_at
        FROM (
            SELECT l.* FROM queen.log_partitions l
            WHERE l.id > coalesce(p_after, '00000000-0000-0000-0000-000000000000') ORDER BY l.id LIMIT v_max
        ) p
        CROSS JOIN LATERAL queen._oldest_times(p.id, p.log_start, p.txns_start) w
        ORDER BY p.id
    LOOP
        r_out.worked := r_out.worked + 1;
        r_out.last_id := r_part.id;
        IF (r_part.live_at, r_part.txn_at) IS DISTINCT FROM (r_part.oldest_live_at, r_part.oldest_txn_at) THEN
            r_out.mended := r_out.mended + queen._repair_watermarks(r_part.id);
        END IF;
    END LOOP;
    IF r_out.mended > 0 THEN
        -- A repaired time may lie behind the position of _scan_consumed. A locked position is being advanced, and the
        -- next activity of a group resets it.
        DELETE FROM queen.maintenance_scans s WHERE s.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.maintenance_scans x WHERE x.task = 'retention_completed' FOR UPDATE SKIP LOCKED));
    END IF;
    r_out.done := r_out.worked < v_max;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_walk_watermarks_step_v1(uuid, integer) IS
'Checks and repairs the recorded times of the oldest message and deduplication entry for a batch of partitions. Pass '
'last_id as p_after until done is true.';

-- Returns the timestamps of the first visible segment and hash row, each NULL if there is none. The function is
-- inlined.
CREATE OR REPLACE FUNCTION queen._oldest_times(
    p_partition_id uuid,
    p_log_start bigint,
    p_txns_start bigint
) RETURNS TABLE (live_at timestamptz, txn_at timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT
        (SELECT s.created_at FROM queen.log_segments s
         WHERE s.partition_id = p_partition_id AND s.base_offset >= p_log_start ORDER BY s.base_offset LIMIT 1),
        (SELECT t.created_at FROM queen.log_txns t
         WHERE t.partition_id = p_partition_id AND t.base_offset >= p_txns_start ORDER BY t.base_offset LIMIT 1)
$$;

-- Rechecks and updates the timestamps under the lock. A locked partition is left for the next scan.
CREATE OR REPLACE FUNCTION queen._repair_watermarks(p_partition_id uuid) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rows integer;
BEGIN
    PERFORM FROM queen.log_partitions p WHERE p.id = p_partition_id FOR NO KEY UPDATE SKIP LOCKED;
    IF NOT FOUND THEN
        RETURN 0;
    END IF;
    UPDATE queen.log_partitions p
    SET oldest_live_at = w.live_at, oldest_txn_at = w.txn_at
    FROM queen.log_partitions o
    CROSS JOIN LATERAL queen._oldest_times(o.id, o.log_start, o.txns_start) w
    WHERE p.id = p_partition_id AND o.id = p.id
      AND (w.live_at, w.txn_at) IS DISTINCT FROM (p.oldest_live_at, p.oldest_txn_at);
    GET DIAGNOSTICS v_rows = ROW_COUNT;
    RETURN v_rows;
END $$;

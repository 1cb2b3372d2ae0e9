/*
 * Purges hash rows older than p_before; late acks of their ids are then resolved from the segments. Like retention,
 * it first deletes the rows already below txns_start without the partition lock, then advances txns_start under the
 * lock. Writes no history.
 *
 * Locks:     tries advisory lock 737001 in shared mode (an exclusive holder stops this step); the hidden hash rows;
 *            then the partition row, SKIP LOCKED if rows were deleted.
 * Isolation: READ COMMITTED only: a push reads txns_start under the lock.
 * Bounds:    p_max_rows (1 to 10000) rows hidden, and as many deleted; 100 times as many ids in log_hashes, but at
 *            least 10000.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 at another isolation level; 55P03 if the
 *            partition stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.log_purge_hashes_step_v1(
    p_partition_id uuid,
    p_before timestamptz,
    p_max_rows integer DEFAULT 1000
) RETURNS SETOF queen.retention_step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_out queen.retention_step_row;
    r_part queen.log_partitions;
    r_cut record;
    v_rows integer := least(greatest(coalesce(p_max_rows, 1000), 1), 10000);
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._require_read_committed();
    r_out := ROW(0, 0, 0, 0, 0, NULL, true); -- all counts 0, no log_start, done
    IF NOT pg_try_advisory_xact_lock_shared(queen._lock_id('retention')) THEN
        RETURN NEXT r_out;
        v_timeout := set_config('lock_timeout', v_timeout, true);
        RETURN;
    END IF;
    r_out.reclaimed := queen._reclaim_hashes(p_partition_id, v_rows);
    IF r_out.reclaimed > 0 THEN
        SELECT * INTO r_part FROM queen.log_partitions p WHERE p.id = p_partition_id FOR NO KEY UPDATE SKIP LOCKED;
    ELSE
        SELECT * INTO r_part FROM queen.log_partitions p WHERE p.id = p_partition_id FOR NO KEY UPDATE;
    END IF;
    -- The partition is gone, or was locked and skipped.
    IF r_part.id IS NULL THEN
        r_out.done := r_out.reclaimed = 0;
        RETURN NEXT r_out;
        v_timeout := set_config('lock_timeout', v_timeout, true);
        RETURN;
    END IF;
    r_out.log_start := r_part.log_start;
    SELECT * INTO r_cut FROM queen._expired_hashes(p_partition_id, r_part.txns_start, p_before, v_rows,
        100 * greatest(v_rows, 100));
    IF r_cut.hash_rows > 0 THEN
        UPDATE queen.log_partitions p
        SET txns_start = greatest(p.txns_start, r_cut.boundary), oldest_txn_at = r_cut.first_at
        WHERE p.id = p_partition_id;
        r_out.segments := r_cut.hash_rows;
        r_out.frames := r_cut.frames;
    END IF;
    r_out.done := r_out.segments = 0 AND r_out.reclaimed < v_rows;
    RETURN NEXT r_out;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_purge_hashes_step_v1(uuid, timestamptz, integer) IS
'Removes a batch of old transaction ids from a partition''s deduplication index. They are no longer detected as '
'duplicates. In the result, segments counts index rows and frames counts ids. Repeat until done is true.';

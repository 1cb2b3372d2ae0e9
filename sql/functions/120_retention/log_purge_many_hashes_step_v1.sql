/*
 * Purges a few hash rows from each of many partitions in one transaction. With a partition per customer, most have one
 * expired row at a time, and log_purge_hashes_step_v1 would take two transactions for each. So few rows can be deleted
 * under the partition lock.
 *
 * Locks:     tries advisory lock 737001 in shared mode (an exclusive holder stops this step); the partition rows, SKIP
 *            LOCKED; their hash rows.
 * Isolation: READ COMMITTED only: a push reads txns_start under the lock.
 * Bounds:    1000 partitions and 20 rows of each, with 100 ids in log_hashes.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 at another isolation level, or for
 *            malformed, unequal or longer arrays.
 */
CREATE OR REPLACE FUNCTION queen.log_purge_many_hashes_step_v1(
    p_partition_ids uuid[],
    p_before timestamptz[]
) RETURNS integer[]
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_purged integer[];
    v_start bigint;
    r_cut record;
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    IF NOT (queen._is_list(p_partition_ids) AND queen._is_list(p_before)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_partition_ids');
    ELSIF (cardinality(p_partition_ids) = cardinality(p_before) AND cardinality(p_before) <= 1000) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'the arrays must be equally long, with at most 1000 elements', 'p_partition_ids');
    END IF;
    v_purged := array_fill(0, ARRAY[cardinality(p_partition_ids)]);
    IF NOT pg_try_advisory_xact_lock_shared(queen._lock_id('retention')) THEN
        v_timeout := set_config('lock_timeout', v_timeout, true);
        RETURN v_purged;
    END IF;
    FOR v_i IN 1 .. cardinality(p_partition_ids)
    LOOP
        SELECT p.txns_start INTO v_start FROM queen.log_partitions p
        WHERE p.id = p_partition_ids[v_i] AND p.txns_reclaimed_to = p.txns_start
        FOR NO KEY UPDATE SKIP LOCKED;
        CONTINUE WHEN NOT FOUND;
        r_cut := queen._hash_cut(p_partition_ids[v_i], v_start, p_before[v_i], 20, 100);
        CONTINUE WHEN r_cut.hash_rows = 0 OR r_cut.first_at < p_before[v_i];
        DELETE FROM queen.log_txns t
        WHERE t.partition_id = p_partition_ids[v_i] AND t.base_offset >= v_start AND t.base_offset < r_cut.boundary;
        UPDATE queen.log_partitions p
        SET txns_start = r_cut.boundary, txns_reclaimed_to = r_cut.boundary, oldest_txn_at = r_cut.first_at
        WHERE p.id = p_partition_ids[v_i];
        v_purged[v_i] := r_cut.hash_rows;
    END LOOP;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN v_purged;
END $$;
COMMENT ON FUNCTION queen.log_purge_many_hashes_step_v1(uuid[], timestamptz[]) IS
'Removes the deduplication entries older than p_before from each partition that has only a few. Returns the number of '
'index rows removed from each. Where it is 0, call log_purge_hashes_step_v1.';

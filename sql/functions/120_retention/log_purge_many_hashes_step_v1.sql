/*
 * Purges the hash rows of each partition that has only a few expired ones. log_sweep_many_step_v1 has replaced it.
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
    v_ids uuid[];
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    IF NOT (queen._is_list(p_partition_ids) AND queen._is_list(p_before)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_partition_ids');
    ELSIF (cardinality(p_partition_ids) = cardinality(p_before) AND cardinality(p_before) <= 1000) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'the arrays must be equally long, with at most 1000 elements', 'p_partition_ids');
    END IF;
    IF NOT pg_try_advisory_xact_lock_shared(queen._lock_id('retention')) THEN
        RETURN array_fill(0, ARRAY[cardinality(p_partition_ids)]);
    END IF;
    v_ids := queen._try_lock_partitions(p_partition_ids);
    RETURN ARRAY(
        SELECT coalesce(h.hash_rows, 0)
        FROM unnest(p_partition_ids) WITH ORDINALITY u (id, n)
        LEFT JOIN queen._purge_few_hashes(v_ids, ARRAY(SELECT p_before[array_position(p_partition_ids, i)] FROM unnest(v_ids) i)) h
            ON h.partition_id = u.id AND u.n = array_position(p_partition_ids, u.id)
        ORDER BY u.n);
END $$;
COMMENT ON FUNCTION queen.log_purge_many_hashes_step_v1(uuid[], timestamptz[]) IS
'Removes the deduplication entries older than p_before from each partition that has only a few. Returns the number of '
'index rows removed from each. Where it is 0, call log_purge_hashes_step_v1.';

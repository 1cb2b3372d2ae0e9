/*
 * Removes the rows of deleted queues in this order: segments (oldest first), hashes, keys, cursors, dead letters, the
 * partition, rows that reference the queue, the queue. Any session can continue after any step. Traces are kept.
 * A reset of a group that its caller has abandoned comes first, because consumers wait for it.
 *
 * Locks:     tries advisory lock 737001 in shared mode (an exclusive holder stops this step); the queue FOR UPDATE,
 *            which excludes the creation of groups; its partitions FOR UPDATE; their cursors and dead letters; then
 *            _new_partition_lock. None waits, and what is locked is left for a later step. Or as
 *            _continue_abandoned_reset.
 * Isolation: READ COMMITTED only: remaining rows are checked after locking.
 * Bounds:    p_max_rows rows (at most 10000) across all tables, and 32 queues, each of which needs an advisory lock.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 for p_max_rows below 1; QN503 if a reset
 *            fails and no other work is left.
 */
CREATE OR REPLACE FUNCTION queen.log_reclaim_step_v1(p_max_rows integer DEFAULT 1000) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.step_row;
    v_max integer := least(p_max_rows, 10000);
    r_reset record;
    v_id uuid;
    v_rows integer;
    v_queues integer := 0;
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._require_read_committed();
    IF coalesce(p_max_rows, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be at least 1', 'p_max_rows');
    END IF;
    r_reset := queen._continue_abandoned_reset(v_max);
    IF r_reset.ran THEN
        RETURN NEXT ROW(v_max, false)::queen.step_row; -- worked, done: a full batch, so that the caller continues
        RETURN;
    END IF;
    r_out.worked := 0;
    IF pg_try_advisory_xact_lock_shared(queen._lock_id('retention')) THEN
        FOREACH v_id IN ARRAY ARRAY(SELECT q.id FROM queen.queues q WHERE q.deleted_at IS NOT NULL
            ORDER BY q.deleted_at, q.id LIMIT v_max)
        LOOP
            PERFORM FROM queen.queues q WHERE q.id = v_id FOR UPDATE SKIP LOCKED;
            CONTINUE WHEN NOT FOUND;
            v_rows := queen._reclaim_queue(v_id, v_max - r_out.worked);
            r_out.worked := r_out.worked + v_rows;
            v_queues := v_queues + least(v_rows, 1); -- counts only the queues in which something was deleted
            EXIT WHEN r_out.worked >= v_max OR v_queues = 32;
        END LOOP;
    END IF;
    IF r_reset.error IS NOT NULL AND r_out.worked = 0 THEN
        PERFORM queen._raise('QN503', r_reset.error);
    END IF;
    r_out.done := r_out.worked < v_max AND v_queues < 32 AND r_reset.error IS NULL;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_reclaim_step_v1(integer) IS
'Removes the rows of deleted queues, and finishes the seeks and deletions of groups that were left in progress. '
'Processes one batch and returns its size; repeat until done is true.';

/*
 * Advances the time from which log_compact_due_v1 reads the partitions of each compacted queue. It stops at the first
 * partition that is due, so that one which failed is listed again.
 *
 * Locks:     the positions of the queues, in queue id order.
 * Isolation: READ COMMITTED only.
 * Bounds:    two index lookups per compacted queue; the partitions up to _written_range_end of each.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 at another isolation level.
 */
CREATE OR REPLACE FUNCTION queen.log_advance_compaction_step_v1() RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET enable_hashjoin = off
SET enable_mergejoin = off
AS $$
DECLARE
    r_out queen.step_row := ROW(0, true);
    r_queue record;
    v_horizon timestamptz;
    v_before timestamptz;
    v_due timestamptz;
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    v_horizon := queen._change_horizon();
    FOR r_queue IN
        SELECT q.* FROM queen._compacted_queues() q
        WHERE (SELECT w.written FROM queen._written_since(q.id, q.scanned_to) w)
        ORDER BY q.id
    LOOP
        v_before := least(queen._written_range_end(r_queue.id, r_queue.scanned_to), v_horizon);
        SELECT p.last_write_at INTO v_due
        FROM queen.log_partitions p
        WHERE p.queue_id = r_queue.id AND p.last_write_at >= r_queue.scanned_to AND p.last_write_at < v_before
          -- -infinity leaves out the partitions that are due only by the passing of time, which log_compact_due_v1 finds by due_at.
          AND (SELECT d.due FROM queen._compaction_due(p.id, r_queue.lag, r_queue.grace, '-infinity') d)
        ORDER BY p.last_write_at
        LIMIT 1;
        IF least(v_due, v_before) > r_queue.scanned_to THEN
            PERFORM queen._store_maintenance_position('compaction', r_queue.id, r_queue.settings, least(v_due, v_before));
            r_out.worked := r_out.worked + 1;
            -- Another call is needed only if the limit on partitions has ended the range.
            r_out.done := r_out.done AND (v_due IS NOT NULL OR v_before = v_horizon);
        END IF;
    END LOOP;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_advance_compaction_step_v1() IS
'Records which partitions need no compaction, so that log_compact_due_v1 does not read them again. Returns the number '
'of queues in which it advanced; repeat until done is true.';

/*
 * Moves the arrivals that no pop has taken, and narrows the bounds within which they are searched. A queue whose arrivals must
 * stay counts as work, because nothing announces the end of the transaction that holds them.
 *
 * Locks:     arrivals, then their partitions, and an advisory lock for the bounds of searches. Never waits.
 * Isolation: READ COMMITTED only.
 * Bounds:    100 queues or 2,000 arrivals. It also passes over those that stay.
 * Raises:    QN400 at another isolation level; QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_move_arrivals_step_v1() RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    c_queue_cost CONSTANT integer := 10; -- a queue counts as at least this many arrivals, which limits a step to 100 queues
    v_visited uuid[] := '{}';
    v_queue_id uuid;
    v_from xid8 := '0';
    v_moved integer;
    v_cost integer := 0;
    r_out queen.step_row := ROW(0, true); -- worked, done; done stays true until the step has reached its bounds
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    -- A loop, so that the arrivals behind a large backlog are not read.
    WHILE r_out.done LOOP
        SELECT a.queue_id, a.xid INTO v_queue_id, v_from FROM queen._all_arrivals(v_from) a WHERE a.queue_id <> ALL (v_visited) LIMIT 1;
        EXIT WHEN NOT FOUND;
        v_visited := v_visited || v_queue_id;
        v_moved := (queen._move_arrivals(v_queue_id)).moved;
        r_out.worked := r_out.worked + greatest(v_moved, 1);
        v_cost := v_cost + CASE WHEN v_moved > 0 THEN greatest(v_moved, c_queue_cost) ELSE 0 END;
        r_out.done := v_cost < queen._max_moved();
    END LOOP;
    PERFORM queen._narrow_positions(p_force => NOT r_out.done);
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_move_arrivals_step_v1() IS
'Moves the jobs that enqueue_v2 has stored, and that no pop has taken yet, into their partitions. Repeat until done is true.';

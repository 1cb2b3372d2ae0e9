/*
 * Returns a row for each state that the view jobs must search in the next partitions of a task. The view searches all states of
 * a slice before the next, so that LIMIT need not wait for a walk through all partitions in a state that has no jobs. Each
 * slice is eight times as large as the one before, which had p_previous partitions. The timers belong to the first.
 *
 * Isolation: any; it must have the snapshot of the previous slices.
 * Bounds:    the index entries of the slice's partitions.
 * Raises:    QN403 if the role has lost its tenant mapping.
 */
CREATE OR REPLACE FUNCTION queen.log_slice_task_v1(p_queue text, p_first_partition text DEFAULT NULL, p_previous integer DEFAULT 2)
RETURNS SETOF queen._job_slice
LANGUAGE plpgsql STABLE SECURITY DEFINER ROWS 1
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_queue_id uuid := (SELECT q.id FROM queen._named_queue(queen._tenant(p_tenant_id => NULL), p_queue) q);
    v_size integer := 8 * least(greatest(p_previous, 1), 1000000);
    -- The last partition of this slice, and the first of the next. Either is NULL if the task has too few.
    v_names text[] := ARRAY(
        SELECT p.name FROM queen.log_partitions p WHERE p.queue_id = v_queue_id AND p.name >= coalesce(p_first_partition COLLATE "C", '')
        ORDER BY p.name OFFSET v_size - 1 LIMIT 2);
BEGIN
    -- The running jobs come last, because their search can read the cursors of all slices.
    RETURN QUERY
    SELECT s.state, p_first_partition, v_names[1] AS last_partition,
        CASE WHEN s.state = 'running' THEN v_names[2] END AS next_partition, -- only the last row leads to the next slice
        v_size
    FROM unnest('{scheduled,pending,postponed,retrying,dead_letter,canceled,completed,running}'::text[]) s (state)
    WHERE s.state <> 'scheduled' OR p_first_partition IS NULL;
END $$;
COMMENT ON FUNCTION queen.log_slice_task_v1(text, text, integer) IS 'Divides the partitions of a task for the view jobs.';

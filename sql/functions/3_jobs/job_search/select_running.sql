/*
 * _select_in_queue for a list of the running jobs of a queue with ranges. Few of its partitions have a lease, and
 * filtering the cursors for them takes a hundredth of the time of a walk through all partitions.
 *
 * Bounds:    the cursors and open messages in the queue's ranges, and then r_filter.max_jobs jobs and r_filter.budget.
 */
CREATE OR REPLACE FUNCTION queen._select_running(r_filter queen._job_filter, r_from queen._job_run) RETURNS SETOF queen._job_run
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_name text;
    r_run queen._job_run;
BEGIN
    -- A loop, because each partition gets the budget that the previous ones have left.
    FOR v_name IN
        SELECT p.name FROM queen._running_partitions(r_from.queue_id, r_from.consumer_group, r_filter.as_of) c
        CROSS JOIN LATERAL (SELECT x.queue_id, x.name FROM queen.log_partitions x WHERE x.id = c.id OFFSET 0) p
        WHERE p.queue_id = r_from.queue_id AND p.name >= r_from.name COLLATE "C"
          AND (p.name > r_filter.last_partition COLLATE "C") IS NOT TRUE
        ORDER BY p.name
    LOOP
        r_filter.partition := v_name;
        FOR r_run IN SELECT * FROM queen._select_in_queue(r_filter, '{running}', r_from) LOOP
            r_filter.max_jobs := r_filter.max_jobs - coalesce(r_run.jobs, 0);
            r_filter.budget := r_run.budget;
            CONTINUE WHEN r_run.name IS NULL; -- a position that only reports the budget
            RETURN NEXT r_run;
            IF r_run.state IS NULL THEN -- a position: a limit has been reached
                RETURN;
            END IF;
        END LOOP;
    END LOOP;
    r_run := queen._job_position(r_from.phase, r_from.queue, r_from.consumer_group);
    r_run.name := NULL; -- the queue has ended
    r_run.budget := r_filter.budget;
    RETURN NEXT r_run;
END $$;

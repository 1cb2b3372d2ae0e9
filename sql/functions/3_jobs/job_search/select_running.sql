/*
 * _select_in_queue for a list of the running jobs of a queue with ranges. Few of its partitions have a lease, and
 * filtering the cursors for them takes a hundredth of the time of a walk through all partitions.
 *
 * Bounds:    the cursors and open messages in the queue's ranges, and then f.max_jobs jobs and f.budget.
 */
CREATE OR REPLACE FUNCTION queen._select_running(f queen._job_filter, r_from queen._job_run) RETURNS SETOF queen._job_run
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_name text;
    r queen._job_run;
BEGIN
    -- A loop, because each partition gets the budget that the previous ones have left.
    FOR v_name IN
        SELECT p.name FROM queen._running_partitions(r_from.queue_id, r_from.consumer_group, f.as_of) c
        CROSS JOIN LATERAL (SELECT x.queue_id, x.name FROM queen.log_partitions x WHERE x.id = c.id OFFSET 0) p
        WHERE p.queue_id = r_from.queue_id AND p.name >= r_from.name COLLATE "C" AND (p.name > f.last_partition COLLATE "C") IS NOT TRUE
        ORDER BY p.name
    LOOP
        f.partition := v_name;
        FOR r IN SELECT * FROM queen._select_in_queue(f, '{running}', r_from) LOOP
            f.max_jobs := f.max_jobs - coalesce(r.jobs, 0);
            f.budget := r.budget;
            CONTINUE WHEN r.name IS NULL;
            RETURN NEXT r;
            IF r.state IS NULL THEN
                RETURN;
            END IF;
        END LOOP;
    END LOOP;
    r := queen._job_position(r_from.phase, r_from.queue, r_from.consumer_group);
    r.name := NULL;
    r.budget := f.budget;
    RETURN NEXT r;
END $$;

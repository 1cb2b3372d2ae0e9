/*
 * Cancels those dead letters of runs that a hook can undo, up to the first partition that it would have to wait for. The others
 * are kept, and so are their children.
 *
 * Locks:     _cancellation_lock in shared mode; as _lock_destinations; then as _cancel_dead_letter, but it waits only 50 ms,
 *            because unique keys precede partitions in the lock order.
 * Raises:    QN503 while pushes are paused; 55P03.
 */
CREATE OR REPLACE FUNCTION queen._cancel_letter_runs(r_filter queen._job_filter, p_runs queen._job_run[]) RETURNS queen._job_changes
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_changes queen._job_changes;
    r_letter record;
    v_timeout text;
BEGIN
    PERFORM pg_advisory_xact_lock_shared(queen._cancellation_lock(p_runs[1].queue_id));
    SELECT cardinality(queen._lock_destinations(p_runs)), 0, 0 INTO r_changes.runs, r_changes.changed, r_changes.kept;
    v_timeout := queen._limit_lock_wait('50ms');
    -- A loop, so that a dead letter that cannot be stored again does not hold up the others.
    FOR r_letter IN SELECT * FROM queen._letters_to_cancel(r_filter, p_runs[:r_changes.runs]) LOOP
        IF NOT r_letter.is_cancelable THEN
            r_changes.kept := r_changes.kept + 1;
            r_changes.reason := coalesce(r_changes.reason, 'its task has no on_cancel; to give it up, delete it');
            CONTINUE;
        END IF;
        BEGIN
            r_changes.changed := r_changes.changed + queen._cancel_dead_letter(r_letter.id)::integer;
        EXCEPTION WHEN SQLSTATE 'QN409' THEN
            r_changes.kept := r_changes.kept + 1;
            r_changes.reason := coalesce(r_changes.reason, sqlerrm);
        END;
    END LOOP;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    r_changes.canceling := r_changes.changed;
    RETURN r_changes;
END $$;

-- Returns the dead letters of runs with the position of their run, and whether a cancellation ends them.
CREATE OR REPLACE FUNCTION queen._letters_to_cancel(r_filter queen._job_filter, p_runs queen._job_run[])
RETURNS TABLE (id uuid, run bigint, at bigint, is_cancelable boolean)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY
    SELECT letter.id, job_run.ordinality, verdict.at, verdict.is_cancelable
    FROM unnest(p_runs) WITH ORDINALITY job_run
    CROSS JOIN LATERAL queen._letters_of_run(r_filter, p_runs[job_run.ordinality]) letter
    CROSS JOIN LATERAL (
        SELECT x."offset", queen._cancels_dead_letter(x) IS TRUE FROM queen.log_dlq x
        WHERE x.id = letter.id OFFSET 0) verdict (at, is_cancelable)
    WHERE job_run.state = 'dead_letter';
END $$;

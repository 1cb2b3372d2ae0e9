/*
 * Cancels those dead letters of runs that a hook can undo, up to the first partition that it would have to wait for. The others
 * are kept, and so are their children.
 *
 * Locks:     _cancellation_lock in shared mode; as _lock_destinations; then as _cancel_dead_letter, but it waits only 50 ms,
 *            because unique keys precede partitions in the lock order.
 * Raises:    QN503 while pushes are paused; 55P03.
 */
CREATE OR REPLACE FUNCTION queen._cancel_letter_runs(f queen._job_filter, p_runs queen._job_run[]) RETURNS queen._job_changes
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r queen._job_changes;
    r_letter record;
    v_timeout text;
BEGIN
    PERFORM pg_advisory_xact_lock_shared(queen._cancellation_lock(p_runs[1].queue_id));
    SELECT cardinality(queen._lock_destinations(p_runs)), 0, 0 INTO r.runs, r.changed, r.kept;
    v_timeout := queen._limit_lock_wait('50ms');
    -- A loop, so that a dead letter that cannot be stored again does not hold up the others.
    FOR r_letter IN SELECT * FROM queen._letters_to_cancel(f, p_runs[:r.runs]) LOOP
        IF NOT r_letter.is_cancelable THEN
            r.kept := r.kept + 1;
            r.reason := coalesce(r.reason, 'its task has no on_cancel; to give it up, delete it');
            CONTINUE;
        END IF;
        BEGIN
            r.changed := r.changed + queen._cancel_dead_letter(r_letter.id)::integer;
        EXCEPTION WHEN SQLSTATE 'QN409' THEN
            r.kept := r.kept + 1;
            r.reason := coalesce(r.reason, sqlerrm);
        END;
    END LOOP;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    r.canceling := r.changed;
    RETURN r;
END $$;

-- Returns the dead letters of runs with the position of their run, and whether a cancellation ends them.
CREATE OR REPLACE FUNCTION queen._letters_to_cancel(f queen._job_filter, p_runs queen._job_run[])
RETURNS TABLE (id uuid, run bigint, at bigint, is_cancelable boolean)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY
    SELECT l.id, u.ordinality, d.at, d.is_cancelable
    FROM unnest(p_runs) WITH ORDINALITY u
    CROSS JOIN LATERAL queen._letters_of_run(f, p_runs[u.ordinality]) l
    CROSS JOIN LATERAL (
        SELECT x."offset", queen._cancels_dead_letter(x) IS TRUE FROM queen.log_dlq x WHERE x.id = l.id OFFSET 0) d (at, is_cancelable)
    WHERE u.state = 'dead_letter';
END $$;

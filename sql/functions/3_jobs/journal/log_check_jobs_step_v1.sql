/*
 * Runs the checks that are due, in one session at a time. It ignores the switch for timers.
 *
 * Locks:     tries an advisory lock, then as _run_checks. Each wait is limited to 50 ms.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows each of children, jobs and cancellations, for less than a second. It looks at 10,000 requests for each of the
 *            last two.
 * Raises:    QN400 for an invalid limit; QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_check_jobs_step_v1(p_max_rows integer DEFAULT 200) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text;
    r_step queen.step_row := ROW(0, true); -- worked, done
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    IF (p_max_rows > 0) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be positive', 'p_max_rows');
    END IF;
    IF (CASE WHEN queen._next_check_at() <= clock_timestamp() THEN pg_try_advisory_xact_lock(queen._lock_id('job_checks')) END) THEN
        v_timeout := queen._limit_lock_wait('50ms');
        BEGIN
            r_step.worked := queen._run_checks(p_max_rows, p_separately => false);
        EXCEPTION WHEN OTHERS THEN
            -- A check has failed, so run each in its own subtransaction.
            -- Fewer, because more than 64 subtransactions slow down every other session.
            r_step.worked := queen._run_checks(least(p_max_rows, 25), p_separately => true);
        END;
        v_timeout := set_config('lock_timeout', v_timeout, true);
        r_step.done := r_step.worked = 0 OR (queen._next_check_at() <= clock_timestamp()) IS NOT TRUE;
    END IF;
    RETURN NEXT r_step;
END $$;
COMMENT ON FUNCTION queen.log_check_jobs_step_v1(integer) IS
'Wakes the jobs whose signal has arrived or whose children have ended, copies the results of children, cancels or redrives them with '
'their parent, and ends canceled jobs after their hooks.';

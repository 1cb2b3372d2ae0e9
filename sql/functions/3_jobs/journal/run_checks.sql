-- The parts of log_check_jobs_step_v1. README.md describes the kinds of checks, and what their name and item mean.

-- Returns when the first check is due, or NULL. The checks of jobs (item 0) and of children have separate indexes.
CREATE OR REPLACE FUNCTION queen._next_check_at() RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN least(
        (SELECT k.due_at FROM queen.job_checks k WHERE k.item = 0 ORDER BY k.due_at LIMIT 1),
        (SELECT k.due_at FROM queen.job_checks k WHERE k.item > 0 ORDER BY k.due_at LIMIT 1));
END $$;

-- Returns the oldest due requests for jobs, as opposed to their children. The function is inlined.
CREATE OR REPLACE FUNCTION queen._due_job_checks(p_now timestamptz) RETURNS SETOF queen.job_checks
LANGUAGE sql STABLE AS $$
    SELECT * FROM queen.job_checks k WHERE k.item = 0 AND k.due_at <= p_now ORDER BY k.due_at LIMIT 10000
$$;

/*
 * Runs due checks, and returns their number. Children, jobs and cancellations each have their own share of rows and 250 ms,
 * so that a signal need not wait for the children of another job, nor for a bulk cancellation. Jobs and cancellations come
 * last, because they lock cursors.
 *
 * With p_separately, each check has a subtransaction, so one that fails is delayed, and the others continue.
 */
CREATE OR REPLACE FUNCTION queen._run_checks(p_max_rows integer, p_separately boolean) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_children_until timestamptz := v_now + interval '250 ms';
    v_jobs_until timestamptz := v_now + interval '500 ms';
    v_cancels_until timestamptz; -- set at the first cancellation, after which only cancellations follow
    r_check queen.job_checks;
    v_parents queen._journal_key[]; -- of the checked children
    v_count integer := 0;
BEGIN
    -- A loop, so that it can stop at the time limit. The branches are the children, the jobs and the cancellations.
    FOR r_check IN
        (SELECT DISTINCT ON (d.partition_id, d."offset", d.name, d.item) d.*
         FROM (SELECT * FROM queen.job_checks x WHERE x.item > 0 AND x.due_at <= v_now ORDER BY x.due_at LIMIT p_max_rows) d)
        UNION ALL
        (SELECT DISTINCT ON (d.partition_id, d."offset", d.name) d.*
         FROM (SELECT * FROM queen._due_job_checks(v_now) x WHERE x.name <> 'on_cancel' LIMIT p_max_rows) d)
        UNION ALL
        (SELECT DISTINCT ON (d.partition_id, d."offset") d.*
         FROM (SELECT * FROM queen._due_job_checks(v_now) x WHERE x.name = 'on_cancel' LIMIT p_max_rows) d)
    LOOP
        IF r_check.item = 0 AND r_check.name = 'on_cancel' THEN
            v_cancels_until := coalesce(v_cancels_until, clock_timestamp() + interval '250 ms');
        END IF;
        -- Skip the rest of a share whose time is up, but always run one check.
        CONTINUE WHEN v_count > 0
            AND clock_timestamp() > coalesce(v_cancels_until, CASE WHEN r_check.item = 0 THEN v_jobs_until ELSE v_children_until END);
        v_count := v_count + 1;
        IF r_check.item > 0 THEN
            v_parents := array_append(v_parents, ROW(r_check.partition_id, r_check."offset")::queen._journal_key);
        END IF;
        IF NOT p_separately THEN
            PERFORM queen._run_check(r_check);
            CONTINUE;
        END IF;
        BEGIN
            PERFORM queen._run_check(r_check);
        EXCEPTION WHEN OTHERS THEN
            IF sqlstate <> '55P03' THEN -- a lock timeout is expected
                RAISE WARNING 'the check of the job at offset % of partition % failed, and will be repeated: %',
                    r_check."offset", r_check.partition_id, sqlerrm;
            END IF;
            -- Delay its requests by their age, within 200 ms and a minute.
            UPDATE queen.job_checks d SET due_at = clock_timestamp() + least(greatest(v_now - d.since, '200 ms'), '1 minute')
            WHERE d.ctid = ANY (ARRAY(
                SELECT x.ctid FROM queen.job_checks x
                WHERE x.partition_id = r_check.partition_id AND x."offset" = r_check."offset"
                  AND x.name = r_check.name AND x.item = r_check.item
                  AND (x.due_at <= v_now) IS TRUE
                FOR UPDATE SKIP LOCKED));
        END;
    END LOOP;
    -- Request the checks of the parents. A later transaction runs them, when their workers can see the copied results.
    INSERT INTO queen.job_checks (partition_id, "offset") SELECT DISTINCT p.partition_id, p."offset" FROM unnest(v_parents) p;
    INSERT INTO queen.job_checks (partition_id, "offset", name)
    SELECT p.partition_id, p."offset", 'rewind' FROM (SELECT DISTINCT * FROM unnest(v_parents)) p
    WHERE (SELECT true FROM queen._forgotten_spawns(p.partition_id, p."offset") LIMIT 1);
    RETURN v_count;
END $$;

-- Runs the check of one job or child. It replaces all requests for that check with the next one, if that is needed.
CREATE OR REPLACE FUNCTION queen._run_check(r_check queen.job_checks) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timers text[]; -- the timers of a child's duplicates; see shared_children.sql
BEGIN
    -- Delete the requests, and merge them into r_check. A change that the check then cannot see leaves a new one.
    WITH taken AS (
        DELETE FROM queen.job_checks d WHERE d.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.job_checks x
            WHERE x.partition_id = r_check.partition_id AND x."offset" = r_check."offset"
              AND x.name = r_check.name AND (x.item BETWEEN r_check.item AND r_check.item)
            FOR UPDATE SKIP LOCKED))
        RETURNING d.since, d.cancels, d.redrives, d.timer_reference
    )
    SELECT coalesce(max(t.since), r_check.since), coalesce(bool_or(t.cancels), false), bool_or(t.redrives),
        array_agg(t.timer_reference) FILTER (WHERE r_check.item > 0 AND t.timer_reference IS NOT NULL)
    INTO r_check.since, r_check.cancels, r_check.redrives, v_timers FROM taken t;
    IF v_timers IS NOT NULL THEN
        PERFORM queen._share_child(r_check, t.reference) FROM unnest(v_timers) t (reference);
        r_check.timer_reference := NULL;
    END IF;

    -- A check that is to be repeated waits for as long as it has existed, so its delay doubles. It can choose another time.
    r_check.redriven := false;
    r_check.due_at := clock_timestamp() + least(greatest(clock_timestamp() - r_check.since, '20 ms'), '1 hour');
    r_check := CASE
        WHEN r_check.item > 0 THEN queen._follow_child(r_check)
        WHEN r_check.name = 'on_cancel' THEN queen._check_cancellation(r_check)
        WHEN r_check.name = 'rewind' THEN queen._check_rewind(r_check)
        WHEN r_check.name = 'locked_cursor' THEN queen._check_locked_cursor(r_check)
        WHEN r_check.timer_reference IS NOT NULL THEN queen._check_early_signals(r_check)
        ELSE queen._check_job(r_check) END;
    IF r_check.due_at IS NOT NULL THEN
        INSERT INTO queen.job_checks SELECT r_check.*;
    END IF;
END $$;

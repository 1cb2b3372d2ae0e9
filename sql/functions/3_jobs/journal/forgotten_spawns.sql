/*
 * A rewind replaces the entry of each spawn that it forgets with one of the kind rewind, and leaves the spawn's other rows. Checks with
 * the name rewind then cancel its children, wait until they have ended, and delete those rows.
 *
 * The entry is a wait that is over when the rows are gone. Until then, each run of the job is postponed before its first call, so the
 * new children cannot overtake the old ones. The entry's position 0 keeps it out of all lists.
 */

-- Forgets a spawn, whose entry the caller has deleted.
CREATE OR REPLACE FUNCTION queen._forget_spawn(r_spawn_entry queen.job_journal) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.job_journal (partition_id, "offset", created_at, number, position, total_bytes, encrypted, reopened, kind, name, state)
    VALUES (r_spawn_entry.partition_id, r_spawn_entry."offset", clock_timestamp(),
        0, 0, 0, false, false, -- number, position, total_bytes, encrypted, reopened
        'rewind', r_spawn_entry.name, 'waiting');
    INSERT INTO queen.job_checks (partition_id, "offset", name) VALUES (r_spawn_entry.partition_id, r_spawn_entry."offset", 'rewind');
END $$;

-- Reports whether a rewind has forgotten the spawn with this name, and the job has not started it afresh.
CREATE OR REPLACE FUNCTION queen._is_forgotten(p_partition_id uuid, p_offset bigint, p_name text) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT EXISTS (SELECT FROM queen._entry(p_partition_id, p_offset, 'rewind', p_name, 0))
$$;

-- Returns the forgotten spawns of a journal whose rows still exist. The function is inlined.
CREATE OR REPLACE FUNCTION queen._forgotten_spawns(p_partition_id uuid, p_offset bigint) RETURNS SETOF queen.job_spawns
LANGUAGE sql STABLE AS $$
    SELECT s.* FROM queen.job_journal e CROSS JOIN LATERAL (
        SELECT * FROM queen.job_spawns x WHERE x.partition_id = e.partition_id AND x."offset" = e."offset" AND x.name = e.name OFFSET 0) s
    WHERE e.partition_id = p_partition_id AND e."offset" = p_offset AND e.state = 'waiting' AND (e.kind = 'rewind') IS TRUE
$$;

/*
 * Does the next piece of work for the forgotten spawns of a job. For the first spawn that has any, it cancels some children,
 * or deletes some rows if all children have ended. Returns the next request, or NULL fields if no forgotten spawn is left.
 *
 * Locks:     each forgotten spawn, because a worker that has lost its lease may be adding a chunk; then as _cancel_children or
 *            _delete_spawn_step.
 * Bounds:    as one of those, and the failed children of each spawn that has no unfinished ones.
 */
CREATE OR REPLACE FUNCTION queen._check_rewind(r_check queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_spawn text;
    v_awaits_children boolean := false;
BEGIN
    FOR v_spawn IN SELECT s.name FROM queen._forgotten_spawns(r_check.partition_id, r_check."offset") s LOOP
        PERFORM FROM queen.job_spawns s
        WHERE s.partition_id = r_check.partition_id AND s."offset" = r_check."offset" AND s.name = v_spawn COLLATE "C" FOR UPDATE;
        IF queen._cancel_children(r_check.partition_id, r_check."offset", v_spawn) THEN
            NULL; -- more may be left to cancel
        ELSIF NOT queen._has_spawn_ended(r_check.partition_id, r_check."offset", v_spawn) THEN
            v_awaits_children := true;
            CONTINUE;
        ELSIF queen._delete_spawn_step(r_check.partition_id, r_check."offset", v_spawn) THEN
            -- The spawn is gone, so the check of the job can wake it.
            INSERT INTO queen.job_checks (partition_id, "offset") VALUES (r_check.partition_id, r_check."offset");
        END IF;
        r_check.due_at := clock_timestamp(); -- this call has done some work, so the next follows at once
        RETURN r_check;
    END LOOP;
    RETURN CASE WHEN v_awaits_children THEN r_check END;
END $$;

-- Reports whether all children of a spawn have ended. A cancellation or redrive that has not been checked can undo that.
CREATE OR REPLACE FUNCTION queen._has_spawn_ended(p_partition_id uuid, p_offset bigint, p_name text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT c.unfinished = 0 FROM queen._child_counts(p_partition_id, p_offset, p_name) c) AND NOT EXISTS (
        SELECT FROM queen.job_checks x
        WHERE x.partition_id = p_partition_id AND x."offset" = p_offset AND x.name = p_name COLLATE "C"
          AND (x.item > 0 AND (x.cancels OR x.redriven)) IS TRUE);
END $$;

/*
 * Deletes rows of a spawn, and reports whether none is left. It marks the dead letters of its children as caught, so that
 * a bulk redrive still leaves them out (caught_children.sql).
 *
 * Locks:     those rows; the dead letters SKIP LOCKED.
 * Bounds:    1,000 children.
 */
CREATE OR REPLACE FUNCTION queen._delete_spawn_step(p_partition_id uuid, p_offset bigint, p_name text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_items integer[];
BEGIN
    WITH children AS (
        DELETE FROM queen.job_children c WHERE c.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.job_children x
            WHERE x.partition_id = p_partition_id AND x."offset" = p_offset AND x.name = p_name COLLATE "C"
            ORDER BY x.item LIMIT 1000))
        RETURNING c.item, c.key
    ), keys AS (
        DELETE FROM queen.job_child_keys x WHERE x.key = ANY (ARRAY(SELECT c.key FROM children c))
    )
    SELECT coalesce(array_agg(c.item), '{}') INTO v_items FROM children c;
    WITH watches AS (
        DELETE FROM queen.job_checks d
        WHERE d.partition_id = p_partition_id AND d."offset" = p_offset
          AND d.name = p_name COLLATE "C" AND d.item = ANY (v_items)
        RETURNING d.watched_id, d.watched_offset
    )
    UPDATE queen.log_dlq d SET caught = true
    WHERE d.ctid = ANY (ARRAY(
        SELECT l.ctid FROM watches w CROSS JOIN LATERAL (
            SELECT x.ctid FROM queen.log_dlq x WHERE x.partition_id = w.watched_id AND x."offset" = w.watched_offset AND x.caught IS NULL
            FOR NO KEY UPDATE SKIP LOCKED) l
        WHERE w.watched_offset >= 0)); -- a message, not the dead letter of a timer
    IF cardinality(v_items) = 1000 THEN
        RETURN false;
    END IF;
    DELETE FROM queen.job_child_counts c
    WHERE c.partition_id = p_partition_id AND c."offset" = p_offset AND c.name = p_name COLLATE "C";
    DELETE FROM queen.job_spawns s
    WHERE s.partition_id = p_partition_id AND s."offset" = p_offset AND s.name = p_name COLLATE "C";
    RETURN true;
END $$;

/*
 * Ends a leased job's waits for forgotten spawns that are gone, and returns the milliseconds for which the others postpone it, or 0.
 * A check wakes it earlier.
 *
 * Locks:     the entries of those waits.
 */
CREATE OR REPLACE FUNCTION queen._await_forgotten(r_job queen._held_job) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM queen.job_journal e
    WHERE e.partition_id = r_job.journal_id AND e."offset" = r_job.journal_offset AND e.state = 'waiting'
      AND (CASE WHEN e.kind = 'rewind' THEN (queen._current_wait(e)).state = 'completed' END) IS TRUE;
    RETURN CASE WHEN EXISTS (
        SELECT FROM queen.job_journal e
        WHERE e.partition_id = r_job.journal_id AND e."offset" = r_job.journal_offset
          AND e.state = 'waiting' AND (e.kind = 'rewind') IS TRUE)
        THEN 3600000 ELSE 0 END; -- an hour
END $$;

/*
 * Frees the name of a forgotten spawn at once, for a worker that has ignored the postponement, as those of release 9 do. The
 * children are canceled, but may not have ended.
 *
 * Locks:     the advisory lock of the checks, then as _cancel_children, _run_check and _delete_spawn_step.
 * Bounds:    the children.
 */
CREATE OR REPLACE FUNCTION queen._free_spawn_name(r_job queen._held_job, p_name text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(queen._lock_id('job_checks'));
    DELETE FROM queen.job_journal e
    WHERE e.partition_id = r_job.journal_id AND e."offset" = r_job.journal_offset
      AND e.kind = 'rewind' AND e.name = p_name COLLATE "C";
    IF NOT FOUND THEN
        RETURN;
    END IF;
    LOOP
        EXIT WHEN NOT queen._cancel_children(r_job.journal_id, r_job.journal_offset, p_name);
    END LOOP;
    -- Run the checks that those cancellations have requested, before the children's rows are deleted.
    PERFORM queen._run_check(x) FROM queen.job_checks x
    WHERE x.partition_id = r_job.journal_id AND x."offset" = r_job.journal_offset
      AND x.name = p_name COLLATE "C" AND (x.item > 0 AND x.cancels) IS TRUE;
    LOOP
        EXIT WHEN queen._delete_spawn_step(r_job.journal_id, r_job.journal_offset, p_name);
    END LOOP;
END $$;

-- What a dry run knows about the effects of an action on the runs that it has found.

/*
 * Counts the jobs of runs that an action would leave as they are, the caught children among those, and the children that it
 * would cancel besides. It cannot foresee duplicates, or a redrive that fails.
 *
 * Bounds:    the jobs, and as _count_left and _count_following.
 */
CREATE OR REPLACE FUNCTION queen._preview_runs(p_action text, r_filter queen._job_filter, p_runs queen._job_run[],
    OUT unaffected bigint, OUT caught bigint, OUT children bigint)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_ids uuid[];
    r_counts record;
    r_left record;
BEGIN
    SELECT 0, 0, 0 INTO unaffected, caught, children;
    IF p_action = 'retry' THEN -- it changes only the jobs that are in a back-off
        unaffected := (SELECT coalesce(sum(u.jobs - queen._count_backing_off(u, r_filter.as_of)), 0) FROM unnest(p_runs) u);
    ELSIF p_action = 'redrive' THEN
        -- A dead letter can be left only in a rewind, or if it is a child or may have a journal.
        v_ids := ARRAY(
            SELECT d.id FROM unnest(p_runs) u CROSS JOIN LATERAL queen._letters_of_run(r_filter, u) d
            WHERE r_filter.from_step IS NOT NULL OR strpos(d.headers, 'regent-parent') > 0
               OR (SELECT q.has_journals FROM queen.queues q WHERE q.id = u.queue_id));
        -- unrewound counts those that lack the step, or would only fail again; see dlq/needs_rewind.sql.
        r_counts := queen._count_left(v_ids, r_filter.from_step);
        caught := CASE WHEN r_filter.includes_caught THEN 0 ELSE r_counts.caught END;
        unaffected := r_counts.unrewound + caught;
        IF r_filter.from_step IS NOT NULL THEN
            children := queen._count_following(r_filter.tenant_id, queen._rewound_spawns(r_filter, v_ids));
        END IF;
    ELSIF p_action = 'rerun' THEN -- under one run for each key, only a key's newest job runs again
        unaffected := (
            -- All jobs of the run, less one if it includes the head.
            SELECT coalesce(sum(u.jobs - (SELECT h.head_offset <@ u.offsets FROM queen.partition_head h
                WHERE h.id = u.partition_id)::integer), 0)
            FROM unnest(p_runs) u WHERE queen._job_key(u.name) IS NOT NULL AND queen._conflates(u.queue_id, u.consumer_group));
    ELSE -- cancel
        -- Take out the dead letters that cannot be canceled, so that their children do not count. A loop, because it changes an array.
        FOR r_left IN
            SELECT l.run, count(*) AS jobs, range_agg(queen._just(l.at)) AS offsets
            FROM queen._letters_to_cancel(r_filter, p_runs) l WHERE NOT l.is_cancelable GROUP BY l.run
        LOOP
            unaffected := unaffected + r_left.jobs;
            p_runs[r_left.run].offsets := (p_runs[r_left.run]).offsets - r_left.offsets;
        END LOOP;
        children := queen._count_following(r_filter.tenant_id, queen._spawns_of_runs(p_runs), p_runs);
    END IF;
END $$;

-- Returns the spawns that a redrive of dead letters with r_filter.from_step would forget.
CREATE OR REPLACE FUNCTION queen._rewound_spawns(r_filter queen._job_filter, p_ids uuid[]) RETURNS queen.job_spawns[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(
        SELECT stored.spawn FROM unnest(p_ids) letter (id)
        CROSS JOIN LATERAL (
            SELECT unnest(queen._entries_to_rewind(x, r_filter.from_step)) AS entry FROM queen.log_dlq x
            WHERE x.id = letter.id AND (r_filter.includes_caught OR queen._caught_error(x) IS NULL)) forgotten
        CROSS JOIN LATERAL (
            SELECT x FROM queen.job_spawns x
            WHERE x.partition_id = (forgotten.entry).partition_id AND x."offset" = (forgotten.entry)."offset"
              AND x.name = (forgotten.entry).name OFFSET 0) stored (spawn)
        WHERE (forgotten.entry).kind = 'spawn');
END $$;

-- Counts the jobs of a run whose back-off _retry_runs would end.
CREATE OR REPLACE FUNCTION queen._count_backing_off(r_run queen._job_run, p_now timestamptz) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF (SELECT q.has_journals FROM queen.queues q WHERE q.id = r_run.queue_id) THEN
        r_run.offsets := r_run.offsets - queen._suspended_offsets(r_run, p_now); -- a retry ends no sleep or wait of a journal
    END IF;
    -- A back-off is in an open message without a lease, or in the cursor for the jobs above it.
    RETURN (
        SELECT count(*) FROM queen.log_open_messages m
        WHERE m.partition_id = r_run.partition_id AND m.consumer_group = r_run.consumer_group AND m."offset" >= lower(r_run.offsets)
          AND m."offset" < upper(r_run.offsets) AND m."offset" <@ r_run.offsets AND m.lease_id IS NULL AND m.due_at > p_now
    ) + coalesce((
        SELECT queen._count_offsets(r_run.offsets * queen._offsets(c.committed + 1, upper(r_run.offsets))) FROM queen.log_consumers c
        WHERE c.partition_id = r_run.partition_id AND c.consumer_group = r_run.consumer_group AND c.retry_at > p_now), 0);
END $$;

/*
 * Returns the spawns of the jobs of runs. Only a cancellation in the group of their task reaches the children.
 *
 * Bounds:    one lookup for each run; in a queue with journals, its spawns and redrives.
 */
CREATE OR REPLACE FUNCTION queen._spawns_of_runs(p_runs queen._job_run[]) RETURNS queen.job_spawns[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_queue_ids uuid[] := ARRAY(
        SELECT u.queue_id FROM (SELECT DISTINCT x.queue_id FROM unnest(p_runs) x) u
        WHERE (SELECT q.has_journals FROM queen.queues q WHERE q.id = u.queue_id));
BEGIN
    RETURN ARRAY(
        SELECT s.spawn FROM unnest(p_runs) u CROSS JOIN LATERAL (
            SELECT x FROM queen.job_spawns x
            WHERE x.partition_id = u.partition_id AND x."offset" >= lower(u.offsets) AND x."offset" < upper(u.offsets)
              AND x."offset" <@ u.offsets
            UNION ALL
            -- A redriven job has its spawns under its first message.
            SELECT x.spawn FROM queen.log_redrives d, queen._journal_of(d.partition_id, d."offset") k, LATERAL (
                SELECT y FROM queen.job_spawns y WHERE y.partition_id = k.partition_id AND y."offset" = k."offset" OFFSET 0) x (spawn)
            WHERE d.partition_id = u.partition_id AND d."offset" >= lower(u.offsets) AND d."offset" < upper(u.offsets)
              AND d."offset" <@ u.offsets
        ) s (spawn)
        WHERE u.queue_id = ANY (v_queue_ids) AND (u.consumer_group <> queen._task_group(u.queue_id)) IS NOT TRUE);
END $$;

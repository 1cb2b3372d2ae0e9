-- The job of a hook has the payload of the job that it undoes, and a child often has a part of its parent's, so a filter across
-- tasks finds them too. Unless a filter names their task, a cancellation therefore leaves out hooks and their descendants, and a
-- rerun hooks and all children. _skips_hook passes over the queues of hooks; this file finds the children.

-- Returns a sentence that tells what an action leaves out, or NULL if the tenant has no such tasks. It scans the tenant's queues.
CREATE OR REPLACE FUNCTION queen._spared_note(p_action text, r_filter queen._job_filter) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF NOT r_filter.spares_hooks OR r_filter.django_task IS NOT NULL OR NOT EXISTS (
        SELECT FROM queen.queues q
        WHERE q.tenant_id = r_filter.tenant_id AND q.deleted_at IS NULL
          AND ((q.records_completions AND queen._is_hook(q.name)) -- the task of a hook
              OR (p_action = 'rerun' AND q.has_journals))) THEN -- a task that can have children
        RETURN NULL;
    END IF;
    RETURN format('This leaves out the jobs of the hooks on_cancel and on_failure, and %s. To include them, name their task.',
        CASE p_action WHEN 'rerun' THEN 'all child jobs' ELSE 'their descendants' END);
END $$;

/*
 * Returns runs without the children that an action leaves out, and without the runs that had no other jobs. A position stays.
 *
 * Bounds:    the headers of the jobs, and as _descends_from_hook for each of their parents.
 */
CREATE OR REPLACE FUNCTION queen._without_spared_children(p_action text, r_filter queen._job_filter, p_runs queen._job_run[])
RETURNS queen._job_run[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_spared record;
BEGIN
    -- Nothing is left out if the filter names a task. A cancellation also needs a hook that has used a journal, as a parent must.
    IF NOT r_filter.spares_hooks OR r_filter.django_task IS NOT NULL OR (p_action = 'cancel' AND NOT EXISTS (
        SELECT FROM queen.queues q
        WHERE q.tenant_id = r_filter.tenant_id AND q.deleted_at IS NULL AND q.has_journals AND queen._is_hook(q.name))) THEN
        RETURN p_runs;
    END IF;
    -- A loop, because it changes elements of an array.
    FOR r_spared IN
        -- Group the children by parent, so that the ancestors of each parent are looked up once. runs and offsets are parallel.
        WITH parents AS MATERIALIZED (
            SELECT c.parent, array_agg(u.ordinality) AS runs, array_agg(c.at) AS offsets
            FROM unnest(p_runs) WITH ORDINALITY u
            CROSS JOIN LATERAL queen._children_in_run(r_filter.tenant_id, p_runs[u.ordinality]) c
            WHERE u.state IS NOT NULL GROUP BY c.parent
        )
        SELECT s.run, range_agg(queen._just(s.at)) AS offsets, count(*) AS jobs
        FROM parents p CROSS JOIN LATERAL unnest(p.runs, p.offsets) s (run, at)
        WHERE p_action = 'rerun' OR queen._descends_from_hook(r_filter.tenant_id, p.parent)
        GROUP BY s.run
    LOOP
        p_runs[r_spared.run].offsets := (p_runs[r_spared.run]).offsets - r_spared.offsets;
        p_runs[r_spared.run].jobs := (p_runs[r_spared.run]).jobs - r_spared.jobs;
    END LOOP;
    RETURN ARRAY(SELECT u FROM unnest(p_runs) u WHERE u.jobs > 0 OR u.state IS NULL);
END $$;

-- Returns the children among the jobs of a run, with the references of their parents. A timer has the offset 0.
CREATE OR REPLACE FUNCTION queen._children_in_run(p_tenant_id uuid, r_run queen._job_run) RETURNS TABLE (at bigint, parent text)
LANGUAGE plpgsql STABLE ROWS 10 AS $$
BEGIN
    RETURN QUERY
    SELECT DISTINCT j.at, p.reference
    FROM (
        -- The headers are in a timer (phase 1), in dead letters, or in segments.
        SELECT 0::bigint, t.headers FROM queen.log_timers t
        WHERE r_run.phase = 1 AND t.tenant_id = p_tenant_id AND t.queue = r_run.queue AND t.timer_key = r_run.name
        UNION ALL
        SELECT d."offset", d.headers FROM queen.log_dlq d
        WHERE r_run.state = 'dead_letter' AND d.partition_id = r_run.partition_id AND d."offset" >= lower(r_run.offsets)
          AND d."offset" < upper(r_run.offsets) AND d."offset" <@ r_run.offsets AND d.consumer_group = r_run.consumer_group
        UNION ALL
        SELECT coalesce(m.kept, m.counted), m.headers
        FROM (
            -- The functions advance together. A compacted segment lists its offsets (kept), and any other has consecutive ones.
            SELECT unnest(s.offsets) AS kept, generate_series(s.base_offset, s.base_offset + s.frames - 1) AS counted,
                unnest(s.headers) AS headers
            FROM queen._segments_between(r_run.partition_id, lower(r_run.offsets), upper(r_run.offsets) - 1) s
            WHERE r_run.phase > 1 AND r_run.state <> 'dead_letter' AND s.headers IS NOT NULL) m
        WHERE coalesce(m.kept, m.counted) <@ r_run.offsets
    ) j (at, headers)
    CROSS JOIN LATERAL (SELECT CASE WHEN strpos(j.headers, 'regent-parent') > 0 THEN j.headers::json ->> 'regent-parent' END) p (reference)
    WHERE p.reference IS NOT NULL;
END $$;

/*
 * Reports whether a job, or one of its ancestors, is that of a hook. The search ends at an ancestor that has been deleted.
 *
 * Bounds:    100 ancestors.
 */
CREATE OR REPLACE FUNCTION queen._descends_from_hook(p_tenant_id uuid, p_reference text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_reference queen._reference;
BEGIN
    FOR i IN 1..100 LOOP
        r_reference := queen._parse_reference(p_reference);
        IF queen._is_hook(r_reference.queue) THEN
            RETURN true;
        END IF;
        -- Go on to the parent, which the headers of the job's message or dead letter name.
        p_reference := (
            SELECT coalesce(
                (SELECT s.headers[queen._frame_position(s, r_reference."offset")]
                 FROM queen._segment_at(p.id, r_reference."offset") s),
                (SELECT d.headers FROM queen.log_dlq d WHERE d.partition_id = p.id AND d."offset" = r_reference."offset" LIMIT 1)
            )::json ->> 'regent-parent'
            FROM queen._named_queue(p_tenant_id, r_reference.queue) q
            CROSS JOIN LATERAL queen._named_partition(q.id, r_reference.partition) p);
        EXIT WHEN p_reference IS NULL;
    END LOOP;
    RETURN false;
EXCEPTION WHEN SQLSTATE 'QN400' THEN -- a producer can set the header to any text
    RETURN false;
END $$;

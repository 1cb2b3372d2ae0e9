/*
 * Returns a page of the jobs that match a filter, newest first. It keeps marks in descending order, and replaces the first
 * ones by what they stand for until the first is a job; see newest_marks.sql.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    a few lookups for each queue and group, then p_limit jobs and the budget of search_jobs_v1. A later page also
 *            passes the partitions that were written after its first job, and may spend twice as much again.
 * Raises:    QN400 for an invalid filter, limit or cursor; QN404 for an unknown queue; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_newest_jobs_v1(
    p_filter jsonb DEFAULT '{}',
    p_limit integer DEFAULT 100,
    p_after text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    RETURN queen._newest_jobs(queen._parse_job_filter(queen._tenant(p_tenant_id), p_filter,
        '{scheduled,pending,running,retrying,dead_letter,canceled,completed}'), p_limit, p_after);
END $$;
COMMENT ON FUNCTION queen.list_newest_jobs_v1(jsonb, integer, text, uuid) IS
'Lists the jobs that search_jobs_v1 finds, in descending order of createdAt. Dead letters whose messages retention has '
'deleted come last, the latest failure first. Pass the result''s next as p_after until it is null.';

-- Implements list_newest_jobs_v1 for a parsed filter.
-- A mark is beyond r_start if it lies further down the list. The page can end only at a job or at such a mark, because the next page
-- would otherwise begin no further than this one.
CREATE OR REPLACE FUNCTION queen._newest_jobs(r_filter queen._job_filter, p_limit integer, p_after text) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_start queen._job_mark := queen._parse_mark(p_limit, p_after, r_filter.to_at);
    v_marks queen._job_mark[] := queen._first_marks(r_filter, r_start);
    v_jobs queen._job_mark[] := '{}'; -- the page
    r_mark queen._job_mark;
    v_expanded integer; -- how many marks the round has replaced
    v_new_marks queen._job_mark[];
    r_next queen._expansion;
BEGIN
    r_filter.purpose := 'list';
    r_filter.reads_payloads := true;
    r_filter.budget := 50000;
    LOOP
        r_mark := v_marks[1];
        EXIT WHEN r_mark.kind IS NULL; -- the list has ended
        IF r_mark.kind = 'job' THEN
            EXIT WHEN cardinality(v_jobs) = p_limit;
            v_jobs := v_jobs || r_mark;
            v_marks := v_marks[2:];
            CONTINUE;
        END IF;
        EXIT WHEN r_mark.kind = 'rest' OR (r_filter.budget <= 0 AND queen._is_beyond(r_mark, r_start));
        r_filter.max_jobs := p_limit + 1 - cardinality(v_jobs); -- one more, at which the next page begins
        v_expanded := 0;
        v_new_marks := '{}';
        -- A round expands the first twentieth of the marks, so that sorting all of them afterward costs less than the expansion.
        FOREACH r_mark IN ARRAY v_marks[:1 + cardinality(v_marks) / 20] LOOP
            EXIT WHEN r_mark.kind = 'rest' OR (r_filter.budget <= 0 AND v_expanded > 0);
            v_expanded := v_expanded + 1;
            r_next := CASE WHEN r_mark.kind = 'job' THEN ROW(ARRAY[r_mark], 0)::queen._expansion -- a job stays, at no cost
                ELSE queen._expand_mark(r_filter, r_mark, r_start) END;
            v_new_marks := v_new_marks || r_next.marks;
            -- A page must first pass the partitions that were written after its start. If that used up its budget, a
            -- search would be quadratic in the keys. It adds twice its cost to the budget instead, so that each page gets further.
            r_filter.budget := r_filter.budget + r_next.cost * CASE WHEN queen._is_beyond(r_mark, r_start) THEN -1 ELSE 2 END;
        END LOOP;
        v_marks := queen._merge_marks(v_marks[v_expanded + 1:] || v_new_marks, r_start, r_filter.max_jobs);
    END LOOP;
    RETURN json_build_object('jobs', queen._marked_jobs(r_filter, v_jobs), 'notes', queen._filter_notes(r_filter, v_jobs <> '{}'),
        'next', CASE WHEN r_mark.kind IS NOT NULL
            THEN queen._page_cursor('newest', r_mark.at, r_mark.id::text,
                json_build_array(r_mark.is_stored, r_mark.stamp, r_mark.consumer_group)::text) END);
END $$;

-- Returns the position of a cursor, or without one a position before all jobs that were enqueued until p_to. Raises QN400 as _parse_page.
-- The cursor's rank is the mark's at, its name the id, and its subname the JSON array [is_stored, stamp, consumer_group].
CREATE OR REPLACE FUNCTION queen._parse_mark(p_limit integer, p_after text, p_to timestamptz) RETURNS queen._job_mark
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_page record := queen._parse_page('newest', '{newest}', p_limit, p_after);
    r_mark queen._job_mark;
BEGIN
    r_mark.is_stored := coalesce((r_page.subname::json ->> 0)::boolean, true);
    r_mark.stamp := coalesce((r_page.subname::json ->> 1)::timestamptz, p_to, 'infinity');
    r_mark.id := coalesce(r_page.name::uuid, queen._highest_id());
    r_mark.at := coalesce(r_page.rank, upper(queen._all_positions()));
    r_mark.consumer_group := r_page.subname::json ->> 2;
    RETURN r_mark;
EXCEPTION WHEN data_exception OR statement_too_complex THEN
    PERFORM queen._raise('QN400', 'after is not a cursor of this list and sort order', 'after');
    RETURN NULL;
END $$;

-- Returns the elements of a list for marks of jobs. It groups them into runs, so that a segment is read once.
CREATE OR REPLACE FUNCTION queen._marked_jobs(r_filter queen._job_filter, p_jobs queen._job_mark[]) RETURNS jsonb[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(
        SELECT listed_job.job
        FROM (
            SELECT mark.queue, mark.consumer_group, mark.partition_id, mark.timer_key,
                mark.state, range_agg(queen._just(mark.at)) AS offsets,
                array_agg(mark.at) AS listed, array_agg(mark.ordinality) AS places
            FROM unnest(p_jobs) WITH ORDINALITY mark GROUP BY 1, 2, 3, 4, 5
        ) run,
            queen._found_jobs(r_filter, run.queue, run.consumer_group, run.partition_id, run.timer_key, run.state, run.offsets) listed_job
        -- Restore the order of p_jobs. A timer has no offset, and is the only job of its run.
        ORDER BY run.places[coalesce(array_position(run.listed, listed_job.at), 1)]);
END $$;

-- The cursors with which a list or an action continues at a position of _select_jobs.

-- Encodes a position of _select_jobs, or returns NULL for none. The steps of an action also pass on when it began.
-- p_list names the list, so that no other accepts the cursor. Its rank is the phase, its name the queue, and its subname the JSON array
-- [group, partition or timer key, offset, p_before].
CREATE OR REPLACE FUNCTION queen._job_cursor(p_list text, r_position queen._job_run, p_before timestamptz) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN r_position.phase IS NOT NULL THEN queen._page_cursor(p_list, r_position.phase, r_position.queue,
        json_build_array(r_position.consumer_group, r_position.name, r_position.at, queen._utc(p_before))::text) END
$$;

-- The inverse of _job_cursor. Without a cursor, it returns the first position. Raises QN400 for any other text.
CREATE OR REPLACE FUNCTION queen._parse_job_cursor(p_list text, p_after text, OUT start queen._job_run, OUT began_at timestamptz)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_page record := queen._parse_page(p_list, ARRAY[p_list], 1, p_after);
    r_position queen._job_run;
    v_rest json;
BEGIN
    v_rest := r_page.subname::json;
    r_position.phase := greatest(least(coalesce(r_page.rank, 1), 3), 1);
    r_position.queue := coalesce(r_page.name, '');
    r_position.consumer_group := v_rest ->> 0;
    r_position.name := coalesce(v_rest ->> 1, '');
    r_position.at := (v_rest ->> 2)::bigint;
    start := r_position;
    began_at := (v_rest ->> 3)::timestamptz;
EXCEPTION WHEN data_exception OR statement_too_complex THEN
    PERFORM queen._raise('QN400', 'after is not a cursor of this list and sort order', 'after');
END $$;

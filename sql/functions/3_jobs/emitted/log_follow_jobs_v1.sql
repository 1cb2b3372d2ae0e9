/*
 * Looks for news for the requests that wait in a server. p_followers is an array of objects with the columns of _job_follower.
 * Returns a row for each follower that is due, or whose job has new items. The caller asks again for those beyond the bounds.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    one index lookup for each follower of values, and a status and a page for each of the first 256 rows, up to 8 MiB.
 * Raises:    QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_follow_jobs_v1(p_followers json) RETURNS SETOF queen.job_news_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_chosen record;
    r_news queen.job_news_row;
    v_bytes integer := 0;
BEGIN
    -- A loop, because the size of the pages decides how many are read.
    FOR r_chosen IN
        SELECT numbered.follower, numbered.number
        FROM (
            SELECT f AS follower, row_number() OVER () - 1 AS number FROM json_populate_recordset(NULL::queen._job_follower, p_followers) f
        ) numbered
        WHERE CASE WHEN (numbered.follower).is_due THEN true ELSE (
            SELECT head.position > queen._cursor_position((numbered.follower).after)
            FROM queen._emitted_head((numbered.follower).journal_id, (numbered.follower).journal_offset) head) END
        LIMIT 256
    LOOP
        r_news := queen._job_news(r_chosen.follower, r_chosen.number::integer);
        RETURN NEXT r_news;
        v_bytes := v_bytes + coalesce(octet_length(r_news.page::text), 0);
        EXIT WHEN v_bytes >= 8388608;
    END LOOP;
END $$;
COMMENT ON FUNCTION queen.log_follow_jobs_v1(json) IS
'Returns the version of the status and the new emitted items of several jobs, for the requests that wait for them.';

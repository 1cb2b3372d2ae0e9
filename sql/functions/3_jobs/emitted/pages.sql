-- The parts of read_emitted_v1 and log_follow_jobs_v1.

-- Returns the position of a cursor. Raises QN400 for an invalid one.
CREATE OR REPLACE FUNCTION queen._cursor_position(p_after text) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_after COLLATE "C" !~ '^[0-9]{0,18}$' THEN
        PERFORM queen._raise('QN400', 'after is not the cursor of an emitted item', 'after');
    END IF;
    RETURN coalesce(nullif(p_after, '')::bigint, 0);
END $$;

-- Returns the key under which a job has its values. Its fields are NULL if the job has no message.
CREATE OR REPLACE FUNCTION queen._emitted_key(r_job queen.job_row_v2) RETURNS queen._journal_key
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN r_job."offset" >= 0 AND r_job.state <> 'unknown' THEN queen._journal_of(r_job.partition_id, r_job."offset") END
$$;

/*
 * Returns the items of a row that concern a reader at the position p_after. An encrypted item has its index in the batch in place of its
 * value, and the first of them has the envelope.
 */
CREATE OR REPLACE FUNCTION queen._emitted_items(r_row queen.job_emitted, p_after bigint) RETURNS json[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_step text := nullif(r_row.step, '');
    v_before bigint := r_row.position - r_row.item_count; -- the position before its first item
    v_skipped integer := greatest(p_after - v_before, 0); -- how many of its items the reader has had
BEGIN
    IF r_row.retracts_from > p_after THEN -- the reader has had none of the retracted values
        RETURN '{}';
    ELSIF r_row.kind <> 'values' THEN
        RETURN ARRAY[json_strip_nulls(json_build_object('cursor', r_row.position::text, 'step', v_step,
            CASE r_row.kind WHEN 'retraction' THEN 'retracted' ELSE 'truncated' END, true))];
    ELSIF starts_with(r_row.items, '[') THEN -- a plaintext array; an envelope is an object
        RETURN ARRAY(
            SELECT queen._with_json_member(json_build_object('cursor', (v_before + e.number)::text, 'step', v_step), 'value', e.value::text)
            FROM json_array_elements(r_row.items::json) WITH ORDINALITY e (value, number)
            WHERE e.number > v_skipped AND e.number <= r_row.item_count); -- any further elements have been truncated
    END IF;
    RETURN ARRAY(
        SELECT json_strip_nulls(json_build_object('cursor', (v_before + number)::text, 'step', v_step, 'encrypted', true, 'index', number - 1,
            'envelope', CASE WHEN number = v_skipped + 1 THEN r_row.items::json END))
        FROM generate_series(v_skipped + 1, r_row.item_count) number);
END $$;

/*
 * Returns the result of read_emitted_v1 for a job whose status is from the same snapshot.
 *
 * Bounds:    whole batches, until it has 1000 items or 1 MiB.
 * Raises:    QN400 for a position that the job has not reached, because its reader would miss the items up to there.
 */
CREATE OR REPLACE FUNCTION queen._emitted_page(r_job queen.job_row_v2, r_key queen._journal_key, p_after bigint) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_row queen.job_emitted;
    v_items json[] := '{}';
    v_bytes integer := 0;
    v_position bigint := p_after;
    v_has_more boolean := false;
BEGIN
    -- A loop, because the size of the rows decides how many are read.
    FOR r_row IN
        SELECT * FROM queen.job_emitted e
        WHERE e.partition_id = r_key.partition_id AND e."offset" = r_key."offset" AND e.position > p_after
        ORDER BY e.position
    LOOP
        v_has_more := cardinality(v_items) >= 1000 OR v_bytes >= 1048576;
        EXIT WHEN v_has_more;
        v_items := v_items || queen._emitted_items(r_row, p_after);
        v_bytes := v_bytes + greatest(r_row.bytes, 0);
        v_position := r_row.position;
    END LOOP;
    -- Without later rows, the cursor must be that of the job's last item. A standby is exempt, because it may not have that yet.
    IF NOT FOUND AND p_after > 0 AND r_job.state <> 'unknown' AND NOT pg_is_in_recovery() THEN
        PERFORM queen._raise('QN400', 'after is not the cursor of an item of this job', 'after')
        WHERE NOT EXISTS (SELECT FROM queen._emitted_head(r_key.partition_id, r_key."offset") head WHERE head.position = p_after);
    END IF;
    RETURN json_build_object('items', v_items, 'cursor', v_position::text, 'more', v_has_more, 'state', r_job.state,
        'ended', NOT v_has_more AND r_job.state IN ('completed', 'dead_letter', 'canceled', 'unknown'));
END $$;

/*
 * Returns the next page of a job that its follower has just seen running, without reading the status, which costs several times as
 * much. Returns NULL if there are no new items. The key comes from the caller, so its tenant is checked.
 */
CREATE OR REPLACE FUNCTION queen._running_page(r_follower queen._job_follower) RETURNS json
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_tenant_id uuid := queen._tenant(r_follower.tenant_id);
    v_after bigint := queen._cursor_position(r_follower.after);
    r_job queen.job_row_v2;
BEGIN
    IF NOT EXISTS (
        SELECT FROM queen._emitted_head(r_follower.journal_id, r_follower.journal_offset) head, queen._owner(r_follower.journal_id) owner
        WHERE head.position > v_after AND owner.tenant_id = v_tenant_id) THEN
        RETURN NULL;
    END IF;
    r_job.state := 'running';
    RETURN queen._emitted_page(r_job, ROW(r_follower.journal_id, r_follower.journal_offset), v_after);
END $$;

-- Returns one row of log_follow_jobs_v1. An invalid follower must not fail the others.
CREATE OR REPLACE FUNCTION queen._job_news(r_follower queen._job_follower, p_number integer) RETURNS queen.job_news_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_job queen.job_row_v2;
    r_key queen._journal_key;
    r_news queen.job_news_row;
BEGIN
    r_news.follower := p_number;
    -- The follower has recently seen the job running, so new items can be returned with the version that it has.
    IF r_follower.running_version IS NOT NULL THEN
        r_news.page := queen._running_page(r_follower);
    END IF;
    IF r_news.page IS NOT NULL THEN
        r_news.version := r_follower.running_version;
        RETURN r_news;
    END IF;
    r_job := queen._job_status(queen._tenant(r_follower.tenant_id), r_follower.reference, r_follower.consumer_group);
    IF r_follower.wants_values THEN
        r_key := queen._emitted_key(r_job);
        r_news.page := queen._emitted_page(r_job, r_key, queen._cursor_position(r_follower.after));
        r_news.journal_id := r_key.partition_id;
        r_news.journal_offset := r_key."offset";
    END IF;
    -- The version is a hash of what a follower waits for, so that the server can tell a change.
    r_news.version := to_hex(hashtextextended(
        concat_ws('/', r_job.state, r_job.attempts, extract(epoch FROM r_job.run_at), r_job.output_pending, r_job.progress) COLLATE "C", 0));
    RETURN r_news;
EXCEPTION WHEN SQLSTATE 'QN400' OR statement_too_complex THEN -- the latter for a value that is nested too deeply
    GET STACKED DIAGNOSTICS r_news.error = MESSAGE_TEXT, r_news.field = PG_EXCEPTION_DETAIL;
    r_news.version := '';
    RETURN r_news;
END $$;

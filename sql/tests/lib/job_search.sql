-- Helpers of the tests of search_jobs_v1 and the bulk actions.
-- Returns the jobs of all pages, newest first.
CREATE FUNCTION pg_temp.newest(p_filter jsonb, p_limit integer DEFAULT 3) RETURNS SETOF jsonb LANGUAGE plpgsql AS $$
DECLARE
    v_page jsonb;
BEGIN
    LOOP
        v_page := queen.list_newest_jobs_v1(p_filter, p_limit, v_page ->> 'next');
        ASSERT jsonb_array_length(v_page -> 'jobs') <= p_limit;
        RETURN QUERY SELECT * FROM jsonb_array_elements(v_page -> 'jobs');
        EXIT WHEN v_page ->> 'next' IS NULL;
    END LOOP;
END $$;
-- Returns the jobs of all pages in order of queue, and checks that the list by time has the same.
CREATE FUNCTION pg_temp.found(p_filter jsonb, p_limit integer DEFAULT 3) RETURNS SETOF jsonb LANGUAGE plpgsql AS $$
DECLARE
    v_page jsonb;
    v_jobs jsonb := '[]';
BEGIN
    LOOP
        v_page := queen.search_jobs_v1(p_filter, p_limit, v_page ->> 'next');
        ASSERT jsonb_array_length(v_page -> 'jobs') <= p_limit;
        v_jobs := v_jobs || (v_page -> 'jobs');
        EXIT WHEN v_page ->> 'next' IS NULL;
    END LOOP;
    ASSERT ARRAY(SELECT j - 'durationMs' FROM jsonb_array_elements(v_jobs) j ORDER BY 1)
        = ARRAY(SELECT j - 'durationMs' FROM pg_temp.newest(p_filter, p_limit) j ORDER BY 1), format('the two orders differ for %s', p_filter);
    RETURN QUERY SELECT * FROM jsonb_array_elements(v_jobs);
END $$;
-- Returns one member of each job that is found.
CREATE FUNCTION pg_temp.listed(p_filter jsonb, p_member text DEFAULT 'payloadPreview') RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(j ->> p_member, ' '), '') FROM pg_temp.found(p_filter) j
$$;
-- Runs an action to its end, and p_between after each step. Returns the totals of matched, changed, canceling and kept.
CREATE FUNCTION pg_temp.bulk(p_action text, p_filter jsonb, p_limit integer DEFAULT 2, p_dry_run boolean DEFAULT false, p_between text DEFAULT 'SELECT',
    p_before timestamptz DEFAULT NULL) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_step jsonb;
    v_steps jsonb[];
BEGIN
    LOOP
        EXECUTE format('SELECT queen.%s_jobs_step_v1($1, $2, $3, $4, $5)', p_action) INTO v_step USING p_filter, v_step ->> 'next', p_dry_run, p_before, p_limit;
        ASSERT p_dry_run OR (v_step -> 'matched')::integer <= p_limit, v_step;
        v_steps := v_steps || v_step;
        ASSERT cardinality(v_steps) < 100, 'the action does not end';
        EXECUTE p_between;
        EXIT WHEN v_step ->> 'next' IS NULL;
    END LOOP;
    RETURN (SELECT concat_ws(' ', sum((s -> 'matched')::integer), sum((s -> 'changed')::integer), sum((s -> 'canceling')::integer),
        sum((s -> 'kept')::integer)) FROM unnest(v_steps) s);
END $$;
CREATE FUNCTION pg_temp.fail(p_queue text, p_n integer, p_error text, p_status text DEFAULT 'failed') RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    ASSERT (SELECT a.success FROM held h, queen.ack_v1(h.partition_id, ARRAY[h.id], h.lease_id, pg_temp.group_of(p_queue), p_status, p_error => p_error) a
        WHERE h.queue = p_queue AND h.n = p_n), format('%s: job %s could not fail', p_queue, p_n);
END $$;
-- Returns options for pg_temp.enqueue.
CREATE FUNCTION pg_temp.times(p_count integer, p_options jsonb DEFAULT '{"partition": "p"}') RETURNS jsonb LANGUAGE sql AS $$
    SELECT jsonb_agg(p_options) FROM generate_series(1, p_count)
$$;

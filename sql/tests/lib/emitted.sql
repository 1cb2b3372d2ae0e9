-- Helpers of the tests of emitted values, which include this file after journal.sql.

-- Emits the elements of an array for a job that has been taken, and returns whether all were stored, or the error.
CREATE FUNCTION pg_temp.emit(p_queue text, p_values json, p_step text DEFAULT NULL, p_n integer DEFAULT 0) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    RETURN (
        SELECT queen.emit_v1(h.partition_id, h.at, h.lease_id, ARRAY(SELECT json_array_elements(p_values)), p_step, pg_temp.group_of(p_queue))::text
        FROM held h WHERE h.queue = p_queue AND h.n = p_n);
EXCEPTION WHEN OTHERS THEN
    RETURN concat_ws(' ', sqlstate, sqlerrm);
END $$;
-- Sends a numbered batch as a server does, and returns its status.
CREATE FUNCTION pg_temp.batch(p_queue text, p_run integer, p_batch integer, p_values json, p_step text DEFAULT '') RETURNS text LANGUAGE sql AS $$
    SELECT queen.log_emit_v1(json_build_array(json_build_object('partition_id', h.partition_id, 'offset', h.at, 'lease_id', h.lease_id,
        'step', p_step, 'run', p_run, 'batch', p_batch, 'items', p_values::text,
        'sizes', ARRAY(SELECT octet_length(v::text) FROM json_array_elements(p_values) v)))) -> 0 ->> 'status'
    FROM held h WHERE h.queue = p_queue AND h.n = 0
$$;
-- Returns a page as step:value, with - for a retraction, ... for a truncation, and a final period if the reader ends.
CREATE FUNCTION pg_temp.emitted(p_reference text, p_after text DEFAULT NULL) RETURNS text LANGUAGE sql AS $$
    SELECT concat_ws(' ', (
        SELECT string_agg(concat((item ->> 'step') || ':', (item -> 'value')::text,
            CASE WHEN item ->> 'retracted' = 'true' THEN '-' WHEN item ->> 'truncated' = 'true' THEN '...' END), ' ')
        FROM json_array_elements(page -> 'items') item), CASE WHEN page ->> 'ended' = 'true' THEN '.' END)
    FROM queen.read_emitted_v1(p_reference, p_after) page
$$;
CREATE FUNCTION pg_temp.cursor(p_reference text) RETURNS text LANGUAGE sql AS $$ SELECT queen.read_emitted_v1(p_reference) ->> 'cursor' $$;
-- Fails the attempt of job 0, and takes the job again.
CREATE FUNCTION pg_temp.run_again(p_queue text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_temp.end_job(p_queue, 0, 'failed');
    PERFORM pg_temp.pass('1 day');
    PERFORM pg_temp.is(pg_temp.take(p_queue), '0', p_queue);
END $$;

-- Helpers of the job_*.sql tests, which include this file after unordered.sql. A message's id is its offset.
CREATE FUNCTION pg_temp.ref(p_queue text, p_offset bigint) RETURNS text LANGUAGE sql AS $$
    SELECT queen.reference_v1(p_queue, 'p', p_offset::text, p_offset)
$$;
-- Returns the states of a queue's first messages.
CREATE FUNCTION pg_temp.states(p_queue text, p_count integer, p_group text DEFAULT 'g') RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(j.state, ' ' ORDER BY i) FROM generate_series(0, p_count - 1) i, queen.get_job_v1(pg_temp.ref(p_queue, i), p_group) j
$$;
-- Cancels a message as if in a transaction of its own, and returns the answer.
CREATE FUNCTION pg_temp.cancel(p_queue text, p_offset bigint, p_group text DEFAULT 'g') RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_state text;
BEGIN
    SET CONSTRAINTS ALL DEFERRED;
    v_state := (SELECT j.state FROM queen.cancel_job_v1(pg_temp.ref(p_queue, p_offset), p_group) j);
    SET CONSTRAINTS ALL IMMEDIATE;
    RETURN v_state;
END $$;
CREATE FUNCTION pg_temp.dead_letters(p_queue text) RETURNS bigint LANGUAGE sql AS $$
    SELECT count(*) FROM queen.log_dlq d WHERE d.partition_id = pg_temp.partition_id(p_queue)
$$;
-- Pops until nothing is left, completing everything, and returns the offsets.
CREATE FUNCTION pg_temp.drain(p_queue text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_all text := '';
    v_got text;
BEGIN
    LOOP
        v_got := pg_temp.pop(p_queue, 10);
        EXIT WHEN v_got = '';
        v_all := ltrim(v_all || ' ' || v_got);
        PERFORM pg_temp.finish(p_queue, regexp_replace(v_got, '(\d+)(#\d+)?', '\1c', 'g'));
    END LOOP;
    RETURN v_all;
END $$;

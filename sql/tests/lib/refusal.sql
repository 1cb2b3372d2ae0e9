-- Runs a query and returns the SQLSTATE, detail and message of its error, or 'accepted'.
CREATE FUNCTION pg_temp.refusal(p_query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_detail text;
BEGIN
    EXECUTE p_query;
    RETURN 'accepted';
EXCEPTION WHEN OTHERS THEN
    GET STACKED DIAGNOSTICS v_detail = PG_EXCEPTION_DETAIL;
    RETURN concat_ws(' ', sqlstate, v_detail, sqlerrm);
END $$;

CREATE FUNCTION pg_temp.configure(p_queue text, p_options text, p_mode text DEFAULT NULL) RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.refusal(format('SELECT queen.configure_queue_v1(%L, %L, %L)', p_queue, p_options, p_mode))
$$;

-- Returns the records of all pages of an export.
CREATE FUNCTION pg_temp.exported(p_kind text, p_filter jsonb) RETURNS SETOF jsonb LANGUAGE plpgsql AS $$
DECLARE
    v_page jsonb;
BEGIN
    LOOP
        v_page := queen.log_export_v1(p_kind, p_filter, v_page ->> 'next');
        RETURN QUERY SELECT * FROM jsonb_array_elements(v_page -> 'records');
        EXIT WHEN v_page ->> 'next' IS NULL;
    END LOOP;
END $$;

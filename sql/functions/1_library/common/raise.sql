-- Raises an error with SQLSTATE p_code (QN400, QN404, QN409, ...). All Regent errors go through this function. For an
-- argument error, p_detail names the field and is also sent as the error's column. VOLATILE prevents constant
-- folding.
CREATE OR REPLACE FUNCTION queen._raise(
    p_code text,
    p_message text,
    p_detail text DEFAULT NULL,
    p_hint text DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- Omit an empty DETAIL or HINT, which psql would print as an empty line.
    IF p_detail IS NULL AND p_hint IS NULL THEN
        RAISE EXCEPTION USING ERRCODE = p_code, MESSAGE = p_message;
    ELSIF p_hint IS NULL THEN
        RAISE EXCEPTION USING ERRCODE = p_code, MESSAGE = p_message, DETAIL = p_detail, COLUMN = p_detail;
    END IF;
    RAISE EXCEPTION USING
        ERRCODE = p_code,
        MESSAGE = p_message,
        DETAIL = coalesce(p_detail, ''),
        COLUMN = coalesce(p_detail, ''),
        HINT = p_hint;
END $$;

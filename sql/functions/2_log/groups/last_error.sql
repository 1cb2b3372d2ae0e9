-- Describes the last failure of a cursor, or returns NULL if the group has passed that message. p_done is the last
-- offset that was consumed or deleted.
CREATE OR REPLACE FUNCTION queen._last_error(r_cursor queen.log_consumers, p_done bigint) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN r_cursor.last_error IS NOT NULL AND r_cursor.last_error_offset > p_done THEN json_build_object(
        'error', r_cursor.last_error,
        'offset', r_cursor.last_error_offset,
        'failedAt', queen._utc_ms(r_cursor.last_error_at)) END
$$;

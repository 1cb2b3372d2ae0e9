-- Formats a timestamp for the management routes; NULL stays NULL. STABLE like to_char, which allows inlining.
CREATE OR REPLACE FUNCTION queen._utc_ms(p_at timestamptz) RETURNS text
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT to_char(queen._clamp_time(p_at) AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')
$$;
COMMENT ON FUNCTION queen._utc_ms(timestamptz) IS 'Formats a timestamp as UTC text with milliseconds and a Z suffix.';

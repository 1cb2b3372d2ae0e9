-- Clamps a timestamp to the range 0001-01-02 to 9999-12-31; NULL stays NULL. A manually edited row may hold any
-- value, but RFC 3339 years have four digits and subtracting infinity is an error.
CREATE OR REPLACE FUNCTION queen._clamp_time(p_at timestamptz) RETURNS timestamptz
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_at < '0001-01-02 00:00:00+00' THEN '0001-01-02 00:00:00+00'
                WHEN p_at > '9999-12-31 00:00:00+00' THEN '9999-12-31 00:00:00+00' ELSE p_at END
$$;

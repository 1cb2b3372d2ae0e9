-- Chooses the bucket width for a time series.
CREATE OR REPLACE FUNCTION queen._bucket_minutes(
    p_from timestamptz,
    p_to timestamptz
) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE
        WHEN extract(epoch FROM p_to) - extract(epoch FROM p_from) <= 3600 THEN 1
        WHEN extract(epoch FROM p_to) - extract(epoch FROM p_from) <= 6 * 3600 THEN 5
        WHEN extract(epoch FROM p_to) - extract(epoch FROM p_from) <= 24 * 3600 THEN 15
        WHEN extract(epoch FROM p_to) - extract(epoch FROM p_from) <= 7 * 24 * 3600 THEN 60
        ELSE 360
    END
$$;
COMMENT ON FUNCTION queen._bucket_minutes(timestamptz, timestamptz) IS
'Returns the bucket width in minutes: 1 for a range of up to an hour, 5 up to six hours, 15 up to a day, 60 up to a '
'week, otherwise 360.';

-- Returns the start of the bucket that contains a timestamp. Buckets are aligned to the UTC epoch, so they do not
-- depend on the session's time zone and minute buckets nest in all wider ones.
CREATE OR REPLACE FUNCTION queen._bucket(
    p_at timestamptz,
    p_minutes integer
) RETURNS timestamptz
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT date_bin(make_interval(mins => p_minutes), p_at, '1970-01-01 00:00:00+00'::timestamptz)
$$;
COMMENT ON FUNCTION queen._bucket(timestamptz, integer) IS 'Returns the start of the bucket that contains a timestamp.';

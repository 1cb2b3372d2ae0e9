-- Returns the increase per second since an earlier reading. Returns 0 if the value decreased or less than three
-- seconds have passed, because a short interval would turn a few messages into a spike.
CREATE OR REPLACE FUNCTION queen._rate(
    p_new bigint,
    p_old bigint,
    p_at timestamptz,
    p_old_at timestamptz
) RETURNS double precision
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN extract(epoch FROM p_at - queen._clamp_time(p_old_at)) >= 3 AND p_new > p_old
        THEN (p_new - p_old) / extract(epoch FROM p_at - queen._clamp_time(p_old_at))::double precision
        ELSE 0
    END
$$;

-- Returns the length of the interval that a rate covers. It is never 0, even if p_from is NULL or in the future.
CREATE OR REPLACE FUNCTION queen._seconds_between(p_from timestamptz, p_to timestamptz) RETURNS double precision
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT greatest(date_part('epoch', p_to - queen._clamp_time(p_from)), 0.001)
$$;

-- Returns the whole seconds from p_oldest to p_at, or 0 if p_oldest is NULL or later.
CREATE OR REPLACE FUNCTION queen._lag_seconds(p_oldest timestamptz, p_at timestamptz) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT floor(queen._seconds_between(p_oldest, p_at))::bigint
$$;

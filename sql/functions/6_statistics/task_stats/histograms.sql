-- A histogram of durations is a JSON object with the count of each bucket that is not empty. Bucket n holds what is above
-- element n of _duration_bounds, up to the next. With ten buckets for each power of ten, a percentile is off by at most 28%.

-- Returns the bounds in seconds: 0.001, 0.00125, 0.0016 and so on, up to 800,000.
CREATE OR REPLACE FUNCTION queen._duration_bounds() RETURNS double precision[]
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT array_agg((m * 10.0 ^ e)::double precision ORDER BY e, m)
    FROM generate_series(-3, 5) e, unnest('{1,1.25,1.6,2,2.5,3.2,4,5,6.3,8}'::numeric[]) m
$$;

-- Returns the bucket of a duration. Times have microseconds, so the subtraction affects only one that equals a bound.
CREATE OR REPLACE FUNCTION queen._duration_bucket(p_seconds double precision) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT width_bucket(p_seconds - 0.0000001::double precision, queen._duration_bounds())
$$;

-- Adds histograms bucket by bucket.
CREATE OR REPLACE FUNCTION queen._add_histograms(p_histograms jsonb[]) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE AS $$
BEGIN
    RETURN (
        SELECT coalesce(jsonb_object_agg(b.key, b.jobs), '{}')
        FROM (SELECT e.key, sum(e.value::bigint) AS jobs FROM unnest(p_histograms) h, jsonb_each(h) e GROUP BY e.key) b);
END $$;

-- Returns the percentiles of a histogram, interpolated within their buckets, or NULL if it is empty.
CREATE OR REPLACE FUNCTION queen._percentiles(p_histogram jsonb) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE AS $$
BEGIN
    RETURN (
        SELECT jsonb_object_agg(p.name, round((b.low + (b.high - b.low) * (p.share * b.total - b.below) / b.jobs)::numeric, 4))
        FROM (
            SELECT e.value::bigint AS jobs, sum(e.value::bigint) OVER (ORDER BY e.key::integer) - e.value::bigint AS below,
                sum(e.value::bigint) OVER () AS total, coalesce((queen._duration_bounds())[e.key::integer], 0) AS low,
                coalesce((queen._duration_bounds())[e.key::integer + 1], (queen._duration_bounds())[e.key::integer]) AS high
            FROM jsonb_each(p_histogram) e
        ) b
        JOIN (VALUES ('p50', 0.5), ('p95', 0.95), ('p99', 0.99)) p (name, share)
            ON p.share * b.total > b.below AND p.share * b.total <= b.below + b.jobs);
END $$;

-- Returns how many durations of a histogram are at most each of p_bounds, which must be among _duration_bounds, and then all.
CREATE OR REPLACE FUNCTION queen._cumulative_counts(p_histogram jsonb, p_bounds double precision[]) RETURNS bigint[]
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE AS $$
BEGIN
    RETURN ARRAY(
        SELECT (SELECT coalesce(sum(e.value::bigint), 0) FROM jsonb_each(p_histogram) e WHERE e.key::integer <= b.bucket)::bigint
        FROM (SELECT u.n, queen._duration_bucket(u.bound) AS bucket
              FROM unnest(p_bounds || 'Infinity'::double precision) WITH ORDINALITY u (bound, n) OFFSET 0) b
        ORDER BY b.n);
END $$;

-- Returns the number of partitions beyond which a route does not count a queue on each request; see stored_counts.sql.
CREATE OR REPLACE FUNCTION queen._max_counted_partitions() RETURNS integer
LANGUAGE sql STABLE AS $$
    SELECT greatest(coalesce(nullif(current_setting('regent.max_counted_partitions', true), ''), '50000')::integer, 1)
$$;

-- Returns how many partitions of such a queue a route examines, if the stored counts do not have what it needs.
CREATE OR REPLACE FUNCTION queen._sample_size() RETURNS integer
LANGUAGE sql STABLE AS $$
    SELECT least(queen._max_counted_partitions(), 10000)
$$;

-- Returns the number of partitions beyond which a response with an entry for each would exceed the default statement timeout.
CREATE OR REPLACE FUNCTION queen._max_listed_partitions() RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT 10::bigint * queen._max_counted_partitions()
$$;

-- Returns the same limit for the reads that only filter or add up partitions or cursors; see large_scans.sql.
CREATE OR REPLACE FUNCTION queen._max_scanned_partitions() RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT 100::bigint * queen._max_counted_partitions()
$$;

-- Adds a member that is true to a JSON object that is not empty, if p_is_set. The other members keep their order.
CREATE OR REPLACE FUNCTION queen._with_flag(p_object json, p_name text, p_is_set boolean) RETURNS json
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN CASE WHEN p_is_set THEN (left(p_object::text, -1) || ', "' || p_name || '" : true}')::json ELSE p_object END;
END $$;

-- Returns the offsets between two bounds, or none if a bound is NULL or they are in the wrong order.
CREATE OR REPLACE FUNCTION queen._offsets(p_from bigint, p_to bigint) RETURNS int8multirange
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_from <= p_to THEN int8multirange(int8range(p_from, p_to, '[]')) ELSE '{}' END
$$;

-- Returns the range that has only this offset.
CREATE OR REPLACE FUNCTION queen._just(p_offset bigint) RETURNS int8range
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT int8range(p_offset, p_offset + 1)
$$;

-- Returns the members of a set of offsets in ascending order. The function is inlined.
CREATE OR REPLACE FUNCTION queen._each_offset(p_offsets int8multirange) RETURNS TABLE (at bigint)
LANGUAGE sql IMMUTABLE AS $$
    SELECT generate_series(lower(u.run), upper(u.run) - 1) FROM (SELECT unnest(p_offsets)) u (run)
$$;

-- Returns the number of offsets in a set.
CREATE OR REPLACE FUNCTION queen._count_offsets(p_offsets int8multirange) RETURNS bigint
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    IF p_offsets = int8multirange(range_merge(p_offsets)) THEN
        RETURN coalesce(upper(p_offsets) - lower(p_offsets), 0); -- without a query
    END IF;
    RETURN (SELECT sum(upper(u) - lower(u)) FROM unnest(p_offsets) u);
END $$;

-- Returns the largest bigint, as the end of a range that has no upper bound. The function is inlined.
CREATE OR REPLACE FUNCTION queen._max_offset() RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 9223372036854775807
$$;

-- The upper bits of a producer id are the time at which it was made, in 1,024ths of a second. The lower 21 come from
-- the transaction id, which makes it unique without a table. In older ids, only the second is right.
CREATE OR REPLACE FUNCTION queen._kafka_new_producer_id() RETURNS bigint
LANGUAGE sql VOLATILE AS $$
    SELECT (floor(extract(epoch FROM clock_timestamp()) * 1024)::bigint << 21)
        | (pg_current_xact_id()::text::bigint & 2097151) -- 2^21 - 1
$$;

-- Returns the time at which a producer id was made.
CREATE OR REPLACE FUNCTION queen._kafka_producer_start(p_producer_id bigint) RETURNS timestamptz
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT to_timestamp((greatest(p_producer_id, 0) >> 21) / 1024.0::double precision)
$$;

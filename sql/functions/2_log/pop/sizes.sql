-- Returns the size of payloads and headers at which a pop stops reading, 16 MiB. The function is inlined.
CREATE OR REPLACE FUNCTION queen._max_pop_bytes() RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 16 * 1024 * 1024
$$;

-- Returns the number of offsets that the id of an open lease can cover. The function is inlined.
CREATE OR REPLACE FUNCTION queen._max_lease_offsets() RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 4095
$$;

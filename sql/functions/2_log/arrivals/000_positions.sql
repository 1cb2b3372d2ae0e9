-- The position of an arrival orders it by its transaction, and is part of its id. It is 65,536 times the transaction's id, plus the
-- number of its earlier arrivals: the third job of transaction 10 has the position 655,362. All functions in this file are inlined.

CREATE OR REPLACE FUNCTION queen._positions_per_transaction() RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 65536::bigint
$$;

CREATE OR REPLACE FUNCTION queen._first_position(p_xid xid8) RETURNS bigint
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT p_xid::text::bigint * queen._positions_per_transaction()
$$;

-- Returns the transaction to which a position belongs.
CREATE OR REPLACE FUNCTION queen._position_xid(p_position bigint) RETURNS xid8
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT (p_position / queen._positions_per_transaction())::text::xid8
$$;

-- Builds a UUIDv7 from a time and the 62 bits of a position. Bit 63 is the variant of the UUID.
CREATE OR REPLACE FUNCTION queen._arrival_id(p_at timestamptz, p_position bigint) RETURNS uuid
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT (queen._uuid_head(p_at) || to_hex((1::bigint << 63) | p_position))::uuid
$$;

-- Returns the position that an arrival with this id would have, or NULL if no arrival can have it. It reads the last 16 digits of a
-- UUIDv7, and clears the variant bit.
CREATE OR REPLACE FUNCTION queen._id_position(p_id text) RETURNS bigint
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_id COLLATE "C" ~ '^[0-9a-f-]{14}7...-[89ab][0-9a-f]{3}-[0-9a-f]{12}$'
        THEN ('x' || substr(p_id, 20, 4) || right(p_id, 12))::bit(64)::bigint # (1::bigint << 63) END
$$;

CREATE OR REPLACE FUNCTION queen._all_positions() RETURNS int8multirange
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT int8multirange(int8range(0, 1::bigint << 62))
$$;

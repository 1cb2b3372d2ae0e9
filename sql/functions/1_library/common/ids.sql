-- A message id is a UUIDv7 with these bits, from the highest:
--
--   48  milliseconds since 1970
--    4  the version, 7
--   12  the microseconds within the millisecond
--    2  the variant, binary 10
--   42  the nonce, a number that the push has drawn
--   20  the message's distance from the first offset of its segment
--
-- A segment's id_base has 0 in the last field. As text, that field is the last five digits, which follow 31 other characters.

/*
 * Returns the message id of frame p_k of a segment: the segment's id_base + p_k. The functions in this file declare
 * the same volatility as their bodies, so that PostgreSQL can inline them.
 *
 * Bounds:    p_k < 2^20.
 */
CREATE OR REPLACE FUNCTION queen._frame_id(p_id_base uuid, p_k bigint) RETURNS uuid
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT (left(p_id_base::text, 31) || lpad(to_hex(p_k), 5, '0'))::uuid
$$;

-- Returns the id of the message p_k offsets into a segment. Segments of timers and _split_segment store their ids, and
-- a transaction id for every message, so _frame_id alone gives the default transaction id.
CREATE OR REPLACE FUNCTION queen._message_id(p_id_base uuid, p_message_ids uuid[], p_k bigint) RETURNS uuid
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT coalesce(p_message_ids[p_k + 1], queen._frame_id(p_id_base, p_k))
$$;

-- Returns the first 64 bits of a UUIDv7 in hex: milliseconds, version, microseconds. A float represents whole microseconds until the
-- year 2255 and costs half as much as numeric. 28672 is 0x7000, the version.
CREATE OR REPLACE FUNCTION queen._uuid_head(p_stamp timestamptz) RETURNS text
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT lpad(to_hex(((date_part('epoch', p_stamp) * 1000000::float8)::bigint / 1000 << 16) | 28672::bigint
        | (date_part('epoch', p_stamp) * 1000000::float8)::bigint % 1000::bigint), 16, '0')
$$;

-- Returns the highest nonce, which has all of its 42 bits set.
CREATE OR REPLACE FUNCTION queen._max_nonce() RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 4398046511103
$$;

-- Builds a segment's id_base, a UUIDv7: milliseconds, the microsecond fraction in rand_a, 42 bits of the nonce and 20
-- zero bits.
CREATE OR REPLACE FUNCTION queen._id_base(p_stamp timestamptz, p_nonce bigint) RETURNS uuid
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT (queen._uuid_head(p_stamp)
        || to_hex(((1::bigint << 63) | ((p_nonce & queen._max_nonce()) << 20))))::uuid
$$;

-- Returns 42 random bits. random() costs a tenth of gen_random_uuid() and is strongly seeded in every session. If a
-- session calls setseed, the microsecond timestamp still distinguishes the ids of two pushes.
CREATE OR REPLACE FUNCTION queen._draw_nonce() RETURNS bigint
LANGUAGE sql VOLATILE AS $$
    SELECT (random() * queen._max_nonce()::float8)::bigint
$$;

CREATE OR REPLACE FUNCTION queen._draw_id_base(p_stamp timestamptz) RETURNS uuid
LANGUAGE sql VOLATILE AS $$
    SELECT queen._id_base(p_stamp, queen._draw_nonce())
$$;

-- Returns the hash seed of a partition, so that equal transaction ids in different partitions hash differently.
CREATE OR REPLACE FUNCTION queen._id_seed(p_partition_id uuid) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    -- The first four and the last four bytes of the id, as one number.
    SELECT ('x' || encode(overlay(uuid_send(p_partition_id) PLACING '' FROM 5 FOR 8), 'hex'))::bit(64)::bigint
$$;

-- Generates a lease id: a UUIDv7 that ends in the first ten digits of the (first) leased partition's id, so that
-- extending the lease is an index lookup.
CREATE OR REPLACE FUNCTION queen._draw_lease_id(p_partition_id uuid, p_now timestamptz) RETURNS text
LANGUAGE sql VOLATILE AS $$
    SELECT (queen._uuid_head(p_now)
        || to_hex((8388608 + random() * 1048575)::integer) -- six digits: 8 (the variant) and five random ones
        || left(replace(p_partition_id::text, '-', ''), 10))::uuid::text
$$;

CREATE OR REPLACE FUNCTION queen._utc(p_at timestamptz) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT to_char(p_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')
$$;
COMMENT ON FUNCTION queen._utc(timestamptz) IS 'Formats a timestamp as UTC text with microseconds and a Z suffix.';

-- Returns the first 64 characters of a transaction id, which is what the id ranges of log_txns store. Counting
-- characters is slow, so it is avoided for short ids. The function is inlined.
CREATE OR REPLACE FUNCTION queen._id_prefix(p_id text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN octet_length(p_id) > 64 THEN left(p_id, 64) ELSE p_id END
$$;

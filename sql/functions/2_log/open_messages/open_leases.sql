-- In an unordered queue, a group's cursor is the last offset that was handed out. A message that has been handed out
-- and is not finished is open, and has a row in log_open_messages with its own lease and counters.
--
-- The id of a lease on open messages is a UUID of version 8. It holds the first offset, the number of offsets, a random
-- number and, like _draw_lease_id, the start of the partition id, so that acks and extensions find their rows by the
-- primary key. The number is 0 if the lease has several runs of offsets, which log_lease_members then lists.
-- api/internal/waiting/rows.go reads the same format. All functions in this file are inlined.
--
-- This is a lease on 3 offsets from 300 (hexadecimal 12c) on, in a partition whose id begins with 0194aabb-cc:
--
--   00000000-012c-8003-9f3a-510194aabbcc
--   00000000-012c                          the first offset, 48 bits
--                 8003                     the version 8, and the number of offsets in 12 bits
--                      9f3a-51             the variant, and 22 random bits
--                             0194aabbcc   the partition

-- Returns a new id. 32768 sets the version of the UUID, and 8388608 its variant.
CREATE OR REPLACE FUNCTION queen._draw_open_lease_id(p_partition_id uuid, p_first bigint, p_length bigint) RETURNS text
LANGUAGE sql VOLATILE AS $$
    SELECT (lpad(to_hex((p_first << 16) | 32768 | p_length), 16, '0') || to_hex((8388608 + random() * 4194303)::integer)
        || left(replace(p_partition_id::text, '-', ''), 10))::uuid::text
$$;

-- Reports whether a client's text is the id of an open lease. One regular expression for all of it would cost three times as much.
CREATE OR REPLACE FUNCTION queen._is_open_lease(p_id text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT (p_id COLLATE "C" LIKE '________-____-8___-____-____________' AND p_id COLLATE "C" NOT LIKE '%-%-%-%-%-%'
        AND p_id COLLATE "C" !~ '[^-0-9a-f]') IS TRUE
$$;

-- Reports whether a lease that a pop has drawn is one on a single open message.
CREATE OR REPLACE FUNCTION queen._is_single_lease(p_id text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_id COLLATE "C" LIKE '______________8001%'
$$;

-- Returns the first offset of an open lease.
CREATE OR REPLACE FUNCTION queen._lease_first(p_id text) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT ('x' || replace(left(p_id, 13), '-', ''))::bit(48)::bigint
$$;

-- Returns the number of offsets of an open lease, or 0 if it has several runs.
CREATE OR REPLACE FUNCTION queen._lease_length(p_id text) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT ('x' || substr(p_id, 16, 3))::bit(12)::integer
$$;

-- Returns the lease of one message of a slice. If the slice's lease has the length 1, each message has one of its own,
-- which differs only in the offset. A pop thus reads a segment once for any number of leases.
CREATE OR REPLACE FUNCTION queen._message_lease(p_slice_lease text, p_offset bigint) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    -- Bytes 3 to 8 of the offset replace the first 13 characters of the id. The other 23 stay.
    SELECT CASE WHEN queen._is_single_lease(p_slice_lease)
        THEN encode(substr(int8send(p_offset), 3, 4), 'hex') || '-' || encode(substr(int8send(p_offset), 7), 'hex')
            || right(p_slice_lease, 23)
        ELSE p_slice_lease END
$$;

-- Returns the runs of offsets that an open lease was given in a partition.
CREATE OR REPLACE FUNCTION queen._lease_spans(p_lease_id text, p_partition_id uuid)
RETURNS TABLE (first_offset bigint, last_offset bigint)
LANGUAGE sql STABLE AS $$
    SELECT queen._lease_first(p_lease_id), queen._lease_first(p_lease_id) + queen._lease_length(p_lease_id) - 1
    WHERE queen._lease_length(p_lease_id) > 0
    UNION ALL
    SELECT lower(u.span), upper(u.span) - 1
    FROM (
        SELECT unnest(m.partition_ids) AS id, unnest(m.spans) AS span FROM queen.log_lease_members m
        WHERE m.lease_id = p_lease_id AND queen._lease_length(p_lease_id) = 0
    ) u
    WHERE u.id = p_partition_id
$$;

-- Returns the messages that still have an open lease in a partition, whether or not it has expired.
CREATE OR REPLACE FUNCTION queen._leased_messages(p_lease_id text, p_partition_id uuid, p_group text)
RETURNS SETOF queen.log_open_messages
LANGUAGE sql STABLE AS $$
    SELECT m.*
    FROM queen._lease_spans(p_lease_id, p_partition_id) s
    CROSS JOIN LATERAL (
        SELECT * FROM queen.log_open_messages x
        WHERE x.partition_id = p_partition_id AND x.consumer_group = p_group
          AND x."offset" BETWEEN s.first_offset AND s.last_offset AND x.lease_id = p_lease_id COLLATE "C"
        OFFSET 0
    ) m
$$;

-- Returns a lease of either kind in a partition, or no row if it has been completed or replaced. It may have expired.
-- locker is the last transaction that locked or deleted its row without updating it.
CREATE OR REPLACE FUNCTION queen._held_lease(p_lease_id text, p_partition_id uuid, p_group text)
RETURNS TABLE (expires_at timestamptz, acquired_at timestamptz, locker xid)
LANGUAGE sql STABLE AS $$
    -- A lease on a cursor has its id in worker_id. xmax is 0 if nobody has locked the row, and equals xmin if its writer had.
    SELECT c.lease_expires_at, c.lease_acquired_at, nullif(nullif(c.xmax, c.xmin), '0') FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group AND c.worker_id = p_lease_id COLLATE "C"
      AND NOT queen._is_open_lease(p_lease_id)
    UNION ALL
    SELECT m.due_at, m.leased_at, nullif(nullif(m.xmax, m.xmin), '0')
    FROM (SELECT * FROM queen._lease_spans(p_lease_id, p_partition_id) WHERE queen._is_open_lease(p_lease_id) OFFSET 0) s
    CROSS JOIN LATERAL (
        SELECT x.due_at, x.leased_at, x.xmin, x.xmax FROM queen.log_open_messages x
        WHERE x.partition_id = p_partition_id AND x.consumer_group = p_group
          AND x."offset" BETWEEN s.first_offset AND s.last_offset AND x.lease_id = p_lease_id COLLATE "C"
        OFFSET 0
    ) m
    LIMIT 1
$$;

/*
 * A message that names a partition is stored there. In a queue that has the option spreadPartitions or
 * numberedPartitions, or is unordered, the functions of this folder choose a partition for each message for Default.
 * These *spread* partitions are named Default-N, and the number N tells their kind:
 *
 *   Kind       N             Queue               Message                  Chosen by            File
 *   numbered   0 to 1023     numberedPartitions  any                      Kafka's hash         numbered.sql
 *   hashed     0 to 1023     any other           with a key or an id      PostgreSQL's hash    spread.sql
 *                            any other, ordered  with neither             being unlocked       spread_locks.sql
 *   reserved   1996 to 1999  unordered           with a generated id      a digit of the id    reserved_partitions.sql
 *   pooled     2000 to 2255  unordered           without a key or an id   being unlocked       pooled_partitions.sql
 *   id pool    2400 to 2655  unordered, a task   with any other id        being unlocked       id_pool.sql
 *
 * An unordered queue has each kind once more for each of the other priorities, as Default-high-N and Default-low-N. Inside a push,
 * the number of such a partition is N plus the *base* of its priority, 3000 or 6000. Stored data depends on these names and ranges.
 * From 1996 on, the numbers have four digits, so their names sort as they do. For example, the number 5001 is 3000 + 2001, and so
 * stands for the pooled partition Default-high-2001.
 *
 * spread_groups.sql divides the groups of a push among the chosen partitions, and partitions.sql creates and locks them.
 */

-- Returns what precedes N in the names of the spread partitions of a priority. The function is inlined.
CREATE OR REPLACE FUNCTION queen._spread_prefix(p_priority text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE p_priority WHEN 'high' THEN 'Default-high-' WHEN 'low' THEN 'Default-low-' ELSE 'Default-' END
$$;

-- Returns the name of a spread partition. The number includes the base of its priority.
CREATE OR REPLACE FUNCTION queen._spread_name(p_number integer) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT ('{Default-,Default-high-,Default-low-}'::text[])[p_number / 3000 + 1] || (p_number % 3000)::text
$$;

-- The inverse of _spread_name. The function is inlined.
CREATE OR REPLACE FUNCTION queen._number_of(p_partition text) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT split_part(p_partition, '-', -1)::integer
        + CASE split_part(p_partition, '-', 2) WHEN 'high' THEN 3000 WHEN 'low' THEN 6000 ELSE 0 END
$$;

-- Returns the base of the priority to which a partition's number belongs. The function is inlined.
CREATE OR REPLACE FUNCTION queen._base_of(p_number integer) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_number / 3000 * 3000
$$;

CREATE OR REPLACE FUNCTION queen._is_default_or_spread(p_partition text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_partition ~ '^Default((-high|-low)?-[0-9]{1,4})?$'
$$;

CREATE OR REPLACE FUNCTION queen._first_reserved() RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 1996
$$;

-- Reports whether a partition's number is that of a hashed or numbered one. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_hashed(p_number integer) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_number % 3000 < queen._first_reserved()
$$;

CREATE OR REPLACE FUNCTION queen._is_reserved(p_partition text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_partition COLLATE "C" ~ '^Default(-high|-low)?-199[6-9]$'
$$;

CREATE OR REPLACE FUNCTION queen._first_pooled() RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 2000
$$;

CREATE OR REPLACE FUNCTION queen._last_pooled() RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 2255
$$;

-- The functions for pools take a base, which is that of a priority for its first pool, and this much more for its id pool.
CREATE OR REPLACE FUNCTION queen._id_pool_shift() RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 400
$$;

-- Reports whether a name is that of a partition in the pool with this base. The function is inlined, and its range can bound
-- an index scan. A push tests each partition that it passes over, which a regular expression would make several times as
-- expensive.
CREATE OR REPLACE FUNCTION queen._is_pooled(p_partition text, p_base integer) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_partition COLLATE "C" >= queen._spread_name(p_base + queen._first_pooled())
        AND p_partition COLLATE "C" <= queen._spread_name(p_base + queen._last_pooled())
        AND p_partition COLLATE "C" LIKE '%-____' -- four digits, because Default-21 sorts within the range too
        AND rtrim(p_partition COLLATE "C", '0123456789') = ANY ('{Default-,Default-high-,Default-low-}')
$$;

-- Reports whether a name is that of a partition in the id pool (2400 to 2655) of any priority. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_in_id_pool(p_partition text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_partition COLLATE "C" ~ '^Default(-high|-low)?-2([45][0-9]{2}|6[0-4][0-9]|65[0-5])$'
$$;

-- Returns the partitions of a queue that have a name of _spread_name. The function is inlined.
CREATE OR REPLACE FUNCTION queen._spread_partitions(p_queue_id uuid) RETURNS TABLE (id uuid, number integer)
LANGUAGE sql STABLE AS $$
    SELECT p.id, queen._number_of(p.name) FROM queen.log_partitions p
    WHERE p.queue_id = p_queue_id AND p.name BETWEEN 'Default-0' AND 'Default-low-9999'
      AND queen._is_default_or_spread(p.name)
    ORDER BY p.name -- an ordered range forces the name index
$$;

-- Returns the partitions of a queue whose names begin with a prefix that ends in a hyphen. The function is inlined.
CREATE OR REPLACE FUNCTION queen._prefixed_partitions(p_queue_id uuid, p_prefix text) RETURNS TABLE (id uuid)
LANGUAGE sql STABLE AS $$
    SELECT p.id FROM queen.log_partitions p
    WHERE p.queue_id = p_queue_id AND p.name BETWEEN p_prefix || '0' AND p_prefix || '9999'
    ORDER BY p.name -- an ordered range forces the name index
$$;

-- Reports whether a queue may have partitions for high or low priority. It takes one index lookup.
CREATE OR REPLACE FUNCTION queen._has_priorities(p_queue_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM FROM queen.log_partitions p
    WHERE p.queue_id = p_queue_id AND p.name BETWEEN 'Default-high-0' AND 'Default-low-9999' ORDER BY p.name LIMIT 1;
    RETURN FOUND;
END $$;

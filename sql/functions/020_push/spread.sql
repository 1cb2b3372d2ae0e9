-- With the queue option spreadPartitions or numberedPartitions, or with ordered set to false, messages for the
-- partition Default go to Default-0, Default-1 and so on. An unordered queue has further partitions for the messages
-- that have neither a key nor a transaction id; see pooled_partitions.sql and reserved_partitions.sql.

-- Returns the name of a spread partition. The number includes the base of its priority; see priorities.sql.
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

-- Returns the partition number for a key or transaction id. Stored data depends on this function never changing.
CREATE OR REPLACE FUNCTION queen._spread_number(p_text text, p_partitions integer) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT ((hashtextextended(p_text COLLATE "C", 0) & 9223372036854775807) % p_partitions)::integer
$$;

-- Returns the partition number that a message's key, or else its transaction id, selects in a queue with p_spread and
-- p_numbered as its options. Returns NULL if the message has neither, or the queue has neither option.
-- p_unordered_queue is the queue's name, or NULL if it is ordered.
CREATE OR REPLACE FUNCTION queen._message_number(
    p_id text,
    p_key text,
    p_headers text,
    p_spread integer,
    p_numbered integer,
    p_unordered_queue text
) RETURNS integer
LANGUAGE sql STABLE AS $$
    SELECT CASE
        WHEN p_numbered > 0
            THEN coalesce(queen._key_number(p_key, p_headers, p_numbered), queen._spread_number(p_id, p_numbered))
        WHEN p_spread > 0 THEN coalesce(
            CASE WHEN p_key IS NULL AND substr(p_id, 15, 1) = '8' THEN queen._reserved_number(p_unordered_queue, p_id) END,
            queen._spread_number(coalesce(p_key, p_id), p_spread))
    END
$$;

-- Returns the partition in which a message for p_partition is stored. The other arguments are those of _message_number.
CREATE OR REPLACE FUNCTION queen._spread_target(
    p_partition text,
    p_id text,
    p_spread integer,
    p_numbered integer,
    p_key text,
    p_headers text,
    p_unordered_queue text
) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT coalesce(CASE WHEN p_partition = 'Default' THEN queen._spread_name(
        queen._message_number(p_id, p_key, p_headers, p_spread, p_numbered, p_unordered_queue)
            + CASE WHEN p_unordered_queue IS NULL THEN 0 ELSE queen._priority_base(p_headers) END) END, p_partition)
$$;

CREATE OR REPLACE FUNCTION queen._is_default_or_spread(p_partition text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_partition ~ '^Default((-high|-low)?-[0-9]{1,4})?$'
$$;

-- Raises the error for a read of a spread queue that has no partition to read.
CREATE OR REPLACE FUNCTION queen._raise_spread_read(p_code text, p_tenant_id uuid, p_queue text) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM queen._raise(p_code, format('partition is required: queue %s %s, so new messages are in %s to %s%s, not '
        'in Default', to_json(p_queue),
        CASE WHEN q.numbered_partitions > 0 THEN 'has numberedPartitions' WHEN q.ordered THEN 'has spreadPartitions'
            ELSE 'is unordered' END,
        queen._spread_name(0), queen._spread_name(greatest(q.spread_partitions, q.numbered_partitions) - 1),
        CASE WHEN NOT q.ordered THEN format(' or from %s on', queen._spread_name(queen._first_reserved())) END),
        'partition')
    FROM queen._named_queue(p_tenant_id, p_queue) q;
END $$;

-- Returns the partitions of a queue that have a name of _spread_name. The function is inlined.
CREATE OR REPLACE FUNCTION queen._spread_partitions(p_queue_id uuid) RETURNS TABLE (id uuid, number integer)
LANGUAGE sql STABLE AS $$
    SELECT p.id, queen._number_of(p.name) FROM queen.log_partitions p
    WHERE p.queue_id = p_queue_id AND p.name BETWEEN 'Default-0' AND 'Default-low-9999'
      AND queen._is_default_or_spread(p.name)
    ORDER BY p.name -- an ordered range forces the name index
$$;

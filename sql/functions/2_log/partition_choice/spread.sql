-- A message's key, or else its transaction id, selects one of the hashed or numbered partitions.

-- Returns the partition number for a key or transaction id. Stored data depends on this function never changing.
CREATE OR REPLACE FUNCTION queen._spread_number(p_text text, p_partitions integer) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT ((hashtextextended(p_text COLLATE "C", 0) & 9223372036854775807) % p_partitions)::integer -- the mask clears the sign bit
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
            -- A generated id is a UUID of version 8, and selects a reserved partition of an unordered queue.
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

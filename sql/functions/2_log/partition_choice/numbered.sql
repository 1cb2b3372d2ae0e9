-- A queue with the option numberedPartitions is spread like one with spreadPartitions, but it hashes keys as Kafka's
-- Java client does, and it has exactly the partitions Default-0 to Default-(N-1).

-- Returns the 32-bit MurmurHash2 of p_bytes with Kafka's seed, as an unsigned number. Stored data depends on this
-- function never changing. The multiplier has 31 bits, so no product overflows.
CREATE OR REPLACE FUNCTION queen._murmur2(p_bytes bytea) RETURNS bigint
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
    v_multiplier CONSTANT bigint := 1540483477; -- 0x5bd1e995
    v_mask CONSTANT bigint := 4294967295; -- 32 bits
    v_length integer := length(p_bytes);
    v_hash bigint := 2538058380 # v_length; -- the seed is 0x9747b28c, and # is XOR
    v_word bigint;
BEGIN
    -- With this padding, the last one to three bytes are read as a word too.
    p_bytes := p_bytes || decode('000000', 'hex');
    FOR i IN 0 .. v_length - 1 BY 4 LOOP
        v_word := get_byte(p_bytes, i) + get_byte(p_bytes, i + 1) * 256 + get_byte(p_bytes, i + 2) * 65536
            + get_byte(p_bytes, i + 3) * 16777216::bigint;
        IF i + 4 <= v_length THEN
            v_word := (v_word * v_multiplier) & v_mask;
            v_hash := ((v_hash * v_multiplier) # ((v_word # (v_word >> 24)) * v_multiplier)) & v_mask;
        ELSE
            v_hash := ((v_hash # v_word) * v_multiplier) & v_mask;
        END IF;
    END LOOP;
    v_hash := ((v_hash # (v_hash >> 13)) * v_multiplier) & v_mask;
    RETURN v_hash # (v_hash >> 15);
END $$;

-- Returns the bytes in the header regent-kafka-key, or NULL if it is missing or is not padded base64. Line breaks are
-- allowed, because PostgreSQL's encode function writes them.
CREATE OR REPLACE FUNCTION queen._header_key(p_headers text) RETURNS bytea
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
    v_text text COLLATE "C" := translate(p_headers::jsonb ->> 'regent-kafka-key', E'\r\n', '');
BEGIN
    RETURN CASE WHEN length(v_text) % 4 = 0 AND v_text ~ '^[A-Za-z0-9+/]*={0,2}$' THEN decode(v_text, 'base64') END;
END $$;

-- Returns the partition number of a message in a numbered queue, or NULL if it has no key.
CREATE OR REPLACE FUNCTION queen._key_number(p_key text, p_headers text, p_partitions integer) RETURNS integer
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    -- Like Kafka, this clears the sign bit of the hash.
    SELECT ((queen._murmur2(coalesce(queen._header_key(p_headers), convert_to(p_key, 'UTF8'))) & 2147483647)
        % p_partitions)::integer
$$;

-- Returns n for the name Default-n, and NULL for any other name, including Default-01.
CREATE OR REPLACE FUNCTION queen._partition_number(p_partition text) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT substring(p_partition COLLATE "C" FROM '^Default-(0|[1-9][0-9]{0,3})$')::integer
$$;

-- Reports whether a queue with p_numbered as its option numberedPartitions rejects messages for a partition.
CREATE OR REPLACE FUNCTION queen._rejects_partition(p_numbered integer, p_partition text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_numbered > 0 AND p_partition <> 'Default'
        AND (queen._partition_number(p_partition) < p_numbered) IS NOT TRUE
$$;

-- Raises QN400 if a queue with p_numbered as its option numberedPartitions rejects messages for a partition.
CREATE OR REPLACE FUNCTION queen._check_numbered(p_queue text, p_numbered integer, p_partition text) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF queen._rejects_partition(p_numbered, p_partition) THEN
        PERFORM queen._raise('QN400', format('partition %s does not exist: queue %s has numberedPartitions, %s to %s; '
            'omit the partition and pass its name as the key', to_json(p_partition), to_json(p_queue),
            queen._spread_name(0), queen._spread_name(p_numbered - 1)), 'partition');
    END IF;
END $$;

/*
 * Rejects a partition that the caller has just inserted if its queue is gone or numbered. All valid partitions of a
 * numbered queue exist, so pushes need no other check. The insert has waited for any transaction that was removing the
 * queue or setting the option, which is why this must be a later statement.
 *
 * Raises:    QN400; 40001 if the queue is gone, and for Default, which means that the option was set after the caller
 *            had read it.
 */
CREATE OR REPLACE FUNCTION queen._check_new_partition(p_queue_id uuid, p_partition text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue record;
BEGIN
    SELECT q.name, q.numbered_partitions INTO r_queue FROM queen.queues q WHERE q.id = p_queue_id;
    IF NOT FOUND THEN
        PERFORM queen._raise('40001', 'a queue was deleted meanwhile; retry the call');
    ELSIF r_queue.numbered_partitions > 0 AND p_partition = 'Default' THEN
        PERFORM queen._raise('40001', 'numberedPartitions was set meanwhile; retry the call');
    ELSIF r_queue.numbered_partitions > 0 THEN
        PERFORM queen._check_numbered(r_queue.name, r_queue.numbered_partitions, p_partition);
    END IF;
END $$;

-- Returns the name of a partition's queue. Raises QN404 unless the partition belongs to the tenant.
CREATE OR REPLACE FUNCTION queen._stream_source(p_tenant_id uuid, p_partition_id uuid) RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_queue text;
BEGIN
    SELECT (SELECT q.name FROM queen.queues q WHERE q.id = o.queue_id) INTO v_queue
    FROM queen._owner(p_partition_id) o WHERE o.tenant_id = p_tenant_id;
    IF NOT FOUND THEN
        PERFORM queen._raise('QN404', 'partition not found', 'partition_id');
    END IF;
    RETURN v_queue;
END $$;

/*
 * Takes the locks for writing a query's state in a partition and for pushing to the given sinks. Returns the name of
 * the source queue.
 *
 * Locks:     the query FOR KEY SHARE, against a reset; _stream_state_lock; missing queues and partitions; then the
 *            partitions in id order. The lock on the source partition excludes its deletion.
 * Isolation: READ COMMITTED only.
 * Raises:    QN404 unless the partition and the query belong to the tenant.
 */
CREATE OR REPLACE FUNCTION queen._lock_stream_state(
    p_tenant_id uuid,
    p_query_id uuid,
    p_partition_id uuid,
    p_sink_queues text[] DEFAULT NULL,
    p_sink_partitions text[] DEFAULT NULL
) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._require_read_committed(), queen._stream_source(p_tenant_id, p_partition_id);
    PERFORM FROM queen_streams.queries q WHERE q.id = p_query_id AND q.tenant_id = p_tenant_id FOR KEY SHARE;
    IF NOT FOUND THEN
        PERFORM queen._raise('QN404', 'query not found');
    END IF;
    PERFORM pg_advisory_xact_lock(queen._stream_state_lock(p_query_id, p_partition_id));
    PERFORM queen._lock_transaction(p_sink_queues, p_sink_partitions, ARRAY[p_partition_id], p_tenant_id);
    -- The partition may have been deleted during a wait.
    RETURN queen._stream_source(p_tenant_id, p_partition_id);
END $$;

-- Returns the member windowEnd of a value if it is a number. JSON operators reject a NUL escape anywhere in their
-- input, so it is replaced first.
CREATE OR REPLACE FUNCTION queen._window_end(p_value json) RETURNS numeric
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_end json := replace(p_value::text, E'\\u0000', E'\\u0001')::json -> 'windowEnd';
BEGIN
    IF json_typeof(v_end) IS DISTINCT FROM 'number' THEN
        RETURN NULL;
    ELSIF length(v_end::text) < 1000 AND v_end::text !~ '[eE]' THEN
        RETURN v_end::text::numeric; -- without the cost of an exception block
    END IF;
    BEGIN
        RETURN v_end::text::numeric;
    EXCEPTION WHEN numeric_value_out_of_range THEN
        PERFORM queen._raise('QN400', 'the windowEnd of a value is out of range', 'windowEnd');
    END;
    RETURN NULL;
END $$;

/*
 * Checks that each key is as the caller read it: last written at the given time, or absent for -infinity. A NULL time
 * sets no condition. A lease does not make this unnecessary, because a cycle without an ack needs none.
 *
 * Locks:     the caller holds those of _lock_stream_state.
 * Raises:    QN409 with detail p_if_updated_at if a key has changed.
 */
CREATE OR REPLACE FUNCTION queen._check_stream_state(
    p_query_id uuid,
    p_partition_id uuid,
    p_keys text[],
    p_if_updated_at timestamptz[]
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._raise('QN409',
        format('state key %s has changed since it was read; read the state again', to_json(u.key)), 'p_if_updated_at')
    FROM unnest(p_keys, p_if_updated_at) u (key, expected)
    WHERE u.expected IS NOT NULL AND u.expected <> coalesce((
        SELECT s.updated_at FROM queen_streams.state s
        WHERE s.partition_id = p_partition_id AND s.query_id = p_query_id AND s.key = u.key COLLATE "C"), '-infinity');
END $$;

/*
 * Stores values as written at p_now, and deletes the keys whose value is NULL. The last entry of a repeated key wins.
 * Returns the number of keys to delete that did not exist. p_windows has the member windowEnd of each value that is an envelope.
 *
 * Locks:     the caller holds those of _lock_stream_state.
 * Raises:    QN400 for a key that is NULL or too long; QN409 for plaintext if the partition's queue is encrypted.
 */
CREATE OR REPLACE FUNCTION queen._write_stream_state(
    p_query_id uuid,
    p_partition_id uuid,
    p_keys text[],
    p_values json[],
    p_windows json[],
    p_now timestamptz
) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_deletes text[];
    v_key text;
    v_missing integer := 0;
BEGIN
    IF EXISTS (SELECT FROM unnest(p_keys) k WHERE k IS NULL OR octet_length(k) > 2048) THEN
        PERFORM queen._raise('QN400', 'a state key must not be null or longer than 2048 bytes', 'key');
    ELSIF (SELECT q.encryption_enabled FROM queen.queues q
        WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = p_partition_id)) THEN
        PERFORM queen._raise('QN409',
            'the queue is encrypted: store the state of its streams over HTTP, through a server with the key', 'value')
        FROM unnest(p_values) v (value) WHERE v.value IS NOT NULL AND NOT queen._are_envelopes(ARRAY[v.value::text]);
    END IF;
    WITH latest AS (
        SELECT DISTINCT ON (1) u.key COLLATE "C" AS key, u.value, u.window_end
        FROM unnest(p_keys, p_values, p_windows) WITH ORDINALITY u (key, value, window_end, ord)
        ORDER BY 1, u.ord DESC
    ), stored AS (
        INSERT INTO queen_streams.state (partition_id, query_id, key, value, window_end, updated_at, indexed_at)
        SELECT p_partition_id, p_query_id, l.key, l.value, queen._window_end(coalesce(l.window_end, l.value)), p_now, p_now
        FROM latest l WHERE l.value IS NOT NULL
        ON CONFLICT (partition_id, query_id, key) DO UPDATE
        SET value = excluded.value, window_end = excluded.window_end, updated_at = excluded.updated_at
    )
    SELECT coalesce(array_agg(l.key), '{}') INTO v_deletes FROM latest l WHERE l.value IS NULL;
    -- A loop, because key = ANY (...) may be planned as a filter on all keys of the partition.
    FOREACH v_key IN ARRAY v_deletes LOOP
        DELETE FROM queen_streams.state s
        WHERE s.partition_id = p_partition_id AND s.query_id = p_query_id AND s.key = v_key;
        v_missing := v_missing + (NOT FOUND)::integer;
    END LOOP;
    RETURN v_missing;
END $$;

-- Returns the name of a sink's task for a queue in maintenance_leases.
CREATE OR REPLACE FUNCTION queen._sink_lease_name(
    p_sink text,
    p_queue text
) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 'sink:' || p_sink || ':' || p_queue
$$;

-- Returns the key-value row of a sink's pointer (p_kind is committed) or intent, or NULL.
CREATE OR REPLACE FUNCTION queen._sink_value(
    p_sink text,
    p_queue text,
    p_kind text
) RETURNS queen.kv
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_key text := queen._sink_key(p_sink, p_queue, p_kind);
BEGIN
    RETURN (
        SELECT k FROM queen.kv k
        WHERE k.tenant_id = queen._sink_tenant() AND k.namespace = 'queen-s3' AND k.key = v_key);
END $$;

-- Stores a sink's pointer or intent without expiry and returns its version.
CREATE OR REPLACE FUNCTION queen._put_sink_value(
    p_sink text,
    p_queue text,
    p_kind text,
    p_value jsonb
) RETURNS bigint
LANGUAGE sql VOLATILE AS $$
    INSERT INTO queen.kv AS k (tenant_id, namespace, key, value)
    VALUES (queen._sink_tenant(), 'queen-s3', queen._sink_key(p_sink, p_queue, p_kind), p_value)
    ON CONFLICT (tenant_id, namespace, key) DO UPDATE
    SET value = EXCLUDED.value, version = EXCLUDED.version, expires_at = NULL, updated_at = EXCLUDED.updated_at
    RETURNING k.version
$$;

/*
 * Checks that the caller still owns a sink's task and that the pointer has version p_version (NULL: there is none).
 * Both then hold until the transaction ends.
 *
 * Locks:     the pointer's row, the task's row, then the row of sink_queues.
 * Isolation: READ COMMITTED only.
 * Raises:    40001 if either check fails; QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen._lock_sink(
    p_sink text,
    p_queue text,
    p_fence bigint,
    p_version bigint
) RETURNS queen.sink_queues
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_key text := queen._sink_key(p_sink, p_queue, 'committed');
    v_version bigint;
    r_sink queen.sink_queues;
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    SELECT k.version INTO v_version FROM queen.kv k
    WHERE k.tenant_id = queen._sink_tenant() AND k.namespace = 'queen-s3' AND k.key = v_key
    FOR UPDATE;
    PERFORM FROM queen.maintenance_leases l
    WHERE l.task = queen._sink_lease_name(p_sink, p_queue) AND l.fence = p_fence AND l.lease_until IS NOT NULL AND l.enabled
    FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        PERFORM queen._raise('40001', 'this server no longer owns the sink''s task');
    ELSIF v_version IS DISTINCT FROM p_version THEN
        PERFORM queen._raise('40001', 'the sink''s pointer has changed');
    END IF;
    SELECT * INTO STRICT r_sink FROM queen.sink_queues a WHERE a.queue = p_queue AND a.sink = p_sink FOR NO KEY UPDATE;
    RETURN r_sink;
END $$;

-- Reports whether a deleted queue of this name may still hold messages from p_since on. They are recorded as lost
-- when they are reclaimed, so the pointer must not pass them before.
CREATE OR REPLACE FUNCTION queen._sink_awaits_reclaim(
    p_queue text,
    p_since timestamptz
) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT EXISTS (
        SELECT FROM queen.queues q
        JOIN queen.log_partitions p ON p.queue_id = q.id AND p.last_write_at >= p_since - interval '2 seconds'
        WHERE q.tenant_id = queen._sink_tenant() AND q.name = p_queue AND q.deleted_at IS NOT NULL)
$$;

-- Returns a partition's first segment with messages from offset p_from on that is stamped at or after p_since, with
-- the cumulative bytes before it. Scanning a short range costs less than a binary search. The function is inlined.
CREATE OR REPLACE FUNCTION queen._sink_first_segment(
    p_partition_id uuid,
    p_from bigint,
    p_head_offset bigint,
    p_oldest_live_at timestamptz,
    p_since timestamptz
) RETURNS TABLE (base_offset bigint, created_at timestamptz, cum_before bigint)
LANGUAGE sql STABLE AS $$
    SELECT s.base_offset, s.created_at, s.cum_bytes - s.orig_bytes
    FROM queen.log_segments s
    WHERE s.partition_id = p_partition_id AND s.created_at >= p_since AND s.frames > 0 AND s.base_offset >= (
        SELECT CASE WHEN p_oldest_live_at >= p_since OR p_head_offset - p_from < 32 THEN p_from
                    ELSE queen._first_base_since(p_partition_id, p_from, p_head_offset, p_since) END)
    ORDER BY s.base_offset
    LIMIT 1
$$;

/*
 * Estimates the uncompressed size of archived messages: their bytes and the other fields of each row.
 *
 * Those fields are taken as 200 bytes for each message.
 */
CREATE OR REPLACE FUNCTION queen._sink_weight(
    p_bytes bigint,
    p_messages bigint
) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_bytes + 200 * p_messages
$$;

-- Reports whether p_holder may claim a sink's task. A holder need not wait for its own lease to expire, so it
-- continues immediately after a database failover.
CREATE OR REPLACE FUNCTION queen._sink_claimable(
    r_task queen.maintenance_leases,
    p_holder text
) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT r_task.enabled AND r_task.next_due_at <= clock_timestamp()
        AND (r_task.lease_until IS NULL OR r_task.lease_until <= clock_timestamp() OR r_task.holder = p_holder)
$$;

-- Reports whether an archived queue exists, or was deleted and still has a window or losses to commit.
CREATE OR REPLACE FUNCTION queen._sink_is_active(r_sink queen.sink_queues) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT r_sink.has_intent
        OR EXISTS (SELECT FROM queen._named_queue(queen._sink_tenant(), r_sink.queue))
        OR EXISTS (SELECT FROM queen.sink_losses l WHERE l.queue = r_sink.queue AND l.sink = r_sink.sink)
$$;

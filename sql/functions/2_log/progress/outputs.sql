-- Outputs and progress are stored in the key-value namespace regent.jobs, so that they expire and count toward its quota like other
-- keys. The key-value functions refuse to write there.

-- Returns the key of an output, or without p_group the prefix of those of a message. Keys sort by partition and offset.
-- Release 5 wrote the offset without the hyphen and the zeros, so its keys follow all of these in their partition.
--
-- For example, offset 42 has output/<partition id>/-0000000000000000042/<group>. A bigint has up to 19 digits.
CREATE OR REPLACE FUNCTION queen._output_key(p_partition_id uuid, p_offset bigint, p_group text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT concat('output/', p_partition_id, '/-', lpad(p_offset::text, 19, '0'), '/', p_group)
$$;

-- Returns the key of a message's progress, which sorts with its outputs and is deleted with them. It has a row of its own,
-- because a handler's transaction may hold that of the output.
CREATE OR REPLACE FUNCTION queen._progress_key(p_partition_id uuid, p_offset bigint, p_group text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT concat('output/', p_partition_id, '/-', lpad(p_offset::text, 19, '0'), ':', p_group)
$$;

-- Returns a row if a live lease holds a message. delivery has the members that are stored with its output. The function is inlined.
CREATE OR REPLACE FUNCTION queen._live_delivery(p_partition_id uuid, p_group text, p_offset bigint, p_lease_id text, p_now timestamptz)
RETURNS TABLE (delivery jsonb, expires_at timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT jsonb_build_object('worker', m.worker_name, 'attempts', m.attempts), m.due_at
    FROM queen.log_open_messages m
    WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" = p_offset
      AND (m.lease_id = p_lease_id COLLATE "C" AND m.due_at > p_now) IS TRUE
    UNION ALL
    SELECT jsonb_build_object('worker', c.worker_name,
        'attempts', greatest(queen._deliveries(c, p_offset), CASE WHEN c.lease_conflated THEN c.attempt_count END)), c.lease_expires_at
    FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group
      AND (c.worker_id = p_lease_id COLLATE "C" AND c.lease_expires_at > p_now AND p_offset > c.committed
          AND p_offset <= c.batch_end) IS TRUE
    LIMIT 1
$$;

-- Reports whether an output or progress exceeds 64 KiB. An envelope, which is the encrypted form of a value, is a third larger.
CREATE OR REPLACE FUNCTION queen._is_too_large_value(p_value text, p_encrypted boolean) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT octet_length(p_value) > CASE WHEN p_encrypted THEN 88000 ELSE 65536 END
$$;

-- Implements set_output_v1 and set_progress_v1. p_kind is output or progress.
--
-- With p_error, it stores that text in place of the value. Without p_ttl_seconds, the value of a task's job stays as long as the job,
-- and any other for a day. The longest time is 365 days.
CREATE OR REPLACE FUNCTION queen._store_job_value(
    p_kind text,
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_value json,
    p_group text,
    p_ttl_seconds integer,
    p_tenant_id uuid,
    p_error text
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_group text := coalesce(p_group, '__QUEUE_MODE__');
    v_now timestamptz := clock_timestamp();
    v_encrypted boolean;
    v_stays boolean; -- with its job
    v_delivery jsonb;
BEGIN
    SELECT q.encryption_enabled, q.records_completions AND p_ttl_seconds IS NULL INTO v_encrypted, v_stays
    FROM queen._owner(p_partition_id) o JOIN queen.queues q ON q.id = o.queue_id WHERE o.tenant_id = v_tenant;
    IF FOUND THEN
        -- The lease must be live, or have reserved the output. Otherwise v_delivery stays NULL.
        v_delivery := coalesce((SELECT d.delivery FROM queen._live_delivery(p_partition_id, v_group, p_offset, p_lease_id, v_now) d),
            CASE WHEN p_kind = 'output' THEN queen._reserved_delivery(v_tenant, p_partition_id, v_group, p_offset, p_lease_id) END);
    END IF;
    IF p_value IS NULL THEN
        PERFORM queen._raise('QN400', p_kind || ' must not be null; write the JSON null', p_kind);
    ELSIF p_ttl_seconds NOT BETWEEN 1 AND 31536000 THEN
        PERFORM queen._raise('QN400', 'ttlSeconds must be from 1 to 31536000', 'ttlSeconds');
    ELSIF v_delivery IS NULL THEN
        PERFORM queen._raise('QN409', 'invalid or expired lease', 'leaseId');
    ELSIF v_encrypted AND p_error IS NULL AND NOT queen._are_envelopes(ARRAY[p_value::text]) THEN
        PERFORM queen._raise('QN409', format('the queue is encrypted: store the %s of its jobs over HTTP', p_kind), p_kind);
    ELSIF queen._is_too_large_value(p_value::text, v_encrypted) THEN
        PERFORM queen._raise('QN413', p_kind || ' is larger than 64 KiB', p_kind);
    END IF;
    PERFORM queen._check_surrogates(ARRAY[p_value]);
    PERFORM queen._kv_put(v_tenant, 'regent.jobs', CASE p_kind WHEN 'output' THEN queen._output_key(p_partition_id, p_offset, v_group)
        ELSE queen._progress_key(p_partition_id, p_offset, v_group) END,
        v_delivery || jsonb_build_object(CASE WHEN p_error IS NULL THEN p_kind ELSE 'error' END,
            coalesce(queen._clip_error(p_error, 1000), p_value::text)),
        CASE WHEN NOT v_stays THEN v_now + make_interval(secs => coalesce(p_ttl_seconds, 86400)) END, p_expect => NULL, p_now => v_now);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;

-- Returns the first of the given keys in the namespace that has not expired, or NULL.
CREATE OR REPLACE FUNCTION queen._job_value(p_tenant_id uuid, VARIADIC p_keys text[]) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT k.value FROM unnest(p_keys) u (key) CROSS JOIN LATERAL (
            SELECT x.value, x.expires_at FROM queen.kv x
            WHERE x.tenant_id = p_tenant_id AND x.namespace = 'regent.jobs' AND x.key = u.key OFFSET 0) k
        WHERE (k.expires_at <= statement_timestamp()) IS NOT TRUE LIMIT 1);
END $$;

-- Returns the keys under which the output of a message can be, in order of precedence. The function is inlined.
--
-- They are the current key, that of release 5, and that of an awaited output.
CREATE OR REPLACE FUNCTION queen._output_keys(p_partition_id uuid, p_offset bigint, p_group text) RETURNS text[]
LANGUAGE sql STABLE AS $$
    SELECT ARRAY[queen._output_key(p_partition_id, p_offset, p_group), concat_ws('/', 'output', p_partition_id, p_offset, p_group),
        queen._awaited_key(p_partition_id, p_offset, p_group)]
$$;

-- Returns what set_output_v1 has stored for a message, or else its reservation, or NULL.
CREATE OR REPLACE FUNCTION queen._stored_output(p_tenant_id uuid, p_partition_id uuid, p_offset bigint, p_group text) RETURNS jsonb
LANGUAGE sql STABLE AS $$
    SELECT queen._job_value(p_tenant_id, VARIADIC queen._output_keys(p_partition_id, p_offset, p_group))
$$;

/*
 * Deletes the outputs of the offsets from p_from to below p_below in each partition, in one group or with NULL in all,
 * and returns their number. Without either bound, it includes those of release 5, which otherwise expire.
 *
 * Locks:     the keys, SKIP LOCKED, because they come first in the lock order.
 */
CREATE OR REPLACE FUNCTION queen._delete_outputs(p_ids uuid[], p_from bigint[], p_below bigint[], p_group text, p_max integer)
RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_count integer;
BEGIN
    DELETE FROM queen.kv k WHERE k.ctid = ANY (ARRAY(
        SELECT locked.ctid FROM unnest(p_ids, p_from, p_below) span (id, first, below)
        CROSS JOIN LATERAL (
            SELECT (SELECT q.tenant_id FROM queen.queues q WHERE q.id = p.queue_id),
                queen._output_key(span.id, coalesce(span.first, 0), p_group => NULL),
                -- '0' is the character after '/', so this bound includes every key of the partition.
                CASE WHEN coalesce(span.first, span.below) IS NULL THEN concat('output/', span.id, '0')
                    ELSE queen._output_key(span.id, coalesce(span.below, queen._max_offset()), p_group => NULL) END
            FROM queen.log_partitions p WHERE p.id = span.id
            OFFSET 0
        ) keys (tenant_id, low, high)
        CROSS JOIN LATERAL (
            SELECT x.ctid FROM queen.kv x
            WHERE x.tenant_id = keys.tenant_id AND x.namespace = 'regent.jobs'
              AND x.key >= keys.low COLLATE "C" AND x.key < keys.high COLLATE "C"
              -- The group follows a prefix that is as long as keys.low.
              AND (substr(x.key, length(keys.low) + 1) <> p_group) IS NOT TRUE
            FOR UPDATE SKIP LOCKED) locked
        LIMIT p_max));
    GET DIAGNOSTICS v_count = ROW_COUNT;
    RETURN v_count;
END $$;

-- Completes the limits of a call with the defaults: the bytes of a new value and of its key, the keys that a call may
-- touch, the bytes of values that its getMany and getPrefix may return, and the keys on a page.
CREATE OR REPLACE FUNCTION queen._kv_limits(p_limits jsonb) RETURNS jsonb
LANGUAGE sql IMMUTABLE AS $$
    SELECT '{"valueBytes": 65536, "keyBytes": 2048, "keys": 1024, "readBytes": 4194304, "page": 1000}'::jsonb
        || coalesce(p_limits, '{}')
$$;

-- Validates all operations and returns their indexes, from 0, in execution order: single keys by namespace and key, which is
-- the lock order, then getMany and getPrefix. A NULL p_operations stands for a document that is not an array.
CREATE OR REPLACE FUNCTION queen._kv_execution_order(
    p_operations jsonb[],
    p_limits jsonb
) RETURNS integer[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_path text := CASE WHEN p_limits @> '{"transaction": true}' THEN 'kv' ELSE 'operations' END;
    v_keys integer := 0;
    v_order integer[];
    v_repeated integer;
BEGIN
    IF p_operations IS NULL THEN
        PERFORM queen._kv_reject(v_path, 'must be an array', 'kv_bad_body');
    END IF;
    FOR v_index IN 0 .. cardinality(p_operations) - 1
    LOOP
        v_keys := v_keys
            + queen._check_kv_operation(p_operations[v_index + 1], format('%s[%s]', v_path, v_index), p_limits);
        IF v_keys > (p_limits -> 'keys')::integer THEN
            PERFORM queen._kv_reject(v_path, format('may touch at most %s keys', p_limits -> 'keys'),
                'kv_too_many_keys');
        END IF;
    END LOOP;
    IF cardinality(p_operations) = 1 THEN
        RETURN '{0}'::integer[];
    END IF;
    -- name is {namespace, key}, or NULL for getMany and getPrefix, which therefore sort last. o.writes counts the writes of the key so
    -- far, so v_repeated is the first operation that writes one again.
    SELECT array_agg(o.index ORDER BY o.name, o.index), min(o.index) FILTER (WHERE o.writes > 1)
    INTO v_order, v_repeated
    FROM (
        SELECT k.index, k.name, count(*) FILTER (WHERE k.writes) OVER (PARTITION BY k.name ORDER BY k.index) AS writes
        FROM (
            SELECT e.n::integer - 1 AS index, e.op ->> 'op' NOT LIKE 'get%' AS writes,
                CASE WHEN e.op ->> 'op' NOT IN ('getMany', 'getPrefix')
                    THEN ARRAY[coalesce(e.op ->> 'ns', e.op ->> 'namespace'), e.op ->> 'key'] END COLLATE "C" AS name
            FROM unnest(p_operations) WITH ORDINALITY e (op, n)
            OFFSET 0 -- keeps the values out of the sort
        ) k
    ) o;
    IF v_repeated IS NOT NULL THEN
        PERFORM queen._kv_reject(format('%s[%s].key', v_path, v_repeated), 'is written twice in this call',
            'kv_duplicate_key_in_call');
    END IF;
    RETURN coalesce(v_order, '{}');
END $$;

/*
 * Executes a validated put, putIfAbsent, incr or delete and returns its result.
 *
 * Raises:    QN409 if a required operation is not applied; the detail is the JSON that the HTTP API returns.
 */
CREATE OR REPLACE FUNCTION queen._kv_write(
    p_tenant uuid,
    p_namespace text,
    p_op jsonb,
    p_index integer,
    p_now timestamptz
) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_kind text := p_op ->> 'op';
    v_key text := p_op ->> 'key';
    v_expect bigint := CASE WHEN v_kind = 'putIfAbsent' THEN 0 ELSE (p_op -> 'expect')::bigint END;
    v_expires_at timestamptz :=
        CASE WHEN v_kind <> 'delete' THEN p_now + (p_op -> 'ttlSeconds')::float8 * interval '1 second' END;
    r_out queen.kv_result_row;
BEGIN
    IF v_kind = 'delete' THEN
        r_out := queen._kv_delete(p_tenant, p_namespace, v_key, v_expect, p_now);
    ELSIF v_kind = 'incr' THEN
        r_out := queen._kv_incr(p_tenant, p_namespace, v_key, (p_op -> 'delta')::numeric,
            nullif(p_op -> 'min', 'null')::numeric, nullif(p_op -> 'max', 'null')::numeric, v_expires_at, p_now);
    ELSE
        IF p_op @> '{"keepExpiry": true}' THEN -- every write changes the version, so the row needs no lock
            SELECT k.expires_at INTO v_expires_at FROM queen.kv k
            WHERE k.tenant_id = p_tenant AND k.namespace = p_namespace AND k.key = v_key AND k.version = v_expect;
        ELSIF v_expires_at IS NULL AND NOT p_op @> '{"forever": true}' THEN
            PERFORM queen._kv_require_permanent(p_tenant, p_namespace, v_key, v_expect, p_now);
        END IF;
        r_out := queen._kv_put(p_tenant, p_namespace, v_key, p_op -> 'value', v_expires_at, v_expect, p_now);
    END IF;
    IF r_out.applied THEN
        RETURN jsonb_build_object('applied', true, 'key', v_key, 'value', r_out.value, 'version', r_out.version);
    ELSIF p_op @> '{"required": true}' THEN
        PERFORM queen._raise('QN409', format('required operation %s was not applied: %s', p_index, r_out.reason),
            jsonb_build_object('ok', false, 'reason', 'kv_precondition', 'failedIndex', p_index,
                'kvReason', r_out.reason, 'version', r_out.version, 'value', r_out.value)::text, 'kv_precondition');
    END IF;
    RETURN to_jsonb(r_out) || jsonb_build_object('key', v_key);
END $$;

/*
 * Executes an array of operations and returns their results in the same order. One timestamp decides expiry for the
 * whole call. p_limits overrides members of _kv_limits; "transaction": true also rejects getPrefix.
 *
 * Locks:     the written keys, by namespace and key. They come first in the lock order.
 * Raises:    QN400 or QN413 before anything is written; QN409 if a required operation is not applied.
 */
CREATE OR REPLACE FUNCTION queen._kv_execute(
    p_tenant uuid,
    p_operations jsonb[],
    p_limits jsonb
) RETURNS jsonb[]
LANGUAGE plpgsql VOLATILE
AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_limits jsonb := queen._kv_limits(p_limits);
    v_bytes_left bigint := (v_limits -> 'readBytes')::bigint;
    v_index integer;
    v_op jsonb;
    v_kind text;
    v_namespace text;
    v_result jsonb;
    v_results jsonb[] := '{}';
BEGIN
    -- A loop takes the locks in a fixed order.
    FOREACH v_index IN ARRAY queen._kv_execution_order(p_operations, v_limits)
    LOOP
        v_op := p_operations[v_index + 1];
        v_kind := v_op ->> 'op';
        v_namespace := coalesce(v_op ->> 'ns', v_op ->> 'namespace');
        IF v_kind = 'get' THEN
            SELECT queen._kv_entry(k) || '{"found": true}' INTO v_result FROM queen.kv k
            WHERE k.tenant_id = p_tenant AND k.namespace = v_namespace AND k.key = v_op ->> 'key'
              AND (k.expires_at IS NULL OR k.expires_at > v_now);
            IF NOT FOUND THEN
                v_result := jsonb_build_object('found', false, 'key', v_op -> 'key');
            END IF;
        ELSIF v_kind IN ('getMany', 'getPrefix') THEN
            v_result := CASE WHEN v_kind = 'getMany'
                THEN queen._kv_get_many(p_tenant, v_namespace, v_op -> 'keys', v_bytes_left, v_now)
                ELSE queen._kv_page(p_tenant, v_namespace, v_op ->> 'prefix', v_op ->> 'after',
                    queen._kv_page_size(nullif(v_op -> 'limit', 'null')::numeric, v_limits),
                    v_op @> '{"keysOnly": true}', p_include_expired => NULL, p_max_bytes => v_bytes_left, p_now => v_now) END;
            v_bytes_left := v_bytes_left - (v_result -> 'bytes')::bigint;
            v_result := v_result - 'bytes';
        ELSE
            v_result := queen._kv_write(p_tenant, v_namespace, v_op, v_index, v_now);
        END IF;
        v_results[v_index] := v_result || jsonb_build_object('index', v_index, 'op', v_kind);
    END LOOP;
    RETURN v_results;
END $$;

-- The writes return a kv_result_row, whose columns are applied, reason, value and version. An absent or expired key has the version 0.

-- Returns the result of a write whose expectation failed. It reads with a new snapshot, and so reports a concurrent
-- writer's value.
CREATE OR REPLACE FUNCTION queen._kv_conflict(
    p_tenant uuid,
    p_namespace text,
    p_key text,
    p_expect bigint,
    p_now timestamptz
) RETURNS queen.kv_result_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_out queen.kv_result_row;
BEGIN
    SELECT false, CASE WHEN p_expect = 0 THEN 'exists' ELSE 'version' END, k.value, k.version INTO r_out
    FROM queen.kv k
    WHERE k.tenant_id = p_tenant AND k.namespace = p_namespace AND k.key = p_key
      AND (k.expires_at IS NULL OR k.expires_at > p_now);
    IF NOT FOUND THEN
        r_out := ROW(false, 'absent', NULL, 0);
    END IF;
    RETURN r_out;
END $$;

-- Stores a value. p_expect is NULL for no condition, 0 if the key must be absent, or the version it must have.
CREATE OR REPLACE FUNCTION queen._kv_put(
    p_tenant uuid,
    p_namespace text,
    p_key text,
    p_value jsonb,
    p_expires_at timestamptz,
    p_expect bigint,
    p_now timestamptz
) RETURNS queen.kv_result_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_version bigint;
BEGIN
    IF p_expect > 0 THEN
        UPDATE queen.kv k SET value = p_value, version = DEFAULT, expires_at = p_expires_at, updated_at = p_now
        WHERE k.tenant_id = p_tenant AND k.namespace = p_namespace AND k.key = p_key AND k.version = p_expect
          AND (k.expires_at IS NULL OR k.expires_at > p_now)
        RETURNING k.version INTO v_version;
    ELSE
        -- An expired row counts as absent, so it is replaced even if p_expect is 0.
        INSERT INTO queen.kv AS k (tenant_id, namespace, key, value, expires_at, created_at, updated_at)
        VALUES (p_tenant, p_namespace, p_key, p_value, p_expires_at, p_now, p_now)
        ON CONFLICT (tenant_id, namespace, key) DO UPDATE
        SET value = p_value, version = EXCLUDED.version, expires_at = p_expires_at, updated_at = p_now,
            created_at = CASE WHEN k.expires_at <= p_now THEN p_now ELSE k.created_at END
        WHERE p_expect IS NULL OR k.expires_at <= p_now
        RETURNING k.version INTO v_version;
    END IF;
    IF FOUND THEN
        RETURN ROW(true, NULL, p_value, v_version)::queen.kv_result_row;
    END IF;
    RETURN queen._kv_conflict(p_tenant, p_namespace, p_key, p_expect, p_now);
END $$;

-- Raises QN400 if the expected version of a key has a time to live. A put that does not state one would make a lock
-- permanent. Every write changes the version, so the row needs no lock.
CREATE OR REPLACE FUNCTION queen._kv_require_permanent(p_tenant uuid, p_namespace text, p_key text, p_expect bigint, p_now timestamptz)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._kv_reject('ttlSeconds', 'is required, because the key has a time to live, which this put would remove',
        'kv_expiry_not_specified')
    FROM queen.kv k
    WHERE k.tenant_id = p_tenant AND k.namespace = p_namespace AND k.key = p_key AND k.version = p_expect AND k.expires_at > p_now;
END $$;

-- Deletes a key and returns its value. With p_expect 0 it only tests that the key is absent.
CREATE OR REPLACE FUNCTION queen._kv_delete(
    p_tenant uuid,
    p_namespace text,
    p_key text,
    p_expect bigint,
    p_now timestamptz
) RETURNS queen.kv_result_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_out queen.kv_result_row;
BEGIN
    DELETE FROM queen.kv k
    WHERE k.tenant_id = p_tenant AND k.namespace = p_namespace AND k.key = p_key
      AND (p_expect IS NULL OR k.version = p_expect) AND (k.expires_at IS NULL OR k.expires_at > p_now)
    RETURNING true, NULL, k.value, k.version INTO r_out;
    IF FOUND THEN
        RETURN r_out;
    ELSIF p_expect IS NULL THEN
        RETURN ROW(false, 'absent', NULL, 0)::queen.kv_result_row;
    END IF;
    r_out := queen._kv_conflict(p_tenant, p_namespace, p_key, p_expect, p_now);
    IF p_expect = 0 AND r_out.reason = 'absent' THEN
        r_out := ROW(true, NULL, NULL, 0);
    END IF;
    RETURN r_out;
END $$;

-- Adds to a number. An absent key starts at 0 and gets p_expires_at; an existing key keeps its expiry.
CREATE OR REPLACE FUNCTION queen._kv_incr(
    p_tenant uuid,
    p_namespace text,
    p_key text,
    p_delta numeric,
    p_min numeric,
    p_max numeric,
    p_expires_at timestamptz,
    p_now timestamptz
) RETURNS queen.kv_result_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_old record;
    r_out queen.kv_result_row;
    v_sum numeric;
BEGIN
    -- Repeats once if another transaction creates the key first.
    LOOP
        SELECT k.value, k.version, k.expires_at INTO r_old FROM queen.kv k
        WHERE k.tenant_id = p_tenant AND k.namespace = p_namespace AND k.key = p_key
          AND (k.expires_at IS NULL OR k.expires_at > p_now)
        FOR NO KEY UPDATE;
        IF NOT FOUND THEN
            r_old.value := '0'::jsonb;
            r_old.version := 0;
            r_old.expires_at := p_expires_at;
        ELSIF jsonb_typeof(r_old.value) <> 'number' THEN
            RETURN ROW(false, 'type', '0', r_old.version)::queen.kv_result_row;
        END IF;
        v_sum := trim_scale(r_old.value::numeric + p_delta);
        IF v_sum < p_min OR v_sum > p_max THEN
            RETURN ROW(false, 'limit', r_old.value, r_old.version)::queen.kv_result_row;
        END IF;
        r_out := queen._kv_put(p_tenant, p_namespace, p_key, to_jsonb(v_sum), r_old.expires_at, r_old.version, p_now);
        EXIT WHEN r_out.applied;
    END LOOP;
    RETURN r_out;
END $$;

-- Builds the key of a sink's pointer or intent. The queue name is percent-encoded (except A-Z a-z 0-9 - . _ ~),
-- because it may contain colons. A name that would make the key too long is replaced by its hash.
CREATE OR REPLACE FUNCTION queen._sink_key(
    p_sink text,
    p_queue text,
    p_kind text
) RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_name text := p_queue;
BEGIN
    IF p_queue COLLATE "C" ~ '[^A-Za-z0-9._~-]' THEN
        SELECT string_agg(CASE WHEN c.ch COLLATE "C" ~ '^[A-Za-z0-9._~-]$' THEN c.ch
            ELSE regexp_replace(upper(encode(convert_to(c.ch, 'UTF8'), 'hex')), '(..)', E'%\\1', 'g') END,
            '' ORDER BY c.n)
        INTO v_name
        FROM regexp_split_to_table(p_queue, '') WITH ORDINALITY c (ch, n);
    END IF;
    IF octet_length('s3:' || p_sink || ':' || v_name || ':committed') > 2048 THEN
        v_name := '#' || encode(sha256(convert_to(p_queue, 'UTF8')), 'hex');
    END IF;
    RETURN 's3:' || p_sink || ':' || v_name || ':' || p_kind;
END $$;

-- Returns a JSON integer of up to 16 digits, or NULL for any other value.
CREATE OR REPLACE FUNCTION queen._sink_number(p_value jsonb) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_value::text COLLATE "C" ~ E'^\\d{1,16}$' THEN p_value::text::bigint END
$$;

-- Returns the time given as RFC 3339 text or as microseconds since the epoch, or NULL for any other value.
CREATE OR REPLACE FUNCTION queen._sink_time(p_value jsonb) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_value::text COLLATE "C"
        ~ E'^"\\d{4}-\\d\\d-\\d\\d[Tt]\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,9})?([Zz]|[+-]\\d\\d:\\d\\d)"$' THEN
        RETURN (p_value #>> '{}')::timestamptz;
    END IF;
    RETURN 'epoch'::timestamptz + queen._sink_number(p_value) * interval '1 microsecond';
-- The pattern accepts impossible dates and times. The subtransaction is acceptable because only queues with a sink
-- get here.
EXCEPTION WHEN data_exception THEN
    RETURN NULL;
END $$;

/*
 * Returns the time from which a queue's messages are kept for its sink, or no row without retentionSinkHold. That is
 * a minute before the pointer, but at most retentionSinkHoldMaxSeconds ago. A missing, expired or invalid pointer
 * leaves only that limit, so a bad value cannot affect other queues.
 *
 * Bounds:    one index lookup.
 */
CREATE OR REPLACE FUNCTION queen._sink_hold(
    r_queue queen.queues,
    p_now timestamptz
) RETURNS TABLE (pointer_before timestamptz, hold_before timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT p.before,
           greatest(p.before, p_now - make_interval(secs => greatest(r_queue.retention_sink_hold_max_seconds, 60)))
    FROM (
        SELECT (
            SELECT queen._sink_time(k.value -> 'tEnd') - interval '60 seconds' FROM queen.kv k
            WHERE k.tenant_id = r_queue.tenant_id AND k.namespace = 'queen-s3'
              AND k.key = (SELECT queen._sink_key(r_queue.retention_sink_hold, r_queue.name, 'committed'))
              AND (k.expires_at IS NULL OR k.expires_at > p_now))
        WHERE r_queue.retention_sink_hold <> ''
        OFFSET 0
    ) p (before)
$$;

/*
 * Builds the key of a sink's pointer or intent. The queue name is percent-encoded (except A-Z a-z 0-9 - . _ ~),
 * because it may contain colons. A name that would make the key too long is replaced by its hash.
 *
 * p_kind is committed for the pointer, or intent. For example, the pointer of the sink main for the queue a:b has the key
 * s3:main:a%3Ab:committed. A key of kv can have 2048 bytes, and committed is the longer kind.
 */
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

-- Returns the key of the row of system_state that says that a sink archives all queues. The sink renews it every minute.
CREATE OR REPLACE FUNCTION queen._all_queues_key(p_sink text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 'sink_of_all_queues/' || p_sink
$$;

-- Reports whether any queue is archived, so that a database without an archive need not look for one for each queue.
CREATE OR REPLACE FUNCTION queen._has_archive() RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM queen.sink_queues)
        OR EXISTS (SELECT FROM queen.system_state s WHERE starts_with(s.key, queen._all_queues_key('')));
END $$;

/*
 * Returns Regent's own sinks for which a queue's retention waits, each with the time from which it has not copied the
 * messages. A sink of all queues counts even before it has found a new queue. One that has been stopped for longer than
 * retentionSinkHoldMaxSeconds counts as switched off, unless it is paused. As in sink_status, a sink has stopped when it
 * is five minutes overdue.
 *
 * Bounds:    a few index lookups per sink.
 */
CREATE OR REPLACE FUNCTION queen._holding_archives(r_queue queen.queues, p_now timestamptz)
RETURNS TABLE (sink text, archived_until timestamptz)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_off_before timestamptz := p_now - make_interval(secs => greatest(r_queue.retention_sink_hold_max_seconds, 60)) - interval '5 minutes';
BEGIN
    IF r_queue.tenant_id <> queen._sink_tenant() THEN
        RETURN;
    END IF;
    RETURN QUERY
    -- The sinks that have registered the queue, and are paused (not enabled) or have not been stopped for too long.
    SELECT a.sink::text, a.archived_until FROM queen.sink_queues a
    WHERE a.queue = r_queue.name AND (
        SELECT NOT l.enabled OR greatest(l.next_due_at, l.lease_until, r_queue.created_at) >= v_off_before
        FROM queen.maintenance_leases l WHERE l.task = queen._sink_lease_name(a.sink, a.queue))
    UNION ALL
    -- The sinks of all queues that have not registered this one yet, and so need all of its messages.
    SELECT s.value ->> 'sink', 'epoch' FROM queen.system_state s
    WHERE starts_with(s.key, queen._all_queues_key('')) AND s.updated_at >= v_off_before
      AND (SELECT true FROM queen.sink_queues a WHERE a.queue = r_queue.name AND a.sink = s.value ->> 'sink') IS NULL;
END $$;

/*
 * Returns the time from which a queue's messages are kept for its sinks, or no row if it has none. pointer_before is what
 * the slowest sink needs, and hold_before is the same but at most retentionSinkHoldMaxSeconds ago. archive_before is
 * hold_before for Regent's own archive alone, or NULL.
 *
 * The sink in retentionSinkHold needs a minute before its pointer. A missing, expired or invalid pointer leaves only the
 * limit, so a bad value cannot affect other queues. The archive's position is exact, but compaction includes its cutoff.
 *
 * Bounds:    one index lookup, and as _holding_archives.
 */
CREATE OR REPLACE FUNCTION queen._sink_hold(
    r_queue queen.queues,
    p_now timestamptz
) RETURNS TABLE (pointer_before timestamptz, hold_before timestamptz, archive_before timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT least(p.named, p.archived) AS pointer_before, greatest(least(p.named, p.archived), p.cap) AS hold_before,
        CASE WHEN p.archived IS NOT NULL THEN greatest(p.archived, p.cap) END AS archive_before
    FROM (
        SELECT
            -- named: what the sink in retentionSinkHold needs, or NULL without one.
            CASE WHEN r_queue.retention_sink_hold <> '' THEN coalesce((
                SELECT queen._sink_time(k.value -> 'tEnd') - interval '60 seconds' FROM queen.kv k
                WHERE k.tenant_id = r_queue.tenant_id AND k.namespace = 'queen-s3'
                  AND k.key = (SELECT queen._sink_key(r_queue.retention_sink_hold, r_queue.name, 'committed'))
                  AND (k.expires_at IS NULL OR k.expires_at > p_now)), '-infinity') END,
            -- archived: what Regent's own sinks need, or NULL without any.
            CASE WHEN (SELECT queen._has_archive()) THEN (
                SELECT min(a.archived_until) - interval '1 microsecond' FROM queen._holding_archives(r_queue, p_now) a) END,
            -- cap: the earliest time that a sink can keep.
            p_now - make_interval(secs => greatest(r_queue.retention_sink_hold_max_seconds, 60))
        OFFSET 0
    ) p (named, archived, cap)
    WHERE p.named IS NOT NULL OR p.archived IS NOT NULL
$$;

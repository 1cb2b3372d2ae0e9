-- Returns each queue that has timers, of one tenant or with NULL of all, and when its first timer fires. It takes one index
-- lookup for each.
CREATE OR REPLACE FUNCTION queen._first_timers(p_tenant_id uuid) RETURNS TABLE (tenant_id uuid, queue text, fire_at timestamptz)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- Each step skips to the first timer of the next queue. The conditions on fire_at imply the predicate of the index.
    RETURN QUERY
    WITH RECURSIVE oldest AS (
        (SELECT t.tenant_id, t.queue, t.fire_at FROM queen.log_timers t
         WHERE t.tenant_id >= coalesce(p_tenant_id, '00000000-0000-0000-0000-000000000000') AND t.fire_at <= 'infinity'
         ORDER BY t.tenant_id, t.queue, t.fire_at LIMIT 1)
        UNION ALL
        SELECT n.tenant_id, n.queue, n.fire_at
        FROM oldest o
        CROSS JOIN LATERAL (
            SELECT t.tenant_id, t.queue, t.fire_at FROM queen.log_timers t
            WHERE (t.tenant_id, t.queue, t.fire_at) > (o.tenant_id, o.queue, 'infinity') AND t.fire_at <= 'infinity'
            ORDER BY t.tenant_id, t.queue, t.fire_at LIMIT 1
        ) n
        WHERE o.tenant_id = coalesce(p_tenant_id, o.tenant_id)
    )
    SELECT o.tenant_id, o.queue, o.fire_at FROM oldest o WHERE o.tenant_id = coalesce(p_tenant_id, o.tenant_id);
END $$;

/*
 * Returns the queues that have due timers, of one tenant or with NULL of all.
 *
 * Bounds:    200 due timers; if there are more, as _first_timers.
 */
CREATE OR REPLACE FUNCTION queen._due_timer_queues(p_tenant_id uuid, p_now timestamptz) RETURNS TABLE (tenant_id uuid, queue text)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_tenants uuid[];
    v_queues text[];
BEGIN
    SELECT array_agg(d.tenant_id), array_agg(d.queue) INTO v_tenants, v_queues
    FROM (SELECT t.tenant_id, t.queue FROM queen.log_timers t WHERE t.fire_at <= p_now ORDER BY t.fire_at LIMIT 200) d;
    IF cardinality(v_queues) = 200 THEN
        RETURN QUERY SELECT f.tenant_id, f.queue FROM queen._first_timers(p_tenant_id) f WHERE f.fire_at <= p_now;
    ELSIF v_queues IS NOT NULL THEN
        RETURN QUERY
        SELECT DISTINCT u.tenant_id, u.queue FROM unnest(v_tenants, v_queues) u (tenant_id, queue)
        WHERE u.tenant_id = coalesce(p_tenant_id, u.tenant_id);
    END IF;
END $$;

-- Returns the tenants that have due timers, or NULL. Its bounds are those of _due_timer_queues.
CREATE OR REPLACE FUNCTION queen._due_tenants(p_now timestamptz) RETURNS uuid[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT array_agg(DISTINCT d.tenant_id) FROM queen._due_timer_queues(p_tenant_id => NULL, p_now => p_now) d);
END $$;

/*
 * Locks the timers of a tenant that fire in one step, and reports whether it has left any. If they do not all fit, each queue
 * gets an equal share for its oldest, so that a backlog of one does not delay the others. The limit on bytes cuts the shares
 * off evenly too. The order of the queues is random, so each gets its turn even if the first timer reaches that limit.
 *
 * Locks:     the timers, FOR UPDATE SKIP LOCKED.
 * Bounds:    p_limit timers and 8 MiB of payloads, or one larger payload; and as _due_timer_queues.
 */
CREATE OR REPLACE FUNCTION queen._lock_due_timers(p_tenant_id uuid, p_limit integer, p_now timestamptz, OUT timers tid[], OUT more boolean)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_queues text[] := ARRAY(SELECT due.queue FROM queen._due_timer_queues(p_tenant_id, p_now) due ORDER BY random());
    v_share integer := p_limit;
BEGIN
    IF cardinality(v_queues) > 1 THEN
        -- Shares are needed only if there is a due timer beyond p_limit.
        PERFORM FROM unnest(v_queues) q (name) CROSS JOIN LATERAL (
            SELECT FROM queen.log_timers t WHERE t.tenant_id = p_tenant_id AND t.queue = q.name AND t.fire_at <= p_now
              AND t.fire_at <= 'infinity' -- implies the predicate of the index by queue
            ORDER BY t.fire_at OFFSET 0) due
        OFFSET p_limit LIMIT 1;
        v_share := CASE WHEN FOUND THEN greatest(p_limit / cardinality(v_queues), 1) ELSE p_limit END;
    END IF;
    -- turn is a timer's position in its queue, and fits means that the timers up to it stay within 8 MiB. There are more if a queue has
    -- used its whole share, a timer does not fit, or some queues have had no turn.
    SELECT array_agg(locked.id) FILTER (WHERE locked.fits),
        max(locked.turn) = v_share OR NOT bool_and(locked.fits) OR cardinality(v_queues) > p_limit
    INTO timers, more
    FROM (
        SELECT due.id, due.turn,
            sum(due.bytes) OVER (ORDER BY due.turn, q.n ROWS UNBOUNDED PRECEDING) <= greatest(due.bytes, 8388608) AS fits
        FROM unnest(v_queues[:p_limit]) WITH ORDINALITY q (name, n)
        CROSS JOIN LATERAL (
            SELECT x.*, row_number() OVER () AS turn
            FROM (
                SELECT t.ctid AS id, octet_length(t.payload) + coalesce(octet_length(t.headers), 0) AS bytes
                FROM queen.log_timers t
                WHERE t.tenant_id = p_tenant_id AND t.queue = q.name AND t.fire_at <= p_now AND t.fire_at <= 'infinity'
                ORDER BY t.fire_at, t.message_id
                LIMIT v_share
                FOR UPDATE SKIP LOCKED
            ) x
        ) due
    ) locked;
END $$;

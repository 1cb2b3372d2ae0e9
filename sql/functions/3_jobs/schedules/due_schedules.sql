-- These functions find and lock the due schedules, so that the backlog of one queue does not delay the others.
-- 3_jobs/timers/due_timers.sql does the same for timers.

/*
 * Returns the queues that have due schedules, of one tenant or with NULL of all.
 *
 * Bounds:    200 due schedules; if there are more, one index lookup for each queue that has schedules.
 */
CREATE OR REPLACE FUNCTION queen._due_schedule_queues(p_tenant_id uuid, p_now timestamptz) RETURNS TABLE (tenant_id uuid, queue text)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_tenants uuid[];
    v_queues text[];
BEGIN
    SELECT array_agg(d.tenant_id), array_agg(d.queue) INTO v_tenants, v_queues
    FROM (SELECT s.tenant_id, s.queue FROM queen.schedules s WHERE s.fire_at <= p_now ORDER BY s.fire_at LIMIT 200) d;
    -- With so many, some queues may be missing. Each step of the recursion then skips to the first schedule of the next queue.
    IF cardinality(v_queues) = 200 THEN
        RETURN QUERY
        WITH RECURSIVE oldest AS (
            (SELECT s.tenant_id, s.queue, s.fire_at FROM queen.schedules s
             WHERE s.tenant_id >= coalesce(p_tenant_id, '00000000-0000-0000-0000-000000000000') AND s.fire_at IS NOT NULL
             ORDER BY s.tenant_id, s.queue, s.fire_at LIMIT 1)
            UNION ALL
            SELECT n.tenant_id, n.queue, n.fire_at
            FROM oldest o
            CROSS JOIN LATERAL (
                SELECT s.tenant_id, s.queue, s.fire_at FROM queen.schedules s
                WHERE (s.tenant_id, s.queue, s.fire_at) > (o.tenant_id, o.queue, 'infinity') AND s.fire_at IS NOT NULL
                ORDER BY s.tenant_id, s.queue, s.fire_at LIMIT 1
            ) n
            WHERE o.tenant_id = coalesce(p_tenant_id, o.tenant_id)
        )
        SELECT o.tenant_id, o.queue FROM oldest o WHERE o.fire_at <= p_now AND o.tenant_id = coalesce(p_tenant_id, o.tenant_id);
    ELSIF v_queues IS NOT NULL THEN
        RETURN QUERY
        SELECT DISTINCT u.tenant_id, u.queue FROM unnest(v_tenants, v_queues) u (tenant_id, queue)
        WHERE u.tenant_id = coalesce(p_tenant_id, u.tenant_id);
    END IF;
END $$;

/*
 * Locks the schedules of a tenant that advance in one step, and reports whether it has left any. They are in turns, with one
 * of each queue, so the caller can stop anywhere.
 *
 * Locks:     the schedules, FOR UPDATE SKIP LOCKED.
 * Bounds:    p_limit schedules, and as _due_schedule_queues.
 */
CREATE OR REPLACE FUNCTION queen._lock_due_schedules(
    p_tenant_id uuid, p_limit integer, p_now timestamptz, OUT schedules tid[], OUT more boolean
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_queues text[] := ARRAY(SELECT d.queue FROM queen._due_schedule_queues(p_tenant_id, p_now) d ORDER BY random());
    v_share integer := p_limit;
BEGIN
    -- If more than p_limit schedules are due, each queue gets an equal share.
    IF cardinality(v_queues) > 1 THEN
        PERFORM FROM unnest(v_queues) q (name) CROSS JOIN LATERAL (
            SELECT FROM queen.schedules s WHERE s.tenant_id = p_tenant_id AND s.queue = q.name AND s.fire_at <= p_now
            ORDER BY s.fire_at OFFSET 0) d
        OFFSET p_limit LIMIT 1;
        v_share := CASE WHEN FOUND THEN greatest(p_limit / cardinality(v_queues), 1) ELSE p_limit END;
    END IF;
    -- turn is a schedule's position in its queue. There are more if a queue has used its whole share, or some queues have had no turn.
    SELECT coalesce(array_agg(d.id ORDER BY d.turn, q.n), '{}'), (max(d.turn) = v_share OR cardinality(v_queues) > p_limit) IS TRUE
    INTO schedules, more
    FROM unnest(v_queues[:p_limit]) WITH ORDINALITY q (name, n)
    CROSS JOIN LATERAL (
        SELECT x.id, row_number() OVER () AS turn
        FROM (
            SELECT s.ctid AS id FROM queen.schedules s
            WHERE s.tenant_id = p_tenant_id AND s.queue = q.name AND s.fire_at <= p_now
            ORDER BY s.fire_at
            LIMIT v_share
            FOR UPDATE SKIP LOCKED
        ) x
    ) d;
END $$;

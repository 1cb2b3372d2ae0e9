-- Returns how long a consumer may be silent before and after the deletion of its queue, and still count as running.
CREATE OR REPLACE FUNCTION queen._return_period() RETURNS interval
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT interval '5 minutes'
$$;

/*
 * Remembers the groups that have used a deleted queue within _return_period or may hold a lease on it, for as long
 * again. Their consumers are probably still running, and a push can create the queue again before their next pop. Those
 * that subscribe to new messages would then skip everything pushed in between.
 *
 * The groups are not registered on the new queue until they return, because the deletion is meant to remove the others.
 *
 * Bounds:    the groups of the queue.
 */
CREATE OR REPLACE FUNCTION queen._remember_subscriptions(r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_period CONSTANT interval := queen._return_period();
BEGIN
    INSERT INTO queen.former_subscriptions (tenant_id, queue, consumer_group, deleted_queue_id, expires_at)
    SELECT DISTINCT r_queue.tenant_id, r_queue.name, a.consumer_group, r_queue.id, r_queue.deleted_at + c_period
    FROM queen.group_activity a
    WHERE a.queue_id = r_queue.id
      AND (a.last_active_at > r_queue.deleted_at - c_period OR a.leased_until > r_queue.deleted_at)
    ON CONFLICT DO NOTHING;
END $$;

-- Returns the groups that a queue expects back from a deleted queue of its name, because they have not registered on it
-- yet. The function is inlined.
CREATE OR REPLACE FUNCTION queen._returning_groups(p_queue_id uuid, p_now timestamptz)
RETURNS TABLE (consumer_group text)
LANGUAGE sql STABLE AS $$
    SELECT f.consumer_group
    FROM queen.queues q
    CROSS JOIN LATERAL (
        SELECT x.consumer_group FROM queen.former_subscriptions x
        WHERE x.tenant_id = q.tenant_id AND x.queue = q.name AND x.expires_at > p_now
        OFFSET 0
    ) f
    WHERE q.id = p_queue_id AND (
        SELECT true FROM queen.consumer_groups_metadata m
        WHERE m.tenant_id = q.tenant_id AND m.consumer_group = f.consumer_group AND m.queue_id = q.id
        LIMIT 1) IS NULL
$$;

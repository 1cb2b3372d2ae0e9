/*
 * Counts the lag of every group that has a subscription or a cursor, for one tenant or, if p_tenant_id is NULL, for
 * all. p_queue selects one queue.
 *
 * Isolation: any; one snapshot.
 * Bounds:    partitions x groups rows, the open messages and the dead letters, except in ranges that have not changed.
 */
CREATE OR REPLACE FUNCTION queen._count_groups(p_tenant_id uuid, p_at timestamptz, p_queue text DEFAULT NULL)
RETURNS SETOF queen.group_stats
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_group queen.group_stats;
BEGIN
    FOR r_group IN
        SELECT g.*
        FROM queen._current_counts(ARRAY(
            SELECT q.id FROM queen.queues q
            WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
              AND (p_queue IS NULL OR q.name = p_queue COLLATE "C")), p_at) c
        CROSS JOIN LATERAL unnest(c.groups) g
    LOOP
        SELECT r_group.lag + a.messages, least(r_group.oldest_pending_at, a.oldest) INTO r_group.lag, r_group.oldest_pending_at
        FROM queen._count_arrivals(r_group.queue_id) a;
        RETURN NEXT r_group;
    END LOOP;
END $$;

/*
 * Applies the due transitions of the groups that nobody has called, for one tenant or, if p_tenant_id is NULL, for all.
 * Deletes the rows of groups that have been empty for an hour; their cursors stay. For all tenants, it also deletes
 * those of servers that have had no members for as long. Returns the groups visited.
 *
 * Locks:     up to p_max_groups groups, and the queues and subscriptions that they give up, all SKIP LOCKED. Never
 *            waits.
 * Bounds:    one scan of the groups and their members.
 */
CREATE OR REPLACE FUNCTION queen._kafka_sweep(p_tenant_id uuid, p_max_groups integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_old timestamptz := v_now - interval '1 hour';
    v_count integer := 0;
    r_group queen.kafka_groups;
BEGIN
    -- A row loop, because each group is a state machine of its own.
    FOR r_group IN
        SELECT * FROM queen.kafka_groups g
        -- A session has ended, or the group has no members (bool_or is then NULL) and has not changed for an hour.
        WHERE (p_tenant_id IS NULL OR g.tenant_id = p_tenant_id) AND coalesce(
            (SELECT bool_or(s.ends_at <= v_now) FROM queen._kafka_sessions(g.id) s),
            g.changed_at < v_old)
        LIMIT p_max_groups
        FOR UPDATE SKIP LOCKED
    LOOP
        r_group := queen._kafka_advance(r_group);
        DELETE FROM queen.kafka_groups g
        WHERE g.id = r_group.id AND g.changed_at < v_old
          AND NOT EXISTS (SELECT FROM queen.kafka_members m WHERE m.group_id = g.id);
        v_count := v_count + 1;
    END LOOP;
    DELETE FROM queen.kafka_servers s
    WHERE s.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.kafka_servers x WHERE p_tenant_id IS NULL AND x.seen_until < v_old
        FOR UPDATE SKIP LOCKED));
    RETURN v_count;
END $$;

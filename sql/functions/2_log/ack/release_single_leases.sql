/*
 * Applies those groups of an ack that give the one message of an open lease any status but completed, all together. The
 * arrays of r_ack have the items of all groups, and p_ends the position of each group's last one. Returns the groups
 * that it has applied, counted from 1; the caller answers the others. A NULL p_tenant_id matches any tenant.
 *
 * Locks:     the cursors, SKIP LOCKED. Without skip_locked it first waits for those of all groups in order, because the
 *            caller will, except where a completion needs none. Then as _release_messages.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._release_single_leases(
    p_tenant_id uuid,
    p_partition_ids uuid[],
    p_groups text[],
    p_lease_ids text[],
    p_ends integer[],
    r_ack queen._ack_request
) RETURNS TABLE (grp integer, dead_lettered boolean)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_statuses text[] := queen._lower_all(r_ack.statuses);
    v_releases queen._release[];
    v_ids uuid[];
    v_groups text[];
BEGIN
    IF r_ack.skip_locked IS NOT TRUE THEN
        PERFORM queen._lock_cursor(k.id, k.consumer_group)
        FROM (
            SELECT DISTINCT p_partition_ids[g] AS id, p_groups[g] COLLATE "C" AS consumer_group FROM generate_series(1, cardinality(p_ends)) g
            WHERE NOT (queen._is_open_lease(p_lease_ids[g]) AND 'completed' = ALL (v_statuses[coalesce(p_ends[g - 1], 0) + 1 : p_ends[g]]))
            ORDER BY 1, 2
        ) k
        WHERE (SELECT o.tenant_id = coalesce(p_tenant_id, o.tenant_id) FROM queen._owner(k.id) o);
    END IF;
    -- Only the first group of a lease takes part, so that a later one cannot overtake it.
    WITH items AS MATERIALIZED (
        SELECT f.g, f.id, f.consumer_group, f.i, queen._lease_first(p_lease_ids[f.g]) AS at
        FROM (
            SELECT min(u.g)::integer AS g, u.id, u.consumer_group, min(u.i) AS i
            FROM unnest(p_partition_ids, p_groups, p_lease_ids, p_ends) WITH ORDINALITY u (id, consumer_group, lease_id, i, g)
            WHERE queen._is_single_lease(u.lease_id) AND queen._is_open_lease(u.lease_id)
            GROUP BY u.id, u.consumer_group, u.lease_id
        ) f
        WHERE f.i - coalesce(p_ends[f.g - 1], 0) = 1 AND v_statuses[f.i] <> 'completed'
    ), locked AS MATERIALIZED (
        SELECT k.id, k.consumer_group
        FROM (SELECT DISTINCT t.id, t.consumer_group FROM items t) k
        CROSS JOIN LATERAL queen._owner(k.id) o
        CROSS JOIN LATERAL (
            SELECT FROM queen.log_consumers c
            WHERE c.partition_id = k.id AND c.consumer_group = k.consumer_group AND o.tenant_id = coalesce(p_tenant_id, o.tenant_id)
            FOR UPDATE SKIP LOCKED) c
    )
    SELECT array_agg(ROW(t.g, t.id, t.consumer_group, p_lease_ids[t.g], t.at, coalesce(r_ack.transaction_ids[t.i], ''), v_statuses[t.i],
            r_ack.errors[t.i], nullif(r_ack.stacks[t.i], ''), r_ack.retry_after_ms[t.i], r_ack.default_retry_after_ms[t.i],
            r_ack.retry_after_seconds[t.i])::queen._release),
        ARRAY(SELECT k.id FROM locked k), ARRAY(SELECT k.consumer_group FROM locked k)
    INTO v_releases, v_ids, v_groups
    FROM items t
    WHERE ((t.id, t.consumer_group) IN (SELECT k.id, k.consumer_group FROM locked k)) IS TRUE
      AND CASE WHEN r_ack.offsets[t.i] >= 0 THEN r_ack.offsets[t.i] = t.at
          ELSE (SELECT s.hash FROM queen._span_hashes(t.id, t.at, t.at) s LIMIT 1)
              = hashtextextended(r_ack.transaction_ids[t.i] COLLATE "C", queen._id_seed(t.id)) END;
    RETURN QUERY SELECT * FROM queen._release_messages(v_releases);
    PERFORM queen._touch_partition_groups(v_ids, v_groups);
END $$;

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
    v_locked_ids uuid[];
    v_locked_groups text[];
BEGIN
    IF r_ack.skip_locked IS NOT TRUE THEN
        PERFORM queen._lock_cursor(needed.id, needed.consumer_group)
        FROM (
            SELECT DISTINCT p_partition_ids[g] AS id, p_groups[g] COLLATE "C" AS consumer_group
            FROM generate_series(1, cardinality(p_ends)) g
            WHERE NOT (queen._is_open_lease(p_lease_ids[g]) AND 'completed' = ALL (v_statuses[coalesce(p_ends[g - 1], 0) + 1 : p_ends[g]]))
            ORDER BY 1, 2
        ) needed
        WHERE (SELECT o.tenant_id = coalesce(p_tenant_id, o.tenant_id) FROM queen._owner(needed.id) o);
    END IF;
    -- singles has the groups that qualify, with the position of their item and the offset of their message. locked has those of their
    -- cursors that could be locked. Only the first group of a lease takes part, so that a later one cannot overtake it.
    WITH singles AS MATERIALIZED (
        SELECT earliest.group_number, earliest.id, earliest.consumer_group, earliest.item,
            queen._lease_first(p_lease_ids[earliest.group_number]) AS at
        FROM (
            SELECT min(given.group_number)::integer AS group_number, given.id, given.consumer_group, min(given.last_item) AS item
            FROM unnest(p_partition_ids, p_groups, p_lease_ids, p_ends)
                WITH ORDINALITY given (id, consumer_group, lease_id, last_item, group_number)
            WHERE queen._is_single_lease(given.lease_id) AND queen._is_open_lease(given.lease_id)
            GROUP BY given.id, given.consumer_group, given.lease_id
        ) earliest
        WHERE earliest.item - coalesce(p_ends[earliest.group_number - 1], 0) = 1 -- the group has one item
          AND v_statuses[earliest.item] <> 'completed'
    ), locked AS MATERIALIZED (
        SELECT needed.id, needed.consumer_group
        FROM (SELECT DISTINCT s.id, s.consumer_group FROM singles s) needed
        CROSS JOIN LATERAL queen._owner(needed.id) o
        CROSS JOIN LATERAL (
            SELECT FROM queen.log_consumers c
            WHERE c.partition_id = needed.id AND c.consumer_group = needed.consumer_group
              AND o.tenant_id = coalesce(p_tenant_id, o.tenant_id)
            FOR UPDATE SKIP LOCKED) cursors
    )
    SELECT array_agg(ROW(s.group_number /* item */, s.id, s.consumer_group, p_lease_ids[s.group_number], s.at /* offset */,
            coalesce(r_ack.transaction_ids[s.item], ''), v_statuses[s.item], r_ack.errors[s.item], nullif(r_ack.stacks[s.item], ''),
            r_ack.retry_after_ms[s.item], r_ack.default_retry_after_ms[s.item], r_ack.retry_after_seconds[s.item])::queen._release),
        ARRAY(SELECT l.id FROM locked l), ARRAY(SELECT l.consumer_group FROM locked l)
    INTO v_releases, v_locked_ids, v_locked_groups
    FROM singles s
    WHERE ((s.id, s.consumer_group) IN (SELECT l.id, l.consumer_group FROM locked l)) IS TRUE
      -- The item must name the message of its lease, by offset or else by id.
      AND CASE WHEN r_ack.offsets[s.item] >= 0 THEN r_ack.offsets[s.item] = s.at
          ELSE (SELECT h.hash FROM queen._span_hashes(s.id, s.at, s.at) h LIMIT 1)
              = hashtextextended(r_ack.transaction_ids[s.item] COLLATE "C", queen._id_seed(s.id)) END;
    RETURN QUERY SELECT * FROM queen._release_messages(v_releases);
    PERFORM queen._touch_partition_groups(v_locked_ids, v_locked_groups);
END $$;

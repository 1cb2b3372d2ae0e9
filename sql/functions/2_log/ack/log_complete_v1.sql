/*
 * Completes leases up to the given offsets for a server. Repeating a completion is a no-op, until the
 * partition has completed another lease. With p_skip_locked, an element whose cursor is locked, or appears earlier in
 * the call, has no row and must be sent again.
 *
 * Locks:     the cursors or open messages of the leases, FOR UPDATE. Without p_skip_locked, it waits for the cursors in
 *            (partition, group) order, and then for the open messages.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for mismatched arrays, a NULL offset or another isolation level; QN403 for a tenant that the role may not
 *            name.
 */
CREATE OR REPLACE FUNCTION queen.log_complete_v1(
    p_partition_ids uuid[],
    p_consumer_groups text[],
    p_lease_ids text[],
    p_offsets bigint[],
    p_skip_locked boolean DEFAULT false,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.completion_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_completion queen.completion_row;
    v_completed bigint;
BEGIN
    PERFORM queen._check_positions(p_partition_ids, p_consumer_groups, p_lease_ids, p_offsets);
    v_completed := CASE WHEN cardinality(p_partition_ids) = 1 THEN queen._complete_one(queen._tenant(p_tenant_id),
        p_partition_ids[1], p_consumer_groups[1], p_lease_ids[1], p_offsets[1], p_transaction_id => NULL) END;
    IF v_completed IS NOT NULL THEN
        RETURN NEXT queen._completion_result(0, p_lease_released => true, p_completed => v_completed);
        RETURN;
    END IF;
    FOREACH r_completion IN ARRAY queen._complete_leases(queen._tenant(p_tenant_id), coalesce(p_partition_ids, '{}'),
        p_consumer_groups, p_lease_ids, p_offsets, p_skip_locked => p_skip_locked IS TRUE, p_from_worker => true)
    LOOP
        RETURN NEXT r_completion;
    END LOOP;
END $$;
COMMENT ON FUNCTION queen.log_complete_v1(uuid[], text[], text[], bigint[], boolean, uuid) IS
'Completes the messages of each lease up to an offset, without their transaction ids. An offset below the end of the '
'batch keeps the lease for the rest.';

/*
 * Completes leased messages up to an offset. An offset below the end of the batch keeps the lease for the rest. With
 * p_ok false, releases the lease without moving the cursor.
 *
 * Locks:     cursors in (partition, group) order, FOR UPDATE.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for mismatched arrays.
 */
CREATE OR REPLACE FUNCTION queen.log_ack_upto_v1(
    p_partition_ids uuid[],
    p_consumer_groups text[],
    p_lease_ids text[],
    p_offsets bigint[],
    p_ok boolean DEFAULT true
) RETURNS SETOF queen.ack_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_rows queen.completion_row[];
BEGIN
    PERFORM queen._check_positions(p_partition_ids, p_consumer_groups, p_lease_ids, p_offsets);
    IF p_ok THEN
        v_rows := queen._complete_leases(p_tenant_id => NULL, p_partition_ids => coalesce(p_partition_ids, '{}'),
            p_groups => p_consumer_groups, p_lease_ids => p_lease_ids, p_offsets => p_offsets,
            p_skip_locked => false, p_from_worker => true);
    ELSE
        v_rows := queen._release_leases(p_partition_ids, p_consumer_groups, p_lease_ids, p_offsets);
    END IF;
    -- Unlike log_complete_v1, this function rejects a lease that has been completed. A no-op remains one only for an offset that was
    -- already completed in an ordered lease that goes on.
    RETURN QUERY
    SELECT completion.item, verdict.error IS NULL AS success, verdict.error, completion.lease_released, false AS dlq,
        completion.noop AND verdict.error IS NULL AS noop, completion.conflated
    FROM unnest(v_rows) completion
    CROSS JOIN LATERAL (
        SELECT CASE WHEN NOT completion.noop THEN completion.error
            WHEN queen._is_open_lease(p_lease_ids[completion.item + 1]) THEN 'invalid or expired lease' ELSE (
            SELECT 'invalid or expired lease' FROM queen.log_consumers c
            WHERE c.partition_id = p_partition_ids[completion.item + 1] AND c.consumer_group = p_consumer_groups[completion.item + 1]
              AND c.completed_lease_id = p_lease_ids[completion.item + 1]) END AS error
    ) verdict;
END $$;
COMMENT ON FUNCTION queen.log_ack_upto_v1(uuid[], text[], text[], bigint[], boolean) IS
'Completes all leased messages up to the given offsets, for consumers that track offsets instead of transaction ids.';

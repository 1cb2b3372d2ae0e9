/*
 * Completes a lease in all its partitions.
 *
 * Locks:     the cursors in partition order, or the open messages. Waits at most 5 s, or the caller's lock_timeout if that is
 *            shorter.
 * Isolation: READ COMMITTED only.
 */
CREATE OR REPLACE FUNCTION queen.ack_lease_v1(p_lease_id text, p_group text DEFAULT NULL) RETURNS SETOF queen.ack_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_completion queen.completion_row;
    v_timeout text := queen._limit_lock_wait();
    v_partition_ids uuid[] := queen._lease_partitions(p_lease_id);
    v_group text := coalesce(left(p_group, 256), '__QUEUE_MODE__'); -- a longer name matches no group either
    v_tenant uuid := queen._current_tenant();
    v_item integer := 0;
BEGIN
    IF current_setting('transaction_isolation') <> 'read committed' THEN
        PERFORM queen._require_read_committed();
    -- The short path completes the lease, or returns NULL if it declines.
    ELSIF cardinality(v_partition_ids) = 1 AND queen._complete_one(v_tenant, v_partition_ids[1], v_group, p_lease_id,
        p_offset => NULL, p_transaction_id => NULL) IS NOT NULL THEN
        v_timeout := set_config('lock_timeout', v_timeout, true);
        RETURN NEXT queen._ack_result(0, p_lease_released => true);
        RETURN;
    ELSIF cardinality(v_partition_ids) = 1 THEN
        -- A worker may still send the outputs of these jobs.
        PERFORM queen._await_outputs(v_tenant, v_partition_ids[1], v_group, p_lease_id, p_last => NULL);
    END IF;
    FOREACH r_completion IN ARRAY queen._complete_leases(v_tenant, v_partition_ids,
        array_fill(v_group, ARRAY[cardinality(v_partition_ids)]), array_fill(p_lease_id, ARRAY[cardinality(v_partition_ids)]),
        p_offsets => NULL, p_skip_locked => false, p_from_worker => false)
    LOOP
        IF r_completion.error IS NOT NULL THEN
            -- _lease_partitions may return the partitions of other tenants, which must not show in the result.
            CONTINUE WHEN queen._owns_partition(v_tenant, v_partition_ids[r_completion.item + 1]) IS NOT TRUE;
            r_completion.error := 'invalid or expired lease';
        END IF;
        -- A repeated ack of an open lease must fail, because another consumer may have completed the message.
        RETURN NEXT queen._refuse_repeat(
            queen._ack_result(v_item, r_completion.error, r_completion.lease_released, r_completion.noop, r_completion.conflated),
            p_lease_id);
        v_item := v_item + 1;
    END LOOP;
    IF v_item = 0 THEN
        RETURN NEXT queen._ack_result(0, 'invalid or expired lease');
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.ack_lease_v1(text, text) IS
'Completes all messages of a lease. Returns one row per partition; success is false where the lease has expired or '
'was released. An unknown lease returns one such row. Repeating the call is a no-op until the partition completes '
'another lease; in an unordered queue it fails.';

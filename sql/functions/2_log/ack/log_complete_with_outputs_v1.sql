/*
 * Calls log_complete_v1, and stores the outputs of the messages that it completes. p_outputs is an array of objects with
 * the members partition_id, consumer_group, lease_id, offset, output or error, and item, the position of the completion from 0.
 *
 * Locks:     the cursors or open messages of the leases; then the key-value rows of the outputs, for which it waits 200 ms.
 * Isolation: READ COMMITTED only.
 * Raises:    55P03 if an output stays locked; QN400 if p_outputs is no array; and the errors of log_complete_v1.
 */
CREATE OR REPLACE FUNCTION queen.log_complete_with_outputs_v1(
    p_outputs jsonb,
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
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_outputs queen._accepted_output[];
    v_applied_items integer[] := '{}'::integer[];
    r_completion queen.completion_row;
BEGIN
    PERFORM queen._check_positions(p_partition_ids, p_consumer_groups, p_lease_ids, p_offsets);
    v_outputs := queen._accept_outputs(v_tenant, p_outputs);
    FOR r_completion IN
        SELECT * FROM queen.log_complete_v1(p_partition_ids, p_consumer_groups, p_lease_ids, p_offsets, p_skip_locked,
            p_tenant_id)
    LOOP
        -- An accepted output has a noop if its handler's own ack has committed meanwhile.
        IF r_completion.error IS NULL THEN
            v_applied_items := array_append(v_applied_items, r_completion.item);
        END IF;
        RETURN NEXT r_completion;
    END LOOP;
    PERFORM queen._store_outputs(v_tenant, v_outputs, v_applied_items);
END $$;
COMMENT ON FUNCTION queen.log_complete_with_outputs_v1(jsonb, uuid[], text[], text[], bigint[], boolean, uuid) IS
'Does the same as log_complete_v1, and stores the outputs of the completed messages in the same transaction.';

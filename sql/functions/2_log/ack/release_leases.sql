-- Ends leases without moving their cursors, and returns a row for each element.
CREATE OR REPLACE FUNCTION queen._release_leases(
    p_partition_ids uuid[],
    p_groups text[],
    p_lease_ids text[],
    p_offsets bigint[]
) RETURNS queen.completion_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rows queen.completion_row[];
    v_error text;
    v_count integer := coalesce(cardinality(p_partition_ids), 0);
    r_ack queen._ack_request;
    v_released integer[];
BEGIN
    -- Open leases of one message are released together, as an ack in which each is a group with one item. The loop does the others.
    r_ack.statuses := array_fill('retry'::text, ARRAY[v_count]);
    r_ack.offsets := p_offsets;
    v_released := ARRAY(
        SELECT single.grp FROM queen._release_single_leases(p_tenant_id => NULL, p_partition_ids => p_partition_ids,
            p_groups => p_groups, p_lease_ids => p_lease_ids, p_ends => ARRAY(SELECT generate_series(1, v_count)),
            r_ack => r_ack) single); -- this locks all cursors
    FOR i IN 1..v_count LOOP
        IF i = ANY (v_released) THEN
            v_rows := array_append(v_rows, queen._completion_result(i - 1, p_lease_released => true));
            CONTINUE;
        ELSIF queen._is_open_lease(p_lease_ids[i]) THEN
            v_rows := array_append(v_rows, queen._ack_open_lease(p_tenant_id => NULL, p_partition_id => p_partition_ids[i],
                p_group => p_groups[i], p_lease_id => p_lease_ids[i], p_offset => NULL, p_status => 'retry',
                p_skip_locked => false, p_item => i - 1));
            CONTINUE;
        END IF;
        v_error := (queen._check_completion(p_tenant_id => NULL, p_partition_id => p_partition_ids[i], p_group => p_groups[i],
            p_lease_id => p_lease_ids[i], p_offset => p_offsets[i])).error;
        PERFORM queen._release_cursor(c) FROM queen.log_consumers c
        WHERE c.partition_id = p_partition_ids[i] AND c.consumer_group = p_groups[i] AND c.worker_id = p_lease_ids[i]
          AND v_error IS NULL;
        v_rows := array_append(v_rows, queen._completion_result(i - 1, v_error, p_lease_released => FOUND,
            p_noop => NOT FOUND AND v_error IS NULL));
    END LOOP;
    PERFORM queen._touch_partition_groups(p_partition_ids, p_groups),
        queen._record_lease_changes(coalesce(p_partition_ids, '{}'), coalesce(p_groups, '{}'));
    RETURN v_rows;
END $$;

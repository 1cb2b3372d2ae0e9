/*
 * Gives the open messages of a lease up to p_offset, or all if that is NULL, one status. The result is for element
 * p_item of a completion; it is NULL if p_skip_locked prevented the ack. A NULL p_tenant_id matches any tenant.
 *
 * Locks:     the cursor FOR UPDATE, unless p_status is completed; then the messages, in offset order.
 */
CREATE OR REPLACE FUNCTION queen._ack_open_lease(
    p_tenant_id uuid,
    p_partition_id uuid,
    p_group text,
    p_lease_id text,
    p_offset bigint,
    p_status text,
    p_skip_locked boolean,
    p_item integer
) RETURNS queen.completion_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_ack queen._ack_request;
    r_result queen.completion_row;
    v_owned boolean := p_tenant_id IS NULL OR queen._owns_partition(p_tenant_id, p_partition_id);
    v_last_offset bigint := (SELECT max(s.last_offset) FROM queen._lease_spans(p_lease_id, p_partition_id) s);
BEGIN
    IF v_owned IS NOT TRUE THEN -- NULL means that the default tenant has named another's partition
        RETURN queen._completion_result(p_item,
            CASE WHEN NOT v_owned THEN 'partition not owned by tenant' ELSE 'consumer not found' END);
    ELSIF p_offset > v_last_offset THEN
        RETURN queen._completion_result(p_item, 'position beyond leased batch');
    END IF;
    r_ack.partition_id := p_partition_id;
    r_ack.consumer_group := p_group;
    r_ack.lease_id := p_lease_id;
    r_ack.skip_locked := p_skip_locked;
    r_ack.allow_repeat := true;
    -- The message at p_offset is included even if it has lost the lease, so that the result says so. Without p_offset, the last
    -- message serves for that if none has the lease.
    r_ack.offsets := ARRAY(
        SELECT m."offset" FROM queen._leased_messages(p_lease_id, p_partition_id, p_group) m
        WHERE (m."offset" >= p_offset) IS NOT TRUE);
    IF p_offset IS NOT NULL OR r_ack.offsets = '{}' THEN
        r_ack.offsets := r_ack.offsets || greatest(coalesce(p_offset, v_last_offset), 0);
    END IF;
    r_ack.statuses := array_fill(p_status, ARRAY[cardinality(r_ack.offsets)]);
    SELECT p_item, min(a.error), bool_or(a.lease_released), bool_or(a.noop),
           count(*) FILTER (WHERE a.success AND NOT a.noop AND p_status = 'completed') AS completed, NULL::bigint AS conflated
    INTO r_result
    FROM queen._ack_open_messages(r_ack) a
    HAVING count(*) > 0;
    PERFORM queen._touch_partition_groups(ARRAY[p_partition_id], ARRAY[p_group]) WHERE r_result.completed > 0;
    RETURN r_result;
END $$;

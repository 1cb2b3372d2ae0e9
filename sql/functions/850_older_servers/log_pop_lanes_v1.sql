/*
 * Works like log_pop_v1 with p_apart, on the first 1024 given partitions. Returns nothing for a queue with a delay,
 * window or minPopWaitTime, or for a group that is unregistered or conflates; log_claim_v1 has no such limits.
 *
 * Locks:     as _pop.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for a malformed array or another isolation level; QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_pop_lanes_v1(
    p_queue text,
    p_partition_ids uuid[],
    p_consumer_group text DEFAULT NULL,
    p_batch integer DEFAULT 200,
    p_max_partitions integer DEFAULT 1,
    p_lease_seconds integer DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.pop_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_pop queen._pop_request := queen._load_queue(queen._new_pop(p_tenant_id, p_consumer_group,
        least(greatest(p_batch, 1), 10000), greatest(p_max_partitions, 1), p_lease_seconds, false), p_queue);
    v_slices queen.slice_row[];
BEGIN
    PERFORM queen._require_read_committed();
    IF NOT queen._is_list(p_partition_ids) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_partition_ids');
    END IF;
    IF NOT r_pop.conflates AND greatest(r_pop.window_seconds, r_pop.delay_seconds, r_pop.min_pop_wait_time) <= 0 THEN
        r_pop.separate_leases := true;
        v_slices := queen._pop(r_pop, coalesce(p_partition_ids[: 1024], '{}'));
        RETURN QUERY SELECT * FROM queen._pop_rows(v_slices);
    END IF;
END $$;
COMMENT ON FUNCTION queen.log_pop_lanes_v1(text, uuid[], text, integer, integer, integer, uuid) IS
'Leases the next messages of the given partitions for a consumer group, with a separate lease for each partition.';

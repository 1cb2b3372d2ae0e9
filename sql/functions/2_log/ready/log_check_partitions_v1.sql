/*
 * Tells a server when to try each (partition, group) again. A pair without pending messages has no row.
 *
 * Bounds:    three or four index lookups per pair.
 * Raises:    QN400 for mismatched arrays; QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_check_partitions_v1(p_partition_ids uuid[], p_consumer_groups text[])
RETURNS SETOF queen.pending_partition_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
BEGIN
    PERFORM queen._require_whole_server();
    IF NOT (queen._is_list(p_partition_ids) AND queen._is_list(p_consumer_groups)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_partition_ids');
    ELSIF cardinality(p_consumer_groups) IS DISTINCT FROM cardinality(p_partition_ids) THEN
        PERFORM queen._raise('QN400', 'the arrays must be equally long', 'p_consumer_groups');
    END IF;
    RETURN QUERY
    SELECT (u.ord - 1)::integer, u.id, s.head_offset, s.leased, s.ready_in_seconds, s.due_in_seconds, s.caught_up
    FROM unnest(p_partition_ids, p_consumer_groups) WITH ORDINALITY u (id, consumer_group, ord)
    CROSS JOIN LATERAL queen._pending_row(u.id, u.consumer_group, v_now) s;
END $$;
COMMENT ON FUNCTION queen.log_check_partitions_v1(uuid[], text[]) IS
'Returns those of the given partitions in which the given group has pending messages, and when each will be ready.';

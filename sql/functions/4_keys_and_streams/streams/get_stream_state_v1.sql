/*
 * Reads the state of a query for a caller that cannot decrypt it, and would take an envelope for the value.
 *
 * Bounds:    one lookup for each of p_keys, or else the query's keys in the partition that have the prefix. In a queue
 *            that has been encrypted, also the query's keys up to the first envelope.
 * Raises:    QN400 if p_keys is not a list; QN404 unless the partition belongs to the tenant; QN409 for encrypted
 *            state.
 */
CREATE OR REPLACE FUNCTION queen.get_stream_state_v1(
    p_query_id uuid,
    p_partition_id uuid,
    p_keys text[] DEFAULT NULL,
    p_key_prefix text DEFAULT NULL,
    p_ripe_at_or_before bigint DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.stream_state_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    PERFORM queen._raise('QN409', 'the state is encrypted: read it over HTTP, through a server with the key')
    FROM queen.log_find_encrypted_v1(p_queues => NULL, p_partition_ids => ARRAY[p_partition_id], p_tenant_id => p_tenant_id,
        p_or_formerly => true) e
    WHERE EXISTS (
        SELECT FROM queen_streams.state s
        WHERE s.partition_id = e.partition_id AND s.query_id = p_query_id AND queen._are_envelopes(ARRAY[s.value::text]) OFFSET 0);
    RETURN QUERY SELECT *
        FROM queen.log_get_stream_state_v1(p_query_id, p_partition_id, p_keys, p_key_prefix, p_ripe_at_or_before, p_tenant_id);
END $$;
COMMENT ON FUNCTION queen.get_stream_state_v1(uuid, uuid, text[], text, bigint, uuid) IS
'Returns the state of a stream query in one partition, in byte order of the keys. All given filters apply. '
'p_ripe_at_or_before selects values whose member windowEnd is a number no greater than it. It raises QN409 if the state is encrypted.';

-- Calls read_v2 and leaves out the headers. A NULL partition is unknown here, not the default.
CREATE OR REPLACE FUNCTION queen.read_v1(
    p_queue text,
    p_partition text DEFAULT 'Default',
    p_from_offset bigint DEFAULT NULL,
    p_max_rows integer DEFAULT 100,
    p_since timestamptz DEFAULT NULL
) RETURNS SETOF queen.popped_message
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    IF p_partition IS NULL THEN
        PERFORM queen._raise('QN404', 'Queue or partition not found', 'p_queue');
    END IF;
    RETURN QUERY
    SELECT r.id, r.transaction_id, r.partition, r.partition_id, r."offset", r.payload, r.key, r.created_at, r.lease_id,
           r.lease_expires_at, r.delivery_attempt
    FROM queen.read_v2(p_queue, p_partition, p_from_offset, p_max_rows, p_since) r;
END $$;
COMMENT ON FUNCTION queen.read_v1(text, text, bigint, integer, timestamptz) IS
'Like read_v2, without the headers. If p_partition is omitted, it reads Default even if the queue is unordered or '
'has spreadPartitions or numberedPartitions.';

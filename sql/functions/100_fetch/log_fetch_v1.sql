-- Calls log_fetch_v2 and leaves out the headers. A NULL partition is invalid here.
CREATE OR REPLACE FUNCTION queen.log_fetch_v1(
    p_queues text[],
    p_partitions text[],
    p_offsets bigint[],
    p_max_bytes integer[] DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.fetch_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._check_name(u.name, 'partition') FROM unnest(p_partitions) u (name) WHERE u.name IS NULL;
    RETURN QUERY
    SELECT r.entry, r.high_watermark, r.log_start, r.error, r.created_at, r.id_base, r.segment_base, r.first_offset,
           r.payloads, r.transaction_ids, r.offsets, r.keys
    FROM queen.log_fetch_v2(p_queues, p_partitions, p_offsets, p_max_bytes, p_tenant_id) r;
END $$;
COMMENT ON FUNCTION queen.log_fetch_v1(text[], text[], bigint[], integer[], uuid) IS
'Like log_fetch_v2, without the headers.';

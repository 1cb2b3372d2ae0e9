-- Calls log_sink_read_v2 and leaves out the headers.
CREATE OR REPLACE FUNCTION queen.log_sink_read_v1(
    p_queue text,
    p_start timestamptz,
    p_end timestamptz,
    p_partition text DEFAULT '',
    p_offset bigint DEFAULT 0,
    p_max_bytes integer DEFAULT 4194304
) RETURNS SETOF queen.sink_segment_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    RETURN QUERY
    SELECT r.partition, r.base_offset, r.created_at, r.id_base, r.payloads, r.transaction_ids, r.keys, r.trace_ids,
           r.producer_subs, r.offsets, r.message_ids
    FROM queen.log_sink_read_v2(p_queue, p_start, p_end, p_partition, p_offset, p_max_bytes) r;
END $$;
COMMENT ON FUNCTION queen.log_sink_read_v1(text, timestamptz, timestamptz, text, bigint, integer) IS
'Like log_sink_read_v2, without the headers.';

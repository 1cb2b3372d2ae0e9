-- Converts slices to the rows of log_pop_v2. The function is inlined.
CREATE OR REPLACE FUNCTION queen._pop_rows(p_slices queen.slice_row[]) RETURNS SETOF queen.pop_row_v2
LANGUAGE sql IMMUTABLE AS $$
    SELECT s.partition_id, s.partition, s.lease_id, s.lease_expires_at, s.delivery_attempt, s.created_at, s.id_base,
           s.segment_base, s.first_offset, s.last_offset, s.payloads, s.transaction_ids, s.keys, s.trace_ids,
           s.producer_subs, s.offsets, NULL::boolean, NULL::boolean, s.skipped, s.headers
    FROM unnest(p_slices) whole
    CROSS JOIN LATERAL unnest(
        CASE WHEN whole.message_ids IS NULL THEN ARRAY[whole] ELSE queen._split_slice(whole) END) s
$$;
REVOKE ALL ON FUNCTION queen._pop_rows(queen.slice_row[]) FROM PUBLIC;

-- Returns the row without payloads with which log_pop_v1 reports a group's conflation setting.
CREATE OR REPLACE FUNCTION queen._settings_row(p_conflates boolean, p_conflict boolean) RETURNS queen.pop_row
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    r_out queen.pop_row;
BEGIN
    r_out.partition_id := '00000000-0000-0000-0000-000000000000';
    r_out.partition := '';
    r_out.lease_id := '';
    r_out.delivery_attempt := 0;
    r_out.created_at := 'epoch';
    r_out.id_base := r_out.partition_id;
    r_out.segment_base := 0;
    r_out.first_offset := 0;
    r_out.last_offset := 0;
    r_out.payloads := '{}'::text[];
    r_out.conflation := p_conflates;
    r_out.conflation_conflict := p_conflict;
    RETURN r_out;
END $$;
REVOKE ALL ON FUNCTION queen._settings_row(boolean, boolean) FROM PUBLIC;

-- Converts slices to the rows of log_pop_v1. The function is inlined.
CREATE OR REPLACE FUNCTION queen._pop_rows(p_slices queen.slice_row[]) RETURNS SETOF queen.pop_row
LANGUAGE sql IMMUTABLE AS $$
    SELECT s.partition_id, s.partition, s.lease_id, s.lease_expires_at, s.delivery_attempt, s.created_at, s.id_base,
           s.segment_base, s.first_offset, s.last_offset, s.payloads, s.transaction_ids, s.keys, s.trace_ids,
           s.producer_subs, s.offsets, NULL::boolean, NULL::boolean, s.skipped
    FROM unnest(p_slices) whole
    CROSS JOIN LATERAL unnest(
        CASE WHEN whole.message_ids IS NULL THEN ARRAY[whole] ELSE queen._split_slice(whole) END) s
$$;

-- Returns the row without payloads with which log_pop_v1 reports a group's conflation setting. The function is inlined.
CREATE OR REPLACE FUNCTION queen._settings_row(p_conflates boolean, p_conflict boolean) RETURNS SETOF queen.pop_row
LANGUAGE sql IMMUTABLE AS $$
    SELECT nil AS partition_id, '' AS partition, '' AS lease_id, NULL::timestamptz AS lease_expires_at,
           0 AS delivery_attempt, 'epoch'::timestamptz AS created_at, nil AS id_base, 0 AS segment_base,
           0 AS first_offset, 0 AS last_offset, '{}'::text[] AS payloads, NULL::text[] AS transaction_ids,
           NULL::text[] AS keys, NULL::text[] AS trace_ids, NULL::text[] AS producer_subs, NULL::bigint[] AS offsets,
           p_conflates AS conflation, p_conflict AS conflation_conflict, NULL::bigint AS skipped
    FROM (VALUES ('00000000-0000-0000-0000-000000000000'::uuid)) v (nil)
$$;

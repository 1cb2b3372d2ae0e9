-- Divides a slice of a segment that stores its message ids into one slice per message. Each has the message's id as
-- id_base and its offset as segment_base, so readers derive the id as they do for any other slice.
CREATE OR REPLACE FUNCTION queen._split_slice(r queen.pop_row, p_message_ids uuid[]) RETURNS queen.pop_row[]
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN ARRAY(
        SELECT ROW(r.partition_id, r.partition, r.lease_id, r.lease_expires_at, r.delivery_attempt, r.created_at,
            p_message_ids[o.at - r.segment_base + 1], o.at, o.at, o.at, ARRAY[u.payload], ARRAY[u.txn],
            nullif(ARRAY[u.key], '{NULL}'), nullif(ARRAY[u.trace], '{NULL}'), nullif(ARRAY[u.sub], '{NULL}'),
            NULL, NULL, NULL, CASE WHEN u.ord = 1 THEN r.skipped END)::queen.pop_row
        FROM unnest(r.payloads, r.transaction_ids, r.keys, r.trace_ids, r.producer_subs, r.offsets)
            WITH ORDINALITY u (payload, txn, key, trace, sub, given, ord)
        CROSS JOIN LATERAL (SELECT coalesce(u.given, r.first_offset + u.ord - 1) AS at) o
        ORDER BY u.ord);
END $$;
REVOKE ALL ON FUNCTION queen._split_slice(queen.pop_row, uuid[]) FROM PUBLIC;

-- Returns a stored payload as JSON. A damaged payload is returned as a JSON string.
CREATE OR REPLACE FUNCTION queen._as_json(
    p_payload text
) RETURNS json
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    RETURN p_payload::json;
EXCEPTION WHEN data_exception OR statement_too_complex THEN
    RETURN to_json(p_payload);
END $$;

-- Applies _as_json to an array, with one subtransaction in total unless a payload is damaged.
CREATE OR REPLACE FUNCTION queen._as_json_array(p_payloads text[]) RETURNS json[]
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    RETURN p_payloads::json[];
EXCEPTION WHEN data_exception OR statement_too_complex THEN
    RETURN ARRAY(SELECT queen._as_json(p) FROM unnest(p_payloads) p);
END $$;

-- Expands the arrays of a segment or slice to one row per message, in offset order. The function is inlined.
--
-- A message's id is in p_message_ids if the segment stores ids. Otherwise it is the first 31 characters of p_id_base, followed by the
-- distance from the segment's first offset in 5 hexadecimal digits. That generated id is also the default transaction id.
CREATE OR REPLACE FUNCTION queen._messages(
    p_id_base uuid,
    p_message_ids uuid[],
    p_segment_base bigint,
    p_first_offset bigint,
    p_payloads text[],
    p_transaction_ids text[],
    p_keys text[],
    p_offsets bigint[],
    p_headers text[]
) RETURNS TABLE (id uuid, transaction_id text, at bigint, payload json, key text, headers jsonb)
LANGUAGE sql IMMUTABLE AS $$
    SELECT coalesce(p_message_ids[message.at - p_segment_base + 1], message.id::uuid), coalesce(message.transaction_id, message.id),
           message.at, message.payload, message.key, message.headers::jsonb
    FROM (
        -- A compacted segment lists the offsets that it has kept. Those of any other are counted from the first.
        SELECT frame.payload, frame.transaction_id, frame.key, frame.headers, coalesce(frame.kept, frame.counted) AS at,
               (SELECT left(p_id_base::text, 31))
                   || lpad(to_hex(coalesce(frame.kept, frame.counted) - p_segment_base), 5, '0') AS id
        FROM (
            SELECT unnest(queen._as_json_array(p_payloads)) AS payload, unnest(p_transaction_ids) AS transaction_id,
                   unnest(p_keys) AS key, unnest(p_headers) AS headers, unnest(p_offsets) AS kept,
                   generate_series(p_first_offset, p_first_offset + cardinality(p_payloads) - 1) AS counted
        ) frame
        OFFSET 0 -- computes each id once
    ) message
$$;

-- Returns the messages of a pop, and sends a NOTICE about those that were deleted unread. The function is inlined.
CREATE OR REPLACE FUNCTION queen._popped_messages(p_slices queen.slice_row[]) RETURNS SETOF queen.popped_message_v2
LANGUAGE sql STABLE AS $$
    SELECT m.id, m.transaction_id, s.partition, s.partition_id, m.at, m.payload, m.key, s.created_at, s.lease_id,
           s.lease_expires_at, s.delivery_attempt, m.headers
    FROM unnest(p_slices) s
    CROSS JOIN LATERAL queen._messages(s.id_base, s.message_ids, s.segment_base, s.first_offset, s.payloads,
        s.transaction_ids, s.keys, s.offsets, s.headers) m
    WHERE s.skipped IS NULL OR queen._report_skipped(s.partition, s.skipped)
$$;

-- Sends a NOTICE about messages that were deleted unread, and returns true.
CREATE OR REPLACE FUNCTION queen._report_skipped(p_partition text, p_skipped bigint) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RAISE NOTICE 'retention deleted % unread message(s) of partition %', p_skipped, to_json(p_partition);
    RETURN true;
END $$;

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
REVOKE ALL ON FUNCTION queen._as_json(text) FROM PUBLIC;

-- Applies _as_json to an array, with one subtransaction in total unless a payload is damaged.
CREATE OR REPLACE FUNCTION queen._as_json_array(p_payloads text[]) RETURNS json[]
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    RETURN p_payloads::json[];
EXCEPTION WHEN data_exception OR statement_too_complex THEN
    RETURN ARRAY(SELECT queen._as_json(p) FROM unnest(p_payloads) p);
END $$;
REVOKE ALL ON FUNCTION queen._as_json_array(text[]) FROM PUBLIC;

-- Expands a slice to one row per message, in offset order. The function is inlined.
CREATE OR REPLACE FUNCTION queen._messages(
    p_partition_id uuid,
    p_partition text,
    p_lease_id text,
    p_lease_expires_at timestamptz,
    p_attempt integer,
    p_created_at timestamptz,
    p_id_base uuid,
    p_segment_base bigint,
    p_first_offset bigint,
    p_payloads text[],
    p_transaction_ids text[],
    p_keys text[],
    p_offsets bigint[]
) RETURNS SETOF queen.popped_message
LANGUAGE sql IMMUTABLE AS $$
    SELECT m.id::uuid, coalesce(m.txn, m.id), p_partition, p_partition_id, m.off, m.payload, m.key, p_created_at,
           p_lease_id, p_lease_expires_at, p_attempt
    FROM (
        SELECT u.payload, u.txn, u.key, coalesce(u.given, u.counted) AS off,
               (SELECT left(p_id_base::text, 31))
                   || lpad(to_hex(coalesce(u.given, u.counted) - p_segment_base), 5, '0') AS id
        FROM (
            SELECT unnest(queen._as_json_array(p_payloads)) AS payload, unnest(p_transaction_ids) AS txn,
                   unnest(p_keys) AS key, unnest(p_offsets) AS given,
                   generate_series(p_first_offset, p_first_offset + cardinality(p_payloads) - 1) AS counted
        ) u
        OFFSET 0 -- computes each id once
    ) m
$$;
REVOKE ALL ON FUNCTION queen._messages(uuid, text, text, timestamptz, integer, timestamptz, uuid, bigint, bigint,
    text[], text[], text[], bigint[]) FROM PUBLIC;

-- Sends a NOTICE about messages that were deleted unread, and returns true.
CREATE OR REPLACE FUNCTION queen._report_skipped(p_partition text, p_skipped bigint) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RAISE NOTICE 'retention deleted % unread message(s) of partition %', p_skipped, to_json(p_partition);
    RETURN true;
END $$;
REVOKE ALL ON FUNCTION queen._report_skipped(text, bigint) FROM PUBLIC;

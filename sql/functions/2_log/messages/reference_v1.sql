-- A reference is the unpadded base64url of four fields, separated by the byte 0x1f, which no name or id can contain:
-- queue, partition, transaction id and position. The position is the offset, or @ and a time in milliseconds since 1970
-- (see locate.sql), or empty. The server and the client libraries build the same text.
CREATE OR REPLACE FUNCTION queen.reference_v1(
    p_queue text,
    p_partition text,
    p_transaction_id text,
    p_offset bigint DEFAULT NULL,
    p_deliver_at timestamptz DEFAULT NULL
) RETURNS text
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    PERFORM queen._check_name(p_queue, 'queue'), queen._check_name(coalesce(p_partition, 'Default'), 'partition'),
        queen._check_items(ARRAY[p_transaction_id], p_keys => NULL);
    IF coalesce(p_transaction_id, '') = '' THEN
        PERFORM queen._raise('QN400', 'transactionId must not be empty', 'transactionId');
    ELSIF p_offset < 0 THEN
        PERFORM queen._raise('QN400', 'offset must not be negative', 'offset');
    ELSIF p_deliver_at NOT BETWEEN 'epoch' AND '2200-01-01Z' THEN
        PERFORM queen._raise('QN400', 'deliver_at must be a time in the years 1970 to 2199', 'deliver_at');
    END IF;
    RETURN queen._encode_reference(p_queue, p_partition, p_transaction_id, p_offset, p_deliver_at);
END $$;
COMMENT ON FUNCTION queen.reference_v1(text, text, text, bigint, timestamptz) IS
'Returns the reference of a job from the result of a push or pop, or with p_deliver_at from that of a timer. Without '
'either position, it names the next timer with the id or else the newest message, which is found only within the '
'deduplication window or among the 5,000 segments of its partition before that.';

-- Does what reference_v1 does for arguments that are known to be valid. The function is inlined.
CREATE OR REPLACE FUNCTION queen._encode_reference(p_queue text, p_partition text, p_transaction_id text, p_offset bigint, p_deliver_at timestamptz)
RETURNS text
LANGUAGE sql STABLE AS $$
    -- translate would cost twice as much as these calls.
    SELECT replace(replace(replace(replace(encode(convert_to(concat_ws(E'\x1f', p_queue, coalesce(p_partition, 'Default'), p_transaction_id,
        coalesce(p_offset::text, '@' || floor(extract(epoch FROM p_deliver_at) * 1000.0)::text, '')), 'UTF8'), 'base64'),
        E'\n', ''), '+', '-'), '/', '_'), '=', '')
$$;

-- The inverse of reference_v1. Raises QN400 for any other text.
CREATE OR REPLACE FUNCTION queen._parse_reference(p_reference text) RETURNS queen._reference
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_parts text[];
BEGIN
    BEGIN
        -- Undo base64url, and pad the text to a multiple of four characters.
        v_parts := string_to_array(convert_from(decode(replace(replace(p_reference COLLATE "C", '-', '+'), '_', '/')
            || repeat('=', 3 - (octet_length(p_reference) + 3) % 4), 'base64'), 'UTF8'), E'\x1f');
    EXCEPTION WHEN data_exception THEN
        v_parts := NULL;
    END;
    IF (cardinality(v_parts) = 4 AND v_parts[3] <> '' AND v_parts[4] COLLATE "C" ~ '^([0-9]{0,18}|@[0-9]{1,13})$') IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'reference is not one that a push has returned', 'reference');
    END IF;
    RETURN ROW(v_parts[1], v_parts[2], v_parts[3], -- queue, partition, transaction_id
        CASE WHEN v_parts[4] NOT LIKE '@%' THEN nullif(v_parts[4], '')::bigint END, -- offset
        CASE WHEN v_parts[4] LIKE '@%' THEN 'epoch'::timestamptz + substr(v_parts[4], 2)::bigint * interval '1 ms' END -- stored_from
    )::queen._reference;
END $$;

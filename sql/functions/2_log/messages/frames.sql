-- Returns the segment that covers an offset between the log start and the head.
CREATE OR REPLACE FUNCTION queen._segment_at(
    p_partition_id uuid,
    p_offset bigint
) RETURNS SETOF queen.log_segments
LANGUAGE sql STABLE AS $$
    SELECT s.* FROM queen.log_segments s
    WHERE s.partition_id = p_partition_id AND s.base_offset <= p_offset
    ORDER BY s.base_offset DESC
    LIMIT 1
$$;

-- Returns the message at an offset with its stored payload as a string, or no row if there is none. A payload of more than
-- p_max_bytes is replaced by a preview, which includes the first occurrence of p_text.
CREATE OR REPLACE FUNCTION queen._stored_message(
    p_queue text,
    p_partition text,
    p_partition_id uuid,
    p_offset bigint,
    p_max_bytes integer DEFAULT NULL,
    p_text text DEFAULT NULL
) RETURNS SETOF json
LANGUAGE sql STABLE AS $$
    SELECT json_build_object(
        'queue', p_queue,
        'partition', p_partition,
        'partitionId', p_partition_id,
        'offset', p_offset,
        'id', m.id,
        'transactionId', coalesce(s.transaction_ids[m.pos], m.id::text),
        'key', s.keys[m.pos],
        'traceId', s.trace_ids[m.pos],
        'producerSub', s.producer_subs[m.pos],
        'headers', s.headers[m.pos]::json,
        'createdAt', queen._utc_ms(s.created_at),
        'payload', CASE WHEN NOT v.is_cut THEN v.payload END,
        'payloadPreview', CASE WHEN v.is_cut THEN queen._preview(v.payload, p_text) END)
    FROM queen._segment_at(p_partition_id, p_offset) s
    CROSS JOIN LATERAL (
        SELECT queen._frame_position(s, p_offset) AS pos,
            queen._message_id(s.id_base, s.message_ids, p_offset - s.base_offset) AS id
    ) m
    CROSS JOIN LATERAL (
        SELECT x.payload, (octet_length(x.payload) > p_max_bytes) IS TRUE AS is_cut FROM (SELECT s.payloads[m.pos] OFFSET 0) x (payload)
    ) v
    WHERE m.pos IS NOT NULL
$$;

-- Returns the beginning of a large text, or the part around p_around if that comes later.
CREATE OR REPLACE FUNCTION queen._preview(p_text text, p_around text) RETURNS text
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_at integer := strpos(p_text, p_around);
BEGIN
    -- The preview has 1001 characters. If the match is not among the first 100, it begins 40 before it.
    RETURN CASE WHEN v_at > 100 THEN '...' || substr(p_text, v_at - 40, 1001) ELSE left(p_text, 1001) END;
END $$;

-- Returns JSON text as jsonb, or NULL if that type cannot hold it.
CREATE OR REPLACE FUNCTION queen._as_jsonb(p_text text) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    RETURN p_text::jsonb;
EXCEPTION WHEN data_exception OR program_limit_exceeded THEN
    RETURN NULL;
END $$;

-- Returns the offsets in a segment that match all non-NULL filters, reading only the arrays that they need. An encrypted
-- payload matches neither p_text nor p_match.
CREATE OR REPLACE FUNCTION queen._matching_frames(
    r_seg queen.log_segments,
    p_transaction_id text,
    p_key text,
    p_text text,
    p_match jsonb,
    p_message_id uuid
) RETURNS TABLE (at bigint)
LANGUAGE sql STABLE AS $$
    SELECT o.at
    FROM ROWS FROM (
        generate_series(0, r_seg.frames - 1),
        unnest(r_seg.offsets),
        unnest(CASE WHEN p_transaction_id IS NOT NULL THEN r_seg.transaction_ids END),
        unnest(CASE WHEN p_key IS NOT NULL THEN r_seg.keys END),
        unnest(CASE WHEN p_text IS NOT NULL OR p_match IS NOT NULL THEN r_seg.payloads END)
    ) f (pos, at, transaction_id, key, payload)
    CROSS JOIN LATERAL (SELECT coalesce(f.at, r_seg.base_offset + f.pos) AS at) o
    WHERE (p_transaction_id IS NULL OR p_transaction_id
            = coalesce(f.transaction_id, queen._frame_id(r_seg.id_base, o.at - r_seg.base_offset)::text))
      AND (p_message_id IS NULL OR p_message_id = queen._message_id(r_seg.id_base, r_seg.message_ids, o.at - r_seg.base_offset))
      AND (p_key IS NULL OR f.key = p_key)
      -- The payload must contain p_text and p_match, and must not be encrypted. Only a text with authTag can be an encrypted
      -- envelope.
      AND CASE WHEN p_text IS NULL AND p_match IS NULL THEN true
               WHEN strpos(f.payload, p_text) = 0 THEN false
               WHEN p_match IS NOT NULL AND (queen._searchable(f.payload) @> p_match) IS NOT TRUE THEN false
               WHEN strpos(f.payload, '"authTag"') = 0 THEN true
               ELSE NOT queen._are_envelopes(ARRAY[f.payload]) END
$$;

-- Returns the segments that cover a range of offsets at or above the log start. The function is inlined.
CREATE OR REPLACE FUNCTION queen._segments_between(p_partition_id uuid, p_low bigint, p_high bigint) RETURNS SETOF queen.log_segments
LANGUAGE sql STABLE AS $$
    SELECT * FROM queen.log_segments s
    WHERE s.partition_id = p_partition_id AND s.base_offset <= p_high
      AND s.base_offset >= coalesce((SELECT x.base_offset FROM queen._segment_at(p_partition_id, p_low) x), p_low)
$$;

-- A *slice* is consecutive messages of one segment, as a slice_row. The array offsets of a segment or slice lists the offsets that
-- remain after compaction, and is NULL while they are consecutive.

-- Returns how many frames of a segment have an offset up to p_offset, which must not lie beyond the segment's end.
CREATE OR REPLACE FUNCTION queen._frames_up_to(p_base_offset bigint, p_offsets bigint[], p_offset bigint)
RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    -- width_bucket counts the elements up to p_offset by binary search.
    SELECT coalesce(width_bucket(p_offset, p_offsets), greatest(p_offset - p_base_offset + 1, 0)::integer)
$$;

-- Reports whether a slice that spans p_span offsets lacks a payload, which only a manual edit can cause.
CREATE OR REPLACE FUNCTION queen._is_damaged(p_payloads text[], p_offsets bigint[], p_span bigint) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT cardinality(p_payloads) <> coalesce(cardinality(p_offsets), p_span)
        OR array_position(p_payloads, NULL) IS NOT NULL
$$;

-- Removes the messages without a payload from a slice and warns about them. The result has explicit offsets, as after
-- compaction. Its payloads are NULL if no message is left.
CREATE OR REPLACE FUNCTION queen._without_lost(r_slice queen.slice_row) RETURNS queen.slice_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_offsets bigint[] := coalesce(r_slice.offsets,
        ARRAY(SELECT generate_series(r_slice.first_offset, r_slice.last_offset)));
BEGIN
    SELECT array_agg(f.payload), array_agg(f.id), array_agg(f.key), array_agg(f.trace_id), array_agg(f.producer_sub),
           array_agg(f.headers), array_agg(f.at)
    INTO r_slice.payloads, r_slice.transaction_ids, r_slice.keys, r_slice.trace_ids, r_slice.producer_subs,
        r_slice.headers, r_slice.offsets
    FROM unnest(r_slice.payloads, r_slice.transaction_ids, r_slice.keys, r_slice.trace_ids, r_slice.producer_subs,
        r_slice.headers, v_offsets) f (payload, id, key, trace_id, producer_sub, headers, at)
    WHERE f.payload IS NOT NULL;
    RAISE WARNING 'messages at offsets % of partition % are lost and passed over',
        ARRAY(SELECT unnest(v_offsets) EXCEPT SELECT unnest(r_slice.offsets) ORDER BY 1), r_slice.partition_id;
    r_slice.first_offset := r_slice.offsets[1];
    r_slice.last_offset := r_slice.offsets[cardinality(r_slice.offsets)];
    RETURN r_slice;
END $$;

-- Divides a slice that has message_ids into one slice per message, for results without that column. Each has the
-- message's id as id_base and its offset as segment_base, so readers derive the id as they do for any other slice.
CREATE OR REPLACE FUNCTION queen._split_slice(r_slice queen.slice_row) RETURNS queen.slice_row[]
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    r_single queen.slice_row := r_slice;
    v_slices queen.slice_row[];
BEGIN
    r_single.message_ids := NULL;
    r_single.offsets := NULL;
    FOR i IN 1..cardinality(r_slice.payloads) LOOP
        r_single.first_offset := coalesce(r_slice.offsets[i], r_slice.first_offset + i - 1);
        r_single.last_offset := r_single.first_offset;
        r_single.segment_base := r_single.first_offset;
        r_single.id_base := r_slice.message_ids[r_single.first_offset - r_slice.segment_base + 1];
        r_single.payloads := ARRAY[r_slice.payloads[i]];
        r_single.transaction_ids := ARRAY[r_slice.transaction_ids[i]];
        r_single.keys := CASE WHEN r_slice.keys[i] IS NOT NULL THEN ARRAY[r_slice.keys[i]] END;
        r_single.trace_ids := CASE WHEN r_slice.trace_ids[i] IS NOT NULL THEN ARRAY[r_slice.trace_ids[i]] END;
        r_single.producer_subs := CASE WHEN r_slice.producer_subs[i] IS NOT NULL THEN ARRAY[r_slice.producer_subs[i]] END;
        r_single.headers := CASE WHEN r_slice.headers[i] IS NOT NULL THEN ARRAY[r_slice.headers[i]] END;
        v_slices := array_append(v_slices, r_single);
        r_single.skipped := NULL; -- only the first slice reports it
    END LOOP;
    RETURN v_slices;
END $$;

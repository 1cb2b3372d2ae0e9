/*
 * Reads partitions of Kafka topics by offset, in the order of the entries. Unlike log_fetch_v2, it limits uncompressed
 * bytes, per entry and per call, and omits the messages that are redriven for one group. With p_whole_first, the first
 * slice is returned even if it exceeds the limits, so that a consumer always makes progress. If it also exceeds
 * p_whole_bytes, its row has only its size and an empty range, and no later entry has messages. The caller can then
 * make room for it and ask again. With p_topic_ids, a topic must also have the given id.
 *
 * A pause of all pops or of the queue, delayedProcessing and windowBuffer hold messages back as they do for a pop.
 *
 * A whole segment is returned as it is stored, and decompressed only when it is sent. Checking its payloads here would
 * copy them several times, so the caller must pass over any that a manual edit has removed.
 *
 * An entry is one element of the arrays. It gets a row for each slice, which is the part of a segment from the requested offset on,
 * or else one row without messages. high_watermark is the offset after the last message. -1 stands for an unknown offset.
 *
 * Isolation: any; STABLE, so bounds and messages come from one snapshot.
 * Bounds:    the byte limits, and 2,000 segments per entry.
 */
CREATE OR REPLACE FUNCTION queen.log_fetch_v3(
    p_topics text[],
    p_partitions integer[],
    p_offsets bigint[],
    p_max_bytes integer[],
    p_call_bytes integer,
    p_whole_first boolean DEFAULT true,
    p_tenant_id uuid DEFAULT NULL,
    p_whole_bytes integer DEFAULT NULL,
    p_topic_ids uuid[] DEFAULT NULL
) RETURNS SETOF queen.fetch_row_v3
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET enable_memoize = off
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_call_left bigint := p_call_bytes; -- the bytes that the call may still return
    v_whole boolean := p_whole_first; -- whether the next slice may exceed the limits
    r_entry record;
    r_out queen.fetch_row_v3;
    r_segment queen.log_segments;
    v_left bigint; -- the bytes that this entry may still return
    v_passed bigint; -- the last offset that was returned or omitted
    v_held_after timestamptz; -- segments stored after it are held back: all for -infinity, and none for NULL
    v_first integer; -- the position of the slice's first message in its segment, from 1
    v_bytes bigint;
BEGIN
    -- The arrays must have the same length, unless they are NULL.
    IF concat(array_dims(p_topics), array_dims(p_partitions), array_dims(p_offsets), array_dims(p_max_bytes),
        array_dims(p_topic_ids)) <> queen._list_dims(p_topics,
            num_nonnulls(p_topics, p_partitions, p_offsets, p_max_bytes, p_topic_ids)) THEN
        PERFORM queen._raise_unequal('p_topics');
    END IF;
    -- A loop, because the remaining limit depends on the entries already read.
    FOR r_entry IN
        SELECT entry.ord, p_offsets[entry.ord] AS first_offset, details.partition_id, details.error, details.message,
               head.log_start, head.head_offset, details.queue_id, details.append_times, details.encrypted,
               details.delay_seconds, details.window_seconds, details.paused OR pop_pause.is_set AS paused
        FROM queen._pause_flag('pop_maintenance_mode') pop_pause
        CROSS JOIN unnest(p_topics) WITH ORDINALITY entry (topic, ord)
        CROSS JOIN LATERAL queen._topic_partition_details(v_tenant, entry.topic, p_partitions[entry.ord]) details
        LEFT JOIN LATERAL (
            SELECT x.log_start, x.head_offset FROM queen.partition_head x WHERE x.id = details.partition_id OFFSET 0
        ) head ON true
        ORDER BY entry.ord
    LOOP
        r_out := ROW(
            r_entry.ord - 1, -- entry, from 0
            coalesce(r_entry.head_offset + 1, -1), -- high_watermark
            coalesce(r_entry.log_start, -1), r_entry.error, r_entry.message,
            'epoch', 0, -1, 0, -- created_at, first_offset, last_offset, bytes: an empty range
            '{}', NULL, NULL, NULL, -- payloads, offsets, keys, headers
            false, false, -- is_append_time, is_held
            r_entry.encrypted IS TRUE)::queen.fetch_row_v3;
        IF p_topic_ids IS NOT NULL AND p_topic_ids[r_entry.ord] IS DISTINCT FROM r_entry.queue_id THEN
            r_out.error := 'UNKNOWN_TOPIC_ID';
            r_out.message := 'the topic does not exist, or has been deleted and created again';
            r_out.high_watermark := -1;
        ELSIF r_out.error IS NULL
           AND (r_entry.first_offset BETWEEN r_out.log_start AND r_out.high_watermark) IS NOT TRUE THEN
            r_out.error := 'OFFSET_OUT_OF_RANGE';
            r_out.message := 'the offset is outside the log, so auto.offset.reset decides where the consumer continues';
        END IF;
        IF r_out.error IS NOT NULL OR r_entry.first_offset = r_out.high_watermark THEN
            RETURN NEXT r_out;
            CONTINUE;
        END IF;
        v_left := least(p_max_bytes[r_entry.ord], v_call_left);
        v_passed := r_entry.first_offset - 1;
        v_held_after := CASE WHEN r_entry.paused THEN '-infinity'
            WHEN r_entry.window_seconds > 0 AND queen._due_at(r_entry.window_seconds, 0, r_entry.partition_id,
                r_out.log_start, v_passed) > clock_timestamp() THEN '-infinity'
            WHEN r_entry.delay_seconds > 0 THEN clock_timestamp() - r_entry.delay_seconds * interval '1 second' END;
        -- The segments from the one that contains the requested offset. Only a compacted one has the array offsets.
        FOR r_segment IN
            SELECT s.* FROM queen.log_segments s
            WHERE s.partition_id = r_entry.partition_id AND s.base_offset >= coalesce((
                SELECT c.base_offset FROM queen.log_segments c
                WHERE c.partition_id = r_entry.partition_id
                  AND c.base_offset BETWEEN r_out.log_start AND r_entry.first_offset
                ORDER BY c.base_offset DESC LIMIT 1), r_entry.first_offset)
            ORDER BY s.base_offset
            LIMIT 2000
        LOOP
            r_out.is_held := (r_segment.created_at > v_held_after) IS TRUE;
            EXIT WHEN r_out.is_held;
            v_first := queen._frames_up_to(r_segment.base_offset, r_segment.offsets, r_entry.first_offset - 1) + 1;
            IF v_first <= r_segment.frames AND r_segment.only_group IS NULL THEN
                -- A batch has 61 bytes of its own, and each record about 12.
                v_bytes := 61 + (r_segment.frames - v_first + 1) * (12 + r_segment.bytes / r_segment.frames);
                EXIT WHEN v_bytes > v_left AND NOT v_whole;
                -- Report only the size, and return no more messages in this call.
                IF v_whole AND v_bytes > p_whole_bytes THEN
                    r_out.bytes := v_bytes;
                    RETURN NEXT r_out;
                    v_call_left := 0;
                    v_whole := false;
                    EXIT;
                END IF;
                r_out.created_at := r_segment.created_at;
                r_out.is_append_time := r_entry.append_times @> r_segment.created_at;
                r_out.first_offset := coalesce(r_segment.offsets[v_first], r_segment.base_offset + v_first - 1);
                r_out.last_offset := coalesce(r_segment.offsets[r_segment.frames], r_segment.end_offset);
                r_out.bytes := v_bytes;
                r_out.payloads := CASE WHEN cardinality(r_segment.offsets) <> r_segment.frames THEN '{}'
                    ELSE queen._from_element(r_segment.payloads, v_first) END;
                r_out.offsets := r_segment.offsets[v_first:];
                r_out.keys := queen._from_element(r_segment.keys, v_first);
                r_out.headers := queen._from_element(r_segment.headers, v_first);
                RETURN NEXT r_out;
                v_left := v_left - v_bytes;
                v_call_left := v_call_left - v_bytes;
                v_whole := false;
            END IF;
            v_passed := r_segment.end_offset;
        END LOOP;
        -- Without a message, one row covers the offsets that were passed over. A consumer would otherwise never reach
        -- the end of a log whose last messages are omitted.
        IF r_out.bytes = 0 THEN
            r_out.first_offset := r_entry.first_offset;
            r_out.last_offset := least(v_passed, r_entry.first_offset + 2147483646); -- a batch has 31 bits for it
            RETURN NEXT r_out;
        END IF;
    END LOOP;
END $$;
COMMENT ON FUNCTION queen.log_fetch_v3(text[], integer[], bigint[], integer[], integer, boolean, uuid, integer,
    uuid[]) IS
'Reads messages from given offsets in partitions of Kafka topics, up to a number of bytes.';

-- Returns an array from a position on. Unlike a slice, it does not read an array that it returns whole. It is inlined.
CREATE OR REPLACE FUNCTION queen._from_element(p_array text[], p_first integer) RETURNS text[]
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_first = 1 THEN p_array ELSE p_array[p_first:] END
$$;

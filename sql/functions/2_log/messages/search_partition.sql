/*
 * Searches the offsets p_low to p_high of a partition until it has more than p_limit matches or has spent p_budget.
 * next_offset is where to continue, or NULL at the end. From p_indexed_from on, the deduplication index finds a
 * transaction id without a scan.
 *
 * Bounds:    p_budget units: one per segment, per 50 messages and per 16 KiB of payloads searched. Parsing them
 *            for payload_json costs more.
 */
CREATE OR REPLACE FUNCTION queen._search_partition(
    p_partition_id uuid,
    p_low bigint,
    p_high bigint,
    p_indexed_from bigint,
    p_newest_first boolean,
    r_filter queen._message_filter,
    p_limit integer,
    p_budget bigint,
    OUT offsets bigint[],
    OUT next_offset bigint,
    OUT cost bigint
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    -- The offsets that remain to be searched.
    v_low bigint := p_low;
    v_high bigint := p_high;
    -- The offsets that one round of the loop has covered, with its cost and matches.
    v_first bigint;
    v_last bigint;
    v_cost bigint;
    v_found bigint[];
BEGIN
    offsets := '{}';
    cost := 0;
    -- A loop, because the search stops as soon as the page is full or the budget is spent.
    WHILE v_low <= v_high LOOP
        next_offset := CASE WHEN p_newest_first THEN v_high ELSE v_low END;
        IF cost >= p_budget OR cardinality(offsets) > p_limit THEN
            RETURN;
        ELSIF r_filter.transaction_id IS NOT NULL AND next_offset >= p_indexed_from THEN
            -- One lookup covers all indexed offsets, at the cost of one unit.
            SELECT p_indexed_from, p_high, 1, array_agg(frames.at) INTO v_first, v_last, v_cost, v_found
            FROM (
                SELECT DISTINCT m.base_offset
                FROM queen._hash_matches(p_partition_id, p_indexed_from, queen._id_prefix(r_filter.transaction_id),
                    hashtextextended(r_filter.transaction_id COLLATE "C", queen._id_seed(p_partition_id))) m
            ) candidates
            CROSS JOIN LATERAL queen._segment_at(p_partition_id, candidates.base_offset) segment
            CROSS JOIN LATERAL queen._matching_frames(segment, r_filter.transaction_id, r_filter.key, r_filter.payload_text,
                r_filter.payload_json, r_filter.message_id) frames;
        ELSE
            -- Scan one segment. The third column is its cost, as in the header.
            SELECT segment.base_offset, segment.end_offset,
                1 + segment.frames / 50 + CASE
                    WHEN r_filter.payload_json IS NOT NULL THEN segment.frames / 10 + segment.bytes / 4096
                    WHEN r_filter.payload_text IS NOT NULL THEN segment.bytes / 16384
                    ELSE 0 END,
                ARRAY(
                    SELECT f.at FROM queen._matching_frames(segment, r_filter.transaction_id, r_filter.key, r_filter.payload_text,
                        r_filter.payload_json, r_filter.message_id) f)
            INTO v_first, v_last, v_cost, v_found
            FROM queen._segment_at(p_partition_id, next_offset) segment;
        END IF;
        cost := cost + coalesce(v_cost, 1);
        IF cardinality(v_found) > 0 THEN
            offsets := offsets || ARRAY(
                SELECT o FROM unnest(v_found) o WHERE o BETWEEN v_low AND v_high
                ORDER BY CASE WHEN p_newest_first THEN -o ELSE o END);
        END IF;
        IF p_newest_first THEN
            v_high := v_first - 1;
        ELSE
            v_low := greatest(v_last, v_low) + 1;
        END IF;
    END LOOP;
    next_offset := NULL;
END $$;

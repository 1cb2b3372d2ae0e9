/*
 * Searches the offsets p_low to p_high of a partition until it has more than p_limit matches or has spent p_budget.
 * next_offset is where to continue, or NULL at the end. From p_indexed_from on, the deduplication index finds a
 * transaction id without a scan.
 *
 * Bounds:    p_budget units: one per segment, per 50 messages and per 16 KiB of payloads searched. Parsing them
 *            for p_match costs more.
 */
CREATE OR REPLACE FUNCTION queen._search_partition(
    p_partition_id uuid,
    p_low bigint,
    p_high bigint,
    p_indexed_from bigint,
    p_newest boolean,
    p_transaction_id text,
    p_key text,
    p_text text,
    p_match jsonb,
    p_message_id uuid,
    p_limit integer,
    p_budget bigint,
    OUT offsets bigint[],
    OUT next_offset bigint,
    OUT cost bigint
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_low bigint := p_low;
    v_high bigint := p_high;
    v_first bigint;
    v_last bigint;
    v_cost bigint;
    v_found bigint[];
BEGIN
    offsets := '{}';
    cost := 0;
    -- A loop, because the search stops as soon as the page is full or the budget is spent.
    WHILE v_low <= v_high LOOP
        next_offset := CASE WHEN p_newest THEN v_high ELSE v_low END;
        IF cost >= p_budget OR cardinality(offsets) > p_limit THEN
            RETURN;
        ELSIF p_transaction_id IS NOT NULL AND next_offset >= p_indexed_from THEN
            SELECT p_indexed_from, p_high, 1, array_agg(f.at) INTO v_first, v_last, v_cost, v_found
            FROM (
                SELECT DISTINCT m.base_offset
                FROM queen._hash_matches(p_partition_id, p_indexed_from, queen._id_prefix(p_transaction_id),
                    hashtextextended(p_transaction_id COLLATE "C", queen._id_seed(p_partition_id))) m
            ) h
            CROSS JOIN LATERAL queen._segment_at(p_partition_id, h.base_offset) s
            CROSS JOIN LATERAL queen._matching_frames(s, p_transaction_id, p_key, p_text, p_match, p_message_id) f;
        ELSE
            SELECT s.base_offset, s.end_offset,
                1 + s.frames / 50 + CASE WHEN p_match IS NOT NULL THEN s.frames / 10 + s.bytes / 4096
                    WHEN p_text IS NOT NULL THEN s.bytes / 16384 ELSE 0 END,
                ARRAY(SELECT f.at FROM queen._matching_frames(s, p_transaction_id, p_key, p_text, p_match, p_message_id) f)
            INTO v_first, v_last, v_cost, v_found
            FROM queen._segment_at(p_partition_id, next_offset) s;
        END IF;
        cost := cost + coalesce(v_cost, 1);
        IF cardinality(v_found) > 0 THEN
            offsets := offsets || ARRAY(
                SELECT o FROM unnest(v_found) o WHERE o BETWEEN v_low AND v_high
                ORDER BY CASE WHEN p_newest THEN -o ELSE o END);
        END IF;
        IF p_newest THEN
            v_high := v_first - 1;
        ELSE
            v_low := greatest(v_last, v_low) + 1;
        END IF;
    END LOOP;
    next_offset := NULL;
END $$;

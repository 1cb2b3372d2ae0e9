-- Builds the first segment of a group. A segment holds at most 1000 frames and 1 MiB, or one larger frame. In the
-- sidecar, a frame without a transaction id uses its message id.
CREATE OR REPLACE FUNCTION queen._build_segment(
    r_group queen._placed_group,
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_headers text[]
) RETURNS queen._new_segment
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_first integer := r_group.first_item;
    v_last integer := least(r_group.last_item, r_group.first_item + 999);
    v_id_base uuid := queen._id_base(r_group.next_stamp, coalesce(r_group.nonce, queen._draw_nonce()));
    v_payloads text[];
    v_ids text[];
    v_keys text[];
    v_headers text[];
    v_bytes bigint;
    v_hashes bigint[];
    v_id text;
    v_lowest text;
    v_highest text;
BEGIN
    -- Try up to 1000 frames. If they exceed 1 MiB, a second round takes those that fit.
    WHILE v_last > v_first LOOP
        v_payloads := queen._elements(p_payloads, v_first, v_last);
        v_ids := queen._elements(p_ids, v_first, v_last);
        v_keys := queen._elements(p_keys, v_first, v_last);
        v_headers := queen._elements(p_headers, v_first, v_last);
        SELECT s.bytes, s.hashes, s.lowest, s.highest INTO v_bytes, v_hashes, v_lowest, v_highest
        FROM queen._summarize(v_payloads, v_ids, v_keys, v_id_base::text, queen._id_seed(r_group.partition_id),
            v_headers) s;
        IF v_bytes <= 1048576 THEN
            RETURN ROW(r_group.partition_id, r_group.next_offset, v_last - v_first + 1, -- partition_id, base_offset, frames
                r_group.next_stamp, v_id_base, v_bytes, r_group.cum_bytes + v_bytes, -- created_at, id_base, bytes, cum_bytes
                v_first, v_last, v_payloads, v_ids, v_keys, v_hashes,
                v_lowest, v_highest, r_group.highest_id, -- lowest_id, highest_id, highest_earlier_id
                v_headers)::queen._new_segment;
        END IF;
        v_last := queen._last_that_fits(p_payloads, p_ids, p_keys, v_first, v_last, p_headers);
    END LOOP;
    -- One frame needs no aggregates.
    v_bytes := octet_length(p_payloads[v_first])
        + octet_length(concat(p_ids[v_first], p_keys[v_first], p_headers[v_first]));
    v_id := coalesce(p_ids[v_first], v_id_base::text);
    v_lowest := queen._id_prefix(v_id);
    RETURN ROW(r_group.partition_id, r_group.next_offset, 1, r_group.next_stamp, v_id_base, -- the same fields as above
        v_bytes, r_group.cum_bytes + v_bytes, v_first, v_first, ARRAY[p_payloads[v_first]],
        CASE WHEN p_ids[v_first] IS NOT NULL THEN ARRAY[v_id] END, -- transaction_ids
        CASE WHEN p_keys[v_first] IS NOT NULL THEN ARRAY[p_keys[v_first]] END,
        ARRAY[hashtextextended(v_id COLLATE "C", queen._id_seed(r_group.partition_id))], -- hashes
        v_lowest, v_lowest, r_group.highest_id, -- lowest_id, highest_id, highest_earlier_id
        CASE WHEN p_headers[v_first] IS NOT NULL THEN ARRAY[p_headers[v_first]] END)::queen._new_segment;
END $$;

-- Returns the part of a group that follows one of its segments.
CREATE OR REPLACE FUNCTION queen._rest_of_group(r_group queen._placed_group, r_segment queen._new_segment)
RETURNS queen._placed_group
LANGUAGE plpgsql STABLE AS $$
BEGIN
    r_group.first_item := r_segment.last_item + 1;
    r_group.next_offset := r_segment.base_offset + r_segment.frames;
    r_group.next_stamp := r_segment.created_at + interval '1 microsecond';
    r_group.cum_bytes := r_segment.cum_bytes;
    r_group.highest_id := greatest(r_segment.highest_earlier_id COLLATE "C", r_segment.highest_id);
    RETURN r_group;
END $$;

-- Returns the size of a segment, and the hashes and range of its ids. The function is inlined.
CREATE OR REPLACE FUNCTION queen._summarize(
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_id_base text,
    p_seed bigint,
    p_headers text[]
) RETURNS TABLE (bytes bigint, hashes bigint[], lowest text, highest text)
LANGUAGE sql IMMUTABLE AS $$
    -- The range has the first 64 characters of the ids, like _id_prefix.
    SELECT sum(f.bytes), array_agg(hashtextextended(f.id, (SELECT p_seed))), left(min(f.id), 64), left(max(f.id), 64)
    FROM (
        SELECT octet_length(u.payload) + coalesce(octet_length(u.id), 0) + coalesce(octet_length(u.key), 0)
                   + coalesce(octet_length(u.headers), 0) AS bytes,
               -- The default is the text of _frame_id: the base with the frame's number in its last five digits.
               coalesce(u.id, (SELECT left(p_id_base, 31)) || lpad(to_hex(u.k), 5, '0')) COLLATE "C" AS id
        FROM (
            -- In the select list, unlike in FROM, these functions do not materialize their rows.
            SELECT unnest(p_payloads) AS payload, unnest(p_ids) AS id, unnest(p_keys) AS key,
                   unnest(p_headers) AS headers, generate_series(0, cardinality(p_payloads) - 1) AS k
        ) u
        OFFSET 0
    ) f
$$;

-- Returns the last of the items p_first to p_last that fits into 1 MiB with those before it, but at least p_first.
CREATE OR REPLACE FUNCTION queen._last_that_fits(
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_first integer,
    p_last integer,
    p_headers text[]
) RETURNS integer
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE AS $$
DECLARE
    v_bytes bigint := 0;
BEGIN
    FOR i IN p_first..p_last LOOP
        v_bytes := v_bytes + octet_length(p_payloads[i]) + octet_length(concat(p_ids[i], p_keys[i], p_headers[i]));
        IF v_bytes > 1048576 THEN
            RETURN greatest(i - 1, p_first);
        END IF;
    END LOOP;
    RETURN p_last;
END $$;

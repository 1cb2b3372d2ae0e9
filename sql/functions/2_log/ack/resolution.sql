/*
 * Returns the offset of each transaction id within the span: the leased batch, or without a lease the messages above
 * the cursor. The kth repetition of an id matches its kth occurrence. For an id outside the span, at is NULL and below
 * tells whether the cursor has passed it.
 *
 * For example, if the offsets 10 to 12 have the ids a, b and a, then the ids {a, a, c} give at = {10, 12, NULL}. p_batch_end is NULL
 * without a lease.
 *
 * Locks:     the caller holds the cursor.
 * Bounds:    the leased batch, or without a lease 1000 sidecar rows above the cursor; if an id is missing, 1000 more below it.
 */
CREATE OR REPLACE FUNCTION queen._resolve_ids(
    p_partition_id uuid,
    p_committed bigint,
    p_batch_end bigint,
    p_ids text[],
    OUT at bigint[],
    OUT below boolean[]
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_hashes bigint[] := queen._id_hashes(p_partition_id, p_ids);
    v_batch_hashes bigint[];
    v_found bigint[];
    v_passed_hashes bigint[];
BEGIN
    IF p_batch_end - p_committed = cardinality(p_ids) THEN
        -- The whole batch in delivery order needs only one comparison.
        v_batch_hashes := ARRAY(SELECT s.hash FROM queen._span_hashes(p_partition_id, p_committed + 1, p_batch_end) s);
        IF v_batch_hashes = v_hashes THEN
            at := ARRAY(SELECT p_committed + g FROM generate_series(1, cardinality(p_ids)) g);
            below := array_fill(false, ARRAY[cardinality(p_ids)]);
            RETURN;
        END IF;
    END IF;

    -- A full join and IN under IS TRUE are never planned as nested loops. More repetitions than occurrences match the
    -- last occurrence.
    SELECT array_agg(matched.at ORDER BY matched.ord) FILTER (WHERE matched.ord IS NOT NULL) INTO v_found
    FROM (
        SELECT wanted.ord, coalesce(stored.at, max(stored.at) OVER (PARTITION BY wanted.hash)) AS at
        FROM (
            SELECT u.ord, u.hash, row_number() OVER (PARTITION BY u.hash ORDER BY u.ord) AS repetition
            FROM unnest(v_hashes) WITH ORDINALITY u (hash, ord)
        ) wanted
        FULL JOIN (
            SELECT s.hash, s.at, row_number() OVER (PARTITION BY s.hash ORDER BY s.at) AS repetition
            FROM (
                -- Prefer occurrences that compaction has kept.
                SELECT x.hash, x.at, x.gone, bool_and(x.gone) OVER (PARTITION BY x.hash) AS all_gone
                FROM queen._span_occurrences(p_partition_id, p_committed, p_batch_end) x
                WHERE (x.hash IN (SELECT unnest(v_hashes))) IS TRUE
            ) s
            WHERE s.all_gone OR NOT s.gone
        ) stored ON stored.hash = wanted.hash AND stored.repetition = wanted.repetition
    ) matched;
    IF array_position(v_found, NULL) IS NOT NULL THEN
        -- Look for the missing ids at and below the cursor.
        SELECT array_agg(DISTINCT b.hash) INTO v_passed_hashes
        FROM (
            -- The row that contains the cursor counts only up to the cursor.
            SELECT t.hashes[1 : least(t.end_offset, p_committed) - t.base_offset + 1] AS hashes FROM queen.log_txns t
            WHERE t.partition_id = p_partition_id AND t.base_offset <= p_committed
            ORDER BY t.base_offset DESC
            LIMIT 1000
        ) x
        CROSS JOIN LATERAL unnest(x.hashes) b (hash)
        WHERE (b.hash IN (SELECT unnest(v_hashes))) IS TRUE;
    END IF;
    at := v_found;
    below := ARRAY(
        SELECT u.at IS NULL AND u.hash IN (SELECT unnest(v_passed_hashes))
        FROM unnest(v_found, v_hashes) WITH ORDINALITY u (at, hash, ord)
        ORDER BY u.ord);
END $$;

-- Works like _resolve_ids for a conflated lease, where only the last message of the span was delivered. The span may be
-- as long as the partition and contain the same id many times.
CREATE OR REPLACE FUNCTION queen._resolve_latest(
    p_partition_id uuid,
    p_committed bigint,
    p_batch_end bigint,
    p_ids text[],
    OUT at bigint[],
    OUT below boolean[]
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_last record := queen._resolve_ids(p_partition_id, p_batch_end - 1, p_batch_end, p_ids);
    r_past record;
BEGIN
    at := r_last.at;
    below := r_last.below;
    IF array_position(at, NULL) IS NOT NULL THEN
        -- An empty span only tells which ids the cursor has passed.
        r_past := queen._resolve_ids(p_partition_id, p_committed, p_committed, p_ids);
        below := ARRAY(
            SELECT u.at IS NULL AND u.below FROM unnest(r_last.at, r_past.below) WITH ORDINALITY u (at, below, ord)
            ORDER BY u.ord);
    END IF;
END $$;

-- Replaces the result of _resolve_ids for the items that name their offset. An id can be ambiguous: if it occurs twice
-- in a batch and the cursor has passed the first occurrence, it matches the second.
CREATE OR REPLACE FUNCTION queen._resolve_offsets(
    r_cursor queen.log_consumers,
    p_offsets bigint[],
    INOUT at bigint[],
    INOUT below boolean[]
)
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    FOR i IN 1..cardinality(p_offsets) LOOP
        CONTINUE WHEN (p_offsets[i] >= 0) IS NOT TRUE; -- NULL and -1 mean that the item names none
        at[i] := CASE WHEN p_offsets[i] BETWEEN r_cursor.committed + 1 AND r_cursor.batch_end THEN p_offsets[i] END;
        below[i] := p_offsets[i] <= r_cursor.committed;
    END LOOP;
END $$;

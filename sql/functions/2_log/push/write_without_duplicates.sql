/*
 * Calls _write_segments for the items that are not duplicates, and adds a row for the duplicates of each group.
 * p_stored has the offset of each item that was stored earlier, and p_stored_in its partition, which by default is that of
 * its group. The duplicates of a group have a row for each partition. An item that repeats one of its own group gets the
 * offset of the first.
 *
 * Locks:     the caller holds the partition rows.
 */
CREATE OR REPLACE FUNCTION queen._write_without_duplicates(
    p_groups queen._placed_group[],
    p_stored bigint[],
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_trace_ids text[],
    p_producer_subs text[],
    p_headers text[],
    p_stored_in uuid[] DEFAULT NULL
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_split record;
    r_group queen._placed_group;
    r_row queen.push_row;
    v_groups queen._placed_group[] := '{}';
    v_kept integer[] := '{}';   -- positions in the item arrays, from 0
    v_starts integer[];         -- by group, the position of its first item; only for groups with duplicates
    v_duplicates queen.push_row[] := '{}'; -- first_item is the position of the group's first item
    v_rows queen.push_row[] := '{}';
    v_done integer := 0; -- the elements of v_kept that the rows so far account for
    v_item integer;
BEGIN
    -- 1. Set the duplicates of each group aside, and renumber the group to refer to the kept items only.
    FOR r_split IN SELECT * FROM queen._split_duplicates(p_groups, p_stored, p_ids)
    LOOP
        r_group := p_groups[r_split.n];
        IF r_split.duplicates IS NOT NULL THEN
            v_starts[r_group.grp] := r_group.first_item - 1;
            v_duplicates := array_append(v_duplicates, ROW(r_group.grp, 'duplicate', r_group.partition_id,
                -1, NULL, NULL, 0, -- base_offset, id_base, created_at, frames
                r_group.first_item - 1, r_split.duplicates, NULL, r_split.originals, -- first_item, items, item_ids, item_offsets
                NULL, NULL, NULL, NULL -- code, error, referenced_partition, reference
            )::queen.push_row);
        END IF;
        CONTINUE WHEN r_split.kept IS NULL;
        r_group.first_item := cardinality(v_kept) + 1;
        FOREACH v_item IN ARRAY r_split.kept LOOP
            v_kept := array_append(v_kept, v_item);
        END LOOP;
        r_group.last_item := cardinality(v_kept);
        v_groups := array_append(v_groups, r_group);
    END LOOP;

    -- 2. Write the kept items. In a group with duplicates they need not be consecutive, so its rows list them.
    FOREACH r_row IN ARRAY queen._write_segments(v_groups, queen._pick(p_payloads, v_kept), queen._pick(p_ids, v_kept),
        queen._pick(p_keys, v_kept), queen._pick(p_trace_ids, v_kept), queen._pick(p_producer_subs, v_kept), p_message_ids => NULL,
        p_headers => queen._pick(p_headers, v_kept))
    LOOP
        IF v_starts[r_row.grp] IS NOT NULL THEN
            r_row.items := ARRAY(
                SELECT v_kept[i] - v_starts[r_row.grp] FROM generate_series(v_done + 1, v_done + r_row.frames) i);
        END IF;
        v_done := v_done + r_row.frames;
        v_rows := array_append(v_rows, r_row);
    END LOOP;
    -- 3. Add a row for the duplicates of each group and each partition that has their originals.
    RETURN v_rows || ARRAY(
        SELECT ROW(d.grp, 'duplicate', d.stored_in,
            -1, NULL, NULL, 0, 0, -- base_offset, id_base, created_at, frames, first_item
            array_agg(d.item), -- items
            array_agg(queen._message_id_at(d.stored_in, d.at)), -- item_ids
            array_agg(d.at), NULL, NULL, -- item_offsets, code, error
            CASE WHEN d.stored_in <> d.partition_id THEN queen._partition_name(d.stored_in) END, -- referenced_partition
            NULL -- reference
        )::queen.push_row
        FROM (
            SELECT g.ordinality, g.grp, g.partition_id, u.item, u.at,
                coalesce(p_stored_in[g.first_item + u.item + 1], g.partition_id) AS stored_in
            FROM unnest(v_duplicates) WITH ORDINALITY g, unnest(g.items, g.item_offsets) u (item, at)
            ORDER BY g.ordinality, stored_in, u.item) d
        GROUP BY d.ordinality, d.stored_in, d.grp, d.partition_id
        ORDER BY d.ordinality, d.stored_in);
END $$;

-- Returns for the nth group the positions of the items to store, counted from 0 in the call, and those of its
-- duplicates, counted from 0 in the group, with the offsets of their originals. This query must not be that of a FOR
-- loop, whose cursor gets flat copies of the arrays, in which each subscript scans from the start.
CREATE OR REPLACE FUNCTION queen._split_duplicates(p_groups queen._placed_group[], p_stored bigint[], p_ids text[])
RETURNS TABLE (n bigint, kept integer[], duplicates integer[], originals bigint[])
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN QUERY
    WITH marked AS (
        SELECT g.ordinality AS n, i - 1 AS item, i - g.first_item AS item_in_group, g.next_offset,
               p_ids[i] COLLATE "C" AS id, p_stored[i] AS stored,
               -- An item is kept if it has no id, or if its id is new and this is the first item of the group with it.
               p_ids[i] IS NULL OR (p_stored[i] IS NULL
                   AND i = min(i) OVER (PARTITION BY g.ordinality, p_ids[i] COLLATE "C")) AS keep
        FROM unnest(p_groups) WITH ORDINALITY g, generate_series(g.first_item, g.last_item) i
    ), numbered AS ( -- at is the offset that a kept item gets
        SELECT m.*, m.next_offset - 1 + count(*) FILTER (WHERE m.keep) OVER (PARTITION BY m.n ORDER BY m.item) AS at
        FROM marked m
    )
    SELECT x.n, array_agg(x.item ORDER BY x.item) FILTER (WHERE x.keep) AS kept,
           array_agg(x.item_in_group ORDER BY x.item) FILTER (WHERE NOT x.keep) AS duplicates,
           array_agg(x.original ORDER BY x.item) FILTER (WHERE NOT x.keep) AS originals
    FROM (SELECT y.*, coalesce(y.stored, min(y.at) OVER (PARTITION BY y.n, y.id)) AS original FROM numbered y) x
    GROUP BY x.n;
END $$;

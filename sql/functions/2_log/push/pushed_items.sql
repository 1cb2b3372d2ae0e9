-- Returns a row for each item in the result of a push. item counts from 1 through all groups, whose sizes are in
-- p_counts. generated_id is the transaction id of a stored item that had none. The function is inlined.
CREATE OR REPLACE FUNCTION queen._pushed_items(p_rows queen.push_row[], p_counts integer[])
RETURNS TABLE (item integer, status text, partition_id uuid, at bigint, generated_id text)
LANGUAGE sql STABLE AS $$
    -- grp counts from 0, so ends[grp] is the number of items in the earlier groups. k numbers the items of a row, which either lists
    -- them and their offsets, or has consecutive ones.
    SELECT coalesce(e.ends[r.grp], 0) + coalesce(r.items[k + 1], r.first_item + k) + 1 AS item, r.status, r.partition_id,
        coalesce(r.item_offsets[k + 1], r.base_offset + k) AS at, queen._frame_id(r.id_base, k)::text AS generated_id
    FROM (SELECT queen._running_sums(p_counts) AS ends OFFSET 0) e, unnest(p_rows) r,
        generate_series(0, coalesce(cardinality(r.items), r.frames) - 1) k
$$;

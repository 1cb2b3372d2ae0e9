/*
 * Finds up to p_max_rows consecutive hash rows from p_from that are older than p_before. Returns the number of rows
 * and ids, and the offset and timestamp of the next row. Together, the rows have at most p_max_hashed ids in
 * log_hashes, each of which costs about as much to delete as a row; NULL is no limit. The function is inlined.
 *
 * Isolation: any; the step holds the partition row.
 * Bounds:    p_max_rows + 1 index entries.
 */
CREATE OR REPLACE FUNCTION queen._expired_hashes(
    p_partition_id uuid,
    p_from bigint,
    p_before timestamptz,
    p_max_rows integer,
    p_max_hashed integer
) RETURNS TABLE (hash_rows integer, frames bigint, boundary bigint, first_at timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT e.hash_rows, e.frames, e.boundary, (
        SELECT t.created_at FROM queen.log_txns t WHERE t.partition_id = p_partition_id AND t.base_offset >= e.boundary
        ORDER BY t.base_offset LIMIT 1)
    FROM (
        SELECT count(*)::integer AS hash_rows, coalesce(sum(x.end_offset - x.base_offset + 1), 0)::bigint AS frames, max(x.end_offset) + 1 AS boundary
        FROM (
            SELECT t.base_offset, t.end_offset FROM queen.log_txns t
            WHERE t.partition_id = p_partition_id AND t.base_offset >= p_from AND t.base_offset < coalesce((
                -- The first row that must stay, because it is too young or exceeds p_max_hashed. Without one, the largest bigint sets no
                -- bound.
                SELECT k.base_offset
                FROM (
                    SELECT y.base_offset, y.created_at,
                        sum((y.end_offset - y.base_offset + 1)::integer) FILTER (WHERE y.out_of_order)
                            OVER (ORDER BY y.base_offset ROWS UNBOUNDED PRECEDING) AS hashed
                    FROM queen.log_txns y WHERE y.partition_id = p_partition_id AND y.base_offset >= p_from
                    ORDER BY y.base_offset LIMIT p_max_rows
                ) k
                WHERE coalesce(k.created_at >= p_before, true) OR k.hashed > p_max_hashed
                ORDER BY k.base_offset LIMIT 1), 9223372036854775807)
            ORDER BY t.base_offset LIMIT p_max_rows
        ) x
    ) e
    OFFSET 0
$$;

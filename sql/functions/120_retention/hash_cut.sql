/*
 * Finds up to p_max_rows consecutive hash rows from p_from that are older than p_before. Returns the number of rows
 * and ids, and the offset and timestamp of the next row.
 *
 * Isolation: any; the step holds the partition row.
 * Bounds:    p_max_rows + 1 index entries.
 */
CREATE OR REPLACE FUNCTION queen._hash_cut(
    p_partition_id uuid,
    p_from bigint,
    p_before timestamptz,
    p_max_rows integer,
    OUT hash_rows integer,
    OUT frames bigint,
    OUT boundary bigint,
    OUT first_at timestamptz
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_young bigint := (
        SELECT x.base_offset
        FROM (
            SELECT t.base_offset, t.created_at FROM queen.log_txns t
            WHERE t.partition_id = p_partition_id AND t.base_offset >= p_from
            ORDER BY t.base_offset LIMIT p_max_rows
        ) x
        WHERE coalesce(x.created_at >= p_before, true)
        ORDER BY x.base_offset LIMIT 1);
BEGIN
    SELECT count(*), coalesce(sum(x.end_offset - x.base_offset + 1), 0), max(x.end_offset) + 1
    INTO hash_rows, frames, boundary
    FROM (
        SELECT t.base_offset, t.end_offset FROM queen.log_txns t
        WHERE t.partition_id = p_partition_id AND t.base_offset >= p_from
          AND (v_young IS NULL OR t.base_offset < v_young)
        ORDER BY t.base_offset LIMIT p_max_rows
    ) x;
    SELECT t.created_at INTO first_at FROM queen.log_txns t
    WHERE t.partition_id = p_partition_id AND t.base_offset >= boundary
    ORDER BY t.base_offset LIMIT 1;
END $$;

/*
 * Returns the offset where an age rule stops: the base of the first segment from p_from that is not older than
 * p_before. If the first p_max_rows segments are all older, returns the base of the next one, or head + 1. Stopping
 * at the first recent segment ensures that deletion never leaves a gap.
 *
 * Bounds:    p_max_rows + 1 index entries.
 */
CREATE OR REPLACE FUNCTION queen._age_boundary(
    p_partition_id uuid,
    p_from bigint,
    p_head bigint,
    p_before timestamptz,
    p_max_rows integer
) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce((
        SELECT x.base_offset
        FROM (
            SELECT s.base_offset, s.created_at, row_number() OVER (ORDER BY s.base_offset) AS n
            FROM queen.log_segments s
            WHERE s.partition_id = p_partition_id AND s.base_offset >= p_from
            ORDER BY s.base_offset LIMIT p_max_rows + 1
        ) x
        WHERE x.created_at >= p_before OR x.n > p_max_rows
        ORDER BY x.base_offset LIMIT 1), p_head + 1);
END $$;

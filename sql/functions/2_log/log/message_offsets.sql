-- Returns the offsets and timestamps of the first p_limit messages at or after p_from, in order. It leaves out offsets
-- that compaction has removed, and messages for another group only. The function is inlined.
CREATE OR REPLACE FUNCTION queen._message_offsets(p_partition_id uuid, p_group text, p_from bigint, p_limit bigint)
RETURNS TABLE (at bigint, created_at timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT m.at, s.created_at
    FROM (
        SELECT x.base_offset, x.frames, x.offsets, x.created_at FROM queen.log_segments x
        WHERE x.partition_id = p_partition_id AND x.frames > 0 AND (x.only_group <> p_group) IS NOT TRUE
          AND x.base_offset >= coalesce((
            SELECT y.base_offset FROM queen.log_segments y
            WHERE y.partition_id = p_partition_id AND y.base_offset <= p_from
            ORDER BY y.base_offset DESC LIMIT 1), p_from)
        ORDER BY x.base_offset
    ) s
    CROSS JOIN LATERAL (
        -- A segment lists its offsets only once frames have been removed. Otherwise they are consecutive.
        SELECT coalesce(u.kept, u.counted) AS at
        FROM (
            SELECT unnest(s.offsets) AS kept, generate_series(s.base_offset, s.base_offset + s.frames - 1) AS counted
        ) u
    ) m
    WHERE m.at >= p_from
    LIMIT p_limit
$$;

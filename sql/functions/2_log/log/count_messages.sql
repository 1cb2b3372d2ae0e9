-- Counts the messages between two offsets of a compacted partition.
CREATE OR REPLACE FUNCTION queen._count_messages(p_partition_id uuid, p_from bigint, p_to bigint) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- No segment with messages spans more than 1000 offsets.
    RETURN (
        SELECT coalesce(sum(queen._frames_up_to(s.base_offset, s.offsets, least(p_to, s.end_offset))
            - queen._frames_up_to(s.base_offset, s.offsets, p_from - 1)), 0)
        FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset BETWEEN p_from - 999 AND p_to
          AND s.end_offset >= p_from AND p_from <= p_to);
END $$;

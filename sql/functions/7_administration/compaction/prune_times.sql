/*
 * Deletes the rows of log_times whose segments have all become empty, so that lookups by time do not read them. The
 * last row stays, because it tells how far the partition has been indexed.
 *
 * Locks:     the caller holds the partition row.
 * Bounds:    one index lookup per emptied segment, and the segments of the rows that it finds.
 */
CREATE OR REPLACE FUNCTION queen._prune_times(p_partition_id uuid, p_segments queen.compacted_segment[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM queen.log_times t
    WHERE t.partition_id = p_partition_id AND t.next_offset = ANY (ARRAY(
            SELECT (SELECT min(x.next_offset) FROM queen.log_times x
                    WHERE x.partition_id = p_partition_id AND x.next_offset > d.base_offset)
            FROM unnest(p_segments) d WHERE d.frames = 0))
      AND t.next_offset < (SELECT max(x.next_offset) FROM queen.log_times x WHERE x.partition_id = p_partition_id)
      AND NOT EXISTS (
          SELECT FROM queen.log_segments s
          WHERE s.partition_id = p_partition_id AND s.base_offset >= t.first_offset AND s.base_offset < t.next_offset
            AND s.frames > 0
          OFFSET 0);
END $$;

-- Records the partitions of a lease that covers several, or the runs of open messages if it has several. Any other
-- lease is found by its id alone.
CREATE OR REPLACE FUNCTION queen._record_lease_members(p_slices queen.slice_row[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- The id is empty with autoAck. That of an open lease has the length 0 if it has several runs.
    IF NOT queen._is_open_lease(p_slices[1].lease_id) THEN
        INSERT INTO queen.log_lease_members (lease_id, partition_ids, expires_at)
        SELECT p_slices[1].lease_id, array_agg(DISTINCT s.partition_id), max(s.lease_expires_at)
        FROM unnest(p_slices) s
        HAVING p_slices[1].lease_id <> '' AND count(DISTINCT s.partition_id) > 1;
    ELSIF queen._lease_length(p_slices[1].lease_id) = 0 THEN
        INSERT INTO queen.log_lease_members (lease_id, partition_ids, spans, expires_at)
        SELECT p_slices[1].lease_id, array_agg(run.partition_id), array_agg(run.span), p_slices[1].lease_expires_at
        FROM (
            SELECT s.partition_id, unnest(range_agg(int8range(s.first_offset, s.last_offset, '[]'))) AS span
            FROM unnest(p_slices) s GROUP BY s.partition_id
        ) run;
    END IF;
END $$;

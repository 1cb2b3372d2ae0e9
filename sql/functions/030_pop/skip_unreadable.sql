-- Moves a cursor past a batch that has no readable message, so that the partition does not stay ready forever. Either
-- retention has deleted the messages, which the next delivery reports, or they were removed by hand. The caller holds
-- the cursor.
CREATE OR REPLACE FUNCTION queen._skip_unreadable(r_pop queen._pop_request, r_batch queen._batch) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_log_start bigint := (SELECT p.log_start FROM queen.log_partitions p WHERE p.id = r_batch.partition_id);
    v_upto bigint := greatest(r_batch.last_offset, v_log_start - 1, (
        SELECT o.at - 1 FROM queen._message_offsets(r_batch.partition_id, r_batch.last_offset + 1, 1) o));
BEGIN
    UPDATE queen.log_consumers c
    SET committed = v_upto, skipped = nullif(coalesce(c.skipped, 0) + greatest(v_log_start - c.committed - 1, 0), 0)
    WHERE c.partition_id = r_batch.partition_id AND c.consumer_group = r_pop.consumer_group AND c.committed < v_upto;
END $$;
REVOKE ALL ON FUNCTION queen._skip_unreadable(queen._pop_request, queen._batch) FROM PUBLIC;

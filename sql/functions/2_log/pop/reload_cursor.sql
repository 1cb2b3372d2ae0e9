-- Returns a batch with the current state of its cursor, after the pop has updated that.
CREATE OR REPLACE FUNCTION queen._reload_cursor(r_pop queen._pop_request, r_batch queen._batch) RETURNS queen._batch
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    SELECT c.ctid, c.committed, greatest(c.committed + 1, r_batch.first_offset), c.skipped, c.attempt_offset,
           c.attempt_count, c.next_due, CASE WHEN c.handling_to > c.committed THEN c.handling END
    INTO r_batch.cursor_tid, r_batch.committed, r_batch.first_offset, r_batch.skipped, r_batch.attempt_offset,
        r_batch.attempt_count, r_batch.next_due, r_batch.handling
    FROM queen.log_consumers c WHERE c.partition_id = r_batch.partition_id AND c.consumer_group = r_pop.consumer_group;
    RETURN r_batch;
END $$;

-- Moves a cursor past a batch that has no readable message, so that the partition does not stay ready forever. Either
-- retention has deleted the messages, which the next delivery reports, or they are for another group only, or they were
-- removed by hand. An open message loses its row instead. The caller holds the cursor.
CREATE OR REPLACE FUNCTION queen._skip_unreadable(r_pop queen._pop_request, r_batch queen._batch) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_log_start bigint := (SELECT p.log_start FROM queen.log_partitions p WHERE p.id = r_batch.partition_id);
    -- The cursor passes the batch, the deleted offsets, and any others before the group's next message.
    v_upto bigint := greatest(r_batch.last_offset, v_log_start - 1, (
        SELECT o.at - 1 FROM queen._message_offsets(r_batch.partition_id, r_pop.consumer_group,
            r_batch.last_offset + 1, 1) o));
BEGIN
    IF r_batch.kind = 'due' THEN
        PERFORM queen._forget_open_message(r_batch.partition_id, r_pop.consumer_group, r_batch.first_offset);
        PERFORM queen._update_next_due(r_batch.partition_id, r_pop.consumer_group, r_batch.next_due,
            p_deleted => (r_batch.first_offset < v_log_start)::integer);
        RETURN;
    END IF;
    PERFORM queen._pass_unreceived(queen._lock_cursor(r_batch.partition_id, r_pop.consumer_group), v_upto, v_log_start);
END $$;

-- Moves a cursor past the messages for other groups with which a batch would begin, and returns the adjusted batch.
CREATE OR REPLACE FUNCTION queen._skip_other_groups(r_pop queen._pop_request, r_batch queen._batch) RETURNS queen._batch
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- Do nothing unless the first message from first_offset on is for another group only.
    IF (SELECT s.only_group <> r_pop.consumer_group FROM queen.log_segments s
        WHERE s.partition_id = r_batch.partition_id AND s.base_offset >= (
            SELECT max(x.base_offset) FROM queen.log_segments x
            WHERE x.partition_id = r_batch.partition_id AND x.base_offset <= r_batch.first_offset)
          AND s.frames > 0 AND queen._last_offset(s) >= r_batch.first_offset
        ORDER BY s.base_offset LIMIT 1) IS NOT TRUE THEN
        RETURN r_batch;
    END IF;
    r_batch.last_offset := coalesce((
        SELECT o.at - 1
        FROM queen._message_offsets(r_batch.partition_id, r_pop.consumer_group, r_batch.first_offset, 1) o
    ), r_batch.head_offset);
    PERFORM queen._skip_unreadable(r_pop, r_batch);
    RETURN queen._reload_cursor(r_pop, r_batch);
END $$;

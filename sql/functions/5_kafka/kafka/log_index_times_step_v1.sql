/*
 * Extends log_times over the new messages of topics.
 *
 * A row of log_times covers about 1,000 offsets of a partition, from first_offset to before next_offset. max_time is their highest
 * timestamp in milliseconds, and running_max the highest up to there.
 *
 * Locks:     tries the advisory lock of this maintenance task; the partitions FOR KEY SHARE SKIP LOCKED; the positions of the queues.
 * Isolation: READ COMMITTED only.
 * Bounds:    adds p_max_rows rows (1 to 10000); two index lookups per topic, and three per partition that was written.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 at another isolation level.
 */
CREATE OR REPLACE FUNCTION queen.log_index_times_step_v1(p_max_rows integer DEFAULT 200) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_max integer := least(greatest(p_max_rows, 1), 10000);
    r_out queen.step_row := ROW(0, true); -- worked, done
    r_queue record;
    r_head record;
    v_horizon timestamptz; -- every write that this call cannot see has this time or a later one
    v_scanned_to timestamptz; -- the next call examines the partitions that were written from this time on
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    FOR r_queue IN
        SELECT q.id, q.append_times, s.scanned_to
        FROM queen.queues q
        CROSS JOIN LATERAL (SELECT * FROM queen._maintenance_position('times', q.id) OFFSET 0) s
        WHERE q.numbered_partitions > 0 AND q.deleted_at IS NULL
          AND (SELECT w.written FROM queen._written_since(q.id, s.scanned_to) w)
    LOOP
        EXIT WHEN NOT pg_try_advisory_xact_lock(queen._lock_id('times'));
        v_horizon := coalesce(v_horizon, queen._change_horizon());
        v_scanned_to := v_horizon;
        FOR r_head IN
            SELECT h.id, h.log_start, h.head_offset, h.last_write_at FROM queen.partition_head h
            CROSS JOIN LATERAL queen._time_index_end(h.id, h.log_start) e
            WHERE h.queue_id = r_queue.id AND h.last_write_at >= r_queue.scanned_to
              AND h.head_offset + 1 - e.next_offset >= queen._time_span()
        LOOP
            PERFORM FROM queen.log_partitions p WHERE p.id = r_head.id FOR KEY SHARE SKIP LOCKED;
            IF FOUND THEN
                r_out.worked := r_out.worked + queen._index_times(r_head.id, r_head.log_start, r_head.head_offset,
                    r_queue.append_times, v_max - r_out.worked);
            ELSE
                v_scanned_to := least(v_scanned_to, r_head.last_write_at); -- the partition is locked, so come back to it
            END IF;
            r_out.done := r_out.worked < v_max;
            EXIT WHEN NOT r_out.done;
        END LOOP;
        EXIT WHEN NOT r_out.done;
        PERFORM queen._store_maintenance_position('times', r_queue.id, /* settings */ '', v_scanned_to);
    END LOOP;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_index_times_step_v1(integer) IS
'Indexes the timestamps of new messages in Kafka topics, for lookups by time. Processes one batch and returns its '
'size; repeat until done is true.';

-- Adds up to p_max_rows rows to log_times for a partition, and returns their number.
CREATE OR REPLACE FUNCTION queen._index_times(
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_append_times tstzmultirange,
    p_max_rows integer
) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_span queen.log_times;
    v_rows integer := 0;
BEGIN
    SELECT e.next_offset, e.running_max INTO r_span.next_offset, r_span.running_max
    FROM queen._time_index_end(p_partition_id, p_log_start) e;
    r_span.partition_id := p_partition_id;
    -- A loop, because each row begins where the one before it ends.
    WHILE v_rows < p_max_rows AND p_head + 1 - r_span.next_offset >= queen._time_span() LOOP
        r_span.first_offset := r_span.next_offset;
        r_span.next_offset := r_span.first_offset + queen._time_span();
        -- -1 is Kafka's value for no timestamp. The row is extended to the end of its last segment.
        SELECT greatest(max(s.max_time), -1), greatest(max(s.end_offset) + 1, r_span.next_offset)
        INTO r_span.max_time, r_span.next_offset
        FROM queen._timed_segments(p_partition_id, r_span.first_offset, r_span.next_offset, p_append_times) s;
        r_span.running_max := greatest(r_span.running_max, r_span.max_time);
        INSERT INTO queen.log_times SELECT r_span.*;
        v_rows := v_rows + 1;
    END LOOP;
    RETURN v_rows;
END $$;

-- Kafka does not compact its active segment, and tools rely on reading every recent record. So a topic whose compaction
-- a Kafka client has configured spares the messages that would be there at most: those that are younger than
-- segment.ms and max.compaction.lag.ms, and have less than segment.bytes after them.

-- Returns the limits of what a queue spares, which is nothing if seconds is 0, and for how long compaction then keeps
-- obsolete messages (lag) and tombstones (grace) at most. The function is inlined.
CREATE OR REPLACE FUNCTION queen._spared_limits(r_queue queen.queues)
RETURNS TABLE (seconds integer, bytes bigint, lag integer, grace integer)
LANGUAGE sql STABLE AS $$
    -- Kafka's defaults are 1 GiB for segment.bytes and 7 days for segment.ms. 2147483647 is the largest integer.
    SELECT s.seconds, coalesce((r_queue.kafka_settings ->> 'segment.bytes')::bigint, 1073741824) AS bytes,
           greatest(r_queue.min_compaction_lag_seconds, s.seconds) AS lag,
           least(r_queue.delete_retention_seconds::bigint + s.seconds, 2147483647)::integer AS grace
    FROM (
        SELECT CASE WHEN r_queue.kafka_settings ?| '{cleanup.policy,segment.ms,segment.bytes}'
            THEN least(ceil(least(coalesce((r_queue.kafka_settings ->> 'segment.ms')::numeric, 604800000),
                (r_queue.kafka_settings ->> 'max.compaction.lag.ms')::numeric) / 1000), 2147483647)::integer
            ELSE 0 END AS seconds
    ) s
$$;

/*
 * Returns the first segment that was spared at a time, or NULL.
 *
 * Bounds:    a logarithmic number of index lookups in the length of the log.
 */
CREATE OR REPLACE FUNCTION queen._first_spared(
    p_partition_id uuid,
    p_seconds integer,
    p_bytes bigint,
    p_at timestamptz,
    OUT base_offset bigint,
    OUT created_at timestamptz
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_low bigint;
    v_high bigint;
    v_written bigint; -- the partition's cumulative bytes at that time
    v_middle bigint;
    r_segment record;
BEGIN
    -- The bytes at that time are those before the first segment since then, or all if there has been no push since.
    SELECT h.log_start, h.head_offset + 1, coalesce((
        SELECT s.cum_bytes - s.orig_bytes FROM queen.log_segments s
        WHERE s.partition_id = h.id AND h.head_stamp > p_at
          AND s.base_offset = (SELECT queen._first_base_since(h.id, h.log_start, h.head_offset, p_at))), h.head_cum)
    INTO v_low, v_high, v_written
    FROM queen.partition_head h WHERE h.id = p_partition_id;
    -- Timestamps and cumulative bytes both increase with the offset, which allows a binary search.
    WHILE v_low < v_high LOOP
        v_middle := v_low + (v_high - v_low) / 2;
        SELECT s.base_offset, s.end_offset, s.created_at, s.cum_bytes INTO r_segment FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset BETWEEN v_low AND v_middle
        ORDER BY s.base_offset DESC LIMIT 1;
        IF r_segment.created_at > p_at - make_interval(secs => p_seconds)
           AND v_written - r_segment.cum_bytes < p_bytes THEN
            base_offset := r_segment.base_offset;
            created_at := r_segment.created_at;
            v_high := r_segment.base_offset;
        ELSE
            v_low := greatest(r_segment.end_offset, v_middle) + 1;
        END IF;
    END LOOP;
END $$;

/*
 * Returns the first record with a timestamp of at least p_ms, or NULL: at is its offset, and ms its timestamp.
 *
 * Bounds:    the records of one row of log_times, and those that it does not cover yet. If the latest records have been
 *            deleted, the maximums are too high: then also the rows that they affect.
 */
CREATE OR REPLACE FUNCTION queen._first_record_since(
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_append_times tstzmultirange,
    p_ms bigint,
    OUT at bigint,
    OUT ms bigint
)
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
    r_span record;
BEGIN
    -- The spans of offsets that can have such a record, in order: first rows of log_times, and then the rest of the log.
    -- running_max never falls, so its order is that of the offsets.
    FOR r_span IN
        (SELECT greatest(t.first_offset, p_log_start) AS first_offset, t.next_offset FROM queen.log_times t
         WHERE t.partition_id = p_partition_id AND t.running_max >= p_ms
           -- As a condition of its own, this could choose another index.
           AND (t.max_time >= p_ms AND t.next_offset > p_log_start) IS TRUE
         ORDER BY t.running_max, t.next_offset)
        UNION ALL
        SELECT x.first_offset, x.first_offset + queen._time_span()
        FROM (
            SELECT generate_series(e.next_offset, p_head, queen._time_span()) AS first_offset
            FROM queen._time_index_end(p_partition_id, p_log_start) e
        ) x
    LOOP
        SELECT r.at, r.ms INTO at, ms
        FROM queen._timed_segments(p_partition_id, r_span.first_offset, r_span.next_offset, p_append_times) s
        CROSS JOIN LATERAL queen._record_times(s.base_offset, s.offsets, s.headers, s.stored_ms) r
        WHERE s.max_time >= p_ms AND r.ms >= p_ms
        LIMIT 1; -- the join can only be a nested loop, which keeps the order
        EXIT WHEN FOUND;
    END LOOP;
END $$;

-- Returns the highest timestamp in a partition, or NULL if no record has one. Its bounds are as above.
CREATE OR REPLACE FUNCTION queen._max_record_time(
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_append_times tstzmultirange
) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_span record;
    r_segment record;
    v_max bigint := -1; -- Kafka's value for no timestamp
BEGIN
    -- The loops go from the highest bound down, and end when no record can be later than the one found.
    FOR r_span IN
        -- The part that log_times does not cover has no known bound, so it is always read.
        SELECT e.next_offset AS first_offset, p_head + 1 AS next_offset, NULL::bigint AS max_time
        FROM queen._time_index_end(p_partition_id, p_log_start) e
        UNION ALL
        (SELECT greatest(t.first_offset, p_log_start), t.next_offset, t.max_time FROM queen.log_times t
         WHERE t.partition_id = p_partition_id
         ORDER BY t.max_time DESC)
    LOOP
        EXIT WHEN r_span.max_time <= v_max;
        FOR r_segment IN
            SELECT s.base_offset, s.max_time
            FROM queen._timed_segments(p_partition_id, r_span.first_offset, r_span.next_offset, p_append_times) s
            ORDER BY s.max_time DESC
        LOOP
            EXIT WHEN r_segment.max_time <= v_max;
            SELECT greatest(max(r.ms), v_max) INTO v_max
            FROM queen._timed_segments(p_partition_id, r_segment.base_offset, r_segment.base_offset + 1,
                p_append_times) s
            CROSS JOIN LATERAL queen._record_times(s.base_offset, s.offsets, s.headers, s.stored_ms) r;
        END LOOP;
    END LOOP;
    RETURN nullif(v_max, -1);
END $$;

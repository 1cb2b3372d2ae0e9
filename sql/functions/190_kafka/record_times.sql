-- The timestamps of records are their producers' choice and can be in any order. Maintenance summarizes them in
-- log_times, so that pushes do no work for it. A lookup reads the part of the log that it does not cover yet.

-- Returns how many offsets a row of log_times covers, before it is extended to the end of a segment.
CREATE OR REPLACE FUNCTION queen._time_span() RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 1000
$$;

CREATE OR REPLACE FUNCTION queen._epoch_ms(p_at timestamptz) RETURNS bigint
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT floor(extract(epoch FROM p_at) * 1000)::bigint
$$;

-- Returns the header regent-timestamp if it is a 64-bit integer, as the listener reads it, or else NULL.
CREATE OR REPLACE FUNCTION queen._header_time(p_headers text) RETURNS bigint
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
    v_text text COLLATE "C" := p_headers::json ->> 'regent-timestamp';
BEGIN
    RETURN CASE
        WHEN octet_length(v_text) BETWEEN 1 AND 18 AND ltrim(v_text, '0123456789') = '' THEN v_text::bigint
        WHEN v_text !~ '^[+-]?0*[0-9]{1,19}$' THEN NULL
        WHEN v_text::numeric BETWEEN -9223372036854775808 AND 9223372036854775807 THEN v_text::bigint END;
END $$;

-- Returns the records of the segments that begin from p_from to before p_to, with the timestamps that a Kafka consumer
-- sees. The function is inlined.
CREATE OR REPLACE FUNCTION queen._record_times(
    p_partition_id uuid,
    p_from bigint,
    p_to bigint,
    p_append_times tstzmultirange
) RETURNS TABLE (at bigint, ms bigint)
LANGUAGE sql STABLE AS $$
    SELECT coalesce(r.kept, r.counted), coalesce(queen._header_time(r.headers), r.stored_ms)
    FROM (
        SELECT s.stored_ms, unnest(s.headers) AS headers, unnest(s.offsets) AS kept,
               generate_series(s.base_offset, s.base_offset + s.frames - 1) AS counted
        FROM (
            SELECT x.base_offset, x.frames, x.offsets, queen._epoch_ms(x.created_at) AS stored_ms,
                   CASE WHEN NOT p_append_times @> x.created_at THEN x.headers END AS headers
            FROM queen.log_segments x
            WHERE x.partition_id = p_partition_id AND x.base_offset >= p_from AND x.base_offset < p_to
              AND x.only_group IS NULL
            OFFSET 0 -- computes the time of storage once per segment
        ) s
    ) r
    OFFSET 0 -- reads each header once
$$;

-- Returns the first offset of a partition that log_times does not cover, and the running maximum before it.
CREATE OR REPLACE FUNCTION queen._time_index_end(p_partition_id uuid, p_log_start bigint)
RETURNS TABLE (next_offset bigint, running_max bigint)
LANGUAGE sql STABLE AS $$
    SELECT greatest(t.next_offset, p_log_start), t.running_max
    FROM (SELECT) one
    LEFT JOIN LATERAL (
        SELECT x.next_offset, x.running_max FROM queen.log_times x
        WHERE x.partition_id = p_partition_id AND x.next_offset > p_log_start
        ORDER BY x.next_offset DESC LIMIT 1
    ) t ON true
$$;

/*
 * Returns the first record with a timestamp of at least p_ms, or NULL.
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
        FROM queen._record_times(p_partition_id, r_span.first_offset, r_span.next_offset, p_append_times) r
        WHERE r.ms >= p_ms
        ORDER BY r.at LIMIT 1;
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
    r_span queen.log_times;
    v_max bigint;
BEGIN
    SELECT greatest(max(r.ms), -1) INTO v_max
    FROM queen._time_index_end(p_partition_id, p_log_start) e
    CROSS JOIN LATERAL queen._record_times(p_partition_id, e.next_offset, p_head + 1, p_append_times) r;
    FOR r_span IN SELECT * FROM queen.log_times t WHERE t.partition_id = p_partition_id ORDER BY t.max_time DESC LOOP
        EXIT WHEN r_span.max_time <= v_max;
        SELECT greatest(max(r.ms), v_max) INTO v_max
        FROM queen._record_times(p_partition_id, greatest(r_span.first_offset, p_log_start), r_span.next_offset,
            p_append_times) r;
    END LOOP;
    RETURN nullif(v_max, -1);
END $$;

-- Returns the timestamp of a record if its topic has assigned it, or else NULL.
CREATE OR REPLACE FUNCTION queen._append_time(p_partition_id uuid, p_offset bigint) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT queen._epoch_ms(s.created_at)
        FROM (
            SELECT x.created_at FROM queen.log_segments x
            WHERE x.partition_id = p_partition_id AND x.base_offset <= p_offset
            ORDER BY x.base_offset DESC LIMIT 1
        ) s
        JOIN queen.log_partitions p ON p.id = p_partition_id
        JOIN queen.queues q ON q.id = p.queue_id AND q.append_times @> s.created_at);
END $$;

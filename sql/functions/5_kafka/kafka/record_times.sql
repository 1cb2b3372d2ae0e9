-- The timestamps of records are their producers' choice and can be in any order. Maintenance summarizes them in
-- log_times, so that pushes need not. A lookup reads the part of the log that it does not cover yet.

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
        WHEN v_text !~ '^[+-]?0*[0-9]{1,19}$' THEN NULL
        -- A number of fewer than 19 characters always fits.
        WHEN octet_length(v_text) < 19 OR v_text::numeric BETWEEN -9223372036854775808 AND 9223372036854775807
            THEN v_text::bigint END;
END $$;

-- Returns the segments that begin from p_from to before p_to and have records for Kafka consumers. No record is later
-- than max_time. headers is NULL if all records have the time of storage. The function is inlined.
CREATE OR REPLACE FUNCTION queen._timed_segments(
    p_partition_id uuid,
    p_from bigint,
    p_to bigint,
    p_append_times tstzmultirange
) RETURNS TABLE (
    base_offset bigint, end_offset bigint, offsets bigint[], headers text[], stored_ms bigint, max_time bigint
)
LANGUAGE sql STABLE AS $$
    SELECT s.base_offset, s.end_offset, s.offsets, s.headers, s.stored_ms,
           -- Produce stores a segment's max_time. For other segments it is computed from the headers.
           CASE WHEN s.headers IS NULL THEN s.stored_ms ELSE coalesce(s.max_time, (
               SELECT max(coalesce(
                   CASE WHEN h.headers LIKE '%"regent-timestamp"%' THEN queen._header_time(h.headers) END, s.stored_ms))
               FROM (SELECT DISTINCT unnest(s.headers) COLLATE "C" AS headers) h)) END
    FROM (
        SELECT x.base_offset, x.end_offset, x.offsets, x.max_time, queen._epoch_ms(x.created_at) AS stored_ms,
               CASE WHEN NOT p_append_times @> x.created_at THEN x.headers END AS headers -- LogAppendTime ignores them
        FROM queen.log_segments x
        WHERE x.partition_id = p_partition_id AND x.base_offset >= p_from AND x.base_offset < p_to
          AND x.only_group IS NULL AND x.frames > 0
        ORDER BY x.base_offset
        OFFSET 0 -- computes the time of storage once per segment
    ) s
$$;

-- Returns the records of a row of _timed_segments in order, with the timestamps that a Kafka consumer sees. Without
-- headers the first stands for all. at is a record's offset; only a compacted segment has p_offsets. The function is inlined.
CREATE OR REPLACE FUNCTION queen._record_times(
    p_base_offset bigint,
    p_offsets bigint[],
    p_headers text[],
    p_stored_ms bigint
) RETURNS TABLE (at bigint, ms bigint)
LANGUAGE sql STABLE AS $$
    SELECT coalesce(r.kept, p_base_offset + r.n - 1), coalesce(queen._header_time(r.headers), p_stored_ms)
    FROM unnest(coalesce(p_headers, ARRAY[NULL]), p_offsets) WITH ORDINALITY r (headers, kept, n)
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

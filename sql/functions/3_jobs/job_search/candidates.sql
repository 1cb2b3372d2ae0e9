-- A task with a key for each customer has thousands of small partitions, and examining one by windows takes half a dozen
-- statements. A list therefore rules out most of them in the statement that lists them. These functions only say where a
-- match is impossible; _window_jobs still decides about every job that is returned. All of them are inlined.

-- Reports whether a partition can have a job in one of p_states, as far as its cursor tells; see also canceling_jobs.sql.
-- r_cursor can be NULL.
CREATE OR REPLACE FUNCTION queen._may_have_state(p_states text[], r_head queen.partition_head, r_cursor queen.log_consumers)
RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT (('completed' = ANY (p_states) AND r_cursor.committed >= r_head.log_start) -- the cursor has passed a stored message
        OR ('pending' = ANY (p_states) AND r_head.head_offset > coalesce(r_cursor.committed, -1)) -- a message lies above it
        -- It has open messages (next_due), or has tried a message above it.
        OR (p_states && '{pending,running,retrying}' AND queen._has_tried(r_cursor)
            AND (r_cursor.next_due IS NOT NULL OR r_head.head_offset > r_cursor.committed))
        -- The cursor tells nothing about these states.
        OR p_states && '{dead_letter,canceled}') IS TRUE
$$;

-- Reports whether a cursor may have a running or retrying job.
CREATE OR REPLACE FUNCTION queen._has_tried(r_cursor queen.log_consumers) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT num_nonnulls(r_cursor.next_due, r_cursor.attempt_offset, r_cursor.retry_at, r_cursor.last_error) > 0
$$;

/*
 * Returns one row with an offset up to p_high, above which no job of a group matches the filter's states, payload, error and from.
 * It is NULL if no job does, or p_high is. cost is the part of the budget that this has used.
 *
 * Bounds:    1,000 outcomes, and 32 segments or 32 KiB of payloads.
 */
CREATE OR REPLACE FUNCTION queen._last_candidate(r_filter queen._job_filter,
    r_head queen.partition_head, r_cursor queen.log_consumers,
    p_group text, p_high bigint)
RETURNS TABLE (at bigint, cost integer)
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN quick_test.may_match THEN CASE WHEN queen._filters_payloads(r_filter) THEN by_payload.at ELSE p_high END END AS at,
        coalesce(by_payload.cost, 0) AS cost
    FROM (
        SELECT p_high IS NOT NULL AND (
            -- Some job can have a wanted state.
            ('completed' = ANY (r_filter.states) AND r_cursor.committed >= r_head.log_start)
            OR (r_filter.states && '{pending,running,retrying}' AND (r_head.head_offset > coalesce(r_cursor.committed, -1)
                OR (SELECT true FROM queen.log_open_messages m
                    WHERE m.partition_id = r_head.id AND m.consumer_group = p_group LIMIT 1)))
            OR ('running' = ANY (r_filter.states) AND (SELECT true FROM queen._deferred_messages(r_head) LIMIT 1)) -- a canceling job
            OR ('dead_letter' = ANY (r_filter.states) AND (SELECT true FROM queen.log_dlq d WHERE d.partition_id = r_head.id LIMIT 1))
            OR ('canceled' = ANY (r_filter.states) AND (r_cursor.sought_past IS NOT NULL
                OR (SELECT true FROM queen.log_cancellations x WHERE x.partition_id = r_head.id LIMIT 1)
                OR (SELECT true FROM queen.log_outcomes o
                    WHERE o.partition_id = r_head.id AND o.consumer_group = p_group AND o.state <> 'completed' LIMIT 1)))
        ) AND (
            -- Some job can have a wanted error and time. That is so if no error is wanted, and the newest message is recent enough.
            (r_filter.error IS NULL AND (r_head.head_stamp < r_filter.from_at) IS NOT TRUE)
            OR r_head.head_offset - r_head.log_start >= 1000 -- in a large partition, finding out would cost too much
            -- An unfinished job that has been tried may have the error.
            OR (r_filter.error IS NOT NULL AND queen._has_tried(r_cursor) AND (r_head.head_offset > r_cursor.committed
                OR (SELECT true FROM queen.log_open_messages m
                    WHERE m.partition_id = r_head.id AND m.consumer_group = p_group LIMIT 1)))
            -- A finished job is selected by the time of its end, so even an old message can match.
            OR (SELECT true FROM queen.log_dlq d WHERE d.partition_id = r_head.id LIMIT 1)
            OR (SELECT true FROM queen.log_cancellations x WHERE x.partition_id = r_head.id LIMIT 1)
            OR (SELECT true FROM queen.log_outcomes o
                WHERE o.partition_id = r_head.id AND o.consumer_group = p_group AND o."offset" >= r_head.log_start
                  AND (r_filter.error IS NULL OR queen._error_contains(o.last_error, r_filter.error))
                  AND (o.finished_at < r_filter.from_at) IS NOT TRUE
                LIMIT 1))
        OFFSET 0) quick_test (may_match)
    LEFT JOIN LATERAL (SELECT * FROM queen._last_payload_candidate(r_filter, r_head, p_high)
        WHERE quick_test.may_match AND queen._filters_payloads(r_filter) OFFSET 0) by_payload ON true
$$;

/*
 * The part of _last_candidate for payloads. It passes segments without a match, from p_high downward.
 *
 * Bounds:    32 segments, or 32 KiB of payloads.
 */
CREATE OR REPLACE FUNCTION queen._last_payload_candidate(r_filter queen._job_filter, r_head queen.partition_head, p_high bigint)
RETURNS TABLE (at bigint, cost integer)
LANGUAGE sql STABLE AS $$
    SELECT greatest(newest_match.at, CASE WHEN r_head.log_start > 0 OR r_head.removed_frames > 0 THEN (
            -- A dead letter keeps its payload when its message is deleted.
            SELECT d."offset" FROM queen.log_dlq d
            WHERE d.partition_id = r_head.id
              AND d."offset" <= CASE WHEN r_head.removed_frames > 0 THEN p_high ELSE least(p_high, r_head.log_start - 1) END
            ORDER BY d."offset" DESC LIMIT 1) END) AS at,
        newest_match.cost
    FROM (SELECT) one -- so that there is a row even without a segment
    LEFT JOIN LATERAL (
        SELECT CASE WHEN x.may_match THEN least(x.end_offset, p_high) END AS at, (x.n + least(x.bytes_so_far, 32768) / 500)::integer AS cost
        FROM (
            -- A segment beyond the bounds is not read, and counts as a possible match.
            SELECT y.*, y.n > 32 OR y.bytes_so_far > 32768
                OR (SELECT true FROM (SELECT unnest(y.payloads)) u (payload)
                    WHERE queen._payload_matches(r_filter, r_head.queue_id::text, u.payload) LIMIT 1) AS may_match
            FROM (
                SELECT z.base_offset, z.end_offset, z.payloads, count(*) OVER w AS n, sum(z.bytes::integer) OVER w AS bytes_so_far
                FROM queen.log_segments z WHERE z.partition_id = r_head.id AND z.base_offset BETWEEN r_head.log_start AND p_high
                WINDOW w AS (ORDER BY z.base_offset DESC ROWS UNBOUNDED PRECEDING)
            ) y
            OFFSET 0
        ) x
        -- Without a match, the oldest segment gives the row, so that the cost is reported.
        WHERE x.may_match OR x.base_offset = r_head.log_start LIMIT 1
    ) newest_match ON true
$$;

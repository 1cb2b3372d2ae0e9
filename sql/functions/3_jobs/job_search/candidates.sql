-- A task with a key for each customer has thousands of small partitions, and examining one by windows takes half a dozen
-- statements. A list therefore rules out most of them in the statement that lists them. These functions only say where a
-- match is impossible; _window_jobs still decides about every job that is returned. All of them are inlined.

-- Reports whether a partition can have a job in one of p_states, as far as its cursor tells; see also canceling_jobs.sql.
-- c can be NULL.
CREATE OR REPLACE FUNCTION queen._may_have_state(p_states text[], h queen.partition_head, c queen.log_consumers) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT ('completed' = ANY (p_states) AND c.committed >= h.log_start
        OR 'pending' = ANY (p_states) AND h.head_offset > coalesce(c.committed, -1)
        OR p_states && '{pending,running,retrying}' AND queen._has_tried(c) AND (c.next_due IS NOT NULL OR h.head_offset > c.committed)
        OR p_states && '{dead_letter,canceled}') IS TRUE
$$;

-- Reports whether a cursor may have a running or retrying job.
CREATE OR REPLACE FUNCTION queen._has_tried(c queen.log_consumers) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT num_nonnulls(c.next_due, c.attempt_offset, c.retry_at, c.last_error) > 0
$$;

/*
 * Returns one row with an offset up to p_high, above which no job of a group matches the filter's states, payload, error and from.
 * It is NULL if no job does, or p_high is. cost is the part of the budget that this has used.
 *
 * Bounds:    1,000 outcomes, and 32 segments or 32 KiB of payloads.
 */
CREATE OR REPLACE FUNCTION queen._last_candidate(f queen._job_filter, h queen.partition_head, c queen.log_consumers,
    p_group text, p_high bigint)
RETURNS TABLE (at bigint, cost integer)
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN e.may_match THEN CASE WHEN queen._filters_payloads(f) THEN p.at ELSE p_high END END, coalesce(p.cost, 0)
    FROM (
        SELECT p_high IS NOT NULL AND (
            'completed' = ANY (f.states) AND c.committed >= h.log_start
            OR f.states && '{pending,running,retrying}' AND (h.head_offset > coalesce(c.committed, -1)
                OR (SELECT true FROM queen.log_open_messages m WHERE m.partition_id = h.id AND m.consumer_group = p_group LIMIT 1))
            OR 'running' = ANY (f.states) AND (SELECT true FROM queen._deferred_messages(h) LIMIT 1)
            OR 'dead_letter' = ANY (f.states) AND (SELECT true FROM queen.log_dlq d WHERE d.partition_id = h.id LIMIT 1)
            OR 'canceled' = ANY (f.states) AND (c.sought_past IS NOT NULL
                OR (SELECT true FROM queen.log_cancellations x WHERE x.partition_id = h.id LIMIT 1)
                OR (SELECT true FROM queen.log_outcomes o
                    WHERE o.partition_id = h.id AND o.consumer_group = p_group AND o.state <> 'completed' LIMIT 1))
        ) AND (
            f.error IS NULL AND (h.head_stamp < f.from_at) IS NOT TRUE
            OR h.head_offset - h.log_start >= 1000
            OR f.error IS NOT NULL AND queen._has_tried(c) AND (h.head_offset > c.committed
                OR (SELECT true FROM queen.log_open_messages m WHERE m.partition_id = h.id AND m.consumer_group = p_group LIMIT 1))
            OR (SELECT true FROM queen.log_dlq d WHERE d.partition_id = h.id LIMIT 1)
            OR (SELECT true FROM queen.log_cancellations x WHERE x.partition_id = h.id LIMIT 1)
            OR (SELECT true FROM queen.log_outcomes o
                WHERE o.partition_id = h.id AND o.consumer_group = p_group AND o."offset" >= h.log_start
                  AND (f.error IS NULL OR queen._error_contains(o.last_error, f.error)) AND (o.finished_at < f.from_at) IS NOT TRUE
                LIMIT 1))
        OFFSET 0) e (may_match)
    LEFT JOIN LATERAL (SELECT * FROM queen._last_payload_candidate(f, h, p_high)
        WHERE e.may_match AND queen._filters_payloads(f) OFFSET 0) p ON true
$$;

/*
 * The part of _last_candidate for payloads. It passes segments without a match, from p_high downward.
 *
 * Bounds:    32 segments, or 32 KiB of payloads.
 */
CREATE OR REPLACE FUNCTION queen._last_payload_candidate(f queen._job_filter, h queen.partition_head, p_high bigint)
RETURNS TABLE (at bigint, cost integer)
LANGUAGE sql STABLE AS $$
    SELECT greatest(s.at, CASE WHEN h.log_start > 0 OR h.removed_frames > 0 THEN (
            -- A dead letter keeps its payload when its message is deleted.
            SELECT d."offset" FROM queen.log_dlq d
            WHERE d.partition_id = h.id AND d."offset" <= CASE WHEN h.removed_frames > 0 THEN p_high ELSE least(p_high, h.log_start - 1) END
            ORDER BY d."offset" DESC LIMIT 1) END),
        s.cost
    FROM (SELECT) one
    LEFT JOIN LATERAL (
        SELECT CASE WHEN x.may_match THEN least(x.end_offset, p_high) END AS at, (x.n + least(x.bytes_so_far, 32768) / 500)::integer AS cost
        FROM (
            SELECT y.*, y.n > 32 OR y.bytes_so_far > 32768
                OR (SELECT true FROM (SELECT unnest(y.payloads)) u (payload)
                    WHERE queen._payload_matches(f, h.queue_id::text, u.payload) LIMIT 1) AS may_match
            FROM (
                SELECT z.base_offset, z.end_offset, z.payloads, count(*) OVER w AS n, sum(z.bytes::integer) OVER w AS bytes_so_far
                FROM queen.log_segments z WHERE z.partition_id = h.id AND z.base_offset BETWEEN h.log_start AND p_high
                WINDOW w AS (ORDER BY z.base_offset DESC ROWS UNBOUNDED PRECEDING)
            ) y
            OFFSET 0
        ) x
        WHERE x.may_match OR x.base_offset = h.log_start LIMIT 1
    ) s ON true
$$;

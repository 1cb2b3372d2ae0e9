-- A task with a key for each job has as many partitions as jobs. Examining a partition by windows takes half a dozen
-- statements, which is far more than the work for its few jobs. A preview or a step therefore reads such jobs in the
-- statement that lists the partitions. This is a short path: it finds exactly what the windows would, or declines the
-- partition; the test job_few.sql compares the two. A list has no need of it. All functions in this file are inlined.

/*
 * Returns one row with the jobs of a partition that have one of p_states and match a filter, by state. It is only valid if
 * is_complete is true. r_subscription is that of p_group, and c its cursor; either can be NULL.
 *
 * Bounds:    17 jobs with a few index lookups each, and their payloads up to 16 KiB.
 */
CREATE OR REPLACE FUNCTION queen._few_jobs(
    f queen._job_filter,
    p_states text[],
    h queen.partition_head,
    c queen.log_consumers,
    p_group text,
    r_subscription queen.consumer_groups_metadata
) RETURNS TABLE (is_complete boolean, cost integer, jobs integer, offsets int8multirange[])
LANGUAGE sql STABLE AS $$
    SELECT count(*) <= 16 AND count(*) = count(DISTINCT j.at) AND bool_and(j.is_ordinary IS TRUE AND (
            SELECT true FROM queen.log_cancellations x
            WHERE x.partition_id = h.id AND x."offset" = j.at
              AND (x.consumer_group IN ('', p_group) OR x.expires_at <= f.as_of AND j.state <> 'dead_letter')
            LIMIT 1) IS NULL) IS NOT FALSE,
        (count(*) + coalesce(sum(j.bytes), 0) / 500)::integer, count(*) FILTER (WHERE j.matches)::integer,
        ARRAY[range_agg(queen._just(j.at)) FILTER (WHERE j.matches AND j.state = p_states[1]),
            range_agg(queen._just(j.at)) FILTER (WHERE j.matches AND j.state = p_states[2]),
            range_agg(queen._just(j.at)) FILTER (WHERE j.matches AND j.state = p_states[3])]
    FROM (
        SELECT * FROM queen._few_dead_letters(f, h, c, p_group) WHERE p_states = '{dead_letter}'
        UNION ALL
        SELECT * FROM queen._few_unfinished(f, p_states, h, c, r_subscription) WHERE p_states <> '{dead_letter}'
        LIMIT 17
    ) j
$$;

-- Returns the dead letters of a partition. One is ordinary if it ended its job, and no other job shares it.
CREATE OR REPLACE FUNCTION queen._few_dead_letters(f queen._job_filter, h queen.partition_head, c queen.log_consumers, p_group text)
RETURNS TABLE (at bigint, state text, is_ordinary boolean, matches boolean, bytes integer)
LANGUAGE sql STABLE AS $$
    SELECT d."offset", 'dead_letter',
        d.consumer_group <> p_group OR (b.bytes > 16384) IS NOT TRUE AND (d."offset" < h.log_start OR d."offset" <= c.committed AND (
            SELECT o.state = 'dead_letter' AND o.replaced_by IS NULL FROM queen.log_outcomes o
            WHERE o.partition_id = h.id AND o.consumer_group = p_group AND o."offset" = d."offset")),
        CASE WHEN d.consumer_group = p_group AND (b.bytes > 16384) IS NOT TRUE
            AND (f.error IS NULL OR queen._error_matches(f, d.error))
            AND (d.failed_at < f.from_at OR d.failed_at >= least(f.to_at, f.arrived_before)) IS NOT TRUE
            THEN queen._payload_matches(f, h.queue_id::text, d.payload) END,
        b.bytes
    FROM queen.log_dlq d CROSS JOIN LATERAL (SELECT CASE WHEN f.reads_payloads THEN octet_length(d.payload) END) b (bytes)
    WHERE d.partition_id = h.id AND d."offset" >= 0
$$;

-- Returns the unfinished messages of a partition that can have one of p_states, unless they are canceled. If their states
-- depend on more than the cursor and their open rows, or if there are too many, it returns a row that is not ordinary.
CREATE OR REPLACE FUNCTION queen._few_unfinished(
    f queen._job_filter,
    p_states text[],
    h queen.partition_head,
    c queen.log_consumers,
    r_subscription queen.consumer_groups_metadata
) RETURNS TABLE (at bigint, state text, is_ordinary boolean, matches boolean, bytes integer)
LANGUAGE sql STABLE AS $$
    SELECT j.at, j.state, j.at IS NOT NULL AND (s.bytes > 16384) IS NOT TRUE,
        CASE WHEN j.state = ANY (p_states) AND (f.error IS NULL OR queen._error_matches(f, j.error))
            AND (j.state = 'retrying' AND j.postponed <> f.postponed) IS NOT TRUE
                THEN queen._payload_matches(f, h.queue_id::text, s.payload) END,
        s.bytes
    FROM (SELECT greatest(coalesce(c.committed, queen._unstarted_position(r_subscription, h.id)) + 1, h.log_start) OFFSET 0) n (first)
    CROSS JOIN LATERAL (
        SELECT CASE WHEN queen._next_state(c, n.first, f.as_of) = 'retrying' THEN queen._last_tried(c, n.first)
            ELSE -1 END OFFSET 0) t (last_retrying)
    CROSS JOIN LATERAL (SELECT CASE WHEN 'pending' = ANY (p_states) THEN h.head_offset
        ELSE least(t.last_retrying, h.head_offset) END) l (last)
    CROSS JOIN LATERAL (
        SELECT NULL::bigint AS at, NULL::text AS state, NULL::text AS error, NULL::boolean AS postponed
        WHERE l.last - n.first >= 16 OR c.lease_expires_at > f.as_of OR f.from_at > h.oldest_live_at
           OR (n.first <= h.head_offset OR c.next_due IS NOT NULL)
               AND (SELECT p.restricted_to >= h.log_start FROM queen.log_partitions p WHERE p.id = h.id)
        UNION ALL
        SELECT m."offset", queen._open_state(m, f.as_of), queen._open_error(m, f.as_of),
            queen._is_postponed(m.due_at, m.leased_at, m.last_error_at, f.as_of)
        FROM queen.log_open_messages m
        WHERE l.last - n.first < 16 AND c.next_due IS NOT NULL
          AND m.partition_id = h.id AND m.consumer_group = c.consumer_group AND m."offset" >= h.log_start
        UNION ALL
        SELECT o.at, x.state, queen._cursor_error(c, o.at, x.state, f.as_of),
            queen._is_postponed(c.retry_at, c.lease_acquired_at, c.last_error_at, f.as_of)
        FROM (SELECT generate_series(n.first, l.last) WHERE l.last - n.first < 16) o (at)
        CROSS JOIN LATERAL (SELECT CASE WHEN o.at <= t.last_retrying THEN 'retrying' ELSE 'pending' END) x (state)
    ) j
    LEFT JOIN LATERAL (
        SELECT x.bytes::integer, CASE WHEN x.bytes <= 16384 THEN x.payloads[j.at - x.base_offset + 1] END AS payload
        FROM queen._segment_at(h.id, j.at) x WHERE f.reads_payloads OFFSET 0) s ON true
$$;

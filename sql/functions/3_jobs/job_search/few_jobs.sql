-- A task with a key for each job has as many partitions as jobs. Examining a partition by windows takes half a dozen
-- statements, which is far more than the work for its few jobs. A preview or a step therefore reads such jobs in the
-- statement that lists the partitions. This is a short path: it finds exactly what the windows would, or declines the
-- partition; the test job_few.sql compares the two. A list has no need of it. All functions in this file are inlined.

/*
 * Returns one row with the jobs of a partition that have one of p_states and match a filter, by state. It is only valid if
 * is_complete is true. r_subscription is that of p_group, and r_cursor its cursor; either can be NULL.
 *
 * offsets has an element for each of p_states, which are at most three; it is NULL for a state without a match. A job is ordinary if this
 * file can tell its state and read its payload.
 *
 * Bounds:    17 jobs with a few index lookups each, and their payloads up to 16 KiB.
 */
CREATE OR REPLACE FUNCTION queen._few_jobs(
    r_filter queen._job_filter,
    p_states text[],
    r_head queen.partition_head,
    r_cursor queen.log_consumers,
    p_group text,
    r_subscription queen.consumer_groups_metadata
) RETURNS TABLE (is_complete boolean, cost integer, jobs integer, offsets int8multirange[])
LANGUAGE sql STABLE AS $$
    -- The result is complete if there are at most 16 jobs, each occurs once and is ordinary, and none is canceled or has expired.
    SELECT count(*) <= 16 AND count(*) = count(DISTINCT job.at) AND bool_and(job.is_ordinary IS TRUE AND (
            SELECT true FROM queen.log_cancellations x
            WHERE x.partition_id = r_head.id AND x."offset" = job.at
              AND (x.consumer_group IN ('', p_group) OR (x.expires_at <= r_filter.as_of AND job.state <> 'dead_letter'))
            LIMIT 1) IS NULL) IS NOT FALSE AS is_complete,
        (count(*) + coalesce(sum(job.bytes), 0) / 500)::integer AS cost,
        count(*) FILTER (WHERE job.matches)::integer AS jobs,
        ARRAY[range_agg(queen._just(job.at)) FILTER (WHERE job.matches AND job.state = p_states[1]),
            range_agg(queen._just(job.at)) FILTER (WHERE job.matches AND job.state = p_states[2]),
            range_agg(queen._just(job.at)) FILTER (WHERE job.matches AND job.state = p_states[3])] AS offsets
    FROM (
        SELECT * FROM queen._few_dead_letters(r_filter, r_head, r_cursor, p_group) WHERE p_states = '{dead_letter}'
        UNION ALL
        SELECT * FROM queen._few_unfinished(r_filter, p_states, r_head, r_cursor, r_subscription) WHERE p_states <> '{dead_letter}'
        LIMIT 17 -- one more than 16 shows that there are too many
    ) job
$$;

-- Returns the dead letters of a partition. One is ordinary if it ended its job, and no other job shares it.
CREATE OR REPLACE FUNCTION queen._few_dead_letters(
    r_filter queen._job_filter, r_head queen.partition_head, r_cursor queen.log_consumers, p_group text
)
RETURNS TABLE (at bigint, state text, is_ordinary boolean, matches boolean, bytes integer)
LANGUAGE sql STABLE AS $$
    SELECT letter."offset" AS at, 'dead_letter' AS state,
        -- The dead letter of another group never matches, so it is no reason to decline.
        letter.consumer_group <> p_group
            OR ((size.bytes > 16384) IS NOT TRUE
            -- Its message is deleted, or the group has passed it with an outcome that it shares with no replaced job.
            AND (letter."offset" < r_head.log_start OR (letter."offset" <= r_cursor.committed AND (
                SELECT o.state = 'dead_letter' AND o.replaced_by IS NULL FROM queen.log_outcomes o
                WHERE o.partition_id = r_head.id AND o.consumer_group = p_group AND o."offset" = letter."offset")))) AS is_ordinary,
        CASE WHEN letter.consumer_group = p_group AND (size.bytes > 16384) IS NOT TRUE
            AND (r_filter.error IS NULL OR queen._error_matches(r_filter, letter.error))
            AND (letter.failed_at < r_filter.from_at
                OR letter.failed_at >= least(r_filter.to_at, r_filter.arrived_before)) IS NOT TRUE
            THEN queen._payload_matches(r_filter, r_head.queue_id::text, letter.payload) END AS matches,
        size.bytes
    FROM queen.log_dlq letter CROSS JOIN LATERAL (
        SELECT CASE WHEN r_filter.reads_payloads THEN octet_length(letter.payload) END) size (bytes)
    WHERE letter.partition_id = r_head.id AND letter."offset" >= 0 -- not that of a timer
$$;

-- Returns the unfinished messages of a partition that can have one of p_states, unless they are canceled. If their states
-- depend on more than the cursor and their open rows, or if there are too many, it returns a row that is not ordinary.
CREATE OR REPLACE FUNCTION queen._few_unfinished(
    r_filter queen._job_filter,
    p_states text[],
    r_head queen.partition_head,
    r_cursor queen.log_consumers,
    r_subscription queen.consumer_groups_metadata
) RETURNS TABLE (at bigint, state text, is_ordinary boolean, matches boolean, bytes integer)
LANGUAGE sql STABLE AS $$
    SELECT job.at, job.state, job.at IS NOT NULL AND (segment.bytes > 16384) IS NOT TRUE AS is_ordinary,
        CASE WHEN job.state = ANY (p_states) AND (r_filter.error IS NULL OR queen._error_matches(r_filter, job.error))
            AND (job.state = 'retrying' AND job.postponed <> r_filter.postponed) IS NOT TRUE
                THEN queen._payload_matches(r_filter, r_head.queue_id::text, segment.payload) END AS matches,
        segment.bytes
    -- The first offset above the cursor, or without a cursor above the group's starting position.
    FROM (SELECT greatest(coalesce(r_cursor.committed, queen._unstarted_position(r_subscription, r_head.id)) + 1,
        r_head.log_start) OFFSET 0) unread (first)
    CROSS JOIN LATERAL (
        -- The messages from there up to this offset are retrying. -1 means that none is.
        SELECT CASE WHEN queen._next_state(r_cursor, unread.first, r_filter.as_of) = 'retrying'
            THEN queen._last_tried(r_cursor, unread.first)
            ELSE -1 END OFFSET 0) tried (last_retrying)
    -- The last offset that can have a wanted state.
    CROSS JOIN LATERAL (SELECT CASE WHEN 'pending' = ANY (p_states) THEN r_head.head_offset
        ELSE least(tried.last_retrying, r_head.head_offset) END) upto (last)
    CROSS JOIN LATERAL (
        -- A row without an offset, which declines the partition.
        SELECT NULL::bigint AS at, NULL::text AS state, NULL::text AS error, NULL::boolean AS postponed
        WHERE upto.last - unread.first >= 16 -- there are too many
           OR r_cursor.lease_expires_at > r_filter.as_of -- the cursor has a live lease
           OR r_filter.from_at > r_head.oldest_live_at -- the filter's from may exclude some messages
           -- There are unfinished messages, and the partition has one that is for a single group.
           OR ((unread.first <= r_head.head_offset OR r_cursor.next_due IS NOT NULL)
               AND (SELECT p.restricted_to >= r_head.log_start FROM queen.log_partitions p WHERE p.id = r_head.id))
        UNION ALL
        -- The open messages.
        SELECT m."offset", queen._open_state(m, r_filter.as_of), queen._open_error(m, r_filter.as_of),
            queen._is_postponed(m.due_at, m.leased_at, m.last_error_at, r_filter.as_of)
        FROM queen.log_open_messages m
        WHERE upto.last - unread.first < 16 AND r_cursor.next_due IS NOT NULL
          AND m.partition_id = r_head.id AND m.consumer_group = r_cursor.consumer_group AND m."offset" >= r_head.log_start
        UNION ALL
        -- The messages above the cursor, from unread.first to upto.last.
        SELECT o.at, x.state, queen._cursor_error(r_cursor, o.at, x.state, r_filter.as_of),
            queen._is_postponed(r_cursor.retry_at, r_cursor.lease_acquired_at, r_cursor.last_error_at, r_filter.as_of)
        FROM (SELECT generate_series(unread.first, upto.last) WHERE upto.last - unread.first < 16) o (at)
        CROSS JOIN LATERAL (SELECT CASE WHEN o.at <= tried.last_retrying THEN 'retrying' ELSE 'pending' END) x (state)
    ) job
    LEFT JOIN LATERAL (
        SELECT x.bytes::integer, CASE WHEN x.bytes <= 16384 THEN x.payloads[job.at - x.base_offset + 1] END AS payload
        FROM queen._segment_at(r_head.id, job.at) x WHERE r_filter.reads_payloads OFFSET 0) segment ON true
$$;

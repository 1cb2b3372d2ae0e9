/*
 * Returns the jobs of a window that match a filter: offsets has an element for each of states. If there are more than
 * r_filter.max_jobs, it returns the first in p_direction, and next_offset is that of the following job.
 *
 * p_late is for the messages that were stored after a bulk action began. It then returns only those whose timers matched at
 * that time, and calls them scheduled.
 *
 * The window is from p_low to p_high. next_offset is NULL if all of its matches are returned.
 *
 * Bounds:    the open messages, cancellations, dead letters, redrives and outcomes in the window; with a filter, a few index
 *            lookups or one payload for each offset.
 */
CREATE OR REPLACE FUNCTION queen._window_jobs(
    r_filter queen._job_filter,
    p_states text[],
    r_head queen.partition_head,
    r_cursor queen.log_consumers,
    p_group text,
    p_low bigint,
    p_high bigint,
    p_direction integer,
    p_late boolean,
    OUT states text[],
    OUT offsets int8multirange[],
    OUT next_offset bigint
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_jobs record;
    v_all int8multirange := '{}';
BEGIN
    states := '{}';
    -- Each row has the offsets of one state. Every condition of the filter then removes some of them.
    FOR r_jobs IN
        SELECT * FROM queen._listed_states(r_head.id, p_group, p_high, r_filter.as_of, p_low) s WHERE s.state = ANY (p_states)
    LOOP
        -- The conditions on errors and times. For unfinished jobs, _possible_offsets has applied the times.
        IF p_late THEN
            r_jobs.state := 'scheduled';
            r_jobs.offsets := r_jobs.offsets * (
                SELECT coalesce(range_agg(queen._just(o."offset")), '{}') FROM queen.log_timer_outcomes o
                WHERE o.partition_id = r_head.id AND o."offset" BETWEEN p_low AND p_high
                  AND o.scheduled_at < least(r_filter.to_at, r_filter.arrived_before)
                  AND (o.scheduled_at < r_filter.from_at) IS NOT TRUE);
        ELSIF r_filter.error IS NOT NULL
            -- A finished job is selected by the time of its end.
            OR (r_jobs.state IN ('dead_letter', 'canceled', 'completed') AND num_nonnulls(r_filter.from_at, r_filter.to_at) > 0)
            -- An action leaves a job alone that has failed after the action began.
            OR (r_jobs.state = 'dead_letter' AND r_filter.arrived_before IS NOT NULL) THEN
            r_jobs.offsets := queen._with_error_and_end(r_filter, r_head.id, r_cursor, p_group, r_jobs.state, r_jobs.offsets);
        END IF;
        -- A job that another has replaced is listed with that one's dead letter, and has none to act on.
        IF r_jobs.state = 'dead_letter' AND r_filter.purpose IN ('count', 'change')
            AND queen._conflates(r_head.queue_id, p_group) THEN
            r_jobs.offsets := r_jobs.offsets * (
                SELECT coalesce(range_agg(queen._just(d."offset")), '{}') FROM queen.log_dlq d
                WHERE d.partition_id = r_head.id AND d."offset" BETWEEN p_low AND p_high AND d.consumer_group = p_group);
        END IF;
        IF r_filter.purpose = 'export' AND r_filter.from_at IS NOT NULL AND r_jobs.state IN ('pending', 'running', 'retrying') THEN
            -- An export's windows also cover older jobs, which may have finished since.
            r_jobs.offsets := r_jobs.offsets * queen._offsets_since(r_head, r_filter.from_at);
        END IF;
        -- r_filter.postponed is true for only the postponed jobs, false for only the others, and NULL for both.
        IF r_jobs.state = 'retrying' AND r_filter.postponed THEN
            r_jobs.offsets := queen._postponed_offsets(r_head.id, p_group, r_jobs.offsets, r_filter.as_of);
        ELSIF r_jobs.state = 'retrying' AND NOT r_filter.postponed THEN
            r_jobs.offsets := r_jobs.offsets - queen._postponed_offsets(r_head.id, p_group, r_jobs.offsets, r_filter.as_of);
        END IF;
        -- The conditions on payloads. Reading them also drops the offsets whose messages compaction has removed, which _states includes.
        IF NOT isempty(r_jobs.offsets)
            AND (queen._filters_payloads(r_filter) OR (r_head.removed_frames > 0 AND queen._is_compacted(r_head.id))) THEN
            SELECT coalesce(range_agg(queen._just(p.at)), '{}') INTO r_jobs.offsets
            FROM queen._job_payloads(r_head.id, r_head.log_start, p_group, r_jobs.state, r_jobs.offsets) p
            WHERE queen._payload_matches(r_filter, r_head.queue_id::text, p.payload);
        END IF;
        states := array_append(states, r_jobs.state);
        offsets := array_append(offsets, r_jobs.offsets);
        v_all := v_all + r_jobs.offsets;
    END LOOP;
    -- Keep only the first max_jobs matches. Multiplying an offset by the direction sorts them in the order of the walk.
    IF p_high - p_low >= r_filter.max_jobs AND queen._count_offsets(v_all) > r_filter.max_jobs THEN
        SELECT o.at INTO next_offset FROM queen._each_offset(v_all) o ORDER BY o.at * p_direction OFFSET r_filter.max_jobs LIMIT 1;
        v_all := CASE WHEN p_direction = 1 THEN queen._offsets(p_low, next_offset - 1) ELSE queen._offsets(next_offset + 1, p_high) END;
        FOR i IN 1..cardinality(states) LOOP
            offsets[i] := offsets[i] * v_all;
        END LOOP;
    END IF;
END $$;

-- Counts the postponed jobs of a run that a filter has selected. The function is inlined.
CREATE OR REPLACE FUNCTION queen._count_postponed(r_filter queen._job_filter, r_run queen._job_run) RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN r_run.state IS DISTINCT FROM 'retrying' OR NOT r_filter.postponed THEN 0 -- the filter has left them out
        WHEN r_filter.postponed THEN r_run.jobs -- it has selected only those
        ELSE queen._count_offsets(queen._postponed_offsets(r_run.partition_id,
            r_run.consumer_group, r_run.offsets, r_filter.as_of)) END
$$;

-- Returns those jobs of one state whose last error, and whose end if they have one, match a filter. These are the values
-- of _message_status, which would take too long for each of a million jobs.
CREATE OR REPLACE FUNCTION queen._with_error_and_end(
    r_filter queen._job_filter,
    p_partition_id uuid,
    r_cursor queen.log_consumers,
    p_group text,
    p_state text,
    p_offsets int8multirange
) RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- An unfinished job has no end. Its error is in its open message if it is at or below the cursor, and otherwise in the cursor.
    IF p_state IN ('pending', 'running', 'retrying') THEN
        RETURN (
            SELECT coalesce(range_agg(queen._just(message.at)), '{}') FROM queen._each_offset(p_offsets) message
            WHERE queen._error_matches(r_filter, CASE WHEN message.at <= r_cursor.committed THEN (
                    SELECT queen._open_error(m, r_filter.as_of) FROM queen.log_open_messages m
                    WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" = message.at)
                ELSE queen._cursor_error(r_cursor, message.at, p_state, r_filter.as_of) END));
    END IF;
    -- A finished job has both in its cancellation, dead letter or outcome. Without any of these, its end is the time of its message.
    RETURN (
        SELECT coalesce(range_agg(queen._just(job.at)), '{}')
        FROM (
            SELECT message.at,
                coalesce(cancellation.ended_at, letter.failed_at, outcome.finished_at,
                    (SELECT s.created_at FROM queen._segment_at(p_partition_id, message.at) s)) AS ended_at,
                CASE WHEN cancellation.expired THEN queen._expiry_error(outcome.attempts)
                    WHEN letter.failed_at IS NOT NULL THEN letter.error
                    -- An outcome covers several messages. Its error is that of the first, or of all if they were replaced.
                    WHEN outcome.replaced_by IS NOT NULL OR message.at = coalesce(outcome.first_offset, outcome."offset")
                        THEN outcome.last_error
                    -- A canceled job has no outcome until its cursor has passed it.
                    WHEN p_state = 'canceled' AND message.at > r_cursor.committed THEN queen._cursor_error(r_cursor, message.at,
                        CASE WHEN r_cursor.lease_expires_at <= r_filter.as_of AND queen._deliveries(r_cursor, message.at) > 0
                            THEN 'retrying' ELSE 'pending' END, r_filter.as_of)
                    END AS error
            FROM queen._each_offset(p_offsets) message
            LEFT JOIN LATERAL (
                SELECT * FROM (
                    SELECT x.failed_at, x.error FROM queen.log_dlq x
                    WHERE p_state = 'dead_letter' AND x.partition_id = p_partition_id AND x."offset" = message.at
                      AND x.consumer_group = p_group OFFSET 0) l
                ORDER BY l.failed_at DESC LIMIT 1) letter ON true
            LEFT JOIN LATERAL (
                -- A canceled job does not share the outcome of its replacement.
                SELECT * FROM queen._outcome_at(p_partition_id, p_group, message.at) x
                WHERE letter.failed_at IS NULL
                  AND (p_state = 'canceled' AND x.replaced_by <> message.at) IS NOT TRUE OFFSET 0) outcome ON true
            LEFT JOIN LATERAL (
                SELECT coalesce(x.expires_at, x.canceled_at) AS ended_at, x.expires_at IS NOT NULL AS expired FROM queen.log_cancellations x
                WHERE p_state = 'canceled' AND x.partition_id = p_partition_id AND x."offset" = message.at
                  -- A cancellation for all groups ('') or for this one, or an expiry that came before the job's end.
                  AND (x.consumer_group IN ('', p_group)
                    OR (x.expires_at <= coalesce(outcome.finished_at, r_filter.as_of) AND NOT (
                        SELECT queen._ignores_expiry(p_partition_id, p_group))))
                ORDER BY 1, 2 DESC LIMIT 1) cancellation ON true -- the earliest; an expiry wins a tie
        ) job
        WHERE (r_filter.error IS NULL OR queen._error_matches(r_filter, job.error))
          AND (job.ended_at < r_filter.from_at OR job.ended_at >= least(r_filter.to_at, r_filter.arrived_before)) IS NOT TRUE);
END $$;

-- Returns the stored payloads of jobs that have one state. It reads each segment once.
CREATE OR REPLACE FUNCTION queen._job_payloads(
    p_partition_id uuid, p_log_start bigint, p_group text, p_state text, p_offsets int8multirange
)
RETURNS TABLE (at bigint, payload text)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- A dead letter has its own copy. The offsets that have none are then read from the segments.
    IF p_state = 'dead_letter' THEN
        FOR at, payload IN
            SELECT d."offset", d.payload FROM queen.log_dlq d
            WHERE d.partition_id = p_partition_id AND d."offset" >= lower(p_offsets) AND d."offset" < upper(p_offsets)
              AND d.consumer_group = p_group
        LOOP
            CONTINUE WHEN NOT at <@ p_offsets; -- after a seek, a message can have several
            p_offsets := p_offsets - int8multirange(queen._just(at));
            RETURN NEXT;
        END LOOP;
    END IF;
    p_offsets := p_offsets * queen._offsets(p_log_start, upper(p_offsets));
    IF NOT isempty(p_offsets) THEN
        RETURN QUERY
        SELECT coalesce(m.kept, m.counted), m.payload
        FROM (
            -- The three functions advance together. A compacted segment lists its offsets (kept), and any other has consecutive ones.
            SELECT unnest(s.offsets) AS kept, generate_series(s.base_offset, s.base_offset + s.frames - 1) AS counted,
                unnest(s.payloads) AS payload
            FROM queen._segments_between(p_partition_id, lower(p_offsets), upper(p_offsets) - 1) s
            WHERE int8range(s.base_offset, s.end_offset, '[]') && p_offsets
        ) m
        WHERE coalesce(m.kept, m.counted) <@ p_offsets;
    END IF;
END $$;

/*
 * Returns the jobs of a window that match a filter, for each of their states. If there are more than f.max_jobs, it returns
 * the first in the direction of p_step, and next_offset is that of the following job. With p_late, it returns only the jobs
 * whose timers matched when the action began, and calls them scheduled.
 *
 * Bounds:    the open messages, cancellations, dead letters, redrives and outcomes in the window; with a filter, a few index
 *            lookups or one payload for each offset.
 */
CREATE OR REPLACE FUNCTION queen._window_jobs(
    f queen._job_filter,
    p_states text[],
    h queen.partition_head,
    c queen.log_consumers,
    p_group text,
    p_low bigint,
    p_high bigint,
    p_step integer,
    p_late boolean,
    OUT states text[],
    OUT offsets int8multirange[],
    OUT next_offset bigint
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r record;
    v_all int8multirange := '{}';
BEGIN
    states := '{}';
    FOR r IN SELECT * FROM queen._listed_states(h.id, p_group, p_high, f.as_of, p_low) s WHERE s.state = ANY (p_states) LOOP
        IF p_late THEN
            r.state := 'scheduled';
            r.offsets := r.offsets * (
                SELECT coalesce(range_agg(queen._just(o."offset")), '{}') FROM queen.log_timer_outcomes o
                WHERE o.partition_id = h.id AND o."offset" BETWEEN p_low AND p_high
                  AND o.scheduled_at < least(f.to_at, f.arrived_before) AND (o.scheduled_at < f.from_at) IS NOT TRUE);
        ELSIF f.error IS NOT NULL OR r.state IN ('dead_letter', 'canceled', 'completed') AND num_nonnulls(f.from_at, f.to_at) > 0
           OR r.state = 'dead_letter' AND f.arrived_before IS NOT NULL THEN
            r.offsets := queen._with_error_and_end(f, h.id, c, p_group, r.state, r.offsets);
        END IF;
        -- A job that another has replaced is listed with that one's dead letter, and has none to act on.
        IF r.state = 'dead_letter' AND f.purpose IN ('count', 'change') AND queen._conflates(h.queue_id, p_group) THEN
            r.offsets := r.offsets * (
                SELECT coalesce(range_agg(queen._just(d."offset")), '{}') FROM queen.log_dlq d
                WHERE d.partition_id = h.id AND d."offset" BETWEEN p_low AND p_high AND d.consumer_group = p_group);
        END IF;
        IF f.purpose = 'export' AND f.from_at IS NOT NULL AND r.state IN ('pending', 'running', 'retrying') THEN
            r.offsets := r.offsets * queen._offsets_since(h, f.from_at); -- its windows also cover older jobs, which may have finished since
        END IF;
        IF r.state = 'retrying' AND f.postponed THEN
            r.offsets := queen._postponed_offsets(h.id, p_group, r.offsets, f.as_of);
        ELSIF r.state = 'retrying' AND NOT f.postponed THEN
            r.offsets := r.offsets - queen._postponed_offsets(h.id, p_group, r.offsets, f.as_of);
        END IF;
        -- _states knows only offsets, so it includes those whose messages compaction has removed.
        IF NOT isempty(r.offsets) AND (queen._filters_payloads(f) OR h.removed_frames > 0 AND queen._is_compacted(h.id)) THEN
            SELECT coalesce(range_agg(queen._just(p.at)), '{}') INTO r.offsets
            FROM queen._job_payloads(h.id, h.log_start, p_group, r.state, r.offsets) p
            WHERE queen._payload_matches(f, h.queue_id::text, p.payload);
        END IF;
        states := array_append(states, r.state);
        offsets := array_append(offsets, r.offsets);
        v_all := v_all + r.offsets;
    END LOOP;
    IF p_high - p_low >= f.max_jobs AND queen._count_offsets(v_all) > f.max_jobs THEN
        SELECT o.at INTO next_offset FROM queen._each_offset(v_all) o ORDER BY o.at * p_step OFFSET f.max_jobs LIMIT 1;
        v_all := CASE WHEN p_step = 1 THEN queen._offsets(p_low, next_offset - 1) ELSE queen._offsets(next_offset + 1, p_high) END;
        FOR i IN 1..cardinality(states) LOOP
            offsets[i] := offsets[i] * v_all;
        END LOOP;
    END IF;
END $$;

-- Counts the postponed jobs of a run that a filter has selected. The function is inlined.
CREATE OR REPLACE FUNCTION queen._count_postponed(f queen._job_filter, r queen._job_run) RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN r.state IS DISTINCT FROM 'retrying' OR NOT f.postponed THEN 0 WHEN f.postponed THEN r.jobs
        ELSE queen._count_offsets(queen._postponed_offsets(r.partition_id, r.consumer_group, r.offsets, f.as_of)) END
$$;

-- Returns those jobs of one state whose last error, and whose end if they have one, match a filter. These are the values
-- of _message_status, which would take too long for each of a million jobs.
CREATE OR REPLACE FUNCTION queen._with_error_and_end(
    f queen._job_filter,
    p_partition_id uuid,
    c queen.log_consumers,
    p_group text,
    p_state text,
    p_offsets int8multirange
) RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_state IN ('pending', 'running', 'retrying') THEN
        RETURN (
            SELECT coalesce(range_agg(queen._just(o.at)), '{}') FROM queen._each_offset(p_offsets) o
            WHERE queen._error_matches(f, CASE WHEN o.at <= c.committed THEN (
                    SELECT queen._open_error(m, f.as_of) FROM queen.log_open_messages m
                    WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" = o.at)
                ELSE queen._cursor_error(c, o.at, p_state, f.as_of) END));
    END IF;
    RETURN (
        SELECT coalesce(range_agg(queen._just(j.at)), '{}')
        FROM (
            SELECT o.at,
                coalesce(k.ended_at, d.failed_at, e.finished_at,
                    (SELECT s.created_at FROM queen._segment_at(p_partition_id, o.at) s)) AS ended_at,
                CASE WHEN k.expired THEN queen._expiry_error(e.attempts)
                    WHEN d.failed_at IS NOT NULL THEN d.error
                    WHEN e.replaced_by IS NOT NULL OR o.at = coalesce(e.first_offset, e."offset") THEN e.last_error
                    -- A canceled job has no outcome until its cursor has passed it.
                    WHEN p_state = 'canceled' AND o.at > c.committed THEN queen._cursor_error(c, o.at,
                        CASE WHEN c.lease_expires_at <= f.as_of AND queen._deliveries(c, o.at) > 0 THEN 'retrying' ELSE 'pending' END, f.as_of)
                    END AS error
            FROM queen._each_offset(p_offsets) o
            LEFT JOIN LATERAL (
                SELECT * FROM (
                    SELECT x.failed_at, x.error FROM queen.log_dlq x
                    WHERE p_state = 'dead_letter' AND x.partition_id = p_partition_id AND x."offset" = o.at
                      AND x.consumer_group = p_group OFFSET 0) l
                ORDER BY l.failed_at DESC LIMIT 1) d ON true
            LEFT JOIN LATERAL (
                SELECT * FROM queen._outcome_at(p_partition_id, p_group, o.at) x -- a canceled job does not share its replacement's
                WHERE d.failed_at IS NULL AND (p_state = 'canceled' AND x.replaced_by <> o.at) IS NOT TRUE OFFSET 0) e ON true
            LEFT JOIN LATERAL (
                SELECT coalesce(x.expires_at, x.canceled_at) AS ended_at, x.expires_at IS NOT NULL AS expired FROM queen.log_cancellations x
                WHERE p_state = 'canceled' AND x.partition_id = p_partition_id AND x."offset" = o.at
                  AND (x.consumer_group IN ('', p_group)
                    OR x.expires_at <= coalesce(e.finished_at, f.as_of) AND NOT (SELECT queen._ignores_expiry(p_partition_id, p_group)))
                ORDER BY 1, 2 DESC LIMIT 1) k ON true
        ) j
        WHERE (f.error IS NULL OR queen._error_matches(f, j.error))
          AND (j.ended_at < f.from_at OR j.ended_at >= least(f.to_at, f.arrived_before)) IS NOT TRUE);
END $$;

-- Returns the stored payloads of jobs that have one state. It reads each segment once.
CREATE OR REPLACE FUNCTION queen._job_payloads(
    p_partition_id uuid, p_log_start bigint, p_group text, p_state text, p_offsets int8multirange
)
RETURNS TABLE (at bigint, payload text)
LANGUAGE plpgsql STABLE AS $$
BEGIN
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
            SELECT unnest(s.offsets) AS kept, generate_series(s.base_offset, s.base_offset + s.frames - 1) AS counted,
                unnest(s.payloads) AS payload
            FROM queen._segments_between(p_partition_id, lower(p_offsets), upper(p_offsets) - 1) s
            WHERE int8range(s.base_offset, s.end_offset, '[]') && p_offsets
        ) m
        WHERE coalesce(m.kept, m.counted) <@ p_offsets;
    END IF;
END $$;

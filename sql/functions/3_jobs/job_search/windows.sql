-- Returns the offsets of the messages that a partition has stored from a time on.
CREATE OR REPLACE FUNCTION queen._offsets_since(r_head queen.partition_head, p_at timestamptz) RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN queen._offsets(queen._offset_at_time(r_head.id, r_head.log_start, r_head.head_offset,
        r_head.oldest_live_at, r_head.head_stamp, p_at), r_head.head_offset);
END $$;

/*
 * Returns the offsets of a partition at which the cursor and the times of the messages allow a match. The result may include too
 * many, because _window_jobs determines the state of each. Between sets of offsets, * is the intersection and + the union.
 *
 * The fields of r_cursor are all NULL if the group has no cursor here. Otherwise:
 *
 *   committed          the last offset that the cursor has passed
 *   next_due           NULL if no message up to committed is still open
 *   attempt_offset     the first offset of the latest batch above the cursor; NULL once that batch is finished
 *   attempt_end        the last offset that this batch has attempted
 *   batch_end          the last offset of the lease; NULL without one
 *   retry_at           the end of the back-off; NULL without one
 *   last_error         NULL if no error is recorded
 *   last_error_offset  the message of that error
 *
 * The bounds for running and retrying jobs follow _delivered_offsets, which defines those states, so they exclude no such job.
 */
CREATE OR REPLACE FUNCTION queen._possible_offsets(
    r_filter queen._job_filter, p_states text[], r_head queen.partition_head, r_cursor queen.log_consumers
)
RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_low bigint := 0; -- a dead letter outlasts its message
    v_high bigint := r_head.head_offset;
    v_before timestamptz := least(r_filter.to_at, r_filter.arrived_before);
    v_offsets int8multirange := queen._offsets(v_low, v_high);
BEGIN
    IF p_states <@ '{pending,running,retrying}' THEN
        -- Without open messages, unfinished jobs lie only above the cursor. With them, the CASE is NULL, which greatest ignores.
        v_low := greatest(r_head.log_start, CASE WHEN r_cursor.next_due IS NULL THEN r_cursor.committed + 1 END);
        -- Running and retrying jobs have been delivered. They end at the cursor if no message lies above it, or if it has no
        -- attempt, back-off or error, one of which every delivery above it leaves. Without a cursor, -1 makes the range empty.
        IF 'pending' <> ALL (p_states) AND (r_cursor.committed >= v_high
            OR num_nonnulls(r_cursor.attempt_offset, r_cursor.retry_at, r_cursor.last_error) = 0) THEN
            v_high := least(v_high, coalesce(r_cursor.committed, -1));
        ELSIF 'pending' <> ALL (p_states) THEN
            -- Otherwise, above the cursor, they are the first message, whose offset is looked up because there can be gaps. In a
            -- conflating group they are also the later ones that its delivery has covered, which end at batch_end, attempt_end or
            -- last_error_offset. greatest ignores the NULLs, and a value that is out of date can only widen the range.
            v_high := least(v_high, greatest(r_cursor.committed, r_cursor.batch_end, r_cursor.attempt_end,
                r_cursor.last_error_offset,
                (SELECT m.at FROM queen._message_offsets(r_head.id, r_cursor.consumer_group,
                    greatest(r_cursor.committed + 1, r_head.log_start), 1) m)));
        END IF;
        v_offsets := queen._offsets(v_low, v_high);
        IF 'running' = ANY (p_states) THEN -- a canceling job is listed as running, and can lie anywhere
            v_offsets := v_offsets + (
                SELECT coalesce(range_agg(queen._just(d.at)), '{}') FROM queen._deferred_messages(r_head) d
                WHERE d.at >= r_head.log_start);
        END IF;
        -- Only an unfinished job is selected by the time of its message. A finished one can be older, because its end counts.
        IF NOT isempty(v_offsets) AND r_filter.from_at IS NOT NULL THEN
            v_offsets := v_offsets * queen._offsets_since(r_head, r_filter.from_at);
        END IF;
    END IF;
    -- A job that was stored after the filter's end has not finished before it either.
    IF NOT isempty(v_offsets) AND v_before <= r_head.head_stamp THEN
        v_offsets := v_offsets - queen._offsets_since(r_head, v_before);
    END IF;
    RETURN v_offsets;
END $$;

/*
 * Chooses the next offsets to examine from p_left, upward if p_direction is 1 and downward if it is -1. They go from low to
 * high, and low is NULL if there are none. It also returns the offsets that follow them, and the cost of both finding and
 * examining them.
 *
 * Bounds:    a few lookups or 20,000 open messages. A window has at most 1000 offsets, and if payloads are read, about 4 MiB
 *            besides its largest segment or dead letter.
 */
CREATE OR REPLACE FUNCTION queen._next_window(
    r_filter queen._job_filter,
    p_states text[],
    r_head queen.partition_head,
    r_cursor queen.log_consumers,
    p_left int8multirange,
    p_direction integer,
    OUT low bigint,
    OUT high bigint,
    OUT rest int8multirange,
    OUT cost integer
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_first record;
    -- What examining one offset costs: 1, and 1 more each for a condition on payloads and for one on errors or times.
    v_weight integer := 1 + queen._filters_payloads(r_filter)::integer
        + (num_nonnulls(r_filter.error, r_filter.from_at, r_filter.to_at) > 0)::integer;
    -- Without such conditions, most offsets match, so the window need not be much wider than the page.
    v_width integer := CASE WHEN v_weight > 1 THEN 1000 ELSE least(greatest(r_filter.max_jobs + 1, 100), 1000) END;
    r_size record;
BEGIN
    IF r_filter.purpose = 'export' THEN
        r_first := queen._first_to_export(r_filter, p_states, r_head, r_cursor, p_left);
    ELSE
        r_first := queen._first_candidate(p_states, r_head, r_cursor, lower(p_left), upper(p_left) - 1, p_direction, r_filter.as_of);
    END IF;
    cost := 5 + r_first.examined / 10; -- examined counts the open messages that were read
    rest := '{}';
    IF r_first.at IS NULL THEN
        RETURN;
    END IF;
    -- Narrow the window until its payloads are small enough.
    LOOP
        low := CASE WHEN p_direction = 1 THEN r_first.at ELSE greatest(r_first.at - v_width + 1, lower(p_left)) END;
        high := CASE WHEN p_direction = 1 THEN least(r_first.at + v_width, upper(p_left)) - 1 ELSE r_first.at END;
        EXIT WHEN NOT r_filter.reads_payloads;
        SELECT coalesce(sum(p.bytes), 0) AS bytes, coalesce(max(p.bytes), 0) AS largest INTO r_size
        FROM (
            SELECT s.bytes FROM queen._segments_between(r_head.id, greatest(low, r_head.log_start), high) s
            WHERE high >= r_head.log_start
            UNION ALL
            -- A dead letter has a copy of its message's payload. From the log start on, the segments above already account for that
            -- size. Below it, retention has deleted them, and only the copies are left to read.
            SELECT octet_length(d.payload) FROM queen.log_dlq d
            WHERE d.partition_id = r_head.id AND d."offset" BETWEEN low AND least(high, r_head.log_start - 1)
              AND low < r_head.log_start
        ) p;
        -- A segment is read as a whole, however few of its offsets the window has. The largest is therefore exempt from the limit.
        -- Otherwise one segment of 5 MiB would narrow the window to a single offset, and be read again for each of its messages.
        IF r_size.bytes - r_size.largest <= 4194304 OR v_width = 1 THEN -- 4 MiB
            cost := cost + r_size.bytes / 500;
            EXIT;
        END IF;
        v_width := greatest(v_width / 4, 1);
    END LOOP;
    cost := cost + 10 + (high - low + 1) * v_weight;
    rest := p_left * CASE WHEN p_direction = 1 THEN queen._offsets(high + 1, upper(p_left) - 1) ELSE queen._offsets(lower(p_left), low - 1) END;
END $$;

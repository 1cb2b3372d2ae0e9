-- Each function here replaces a mark of newest_marks.sql by the next part of its sequence and a mark for the rest, and
-- tells what that has cost. A part has the mark's batch of rows, which grows, so a search without a match needs few steps.

-- Expands a mark of any kind but job or rest, with a batch that is at least twice its last, up to 2,000.
CREATE OR REPLACE FUNCTION queen._expand_mark(r_filter queen._job_filter, r_mark queen._job_mark, r_start queen._job_mark)
RETURNS queen._expansion
LANGUAGE plpgsql STABLE AS $$
BEGIN
    r_mark.batch := least(greatest(2 * r_mark.batch, r_filter.max_jobs), 2000);
    RETURN CASE r_mark.kind
        WHEN 'partitions' THEN queen._expand_partitions(r_filter, r_mark, r_start)
        WHEN 'messages' THEN queen._expand_messages(r_filter, r_mark)
        WHEN 'arrivals' THEN queen._expand_arrivals(r_filter, r_mark)
        WHEN 'timers' THEN queen._expand_timers(r_filter, r_mark)
        ELSE queen._expand_letters(r_filter, r_mark) END;
END $$;

-- Returns a mark for the messages of each of the next partitions of a queue, and one for the remaining partitions.
-- r_mark.partition_id is the first of them, or NULL at the start. With a batch of 0, it returns only the mark for the remaining ones.
CREATE OR REPLACE FUNCTION queen._expand_partitions(r_filter queen._job_filter, r_mark queen._job_mark, r_start queen._job_mark)
RETURNS queen._expansion
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_from queen.log_partitions := (SELECT p FROM queen.log_partitions p WHERE p.id = r_mark.partition_id);
    v_ids uuid[] := queen._partitions_before(r_mark.queue_id, r_from, r_start.stamp, r_mark.batch + 1);
    r_expansion queen._expansion := CASE WHEN r_mark.batch > 0
        THEN queen._message_marks(r_filter, r_mark, v_ids[:r_mark.batch], r_start) END;
BEGIN
    r_expansion.cost := 10 + coalesce(r_expansion.cost, 0);
    r_mark.partition_id := v_ids[r_mark.batch + 1]; -- the first remaining partition, or NULL
    -- The mark must not be below any remaining job. last_stamp is the time of the head, and last_write_at the second of the last
    -- write. If that is ahead of the head, a partition that follows in the index can have any time up to it, and any id.
    r_expansion.marks := r_expansion.marks || ARRAY(
        SELECT queen._mark(r_mark, 'partitions', greatest(p.last_stamp, p.last_write_at),
            CASE WHEN p.last_stamp > p.last_write_at THEN p.id ELSE queen._highest_id() END, p.last_offset)
        FROM queen.log_partitions p WHERE p.id = r_mark.partition_id);
    RETURN r_expansion;
END $$;

-- Returns the settled partitions that have a message from p_until or earlier, the last written first, beginning at r_from.
CREATE OR REPLACE FUNCTION queen._partitions_before(p_queue_id uuid, r_from queen.log_partitions, p_until timestamptz, p_limit integer)
RETURNS uuid[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(
        SELECT p.id FROM queen.log_partitions p
        WHERE p.queue_id = p_queue_id
          -- This condition starts the index scan at r_from, and the next decides among equal times by the id. r_from can be NULL.
          AND (p.queue_id, p.last_write_at, p.last_stamp) <= (p_queue_id, coalesce(r_from.last_write_at, 'infinity'),
              coalesce(r_from.last_stamp, 'infinity'))
          AND ((p.last_write_at, p.last_stamp, p.id) > (r_from.last_write_at, r_from.last_stamp, r_from.id)) IS NOT TRUE
          AND (p.settled AND p.oldest_live_at <= p_until) IS TRUE -- IS TRUE rules out the other index
        ORDER BY p.last_write_at DESC, p.last_stamp DESC, p.id DESC LIMIT p_limit);
END $$;

-- Returns a mark for each matching job in the next window of a partition, and one for the older messages.
CREATE OR REPLACE FUNCTION queen._expand_messages(r_filter queen._job_filter, r_mark queen._job_mark) RETURNS queen._expansion
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_head queen.partition_head := (SELECT x FROM queen.partition_head x WHERE x.id = r_mark.id);
    r_cursor queen.log_consumers := (
        SELECT x FROM queen.log_consumers x WHERE x.partition_id = r_mark.id AND x.consumer_group = r_mark.consumer_group);
    v_states text[] := array_remove(r_filter.states, 'scheduled');
    -- The next window from the mark's offset downward (-1). The id of such a mark is that of its partition.
    r_window record := queen._next_window(r_filter, v_states, r_head, r_cursor,
        queen._possible_offsets(r_filter, v_states, r_head, r_cursor) * queen._offsets(r_head.log_start, r_mark.at), -1);
    r_found record;
    v_next bigint; -- the highest offset that is left, or NULL
    r_expansion queen._expansion;
BEGIN
    r_expansion.cost := 10 + r_window.cost;
    IF r_window.low IS NULL THEN
        RETURN r_expansion;
    END IF;
    r_found := queen._window_jobs(r_filter, v_states, r_head, r_cursor, r_mark.consumer_group,
        r_window.low, r_window.high, -1, p_late => false);
    v_next := coalesce(r_found.next_offset, upper(r_window.rest) - 1);
    r_mark.partition_id := r_head.id;
    r_expansion.marks := ARRAY(
        -- A job has the time of its segment. An unfinished one from before the filter's from does not match.
        SELECT queen._mark(r_mark, 'job', segment.created_at, r_head.id, message.at, by_state.state)
        FROM unnest(r_found.states, r_found.offsets) by_state (state, offsets)
        CROSS JOIN LATERAL (
            SELECT * FROM queen._segments_between(r_head.id, lower(by_state.offsets), upper(by_state.offsets) - 1) OFFSET 0) segment
        CROSS JOIN LATERAL queen._each_offset(by_state.offsets * queen._offsets(segment.base_offset, segment.end_offset)) message
        WHERE (by_state.state IN ('pending', 'running', 'retrying') AND segment.created_at < r_filter.from_at) IS NOT TRUE
        UNION ALL
        -- The mark for the older messages, if there are any.
        SELECT queen._mark(r_mark, 'messages', segment.created_at, r_head.id, v_next)
        FROM queen._segment_at(r_head.id, v_next) segment);
    RETURN r_expansion;
END $$;

-- Returns a mark for each match among the next timers of a queue, and one for the older timers.
CREATE OR REPLACE FUNCTION queen._expand_timers(r_filter queen._job_filter, r_mark queen._job_mark) RETURNS queen._expansion
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_timer queen.log_timers;
    r_expansion queen._expansion := ROW('{}', 0);
BEGIN
    -- A loop, because large payloads end the batch early.
    FOR r_timer IN
        SELECT * FROM queen.log_timers x
        WHERE x.tenant_id = r_filter.tenant_id AND x.queue = r_mark.queue AND x.attempts >= 0 -- always true; selects log_timers_newest_idx
          AND (x.tenant_id, x.queue, x.updated_at, x.message_id) <= (r_filter.tenant_id, r_mark.queue, r_mark.stamp, r_mark.id)
          AND x.updated_at <= r_mark.stamp
        ORDER BY x.updated_at DESC, x.message_id DESC LIMIT r_mark.batch + 1
    LOOP
        IF r_expansion.cost >= 4 * r_mark.batch THEN -- a timer costs 4, and more with a large payload
            r_expansion.marks := r_expansion.marks || queen._mark(r_mark, 'timers', r_timer.updated_at, r_timer.message_id, 0);
            EXIT;
        ELSIF queen._timer_matches(r_filter, r_timer) AND NOT queen._has_timer_expired(r_timer) THEN
            r_mark.timer_key := r_timer.timer_key;
            r_expansion.marks := r_expansion.marks
                || queen._mark(r_mark, 'job', r_timer.updated_at, r_timer.message_id, 0, 'scheduled');
        END IF;
        r_expansion.cost := r_expansion.cost + 4 + octet_length(r_timer.payload) / 500;
    END LOOP;
    RETURN r_expansion;
END $$;

-- Returns a mark for each match among the next dead letters of a queue whose messages are deleted, and one for the older
-- ones.
CREATE OR REPLACE FUNCTION queen._expand_letters(r_filter queen._job_filter, r_mark queen._job_mark) RETURNS queen._expansion
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_letter record;
    r_expansion queen._expansion := ROW('{}', 0);
BEGIN
    -- A loop, because large payloads end the batch early.
    FOR r_letter IN
        SELECT l.id, l.failed_at, l.partition_id, l."offset" AS at, octet_length(l.payload) AS bytes,
            (SELECT h FROM queen.partition_head h WHERE h.id = l.partition_id AND l.consumer_group = r_mark.consumer_group) AS head
        FROM queen._letters_before(r_mark.queue_id, r_mark.stamp, r_mark.id, r_mark.batch + 1) l
    LOOP
        IF r_expansion.cost >= r_mark.batch THEN
            r_expansion.marks := r_expansion.marks || queen._mark(r_mark, 'letters', r_letter.failed_at, r_letter.id, r_letter.at);
            EXIT;
        END IF;
        r_expansion.cost := r_expansion.cost + 1;
        -- Only a dead letter of this group (head is NULL for another) whose message is below the log start belongs here. The others of
        -- the group are listed with their messages. It must also be in the filter's partition, if that names one.
        CONTINUE WHEN ((r_letter.head).queue_id = r_mark.queue_id
            AND r_letter.at BETWEEN 0 AND (r_letter.head).log_start - 1) IS NOT TRUE
            OR (r_letter.head).name <> r_filter.partition;
        r_expansion.cost := r_expansion.cost + 10 + coalesce(r_letter.bytes, 0) / 500;
        -- After a seek, a message can have several dead letters, but it is one job.
        CONTINUE WHEN EXISTS (
            SELECT FROM queen.log_dlq x
            WHERE x.partition_id = r_letter.partition_id AND x."offset" = r_letter.at AND x.consumer_group = r_mark.consumer_group
              AND ((x.failed_at, x.id) > (r_letter.failed_at, r_letter.id)) IS TRUE);
        -- Apply the filter, with a window of this one offset.
        IF NOT isempty((queen._window_jobs(r_filter, '{dead_letter}', r_letter.head, r_cursor => NULL,
            p_group => r_mark.consumer_group, p_low => r_letter.at, p_high => r_letter.at, p_direction => -1,
            p_late => false)).offsets[1]) THEN
            r_mark.partition_id := r_letter.partition_id;
            r_expansion.marks := r_expansion.marks
                || queen._mark(r_mark, 'job', r_letter.failed_at, r_letter.id, r_letter.at, 'dead_letter');
        END IF;
    END LOOP;
    RETURN r_expansion;
END $$;

-- Returns the dead letters of a queue from a position on, the newest first. The function is inlined.
CREATE OR REPLACE FUNCTION queen._letters_before(p_queue_id uuid, p_at timestamptz, p_id uuid, p_limit integer) RETURNS SETOF queen.log_dlq
LANGUAGE sql STABLE AS $$
    SELECT * FROM queen.log_dlq d WHERE d.queue_id >= p_queue_id AND (d.queue_id, d.failed_at, d.id) <= (p_queue_id, p_at, p_id)
    ORDER BY d.queue_id DESC, d.failed_at DESC, d.id DESC LIMIT p_limit
$$;

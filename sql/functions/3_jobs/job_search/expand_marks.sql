-- Each function here replaces a mark of newest_marks.sql by the next part of its sequence and a mark for the rest, and
-- tells what that has cost. A part has the mark's batch of rows, which grows, so a search without a match needs few steps.

CREATE OR REPLACE FUNCTION queen._expand_mark(f queen._job_filter, m queen._job_mark, r_start queen._job_mark) RETURNS queen._expansion
LANGUAGE plpgsql STABLE AS $$
BEGIN
    m.batch := least(greatest(2 * m.batch, f.max_jobs), 2000);
    RETURN CASE m.kind WHEN 'partitions' THEN queen._expand_partitions(f, m, r_start) WHEN 'messages' THEN queen._expand_messages(f, m)
        WHEN 'arrivals' THEN queen._expand_arrivals(f, m) WHEN 'timers' THEN queen._expand_timers(f, m) ELSE queen._expand_letters(f, m) END;
END $$;

CREATE OR REPLACE FUNCTION queen._expand_partitions(f queen._job_filter, m queen._job_mark, r_start queen._job_mark)
RETURNS queen._expansion
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_from queen.log_partitions := (SELECT p FROM queen.log_partitions p WHERE p.id = m.partition_id);
    v_ids uuid[] := queen._partitions_before(m.queue_id, r_from, r_start.stamp, m.batch + 1);
    r queen._expansion := CASE WHEN m.batch > 0 THEN queen._message_marks(f, m, v_ids[:m.batch], r_start) END;
BEGIN
    r.cost := 10 + coalesce(r.cost, 0);
    m.partition_id := v_ids[m.batch + 1];
    -- If last_write_at is ahead of the head, a partition that follows in the index can have any time up to it.
    r.marks := r.marks || ARRAY(
        SELECT queen._mark(m, 'partitions', greatest(p.last_stamp, p.last_write_at),
            CASE WHEN p.last_stamp > p.last_write_at THEN p.id ELSE queen._highest_id() END, p.last_offset)
        FROM queen.log_partitions p WHERE p.id = m.partition_id);
    RETURN r;
END $$;

-- Returns the settled partitions that have a message from p_until or earlier, the last written first, beginning at r_from.
CREATE OR REPLACE FUNCTION queen._partitions_before(p_queue_id uuid, r_from queen.log_partitions, p_until timestamptz, p_limit integer)
RETURNS uuid[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(
        SELECT p.id FROM queen.log_partitions p
        WHERE p.queue_id = p_queue_id
          AND (p.queue_id, p.last_write_at, p.last_stamp) <= (p_queue_id, coalesce(r_from.last_write_at, 'infinity'),
              coalesce(r_from.last_stamp, 'infinity'))
          AND ((p.last_write_at, p.last_stamp, p.id) > (r_from.last_write_at, r_from.last_stamp, r_from.id)) IS NOT TRUE
          AND (p.settled AND p.oldest_live_at <= p_until) IS TRUE -- IS TRUE rules out the other index
        ORDER BY p.last_write_at DESC, p.last_stamp DESC, p.id DESC LIMIT p_limit);
END $$;

CREATE OR REPLACE FUNCTION queen._expand_messages(f queen._job_filter, m queen._job_mark) RETURNS queen._expansion
LANGUAGE plpgsql STABLE AS $$
DECLARE
    h queen.partition_head := (SELECT x FROM queen.partition_head x WHERE x.id = m.id);
    c queen.log_consumers := (SELECT x FROM queen.log_consumers x WHERE x.partition_id = m.id AND x.consumer_group = m.consumer_group);
    v_states text[] := array_remove(f.states, 'scheduled');
    r_window record := queen._next_window(f, v_states, h, c,
        queen._possible_offsets(f, v_states, h, c) * queen._offsets(h.log_start, m.at), -1);
    r_found record;
    v_next bigint;
    r queen._expansion;
BEGIN
    r.cost := 10 + r_window.cost;
    IF r_window.low IS NULL THEN
        RETURN r;
    END IF;
    r_found := queen._window_jobs(f, v_states, h, c, m.consumer_group, r_window.low, r_window.high, -1, p_late => false);
    v_next := coalesce(r_found.next_offset, upper(r_window.rest) - 1);
    m.partition_id := h.id;
    r.marks := ARRAY(
        SELECT queen._mark(m, 'job', s.created_at, h.id, o.at, u.state)
        FROM unnest(r_found.states, r_found.offsets) u (state, offsets)
        CROSS JOIN LATERAL (SELECT * FROM queen._segments_between(h.id, lower(u.offsets), upper(u.offsets) - 1) OFFSET 0) s
        CROSS JOIN LATERAL queen._each_offset(u.offsets * queen._offsets(s.base_offset, s.end_offset)) o
        WHERE (u.state IN ('pending', 'running', 'retrying') AND s.created_at < f.from_at) IS NOT TRUE
        UNION ALL
        SELECT queen._mark(m, 'messages', s.created_at, h.id, v_next) FROM queen._segment_at(h.id, v_next) s);
    RETURN r;
END $$;

CREATE OR REPLACE FUNCTION queen._expand_timers(f queen._job_filter, m queen._job_mark) RETURNS queen._expansion
LANGUAGE plpgsql STABLE AS $$
DECLARE
    t queen.log_timers;
    r queen._expansion := ROW('{}', 0);
BEGIN
    -- A loop, because large payloads end the batch early.
    FOR t IN
        SELECT * FROM queen.log_timers x
        WHERE x.tenant_id = f.tenant_id AND x.queue = m.queue AND x.attempts >= 0
          AND (x.tenant_id, x.queue, x.updated_at, x.message_id) <= (f.tenant_id, m.queue, m.stamp, m.id) AND x.updated_at <= m.stamp
        ORDER BY x.updated_at DESC, x.message_id DESC LIMIT m.batch + 1
    LOOP
        IF r.cost >= 4 * m.batch THEN
            r.marks := r.marks || queen._mark(m, 'timers', t.updated_at, t.message_id, 0);
            EXIT;
        ELSIF queen._timer_matches(f, t) AND NOT queen._has_timer_expired(t) THEN
            m.timer_key := t.timer_key;
            r.marks := r.marks || queen._mark(m, 'job', t.updated_at, t.message_id, 0, 'scheduled');
        END IF;
        r.cost := r.cost + 4 + octet_length(t.payload) / 500;
    END LOOP;
    RETURN r;
END $$;

CREATE OR REPLACE FUNCTION queen._expand_letters(f queen._job_filter, m queen._job_mark) RETURNS queen._expansion
LANGUAGE plpgsql STABLE AS $$
DECLARE
    d record;
    r queen._expansion := ROW('{}', 0);
BEGIN
    -- A loop, because large payloads end the batch early.
    FOR d IN
        SELECT l.id, l.failed_at, l.partition_id, l."offset" AS at, octet_length(l.payload) AS bytes,
            (SELECT h FROM queen.partition_head h WHERE h.id = l.partition_id AND l.consumer_group = m.consumer_group) AS head
        FROM queen._letters_before(m.queue_id, m.stamp, m.id, m.batch + 1) l
    LOOP
        IF r.cost >= m.batch THEN
            r.marks := r.marks || queen._mark(m, 'letters', d.failed_at, d.id, d.at);
            EXIT;
        END IF;
        r.cost := r.cost + 1;
        CONTINUE WHEN ((d.head).queue_id = m.queue_id AND d.at BETWEEN 0 AND (d.head).log_start - 1) IS NOT TRUE
            OR (d.head).name <> f.partition;
        r.cost := r.cost + 10 + coalesce(d.bytes, 0) / 500;
        -- After a seek, a message can have several dead letters, but it is one job.
        CONTINUE WHEN EXISTS (
            SELECT FROM queen.log_dlq x WHERE x.partition_id = d.partition_id AND x."offset" = d.at AND x.consumer_group = m.consumer_group
              AND ((x.failed_at, x.id) > (d.failed_at, d.id)) IS TRUE);
        IF NOT isempty((queen._window_jobs(f, '{dead_letter}', d.head, c => NULL, p_group => m.consumer_group, p_low => d.at,
            p_high => d.at, p_step => -1, p_late => false)).offsets[1]) THEN
            m.partition_id := d.partition_id;
            r.marks := r.marks || queen._mark(m, 'job', d.failed_at, d.id, d.at, 'dead_letter');
        END IF;
    END LOOP;
    RETURN r;
END $$;

-- Returns the dead letters of a queue from a position on, the newest first. The function is inlined.
CREATE OR REPLACE FUNCTION queen._letters_before(p_queue_id uuid, p_at timestamptz, p_id uuid, p_limit integer) RETURNS SETOF queen.log_dlq
LANGUAGE sql STABLE AS $$
    SELECT * FROM queen.log_dlq d WHERE d.queue_id >= p_queue_id AND (d.queue_id, d.failed_at, d.id) <= (p_queue_id, p_at, p_id)
    ORDER BY d.queue_id DESC, d.failed_at DESC, d.id DESC LIMIT p_limit
$$;

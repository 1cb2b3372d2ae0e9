-- No table has a row for each job, and an index on the time of segments would slow every push down. A list by time therefore
-- merges sequences that are already in that order. A mark is either a job, or the rest of such a sequence, with a position
-- that none of its jobs exceeds. A page only reads the sequences whose marks reach the top.
--
--   Kind        Stands for                                                              Position
--   job         one job                                                                 its own
--   partitions  the settled partitions of a queue, from an entry of their index on      the head of the first
--   messages    the stored messages of a partition, from an offset downward             that of this message
--   arrivals    the arrivals of a queue, from a position downward                       before all stored jobs
--   timers      the timers of a queue                                                   that of the first
--   letters     the dead letters of a queue whose messages are deleted                  after all stored jobs
--   rest        the marks that _merge_marks has dropped; the page ends here             that of the first

-- A position is (is_stored, stamp, id, at), and the list is in descending order of it. r_start is the position at which the page
-- begins. For example, the message at offset 7 of partition P, stored at 09:00, has the position (true, 09:00, P, 7).

-- Returns the id that sorts after all others.
CREATE OR REPLACE FUNCTION queen._highest_id() RETURNS uuid
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 'ffffffff-ffff-ffff-ffff-ffffffffffff'::uuid
$$;

-- Returns a mark with another kind and position.
CREATE OR REPLACE FUNCTION queen._mark(
    r_mark queen._job_mark, p_kind text, p_stamp timestamptz, p_id uuid, p_at bigint, p_state text DEFAULT NULL
)
RETURNS queen._job_mark
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    r_mark.kind := p_kind;
    r_mark.stamp := p_stamp;
    r_mark.id := p_id;
    r_mark.at := p_at;
    r_mark.state := p_state;
    RETURN r_mark;
END $$;

-- Reports whether a mark lies beyond the position at which a page begins. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_beyond(r_mark queen._job_mark, r_start queen._job_mark) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT (r_mark.is_stored, r_mark.stamp, r_mark.id, r_mark.at) < (r_start.is_stored, r_start.stamp, r_start.id, r_start.at)
$$;

-- Returns marks in descending order, without those that a page cannot reach. The limit on their number bounds the memory of a
-- page among a million keys.
CREATE OR REPLACE FUNCTION queen._merge_marks(p_marks queen._job_mark[], r_start queen._job_mark, p_max_jobs integer) RETURNS queen._job_mark[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    c_max_marks CONSTANT integer := 5000;
BEGIN
    RETURN ARRAY(
        -- The last mark that is kept becomes the kind rest, and stands for the dropped ones too.
        SELECT CASE WHEN x.beyond = c_max_marks THEN queen._mark(x.mark, 'rest', (x.mark).stamp, (x.mark).id, (x.mark).at) ELSE x.mark END
        FROM (
            -- jobs and beyond are running counts, from the top of the list down to this mark.
            SELECT u AS mark, count(*) FILTER (WHERE u.kind = 'job') OVER w AS jobs,
                count(*) FILTER (WHERE queen._is_beyond(u, r_start)) OVER w AS beyond
            FROM unnest(p_marks) u WHERE u.kind <> 'job' OR u <= r_start -- a job above r_start was on an earlier page
            -- The first columns repeat the order of u, and are far faster to compare.
            WINDOW w AS (ORDER BY u.is_stored DESC, u.stamp DESC, u.id DESC, u DESC ROWS UNBOUNDED PRECEDING)) x
        WHERE x.jobs <= p_max_jobs AND x.beyond <= c_max_marks);
END $$;

/*
 * Returns, in descending order, marks that stand for all jobs of a filter from a position on.
 *
 * Bounds:    a few lookups for each queue and group, and for each unsettled partition; as _likely_partitions.
 */
CREATE OR REPLACE FUNCTION queen._first_marks(r_filter queen._job_filter, r_start queen._job_mark) RETURNS queen._job_mark[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    -- The unsettled partitions of each queue, whose time in the index is outdated. They have been written within the last
    -- seconds, so they are few.
    v_unsettled jsonb := (
        SELECT jsonb_object_agg(u.queue_id, u.ids::text)
        FROM (SELECT p.queue_id, array_agg(p.id) AS ids FROM (
            SELECT * FROM queen.log_partitions x WHERE NOT x.settled OFFSET 0) p GROUP BY 1) u);
    v_marks queen._job_mark[] := CASE WHEN r_start.is_stored AND 'scheduled' = ANY (r_filter.states)
        THEN queen._first_timer_marks(r_filter, r_start) END;
    v_ids uuid[];
    v_group text;
    r_queue queen.queues;
    r_mark queen._job_mark;
BEGIN
    FOR r_queue IN
        SELECT * FROM queen.queues x
        WHERE x.tenant_id = r_filter.tenant_id AND x.deleted_at IS NULL AND x.name >= coalesce(r_filter.queue, '')
          AND r_filter.states <> '{scheduled}' ORDER BY x.name -- timers alone need no queue
    LOOP
        EXIT WHEN r_queue.name <> r_filter.queue; -- never if the filter names no queue
        FOREACH v_group IN ARRAY queen._job_groups(r_filter, r_queue) LOOP
            r_mark.queue := r_queue.name;
            r_mark.queue_id := r_queue.id;
            r_mark.consumer_group := v_group;
            r_mark.is_stored := false;
            r_mark.batch := 0; -- so the expansions below only find where each sequence begins
            -- The dead letters whose messages are deleted. They come last, so they all remain while the page begins at a stored job.
            IF 'dead_letter' = ANY (r_filter.states) THEN
                v_marks := v_marks || (queen._expand_letters(r_filter,
                    queen._mark(r_mark, 'letters', CASE WHEN r_start.is_stored THEN 'infinity' ELSE r_start.stamp END,
                        r_start.id, 0))).marks;
            END IF;
            CONTINUE WHEN NOT r_start.is_stored; -- earlier pages have had all stored jobs
            r_mark.is_stored := true;
            -- The arrivals have the time and id at which the first page begins, so they remain only while r_start has those.
            IF (r_start.stamp, r_start.id) = (coalesce(r_filter.to_at, 'infinity'), queen._highest_id())
                AND r_filter.states && '{pending,canceled}' THEN
                v_marks := v_marks || (queen._expand_arrivals(r_filter,
                    queen._mark(r_mark, 'arrivals', r_start.stamp, r_start.id, r_start.at))).marks;
            END IF;
            -- The stored messages.
            v_ids := queen._likely_partitions(r_filter, r_queue.id, v_group);
            IF v_ids IS NULL THEN -- any partition can match, so one mark stands for all settled ones
                v_ids := (v_unsettled ->> r_queue.id::text)::uuid[];
                v_marks := v_marks || (queen._expand_partitions(r_filter, r_mark, r_start)).marks;
            END IF;
            v_marks := v_marks || (queen._message_marks(r_filter, r_mark, v_ids, r_start)).marks;
        END LOOP;
    END LOOP;
    RETURN ARRAY(SELECT u FROM unnest(v_marks) u ORDER BY u DESC);
END $$;

-- The part of _first_marks for timers, whose queues need not exist yet.
CREATE OR REPLACE FUNCTION queen._first_timer_marks(r_filter queen._job_filter, r_start queen._job_mark) RETURNS queen._job_mark[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_marks queen._job_mark[];
    r_mark queen._job_mark := r_start;
BEGIN
    r_mark.consumer_group := NULL;
    r_mark.batch := 0;
    r_mark.queue := coalesce(r_filter.queue, '');
    WHILE r_mark.queue IS NOT NULL LOOP
        IF queen._includes_timers(r_filter, r_mark.queue) THEN
            v_marks := v_marks || (queen._expand_timers(r_filter, r_mark)).marks;
        END IF;
        -- Go on to the next queue that has timers, unless the filter names one.
        r_mark.queue := (
            SELECT t.queue FROM queen.log_timers t
            WHERE r_filter.queue IS NULL AND t.tenant_id = r_filter.tenant_id AND t.queue > r_mark.queue ORDER BY t.queue LIMIT 1);
    END LOOP;
    RETURN v_marks;
END $$;

/*
 * Returns the only partitions of a queue that can have a match, or NULL if they are many or unknown. It finds a few failed or
 * unfinished jobs among a million finished keys.
 *
 * Bounds:    1,000 dead letters, or the cursors or partitions in _scanned_ranges until it has 1,000.
 */
CREATE OR REPLACE FUNCTION queen._likely_partitions(r_filter queen._job_filter, p_queue_id uuid, p_group text) RETURNS uuid[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    c_many CONSTANT integer := 1000;
    v_ids uuid[];
BEGIN
    IF r_filter.partition IS NOT NULL THEN
        RETURN ARRAY(SELECT p.id FROM queen._named_partition(p_queue_id, r_filter.partition) p);
    ELSIF r_filter.states && '{completed,canceled}' OR NOT queen._has_ranges(p_queue_id) THEN
        RETURN NULL; -- any partition can have such jobs, or the queue is too small to have ranges
    ELSIF r_filter.states = '{dead_letter}' THEN
        v_ids := ARRAY(SELECT d.partition_id FROM queen._letters_before(p_queue_id, 'infinity', queen._highest_id(), c_many) d);
    ELSIF 'dead_letter' = ANY (r_filter.states) OR (queen._stored_subscription(p_queue_id, p_group)).id IS NULL
        OR EXISTS (SELECT FROM queen._too_large_to_scan(p_queue_id)) THEN
        RETURN NULL; -- the searches below find only the unfinished jobs of a subscribed group, in ranges that can be scanned
    ELSIF r_filter.states = '{running}' THEN
        v_ids := ARRAY(SELECT c.id FROM queen._running_partitions(p_queue_id, p_group, r_filter.as_of) c LIMIT c_many);
    ELSE
        v_ids := ARRAY(
            SELECT p.id FROM queen._scanned_ranges(p_queue_id, p_group) r CROSS JOIN LATERAL (
                -- The partitions that may have a running or retrying job.
                SELECT c.partition_id FROM queen.log_consumers c
                WHERE c.partition_id >= r.first_id AND c.partition_id < r.next_id AND c.consumer_group = p_group AND queen._has_tried(c)
                UNION ALL
                -- Those that have a message above the cursor.
                SELECT h.id FROM queen._range_partitions(p_queue_id, r.first_id, r.next_id) h
                WHERE 'pending' = ANY (r_filter.states) AND h.head_offset >= greatest(h.log_start, (
                    SELECT c.committed + 1 FROM queen.log_consumers c WHERE c.partition_id = h.id AND c.consumer_group = p_group))
                OFFSET 0) p (id)
            UNION ALL
            -- Those with a canceling job, which is listed as running.
            SELECT x.partition_id FROM queen.log_cancellations x
            WHERE 'running' = ANY (r_filter.states) AND x.queue_id = p_queue_id AND x.mode = 'deferred'
            LIMIT c_many);
    END IF;
    RETURN CASE WHEN cardinality(v_ids) < c_many THEN ARRAY(SELECT DISTINCT unnest(v_ids)) END;
END $$;

-- Returns a mark for the messages of each partition, at the last one from r_start on that may match, if there is one.
-- by_time, by_state and candidate each lower that offset further.
CREATE OR REPLACE FUNCTION queen._message_marks(
    r_filter queen._job_filter, r_mark queen._job_mark, p_ids uuid[], r_start queen._job_mark
)
RETURNS queen._expansion
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_may_defer boolean := queen._may_find_deferred(r_filter.states, r_mark.queue_id);
    r_expansion queen._expansion;
BEGIN
    SELECT array_agg(queen._mark(r_mark, 'messages',
            CASE WHEN candidate.at = head.head_offset AND head.head_stamp < r_start.stamp THEN head.head_stamp
                ELSE (SELECT s.created_at FROM queen._segment_at(head.id, candidate.at) s) END,
            head.id, candidate.at)) FILTER (WHERE candidate.at >= head.log_start) AS marks,
        3 * count(*) + coalesce(sum(candidate.cost), 0) AS cost
    INTO r_expansion
    FROM unnest(p_ids) given (id)
    CROSS JOIN LATERAL (SELECT * FROM queen.partition_head x WHERE x.id = given.id OFFSET 0) head
    LEFT JOIN LATERAL (
        SELECT x FROM queen.log_consumers x
        WHERE x.partition_id = head.id AND x.consumer_group = r_mark.consumer_group OFFSET 0) reader (cursor) ON true
    LEFT JOIN LATERAL (
        -- The last offset that is not above r_start. At exactly the time of r_start, that depends on the partition's id, and the added
        -- microsecond includes that time. NULL if the partition cannot have a wanted state.
        SELECT least(CASE WHEN head.id = r_start.id THEN r_start.at END, t.at)
        FROM queen._last_stored_before(head, r_start.stamp + (head.id <= r_start.id)::integer * interval '1 microsecond') t
        WHERE head.queue_id = r_mark.queue_id AND (queen._may_have_state(r_filter.states, head, reader.cursor)
            OR (v_may_defer AND (SELECT true FROM queen._deferred_messages(head) LIMIT 1))) OFFSET 0) by_time (at) ON true
    LEFT JOIN LATERAL (
        -- Keep that offset if its usual state, on its side of the cursor, is wanted. Otherwise search downward (-1).
        SELECT CASE WHEN CASE WHEN by_time.at <= (reader.cursor).committed THEN 'completed' ELSE 'pending' END = ANY (r_filter.states)
            THEN by_time.at
            ELSE (queen._first_candidate(array_remove(r_filter.states, 'scheduled'), head, reader.cursor,
                head.log_start, by_time.at, -1, r_filter.as_of)).at END
        WHERE by_time.at >= head.log_start OFFSET 0) by_state (at) ON true
    CROSS JOIN LATERAL (
        SELECT * FROM queen._last_candidate(r_filter, head, reader.cursor, r_mark.consumer_group, by_state.at) OFFSET 0) candidate;
    RETURN r_expansion;
END $$;

-- Returns one row with the last offset that a partition stored before a time, or one below its log start. In a small partition,
-- reading the segments is faster than a binary search. The function is inlined.
CREATE OR REPLACE FUNCTION queen._last_stored_before(r_head queen.partition_head, p_at timestamptz) RETURNS TABLE (at bigint)
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_at > r_head.head_stamp THEN r_head.head_offset
        WHEN r_head.head_offset - r_head.log_start < 64 THEN coalesce((
            SELECT s.end_offset FROM queen.log_segments s
            WHERE s.partition_id = r_head.id AND s.base_offset >= r_head.log_start AND s.created_at < p_at
            ORDER BY s.base_offset DESC LIMIT 1), -1) -- -1 is below any log start
        ELSE queen._offset_at_time(r_head.id, r_head.log_start, r_head.head_offset,
            r_head.oldest_live_at, r_head.head_stamp, p_at) - 1 END
$$;

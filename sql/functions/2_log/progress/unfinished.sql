-- What a cursor or an open row says about a message that is neither finished nor canceled. All functions but the last are
-- inlined.

-- Defines the state for both kinds of queue. p_until is the end of the lease if p_leased, and otherwise that of the back-off.
CREATE OR REPLACE FUNCTION queen._delivery_state(
    p_leased boolean,
    p_until timestamptz,
    p_attempts integer,
    p_has_error boolean,
    p_now timestamptz
) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_until > p_now THEN CASE WHEN p_leased THEN 'running' ELSE 'retrying' END
        WHEN p_attempts > 0 OR p_has_error THEN 'retrying' ELSE 'pending' END
$$;

-- Returns the state of an open message.
CREATE OR REPLACE FUNCTION queen._open_state(r_message queen.log_open_messages, p_now timestamptz) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT queen._delivery_state(r_message.lease_id IS NOT NULL, r_message.due_at, r_message.attempts,
        r_message.last_error IS NOT NULL, p_now)
$$;

-- Returns the last error of an open message. An expired lease counts even before a pop has recorded it.
CREATE OR REPLACE FUNCTION queen._open_error(r_message queen.log_open_messages, p_now timestamptz) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN r_message.attempts > 0 AND r_message.lease_id IS NOT NULL AND r_message.due_at <= p_now
        THEN 'the lease expired' ELSE r_message.last_error END
$$;

-- Returns the last offset that shares the attempts of a cursor's next message. A conflated delivery covers several, and
-- last_error_offset has the last of them after a failure or a postponement.
CREATE OR REPLACE FUNCTION queen._last_tried(r_cursor queen.log_consumers, p_next bigint) RETURNS bigint
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN r_cursor.lease_conflated
        THEN greatest(p_next, r_cursor.attempt_end,
            CASE WHEN r_cursor.last_error IS NOT NULL OR r_cursor.retry_at IS NOT NULL THEN r_cursor.last_error_offset END)
        ELSE p_next END
$$;

-- Returns the state of a cursor's next message, and of those up to _last_tried.
CREATE OR REPLACE FUNCTION queen._next_state(r_cursor queen.log_consumers, p_next bigint, p_now timestamptz) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT queen._delivery_state(r_cursor.lease_expires_at IS NOT NULL, coalesce(r_cursor.lease_expires_at, r_cursor.retry_at),
        queen._deliveries(r_cursor, p_next),
        r_cursor.last_error IS NOT NULL AND r_cursor.last_error_offset BETWEEN p_next AND queen._last_tried(r_cursor, p_next), p_now)
$$;

-- Returns the last error of a message above a cursor.
CREATE OR REPLACE FUNCTION queen._cursor_error(r_cursor queen.log_consumers, p_offset bigint, p_state text, p_now timestamptz) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_state = 'retrying' AND r_cursor.lease_expires_at <= p_now THEN 'the lease expired'
        WHEN p_offset = r_cursor.last_error_offset OR (r_cursor.lease_conflated AND p_state <> 'pending') THEN r_cursor.last_error END
$$;

-- Applies these rules to a range. Returns the offsets that a cursor has open, that have a live lease of their own, and
-- that are running or retrying unless they are canceled.
CREATE OR REPLACE FUNCTION queen._delivered_offsets(
    r_cursor queen.log_consumers,
    p_log_start bigint,
    p_from bigint,
    p_to bigint,
    p_now timestamptz,
    OUT open int8multirange,
    OUT leased int8multirange,
    OUT running int8multirange,
    OUT retrying int8multirange
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_next bigint;
    v_state text;
    v_tried int8multirange; -- the next message, or those that a conflated delivery has covered
BEGIN
    open := '{}';
    leased := '{}';
    retrying := '{}';
    -- First the open messages, which lie at or below the cursor.
    IF r_cursor.next_due IS NOT NULL AND p_from <= r_cursor.committed THEN
        SELECT coalesce(range_agg(m.at), '{}'), coalesce(range_agg(m.at) FILTER (WHERE m.state = 'running'), '{}'),
            coalesce(range_agg(m.at) FILTER (WHERE m.state = 'retrying'), '{}')
        INTO open, leased, retrying
        FROM (
            SELECT queen._just(x."offset") AS at, queen._open_state(x, p_now) AS state
            FROM queen.log_open_messages x
            WHERE x.partition_id = r_cursor.partition_id AND x.consumer_group = r_cursor.consumer_group
              AND x."offset" BETWEEN p_from AND p_to
            OFFSET 0 -- computes each state once
        ) m;
    END IF;
    running := leased;
    -- Then the messages above the cursor, unless it has no attempt, back-off or error.
    IF p_to <= r_cursor.committed OR num_nonnulls(r_cursor.attempt_offset, r_cursor.retry_at, r_cursor.last_error) = 0 THEN
        RETURN;
    END IF;
    v_next := (
        SELECT m.at
        FROM queen._message_offsets(r_cursor.partition_id, r_cursor.consumer_group, greatest(r_cursor.committed + 1, p_log_start), 1) m);
    v_tried := queen._offsets(v_next, queen._last_tried(r_cursor, v_next));
    v_state := queen._next_state(r_cursor, v_next, p_now);
    IF v_state = 'running' THEN
        leased := leased
            + queen._offsets(CASE WHEN r_cursor.lease_conflated THEN r_cursor.batch_end ELSE r_cursor.committed + 1 END, r_cursor.batch_end);
        running := running + v_tried * queen._offsets(r_cursor.committed + 1, r_cursor.batch_end);
    ELSIF v_state = 'retrying' THEN
        retrying := retrying + v_tried;
    END IF;
END $$;

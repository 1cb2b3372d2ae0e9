-- What a cursor or an open row says about a message that is neither finished nor canceled. All functions but the last are
-- inlined.

-- Defines the state for both kinds of queue. p_until is the end of the lease if p_leased, and otherwise that of the back-off.
CREATE OR REPLACE FUNCTION queen._delivery_state(p_leased boolean, p_until timestamptz, p_attempts integer, p_has_error boolean, p_now timestamptz)
RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_until > p_now THEN CASE WHEN p_leased THEN 'running' ELSE 'retrying' END
        WHEN p_attempts > 0 OR p_has_error THEN 'retrying' ELSE 'pending' END
$$;

CREATE OR REPLACE FUNCTION queen._open_state(m queen.log_open_messages, p_now timestamptz) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT queen._delivery_state(m.lease_id IS NOT NULL, m.due_at, m.attempts, m.last_error IS NOT NULL, p_now)
$$;

CREATE OR REPLACE FUNCTION queen._open_error(m queen.log_open_messages, p_now timestamptz) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN m.attempts > 0 AND m.lease_id IS NOT NULL AND m.due_at <= p_now THEN 'the lease expired' ELSE m.last_error END
$$;

-- Returns the last offset that shares the attempts of a cursor's next message. A conflated delivery covers several, and
-- last_error_offset has the last of them after a failure or a postponement.
CREATE OR REPLACE FUNCTION queen._last_tried(c queen.log_consumers, p_next bigint) RETURNS bigint
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN c.lease_conflated
        THEN greatest(p_next, c.attempt_end, CASE WHEN c.last_error IS NOT NULL OR c.retry_at IS NOT NULL THEN c.last_error_offset END)
        ELSE p_next END
$$;

-- Returns the state of a cursor's next message, and of those up to _last_tried.
CREATE OR REPLACE FUNCTION queen._next_state(c queen.log_consumers, p_next bigint, p_now timestamptz) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT queen._delivery_state(c.lease_expires_at IS NOT NULL, coalesce(c.lease_expires_at, c.retry_at), queen._deliveries(c, p_next),
        c.last_error IS NOT NULL AND c.last_error_offset BETWEEN p_next AND queen._last_tried(c, p_next), p_now)
$$;

-- Returns the last error of a message above a cursor.
CREATE OR REPLACE FUNCTION queen._cursor_error(c queen.log_consumers, p_offset bigint, p_state text, p_now timestamptz) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_state = 'retrying' AND c.lease_expires_at <= p_now THEN 'the lease expired'
        WHEN p_offset = c.last_error_offset OR c.lease_conflated AND p_state <> 'pending' THEN c.last_error END
$$;

-- Applies these rules to a range. Returns the offsets that a cursor has open, that have a live lease of their own, and
-- that are running or retrying unless they are canceled.
CREATE OR REPLACE FUNCTION queen._delivered_offsets(
    c queen.log_consumers,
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
    IF c.next_due IS NOT NULL AND p_from <= c.committed THEN
        SELECT coalesce(range_agg(m.at), '{}'), coalesce(range_agg(m.at) FILTER (WHERE m.state = 'running'), '{}'),
            coalesce(range_agg(m.at) FILTER (WHERE m.state = 'retrying'), '{}')
        INTO open, leased, retrying
        FROM (
            SELECT queen._just(x."offset") AS at, queen._open_state(x, p_now) AS state
            FROM queen.log_open_messages x
            WHERE x.partition_id = c.partition_id AND x.consumer_group = c.consumer_group AND x."offset" BETWEEN p_from AND p_to
            OFFSET 0 -- computes each state once
        ) m;
    END IF;
    running := leased;
    IF p_to <= c.committed OR num_nonnulls(c.attempt_offset, c.retry_at, c.last_error) = 0 THEN
        RETURN;
    END IF;
    v_next := (SELECT m.at FROM queen._message_offsets(c.partition_id, c.consumer_group, greatest(c.committed + 1, p_log_start), 1) m);
    v_tried := queen._offsets(v_next, queen._last_tried(c, v_next));
    v_state := queen._next_state(c, v_next, p_now);
    IF v_state = 'running' THEN
        leased := leased + queen._offsets(CASE WHEN c.lease_conflated THEN c.batch_end ELSE c.committed + 1 END, c.batch_end);
        running := running + v_tried * queen._offsets(c.committed + 1, c.batch_end);
    ELSIF v_state = 'retrying' THEN
        retrying := retrying + v_tried;
    END IF;
END $$;

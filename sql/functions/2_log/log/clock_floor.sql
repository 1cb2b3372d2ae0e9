-- Timestamps of messages must not decrease when the clock steps back. Two records of earlier readings prevent that. A *clock mark* is
-- a row of clock_marks, which maintenance inserts every few seconds. The *floor* is the newest reading, in microseconds since 1970.
-- It is kept in a sequence, because every snapshot sees the current value of one.

-- Returns the time below which no new message is stamped, or NULL. The function is inlined.
CREATE OR REPLACE FUNCTION queen._clock_floor() RETURNS timestamptz
LANGUAGE sql VOLATILE AS $$
    SELECT 'epoch'::timestamptz + pg_sequence_last_value('queen.clock_floor')::float8 * interval '1 microsecond'
$$;

/*
 * Raises _clock_floor to a reading of the clock. Call it before anything relies on having seen all messages up to that
 * time. The floor takes effect at once, in every snapshot, even if this transaction rolls back.
 *
 * Reading and setting the sequence is not atomic, so concurrent calls can leave it at the earlier of their readings.
 * Pushes therefore also honor the clock marks, which are exact at READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._raise_clock_floor(p_at timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_microseconds bigint := extract(epoch FROM p_at) * 1000000;
BEGIN
    IF (queen._clock_floor() >= p_at) IS NOT TRUE THEN
        PERFORM setval('queen.clock_floor', v_microseconds);
    END IF;
END $$;

-- Returns the newest recorded reading of the clock, or NULL. If that is in the future, new messages are stamped with it.
CREATE OR REPLACE FUNCTION queen._latest_clock() RETURNS timestamptz
LANGUAGE sql VOLATILE AS $$
    SELECT greatest(queen._clock_floor(), (SELECT max(m.marked_at) FROM queen.clock_marks m))
$$;

-- Returns when the clock was first marked after its newest reading, that is, when it stepped back. Returns NULL if it
-- has not. Reads all marks.
CREATE OR REPLACE FUNCTION queen._clock_stepped_back_at() RETURNS timestamptz
LANGUAGE sql VOLATILE AS $$
    SELECT min(m.marked_at)
    FROM queen.clock_marks m, (SELECT * FROM queen.clock_marks x ORDER BY x.marked_at DESC LIMIT 1) newest
    WHERE m.marked_at < newest.marked_at AND m.xid >= newest.xid
$$;

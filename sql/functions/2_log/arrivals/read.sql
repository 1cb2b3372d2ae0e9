-- These functions read arrivals without locking them. All but the last are inlined.
--
-- An arrival's position is 65,536 times the id of its transaction, plus the number of that transaction's earlier arrivals, so a range
-- of positions is also a range of transactions. _possible_positions returns the ranges in which arrivals can still exist. Scanning only
-- those avoids the index entries of the deleted rows; see bounds.sql.

-- Returns the arrivals of a queue from a position on, in order.
CREATE OR REPLACE FUNCTION queen._arrivals(p_queue_id uuid, p_from bigint DEFAULT 0) RETURNS SETOF queen.arrivals
LANGUAGE sql STABLE AS $$
    SELECT a.* FROM unnest(queen._possible_positions()) r (positions)
    CROSS JOIN LATERAL (
        SELECT * FROM queen.arrivals x
        WHERE x.queue_id = p_queue_id AND x.position >= greatest(lower(r.positions), p_from) AND x.position < upper(r.positions)
        ORDER BY x.position OFFSET 0) a
$$;

-- Returns the arrivals of a queue from a position downward.
CREATE OR REPLACE FUNCTION queen._arrivals_backward(p_queue_id uuid, p_from bigint) RETURNS SETOF queen.arrivals
LANGUAGE sql STABLE AS $$
    SELECT a.* FROM (SELECT * FROM unnest(queen._possible_positions()) u (positions) ORDER BY 1 DESC OFFSET 0) r
    CROSS JOIN LATERAL (
        SELECT * FROM queen.arrivals x
        WHERE x.queue_id = p_queue_id AND x.position >= lower(r.positions) AND x.position <= least(upper(r.positions) - 1, p_from)
        ORDER BY x.position DESC OFFSET 0) a
$$;

-- Returns the arrivals of a queue at the given positions.
CREATE OR REPLACE FUNCTION queen._arrivals_at(p_queue_id uuid, p_positions int8multirange) RETURNS SETOF queen.arrivals
LANGUAGE sql STABLE AS $$
    SELECT a.* FROM unnest(p_positions) r (positions)
    CROSS JOIN LATERAL (
        SELECT * FROM queen.arrivals x WHERE x.queue_id = p_queue_id AND x.position >= lower(r.positions) AND x.position < upper(r.positions)
        ORDER BY x.position OFFSET 0) a
$$;

-- Returns the arrivals of all queues in the order of their transactions, beginning with p_from.
CREATE OR REPLACE FUNCTION queen._all_arrivals(p_from xid8 DEFAULT '0') RETURNS SETOF queen.arrivals
LANGUAGE sql STABLE AS $$
    SELECT a.* FROM unnest(queen._possible_positions()) r (positions)
    CROSS JOIN LATERAL (
        SELECT * FROM queen.arrivals x
        WHERE x.xid >= greatest(queen._position_xid(lower(r.positions)), p_from) AND x.xid < queen._position_xid(upper(r.positions))
        ORDER BY x.xid OFFSET 0) a
$$;

-- Returns the last position of each queue among the arrivals of the given transactions and of those in a range.
CREATE OR REPLACE FUNCTION queen._new_arrivals(p_xids xid8[], p_from xid8, p_below xid8) RETURNS TABLE (queue_id uuid, last_position bigint)
LANGUAGE sql STABLE AS $$
    SELECT a.queue_id, max(a.position)
    FROM (
        SELECT x.queue_id, x.position FROM queen.arrivals x WHERE x.xid = ANY (p_xids)
        UNION ALL
        SELECT x.queue_id, x.position FROM queen.arrivals x WHERE x.xid >= p_from AND x.xid < p_below
    ) a
    GROUP BY a.queue_id
$$;

-- Returns the arrival of a queue that has an id.
CREATE OR REPLACE FUNCTION queen._arrival_with_id(p_queue_id uuid, p_id text) RETURNS SETOF queen.arrivals
LANGUAGE sql STABLE AS $$
    SELECT * FROM queen.arrivals a WHERE a.queue_id = p_queue_id AND a.position = queen._id_position(p_id) AND a.id::text = p_id COLLATE "C"
    OFFSET 0
$$;

-- Returns pending or canceled. canceled_for lists the groups for which the job is canceled, and '' there stands for all groups.
-- A NULL p_group stands for the future readers of the queue, which only '' concerns.
CREATE OR REPLACE FUNCTION queen._arrival_state(r_arrival queen.arrivals, p_group text) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN r_arrival.canceled_for && array_remove(ARRAY['', p_group COLLATE "C"], NULL) THEN 'canceled' ELSE 'pending' END
$$;

-- Returns one row with what the arrivals of a queue add to its counts of messages.
CREATE OR REPLACE FUNCTION queen._count_arrivals(p_queue_id uuid)
RETURNS TABLE (messages bigint, bytes bigint, oldest timestamptz, newest timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT count(*), coalesce(sum(octet_length(concat(a.id, a.headers, a.payload))), 0), min(a.enqueued_at), max(a.enqueued_at)
    FROM queen._arrivals(p_queue_id) a
$$;

/*
 * Returns a time before which no arrival of a queue, or of any if p_queue_id is NULL, was enqueued, or NULL if there is none. A move
 * stores a job with the time of its enqueue, so whatever waits for the messages of open transactions must wait for this time too.
 */
CREATE OR REPLACE FUNCTION queen._arrivals_since(p_queue_id uuid) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- The first arrival is that of the lowest transaction id. No arrival with that id or a later one has a time before its began_at.
    IF p_queue_id IS NULL THEN
        RETURN (SELECT a.began_at FROM queen._all_arrivals() a LIMIT 1);
    END IF;
    RETURN (SELECT a.began_at FROM queen._arrivals(p_queue_id) a LIMIT 1);
END $$;

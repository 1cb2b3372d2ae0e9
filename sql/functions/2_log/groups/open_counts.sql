-- The functions in this file tell the counts about a cursor's open messages. Most take the cursor's next_due and are
-- STRICT, so that they are not even called for the cursors of an ordered queue. They read by an index whatever the
-- statistics say, because the table can grow from nothing to millions of rows between two analyses. A cursor keeps
-- its next_due when its last open message is finished, so with a partition for each key most calls find nothing, and the
-- counts check for that first.

/*
 * Counts a cursor's open messages at time p_at. A caller that needs several fields must keep the call from being
 * repeated for each, for example with OFFSET 0.
 *
 * Bounds:    one pass over the cursor's open messages.
 */
CREATE OR REPLACE FUNCTION queen._count_open(p_partition_id uuid, p_group text, p_next_due timestamptz, p_at timestamptz)
RETURNS queen._open_counts
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
    r_counts queen._open_counts;
    v_log_start bigint;
BEGIN
    PERFORM FROM queen.log_open_messages x WHERE x.partition_id = p_partition_id AND x.consumer_group = p_group
    ORDER BY x."offset" LIMIT 1;
    IF NOT FOUND THEN
        RETURN ROW(0, 0, 0, 0, NULL, NULL, NULL, NULL)::queen._open_counts; -- four counts and four offsets, as below
    END IF;
    v_log_start := (SELECT p.log_start FROM queen.log_partitions p WHERE p.id = p_partition_id);
    SELECT count(*), -- unfinished
        count(*) FILTER (WHERE m.stored), -- pending: retention has not deleted the message
        count(*) FILTER (WHERE m.leased AND m.stored), -- processing
        count(DISTINCT m.lease_id) FILTER (WHERE m.leased), -- leases
        min(m.at) FILTER (WHERE m.stored), -- first_offset
        -- lease_offset: arrays compare by their first elements, so this is an offset of the oldest lease.
        (min(ARRAY[queen._time_rank(m.leased_at), m.at]) FILTER (WHERE m.leased))[2],
        -- stuck_offset: the first message whose handler is stuck, or else the first that keeps failing.
        coalesce(min(m.at) FILTER (WHERE m.leased AND m.stuck_reason <> 'deliveries'),
            min(m.at) FILTER (WHERE m.stored AND m.stuck_reason = 'deliveries')),
        min(m.at) FILTER (WHERE m.last_error IS NOT NULL AND m.stored) -- error_offset
    INTO r_counts
    FROM (
        SELECT x."offset" AS at, x.lease_id, x.leased_at, x.last_error, x."offset" >= v_log_start AS stored,
            x.lease_id IS NOT NULL AND x.due_at > p_at AS leased,
            queen._open_stuck_reason(x, p_at) AS stuck_reason
        FROM queen.log_open_messages x
        WHERE x.partition_id = p_partition_id AND x.consumer_group = p_group
    ) m;
    RETURN r_counts;
END $$;

/*
 * Counts the open messages of a partition as far as they add to the backlog of _counted_positions. A message is pending
 * once, however many groups have it open, and not at all if it lies above the lowest cursor, which already counts it.
 * Only pending, processing and first_offset are set.
 *
 * Bounds:    one pass over the open messages of the partition, or of p_group in it.
 */
CREATE OR REPLACE FUNCTION queen._count_open_backlog(p_partition_id uuid, p_group text, p_at timestamptz)
RETURNS queen._open_counts
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_counts queen._open_counts;
    r_counted record; -- the groups that count, and the lowest of their cursors
BEGIN
    PERFORM FROM queen.log_open_messages x WHERE x.partition_id = p_partition_id ORDER BY x.consumer_group, x."offset" LIMIT 1;
    IF NOT FOUND THEN
        r_counts.pending := 0;
        r_counts.processing := 0;
        RETURN r_counts;
    END IF;
    SELECT min(p.log_start) AS log_start, min(g.committed) AS committed, array_agg(g.consumer_group) AS groups
    INTO r_counted
    FROM queen.log_partitions p
    CROSS JOIN LATERAL queen._counted_positions(p.id, p.queue_id, p_group) g
    WHERE p.id = p_partition_id;
    SELECT count(DISTINCT m."offset") FILTER (WHERE c.counted AND m."offset" <= r_counted.committed),
        count(*) FILTER (WHERE m.lease_id IS NOT NULL AND m.due_at > p_at),
        min(m."offset") FILTER (WHERE c.counted)
    INTO r_counts.pending, r_counts.processing, r_counts.first_offset
    FROM (
        SELECT k.consumer_group, k.consumer_group = ANY (r_counted.groups) AS counted FROM queen.log_consumers k
        WHERE k.partition_id = p_partition_id AND k.consumer_group = coalesce(p_group, k.consumer_group)
        OFFSET 0
    ) c
    CROSS JOIN LATERAL (
        SELECT x."offset", x.lease_id, x.due_at FROM queen.log_open_messages x
        WHERE x.partition_id = p_partition_id AND x.consumer_group = c.consumer_group
          AND x."offset" >= r_counted.log_start
        OFFSET 0
    ) m;
    RETURN r_counts;
END $$;

-- Returns the lowest offset that a cursor has open and that is still stored, or NULL. This takes one index lookup.
CREATE OR REPLACE FUNCTION queen._first_open(p_partition_id uuid, p_group text, p_next_due timestamptz) RETURNS bigint
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN (
        SELECT m."offset" FROM queen.log_open_messages m
        WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group
          AND m."offset" >= (SELECT p.log_start FROM queen.log_partitions p WHERE p.id = p_partition_id)
        ORDER BY m."offset" LIMIT 1);
END $$;

-- Reports whether one of a cursor's open messages has a lease that ends after p_at.
CREATE OR REPLACE FUNCTION queen._has_open_lease(
    p_partition_id uuid,
    p_group text,
    p_next_due timestamptz,
    p_at timestamptz
) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM queen.log_open_messages m
        WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m.attempts >= 0 AND m.due_at > p_at
          AND m.lease_id IS NOT NULL); -- attempts >= 0 is the predicate of the partial index on due_at
END $$;

-- Returns an open message in the form of a cursor with a batch of one, or NULL if the cursor does not have it open.
CREATE OR REPLACE FUNCTION queen._open_cursor(p_partition_id uuid, p_group text, p_next_due timestamptz, p_offset bigint)
RETURNS queen.log_consumers
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN (
        SELECT queen._as_cursor(m) FROM queen.log_open_messages m
        WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" = p_offset);
END $$;

/*
 * Returns one cursor that stands for all open messages, for the reports that have one row per partition. It is the
 * stuck message, or else the oldest. If that has no active lease or no error, it gets the oldest of the others.
 */
CREATE OR REPLACE FUNCTION queen._reported_cursor(r_cursor queen.log_consumers, r_open queen._open_counts, p_at timestamptz)
RETURNS queen.log_consumers
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
    v_offset bigint := coalesce(r_open.stuck_offset, r_open.first_offset, r_open.lease_offset);
    r_reported queen.log_consumers;
    r_other queen.log_consumers;
BEGIN
    IF v_offset IS NULL OR r_cursor.lease_expires_at > p_at THEN -- nothing is open, or the cursor has a lease of its own
        RETURN r_cursor;
    END IF;
    r_reported := queen._open_cursor(r_cursor.partition_id, r_cursor.consumer_group, r_cursor.next_due, v_offset);
    -- Show the oldest lease, unless the stuck message has an active one. worker_id is the id of a lease.
    IF r_open.stuck_offset IS NULL OR (r_reported.lease_expires_at > p_at) IS NOT TRUE THEN
        r_other := queen._open_cursor(r_reported.partition_id, r_reported.consumer_group, r_cursor.next_due, r_open.lease_offset);
        r_reported.worker_id := r_other.worker_id;
        r_reported.worker_name := r_other.worker_name;
        r_reported.lease_acquired_at := r_other.lease_acquired_at;
        r_reported.lease_expires_at := r_other.lease_expires_at;
        r_reported.lease_timed_out := NULL;
        r_reported.stalled_since := NULL;
    END IF;
    IF r_reported.last_error IS NULL THEN
        r_other := queen._open_cursor(r_reported.partition_id, r_reported.consumer_group, r_cursor.next_due, r_open.error_offset);
        r_reported.last_error := r_other.last_error;
        r_reported.last_error_offset := r_other.last_error_offset;
        r_reported.last_error_at := r_other.last_error_at;
    END IF;
    RETURN r_reported;
END $$;

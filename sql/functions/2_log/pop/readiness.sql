-- Reports whether a cursor has neither an active lease nor a retry back-off at p_now.
CREATE OR REPLACE FUNCTION queen._is_free(
    p_lease_id text,
    p_expires_at timestamptz,
    p_retry_at timestamptz,
    p_now timestamptz
) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT (CASE WHEN p_lease_id IS NULL THEN p_retry_at ELSE p_expires_at END > p_now) IS NOT TRUE
$$;

/*
 * Returns every partition with a group's state in it, for the caller to filter; the function is inlined. committed is
 * NULL without a cursor; see also _is_pending. blocked_until is the end of the cursor's lease or retry back-off, or
 * the time until which a hold or a limit of the partition blocks it.
 * locker is the last transaction that locked the cursor without updating it, or without a cursor, the partition.
 *
 * has_gaps means that some offsets may have no message for the group. leased means that the cursor has a lease, or leases that
 * partitionConcurrency counts; they may have expired. No open message is due before next_due.
 *
 * Bounds:    one index lookup per row, and a second if the partition row does not have the head.
 */
CREATE OR REPLACE FUNCTION queen._partition_states(p_group text) RETURNS TABLE (
    id uuid, queue_id uuid, name text, last_write_at timestamptz, last_stamp timestamptz, log_start bigint,
    head_offset bigint, has_gaps boolean, committed bigint, claimed_at timestamptz, leased boolean,
    blocked_until timestamptz, locker xid, next_due timestamptz
)
LANGUAGE sql STABLE AS $$
    SELECT p.id, p.queue_id, p.name, p.last_write_at, p.last_stamp, p.log_start,
           CASE WHEN p.settled THEN p.last_offset ELSE coalesce((
               SELECT s.end_offset FROM queen.log_segments s
               WHERE s.partition_id = p.id AND s.base_offset >= greatest(p.last_offset + 1, p.log_start)
               ORDER BY s.base_offset DESC LIMIT 1), p.last_offset) END AS head_offset,
           p.removed_frames > 0 OR p.restricted_to > coalesce(cursors.committed, -1) AS has_gaps,
           cursors.committed, cursors.claimed_at, cursors.leased, cursors.blocked_until,
           nullif(CASE WHEN cursors.committed IS NULL THEN p.xmax ELSE cursors.locker END, '0') AS locker, cursors.next_due
    FROM queen.log_partitions p
    LEFT JOIN LATERAL (
        -- xmax is 0 if nobody has locked the row, and equals xmin if the transaction that wrote it had.
        SELECT c.committed, c.next_due, c.claimed_at, nullif(c.xmax, c.xmin) AS locker,
               c.worker_id IS NOT NULL OR c.counted_leases IS NOT NULL AS leased,
               greatest(CASE WHEN c.worker_id IS NULL THEN c.retry_at ELSE c.lease_expires_at END,
                   CASE WHEN c.rate_tokens IS NOT NULL OR c.counted_leases IS NOT NULL OR c.may_be_held
                       THEN queen._limited_until(p.queue_id, c.partition_id, p_group, c.rate_tokens, c.rate_counted_at,
                           c.counted_leases, c.may_be_held) END) AS blocked_until
        FROM queen.log_consumers c
        -- One lookup per partition, whatever the statistics say. It runs backward, as in _named_partition.
        WHERE c.partition_id = p.id AND c.consumer_group BETWEEN p_group AND p_group
        ORDER BY c.consumer_group DESC LIMIT 1
    ) cursors ON true
$$;

-- Reports whether a row of _partition_states has new or open messages, or a cursor that must pass deleted ones. An emptied
-- partition needs no cursor: the first delivery reports what the group has missed. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_pending(
    p_partition_id uuid,
    p_group text,
    p_log_start bigint,
    p_head bigint,
    p_committed bigint,
    p_next_due timestamptz
) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT p_head > coalesce(p_committed, p_log_start - 1)
        OR queen._first_due(p_partition_id, p_group, p_next_due) IS NOT NULL
$$;

-- Returns when the first message after a cursor was written, even if compaction has removed it, or NULL if retention
-- has. Taking the next message instead would make a partition that keeps losing messages too new for every round.
CREATE OR REPLACE FUNCTION queen._first_unread_at(p_partition_id uuid, p_log_start bigint, p_committed bigint)
RETURNS timestamptz
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (
        SELECT s.created_at FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset BETWEEN p_log_start AND coalesce(p_committed + 1, 0)
        ORDER BY s.base_offset DESC LIMIT 1);
END $$;

/*
 * Returns when delayedProcessing and windowBuffer allow delivery from a partition, or NULL if they do not hold it back.
 * The window applies only while both the newest and the oldest unread segment lie in it, so continuous writes cannot
 * starve a partition. A timestamp that is more than 5 s ahead of the clock lies outside the window.
 *
 * A partition without a cursor is not held back, so that a pop creates the cursor and retention waits for the group.
 * Neither is an emptied partition, so that a pop advances its cursor.
 *
 * p_delay is delayedProcessing, the seconds for which each message waits. p_window is windowBuffer, the seconds for which a partition
 * collects messages before they are delivered.
 */
CREATE OR REPLACE FUNCTION queen._due_at(
    p_window integer,
    p_delay integer,
    p_partition_id uuid,
    p_log_start bigint,
    p_committed bigint
) RETURNS timestamptz
LANGUAGE plpgsql VOLATILE STRICT COST 1000 AS $$
DECLARE
    v_oldest timestamptz := (SELECT o.at FROM queen._oldest_pending_at(p_partition_id, p_log_start,
        greatest(p_committed + 1, p_log_start)) o);
    v_newest timestamptz;
BEGIN
    IF p_window > 0 AND v_oldest IS NOT NULL THEN
        SELECT h.head_stamp INTO v_newest FROM queen.partition_head h WHERE h.id = p_partition_id;
    END IF;
    RETURN greatest(
        CASE WHEN p_delay > 0 THEN v_oldest + make_interval(secs => p_delay) END,
        CASE WHEN v_newest IS NOT NULL AND greatest(v_oldest, v_newest) <= clock_timestamp() + interval '5 seconds'
            THEN least(v_oldest, v_newest) + make_interval(secs => p_window) END);
END $$;

-- Reports whether the time of _due_at has come. The function is inlined. It reads nothing without a delay or window.
CREATE OR REPLACE FUNCTION queen._is_due(
    p_window integer,
    p_delay integer,
    p_partition_id uuid,
    p_log_start bigint,
    p_committed bigint
) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT CASE WHEN p_window > 0 OR p_delay > 0
        THEN queen._due_at(p_window, p_delay, p_partition_id, p_log_start, p_committed) > clock_timestamp()
    END IS NOT TRUE
$$;

-- Returns the state of a partition for a group, or no row if the group has completed all its messages. The function is
-- inlined, and uses the clock reading p_now. The column item is 0.
--
-- ready_in_seconds is the time until the partition's lease, back-off or delay ends. If it is ready now, the value is negative and
-- tells for how long it has waited. due_in_seconds is when a server should look again. It is the same, but at most 0.2 for a lease
-- whose end might not be reported; after that time a lease is long (_is_long_lease). caught_up means that only open messages are
-- pending.
CREATE OR REPLACE FUNCTION queen._pending_row(p_partition_id uuid, p_group text, p_now timestamptz)
RETURNS SETOF queen.pending_partition_row
LANGUAGE sql STABLE AS $$
    SELECT 0 AS item, state.id, state.head_offset, wait.leased, wait.ready_in_seconds,
           least(wait.ready_in_seconds, CASE WHEN wait.leased THEN (
               SELECT 0.2 FROM queen.log_consumers c
               WHERE c.partition_id = state.id AND c.consumer_group = p_group
                 -- The lease is either on the cursor, or among those that partitionConcurrency counts.
                 AND CASE WHEN c.counted_leases IS NULL OR c.worker_id IS NOT NULL
                     THEN NOT queen._end_is_recorded(c.lease_acquired_at, state.locker, p_now)
                     ELSE queen._has_unrecorded_lease(state.id, p_group, c.counted_leases, p_now) END) END) AS due_in_seconds,
           (state.head_offset <= state.committed) IS TRUE AS caught_up
    FROM (SELECT * FROM queen._partition_states(p_group) x WHERE x.id = p_partition_id OFFSET 0) state
    CROSS JOIN LATERAL (
        -- Without new messages, the partition also waits for its first open one. With a delay or window, it waits for that or for its
        -- new messages, whichever comes first.
        SELECT greatest(state.blocked_until, CASE WHEN state.head_offset <= state.committed THEN state.next_due
            WHEN q.window_buffer > 0 OR q.delayed_processing > 0 THEN least(state.next_due, coalesce(
                queen._due_at(q.window_buffer, q.delayed_processing, state.id, state.log_start, state.committed), p_now)) END) AS until,
            q.deleted_at
        FROM queen.queues q WHERE q.id = state.queue_id
        OFFSET 0
    ) blocked
    CROSS JOIN LATERAL (
        SELECT (state.leased AND state.blocked_until > p_now) IS TRUE AS leased,
               date_part('epoch', CASE WHEN blocked.until > p_now THEN blocked.until
                   ELSE least(coalesce(state.claimed_at, state.last_stamp), p_now) END - p_now) AS ready_in_seconds
    ) wait
    WHERE queen._is_pending(state.id, p_group, state.log_start, state.head_offset, state.committed, state.next_due)
      AND blocked.deleted_at IS NULL
$$;

-- Returns _pending_row for the partitions that a new round of _search visits: the pending ones below the watermark, and those
-- written since that may be pending. The function is inlined.
CREATE OR REPLACE FUNCTION queen._pending_rows(
    p_queue_id uuid,
    p_group text,
    r_round queen._round,
    p_now timestamptz
) RETURNS SETOF queen.pending_partition_row
LANGUAGE sql STABLE AS $$
    SELECT pending.*
    FROM (
        SELECT u.id FROM unnest(r_round.still_pending) u (id)
        UNION ALL
        (SELECT o.id FROM queen._partition_states(p_group) o
         WHERE o.queue_id = p_queue_id AND o.last_write_at > r_round.write_at
           AND (o.head_offset > coalesce(o.committed, o.log_start - 1) OR o.next_due IS NOT NULL)
           AND o.id NOT IN (SELECT unnest(r_round.still_pending)) -- hashed, unlike ANY
         ORDER BY o.last_write_at)
    ) visited
    CROSS JOIN LATERAL queen._pending_row(visited.id, p_group, p_now) pending
$$;

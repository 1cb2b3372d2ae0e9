/*
 * Defines which messages are unread. Returns a row for each group that reads a partition: those that have a cursor in
 * it, and those that are subscribed to its queue and have not started it yet. A stored message is unread for a group if
 * its offset is above committed, or if it is open. Lag counts these messages, completedRetentionSeconds keeps them, and
 * if another rule deletes them, the group's next delivery from the partition reports them as skipped.
 *
 * No message up to finished_to is unread. It is below the log start if unread messages have been deleted, as is
 * committed. The function is inlined, so finished_to and open cost nothing unless the caller uses them.
 *
 * open has the counts of the open messages. It and the remaining columns come from the cursor; README.md defines the terms.
 *
 * Isolation: any; one statement, so a group whose first cursor is being created appears exactly once.
 * Bounds:    the cursors of the partition and the subscriptions of the queue; for open, their open messages.
 */
CREATE OR REPLACE FUNCTION queen._read_positions(p_partition_id uuid, p_queue_id uuid) RETURNS TABLE (
    consumer_group text,
    has_cursor boolean,
    committed bigint,
    finished_to bigint,
    open queen._open_counts,
    next_due timestamptz,
    skipped bigint,
    worker_id text,
    lease_expires_at timestamptz,
    total_consumed bigint
)
LANGUAGE sql STABLE AS $$
    SELECT c.consumer_group, true AS has_cursor, c.committed,
        least(c.committed, queen._first_open(c.partition_id, c.consumer_group, c.next_due) - 1) AS finished_to,
        queen._count_open(c.partition_id, c.consumer_group, c.next_due, statement_timestamp()) AS open,
        c.next_due, c.skipped, c.worker_id, c.lease_expires_at, c.total_consumed
    FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id
    UNION ALL
    -- The groups that are subscribed to the whole queue and have no cursor here, at the position where their first pop would begin.
    SELECT u.consumer_group, false AS has_cursor, u.committed, u.committed AS finished_to, NULL AS open, NULL AS next_due,
        NULL AS skipped, NULL AS worker_id, NULL AS lease_expires_at, 0::bigint AS total_consumed
    FROM (
        SELECT m.consumer_group, queen._unstarted_position(m, p_partition_id) AS committed
        FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = p_queue_id AND m.partition_name = '' AND m.namespace = '' AND m.task = ''
          AND (SELECT true FROM queen.log_consumers c
               WHERE c.partition_id = p_partition_id AND c.consumer_group = m.consumer_group) IS NULL
    ) u
$$;

/*
 * Counts the unread messages of a position, from its cursor and its open messages. done is the offset before the first of them, or
 * the head if there are none. Returns one row, and is inlined. p_removed is the partition's removed_frames, and _owed counts the
 * stored messages after an offset.
 *
 * Bounds:    constant, except in a compacted partition, of which it reads up to 10,001 segments, or those up to its last gap.
 */
CREATE OR REPLACE FUNCTION queen._unread(
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_removed bigint,
    p_committed bigint,
    r_open queen._open_counts
) RETURNS TABLE (done bigint, pending bigint)
LANGUAGE sql STABLE AS $$
    SELECT least(greatest(p_committed, p_log_start - 1), r_open.first_offset - 1),
        queen._owed(p_partition_id, p_log_start, p_head, p_removed, greatest(p_committed, p_log_start - 1))
            + coalesce(r_open.pending, 0)
$$;

-- Counts the stored messages after a cursor up to p_leased_to, the end of its active lease or NULL. It is inlined.
CREATE OR REPLACE FUNCTION queen._leased(
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_removed bigint,
    p_committed bigint,
    p_leased_to bigint
) RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN (p_leased_to >= p_log_start) IS NOT TRUE THEN 0
        WHEN p_removed = 0 THEN greatest(p_leased_to - greatest(p_committed, p_log_start - 1), 0)
        ELSE queen._owed(p_partition_id, p_log_start, p_head, p_removed, greatest(p_committed, p_log_start - 1))
            - queen._owed(p_partition_id, p_log_start, p_head, p_removed, p_leased_to) END
$$;

-- Returns the number of messages that a cursor has finished. total_consumed includes the open ones. It is inlined.
CREATE OR REPLACE FUNCTION queen._consumed(r_cursor queen.log_consumers) RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT r_cursor.total_consumed - coalesce((queen._count_open(r_cursor.partition_id, r_cursor.consumer_group,
        r_cursor.next_due, statement_timestamp())).unfinished, 0)
$$;

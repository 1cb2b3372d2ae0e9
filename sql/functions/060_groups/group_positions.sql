/*
 * Defines which messages are unread. Returns a row for each group that reads a partition: those that have a cursor in
 * it, and those that are subscribed to its queue and have not started it yet. A stored message is unread for a group if
 * its offset is above committed. Lag counts these messages, completedRetentionSeconds keeps them, and if another rule
 * deletes them, the group's next delivery from the partition reports them as skipped.
 *
 * committed is below the log start if such messages have been deleted. The function is inlined.
 *
 * Isolation: any; one statement, so a group whose first cursor is being created appears exactly once.
 * Bounds:    the cursors of the partition and the subscriptions of the queue.
 */
CREATE OR REPLACE FUNCTION queen._group_positions(p_partition_id uuid, p_queue_id uuid) RETURNS TABLE (
    consumer_group text,
    has_cursor boolean,
    committed bigint,
    skipped bigint,
    worker_id text,
    lease_expires_at timestamptz,
    total_consumed bigint
)
LANGUAGE sql STABLE AS $$
    SELECT c.consumer_group, true, c.committed, c.skipped, c.worker_id, c.lease_expires_at, c.total_consumed
    FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id
    UNION ALL
    SELECT m.consumer_group, false, queen._unstarted_position(m, p_partition_id), NULL, NULL, NULL, 0::bigint
    FROM queen.consumer_groups_metadata m
    WHERE m.queue_id = p_queue_id AND m.partition_name = '' AND m.namespace = '' AND m.task = ''
      AND (SELECT true FROM queen.log_consumers c
           WHERE c.partition_id = p_partition_id AND c.consumer_group = m.consumer_group) IS NULL
$$;

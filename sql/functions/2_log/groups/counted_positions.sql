/*
 * Defines whose positions the pending count of a partition refers to: p_group's, or those of the named groups if p_group
 * is NULL. A message is pending if it is unread for any of them, so on an ordered queue the slowest decides. Queue mode
 * counts only if no named group reads the partition; otherwise a single pop without a group would inflate the backlog
 * forever. Returns no row if there is no such group, and then every message is pending. The function is inlined.
 *
 * _backlog, _count_queues and list_partitions_v1 apply the same rule to many partitions at once.
 *
 * Bounds:    the cursors of the partition and the subscriptions of the queue.
 */
CREATE OR REPLACE FUNCTION queen._counted_positions(p_partition_id uuid, p_queue_id uuid, p_group text)
RETURNS TABLE (consumer_group text, committed bigint, finished_to bigint, next_due timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT g.consumer_group, g.committed, g.finished_to, g.next_due
    FROM queen._read_positions(p_partition_id, p_queue_id) g
    WHERE p_group IS NULL OR g.consumer_group = p_group COLLATE "C"
    ORDER BY g.consumer_group = '__QUEUE_MODE__' -- all named groups tie for first place, and queue mode follows them
    FETCH FIRST ROW WITH TIES
$$;

-- Returns the named groups that are subscribed to a queue, or only p_group if it is given and subscribed. A partition
-- in which each of them has a cursor needs no call of _counted_positions, because its cursors are all the positions.
CREATE OR REPLACE FUNCTION queen._subscribed_groups(p_queue_id uuid, p_group text) RETURNS text[]
LANGUAGE sql STABLE AS $$
    SELECT ARRAY(
        SELECT m.consumer_group FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = p_queue_id AND m.partition_name = '' AND m.namespace = '' AND m.task = '' -- subscribed to the whole queue
          AND coalesce(m.consumer_group = p_group COLLATE "C", m.consumer_group <> '__QUEUE_MODE__'))
$$;

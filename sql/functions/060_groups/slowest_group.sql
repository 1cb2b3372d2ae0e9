/*
 * Defines whose position the pending count of a partition refers to: p_group's, or that of the slowest named group if
 * p_group is NULL. Queue mode counts only if no named group reads the partition; otherwise a single pop without a group
 * would inflate the backlog forever. Returns no row if there is no such group, and then every message is pending.
 *
 * _backlog, _count_queues and list_partitions_v1 apply the same rule to many partitions at once.
 *
 * Bounds:    as _group_positions.
 */
CREATE OR REPLACE FUNCTION queen._slowest_group(p_partition_id uuid, p_queue_id uuid, p_group text)
RETURNS TABLE (consumer_group text, committed bigint)
LANGUAGE sql STABLE AS $$
    SELECT g.consumer_group, g.committed
    FROM queen._group_positions(p_partition_id, p_queue_id) g
    WHERE p_group IS NULL OR g.consumer_group = p_group COLLATE "C"
    ORDER BY g.consumer_group = '__QUEUE_MODE__', g.committed, g.consumer_group COLLATE "C"
    LIMIT 1
$$;

-- Returns the named groups that are subscribed to a queue, or only p_group if it is given and subscribed. A partition
-- in which each of them has a cursor needs no call of _slowest_group, because its cursors are all the positions.
CREATE OR REPLACE FUNCTION queen._subscribed_groups(p_queue_id uuid, p_group text) RETURNS text[]
LANGUAGE sql STABLE AS $$
    SELECT ARRAY(
        SELECT m.consumer_group FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = p_queue_id AND m.partition_name = '' AND m.namespace = '' AND m.task = ''
          AND coalesce(m.consumer_group = p_group COLLATE "C", m.consumer_group <> '__QUEUE_MODE__'))
$$;

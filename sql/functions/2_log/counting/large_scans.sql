-- No index finds the leases or the failing messages, because every pop and ack would have to maintain it. The reports
-- about them filter the cursors of the unfinished ranges instead. That is cheap enough to stay exact far beyond the size
-- at which counts become approximate. In a still larger queue they read a part, and say so.
--
-- ranges.sql defines ranges of partitions, and when one is finished or current. By default, _max_scanned_partitions is 5,000,000 and
-- _max_listed_partitions is 500,000.

/*
 * Returns the counted queues with more than _max_scanned_partitions in unfinished ranges: p_queue_id if it is one, or all.
 *
 * Bounds:    one row per range.
 */
CREATE OR REPLACE FUNCTION queen._too_large_to_scan(p_queue_id uuid DEFAULT NULL) RETURNS SETOF uuid
LANGUAGE plpgsql STABLE ROWS 1 AS $$
BEGIN
    RETURN QUERY
    SELECT r.queue_id FROM queen.counted_ranges r
    -- The range has only p_queue_id, or all ids if that is NULL.
    WHERE r.queue_id BETWEEN coalesce(p_queue_id, '00000000-0000-0000-0000-000000000000')
        AND coalesce(p_queue_id, 'ffffffff-ffff-ffff-ffff-ffffffffffff') AND NOT r.finished
    GROUP BY r.queue_id
    HAVING CASE WHEN sum((r.counts -> 'partitions')::bigint) > queen._max_scanned_partitions()
        THEN (SELECT true FROM queen.stats s WHERE s.queue_id = r.queue_id) END; -- the queue has been counted
END $$;

/*
 * Returns the ranges in which to look for the cursors of p_group, or of all groups if it is NULL. These are the ones that
 * are not current. Of a queue that is too large to scan they have about _max_listed_partitions, and the ranges that had
 * leases at their last count come first.
 *
 * Bounds:    the queue's ranges and groups, and its changes since the last refresh of the statistics.
 */
CREATE OR REPLACE FUNCTION queen._scanned_ranges(p_queue_id uuid, p_group text) RETURNS TABLE (first_id uuid, next_id uuid)
LANGUAGE plpgsql STABLE ROWS 10 AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM queen._too_large_to_scan(p_queue_id)) THEN
        RETURN QUERY SELECT (r.stored).first_id, r.next_id FROM queen._ranges(p_queue_id) r WHERE NOT r.is_current;
        RETURN;
    END IF;
    RETURN QUERY
    SELECT x.first_id, x.next_id
    FROM (
        SELECT r.first_id, r.next_id, sum(r.partitions) OVER (ORDER BY r.leases > 0 DESC, r.place) - r.partitions AS preceding
        FROM queen._ranked_ranges(p_queue_id, p_group, queen._current_ranges(p_queue_id)) r
    ) x
    -- preceding is the number of partitions in the ranges that come before this one.
    WHERE x.preceding < queen._max_listed_partitions();
END $$;

/*
 * Returns the cursors of p_group, or of all groups if it is NULL, that hold a lease at p_now, or whose open messages do.
 * The caller must leave out those of other queues.
 *
 * Isolation: any; one snapshot.
 * Bounds:    the cursors and open messages of all queues in _scanned_ranges.
 */
CREATE OR REPLACE FUNCTION queen._leased_cursors(p_queue_id uuid, p_group text, p_now timestamptz)
RETURNS SETOF queen.log_consumers
LANGUAGE plpgsql STABLE ROWS 100 AS $$
BEGIN
    RETURN QUERY
    SELECT c.*
    FROM queen._scanned_ranges(p_queue_id, p_group) r
    CROSS JOIN LATERAL (
        SELECT x.partition_id, x.consumer_group FROM queen.log_consumers x
        WHERE x.partition_id >= r.first_id AND x.partition_id < r.next_id AND x.lease_expires_at > p_now
        UNION
        SELECT m.partition_id, m.consumer_group FROM queen.log_open_messages m
        WHERE m.partition_id >= r.first_id AND m.partition_id < r.next_id AND m.lease_id IS NOT NULL AND m.due_at > p_now
    ) l
    CROSS JOIN LATERAL (
        SELECT * FROM queen.log_consumers x WHERE x.partition_id = l.partition_id AND x.consumer_group = l.consumer_group
        OFFSET 0
    ) c
    WHERE p_group IS NULL OR l.consumer_group = p_group;
END $$;

-- Returns the queues that had more than _max_scanned_partitions at their last count, whether finished or not.
CREATE OR REPLACE FUNCTION queen._queues_beyond_scan() RETURNS uuid[]
LANGUAGE sql STABLE AS $$
    SELECT ARRAY(SELECT s.queue_id FROM queen.stats s
        WHERE s.stat_type = 'queue' AND s.child_count > (SELECT queen._max_scanned_partitions())) -- child_count is its partitions
$$;

/*
 * Returns the _max_listed_partitions partitions of a queue that were written last.
 *
 * Bounds:    as many rows.
 */
CREATE OR REPLACE FUNCTION queen._newest_partitions(p_queue_id uuid) RETURNS SETOF queen.log_partitions
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY
    SELECT p.* FROM queen.log_partitions p WHERE p.queue_id = p_queue_id
    ORDER BY p.last_write_at DESC LIMIT queen._max_listed_partitions();
END $$;
